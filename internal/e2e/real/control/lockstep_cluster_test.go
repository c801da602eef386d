//go:build real

package control_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/go-zookeeper/zk"

	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/requesttest"
	"kstate/model"
)

// This file records what happens in each cluster of TestRealControlInLockstepWithKafka. A step of that
// test is one random operation, and the controller's reaction to it.

// A lockstepCluster is one of the two clusters. Its StubCluster writes znodes, plays the fake brokers,
// and records the requests that they receive.
type lockstepCluster struct {
	*requesttest.StubCluster
	transitions *transitionRecorder
}

// newLockstepCluster registers the fake brokers in a chroot on the ZooKeeper of servers.
func newLockstepCluster(t *testing.T, servers *realkafka.Cluster, chroot, controllerLog string) *lockstepCluster {
	stubs := &requesttest.StubCluster{
		T:        t,
		ZKAddr:   servers.ZKAddr,
		Chroot:   chroot,
		Conn:     servers.Conn,
		Sessions: map[int32]*zk.Conn{},
	}
	stubs.Brokers = requesttest.StartStubBrokers(t, stubs.RecordRequest, fakeBrokers...)
	for _, id := range fakeBrokers {
		stubs.RegisterBroker(id)
	}
	return &lockstepCluster{StubCluster: stubs, transitions: newTransitionRecorder(t, controllerLog)}
}

// startStep forgets the requests and transitions of the previous step.
func (c *lockstepCluster) startStep() {
	c.forgetRequests()
	c.transitions.startStep()
}

// forgetRequests empties the StubCluster's list of received requests, which it leaves to its user.
func (c *lockstepCluster) forgetRequests() {
	c.Mu.Lock()
	defer c.Mu.Unlock()
	c.Seen = nil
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
	transitions := c.transitions.stepLines(func(realkafka.Transition) bool { return true })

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

// A transitionRecorder follows a state-change log. It knows only what readNewLines has read.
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

// readNewLines adds the log's new transitions to the current step, and updates latestStates.
func (r *transitionRecorder) readNewLines() {
	added, err := r.log.Next()
	if err != nil {
		r.t.Fatal(err)
	}
	r.currentStep = append(r.currentStep, added...)
	for _, transition := range added {
		r.latestStates[transition.Subject] = transition.To
	}
}

// stepLines returns the current step's transitions that pass a filter, sorted and without duplicates.
func (r *transitionRecorder) stepLines(keep func(realkafka.Transition) bool) []string {
	var lines []string
	for _, transition := range r.currentStep {
		if keep(transition) {
			lines = append(lines, transition.String())
		}
	}
	slices.Sort(lines)
	return slices.Compact(lines)
}
