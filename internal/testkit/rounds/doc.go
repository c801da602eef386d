// Package rounds decides how many iterations a randomized test runs. A plain `go test` runs only a
// few. `.ci/run` sets KSTATE_THOROUGH=1, which makes slow tests run all their fixed cases and more
// iterations. `.ci/run full` sets KSTATE_SWEEP=1, which runs the most.
//
// It is used only by tests and imports only the standard library.
package rounds
