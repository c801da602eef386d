// Package compat guards the promises in docs/compatibility.md. A List records commands, flags or JSON
// fields, one per line, so that a change to them is seen in review. The package's own tests check the
// documented Go program and the methods that a breakpoint can name.
//
// It is used only by tests and imports only the standard library.
package compat
