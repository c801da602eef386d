package rules

import (
	"fmt"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file holds functions for the field Rule.Explain, and two adapters that make such functions.
//
// "kstate why" turns each finding into a cause, which starts out with the finding's text and with its znode
// as evidence. The rule's Explain function then completes the cause. It may add or replace evidence, or
// mark the cause as blocking: enough by itself to make the subject unavailable or stuck.

// An explainFunc completes the cause that was made from f.
type explainFunc = func(e *explanationBuilder, f *finding.Finding, cause *finding.Cause)

// withFindingPartition returns an explainFunc that calls explain with the finding's partition.
func withFindingPartition(
	explain func(e *explanationBuilder, tp model.TopicPartition, p *model.Partition, cause *finding.Cause),
) explainFunc {
	return func(e *explanationBuilder, f *finding.Finding, cause *finding.Cause) {
		tp := partitionOf(f)
		explain(e, tp, e.view.Partition(tp), cause)
	}
}

// withBrokerResponse returns an explainFunc that calls explain with the finding's broker and that broker's
// response to kstate's query. If there is no response, the cause stays as it is.
func withBrokerResponse(
	explain func(e *explanationBuilder, id int32, response *state.BrokerAnswer, cause *finding.Cause),
) explainFunc {
	return func(e *explanationBuilder, f *finding.Finding, cause *finding.Cause) {
		if response := e.answerOf(*f.Broker); response != nil {
			explain(e, *f.Broker, response, cause)
		}
	}
}

// markBlocking marks the cause as blocking, and changes nothing else.
func markBlocking(_ *explanationBuilder, _ *finding.Finding, cause *finding.Cause) {
	cause.Blocking = true
}

// markBlockingAndCiteController marks the cause as blocking, and cites /controller as the only evidence.
func markBlockingAndCiteController(e *explanationBuilder, _ *finding.Finding, cause *finding.Cause) {
	cause.Blocking = true
	cause.Evidence = []finding.Evidence{e.controllerEvidence()}
}

// citeReassignmentRequest cites the reassignment request as the only evidence.
func citeReassignmentRequest(e *explanationBuilder, _ *finding.Finding, cause *finding.Cause) {
	cause.Evidence = []finding.Evidence{e.citeZnodeAs(znode.ReassignPartitionsPath, "a reassignment request")}
}

// citeLogEndOffsets cites the log end offsets of tp's replicas as the only evidence.
func citeLogEndOffsets(e *explanationBuilder, tp model.TopicPartition, _ *model.Partition, cause *finding.Cause) {
	cause.Evidence = e.logEndEvidence(tp)
}

// explainDisputedState completes the cause for a partition on which the brokers disagree with ZooKeeper,
// by adding the state that the brokers report.
func (e *explanationBuilder) explainDisputedState(tp model.TopicPartition, _ *model.Partition, cause *finding.Cause) {
	reported := e.disputeOf(tp)
	cause.Blocking = reported.Leader == model.NoLeader

	// Attribute the report to the controller's broker, unless that broker isn't working.
	reporter := e.controllerStatus().ID
	if e.brokerFault(reporter) != "" {
		reporter = e.firstResponder()
	}
	cause.Evidence = append(cause.Evidence, brokerSays(reporter, "%s", describeReportedPartition(reported)))
}

// explainStuckHighWatermark completes the cause for a follower that holds back a partition's high watermark, by
// adding the offsets that the leader and the follower report.
func (e *explanationBuilder) explainStuckHighWatermark(f *finding.Finding, cause *finding.Cause) {
	tp := partitionOf(f)
	follower := *f.Broker
	cause.Blocking = true

	// A broker's response lists the stuck high watermarks of the partitions that it leads.
	responses := e.answers()
	for _, id := range responses.IDs() {
		for _, stall := range responses.Brokers[id].Stalls {
			if stall.TopicPartition() == tp {
				evidence := brokerSays(id, "its log ends at offset %d, and the high watermark is stuck at %d",
					stall.End, stall.HighWatermark)
				cause.Evidence = append(cause.Evidence, evidence)
			}
		}
	}

	if end, known := e.znodes.LogEnd(follower, tp); known {
		cause.Evidence = append(cause.Evidence, brokerSays(follower, "its log ends at offset %d", end))
	}
}

// explainPendingElection completes the cause for a preferred election that hasn't been carried out.
func (e *explanationBuilder) explainPendingElection(f *finding.Finding, cause *finding.Cause) {
	cause.Evidence = []finding.Evidence{e.citeZnodeAs(f.Path, "a preferred election request")}

	// The election fails if it includes a partition that never had a leader, and so does a controller's startup.
	if tp, found := e.partitionThatBreaksElection(); found {
		cause.Text += fmt.Sprintf("; a new controller cannot start, because %s never had a leader", tp)
		cause.Blocking = true
		cause.Evidence = append(cause.Evidence, e.stateEvidence(tp))
	}
}
