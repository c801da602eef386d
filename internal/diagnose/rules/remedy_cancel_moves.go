package rules

import (
	"fmt"

	"kstate/model"
	"kstate/model/command"
	"kstate/model/finding"
)

// One dead broker usually blocks many reassignments. Besides the cancellation of each, they get one for a topic or
// for the whole cluster, as long as that touches no reassignment that could still finish.

// strandedMoves holds the reassignments that wait for a new replica whose broker is down.
type strandedMoves struct {
	all     []model.TopicPartition
	byTopic map[string][]model.TopicPartition
}

func (c *knownCluster) findStrandedMoves() strandedMoves {
	found := strandedMoves{byTopic: map[string][]model.TopicPartition{}}
	for tp, p := range partitionsNotBeingDeleted(c.view) {
		if !p.Reassigning {
			continue
		}
		if m := c.moveOf(tp, p); m.stage == targetsOffline && len(m.addedDown) > 0 {
			found.all = append(found.all, tp)
			found.byTopic[tp.Topic] = append(found.byTopic[tp.Topic], tp)
		}
	}
	return found
}

// cancelScope returns the topic whose reassignments one command should cancel along with those of the given topic,
// or "" for all topics. It reports false if the topic has only one, or one that is not stranded.
func (c *knownCluster) cancelScope(topic string) (scope string, isShared bool) {
	stranded := c.strandedMoves()
	if len(stranded.byTopic) > 1 && len(stranded.all) == c.view.ReassigningCount() {
		return "", true
	}
	count := len(stranded.byTopic[topic])
	return topic, count > 1 && count == c.view.Topic(topic).Reassigning
}

// cancelStrandedMoves is a Proposer that offers the shared cancellations to all findings, however many there are.
func cancelStrandedMoves(rp *remedyPlanner, findings []*finding.Finding) (proposals []Proposal) {
	if rp.predates24() {
		return nil
	}

	proposed := map[string]bool{}
	for _, f := range findings {
		scope, isShared := rp.cancelScope(partitionOf(f).Topic)
		if isShared && !proposed[scope] && len(proposed) < maxFindingsWithPlans {
			proposed[scope] = true
			proposals = append(proposals, Proposal{Plan: rp.cancelReassignments(scope)})
		}
	}
	return proposals
}

// cancelReassignments returns a plan that cancels the stranded reassignments of a topic, or of all topics if it is
// empty. They must be all of its reassignments.
func (ab *actionBuilder) cancelReassignments(topic string) Plan {
	partitions := ab.strandedMoves().all
	scope := []string{"--all"}
	words := fmt.Sprintf("cancel all %d reassignments", len(partitions))
	if topic != "" {
		partitions = ab.strandedMoves().byTopic[topic]
		scope = option("--topic", topic)
		words = fmt.Sprintf("cancel the %d reassignments of %s", len(partitions), topic)
	}

	cancellations := map[string][]int32{}
	for _, tp := range partitions {
		cancellations[tp.String()] = nil
	}
	return planOf(action{
		kind:              CancelMove,
		verb:              finding.ActionRun,
		words:             words + ", leaving the partitions on their old brokers",
		command:           ab.viaBrokers(kstate("reassign --cancel", scope)),
		dashboardCommands: []command.Command{command.CancelReassignments{Topic: topic}},
		changes:           []finding.Change{reassignRequests(cancellations)},
	}).withLowerRank()
}
