// Package cli implements kstate's commands. It parses their flags, runs them and prints the results.
//
// Related commands share a file. The parser, the help, shell completion and docs/cli.md are all
// driven by the command table in commands.go.
//
// The package may import any other. Apart from test code, only cmd/kstate imports it.
package cli
