package probe

import (
	"cmp"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/model/znode"
)

const (
	// maxUnsampled is the largest product of brokers and partitions at which every broker is queried
	// about every topic. A Metadata response takes about 35 bytes per partition.
	maxUnsampled = 50_000
	// recentPartitions is about how many partitions every broker is queried about on a larger cluster.
	recentPartitions = 1_000
)

// sampleTopics chooses the topics for each broker's first Metadata request. On a large cluster, most
// topics are requested from only one broker, and sampled is true. The most recently changed topics
// are requested from every broker, because they are the first to go stale when a broker loses
// contact with the controller.
func (r *round) sampleTopics(snap *state.Snapshot) (byBroker map[int32][]string, sampled bool) {
	var topics []string
	for t := range r.view.Topics() {
		if r.isComparable(t) {
			topics = append(topics, t.Name)
		}
	}

	sharedCount := len(topics)
	if !r.Everything && len(r.brokers)*r.view.PartitionCount() > maxUnsampled {
		sortByLastChange(topics, snap)
		sharedCount = r.topicsToCover(topics, recentPartitions)
	}
	shared := slices.Clip(topics[:sharedCount])
	rest := topics[sharedCount:]

	// Every broker gets the shared topics, and the rest are dealt out in turn.
	byBroker = map[int32][]string{}
	for _, b := range r.brokers {
		byBroker[b.id] = shared
	}
	for i, topic := range rest {
		id := r.brokers[i%len(r.brokers)].id
		byBroker[id] = append(byBroker[id], topic)
	}
	return byBroker, len(rest) > 0
}

// topicsToCover returns how many topics from the start of the list are needed to reach the given
// number of partitions, or len(topics) if they have too few.
func (r *round) topicsToCover(topics []string, partitions int) int {
	covered := 0
	for i, topic := range topics {
		if covered >= partitions {
			return i
		}
		covered += r.view.Topic(topic).PartitionCount()
	}
	return len(topics)
}

// isComparable reports whether the brokers' metadata for t is expected to match ZooKeeper. It is
// false for topics that are unread, unreadable, queued for deletion or invalidly named.
func (r *round) isComparable(t *model.Topic) bool {
	isKnown := t.Unreadable == "" && !r.isUnread(t.Name)
	return isKnown && !r.view.IsQueued(t.Name) && model.ValidateTopicName(t.Name) == nil
}

// sortByLastChange sorts topics by the latest write to their znodes, newest first.
func sortByLastChange(topics []string, snap *state.Snapshot) {
	zxids := make(map[string]int64, len(topics))
	for _, topic := range topics {
		if n := snap.Znodes.Find(znode.TopicPath(topic)); n != nil {
			zxids[topic] = latestZxid(n)
		}
	}
	slices.SortStableFunc(topics, func(a, b string) int { return cmp.Compare(zxids[b], zxids[a]) })
}

// latestZxid returns the zxid of the latest write to n or any znode below it.
func latestZxid(n *znodes.Node) int64 {
	zxid := n.Mzxid
	for _, child := range n.Children() {
		zxid = max(zxid, latestZxid(child))
	}
	return zxid
}
