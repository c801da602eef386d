// Package texttest checks the wording of what kstate prints.
//
// It is used only by tests and imports only the standard library.
package texttest
