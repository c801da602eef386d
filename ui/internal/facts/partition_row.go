package facts

import (
	"fmt"
	"strings"

	"kstate/internal/query"
	"kstate/model"
)

func PartitionRowOf(f *model.Frame, tp model.TopicPartition) query.Partition {
	return PartitionRow(f, tp, f.View.Partition(tp), f.View.IsQueued(tp.Topic))
}

func PartitionRow(f *model.Frame, tp model.TopicPartition, p *model.Partition, deleting bool) query.Partition {
	row := query.Partition{Partition: p, Name: tp, Deleting: deleting, Found: f.Attention}
	if f.Attention != nil {
		row.MinISR = f.Attention.MinISR
	}
	return row
}

func Serves(p query.Partition) string {
	service := p.Found.Service(p.Name)
	if service == model.ServiceUnknown && p.IsOffline() { // it is being deleted, or only the controller's log shows it
		service = model.ServiceOffline
	}
	return servesWords[service]
}

func LeaderEpoch(p query.Partition) string {
	if p.Leadership == nil {
		return "-"
	}
	return fmt.Sprint(p.Leadership.LeaderEpoch)
}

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
