package debugger_test

import (
	"slices"

	"kstate/model"
	"kstate/model/znode"
)

// The twin test (see twin_test.go) runs two identical clusters, pauses the controller of one, and crashes that
// of the other. This file compares how their partitions have fared, once all brokers are back.

// An outcome is the final state of a partition.
type outcome struct {
	exists             bool
	offline            bool
	lostRecords        int  // acknowledged records that the leader lacks
	hadUncleanElection bool // since the pause began
	replicas           []int32
}

func (c *twinCluster) outcomeOf(tp model.TopicPartition) outcome {
	o := outcome{
		exists:             c.topicExists(tp.Topic),
		offline:            true,
		hadUncleanElection: c.unclean.written[tp],
		replicas:           c.assignment(tp).Target(),
	}
	if state := c.state(tp); state != nil && c.actsAsLeader(state.Leader, tp) {
		o.offline = false
		o.lostRecords = len(c.recordsMissingOn(state.Leader, tp))
	}
	return o
}

// worseOutcomes reports each partition that has fared worse in the paused twin than in the crashed one.
func worseOutcomes(paused, crashed *twin) (violations violationList) {
	for _, tp := range paused.cluster.partitions {
		got := paused.outcomes[tp]
		baseline := crashed.outcomes[tp]
		switch {
		case !got.exists:
			continue // the topic was deleted
		case paused.cluster.wasCancelledTooLate(tp.Topic):
			continue // its records were erased on request
		case slices.Contains(paused.unprotectedPartitions, tp):
			continue // kstate was no longer the controller, so it could not prevent a loss
		case got.hadUncleanElection && paused.canExplainUncleanElection(tp, baseline):
			continue // the loss depends on timing, and checkUncleanElection has approved the election
		}
		if !baseline.exists {
			baseline = outcome{} // only the crashed twin has deleted the topic, so allow no loss at all
		}

		lostMoreRecords := got.lostRecords > baseline.lostRecords
		isNeedlesslyOffline := got.offline && !baseline.offline
		if lostMoreRecords || isNeedlesslyOffline {
			violations.addBreachOf(noWorseThanCrash, "%s has %+v, and after a crash %+v", tp, got, baseline)
		}
	}
	return violations
}

// wasCancelledTooLate reports whether an existing topic has had logs erased by a deletion. The czxid tells it
// from an earlier topic of the same name.
func (c *twinCluster) wasCancelledTooLate(topic string) bool {
	return c.erased.czxidAtErasure[topic] == c.czxid(znode.TopicPath(topic))
}

// canExplainUncleanElection reports whether something other than the pause accounts for an unclean election
// in the paused twin. baseline is the partition's outcome in the crashed twin.
func (tw *twin) canExplainUncleanElection(tp model.TopicPartition, baseline outcome) bool {
	isNewCandidate := func(id int32) bool { return slices.Contains(tw.successorsCandidates, id) }
	successorElectedNewCandidate := slices.ContainsFunc(tw.cluster.unclean.winners[tp], isNewCandidate)

	return baseline.hadUncleanElection || // the crashed twin had one too
		!baseline.exists || // the crashed twin may have had no occasion for one
		tw.ranPastCrashPoint || // the operator took steps that the crashed controller never did
		successorElectedNewCandidate || // a client has asked the successor for it
		tw.cluster.unclean.enabledByConfig // a config change invited it
}
