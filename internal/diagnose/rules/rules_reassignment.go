package rules

import (
	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// Kinds of findings about reassignments that have started.
const (
	ReassignmentInProgress    Kind = "reassignment-in-progress"
	ReassignmentThrottled     Kind = "reassignment-throttled"
	ReassignmentTargetMissing Kind = "reassignment-target-missing"
	ReassignmentCompleteInISR Kind = "reassignment-complete-in-isr"
)

// beingReassigned is the Rule.ManyInProgress text of several rules. Sharing it has their findings
// counted together.
const beingReassigned = "partitions are being reassigned"

// runningReassignmentRules check each partition that is being reassigned. A move describes one such
// reassignment, and its stage says what it is waiting for. Normally the stage is targetsLagging while
// the new replicas catch up, and then targetsInSync until the controller notices and removes the old ones.
var runningReassignmentRules = []Rule{
	{
		Kind:     ReassignmentThrottled,
		Severity: finding.SeverityInfo,
		Needs:    state.Znodes | state.LiveBrokers | state.States,
		Means: "a partition is being reassigned, and replication is throttled " +
			"(a warning if the brokers show that the copy is not catching up)",
		Many:           "partitions are being reassigned, and replication is throttled",
		ManyIfWorse:    "reassignments cannot finish under their throttle",
		ManyInProgress: "reassignments are throttled",
		Partition:      eachMove(findReassignmentThrottled),
		Explain:        explainByPartition((*explainer).explainMove),
		Remedies:       []Proposer{finishMoves},
	},
	{
		Kind:           ReassignmentInProgress,
		Severity:       finding.SeverityInfo,
		Needs:          state.ZooKeeperMode | state.States,
		Means:          "a partition is being reassigned (a warning if a new replica is known to be unable to catch up)",
		Many:           "partitions are being reassigned",
		ManyIfWorse:    "reassignments are blocked",
		ManyInProgress: beingReassigned,
		Partition:      eachMove(findReassignmentInProgress),
		Since:          sinceAssigned,
		Explain:        explainByPartition((*explainer).explainMove),
		Remedies:       []Proposer{startBrokers, finishMoves},
		Goal:           moveEnded,
	},
	{
		Kind:      ReassignmentTargetMissing,
		Severity:  finding.SeverityError,
		Needs:     state.Znodes | state.LiveBrokers | state.States,
		Means:     "a partition is being reassigned to a broker that is down",
		Many:      "partitions cannot be reassigned to an unregistered broker",
		Partition: eachMove(findReassignmentTargetMissing),
		Explain:   explainByPartition((*explainer).explainMove),
		Remedies: []Proposer{
			startBrokers, anotherController, eachPartition((*adviser).finishMove), cancelStrandedMoves,
		},
		Goal: moveEnded,
	},
	{
		Kind:           ReassignmentCompleteInISR,
		Severity:       finding.SeverityWarning,
		Needs:          state.Znodes | state.LiveBrokers | state.States,
		Means:          "a partition has been reassigned, but the controller has not noticed",
		Many:           "partitions have been reassigned, but the controller has not noticed",
		ManyInProgress: beingReassigned,
		Partition:      eachMove(findReassignmentCompleteInISR),
		Since:          sinceItsState,
		Task:           awaitsEndOfMove,
		MayBeTorn:      tornWithItsPartition,
		Explain:        explainByPartition((*explainer).explainMove),
		Remedies:       []Proposer{anotherController},
		Goal:           moveEnded,
	},
}

// eachMove returns a Rule.Partition function that calls check for each partition that is being reassigned.
func eachMove(
	check func(*finder, model.TopicPartition, *model.Partition, move),
) func(*finder, model.TopicPartition, *model.Partition) {
	return func(r *finder, tp model.TopicPartition, p *model.Partition) {
		if p.Reassigning {
			check(r, tp, p, r.moveOf(tp, p))
		}
	}
}

func findReassignmentThrottled(r *finder, tp model.TopicPartition, p *model.Partition, m move) {
	throttles := r.throttleEvidence(tp, p)
	if m.stage != targetsLagging || len(m.blocked) > 0 || len(throttles) == 0 {
		return
	}
	description := throttles[0].Says

	if r.cannotFinishUnderThrottle(tp, p, m.lagging) {
		f := r.add(ofPartition(tp), "the reassignment of %s cannot finish under its throttle", tp)
		f.Severity = finding.SeverityWarning
		appendDetails(f, ": replication is not catching up with the producers; %s", description)
		return
	}

	f := r.add(ofPartition(tp), "replication for %s is throttled: %s", tp, description)
	f.InProgress = r.isReplicatingFreely(tp, p, m)
}

func findReassignmentInProgress(r *finder, tp model.TopicPartition, p *model.Partition, m move) {
	if r.pasted() {
		r.addPastedReassignment(tp, p)
		return
	}
	if len(m.addedDown) > 0 {
		return // ReassignmentTargetMissing reports it
	}
	if len(m.blocked) > 0 {
		r.addBlockedReassignment(tp, p, m)
		return
	}

	targets := nameBrokers(p.Assignment.Target())
	switch m.stage {
	case emptyTarget:
		r.add(ofPartition(tp), "%s is being removed from all its brokers", tp)
	case withoutLeader:
		r.add(ofPartition(tp), "%s is being reassigned to %s but needs a leader first", tp, targets)
	case targetsOffline:
		f := r.add(ofPartition(tp), "%s is being reassigned to %s and is waiting for %s, which %s %s",
			tp, targets, nameBrokers(m.offline), isOrAre(len(m.offline)), r.describeAbsence(m.offline...))
		f.Because = r.firstOfflineRoot(tp, m.offline)
	case targetsLagging:
		f := r.add(ofPartition(tp), "%s is being reassigned to %s", tp, targets)
		f.InProgress = r.isReplicatingFreely(tp, p, m)
		r.addProgress(f, tp, m.lagging)
	case targetsInSync:
		// ReassignmentCompleteInISR reports it.
	}
}

// addBlockedReassignment adds a warning about a reassignment that waiting won't finish.
func (r *finder) addBlockedReassignment(tp model.TopicPartition, p *model.Partition, m move) {
	f := r.add(ofPartition(tp), "the reassignment of %s to %s is blocked", tp, nameBrokers(p.Assignment.Target()))
	f.Severity = finding.SeverityWarning
	f.Because = r.lagRoot(tp, p, m.blocked)
	appendDetails(f, ": %s", r.describeBlock(tp, p, m.blocked[0]))
}

// addPastedReassignment adds a finding for a reassignment that is known only from pasted
// kafka-topics output. That output can suggest that a target is down, but can't prove it.
func (r *finder) addPastedReassignment(tp model.TopicPartition, p *model.Partition) {
	targets := p.Assignment.Target()
	if r.firstDownRoot(targets) == "" {
		r.add(ofPartition(tp), "%s is being reassigned to %s", tp, nameBrokers(targets))
		return
	}

	suspected := r.downOf(targets)
	f := r.add(ofPartition(tp), "%s is being reassigned to %s and %s", tp, nameBrokers(targets), waitsIfDown(suspected))
	f.Because = downBrokerRoot(suspected[0])
}

func findReassignmentTargetMissing(r *finder, tp model.TopicPartition, _ *model.Partition, m move) {
	for _, id := range m.addedDown {
		f := r.add(ofReplica(tp, id), "%s cannot be reassigned to broker %d, which is %s", tp, id, r.describeAbsence(id))
		f.Because = downBrokerRoot(id)
	}
}

func findReassignmentCompleteInISR(r *finder, tp model.TopicPartition, p *model.Partition, m move) {
	if m.stage == targetsInSync && len(m.addedDown) == 0 {
		r.add(ofPartition(tp), "%s has been reassigned to %s, but the controller has not noticed",
			tp, nameBrokers(p.Assignment.Target()))
	}
}

// moveEnded is a Rule.Goal that requires the partition to be online and its reassignment to be over.
var moveEnded = whenOnline(func(_ *knownCluster, _ model.TopicPartition, p *model.Partition) bool {
	return !p.Reassigning
})

// awaitsEndOfMove is the Rule.Task for findings that end when the controller completes a reassignment.
func awaitsEndOfMove(_ *knownCluster, f *finding.Finding) (state.TaskID, string) {
	return topicTask(state.FinishMove, f), "the reassignment of " + f.Partition + " is finishing"
}

// sinceAssigned is a Rule.Since that dates a finding by the znode with its partition's assignment.
func sinceAssigned(_ *knownCluster, f *finding.Finding) []string {
	return []string{znode.TopicPath(partitionOf(f).Topic)}
}

// isReplicatingFreely reports whether a reassignment is replicating data with no known obstacle, so
// that it only needs time.
func (r *finder) isReplicatingFreely(tp model.TopicPartition, p *model.Partition, m move) bool {
	if m.stage != targetsLagging || len(m.blocked) > 0 {
		return false
	}
	return r.stallOf(tp, m.lagging...) == nil && !r.cannotFinishUnderThrottle(tp, p, m.lagging)
}

// cannotFinishUnderThrottle reports whether broker responses show that tp's reassignment is
// throttled too tightly to ever finish.
func (r *finder) cannotFinishUnderThrottle(tp model.TopicPartition, p *model.Partition, lagging []int32) bool {
	if r.Progress(tp, lagging) == nil {
		return false
	}
	throttled := len(r.rateLimits(tp, p.Leader(), lagging...)) > 0
	return throttled && !r.mayEndThrottled(tp, lagging)
}
