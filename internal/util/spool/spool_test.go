package spool

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// A blockingOutput blocks each write until the test sends its result. Closing results lets all
// further writes succeed.
type blockingOutput struct {
	results chan error
	text    strings.Builder
}

func (out *blockingOutput) write(lines []byte) error {
	err := <-out.results
	if err == nil {
		out.text.Write(lines)
	}
	return err
}

// newSpool returns a spool in which two lines like "a\n" can wait while another is being written.
func newSpool() (*Spool, *blockingOutput) {
	out := &blockingOutput{results: make(chan error)}
	gap := func(lines int) []byte { return fmt.Appendf(nil, "%d missing\n", lines) }
	return New(Options{Write: out.write, MaxBytes: 4, Gap: gap}), out
}

func addLines(s *Spool, lines ...string) {
	for _, line := range lines {
		_, _ = s.Add([]byte(line + "\n")) // Lost counts the failures
	}
}

// checkTwoLinesMissing checks that Flush's error wraps cause and reports two missing lines.
func checkTwoLinesMissing(t *testing.T, err, cause error) {
	t.Helper()
	if !errors.Is(err, cause) || !strings.Contains(err.Error(), "missing: 2") {
		t.Errorf(`Flush = %v, want %q with "missing: 2"`, err, cause)
	}
}

func TestFullSpoolDropsAndCountsLines(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, out := newSpool()

		// While the output is blocked on a, only b and c can wait.
		addLines(s, "a", "b", "c", "d", "e")
		if lost, cause := s.Lost(); lost != 2 || cause != ErrFull {
			t.Errorf("Lost = %d, %v; want 2, ErrFull", lost, cause)
		}

		// Once it recovers, a gap line takes the place of d and e.
		close(out.results)
		synctest.Wait()
		addLines(s, "f")
		checkTwoLinesMissing(t, s.Flush(time.Second), ErrFull)
		if got, want := out.text.String(), "a\nb\nc\n2 missing\nf\n"; got != want {
			t.Errorf("got output %q, want %q", got, want)
		}
	})
}

func TestFailedWriteLeavesGap(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, out := newSpool()
		first, _ := s.Add([]byte("a\n"))
		second, _ := s.Add([]byte("b\n"))

		diskFull := errors.New("the disk is full")
		out.results <- diskFull
		close(out.results)

		if err := first.Wait(time.Second); err != diskFull {
			t.Errorf("first line: Wait = %v, want %v", err, diskFull)
		}
		if err := second.Wait(time.Second); err != nil {
			t.Errorf("second line: Wait = %v, want nil", err)
		}
		if got, want := out.text.String(), "1 missing\nb\n"; got != want {
			t.Errorf("got output %q, want %q", got, want)
		}
	})
}

// The timeout runs from the start of the hung write, so only the first caller has to wait.
func TestHungOutputDelaysOnlyOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, out := newSpool()
		defer close(out.results)
		start := time.Now()

		for _, line := range []string{"a\n", "b\n"} {
			batch, _ := s.Add([]byte(line))
			if err := batch.Wait(time.Second); err != ErrTimeout {
				t.Errorf("line %q: Wait = %v, want ErrTimeout", line, err)
			}
		}
		checkTwoLinesMissing(t, s.Flush(time.Second), ErrTimeout)

		if got := time.Since(start); got != time.Second {
			t.Errorf("waited for %v in all, want 1s", got)
		}
	})
}
