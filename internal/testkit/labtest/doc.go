// Package labtest runs a lab in tests. It waits for what a test expects, and when a test
// fails, it logs the end of the history.
package labtest
