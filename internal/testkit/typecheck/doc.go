//go:build tools

// Command typecheck type-checks all the packages under the current directory, including their
// tests, for other operating systems:
//
//	go run -tags tools ./internal/testkit/typecheck windows darwin
//
// Because it compiles nothing, it takes seconds where go vet takes minutes. The build tag keeps go
// test ./... from downloading and compiling golang.org/x/tools.
package main
