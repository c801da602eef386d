package rules

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/finding"
)

// The leader of each partition of __consumer_offsets is the coordinator for a share of the consumer groups,
// and likewise for __transaction_state and transactional producers. The internalTopics table has the words
// that differ between the two topics.

// CoordinatorUnavailable is the kind of finding about partitions of an internal topic that can't accept writes.
const CoordinatorUnavailable Kind = "coordinator-unavailable"

var coordinatorUnavailableRule = Rule{
	Kind:     CoordinatorUnavailable,
	Severity: finding.SeverityError,
	Needs:    state.Assignments | state.States,
	Description: "partitions of `__consumer_offsets` or `__transaction_state` are offline or rejecting writes, " +
		"so the consumer groups or transactions that use them stall",
	CheckTopic:  findCoordinatorUnavailable,
	PendingTask: internalTopicCreationTask,
	Explain:     explainCoordinatorUnavailable,
	Remedies:    []Proposer{startBrokers, moveControllerElsewhere, perFinding(fixCoordinatorUnavailable)},
	IsFixed: func(after *knownCluster, f *finding.Finding) bool {
		return after.view.KnowsTopic(f.Topic) && after.unwritablePartitions(f.Topic) == nil
	},
}

// findCoordinatorUnavailable reports all of t's unwritable partitions in one finding:
//
//	about 33% of the consumer groups are without a working coordinator and cannot make progress on any topic:
//	__consumer_offsets is not accepting writes to partitions 2,5
//
// The root cause, the explanation and the remedies are those of the first of these partitions.
func findCoordinatorUnavailable(pass *checkPass, t *model.Topic) {
	unwritable := pass.unwritablePartitions(t.Name)
	if len(unwritable) == 0 {
		return
	}

	var fullNames []string
	for _, n := range unwritable {
		fullNames = append(fullNames, model.TP(t.Name, n).String())
	}
	first := t.Partition(unwritable[0])

	info := internalTopics[t.Name]
	affectedClients := info.shareOfClients(len(unwritable), t)
	headline := fmt.Sprintf("%s are without a working coordinator", affectedClients)
	partitions := text.Pluralf(len(unwritable), "partition %s", "partitions %s",
		text.FirstOf(unwritable, maxItemsShown, ","))
	pass.report(finding.Finding{
		Topic:    t.Name,
		Headline: headline,
		Text: fmt.Sprintf("%s and %s: %s is not accepting writes to %s",
			headline, info.effectOfNoCoordinator, t.Name, partitions),
		Because:  pass.firstDownBrokerCauseID(slices.Concat(first.ISR(), first.Assignment.Replicas)),
		Reported: &finding.Reported{Partitions: fullNames},
	})
}

// internalTopicCreationTask returns the controller's task of creating f's topic, if all the unwritable
// partitions are still being created. Otherwise it returns zero values.
func internalTopicCreationTask(c *knownCluster, f *finding.Finding) (task state.TaskID, progressText string) {
	if !c.view.KnowsTopic(f.Topic) {
		return state.TaskID{}, ""
	}
	for _, n := range c.unwritablePartitions(f.Topic) {
		if !c.znodes.IsBeingCreated(model.TP(f.Topic, n)) {
			return state.TaskID{}, ""
		}
	}
	return topicTask(state.CreateTopic, f), f.Topic + " is being created"
}

// firstUnwritablePartition returns the partition that stands for f, a CoordinatorUnavailable finding about
// c. Such a finding exists only if there is one.
func (c *knownCluster) firstUnwritablePartition(f *finding.Finding) model.TopicPartition {
	return model.TP(f.Topic, c.unwritablePartitions(f.Topic)[0])
}

func explainCoordinatorUnavailable(e *explanationBuilder, f *finding.Finding, cause *finding.Cause) {
	tp := e.firstUnwritablePartition(f)
	p := e.view.Partition(tp)
	cause.Blocking = true
	cause.Evidence = []finding.Evidence{e.stateEvidence(tp)}

	// An online partition needs more replicas in sync. Any other needs a replica that may lead.
	neededBrokers := outOfSync(p)
	if p.State != model.OnlinePartition {
		neededBrokers = e.cleanElectionCandidates(p)
	}

	// If none of those replicas is offline, the cause lies elsewhere. Suggest "kstate why" for the partition.
	if offline, _ := e.offlineEvidence(tp, neededBrokers); len(offline) == 0 {
		cause.Remedies = seePartitionHint(tp)
	}
}

// fixCoordinatorUnavailable returns the plans for a partition that has a leader but too few in-sync replicas.
func fixCoordinatorUnavailable(rp *remedyPlanner, f *finding.Finding) []Plan {
	tp := rp.firstUnwritablePartition(f)
	p := rp.view.Partition(tp)
	if !p.IsOnline() {
		return nil
	}
	return append(rp.letCatchUp(tp, p), rp.meetMinISR(tp, p)...)
}
