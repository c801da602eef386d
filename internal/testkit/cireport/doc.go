// Command cireport runs `go test` for .ci/run and reports the results.
//
//	cireport test -stage NAME -results FILE [-show REGEXP] [-must-run REGEXP] -- go test ARGS...
//	cireport summary -results FILE
//
// The test subcommand runs go test with -json and appends each test's result to FILE. It prints one
// line per package, the output of failed tests and the logs of tests that match -show. It exits
// with status 1 if a test or the command fails, if no test matches -must-run, or if a test that
// matches -must-run is skipped. Packages in ARGS must be paths that begin with a dot.
//
// A failed test is retried only if its name begins with TestReal, because real servers can time out
// on a busy machine. It is retried once, on its own. If it then passes, it counts as passed and the
// summary shows the output of the first attempt. At most three tests may be retried across all
// stages, and if a stage would exceed that limit, none of its tests is retried. Data races, build
// failures, packages that fail outside any test and skipped -must-run tests always count as
// failures. If a panic or timeout aborts a package, its remaining tests are run without the test
// that caused it.
//
// The summary subcommand lists the 20 slowest tests, followed by each skipped test with the reason
// and any stages in which it did run. It then lists the tests that passed only on retry and those
// that failed, with their output, because often only the end of a long CI log is kept. The last
// line is `N passed, N failed, N skipped`. Each test is counted once. It counts as failed if it
// failed in any stage, and as skipped if it ran in none.
//
// The command is not a test framework and has no knowledge of kstate. It imports only the standard
// library and is called only by .ci/run.
package main
