// Package labtest runs a simulated cluster for tests. It provides helpers that wait for expected
// conditions, and logs the end of the controller's history when a test fails.
package labtest
