// Package cli has the commands of kstate: it reads their flags, and prints their answers.
//
// Related commands share a file. The parser, the help, shell completion and docs/cli.md all use the same table of
// commands (commands.go).
//
// It may import everything. Of the product, only cmd/kstate imports it.
package cli
