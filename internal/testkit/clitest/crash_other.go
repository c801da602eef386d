//go:build !unix

package clitest

// crashOnDemand does nothing: the signals that it waits for exist only on Unix.
func crashOnDemand() {}
