//go:build real

package control_test

import (
	"strings"
	"testing"
	"time"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/wait"
	"kstate/model"
)

// timeToRead is how long a stepped deletion waits for a key.
const timeToRead = 2 * time.Minute

// stepToNoWayBack takes over with the default flags, and steps a deletion up to the step that deletes its logs.
func (x *pausing) stepToNoWayBack(topic string) {
	x.beginSteppedDeletion(topic)
	stepUntilTheDataGoes(x.Pane)
}

func (x *pausing) beginSteppedDeletion(topic string, flags ...string) {
	x.takeOver(flags...)
	x.Idle("RUNNING")
	nameForDeletion(x.Pane, topic)
	x.Follow([][]string{{"Enter", "s step  y delete"}, {"s", "no client impact yet", "abandoning your deletion in"}})
}

func (x *pausing) isMarked(topic string) bool {
	there, _, err := x.c.Conn.Exists(x.c.Chroot + model.DeleteTopicPath(topic))
	return err != nil || there
}

// The operator does not take the step that deletes the logs. There are three ZooKeeper servers and four brokers, which
// ask for a login, and a producer writes throughout.
func TestRealControlKeepsASteppedDeletion(t *testing.T) {
	c := startProductionCluster(t, 4)
	x := &pausing{t: t, c: c}
	unrelated := x.writeTo("unrelated", 4, 1, 2)
	for _, round := range []struct {
		topic string
		end   func()
	}{
		{"reads-help", func() {
			x.Follow([][]string{{"?", "─ Help ─", "abandoning your deletion in"}})
			x.Await(timeToRead+clitest.Timeout, "the timer", func(text string) bool { return !strings.Contains(text, "abandoning your") })
			x.Follow([][]string{{"Escape", "is abandoned", "RUNNING"}})
			x.quit()
		}},
		{"reads-dialog", func() {
			x.Follow([][]string{{"Q", "the logs stay", "abandoning your deletion in"}})
			x.Await(timeToRead+clitest.Timeout, "the timer", clitest.Holding("is abandoned", "RUNNING"))
			x.quit()
		}},
		{"answers-late", func() {
			x.Follow([][]string{{"Space", "y will delete answers-late", "abandoning your deletion in"}})
			x.Await(timeToRead+clitest.Timeout, "the timer", clitest.Holding("is abandoned", "RUNNING"))
			x.Await(clitest.Timeout, "that ctrl+y is ignored", func(text string) bool {
				x.Keys("C-y") // again each time: a message about the abandoned deletion can replace the answer
				return strings.Contains(text, "the prompt has closed")
			})
			x.Keys(clitest.EscapeKey)
			x.Idle("RUNNING")
			x.quit()
		}},
		{"loses-terminal", func() { x.Tmux("kill-server") }},
		{"presses-p", func() {
			x.Follow([][]string{{"p"}, {"N", "p does nothing here"}, {"Escape", "NO WAY BACK", "Q abandon"}})
			x.quit()
		}},
		{"gets-sigterm", func() {
			x.terminate()
			x.Await(clitest.Timeout, "the result on standard error", clitest.Holding("gets-sigterm is abandoned"))
		}},
		{"leader-dies", func() {
			c.KillBroker(4)
			x.hold("is abandoned", "RUNNING", "broker 4 died") // and not the timer
			unrelated.Succeeds()
			x.quit()
		}},
	} {
		t.Log(round.topic)
		w := x.writeTo(round.topic, 1, 2, 3)
		x.stepToNoWayBack(round.topic)
		round.end()

		wait.For(t, "the withdrawal", func() bool { return !x.isMarked(round.topic) })
		w.Succeeds()
		x.awaitISR(round.topic, 1, 2, 3)
		w.CheckLosses(&model.Remedy{})
	}
	unrelated.CheckLosses(&model.Remedy{})
}

func TestRealControlStepsAtAReadersPace(t *testing.T) {
	c := realkafka.StartCluster(t, realkafka.Require(t, "3.9.2"), realkafka.Options{})
	x := &pausing{t: t, c: c}
	x.writeTo("doomed", 1, 2, 3)
	x.beginSteppedDeletion("doomed")
	for keys := 0; x.isMarked("doomed"); keys++ {
		time.Sleep(time.Minute)
		if text, _ := x.Capture(); !strings.Contains(text, "PAUSED") || keys > 12 {
			t.Fatalf("after %d keys:\n%s", keys, text)
		}
		x.Keys("Right")
		x.Idle()
	}
	x.Await(clitest.Timeout, "the end", clitest.Holding("doomed was deleted", "RUNNING"))
	if n := logsOnDisk(c, "doomed-0"); n != 0 {
		t.Errorf("%d logs are left", n)
	}
}

// A follower that leads nothing loses its session during a pause, and returns. Then its leader loses power.
func TestRealControlSurvivesAFollowersAndItsLeadersFailure(t *testing.T) {
	c := realkafka.StartCluster(t, realkafka.Require(t, "3.9.2"), realkafka.Options{})
	x := &pausing{t: t, c: c}
	w := x.writeTo("ledger", 1, 2)
	x.writeTo("doomed", 3)
	wait.For(t, "some records", func() bool { return w.Count() >= 50 })
	x.beginSteppedDeletion("doomed")

	c.PauseBroker(2)
	x.hold("is abandoned", "RUNNING", "broker 2 died")
	x.awaitISR("ledger", 1)
	c.ResumeBroker(2)
	x.awaitISR("ledger", 1, 2)
	x.cutPower("ledger")
	x.startAgain(1)

	w.Succeeds()
	x.awaitISR("ledger", 1, 2)
	w.CheckLosses(&model.Remedy{})
}
