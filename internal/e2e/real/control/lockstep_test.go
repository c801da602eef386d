//go:build real

package control_test

import (
	"fmt"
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
	"kstate/model"
)

// Two clusters of fake brokers share one real ZooKeeper. One has Kafka's controller, and the other
// kstate's. After each random operation on both (see lockstep_operations_test.go), they must have
// the same znodes, and their controllers must have made the same requests and state transitions.
// A "kstate observe" of Kafka's cluster must also infer the same state changes.
func TestRealControlInLockstepWithKafka(t *testing.T) {
	const seeds, steps = 3, 40
	jars := realkafka.Require(t, "3.9.2")
	for seed := range uint64(seeds) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			l := startLockstep(t, jars)
			l.waitForAgreement()

			r := rand.New(rand.NewPCG(seed, 0))
			for step := range steps {
				operation := randomOperation(r, l.kafka.snapshot(), step)
				t.Logf("step %d: %s", step, operation.name)
				l.apply(operation)
				l.waitForAgreement()
			}
		})
	}
}

// A lockstep holds the two clusters and the observer.
type lockstep struct {
	t             *testing.T
	kafka, kstate *lockstepCluster
	observer      *transitionRecorder
	unobservable  map[string]bool // replicas about which the observer may be wrong in this step
}

func startLockstep(t *testing.T, jars *realkafka.Jars) *lockstep {
	// The only real broker has no replicas, and serves as Kafka's controller.
	cluster := realkafka.StartCluster(t, jars, realkafka.Options{
		Brokers:     1,
		NoAutoStart: true,
		BrokerConf:  map[string]string{"zookeeper.session.timeout.ms": "30000"},
	})
	kstateLog := filepath.Join(t.TempDir(), "state-change.log")
	controller := clitest.StartControl(t, "--zookeeper", cluster.ZKAddr+"/twin", "--listener", "127.0.0.1:0",
		"--id", "1", "--inter-broker-protocol", "3.9", "--state-change-log", kstateLog)
	controller.AwaitStderr(`is the controller, epoch 1`)
	cluster.StartAll()

	return &lockstep{
		t:        t,
		kafka:    newLockstepCluster(t, cluster, cluster.Chroot, cluster.LogPath(1)),
		kstate:   newLockstepCluster(t, cluster, "/twin", kstateLog),
		observer: startObserver(t, cluster.Connect()),
	}
}

// startObserver runs "kstate observe" until the test ends.
func startObserver(t *testing.T, zookeeper string) *transitionRecorder {
	log := filepath.Join(t.TempDir(), "observed.log")
	observer := clitest.StartCommand(t, "observe", "--headless", "--zookeeper", zookeeper, "--state-change-log", log)
	observer.AwaitStderr("is following the controller")
	return newTransitionRecorder(t, log)
}

// apply begins a new step, and performs an operation on both clusters.
func (l *lockstep) apply(operation *clusterOperation) {
	l.observer.startStep()
	l.unobservable = l.kafka.onlineReplicasOnDeadBrokers()
	for _, cluster := range []*lockstepCluster{l.kafka, l.kstate} {
		cluster.startStep()
		operation.apply(cluster.StubCluster)
	}
}

// waitForAgreement waits until Kafka's cluster has stopped changing, and both kstate's cluster and
// the observer agree with it.
func (l *lockstep) waitForAgreement() {
	const pollInterval = 400 * time.Millisecond
	isObservable := func(transition realkafka.Transition) bool {
		return isStateChange(transition) && !l.unobservable[transition.Subject]
	}

	var previous []string
	start := time.Now()
	for {
		time.Sleep(pollInterval)
		want := l.kafka.describeStep()
		got := l.kstate.describeStep()
		logged := l.kafka.transitions.inStep(isObservable)
		inferred := l.observer.inStep(isObservable)

		stable := slices.Equal(want, previous)
		if stable && slices.Equal(got, want) && slices.Equal(inferred, logged) {
			break
		}
		if time.Since(start) > clitest.Timeout {
			l.t.Fatalf("Kafka, not kstate: %q\nkstate, not Kafka: %q\nKafka, not the observer: %q\nthe observer, not Kafka: %q",
				requesttest.Difference(want, got), requesttest.Difference(got, want),
				requesttest.Difference(logged, inferred), requesttest.Difference(inferred, logged))
		}
		previous = want
	}

	// Even an unobservable replica must not be reported as removed unless Kafka has removed it.
	invented := requesttest.Difference(l.observer.inStep(isReplicaRemoval), l.kafka.transitions.inStep(isStateChange))
	if len(invented) > 0 {
		l.t.Errorf("the observer reports removals that Kafka has not logged: %q", invented)
	}
}

func isStateChange(transition realkafka.Transition) bool { return transition.From != transition.To }

func isReplicaRemoval(transition realkafka.Transition) bool {
	return transition.To == model.NonExistentReplica.String()
}

// A lockstepCluster is one of the two clusters. Its StubCluster writes znodes, plays the fake brokers,
// and records the requests that they receive.
type lockstepCluster struct {
	*requesttest.StubCluster
	transitions *transitionRecorder
}

func newLockstepCluster(t *testing.T, cluster *realkafka.Cluster, chroot, controllerLog string) *lockstepCluster {
	s := &requesttest.StubCluster{T: t, ZKAddr: cluster.ZKAddr, Chroot: chroot, Conn: cluster.Conn, Sessions: map[int32]*zk.Conn{}}
	s.Brokers = requesttest.StartStubBrokers(t, s.RecordRequest, fakeBrokers...)
	for _, id := range fakeBrokers {
		s.RegisterBroker(id)
	}
	return &lockstepCluster{StubCluster: s, transitions: newTransitionRecorder(t, controllerLog)}
}

// startStep forgets the requests and transitions of the previous step.
func (c *lockstepCluster) startStep() {
	c.Mu.Lock()
	defer c.Mu.Unlock()
	c.Seen = nil
	c.transitions.startStep()
}

func (c *lockstepCluster) snapshot() realkafka.Step {
	snapshot, err := realkafka.Snapshot(c.Conn, c.Chroot)
	if err != nil {
		c.T.Fatal(err)
	}
	return snapshot
}

// describeStep returns the current znodes, and this step's requests and transitions, as sorted lines.
func (c *lockstepCluster) describeStep() []string {
	snapshot := c.snapshot()
	znodes := []string{
		fmt.Sprint("topics ", snapshot.Topics),
		fmt.Sprint("deleting ", snapshot.DeleteTopics),
		fmt.Sprint("configs ", snapshot.ConfigTopics),
		fmt.Sprint("election ", snapshot.Preferred),
		fmt.Sprint("reassignment ", snapshot.Reassign),
		fmt.Sprint("epoch ", snapshot.ControllerEpoch),
	}
	partitionStates := requesttest.FormatStates(snapshot.Partitions)
	requests := c.RequestLines()
	transitions := c.transitions.inStep(func(realkafka.Transition) bool { return true })

	lines := slices.Concat(znodes, partitionStates, requests, transitions)
	slices.Sort(lines)
	return lines
}

// onlineReplicasOnDeadBrokers returns the replicas that were assigned to a broker while it was down.
// Kafka's controller has them as OnlineReplica, but no znode shows that, so an observer that has
// started afresh from the znodes takes them for offline.
func (c *lockstepCluster) onlineReplicasOnDeadBrokers() map[string]bool {
	liveBrokers := c.snapshot().Brokers
	replicas := map[string]bool{}
	for subject, state := range c.transitions.latestStates {
		_, broker, _ := strings.Cut(subject, "@") // a replica is named like t0-1@101
		if state == model.OnlineReplica.String() && !slices.Contains(liveBrokers, broker) {
			replicas[subject] = true
		}
	}
	return replicas
}

// A transitionRecorder follows a state-change log.
type transitionRecorder struct {
	t            *testing.T
	log          *realkafka.TransitionLog
	currentStep  []realkafka.Transition
	latestStates map[string]string // of each partition and replica, over all steps
}

func newTransitionRecorder(t *testing.T, path string) *transitionRecorder {
	return &transitionRecorder{t: t, log: realkafka.FollowLogs(path), latestStates: map[string]string{}}
}

func (r *transitionRecorder) startStep() { r.currentStep = nil }

// inStep reads the log's new lines, and returns the current step's transitions that pass a filter,
// sorted and without duplicates.
func (r *transitionRecorder) inStep(keep func(realkafka.Transition) bool) []string {
	added, err := r.log.Next()
	if err != nil {
		r.t.Fatal(err)
	}
	r.currentStep = append(r.currentStep, added...)
	for _, transition := range added {
		r.latestStates[transition.Subject] = transition.To
	}

	var lines []string
	for _, transition := range r.currentStep {
		if keep(transition) {
			lines = append(lines, transition.String())
		}
	}
	slices.Sort(lines)
	return slices.Compact(lines)
}
