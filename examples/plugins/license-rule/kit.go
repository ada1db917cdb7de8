package main

// What an Extism plugin needs of its host. The kit github.com/extism/go-pdk does the same and more.

//go:wasmimport extism:host/env input_length
func inputLength() uint64

//go:wasmimport extism:host/env input_load_u8
func inputLoad(at uint64) uint32

//go:wasmimport extism:host/env length
func blockLength(at uint64) uint64

//go:wasmimport extism:host/env load_u8
func load(at uint64) uint32

//go:wasmimport extism:host/env alloc
func alloc(length uint64) uint64

//go:wasmimport extism:host/env store_u8
func store(at uint64, value uint32)

//go:wasmimport extism:host/env output_set
func outputSet(at, length uint64)

//go:wasmimport extism:host/env config_get
func configGet(key uint64) uint64

// input returns the input of the call.
func input() []byte {
	bytes := make([]byte, inputLength())
	for i := range bytes {
		bytes[i] = byte(inputLoad(uint64(i)))
	}
	return bytes
}

// output sets the answer of the call.
func output(bytes []byte) {
	outputSet(share(bytes), uint64(len(bytes)))
}

// setting returns a setting of the plugin, or an empty text.
func setting(name string) string {
	at := configGet(share([]byte(name)))
	if at == 0 {
		return ""
	}
	bytes := make([]byte, blockLength(at))
	for i := range bytes {
		bytes[i] = byte(load(at + uint64(i)))
	}
	return string(bytes)
}

// share copies bytes to memory that the host can read.
func share(bytes []byte) uint64 {
	at := alloc(uint64(len(bytes)))
	for i, value := range bytes {
		store(at+uint64(i), uint32(value))
	}
	return at
}
