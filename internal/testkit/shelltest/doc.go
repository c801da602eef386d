// Package shelltest splits the commands that kstate prints, as a shell would.
//
// It is used only by tests and imports only the standard library.
package shelltest
