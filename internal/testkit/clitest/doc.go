// Package clitest runs kstate commands from tests, either in-process, as a child process or in a tmux
// terminal. It also provides clusters and files that are shared by the tests of several packages.
//
// A package that uses clitest must call RunTests from its TestMain.
package clitest
