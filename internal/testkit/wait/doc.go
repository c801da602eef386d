// Package wait is how a test waits for a condition that nothing signals.
//
// Only tests use it. It imports only the standard library.
package wait
