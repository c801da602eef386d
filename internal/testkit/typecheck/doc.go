//go:build tools

// Command typecheck checks the types of all packages below the current folder, with their tests, for other systems:
//
//	go run -tags tools ./internal/testkit/typecheck windows darwin
//
// It takes seconds where go vet takes minutes, because it compiles nothing. The build tag keeps
// go test ./... from downloading and compiling golang.org/x/tools.
package main
