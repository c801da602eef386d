package clitest

import (
	"context"
	"testing"
	"time"

	"kstate/internal/testkit/labtest"
)

func Soon(t testing.TB) context.Context {
	ctx, cancel := context.WithTimeout(context.Background(), Timeout)
	t.Cleanup(cancel)
	return ctx
}

func Await(t testing.TB, what string, holds func() bool) {
	t.Helper()
	for end := time.Now().Add(Timeout); !holds(); time.Sleep(5 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf("%s: not within %v", what, Timeout)
		}
	}
}

// Timeout is how long a test waits for something that must happen.
const Timeout = labtest.Timeout
