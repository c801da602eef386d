package rules

import (
	"kstate/internal/cluster/state"
	"kstate/model"
)

// RackNotRedundant is the kind of finding about how replicas are spread over racks.
const RackNotRedundant Kind = "rack-not-redundant"

var rackRules = []Rule{
	{
		Kind: RackNotRedundant, Severity: model.SeverityWarning, Needs: state.Registrations | state.States | state.TopicSettings | state.Deletions,
		Means: "so many of a partition's replicas share a rack that losing the rack would take it offline or block acks=all writes; a better spread would prevent this",
		Many:  "partitions have too many replicas in one rack",
		Partition: func(r *finder, tp model.TopicPartition, p *model.Partition) {
			rack, crowd := r.crowdedRack(p)
			if crowd == 0 || r.view.IsQueued(tp.Topic) || r.topicSettings(tp.Topic)[state.PlacementSetting] != "" { // that one says where they belong
				return
			}
			all := len(p.Assignment.Target())
			atBest := all - (all+r.rackCount()-1)/r.rackCount() // that the loss of a rack leaves
			switch needed, _ := r.minISR.Setting(tp.Topic, p.Leader()); {
			case crowd == all:
				r.add(ofPartition(tp), "%s has all its replicas in rack %s and will go offline if that rack fails, although there are %d "+
					"racks; reassign a replica to another rack", tp, model.Printable(rack), r.rackCount())
			case all-crowd < needed && needed <= atBest:
				r.add(ofPartition(tp), "%s has %d of its %d replicas in rack %s and will reject "+
					"acks=all writes if that rack fails", tp, crowd, all, model.Printable(rack))
			}
		},
		Explain: ofItsPartition(func(e *explainer, tp model.TopicPartition, p *model.Partition, x *model.Cause) {
			x.Evidence = []model.Evidence{e.assignmentEvidence(tp, p)}
			for _, id := range model.Distinct(p.Assignment.Target()) {
				x.Evidence = append(x.Evidence, e.at(model.BrokerIDPath(id), "rack "+model.Printable(e.view.Broker(id).Rack), ""))
			}
		}),
		Remedies: only(func(adv *adviser, f *model.Finding) Plan {
			rack, _ := adv.crowdedRack(adv.view.Partition(partitionOf(f)))
			return byHand("reassign a replica from rack %s to a broker in another rack (kstate reassign)", model.Printable(rack))
		}),
	},
}
