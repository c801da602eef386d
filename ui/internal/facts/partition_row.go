package facts

import (
	"fmt"
	"strings"

	"kstate/internal/query"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/frame"
)

// PartitionRowOf returns the row for partition tp, which a list can filter and display.
func PartitionRowOf(f *frame.Frame, tp model.TopicPartition) query.Partition {
	return PartitionRow(f, tp, f.View.Partition(tp), f.View.IsQueued(tp.Topic))
}

// PartitionRow is like PartitionRowOf, for a caller that has already looked up the partition and
// knows whether its topic is being deleted.
func PartitionRow(f *frame.Frame, tp model.TopicPartition, p *model.Partition, deleting bool) query.Partition {
	row := query.Partition{Partition: p, Name: tp, Deleting: deleting, Found: f.Attention}
	if f.Attention != nil {
		row.MinISR = f.Attention.MinISR
	}
	return row
}

// ServiceText says in a word or two whether the partition serves its clients, as in "yes" or "no acks=all".
func ServiceText(p query.Partition) string {
	service := p.Found.Service(p.Name)

	// There is no assessment for a partition that is being deleted, or that is known only from the
	// controller's log. Its state can still show that it is offline.
	isAssessed := p.Found != nil && p.Found.Services.Topic(p.Name.Topic).Counts[finding.ServiceUnknown] > 0
	if service == finding.ServiceUnknown && !isAssessed && p.IsOffline() {
		service = finding.ServiceOffline
	}
	return serviceLabels[service]
}

// LeaderEpochText formats the partition's leader epoch, or returns "-" if it has no leader and ISR state.
func LeaderEpochText(p query.Partition) string {
	if p.Leadership == nil {
		return "-"
	}
	return fmt.Sprint(p.Leadership.LeaderEpoch)
}

// PartitionNotes returns a comma-separated list of the partition's problems and operations in progress.
func PartitionNotes(p query.Partition) string {
	var notes []string
	if p.Reassigning {
		notes = append(notes, "reassigning")
	}
	for _, r := range p.Replicas {
		if r.OfflineDir {
			notes = append(notes, "dir failed on "+fmt.Sprint(r.Broker))
		}
	}
	if p.Unreadable != "" {
		notes = append(notes, p.Unreadable)
	}

	// Only the most important of these three is worth showing.
	switch {
	case p.Deleting:
		notes = append(notes, "being deleted")
	case p.IsUnderReplicated():
		notes = append(notes, "under-replicated")
	case p.IsNotPreferred():
		notes = append(notes, "not preferred")
	}
	return strings.Join(notes, ", ")
}
