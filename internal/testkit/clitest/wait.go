package clitest

import (
	"context"
	"testing"

	"kstate/internal/testkit/wait"
)

// TimeoutContext returns a context that expires after Timeout, or at the end of the test.
func TimeoutContext(t testing.TB) context.Context {
	ctx, cancel := context.WithTimeout(context.Background(), Timeout)
	t.Cleanup(cancel)
	return ctx
}

// Timeout is how long a test waits for something that must happen.
const Timeout = wait.Timeout
