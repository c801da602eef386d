package cli

import (
	"io"
	"testing"
)

// It includes the making of all commands and their flags.
func BenchmarkVersion(b *testing.B) {
	b.ReportAllocs()
	for b.Loop() {
		if code := run(b.Context(), []string{"version"}, console{out: io.Discard, err: io.Discard}); code != 0 {
			b.Fatalf("exit code %d", code)
		}
	}
}
