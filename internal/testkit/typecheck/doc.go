// Command typecheck checks the types of all packages below the current folder, with their tests, for other systems:
//
//	go run ./internal/testkit/typecheck windows darwin
//
// It takes seconds where go vet takes minutes, because it compiles nothing.
package main
