package main

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"testing"
)

// What packages do when they are initialised, every command pays for.
func TestWhatTheStartCosts(t *testing.T) {
	const mostOfOne, mostOfAll = 150_000, 800_000 // bytes
	self := exec.Command(os.Args[0], "-test.run=^$")
	self.Args[0] = "kstate" // see lazy.Regexp
	self.Env = append(os.Environ(), "GODEBUG=inittrace=1")
	out, err := self.CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	all := 0
	for line := range strings.Lines(string(out)) {
		var name string
		var began, took float64
		var bytes int
		_, err := fmt.Sscanf(line, "init %s @%f ms, %f ms clock, %d bytes", &name, &began, &took, &bytes)
		if err != nil || name == "pgregory.net/rapid" || name == "kstate/cmd/kstate" { // these have the tables of tests
			continue
		}
		if all += bytes; bytes > mostOfOne {
			t.Errorf("%s allocates %d bytes at the start: build its tables when they are first used", name, bytes)
		}
	}
	if all == 0 || all > mostOfAll {
		t.Errorf("all packages allocate %d bytes at the start, and at most %d may", all, mostOfAll)
	}
}

// It includes the making of all commands and their flags.
func BenchmarkVersion(b *testing.B) {
	b.ReportAllocs()
	for b.Loop() {
		if code := run(b.Context(), []string{"version"}, console{out: io.Discard, err: io.Discard}); code != 0 {
			b.Fatalf("exit code %d", code)
		}
	}
}
