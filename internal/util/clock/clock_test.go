package clock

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

// onMadeUpWall runs a test in which the wall clock is that of synctest, and sleeping stands for working.
func onMadeUpWall(t *testing.T, test func(*testing.T, *Clock)) {
	synctest.Test(t, func(t *testing.T) {
		c := New()
		c.othersRunning = func() bool { return true }
		test(t, c)
	})
}

// takes checks how long a sleep on the clock takes on the wall.
func takes(t *testing.T, c *Clock, d, least, most time.Duration) {
	t.Helper()
	began := time.Now()
	c.Sleep(t.Context(), d)
	if took := time.Since(began); took < least || took > most {
		t.Errorf("%v took %v, want %v to %v", d, took, least, most)
	}
}

func TestAnIdleClockKeepsUpWithTheWall(t *testing.T) {
	onMadeUpWall(t, func(t *testing.T, c *Clock) {
		for _, c := range []*Clock{c, nil} {
			takes(t, c, 3*time.Millisecond, 3*time.Millisecond, 3*time.Millisecond)
			time.Sleep(time.Hour)
			takes(t, c, time.Second, time.Second, time.Second)
			if c.Behind() != 0 {
				t.Errorf("%v behind", c.Behind())
			}
		}
	})
}

func TestWorkTakesItsAllowanceHoweverLongItLasts(t *testing.T) {
	onMadeUpWall(t, func(t *testing.T, c *Clock) {
		for range 30 { // side by side
			time.AfterFunc(time.Minute, c.Work())
		}
		time.AfterFunc(time.Second, c.Work())
		takes(t, c, time.Second, time.Minute+time.Second-Allowance, time.Minute+time.Second)
	})
}

func TestEndlessWorkRunsIntoATimeout(t *testing.T) {
	onMadeUpWall(t, func(t *testing.T, c *Clock) {
		ctx, cancel := c.WithTimeout(t.Context(), time.Second)
		defer cancel()
		derived, cancel := context.WithCancel(ctx)
		defer cancel()
		pieces := 0
		for ; ctx.Err() == nil; pieces++ {
			done := c.Work()
			time.Sleep(time.Second)
			done()
		}
		if <-derived.Done(); pieces != int(time.Second/Allowance) || !errors.Is(derived.Err(), context.DeadlineExceeded) {
			t.Errorf("%v after %d pieces", derived.Err(), pieces)
		}
	})
}

func TestStuckWorkRunsIntoATimeout(t *testing.T) {
	onMadeUpWall(t, func(t *testing.T, c *Clock) {
		c.othersRunning = func() bool { return false }
		done := c.Work()
		takes(t, c, time.Second, time.Second, time.Second+stuckAfter*tick)
		done()
	})
}

func TestAStoppedProcessLosesNoTime(t *testing.T) {
	onMadeUpWall(t, func(t *testing.T, c *Clock) {
		stop := c.AfterFunc(time.Second, func() { t.Error("it rang") })
		began := c.Now()
		c.timer.Stop() // as by a signal, a debugger or a closed laptop
		time.Sleep(time.Hour)
		c.wake()
		if passed := c.Now().Sub(began); passed != longestStep || !stop() {
			t.Errorf("%v have passed", passed)
		}
	})
}

func TestDeadlinesOfAConnectionWaitForWork(t *testing.T) {
	onMadeUpWall(t, func(t *testing.T, c *Clock) {
		near, far := net.Pipe()
		conn := c.Conn(near)
		defer conn.Close()
		_ = conn.SetDeadline(time.Now().Add(time.Second))
		done := c.Work()
		go func() { // echoes two bytes, slowly
			defer done()
			b := make([]byte, 2)
			for i := range b {
				time.Sleep(time.Minute)
				_, _ = far.Read(b[i : i+1])
			}
			time.Sleep(time.Minute)
			_, _ = far.Write(b)
		}()
		if n, err := conn.Write([]byte("ab")); n != 2 || err != nil {
			t.Fatalf("wrote %d: %v", n, err)
		}
		if got, err := io.ReadAll(conn); string(got) != "ab" || !errors.Is(err, os.ErrDeadlineExceeded) {
			t.Errorf("read %q, then %v", got, err)
		}
	})
}
