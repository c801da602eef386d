// Package clitest runs kstate's commands in tests: in the test's own process, as a child process, or in a
// tmux terminal. It also has the clusters and files that the tests of several packages use.
//
// A package that uses it calls RunTests from its TestMain.
package clitest
