// Package compat guards the promise that programs keep working; see docs/compatibility.md. What is
// promised stands in lists, one fact on each line. Its own test has the list of exported Go names.
//
// Only tests use it. It imports only the standard library.
package compat
