// Refuses versions whose license is not in the setting `allowed`, such as `MIT,Apache-2.0`.
package main

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
)

type version struct {
	License string `json:"license"`
}

type decision struct {
	Allowed bool   `json:"allowed"`
	Message string `json:"message,omitempty"`
	Help    string `json:"help,omitempty"`
}

//go:wasmexport plugin_interface
func pluginInterface() int32 { return 1 }

//go:wasmexport before_publish
func beforePublish() int32 {
	var published version
	if err := json.Unmarshal(input(), &published); err != nil {
		panic(err)
	}
	answer, err := json.Marshal(judge(published.License, strings.Split(setting("allowed"), ",")))
	if err != nil {
		panic(err)
	}
	output(answer)
	return 0
}

func judge(license string, allowed []string) decision {
	help := "use one of " + strings.Join(allowed, ", ")
	if slices.Equal(allowed, []string{""}) {
		return decision{Message: "no license is allowed", Help: "ask an admin to give this plugin the setting allowed"}
	}
	if license == "" {
		return decision{Message: "it names no license", Help: help}
	}
	// Of a choice, one is enough.
	for choice := range strings.SplitSeq(license, " OR ") {
		if slices.Contains(allowed, strings.Trim(choice, "() ")) {
			return decision{Allowed: true}
		}
	}
	return decision{Message: fmt.Sprintf("the license %s is not allowed here", license), Help: help}
}

func main() {}
