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

var rackRules = []Rule{
	{
		Kind:     RackNotRedundant,
		Severity: finding.SeverityWarning,
		Needs:    state.Registrations | state.States | state.TopicSettings | state.Deletions,
		Means: "so many of a partition's replicas share a rack " +
			"that losing the rack would take it offline or block acks=all writes; " +
			"a better spread would prevent this",
		Many:      "partitions have too many replicas in one rack",
		Partition: findRackNotRedundant,
		Explain:   explainByPartition(explainRackNotRedundant),
		Remedies:  only(fixRackNotRedundant),
	},
}

// findRackNotRedundant considers the loss of the rack that holds most of p's replicas. It reports p
// if no replica would be left, or if too few would be left for acks=all writes although an even
// spread would leave enough.
func findRackNotRedundant(r *finder, tp model.TopicPartition, p *model.Partition) {
	rack, inRack := r.crowdedRack(p)
	if inRack == 0 || r.view.IsQueued(tp.Topic) {
		return
	}

	// A topic with placement constraints has already said where its replicas belong.
	if r.topicSettings(tp.Topic)[state.PlacementSetting] != "" {
		return
	}

	replicas := len(p.Assignment.Target())
	racks := r.rackCount()
	inRackIfEven := (replicas + racks - 1) / racks // rounded up
	survivors := replicas - inRack
	survivorsIfEven := replicas - inRackIfEven
	minISR, _ := r.minISR.Setting(tp.Topic, p.Leader())

	switch {
	case survivors == 0:
		r.add(ofPartition(tp),
			"%s has all its replicas in rack %s and will go offline if that rack fails, "+
				"although there are %d racks; reassign a replica to another rack",
			tp, text.Printable(rack), racks)
	case survivors < minISR && minISR <= survivorsIfEven:
		r.add(ofPartition(tp),
			"%s has %d of its %d replicas in rack %s and will reject acks=all writes if that rack fails",
			tp, inRack, replicas, text.Printable(rack))
	}
}

// explainRackNotRedundant shows the partition's assignment and the rack of each of its brokers.
func explainRackNotRedundant(e *explainer, tp model.TopicPartition, p *model.Partition, cause *finding.Cause) {
	cause.Evidence = []finding.Evidence{e.assignmentEvidence(tp, p)}
	for _, id := range model.Distinct(p.Assignment.Target()) {
		rack := text.Printable(e.view.Broker(id).Rack)
		cause.Evidence = append(cause.Evidence, e.citeZnode(znode.BrokerIDPath(id), "rack "+rack, ""))
	}
}

func fixRackNotRedundant(adv *adviser, f *finding.Finding) Plan {
	p := adv.view.Partition(partitionOf(f))
	rack, _ := adv.crowdedRack(p)
	return byHand("reassign a replica from rack %s to a broker in another rack (kstate reassign)",
		text.Printable(rack))
}
