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
	"kstate/internal/testkit/realkafka"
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

// awaitRequest steps through a tool's questions, up to the request that can be abandoned.
func (x *pausing) awaitRequest() {
	x.Await(clitest.Timeout, "the request", func(text string) bool {
		if strings.Contains(text, "Q abandon") {
			return true
		}
		if strings.Contains(text, "resuming in") {
			x.Keys("Right")
			time.Sleep(500 * time.Millisecond)
		}
		return false
	})
}

// Kafka's own tools ask a paused controller, and the operator abandons their requests.
func TestRealControlTellsKafkasToolsNo(t *testing.T) {
	jars := realkafka.Require(t, "3.9.2")
	c := realkafka.StartCluster(t, jars, realkafka.Options{})
	x := &pausing{t: t, c: c}
	w := x.writeTo("tooled", 1, 2)
	x.takeOver("--dead-man", "2m")
	x.Follow([][]string{{"4", "[4 Step]"}})

	abandon := func(what string, step func(), tool string, args ...string) {
		x.Idle("RUNNING")
		x.Follow([][]string{{"Space", "PAUSED"}})
		printed := make(chan string, 1)
		go func() {
			out, errs, err := jars.Run(t, "", "org.apache.kafka.tools."+tool, append(args, "--bootstrap-server", c.Bootstrap())...)
			printed <- fmt.Sprintf("failed: %v\n%s%s", err != nil, out, errs)
		}()
		x.awaitRequest()
		step()
		x.Follow([][]string{{"Q", "abandon " + what}})
		x.confirmAbandonment()
		if text := <-printed; !strings.HasPrefix(text, "failed: true") || !strings.Contains(text, "has abandoned "+what) {
			t.Errorf("%s has %s", tool, text)
		}
		x.Follow([][]string{{"Space", "RUNNING"}})
		w.Succeeds()
	}
	const reassignTool = "reassign.ReassignPartitionsCommand"
	move := []string{"--execute", "--reassignment-json-file", reassignment(t, map[string][]int32{"0": {3}})}
	toFirstWrite := func() { stepTo(x.Pane, "Add broker 3", func() {}) }
	abandon("the reassignment of tooled-0", toFirstWrite, reassignTool, move...)
	abandon("the reassignment of tooled-0", func() {
		toFirstWrite()
		x.Keys("Right")
		time.Sleep(35 * time.Second) // request.timeout.ms of the tool, which then sends its request again
	}, reassignTool, move...)
	abandon("the deletion of tooled", func() { stepTo(x.Pane, "Take tooled-0 offline", func() {}) }, "TopicCommand", "--delete", "--topic", "tooled")

	clitest.Kstate(t, "reassign", "--topic", "tooled", "--partition", "0", "--replicas", "2,1", "--zookeeper", c.Connect(), "--yes").Check(t, clitest.ExitOK, "", "")
	abandon("the preferred election of tooled-0", func() {}, "LeaderElectionCommand", "--election-type", "preferred", "--all-topic-partitions")

	x.awaitISR("tooled", 1, 2)
	wait.For(t, "the removal of the added replica", func() bool { return logsOnDisk(c, "tooled-0") == 2 })
	if leader := x.state("tooled").Leader; leader != 1 {
		t.Errorf("broker %d leads", leader)
	}
	w.CheckLosses(&model.Remedy{})
}
