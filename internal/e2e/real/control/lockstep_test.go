//go:build real

package control_test

import (
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"testing"
	"time"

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
			l.checkObserverInventsNoRemoval()

			r := rand.New(rand.NewPCG(seed, 0))
			for step := range steps {
				operation := randomOperation(r, l.kafka.snapshot(), step)
				t.Logf("step %d: %s", step, operation.name)
				l.apply(operation)

				l.waitForAgreement()
				l.checkObserverInventsNoRemoval()
			}
		})
	}
}

// A lockstep holds the two clusters (see lockstep_cluster_test.go) and the observer's log.
type lockstep struct {
	t             *testing.T
	kafka, kstate *lockstepCluster // named after their controllers
	observer      *transitionRecorder
	unobservable  map[string]bool // replicas about which the observer may be wrong in this step
}

func startLockstep(t *testing.T, jars *realkafka.Jars) *lockstep {
	// The only real broker has no replicas, and serves as Kafka's controller.
	servers := realkafka.StartCluster(t, jars, realkafka.Options{
		Brokers:     1,
		NoAutoStart: true,
		BrokerConf:  map[string]string{"zookeeper.session.timeout.ms": "30000"},
	})

	const kstateChroot = "/twin"
	kstateLog := filepath.Join(t.TempDir(), "state-change.log")
	controller := clitest.StartControl(t, "--zookeeper", servers.ZKAddr+kstateChroot, "--listener", "127.0.0.1:0",
		"--id", "1", "--inter-broker-protocol", "3.9", "--state-change-log", kstateLog)
	controller.AwaitStderr(`is the controller, epoch 1`)
	servers.StartAll()

	return &lockstep{
		t:        t,
		kafka:    newLockstepCluster(t, servers, servers.Chroot, servers.LogPath(1)),
		kstate:   newLockstepCluster(t, servers, kstateChroot, kstateLog),
		observer: startObserver(t, servers.Connect()),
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
	deadline := time.Now().Add(clitest.Timeout)
	var previous []string
	for {
		time.Sleep(pollInterval)
		l.readLogs()
		current := l.kafka.describeStep()
		kstateDiff := diffLines(l.kstate.describeStep(), current)
		observerDiff := diffLines(l.observer.stepLines(l.isObservable), l.kafka.transitions.stepLines(l.isObservable))

		if slices.Equal(current, previous) && kstateDiff == "" && observerDiff == "" {
			return
		}
		if time.Now().After(deadline) {
			l.t.Fatalf("no lasting agreement with Kafka\nkstate's cluster: %s\nthe observer: %s", kstateDiff, observerDiff)
		}
		previous = current
	}
}

// checkObserverInventsNoRemoval checks that the observer reports a replica as removed only if Kafka
// has removed it. That holds even for an unobservable replica.
func (l *lockstep) checkObserverInventsNoRemoval() {
	l.readLogs()
	reported := l.observer.stepLines(isReplicaRemoval)
	logged := l.kafka.transitions.stepLines(isStateChange)
	if invented := requesttest.Difference(reported, logged); len(invented) > 0 {
		l.t.Errorf("the observer reports removals that Kafka has not logged: %q", invented)
	}
}

// readLogs catches up with the three state-change logs. The observer's comes first, so that it can't
// be ahead of Kafka's.
func (l *lockstep) readLogs() {
	l.observer.readNewLines()
	l.kafka.transitions.readNewLines()
	l.kstate.transitions.readNewLines()
}

// diffLines describes how got differs from want, or returns "" if they are equal.
func diffLines(got, want []string) string {
	if slices.Equal(got, want) {
		return ""
	}
	return fmt.Sprintf("missing %q, extra %q", requesttest.Difference(want, got), requesttest.Difference(got, want))
}

func (l *lockstep) isObservable(transition realkafka.Transition) bool {
	return isStateChange(transition) && !l.unobservable[transition.Subject]
}

func isStateChange(transition realkafka.Transition) bool { return transition.From != transition.To }

func isReplicaRemoval(transition realkafka.Transition) bool {
	return transition.To == model.NonExistentReplica.String()
}
