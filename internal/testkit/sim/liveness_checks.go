package sim

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

// A livenessCheck examines a cluster that has come to rest after its faults, with all processes
// running. It collects violations of the rules that docs/dev/sim.md lists as LIVE1 to LIVE8. Some
// dead ends, from which Kafka doesn't recover either, are recognized and counted on the spot.
type livenessCheck struct {
	s      *Sim
	active *controller
	view   *model.View // the active controller's in-memory state

	report livenessReport
}

// A livenessReport is the result of a livenessCheck.
type livenessReport struct {
	problems       []problem
	deadEndByTopic map[string]string // the dead ends found in partitions, which explain their topic's problems
	needsRestart   bool              // one of those dead ends lasts only until the next controller
}

// A problem is a defect that remains after the cluster has come to rest.
type problem struct {
	topic string // or wholeCluster
	text  string
}

// wholeCluster is the topic of a problem that concerns no particular one.
const wholeCluster = ""

// checkLiveness runs all liveness checks.
func (s *Sim) checkLiveness() livenessReport {
	lc := &livenessCheck{s: s, report: livenessReport{deadEndByTopic: map[string]string{}}}
	lc.active = lc.checkActiveController()
	if lc.active == nil {
		return lc.report
	}

	lc.view = lc.active.eng.View()
	lc.checkPartitions()
	lc.checkDeletions()
	lc.checkReassignments()
	lc.checkBrokerMetadata()
	lc.checkAgainstFailover()
	lc.checkFreeNames()
	return lc.report
}

func (lc *livenessCheck) addf(topic, format string, args ...any) {
	lc.report.problems = append(lc.report.problems, problem{topic: topic, text: fmt.Sprintf(format, args...)})
}

// checkActiveController checks that exactly one controller is active and that /controller names it.
// It returns that controller, or nil.
func (lc *livenessCheck) checkActiveController() *controller {
	var active []*controller
	for _, c := range lc.s.controllers {
		if c.eng.IsActive() {
			active = append(active, c)
		}
	}

	registered := lc.s.registeredController()
	if len(active) != 1 || active[0].id != registered {
		lc.addf(wholeCluster, "LIVE1: %v are active, /controller names %d", active, registered)
		return nil
	}
	return active[0]
}

func (lc *livenessCheck) checkPartitions() {
	for _, topic := range lc.s.topics() {
		assignment, ok := lc.s.assignment(topic)
		if !ok || lc.view.IsQueued(topic) {
			continue
		}
		for _, p := range assignment.Partitions {
			lc.checkPartition(model.TP(topic, p.Partition), p.Replicas)
		}
	}
}

// checkPartition checks that a partition is online and has a leader that knows its role.
func (lc *livenessCheck) checkPartition(tp model.TopicPartition, replicas []int32) {
	if len(replicas) == 0 {
		lc.recordDeadEnd(reassignmentOfEarlierTopic, tp.Topic)
		return
	}
	stored, _, ok := lc.s.partitionState(tp)
	if !ok {
		lc.addf(tp.Topic, "LIVE2: %s has no state, its replicas are %v", tp, replicas)
		return
	}

	isAssigned := func(id int32) bool { return slices.Contains(replicas, id) }
	if !slices.ContainsFunc(stored.ISR, isAssigned) {
		lc.recordDeadEnd(reassignmentDroppedISR, tp.Topic)
		return
	}

	// The controller doesn't elect a leader for a partition that it takes to be online.
	state := lc.view.PartitionState(tp)
	cached := lc.view.Leadership(tp)
	leaderless := stored.Leader == model.NoLeader && cached != nil && cached.Leader == model.NoLeader
	if leaderless && state == model.OnlinePartition && lc.s.phase != restarted {
		lc.recordDeadEnd(reassignmentDroppedLeader, tp.Topic)
		lc.report.needsRestart = true
		return
	}

	if !slices.Contains(stored.ISR, stored.Leader) { // any member could lead, because all brokers are up
		lc.addf(tp.Topic, "LIVE2: %s is not led though %v live: %s", tp, stored.ISR, stored)
		return
	}
	if state != model.OnlinePartition {
		lc.addf(tp.Topic, "LIVE2: %s is in %s: %s", tp, state, stored)
	}

	replica, hosted := lc.s.node(stored.Leader).hostedReplica(tp)
	if !hosted || replica.Leader != stored.Leader || replica.LeaderEpoch != stored.LeaderEpoch {
		lc.addf(tp.Topic, "LIVE3: broker %d does not lead %s in epoch %d, but follows %d in epoch %d (offline: %t)",
			stored.Leader, tp, stored.LeaderEpoch, replica.Leader, replica.LeaderEpoch, replica.Offline)
	}
}

// recordDeadEnd counts a dead end, and lets it explain the topic's other problems.
func (lc *livenessCheck) recordDeadEnd(deadEnd, topic string) {
	lc.s.countDeadEnd(deadEnd)
	lc.report.deadEndByTopic[topic] = deadEnd
}

// checkDeletions checks that no deletion is unfinished, and that deleted topics are gone.
func (lc *livenessCheck) checkDeletions() {
	for topic := range lc.view.TopicsToBeDeleted.All() {
		lc.addf(topic, "LIVE4: %s is still queued for deletion (ineligible: %q): %s",
			topic, lc.view.IneligibleReason(topic), describeTopic(lc.view.Topic(topic)))
	}

	markers, _, _ := lc.s.store.Children(znode.DeleteTopicsPath)
	for _, topic := range markers {
		lc.addf(topic, "LIVE4: the marker of %s is left", topic)
	}

	deleted := lc.s.operator.acceptedDeletions
	for _, topic := range slices.Sorted(maps.Keys(deleted)) {
		if czxid := lc.s.operator.topicCzxid(topic); czxid != 0 && czxid == deleted[topic] {
			lc.addf(topic, "LIVE4: the deletion of %s was acknowledged, its znode is there", topic)
		}
	}
}

func describeTopic(topic *model.Topic) string {
	if topic == nil {
		return ""
	}
	var b strings.Builder
	for number, p := range topic.Entries() {
		fmt.Fprintf(&b, "[%d %s %v %v]", number, p.State, p.Assignment, p.Replicas)
	}
	return b.String()
}

// checkReassignments checks that all reassignments and preferred elections have ended.
func (lc *livenessCheck) checkReassignments() {
	for _, topic := range lc.s.topics() {
		assignment, _ := lc.s.assignment(topic)
		for _, p := range assignment.Partitions {
			if p.IsBeingReassigned() {
				tp := model.TP(topic, p.Partition)
				stored, _, _ := lc.s.partitionState(tp)
				lc.addf(topic, "LIVE5: the reassignment of %s is not done: %+v, %s", tp, p.ReplicaAssignment, stored)
			}
		}
	}

	for _, path := range []string{znode.ReassignPartitionsPath, znode.PreferredReplicaElectionPath} {
		if data, _, code := lc.s.store.Get(path); code == server.OK {
			lc.addf(wholeCluster, "LIVE5: %s is there: %s", path, data)
		}
	}
}

// checkBrokerMetadata checks that the metadata cache of each broker agrees with the znodes.
func (lc *livenessCheck) checkBrokerMetadata() {
	partitions, stored := lc.storedStates()
	for _, n := range lc.s.nodes {
		known := map[model.TopicPartition]bool{}
		for _, cached := range n.replicas.Cached() {
			tp := cached.TopicPartition
			known[tp] = true
			want, exists := stored[tp]
			switch {
			case !exists && lc.s.monitor.mayHaveMissedDeletion(n, tp.Topic):
				lc.s.countDeadEnd(staleMetadata)
			case !exists:
				lc.addf(tp.Topic, "LIVE6: broker %d knows %s, which is not there", n.id, tp)
			case cached.Leader != want.Leader || cached.LeaderEpoch != want.LeaderEpoch || !slices.Equal(cached.ISR, want.ISR):
				lc.addf(tp.Topic, "LIVE6: broker %d knows %s as %+v, it is %s", n.id, tp, cached, want)
			}
		}

		for _, tp := range partitions {
			if !known[tp] {
				lc.addf(tp.Topic, "LIVE6: broker %d does not know %s", n.id, tp)
			}
		}
	}
}

// storedStates reads the state znodes of the topics that aren't queued for deletion. It also returns
// their partitions as a list, whose order is deterministic.
func (lc *livenessCheck) storedStates() ([]model.TopicPartition, map[model.TopicPartition]model.LeaderIsrAndControllerEpoch) {
	var partitions []model.TopicPartition
	states := map[model.TopicPartition]model.LeaderIsrAndControllerEpoch{}
	for _, topic := range lc.s.topics() {
		assignment, _ := lc.s.assignment(topic)
		for _, p := range assignment.Partitions {
			tp := model.TP(topic, p.Partition)
			if state, _, ok := lc.s.partitionState(tp); ok && !lc.view.IsQueued(topic) {
				partitions = append(partitions, tp)
				states[tp] = state
			}
		}
	}
	return partitions, states
}
