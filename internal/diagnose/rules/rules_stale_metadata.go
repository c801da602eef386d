package rules

import (
	"fmt"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/util/text"
	"kstate/model/finding"
)

// This file has the rule for a broker that responds to clients but isn't hearing from the controller.
// It looks for claims in the broker's response that the znodes contradict: OtherController returns such
// a claim about the controller, and StaleOn those about partitions.

var brokerMetadataStaleRule = Rule{
	Kind:     BrokerMetadataStale,
	Severity: finding.SeverityError,
	Description: "from the brokers: a broker is giving clients stale metadata or naming the wrong controller. " +
		"Either the controller's requests aren't reaching it or it is ignoring them " +
		"(a warning during the first 30 seconds, when it may only be busy)",
	Summary:      "%d brokers are not hearing from the controller",
	Needs:        state.Znodes | state.LiveBrokers,
	CheckCluster: perBrokerAnswer(findBrokerMetadataStale),
	RootCauseID:  rootCauseIDUnlessSecondary,
	Explain:      withBrokerResponse(explainBrokerMetadataStale),
	Remedies:     []Proposer{perFinding((*remedyPlanner).staleMetadataRemedies)},
}

func findBrokerMetadataStale(pass *checkPass, id int32, _ *state.BrokerAnswer) {
	if !pass.hasMissedUpdates(id) {
		return
	}

	stalePartitions := partitionNames(partitionsOfReports(pass.znodes.StaleOn(id)))
	f := finding.Finding{
		Broker:   &id,
		Headline: fmt.Sprintf("broker %d is not hearing from the controller", id),
		Because:  pass.problemBehindStaleMetadata(id),
		Reported: &finding.Reported{Partitions: stalePartitions},
	}
	controller := pass.controllerStatus().ID
	if controller != id && pass.view.IsLive(controller) {
		f.Brokers = []int32{id, controller} // the two ends of the broken connection
	}

	symptoms := pass.describeStaleMetadata(id, stalePartitions)
	switch {
	case pass.sendsTooNewProtocol(controller, id):
		mismatch := pass.describeProtocolMismatch(id) // "broker 2's release (...) is too old for ..."
		f.Text = fmt.Sprintf("%s: %s, because %s", f.Headline, symptoms, mismatch)
	case pass.mayBeBusy(id):
		f.Severity = finding.SeverityWarning
		f.Text = fmt.Sprintf("%s: %s; it is only seconds behind and may just be busy", f.Headline, symptoms)
	default:
		f.Text = fmt.Sprintf("%s: %s", f.Headline, symptoms)
	}
	pass.report(f)
}

// problemBehindStaleMetadata returns the cause ID of the problem that has left the broker with stale
// metadata, such as a controller that missed its restart, or "" if none is known.
func (pass *checkPass) problemBehindStaleMetadata(id int32) string {
	causeID := pass.firstFaultCauseID(id)
	isStaleMetadataItself := causeID == brokerProblemCauseID(BrokerMetadataStale, id)
	if isStaleMetadataItself {
		return ""
	}
	return causeID
}

// describeStaleMetadata lists the symptoms of a broker that isn't hearing from the controller.
func (pass *checkPass) describeStaleMetadata(id int32, stalePartitions []string) string {
	var symptoms []string
	if claimed, isWrong := pass.znodes.OtherController(id); isWrong {
		symptoms = append(symptoms, fmt.Sprintf("it thinks broker %d is the controller, but ZooKeeper says broker %d",
			claimed, pass.controllerStatus().ID))
	}

	if len(stalePartitions) > 0 {
		count := text.Plural(len(stalePartitions), "partition")
		if pass.answers().Sampled { // the brokers were asked about only some of the topics
			count = "at least " + count
		}
		symptoms = append(symptoms, fmt.Sprintf("it is giving clients stale metadata for %s (%s)",
			count, text.FirstOf(stalePartitions, ShortListLen, ", ")))
	}
	return strings.Join(symptoms, "; ")
}

// rootCauseIDUnlessSecondary is a Rule.RootCauseID that lets other findings blame f, unless f is itself
// the result of another problem.
func rootCauseIDUnlessSecondary(f *finding.Finding) string {
	if f.Because != "" {
		return ""
	}
	return brokerProblemAsRootCause(f)
}

// explainBrokerMetadataStale pairs the broker's outdated claims with the znodes that contradict them.
func explainBrokerMetadataStale(e *explanationBuilder, id int32, _ *state.BrokerAnswer, cause *finding.Cause) {
	var evidence []finding.Evidence
	if claimed, isWrong := e.znodes.OtherController(id); isWrong {
		claim := brokerSays(id, "the controller is broker %d", claimed)
		evidence = append(evidence, claim, e.controllerEvidence())
	}

	staleReports := e.znodes.StaleOn(id)
	for i := range min(len(staleReports), ShortListLen) {
		report := &staleReports[i]
		claim := brokerSays(id, "%s", describeReportedPartition(report)) // "orders-0 has leader 1, ..."
		evidence = append(evidence, claim, e.stateEvidence(report.TopicPartition()))
	}

	cause.Blocking = true
	cause.Evidence = evidence
}

// staleMetadataRemedies returns the plans for a finding about a broker with stale metadata.
func (rp *remedyPlanner) staleMetadataRemedies(f *finding.Finding) []Plan {
	return rp.remediesForStaleBroker(*f.Broker)
}
