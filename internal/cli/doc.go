// Package cli implements kstate's commands. It parses their flags, runs them and prints the results.
//
// Related commands share a file. The parser, the help, shell completion and docs/cli.md are all
// driven by the command table in commands.go.
//
// To see how a command works, start with state.go. Its constructor declares the help and the flags,
// and its run function gets an invocation (invocation.go) from the shared handler (command.go). The
// function reads a cluster (source.go) or changes one (change.go), and returns an error that
// determines the exit code (exit.go).
//
// The package may import any other. Apart from test code, only cmd/kstate imports it.
package cli
