apiVersion: v2
name: ggen-market
description: A replicated package registry for npm, cargo and its own client. It needs no database and no object store.
type: application
version: 0.4.0
appVersion: 0.3.0
# A least number of machines to spread over, and a pause before a pod stops.
kubeVersion: ">=1.30.0-0"
