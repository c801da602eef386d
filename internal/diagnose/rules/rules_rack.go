package rules

import (
	"kstate/internal/cluster/state"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// RackNotRedundant is the kind of finding about how replicas are spread over racks.
const RackNotRedundant Kind = "rack-not-redundant"

var rackRules = []Rule{rackNotRedundantRule}

var rackNotRedundantRule = Rule{
	Kind:     RackNotRedundant,
	Severity: finding.SeverityWarning,
	Needs:    state.Registrations | state.States | state.TopicSettings | state.Deletions,
	Description: "so many of a partition's replicas share a rack " +
		"that losing the rack would take it offline or block acks=all writes; " +
		"a better spread would prevent this",
	Summary:        "%d partitions have too many replicas in one rack",
	CheckPartition: findRackNotRedundant,
	Explain:        withFindingPartition(explainRackNotRedundant),
	Remedies:       []Proposer{onePlanPerFinding(fixRackNotRedundant)},
}

// findRackNotRedundant considers the loss of the rack that holds most of p's replicas. It reports p
// if no replica would be left, or if too few would be left for acks=all writes although an even
// spread would leave enough.
func findRackNotRedundant(pass *checkPass, tp model.TopicPartition, p *model.Partition) {
	rack, inRack := pass.crowdedRack(p)
	if inRack == 0 {
		return // no two replicas share a rack, a rack is unknown, or the cluster has only one
	}
	if pass.view.IsQueued(tp.Topic) {
		return // the topic is about to be deleted
	}
	if pass.topicSettings(tp.Topic)[state.PlacementSetting] != "" {
		return // the topic's placement constraints say where its replicas belong
	}

	replicas := len(p.Assignment.Target())
	racks := pass.rackCount()
	inRackIfEven := (replicas + racks - 1) / racks // rounded up
	survivors := replicas - inRack
	survivorsIfEven := replicas - inRackIfEven
	minISR, _ := pass.minISR.Setting(tp.Topic, p.Leader())

	switch {
	case survivors == 0:
		pass.reportf(aboutPartition(tp),
			"%s has all its replicas in rack %s and will go offline if that rack fails, "+
				"although there are %d racks; reassign a replica to another rack",
			tp, text.Printable(rack), racks)
	case survivors < minISR && minISR <= survivorsIfEven:
		pass.reportf(aboutPartition(tp),
			"%s has %d of its %d replicas in rack %s and will reject acks=all writes if that rack fails",
			tp, inRack, replicas, text.Printable(rack))
	}
}

// explainRackNotRedundant shows the partition's assignment and the rack of each of its brokers.
func explainRackNotRedundant(e *explanationBuilder, tp model.TopicPartition, p *model.Partition, cause *finding.Cause) {
	cause.Evidence = []finding.Evidence{e.assignmentEvidence(tp, p)}
	for _, id := range model.Distinct(p.Assignment.Target()) {
		rack := text.Printable(e.view.Broker(id).Rack)
		cause.Evidence = append(cause.Evidence, e.citeZnode(znode.BrokerIDPath(id), "rack "+rack, ""))
	}
}

func fixRackNotRedundant(rp *remedyPlanner, f *finding.Finding) Plan {
	p := rp.view.Partition(partitionOf(f))
	rack, _ := rp.crowdedRack(p)
	return manualStep("reassign a replica from rack %s to a broker in another rack (kstate reassign)",
		text.Printable(rack))
}
