package spool

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// output takes each write when the test gives it a result.
type output struct {
	results chan error
	text    strings.Builder
}

func newSpool() (*Spool, *output) {
	out := &output{results: make(chan error)}
	write := func(lines []byte) error {
		err := <-out.results
		if err == nil {
			out.text.Write(lines)
		}
		return err
	}
	gap := func(lines int) []byte { return fmt.Appendf(nil, "%d missing\n", lines) }
	return New(Options{Write: write, MaxBytes: 4, Gap: gap}), out
}

func add(s *Spool, lines string) {
	for _, line := range lines {
		_, _ = s.Add([]byte{byte(line), '\n'}) // Lost counts the failures
	}
}

func TestABlockedOutputLosesCountedLines(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, out := newSpool()
		add(s, "abcde")
		if lost, why := s.Lost(); lost != 2 || why != ErrFull {
			t.Errorf("%d lines are lost: %v", lost, why)
		}
		close(out.results)
		synctest.Wait()
		add(s, "f")
		if err := s.Flush(time.Second); !errors.Is(err, ErrFull) || !strings.Contains(err.Error(), "missing: 2") {
			t.Errorf("Flush: %v", err)
		}
		if got := out.text.String(); got != "a\nb\nc\n2 missing\nf\n" {
			t.Errorf("the output is %q", got)
		}
	})
}

func TestAFailedWriteLeavesAGap(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, out := newSpool()
		full := errors.New("the disk is full")
		first, _ := s.Add([]byte("a\n"))
		second, _ := s.Add([]byte("b\n"))
		out.results <- full
		close(out.results)
		if first.Wait(time.Second) != full || second.Wait(time.Second) != nil || out.text.String() != "1 missing\nb\n" {
			t.Errorf("the errors are %v and %v, and the output is %q", first.err, second.err, out.text.String())
		}
	})
}

func TestAHungOutputIsWaitedForOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, out := newSpool()
		defer close(out.results)
		began := time.Now()
		for _, line := range []string{"a\n", "b\n"} {
			if b, _ := s.Add([]byte(line)); b.Wait(time.Second) != ErrTimeout {
				t.Errorf("%q is written", line)
			}
		}
		err := s.Flush(time.Second)
		if !errors.Is(err, ErrTimeout) || !strings.Contains(err.Error(), "missing: 2") || time.Since(began) != time.Second {
			t.Errorf("after %v: %v", time.Since(began), err)
		}
	})
}
