//go:build real

package control_test

import (
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/wait"
	"kstate/model"
)

// kstate inherits a blocked deletion, and keeps the role when that is cancelled. It never promises logs that are gone.
// There are three ZooKeeper servers and three brokers, which ask for a login.
func TestRealControlPromisesNoErasedLogs(t *testing.T) {
	c := startProductionCluster(t, 3)
	x := &pausing{t: t, c: c}
	w := x.writeTo("doomed", 1, 2, 3)
	c.CreateTopic("second", [][]int32{{1, 2}}, nil)
	c.TermBroker(3)
	c.WaitBrokers(1, 2)
	c.Put(model.DeleteTopicPath("doomed"), "")
	wait.For(t, "the deletion of two logs", func() bool { return logsOnDisk(c, "doomed-0") == 1 })

	x.startControl("--break", "method=TopicDeletionManager.init", "--dead-man", "2m")
	x.Await(time.Minute, "the breakpoint", clitest.Holding("PAUSED"))
	c.Put(model.DeleteTopicPath("second"), "")
	x.hold("second is being deleted")
	x.Follow([][]string{{"Q"}, {"N", "no election, deletion or reassignment"}, {clitest.EscapeKey}, {"Space", "RUNNING"}})
	wait.For(t, "the second deletion", func() bool { return !x.isMarked("second") })
	x.quit()

	x.takeOver()
	c.PauseBroker(1) // so that kstate wins the election
	c.PauseBroker(2)
	clitest.Kstate(t, "topics", "delete", "doomed", "--cancel", "--zookeeper", c.Connect(), "--yes").Check(t, clitest.ExitOK, "broker 1000 is the controller", "")
	c.ResumeBroker(1)
	c.ResumeBroker(2)
	c.StartBroker(3)
	x.awaitISR("doomed", 1, 2, 3)
	w.Succeeds()

	x.Idle("RUNNING")
	nameForDeletion(x.Pane, "doomed")
	x.Follow([][]string{{"Enter", "s step  y delete"}, {"s", "no client impact yet"}})
	stepUntilTheDataGoes(x.Pane)
	x.StepDeliberately()
	wait.For(t, "the deletion of all logs", func() bool { return logsOnDisk(c, "doomed-0") == 0 })
	x.Idle("PAUSED")
	x.Follow([][]string{{"Q"}, {"N", "too late to abandon"}, {clitest.EscapeKey}, {"q", "y quit"}})
	if screen, _ := x.Capture(); strings.Contains(screen, "abandon") {
		t.Errorf("quitting promises a rescue:\n%s", screen)
	}
}

func TestRealControlCreatesATopicThatAnotherControllerDeleted(t *testing.T) {
	c := realkafka.StartCluster(t, realkafka.Require(t, "3.9.2"), realkafka.Options{})
	x := &pausing{t: t, c: c}
	c.CreateTopic("gone", [][]int32{{1, 2}}, nil)
	c.CreateTopic("smaller", [][]int32{{1, 2}, {2, 3}}, nil)
	link := realkafka.StartSessionLink(t, c.ZKAddr)
	x.takeOver("--zookeeper", link.Addr+c.Chroot)
	x.Idle("RUNNING")

	if err := link.Cut(); err != nil {
		t.Fatal(err)
	}
	for _, topic := range []string{"gone", "smaller"} {
		c.Put(model.DeleteTopicPath(topic), "")
		wait.For(t, "the deletion by the next controller", func() bool { return !x.isMarked(topic) })
	}
	c.CreateTopic("smaller", [][]int32{{1, 2}}, nil)
	link.Repair()
	x.Await(clitest.Timeout, "the standby", clitest.Holding("STANDBY", "M take over"))
	x.Follow([][]string{{"M", "y apply"}, {"y", "kstate epoch"}})
	x.Idle("RUNNING")

	admin := kadm.NewClient(c.Client())
	if _, err := admin.CreateTopic(clitest.Soon(t), 1, 2, nil, "gone"); err != nil {
		t.Errorf("create the deleted topic: %v", err)
	}
	if _, err := admin.DeleteTopic(clitest.Soon(t), "smaller"); err != nil {
		t.Errorf("delete the topic that came back: %v", err)
	}
}
