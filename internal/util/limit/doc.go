// Package limit has the limits of all that a user gives to kstate. Each is well above what clusters
// have, and low enough for a quick refusal. docs/dev/formats.md states them, and a test compares the two.
//
// It may import the standard library.
package limit
