//go:build real

package control_test

import (
	"strings"
	"testing"
	"time"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/wait"
	"kstate/model"
)

const requestEnded = "your request has ended"

// The cluster has three ZooKeeper servers and three brokers that ask for a login, and a producer writes throughout.
func TestRealControlEndsAPauseWithItsPurpose(t *testing.T) {
	c := startProductionCluster(t, 3)
	x := &pausing{t: t, c: c}
	kept := x.writeTo("kept", 1, 2, 3)
	for _, topic := range []string{"doomed", "first", "second"} {
		c.CreateTopic(topic, [][]int32{{1, 2, 3}}, nil)
	}
	reorder := []string{"reassign", "--topic", "kept", "--partition", "0", "--replicas", "3,1,2", "--zookeeper", c.Connect(), "--yes"}
	clitest.Kstate(t, reorder...).Check(t, clitest.ExitOK, "", "")

	// A key that is held down erases nothing, and starts no new pause at the end.
	x.stepToNoWayBack("doomed")
	x.holdRight(2 * time.Second)
	if n := logsOnDisk(c, "doomed-0"); n != 3 {
		t.Fatalf("a held key has left %d logs", n)
	}
	x.StepDeliberately()
	x.holdRightUntil(requestEnded)
	x.holdRight(time.Second)
	x.Follow([][]string{{"Space", "key ignored", "RUNNING", "doomed was deleted"}, {"Left", "PAST"}, {".", "RUNNING"}})
	x.servesAClient("after-deletion")

	x.Follow([][]string{{"V", "Elect leaders"}, {"1", "1 leader will change", "p plan"}, {"s", "Elect broker 3 for kept"}})
	x.holdRightUntil(requestEnded)
	x.servesAClient("after-election")

	x.stepsOneOfTwoDeletions()
	kept.CheckLosses(&model.Remedy{})
}

// stepsOneOfTwoDeletions finishes the deletion of first, while that of second is still being stepped.
func (x *pausing) stepsOneOfTwoDeletions() {
	x.Follow([][]string{{"1"}})
	nameForDeletion(x.Pane, "first")
	x.Follow([][]string{{"Enter", "s step  y delete"}, {"s", "no client impact yet"}})
	stepUntilTheDataGoes(x.Pane)
	x.StepDeliberately()
	x.Await(clitest.Timeout, "the first answer", clitest.Holding("Record that"))

	nameForDeletion(x.Pane, "second")
	x.Follow([][]string{{"Enter", "s step  y delete"}, {"s"}})
	wait.For(x.t, "the second request", func() bool { return x.isMarked("second") })
	x.Await(clitest.Timeout, "the end of the first deletion", func(string) bool {
		x.Keys("Right")
		return !x.isMarked("first")
	})

	x.Idle("PAUSED")
	if !x.isMarked("second") || logsOnDisk(x.c, "second-0") != 3 {
		x.t.Error("the second deletion has run without its keys")
	}
}

// keyRepeat is the interval at which a terminal repeats a key that is held down.
const keyRepeat = 30 * time.Millisecond

func (x *pausing) holdRight(d time.Duration) {
	for range d / keyRepeat {
		x.Keys("Right")
		time.Sleep(keyRepeat)
	}
}

func (x *pausing) holdRightUntil(words string) {
	x.Await(clitest.Timeout, words, func(text string) bool {
		if strings.Contains(text, words) {
			return true
		}
		x.Keys("Right")
		return false
	})
}

// servesAClient creates a topic, which the controller must do without a pause and without its timer.
func (x *pausing) servesAClient(topic string) {
	x.Idle("RUNNING")
	began := time.Now()
	x.c.CreateTopic(topic, [][]int32{{1, 2, 3}}, nil)
	x.t.Logf("creating %s took %v", topic, time.Since(began))

	if screen := x.Idle("RUNNING"); strings.Contains(screen, "timed out") || strings.Contains(screen, "without a") {
		x.t.Errorf("the client had to wait for the timer:\n%s", screen)
	}
}
