package admin

import (
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/whatif"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
)

// setRisk sets the plan's risk of data loss from its trial. A trial can't show that a plan is safe if the brokers
// disagree with ZooKeeper about some partitions, so the plan then keeps its earlier risk, and gets a warning.
func (p *Plan) setRisk(diff *whatif.Difference, disputed []model.TopicPartition) {
	switch {
	case mayLoseRecordsInElection(diff) || p.causesTopicDeletion(diff):
		p.Risk = command.MayLoseData
	case len(disputed) > 0:
		p.warnOf(lossOfService,
			"a copy can't show what this does, because the brokers disagree with the znodes for %s. See: kstate audit",
			text.FirstOf(disputed, maxNamesShown, ", "))
	case p.Risk == command.Untested:
		p.Risk = command.NoDataLoss
	}
}

// mayLoseRecordsInElection reports whether a trial has elected a leader that lacks records, or one for a
// partition without a state znode, where nothing shows which replicas were in sync.
func mayLoseRecordsInElection(diff *whatif.Difference) bool {
	return len(diff.Lost) > 0 || len(diff.Guessed) > 0
}

// causesTopicDeletion reports whether p makes the brokers delete a topic's records, even if the deletion then gets
// stuck. If p drops a step of kstate's paused controller, a deletion that would happen anyway doesn't count.
func (p *Plan) causesTopicDeletion(diff *whatif.Difference) bool {
	for _, topic := range slices.Concat(diff.Erased, diff.Gone) {
		if !p.wouldDeleteWithoutDrop(topic) {
			return true
		}
	}
	return false
}

// disputedPartitions returns the partitions for which the simulation proves nothing, because the
// brokers' metadata disagrees with the znodes in a way that matters to the plan.
func disputedPartitions(p *Plan, cluster *state.Cluster) (disputed []model.TopicPartition) {
	for _, onBrokers := range cluster.Disputes() {
		tp := onBrokers.TopicPartition()
		if _, planChangesIt := p.effects.partitions[tp]; planChangesIt {
			disputed = append(disputed, tp)
			continue
		}

		// A new controller could elect a replica that the brokers consider out of sync.
		brokersKnowIt := !onBrokers.Missing
		if p.startsControllerTerm() && brokersKnowIt {
			inSyncOnlyInZooKeeper := model.Without(cluster.View().Partition(tp).ISR(), onBrokers.ISR)
			if len(inSyncOnlyInZooKeeper) > 0 {
				disputed = append(disputed, tp)
			}
		}
	}
	return disputed
}
