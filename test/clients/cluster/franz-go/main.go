// Pins the module whose integration tests run against Caudal. Without this import, `go mod tidy` would remove it.
package main

import _ "github.com/twmb/franz-go/pkg/kgo"

func main() {}
