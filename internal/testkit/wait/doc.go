// Package wait lets a test poll for a condition when there is no event to wait on.
//
// It is used only by tests and imports only the standard library.
package wait
