package cli

import (
	"io"
	"testing"
)

// BenchmarkVersion measures the start-up cost that every command pays, including the construction of
// all commands and their flags.
func BenchmarkVersion(b *testing.B) {
	b.ReportAllocs()
	for b.Loop() {
		code := run(b.Context(), []string{"version"}, console{out: io.Discard, err: io.Discard})
		if code != exitOK {
			b.Fatalf("got exit code %d, want %d", code, exitOK)
		}
	}
}
