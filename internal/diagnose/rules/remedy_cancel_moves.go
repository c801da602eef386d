package rules

import (
	"fmt"

	"kstate/model"
	"kstate/model/command"
	"kstate/model/finding"
)

// A reassignment, or "move", is stranded if it waits for a new replica whose broker is down. One dead
// broker usually strands many, so this file proposes cancelling them in bulk: all those of a topic, or
// all those in the cluster. It does so only if every reassignment that would be cancelled is stranded.

// cancelAllTopics stands for the topic in a cancellation that covers the whole cluster.
const cancelAllTopics = ""

// strandedMoves lists the partitions whose reassignments are stranded.
type strandedMoves struct {
	all     []model.TopicPartition
	byTopic map[string][]model.TopicPartition
}

// findStrandedMoves scans the cluster for stranded reassignments. c.strandedMoves caches the result.
func (c *knownCluster) findStrandedMoves() strandedMoves {
	found := strandedMoves{byTopic: map[string][]model.TopicPartition{}}
	for tp, p := range partitionsNotBeingDeleted(c.view) {
		if !p.Reassigning {
			continue
		}
		move := c.reassignmentStatusOf(tp, p)
		waitsForDeadBroker := move.stage == targetsOffline && len(move.addingNotLive) > 0
		if waitsForDeadBroker {
			found.all = append(found.all, tp)
			found.byTopic[tp.Topic] = append(found.byTopic[tp.Topic], tp)
		}
	}
	return found
}

// cancelStrandedMoves is a Proposer that cancels stranded reassignments in bulk. Each of its plans is
// offered to all the findings that it resolves, however many there are.
func cancelStrandedMoves(rp *remedyPlanner, findings []*finding.Finding) (proposals []Proposal) {
	if rp.predatesKafka24() {
		return nil // before Kafka 2.4, a reassignment can't be cancelled
	}

	proposed := map[string]bool{}
	for _, f := range findings {
		scope, ok := rp.bulkCancelScope(partitionOf(f).Topic)
		if ok && !proposed[scope] && len(proposed) < maxFindingsWithPlans {
			proposed[scope] = true
			proposals = append(proposals, Proposal{Plan: rp.cancelReassignments(scope)})
		}
	}
	return proposals
}

// bulkCancelScope returns the widest scope in which topic's reassignments can be cancelled in bulk:
// cancelAllTopics, or topic itself. It reports false if the topic has only one reassignment, or has
// one that could still finish.
func (c *knownCluster) bulkCancelScope(topic string) (scope string, ok bool) {
	stranded := c.strandedMoves()
	spansTopics := len(stranded.byTopic) > 1
	if spansTopics && len(stranded.all) == c.view.ReassigningCount() {
		return cancelAllTopics, true
	}

	strandedInTopic := len(stranded.byTopic[topic])
	return topic, strandedInTopic > 1 && strandedInTopic == c.view.Topic(topic).Reassigning
}

// cancelReassignments returns a plan that cancels every reassignment of topic, which may be
// cancelAllTopics. They must all be stranded.
func (ab *actionBuilder) cancelReassignments(topic string) Plan {
	var (
		partitions []model.TopicPartition
		flags      []string
		words      string
	)
	if topic == cancelAllTopics {
		partitions = ab.strandedMoves().all
		flags = []string{"--all"}
		words = fmt.Sprintf("cancel all %d reassignments, leaving the partitions on their old brokers", len(partitions))
	} else {
		partitions = ab.strandedMoves().byTopic[topic]
		flags = option("--topic", topic)
		words = fmt.Sprintf("cancel the %d reassignments of %s, leaving the partitions on their old brokers",
			len(partitions), topic)
	}

	// As in Kafka's AlterPartitionReassignments, a null target cancels a reassignment.
	targets := map[string][]int32{}
	for _, tp := range partitions {
		targets[tp.String()] = nil
	}

	return planOf(action{
		kind:              CancelMove,
		verb:              finding.ActionRun,
		description:       words,
		command:           ab.asAdminRequest(kstate("reassign --cancel", flags)),
		dashboardCommands: []command.Command{command.CancelReassignments{Topic: topic}},
		changes:           []finding.Change{reassignRequests(targets)},
	}).withLowerRank() // because it undoes the operator's work
}
