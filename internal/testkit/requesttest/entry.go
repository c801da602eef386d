package requesttest

import (
	"fmt"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/testkit/realkafka"
)

// A requestEntry is one partition's part of a request from the controller to a broker. Its JSON format
// is used by the recordings.
type requestEntry struct {
	Broker  int32  `json:"broker"`
	Request string `json:"request"`
	Version int16  `json:"version"`
	TP      string `json:"tp"`

	Leader      int32   `json:"leader"`
	LeaderEpoch int32   `json:"leader_epoch"`
	ISR         []int32 `json:"isr"`
	Replicas    []int32 `json:"replicas"`
	Adding      []int32 `json:"adding"`
	Removing    []int32 `json:"removing"`
	Offline     []int32 `json:"offline"`
	IsNew       bool    `json:"is_new"`
	Recovery    int8    `json:"recovery"`
	Delete      bool    `json:"delete"`
}

// String shows all fields. It sorts the ISR and the offline replicas, because their order
// doesn't matter.
func (e requestEntry) String() string {
	return fmt.Sprintf(
		"%d %s v%d %s leader %d epoch %d isr %v replicas %v adding %v removing %v offline %v new %v recovery %d delete %v",
		e.Broker, e.Request, e.Version, e.TP, e.Leader, e.LeaderEpoch, sorted(e.ISR),
		e.Replicas, e.Adding, e.Removing, sorted(e.Offline), e.IsNew, e.Recovery, e.Delete)
}

func sorted(ids []int32) []int32 { return slices.Sorted(slices.Values(ids)) }

// splitRequest returns an entry for each partition in a request that a broker has received.
func splitRequest(broker int32, request kmsg.Request) []requestEntry {
	var entries []requestEntry
	add := func(topic string, partition int32, entry requestEntry) {
		entry.Broker = broker
		entry.Request = strings.ReplaceAll(kmsg.NameForKey(request.Key()), "ISR", "Isr") // Kafka's spelling
		entry.Version = request.GetVersion()
		entry.TP = fmt.Sprintf("%s-%d", topic, partition)
		entries = append(entries, entry)
	}

	switch request := request.(type) {
	case *kmsg.LeaderAndISRRequest:
		for _, topic := range request.TopicStates {
			for _, p := range topic.PartitionStates {
				add(topic.Topic, p.Partition, requestEntry{
					Leader:      p.Leader,
					LeaderEpoch: p.LeaderEpoch,
					ISR:         p.ISR,
					Replicas:    p.Replicas,
					Adding:      p.AddingReplicas,
					Removing:    p.RemovingReplicas,
					IsNew:       p.IsNew,
					Recovery:    p.LeaderRecoveryState,
				})
			}
		}
	case *kmsg.UpdateMetadataRequest:
		for _, topic := range request.TopicStates {
			for _, p := range topic.PartitionStates {
				add(topic.Topic, p.Partition, requestEntry{
					Leader:      p.Leader,
					LeaderEpoch: p.LeaderEpoch,
					ISR:         p.ISR,
					Replicas:    p.Replicas,
					Offline:     p.OfflineReplicas,
				})
			}
		}
	case *kmsg.StopReplicaRequest:
		for _, topic := range request.Topics {
			for _, p := range topic.PartitionStates {
				add(topic.Topic, p.Partition, requestEntry{LeaderEpoch: p.LeaderEpoch, Delete: p.Delete})
			}
		}
	}
	return entries
}

// formatEntries returns the entries as sorted text, without duplicates and without barrier topics.
func formatEntries(entries []requestEntry) []string {
	var lines []string
	for _, entry := range entries {
		if !strings.HasPrefix(entry.TP, barrierPrefix) {
			lines = append(lines, entry.String())
		}
	}
	slices.Sort(lines)
	return slices.Compact(lines)
}

// FormatStates returns the important fields of the state znodes as sorted text, one line per partition.
func FormatStates(partitions map[string]realkafka.Partition) []string {
	var lines []string
	for tp, p := range partitions {
		lines = append(lines, fmt.Sprintf("%s leader %d epoch %d isr %v recovery %d version %d",
			tp, p.Leader, p.LeaderEpoch, sorted(p.ISR), p.Recovery, p.ZKVersion))
	}
	slices.Sort(lines)
	return lines
}

// Difference returns the lines of a that are not in b, which must be sorted.
func Difference(a, b []string) []string {
	return slices.DeleteFunc(slices.Clone(a), func(line string) bool {
		_, found := slices.BinarySearch(b, line)
		return found
	})
}
