//go:build real

package control_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/realtest"
	"kstate/internal/testkit/wait"
	"kstate/model"
)

// pausing is a real cluster whose controller kstate becomes, in a terminal of the usual size.
type pausing struct {
	*clitest.Pane
	t        *testing.T
	c        *realkafka.Cluster
	admin    *kadm.Client
	auditLog string // of the last takeover
}

func (x *pausing) writeTo(topic string, replicas ...int32) *realtest.Writer {
	return (&realtest.Prover{T: x.t, Cluster: x.c}).Topic(topic, nil, replicas...)
}

func (x *pausing) takeOver(args ...string) {
	x.startControl(args...)
	x.Await(time.Minute, "the takeover", clitest.Holding("kstate epoch", "RUNNING"))
}

func (x *pausing) startControl(args ...string) {
	protocol := "PLAINTEXT"
	if strings.Contains(string(clitest.Contents(x.t, x.c.PropertiesPath(1))), "SASL_PLAINTEXT") {
		protocol = "SASL_PLAINTEXT"
	}
	x.auditLog = filepath.Join(x.t.TempDir(), "audit.log")
	x.Pane = clitest.OpenPane(x.t, 80, 24, append([]string{"control", "--take-over", "--properties", x.c.PropertiesPath(1),
		"--listener", protocol + "://127.0.0.1:0", "--audit-log", x.auditLog}, args...)...)
}

func (x *pausing) quit() {
	x.Follow([][]string{{"q", "y quit"}})
	x.Keys("y")
	x.Ended()
}

// terminate sends kstate SIGTERM.
func (x *pausing) terminate() {
	pid, err := strconv.Atoi(strings.TrimSpace(x.Tmux("display-message", "-p", "#{pane_pid}")))
	if err != nil {
		x.t.Fatal(err)
	}
	process, err := os.FindProcess(pid)
	if err == nil {
		err = process.Signal(syscall.SIGTERM)
	}
	if err != nil {
		x.t.Fatal(err)
	}
	x.Ended()
}

func (x *pausing) state(topic string) partitionZnode {
	return stateInZooKeeper(x.t, x.c, model.TP(topic, 0))
}

func (x *pausing) awaitISR(topic string, ids ...int32) {
	x.t.Helper()
	wait.For(x.t, fmt.Sprint("the ISR ", ids, " of ", topic), func() bool { return slices.Equal(slices.Sorted(slices.Values(x.state(topic).ISR)), ids) })
}

// hold keeps a pause from timing out until the screen shows some words.
func (x *pausing) hold(words ...string) {
	x.t.Helper()
	x.Await(2*time.Minute, words[0], func(text string) bool {
		x.Keys("C-l")
		time.Sleep(300 * time.Millisecond)
		return clitest.Holding(words...)(text)
	})
}

// pauseEndings each end a pause at an outdated step, and then kstate.
var pauseEndings = []struct {
	name string
	end  func(*pausing)
}{
	{"key", func(x *pausing) {
		x.Await(clitest.Timeout, "the trial of the new term", func(text string) bool {
			return clitest.Holding("starts a new controller epoch.")(text) && !strings.Contains(text, "Testing that on a copy")
		})
		x.StepDeliberately()
		x.Await(clitest.Timeout, "the drop", clitest.Holding("The step was dropped", "PAUSED"))
		x.quit()
	}},
	{"timer", func(x *pausing) {
		x.Await(clitest.Timeout, "the end of the pause", clitest.Holding("The step was dropped", "RUNNING"))
		x.quit()
	}},
	{"quit", (*pausing).quit},
	{"signal", (*pausing).terminate},
	{"move", func(x *pausing) {
		clitest.Kstate(x.t, "controller", "move", "--zookeeper", x.c.Connect(), "--yes").Check(x.t, clitest.ExitOK, "", "")
		x.Await(clitest.Timeout, "the loss of the role", clitest.Holding("The step was dropped: kstate has lost the controller role")) // it may win it again
		x.quit()
	}},
}

// The cluster changes during a pause before an election, and the pause ends in each way. There are three ZooKeeper
// servers and three brokers, which ask for a login.
func TestRealControlDropsOutdatedElections(t *testing.T) {
	c := startProductionCluster(t, 3)
	for _, ending := range pauseEndings {
		t.Log("by ", ending.name)
		x := &pausing{t: t, c: c}
		x.inSyncBrokerReturns("ledger-"+ending.name, ending.end)
		x.chosenBrokerDies("orders-"+ending.name, ending.end)
	}
}

// beforeUncleanElection takes over, and pauses before it elects broker 1. Broker 2 has more records, and is down.
func (x *pausing) beforeUncleanElection(topic string) *realtest.Writer {
	w := x.writeTo(topic, 2, 1)
	x.c.TermBroker(1)
	x.awaitISR(topic, 2)
	w.Succeeds()
	x.c.KillBroker(2)
	x.c.StartBroker(1)
	x.c.WaitBrokers(1, 3)
	wait.For(x.t, "an offline partition", func() bool { return x.state(topic).Leader == model.NoLeader })

	x.takeOver("--dead-man", "8s")
	x.Follow([][]string{{"V", "Elect leaders"}, {"3", "will lose records", "p plan"}, {"s", "To confirm, type " + topic}, {topic + "-0"},
		{"Enter", "Elect broker 1 for " + topic, "NO WAY BACK", "Q abandon", "dropping the step in"}})
	return w
}

func (x *pausing) inSyncBrokerReturns(topic string, end func(*pausing)) {
	w := x.beforeUncleanElection(topic)
	x.c.StartBroker(2)
	x.hold("OUTDATED", "broker 2 is back")
	end(x)

	wait.For(x.t, "a leader", func() bool { return x.state(topic).Leader != model.NoLeader })
	w.Succeeds()
	w.CheckLosses(&model.Remedy{})
	x.awaitISR(topic, 1, 2)
	x.removeTopic(topic)
}

// chosenBrokerDies pauses before the preferred election of broker 3, and kills that.
func (x *pausing) chosenBrokerDies(topic string, end func(*pausing)) {
	w := x.writeTo(topic, 1, 2, 3)
	clitest.Kstate(x.t, "reassign", "--topic", topic, "--partition", "0", "--replicas", "3,1,2", "--zookeeper", x.c.Connect(), "--yes").Check(x.t, clitest.ExitOK, "", "")
	before := x.state(topic)

	x.takeOver("--dead-man", "8s")
	x.Follow([][]string{{"V", "Elect leaders"}, {"1", "1 leader will change", "p plan"}, {"s", "Elect broker 3 for " + topic}})
	x.c.KillBroker(3)
	x.hold("OUTDATED", "broker 3 is down")
	end(x)

	x.awaitISR(topic, 1, 2)
	if now := x.state(topic); now.Leader != 1 || now.Epoch != before.Epoch+1 { // only the ISR has shrunk
		x.t.Errorf("%s is %+v, and was %+v", topic, now, before)
	}
	w.Succeeds()
	w.CheckLosses(&model.Remedy{})
	x.c.StartBroker(3)
	x.c.WaitBrokers(1, 2, 3)
	x.removeTopic(topic)
}

func (x *pausing) removeTopic(topic string) {
	if err := x.c.DeleteTopic(topic); err != nil {
		x.t.Fatal(err)
	}
	wait.For(x.t, "the deletion of "+topic, func() bool {
		there, _, err := x.c.Conn.Exists(x.c.Chroot + model.TopicPath(topic))
		return err == nil && !there
	})
}

func TestRealControlAbandons(t *testing.T) {
	c := realkafka.StartCluster(t, realkafka.Require(t, "3.9.2"), realkafka.Options{BrokerConf: map[string]string{"offsets.topic.num.partitions": "1"}})
	x := &pausing{t: t, c: c, admin: kadm.NewClient(c.Client())}
	x.abandonElection("ledger")
	x.takeOver("--dead-man", "2m")
	x.Follow([][]string{{"4", "[4 Step]"}})
	for steps := 0; !x.abandonDeletion(fmt.Sprint("doomed", steps), steps); steps++ {
	}
	x.abandonReassignment("moved")
}

// abandonElection follows the remedy that is offered during that pause.
func (x *pausing) abandonElection(topic string) {
	w := x.beforeUncleanElection(topic)
	x.Follow([][]string{{"1", "abandon the unclean election of " + topic, "start broker 2"}, {"Q", "no data loss", "y abandon"},
		{"y", "is abandoned", "PAUSED"}, {"Space", "RUNNING"}})
	x.c.StartBroker(2)
	x.awaitISR(topic, 1, 2)
	w.Succeeds()
	w.CheckLosses(&model.Remedy{})
	x.quit()
}

// abandonDeletion abandons a deletion after some steps. It reports whether the next one would have deleted the logs.
func (x *pausing) abandonDeletion(topic string, steps int) (last bool) {
	w := x.writeTo(topic, 1, 2, 3)
	var offsets kadm.Offsets
	offsets.AddOffset(topic, 0, 3, -1)
	wait.For(x.t, "a commit", func() bool { return x.admin.CommitAllOffsets(clitest.Soon(x.t), "readers", offsets) == nil })

	x.Idle("RUNNING")
	x.Follow([][]string{{"Space", "PAUSED"}, {"D", "Delete a topic"}, {"C-u"}, {topic}, {"Enter", "To confirm, type " + topic}, {topic},
		{"Enter", "stays paused"}, {"y", "Handle event", "Q abandon"}})
	announced, screen := false, ""
	for step := 0; ; step++ {
		x.Idle("PAUSED")
		if screen, _ = x.Capture(); step == steps {
			break
		}
		announced = announced || strings.Contains(screen, "erases the consumers' committed offsets")
		x.StepDeliberately()
	}
	x.Follow([][]string{{"Q", "abandon the deletion of " + topic, "the logs stay"}})
	question, _ := x.Capture()
	if strings.Contains(question, "WARNING: The consumers' committed offsets") != announced {
		x.t.Errorf("the loss of the offsets was announced: %v; the question is\n%s", announced, question)
	}
	x.confirm(question)
	x.Await(clitest.Timeout, "the end", clitest.Holding("is abandoned", "PAUSED"))
	x.Follow([][]string{{"Space", "RUNNING"}})

	w.Succeeds()
	w.CheckLosses(&model.Remedy{})
	x.awaitISR(topic, 1, 2, 3)
	committed, err := x.admin.FetchOffsets(clitest.Soon(x.t), "readers")
	if offset, has := committed.Lookup(topic, 0); err != nil || (has && offset.At == 3) == announced {
		x.t.Errorf("after %d steps the group has %+v, %v; the loss of its offsets was announced: %v", steps, committed, err, announced)
	}
	return strings.Contains(screen, "NO WAY BACK")
}

func (x *pausing) confirm(question string) {
	if strings.Contains(question, "To confirm, type") {
		x.Keys("abandon", "Enter")
	} else {
		x.Keys("y")
	}
}

// abandonReassignment waits until the new replica is in sync and has been chosen, and the old one is about to go.
func (x *pausing) abandonReassignment(topic string) {
	w := x.writeTo(topic, 1, 2)
	x.Idle("RUNNING")
	x.Follow([][]string{{"Space", "PAUSED"}})
	x.c.Put(model.ReassignPartitionsPath, `{"version":1,"partitions":[{"topic":"`+topic+`","partition":0,"replicas":[3,2]}]}`)
	stepTo(x.Pane, "Elect broker 3 for "+topic, func() {})
	if isr := x.state(topic).ISR; !slices.Contains(isr, 3) {
		x.t.Fatalf("the ISR is %v", isr)
	}
	x.Follow([][]string{{"Q", "abandon the reassignment of " + topic, "reverts to replicas 1,2"}})
	question, _ := x.Capture()
	x.confirm(question)
	x.Await(clitest.Timeout, "the end", clitest.Holding("is abandoned", "PAUSED"))
	x.Follow([][]string{{"Space", "RUNNING"}})

	x.awaitISR(topic, 1, 2)
	wait.For(x.t, "the removal of the added replica", func() bool { return logsOnDisk(x.c, topic+"-0") == 2 })
	data, _, err := x.c.Conn.Get(x.c.Chroot + model.TopicPath(topic))
	if text := string(data); err != nil || !strings.Contains(text, `"partitions":{"0":[1,2]}`) || !strings.Contains(text, `"removing_replicas":{}`) {
		x.t.Errorf("the assignment is %s, %v", data, err)
	}
	w.Succeeds()
	w.CheckLosses(&model.Remedy{})
}
