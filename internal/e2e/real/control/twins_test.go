//go:build real

package control_test

import (
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/requesttest"
	"kstate/internal/testkit/wait"
	"kstate/model"
)

var twinBrokers = []int32{101, 102, 103, 104}

// transitionTail collects the transitions of one step from a state-change log.
type transitionTail struct {
	log    *realkafka.TransitionLog
	seen   []realkafka.Transition
	states map[string]string // of each partition and replica, after its last transition
}

// read returns those that pass a filter, sorted and without duplicates.
func (tail *transitionTail) read(t *testing.T, keep func(realkafka.Transition) bool) (texts []string) {
	more, err := tail.log.Next()
	if err != nil {
		t.Fatal(err)
	}
	tail.seen = append(tail.seen, more...)
	if tail.states == nil {
		tail.states = map[string]string{}
	}
	for _, transition := range more {
		tail.states[transition.Subject] = transition.To
	}
	for _, transition := range tail.seen {
		if keep(transition) {
			texts = append(texts, transition.String())
		}
	}
	slices.Sort(texts)
	return slices.Compact(texts)
}

func anyTransition(realkafka.Transition) bool  { return true }
func changesState(t realkafka.Transition) bool { return t.From != t.To }
func endsReplica(t realkafka.Transition) bool  { return t.To == model.NonExistentReplica.String() }

// controllerTwin is one of two clusters that get the same operations.
type controllerTwin struct {
	*requesttest.Stagehand
	transitions transitionTail
}

func newControllerTwin(t *testing.T, c *realkafka.Cluster, chroot, log string) *controllerTwin {
	s := &requesttest.Stagehand{T: t, Zk: c.ZKAddr, Chroot: chroot, Conn: c.Conn, Sessions: map[int32]*zk.Conn{}}
	s.Brokers = requesttest.StartAnswerers(t, s.Heard, twinBrokers...)
	for _, id := range twinBrokers {
		s.Up(id)
	}
	return &controllerTwin{s, transitionTail{log: realkafka.FollowLogs(log)}}
}

func (w *controllerTwin) snapshot() realkafka.Step {
	now, err := realkafka.Snapshot(w.Conn, w.Chroot)
	if err != nil {
		w.T.Fatal(err)
	}
	return now
}

// facts are its znodes, and the requests and transitions of this step, sorted.
func (w *controllerTwin) facts() []string {
	now := w.snapshot()
	znodes := []string{fmt.Sprint("topics ", now.Topics), fmt.Sprint("deleting ", now.DeleteTopics), fmt.Sprint("configs ", now.ConfigTopics),
		fmt.Sprint("election ", now.Preferred), fmt.Sprint("reassignment ", now.Reassign), fmt.Sprint("epoch ", now.ControllerEpoch)}
	facts := slices.Concat(znodes, requesttest.Standing(now.Partitions), w.Lines(), w.transitions.read(w.T, anyTransition))
	slices.Sort(facts)
	return facts
}

// onlineWhileDown are the replicas that were assigned to a broker while it was down. Kafka's controller has them as
// OnlineReplica, which no znode shows: an observer that has started again from the tree takes them for offline.
func (w *controllerTwin) onlineWhileDown() map[string]bool {
	up, replicas := w.snapshot().Brokers, map[string]bool{}
	for subject, state := range w.transitions.states {
		_, broker, _ := strings.Cut(subject, "@")
		if state == model.OnlineReplica.String() && !slices.Contains(up, broker) {
			replicas[subject] = true
		}
	}
	return replicas
}

func (w *controllerTwin) beginStep() {
	w.Mu.Lock()
	defer w.Mu.Unlock()
	w.Seen = nil
	w.transitions.seen = nil
}

// observeTransitions runs kstate observe until the test ends.
func observeTransitions(t *testing.T, zookeeper string) *transitionTail {
	log := filepath.Join(t.TempDir(), "observed.log")
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan int)
	var said clitest.SharedText
	go func() {
		done <- clitest.Execute(ctx, []string{"observe", "--headless", "--zookeeper", zookeeper, "--state-change-log", log}, strings.NewReader(""), io.Discard, &said)
	}()
	t.Cleanup(func() {
		cancel()
		<-done
	})
	wait.For(t, "the observer", func() bool { return strings.Contains(said.String(), "is following the controller") })
	return &transitionTail{log: realkafka.FollowLogs(log)}
}

// Random operations in lockstep under Kafka's controller and kstate's must lead to the same znodes, requests and
// transitions. An observer of Kafka's controller infers, and may differ only about the replicas of onlineWhileDown.
func TestRealControlInLockstepWithKafka(t *testing.T) {
	const seeds, steps = 3, 40
	jars := realkafka.Require(t, "3.9.2")
	for seed := range uint64(seeds) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			c := realkafka.StartCluster(t, jars, realkafka.Options{Brokers: 1, Hold: true,
				BrokerConf: map[string]string{"zookeeper.session.timeout.ms": "30000"}})
			log := filepath.Join(t.TempDir(), "state-change.log")
			clitest.StartControl(t, "--zookeeper", c.ZKAddr+"/twin", "--listener", "127.0.0.1:0", "--id", "1", "--inter-broker-protocol", "3.9",
				"--state-change-log", log).Says(`is the controller, epoch 1`)
			c.StartAll()
			kafka := newControllerTwin(t, c, c.Chroot, c.LogPath(1))
			ours := newControllerTwin(t, c, "/twin", log)
			observer := observeTransitions(t, c.Connect())
			compareTwins(t, kafka, ours, observer, nil)
			r := rand.New(rand.NewPCG(seed, 0))
			for step := range steps {
				op := drawTwinOperation(r, kafka.snapshot(), step)
				t.Logf("step %d: %s", step, op.name)
				observer.seen = nil
				unknowable := kafka.onlineWhileDown()
				for _, twin := range []*controllerTwin{kafka, ours} {
					twin.beginStep()
					op.do(twin.Stagehand)
				}
				compareTwins(t, kafka, ours, observer, unknowable)
			}
		})
	}
}

// compareTwins waits until both agree and rest, and until the observer agrees on all but the unknowable replicas.
func compareTwins(t *testing.T, kafka, ours *controllerTwin, observer *transitionTail, unknowable map[string]bool) {
	const rest = 400 * time.Millisecond
	knowable := func(x realkafka.Transition) bool { return changesState(x) && !unknowable[x.Subject] }
	var want []string
	for start := time.Now(); ; {
		time.Sleep(rest)
		before := want
		want = kafka.facts()
		got := ours.facts()
		did, inferred := kafka.transitions.read(t, knowable), observer.read(t, knowable)
		if slices.Equal(want, got) && slices.Equal(want, before) && slices.Equal(did, inferred) {
			break
		}
		if time.Since(start) > clitest.Timeout {
			t.Fatalf("Kafka, not kstate: %q\nkstate, not Kafka: %q\nKafka, not the observer: %q\nthe observer, not Kafka: %q",
				requesttest.Only(want, got), requesttest.Only(got, want), requesttest.Only(did, inferred), requesttest.Only(inferred, did))
		}
	}
	if invented := requesttest.Only(observer.read(t, endsReplica), kafka.transitions.read(t, changesState)); len(invented) > 0 {
		t.Errorf("the observer cuts a deletion short: %q", invented)
	}
}
