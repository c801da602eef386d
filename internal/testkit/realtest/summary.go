//go:build real

package realtest

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/model/frame"
	"kstate/model/history"
)

// A Summary summarizes a cluster, so that what the dashboard shows can be compared with what
// ZooKeeper holds.
type Summary struct {
	Partitions struct{ Online, Offline, New int }
	Replicas   struct{ Online, Offline int }
	Brokers    string // IDs of the live brokers, separated by spaces
	Queued     string // topics marked for deletion, separated by spaces
}

func (p *Summary) String() string { return fmt.Sprintf("%+v", *p) }

// SummaryOfFrame summarizes what a frame shows.
func SummaryOfFrame(f *frame.Frame) *Summary {
	p := &Summary{}
	view := f.View
	if view == nil {
		return p
	}
	// The states that kstate infers during a deletion are not in ZooKeeper, so count without them.
	if tree, ok := f.Znodes.(*znodes.Tree); ok && view.InferredDeletions.Len() > 0 {
		view = state.ClusterOf(state.SnapshotOf(*tree, nil)).View()
	}

	p.Partitions.Online = view.PartitionCounts[model.OnlinePartition]
	p.Partitions.Offline = view.PartitionCounts[model.OfflinePartition]
	p.Partitions.New = view.PartitionCounts[model.NewPartition]
	p.Replicas.Online = view.ReplicaCounts[model.OnlineReplica]
	p.Replicas.Offline = view.ReplicaCounts[model.OfflineReplica]

	var live []string
	for _, broker := range f.Brokers {
		if broker.State == history.BrokerLive {
			live = append(live, fmt.Sprint(broker.ID))
		}
	}
	p.Brokers = strings.Join(live, " ")
	p.Queued = strings.Join(view.TopicsToBeDeleted.Slice(), " ")
	return p
}

// SummaryOfTree returns the picture that the dashboard must show for a snapshot of ZooKeeper.
func SummaryOfTree(snapshot *realkafka.Step) Summary {
	p := Summary{
		Brokers: strings.Join(slices.Sorted(slices.Values(snapshot.Brokers)), " "),
		Queued:  strings.Join(snapshot.DeleteTopics, " "),
	}
	isLive := func(id int32) bool { return slices.Contains(snapshot.Brokers, strconv.Itoa(int(id))) }

	for name, topic := range snapshot.Topics {
		for number, replicas := range topic.Partitions {
			partition, hasState := snapshot.Partitions[name+"-"+number]
			switch {
			case !hasState || partition.Error != "":
				p.Partitions.New++
			case isLive(partition.Leader):
				p.Partitions.Online++
			default:
				p.Partitions.Offline++
			}

			for _, id := range replicas {
				if isLive(id) {
					p.Replicas.Online++
				} else {
					p.Replicas.Offline++
				}
			}
		}
	}
	return p
}
