// Package rounds decides how often a test repeats something with random data: a few times
// in `go test`, and many times in `.ci/run full`, which sets KSTATE_SWEEP=1. In between is `.ci/run`, which
// sets KSTATE_THOROUGH=1: slow tests then take all their fixed cases, and more rounds.
//
// Only tests use it. It imports only the standard library.
package rounds
