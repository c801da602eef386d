package ui

import (
	"slices"

	"kstate/model"
	"kstate/ui/internal/words"
)

// unelectablePartitions describes the offline partitions for which a clean election can't find a leader.
type unelectablePartitions struct {
	lossy    []model.TopicPartition // a replica is up, but not in sync
	stranded int                    // no replica is up
	holders  []int32                // the ISRs of those, sorted
}

// offlineIn looks at the partitions of a topic or a broker, at one partition, or at all.
func offlineIn(v *model.View, scope model.Subject) (h unelectablePartitions) {
	for t := range v.Topics() {
		if t.PartitionCounts[model.OfflinePartition] == 0 || v.IsQueued(t.Name) || scope.Topic != "" && scope.Topic != t.Name {
			continue
		}
		for n, p := range t.Partitions() {
			up := func(id int32) bool { return v.IsReplicaOnline(id, model.TP(t.Name, n), false) }
			switch {
			case !p.IsOffline() || slices.ContainsFunc(p.ISR(), up):
			case scope.Kind == model.PartitionSubject && scope.Partition != n:
			case scope.Kind == model.BrokerSubject && !slices.Contains(p.Assignment.Replicas, scope.Broker):
			case slices.ContainsFunc(p.Assignment.Replicas, up):
				h.lossy = append(h.lossy, model.TP(t.Name, n))
			case len(p.ISR()) > 0:
				h.stranded, h.holders = h.stranded+1, append(h.holders, p.ISR()...)
			}
		}
	}
	slices.Sort(h.holders)
	h.holders = slices.Compact(h.holders)
	return h
}

// warning says what helps those that have no replica to elect. It is empty if there are none.
func (h unelectablePartitions) warning(v *model.View) string {
	cure := "Start " + words.BrokersText(h.holders)
	if slices.ContainsFunc(h.holders, v.IsLive) {
		cure = "Bring back the replicas on " + words.BrokersText(h.holders)
	}
	switch h.stranded {
	case 0:
		return ""
	case 1:
		return "1 partition will stay offline: it has no live replica to elect. " + cure
	}
	return itoa(h.stranded) + " partitions will stay offline: they have no live replica to elect. " + cure
}

// uncleanWarning points to the election that would give the others a leader. It is empty if there are none.
func (h unelectablePartitions) uncleanWarning() string {
	how := " offline: no in-sync replica is up. Only an unclean election (press " + itoa(methodOf(model.OfflineUncleanStrategy, 0)+1) + ") " +
		"would help right away, and it would lose records"
	switch len(h.lossy) {
	case 0:
		return ""
	case 1:
		return h.lossy[0].String() + " will stay" + how
	}
	return itoa(len(h.lossy)) + " partitions will stay" + how
}
