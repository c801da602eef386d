package probe

import (
	"cmp"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/zk/znodes"
	"kstate/model"
)

const (
	// maxUnsampled is the greatest number of brokers times partitions at which every broker is asked about
	// every topic. An answer has about 35 bytes for a partition.
	maxUnsampled = 50_000
	// recentPartitions is the size of the sample that every broker is asked about.
	recentPartitions = 1_000
)

// sampleTopics chooses the topics for each broker's first Metadata request. On a large cluster, most topics are
// requested from only one broker. The most recently changed topics are requested from every broker, because
// they are the first to go stale when a broker loses contact with the controller.
func (r *round) sampleTopics(snap *state.Snapshot) (byBroker map[int32][]string, sampled bool) {
	var topics []string
	for t := range r.view.Topics() {
		if r.isComparable(t) {
			topics = append(topics, t.Name)
		}
	}
	shared := len(topics)
	if !r.Everything && len(r.brokers)*r.view.PartitionCount() > maxUnsampled {
		sortByLastChange(topics, snap)
		shared = 0
		for left := recentPartitions; left > 0 && shared < len(topics); shared++ {
			left -= r.view.Topic(topics[shared]).PartitionCount()
		}
	}
	byBroker = map[int32][]string{}
	for _, b := range r.brokers {
		byBroker[b.id] = topics[:shared:shared]
	}
	for i, topic := range topics[shared:] {
		id := r.brokers[i%len(r.brokers)].id
		byBroker[id] = append(byBroker[id], topic)
	}
	return byBroker, shared < len(topics)
}

// isComparable reports whether the brokers' metadata for t is expected to match ZooKeeper. It is
// false for topics that are unreadable, queued for deletion or invalidly named.
func (r *round) isComparable(t *model.Topic) bool {
	return t.Unreadable == "" && !r.view.IsQueued(t.Name) && model.ValidateTopicName(t.Name) == nil
}

// sortByLastChange sorts topics by the latest write to their znodes, newest first.
func sortByLastChange(topics []string, snap *state.Snapshot) {
	changed := make(map[string]int64, len(topics))
	for _, topic := range topics {
		if n := snap.Znodes.Find(model.TopicPath(topic)); n != nil {
			changed[topic] = lastChange(n)
		}
	}
	slices.SortStableFunc(topics, func(a, b string) int { return cmp.Compare(changed[b], changed[a]) })
}

func lastChange(n *znodes.Node) int64 {
	zxid := n.Mzxid
	for _, child := range n.Children() {
		zxid = max(zxid, lastChange(child))
	}
	return zxid
}
