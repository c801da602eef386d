// Package rounds decides how often a test repeats something with random data: a few times
// in `go test`, and many times in `.ci/run full`, which sets KSTATE_SWEEP=1.
//
// Only tests use it. It imports only the standard library.
package rounds
