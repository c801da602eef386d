// Command cireport runs `go test` for .ci/run and reports the results.
//
//	cireport test -stage NAME -results FILE [-show REGEXP] [-must-run REGEXP] -- go test ARGS...
//	cireport summary -results FILE
//
// test runs the command with -json. It prints one line per package, the output of failed
// tests, and the log of the tests that match -show. It appends the result of each test to
// FILE. It exits with 1 if a test or the command fails. It also does so if no test
// matches -must-run, or if one of those tests is skipped. Packages in ARGS must be paths
// that begin with a dot.
//
// A test that fails has failed, unless its name begins with TestReal: real servers can time
// out on a busy machine, so such a test runs once more, on its own.
// If it passes then, it counts as passed, and the summary shows its
// first output. At most three tests in all stages together may be repeated; if more fail,
// none of them is. Data races are never excused, nor packages that do not build or that
// fail without a failed test, nor skipped tests that match -must-run. If a panic or the
// timeout ends a package, its remaining tests run without the test that caused it.
//
// summary lists the 20 slowest tests, and every skipped test with the reason and the stages
// in which it did run.
// Then come the tests that passed only when they were repeated, and the failed ones, each
// with its output: often only the end of a long log is kept. The last line is
// `N passed, N failed, N skipped`. Each test counts once: as failed if it failed in any
// stage, as skipped if it ran in none.
//
// It is not a test framework, and knows nothing about kstate. It imports only the
// standard library. Only .ci/run calls it.
package main
