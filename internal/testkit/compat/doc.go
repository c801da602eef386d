// Package compat checks the compatibility promises in docs/compatibility.md. The promised
// interfaces are recorded in lists with one item per line. The package's own tests check the list
// of exported Go names.
//
// It is used only by tests and imports only the standard library.
package compat
