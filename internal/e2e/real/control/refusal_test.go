//go:build real

package control_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/wait"
	"kstate/model"
)

// A leader loses power during a pause, and starts again without the end of its log. There are three ZooKeeper servers
// and three brokers, which ask for a login.
func TestRealControlForgetsNoRestart(t *testing.T) {
	c := startProductionCluster(t, 3)
	longPause := []string{"--dead-man", "2m"}
	for i, round := range []struct {
		name  string
		flags []string
		pause func(x *pausing, topic string, flags []string)
		end   func(*pausing)
	}{
		{"a failover and space", longPause, (*pausing).restartDuringFailover, (*pausing).continueAndQuit},
		{"a failover and the default timer", nil, (*pausing).restartDuringFailover, (*pausing).awaitTimerAndQuit},
		{"a failover and Q", longPause, (*pausing).restartDuringFailover, (*pausing).abandonAndQuit},
		{"a failover and SIGTERM", longPause, (*pausing).restartDuringFailover, (*pausing).terminate},
		{"another election and Q", longPause, (*pausing).restartDuringElection, (*pausing).abandonAndQuit},
		{"another election and q", longPause, (*pausing).restartDuringElection, (*pausing).quit},
	} {
		t.Log(round.name)
		x := &pausing{t: t, c: c}
		topic := fmt.Sprint("ledger", i)
		w := x.writeTo(topic, 1, 2, 3)
		wait.For(t, "some records", func() bool { return w.Count() >= 50 })
		round.pause(x, topic, round.flags)
		round.end(x)

		w.Succeeds()
		x.awaitISR(topic, 1, 2, 3)
		w.CheckLosses(&model.Remedy{})
	}
}

// cutPower kills broker 1, and cuts off two thirds of its log of a topic.
func (x *pausing) cutPower(topic string) {
	x.c.KillBroker(1)
	segment := filepath.Join(x.c.DataDir(1), topic+"-0", "00000000000000000000.log")
	if err := os.Truncate(segment, int64(len(clitest.Contents(x.t, segment))/3)); err != nil {
		x.t.Fatal(err)
	}
}

func (x *pausing) isRegistered(id int32) bool {
	there, _, err := x.c.Conn.Exists(x.c.Chroot + model.BrokerIDPath(id))
	return err == nil && there
}

func (x *pausing) startAgain(id int32) {
	wait.For(x.t, "the end of the broker's session", func() bool { return !x.isRegistered(id) })
	x.c.StartBroker(id)
	wait.For(x.t, "the broker's registration", func() bool { return x.isRegistered(id) })
}

func (x *pausing) restartDuringFailover(topic string, flags []string) {
	x.takeOver(append(flags, "--break", "event=BrokerChange")...)
	x.cutPower(topic)
	x.Await(clitest.Timeout, "the breakpoint", clitest.Holding("PAUSED"))
	x.Keys("4")
	stepTo(x.Pane, "Elect ", func() {})
	x.startAgain(1)
}

func (x *pausing) restartDuringElection(topic string, flags []string) {
	other := topic + "-other"
	x.c.CreateTopic(other, [][]int32{{2, 3}}, nil)
	clitest.Kstate(x.t, "reassign", "--topic", other, "--partition", "0", "--replicas", "3,2", "--zookeeper", x.c.Connect(), "--yes").Check(x.t, clitest.ExitOK, "", "")
	x.takeOver(flags...)
	x.Follow([][]string{{"4", "[4 Step]"}, {"Space", "PAUSED"}})
	x.c.Put(model.PreferredReplicaElectionPath, string(model.EncodePreferredReplicaElection([]model.TopicPartition{model.TP(other, 0)})))
	stepTo(x.Pane, "Elect broker 3 for "+other, func() {})
	x.cutPower(topic)
	x.startAgain(1)
	x.Await(clitest.Timeout, "the news", clitest.Holding("broker 1 has restarted"))
}

// continueAndQuit passes the breakpoint, which the broker's return hits again. It finishes a stepped deletion.
func (x *pausing) continueAndQuit() {
	x.Await(clitest.Timeout, "a running controller", func(text string) bool {
		if strings.Contains(text, "ctrl+y delete topic") {
			x.Keys("C-y")
		} else if strings.Contains(text, "PAUSED") {
			x.Keys("Space")
		}
		time.Sleep(time.Second)
		return strings.Contains(text, "RUNNING")
	})
	x.quit()
}

func (x *pausing) awaitTimerAndQuit() {
	x.Await(clitest.Timeout, "the end of the pause", clitest.Holding("RUNNING"))
	x.quit()
}

func (x *pausing) abandonAndQuit() {
	x.Follow([][]string{{"Q", "kstate will take broker 1 out of the ISRs"}})
	x.confirmAbandonment()
	x.quit()
}

// confirmAbandonment answers the question of Q, and waits until the controller is paused again.
func (x *pausing) confirmAbandonment() {
	x.Await(clitest.Timeout, "the prompt", clitest.Holding("─ Confirm ─", "esc cancel"))
	question, _ := x.Capture()
	x.confirm(question)
	x.Await(clitest.Timeout, "the end", clitest.Holding("is abandoned", "PAUSED"))
}
