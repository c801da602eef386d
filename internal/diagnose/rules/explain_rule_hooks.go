package rules

import (
	"fmt"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file holds functions that rules use in their Explain field. When a finding becomes a cause in an
// explanation, that function completes the cause, usually by adding evidence.

// withBrokerResponse adapts a callback that needs a broker's response for use as a Rule.Explain. The
// callback receives the response from the finding's broker and isn't called if there is none.
func withBrokerResponse(
	explain func(e *explanationBuilder, id int32, response *state.BrokerAnswer, cause *finding.Cause),
) func(*explanationBuilder, *finding.Finding, *finding.Cause) {
	return func(e *explanationBuilder, f *finding.Finding, cause *finding.Cause) {
		if response := e.answer(*f.Broker); response != nil {
			explain(e, *f.Broker, response, cause)
		}
	}
}

// explainByLogEnds makes the log end offsets of tp's replicas the evidence for a cause.
func explainByLogEnds(e *explanationBuilder, tp model.TopicPartition, _ *model.Partition, cause *finding.Cause) {
	cause.Evidence = e.logEndEvidence(tp)
}

// explainDispute completes the cause for a partition on which the brokers disagree with ZooKeeper,
// by adding the state that the brokers report.
func (e *explanationBuilder) explainDispute(tp model.TopicPartition, _ *model.Partition, cause *finding.Cause) {
	reported := e.disputeOf(tp)
	cause.Blocking = reported.Leader == model.NoLeader

	// Attribute the report to the controller's broker, unless that broker isn't working.
	source := e.controllerStatus().ID
	if e.brokerFault(source) != "" {
		source = e.firstResponder()
	}
	cause.Evidence = append(cause.Evidence, brokerSays(source, "%s", describeReported(reported)))
}

// explainStall completes the cause for a follower that holds back a partition's high watermark, by
// adding the offsets that the leader and the follower report.
func (e *explanationBuilder) explainStall(f *finding.Finding, cause *finding.Cause) {
	cause.Blocking = true

	tp := partitionOf(f)
	for _, leader := range e.answers().IDs() {
		for _, stall := range e.answers().Brokers[leader].Stalls {
			if stall.TopicPartition() == tp {
				evidence := brokerSays(leader, "its log ends at offset %d, and the high watermark is stuck at %d",
					stall.End, stall.HighWatermark)
				cause.Evidence = append(cause.Evidence, evidence)
			}
		}
	}

	follower := *f.Broker
	if end, known := e.znodes.LogEnd(follower, tp); known {
		cause.Evidence = append(cause.Evidence, brokerSays(follower, "its log ends at offset %d", end))
	}
}

// explainByPartition adapts a function that needs the finding's partition for use as a Rule.Explain.
func explainByPartition(
	explain func(*explanationBuilder, model.TopicPartition, *model.Partition, *finding.Cause),
) func(*explanationBuilder, *finding.Finding, *finding.Cause) {
	return func(e *explanationBuilder, f *finding.Finding, cause *finding.Cause) {
		tp := partitionOf(f)
		explain(e, tp, e.view.Partition(tp), cause)
	}
}

// showControllerZnode is a Rule.Explain that marks the cause as blocking and cites /controller.
func showControllerZnode(e *explanationBuilder, _ *finding.Finding, cause *finding.Cause) {
	cause.Blocking = true
	cause.Evidence = []finding.Evidence{e.controllerEvidence()}
}

// markBlocking is a Rule.Explain for findings that are enough on their own to make the subject unavailable.
func markBlocking(_ *explanationBuilder, _ *finding.Finding, cause *finding.Cause) {
	cause.Blocking = true
}

// citeReassignmentRequest is a Rule.Explain that cites the reassignment request as the only evidence.
func citeReassignmentRequest(e *explanationBuilder, _ *finding.Finding, cause *finding.Cause) {
	cause.Evidence = []finding.Evidence{e.citeZnode(znode.ReassignPartitionsPath, "a reassignment request", "")}
}

// explainPendingElection is the Rule.Explain for a preferred election that hasn't been carried out.
func (e *explanationBuilder) explainPendingElection(f *finding.Finding, cause *finding.Cause) {
	cause.Evidence = []finding.Evidence{e.citeZnode(f.Path, "a preferred election request", "")}
	if tp, found := e.neverLedInElection(); found {
		cause.Text += fmt.Sprintf("; a new controller cannot start, because %s never had a leader", tp)
		cause.Blocking = true
		cause.Evidence = append(cause.Evidence, e.stateEvidence(tp))
	}
}
