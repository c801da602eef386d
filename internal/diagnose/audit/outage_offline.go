package audit

import (
	"slices"

	"kstate/internal/diagnose/rules"
	"kstate/model"
)

// A prediction shows what a stop changes, so it says nothing about a partition that is offline both before and
// after. This file protects the replicas that such a partition needs in order to come back.

// markUnsafeIfNeededForRecovery marks o as unsafe if it stops a replica that an offline partition depends on.
func (a *Result) markUnsafeIfNeededForRecovery(o *Outage) {
	v := a.Cluster.View()
	for t := range v.Topics() {
		if t.PartitionCounts[model.OfflinePartition] == 0 || v.IsQueued(t.Name) {
			continue
		}
		for n, p := range t.Partitions() {
			tp := model.TP(t.Name, n)
			isHindered := p.State == model.OfflinePartition && hindersRecovery(v, p, o.Brokers)
			if isHindered && !a.recordIfIgnored(o, rules.OfflinePartition, tp) {
				o.Offline = append(o.Offline, tp.String())
			}
		}
	}

	if len(o.Offline) > 0 {
		o.Safe = false
		o.Reason = model.NameBrokers(o.Brokers) +
			" may be needed to bring these offline partitions back: " + shortList(o.Offline)
	}
}

// hindersRecovery reports whether stopping the given brokers takes away a replica that the offline
// partition p may need.
func hindersRecovery(v *model.View, p *model.Partition, stopped []int32) bool {
	// One in-sync replica is enough for a clean election.
	if inSync := filter(p.ISR(), v.IsLive); len(inSync) > 0 {
		return len(model.Without(inSync, stopped)) == 0
	}

	// Only an unclean election is left, and any replica may have records that the others lack.
	return slices.ContainsFunc(model.Without(p.Assignment.Replicas, p.ISR()), func(id int32) bool {
		mayBeUp := v.IsLive(id) || !v.ShowsWhoIsDown()
		return mayBeUp && slices.Contains(stopped, id)
	})
}
