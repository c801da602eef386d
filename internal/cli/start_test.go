package cli

import (
	"io"
	"testing"
)

// BenchmarkVersion measures what every command pays at its start, including the construction of all
// commands and their flags.
func BenchmarkVersion(b *testing.B) {
	b.ReportAllocs()
	for b.Loop() {
		if code := run(b.Context(), []string{"version"}, console{out: io.Discard, err: io.Discard}); code != 0 {
			b.Fatalf("exit code %d", code)
		}
	}
}
