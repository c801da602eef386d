package clock

// A Clock follows wall time, except that it almost stops during work (see Clock.Work). These tests
// run under synctest, whose fake time serves as wall time. A time.Sleep stands for slow work.

import (
	"context"
	"errors"
	"io"
	"net"
	"os"
	"testing"
	"testing/synctest"
	"time"
)

// newTestClock returns a clock that assumes that work is making progress, although it only sleeps.
func newTestClock() *Clock {
	c := New()
	c.othersRunning = func() bool { return true }
	return c
}

// checkSleep checks that sleeping for d on the clock takes from least to most of wall time.
func checkSleep(t *testing.T, c *Clock, d, least, most time.Duration) {
	t.Helper()
	start := time.Now()
	c.Sleep(t.Context(), d)
	if took := time.Since(start); took < least || took > most {
		t.Errorf("Sleep(%v) took %v, want %v to %v", d, took, least, most)
	}
}

func TestIdleClockFollowsWallTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for _, c := range []*Clock{newTestClock(), nil} {
			checkSleep(t, c, 3*time.Millisecond, 3*time.Millisecond, 3*time.Millisecond)
			time.Sleep(time.Hour)
			checkSleep(t, c, time.Second, time.Second, time.Second)

			if got := c.Behind(); got != 0 {
				t.Errorf("Behind() = %v, want 0", got)
			}
		}
	})
}

// However long concurrent pieces of work take, they advance the clock by at most one Allowance.
func TestWorkPausesClock(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestClock()
		startWork := func(duration time.Duration) {
			done := c.Work()
			time.AfterFunc(duration, done)
		}

		for range 30 {
			startWork(time.Minute)
		}
		startWork(time.Second)

		checkSleep(t, c, time.Second, time.Minute+time.Second-Allowance, time.Minute+time.Second)
	})
}

// Each piece of work advances the clock by its Allowance, so an endless series still times out.
func TestEndlessWorkTimesOut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestClock()
		ctx, cancel := c.WithTimeout(t.Context(), time.Second)
		defer cancel()
		derived, cancelDerived := context.WithCancel(ctx)
		defer cancelDerived()

		pieces := 0
		for ctx.Err() == nil {
			done := c.Work()
			time.Sleep(time.Second)
			done()
			pieces++
		}

		if want := int(time.Second / Allowance); pieces != want {
			t.Errorf("timed out after %d pieces of work, want %d", pieces, want)
		}
		<-derived.Done()
		if err := derived.Err(); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("derived context: got %v, want DeadlineExceeded", err)
		}
	})
}

// If no goroutine is running, unfinished work is stuck and the clock resumes.
func TestStuckWorkDoesNotPauseClock(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := New()
		c.othersRunning = func() bool { return false }
		done := c.Work()
		defer done()

		checkSleep(t, c, time.Second, time.Second, time.Second+stuckAfter*tick)
	})
}

func TestSuspendedProcessPausesClock(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestClock()
		stop := c.AfterFunc(time.Second, func() { t.Error("the timer fired") })
		start := c.Now()

		// Simulate a suspension, such as by a signal, a debugger or a closed laptop.
		c.timer.Stop()
		time.Sleep(time.Hour)
		c.wake()

		if got := c.Now().Sub(start); got != longestStep {
			t.Errorf("the clock advanced by %v, want %v", got, longestStep)
		}
		if !stop() {
			t.Error("the timer is no longer pending")
		}
	})
}

func TestConnDeadlineWaitsForWork(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestClock()
		client, server := net.Pipe()
		conn := c.Conn(client)
		defer conn.Close()
		_ = conn.SetDeadline(time.Now().Add(time.Second))

		// The server works for three minutes to echo two bytes.
		done := c.Work()
		go func() {
			defer done()
			buf := make([]byte, 2)
			for i := range buf {
				time.Sleep(time.Minute)
				_, _ = server.Read(buf[i : i+1])
			}
			time.Sleep(time.Minute)
			_, _ = server.Write(buf)
		}()

		if n, err := conn.Write([]byte("ab")); n != 2 || err != nil {
			t.Fatalf("Write = %d, %v; want 2, nil", n, err)
		}
		// The deadline passes only after the work has ended.
		got, err := io.ReadAll(conn)
		if string(got) != "ab" || !errors.Is(err, os.ErrDeadlineExceeded) {
			t.Errorf(`ReadAll = %q, %v; want "ab", ErrDeadlineExceeded`, got, err)
		}
	})
}
