package paste

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/znode"
)

const (
	// maxExamples is how many partitions or lines a message to the user lists.
	maxExamples = 3

	// maxTopicNameBytes is the longest possible directory name. Kafka's own limit is a little lower.
	maxTopicNameBytes = 255

	znodesPerTopic     = 2 // the topic's znode and its "partitions" child
	znodesPerPartition = 2 // the partition's znode and its "state" child
)

// A cluster accumulates the topics and brokers parsed from pasted output, whichever tool printed it.
type cluster struct {
	tool       string // the tool whose output was seen last
	topics     map[string]*topic
	brokers    brokerList
	znodeCount int64 // how many znodes the topics and partitions will need

	// Problems to report to the user.
	conflicts    []string // partitions that appear more than once with different values
	foreignLines []string // the numbers of the lines that may be prose in another script
	skipped      []string // the first few pieces of input that were ignored
	skippedCount int      // how many pieces were ignored in all
}

// A topic holds what the paste shows about one topic.
type topic struct {
	id       model.Uuid
	deleting bool

	partitionCount int // as stated by the tool; 0 if it isn't shown
	partitions     map[int32]partition

	settings     map[string]string // the topic's configs; nil if they aren't shown
	lacksSetting bool              // an invalid config was dropped from settings
}

// A partition holds what the paste shows about one partition.
type partition struct {
	znode.PartitionAssignment
	leader       int32
	isr          []int32
	observers    []int32 // only Confluent's distribution has these
	lacksReplica bool    // the broker reported that one of the replicas is not available
}

// A brokerList holds the live brokers, which only kcat shows. The zero value means that the paste
// has no such list.
type brokerList struct {
	addresses  map[int32]string // "host:port", by broker ID
	announced  int              // how many brokers the list claims to have
	controller int32            // negative if the list doesn't name one
	outdated   bool             // later output shows a new leader that isn't in the list
}

func (l *brokerList) hasBegun() bool { return l.addresses != nil }

func (l *brokerList) has(id int32) bool {
	_, ok := l.addresses[id]
	return ok
}

// isComplete reports whether l lists every live broker. A broker that is missing from an incomplete
// list isn't necessarily down.
func (l *brokerList) isComplete() bool {
	return !l.outdated && l.announced > 0 && len(l.addresses) == l.announced
}

func newCluster() *cluster {
	return &cluster{topics: map[string]*topic{}}
}

// beginBrokers starts a new list of count brokers, replacing any earlier list.
func (c *cluster) beginBrokers(count int) {
	c.tool = kcatTool
	c.brokers = brokerList{addresses: map[int32]string{}, announced: count, controller: model.NoLeader}
}

// skip records that a piece of the input was ignored, with a description for the user.
func (c *cluster) skip(format string, args ...any) {
	c.skippedCount++
	if len(c.skipped) < maxExamples {
		c.skipped = append(c.skipped, fmt.Sprintf(format, args...))
	}
}

func (c *cluster) skipPartition(lineNumber int) {
	c.skip("line %d is cut off, or has no partition that kstate can read", lineNumber)
}

// ensureTopic returns the topic with the given name, adding it if necessary. It returns nil if the
// name isn't usable.
func (c *cluster) ensureTopic(name string) *topic {
	if c.topics[name] == nil && isUsableTopicName(name) {
		c.znodeCount += znodesPerTopic
		c.topics[strings.Clone(name)] = &topic{partitions: map[int32]partition{}}
	}
	return c.topics[name]
}

// isUsableTopicName reports whether name is a valid znode name and is not too long.
func isUsableTopicName(name string) bool {
	return name != "" &&
		len(name) <= maxTopicNameBytes &&
		!strings.Contains(name, "/") &&
		model.CheckPath(znode.TopicPath(name)) == nil
}

// putPartition adds p to the named topic, replacing any earlier entry for the same partition. It
// returns false if the name, the partition number or the leader is invalid.
func (c *cluster) putPartition(topicName string, p partition) bool {
	if p.Partition < 0 || p.leader < model.NoLeader {
		return false
	}
	t := c.ensureTopic(topicName)
	if t == nil {
		return false
	}

	earlier, isRepeated := t.partitions[p.Partition]
	t.partitions[p.Partition] = p
	if !isRepeated {
		c.znodeCount += znodesPerPartition
		return true
	}

	if !reflect.DeepEqual(earlier, p) {
		conflict := model.TP(topicName, p.Partition).String() + describeDifference(&earlier, &p)
		c.conflicts = append(c.conflicts, conflict)
	}

	// A new leader must be up. If the broker list lacks it, the list is as old as the earlier entry.
	hasNewLeader := p.leader != earlier.leader && p.leader != model.NoLeader
	if hasNewLeader && !c.brokers.has(p.leader) {
		c.brokers.outdated = true
	}
	return true
}

// describeDifference returns a suffix such as " (leader 1, then 2)", or "" if the two entries have
// the same leader and ISR.
func describeDifference(earlier, later *partition) string {
	switch {
	case earlier.leader != later.leader:
		return fmt.Sprintf(" (leader %s, then %s)", model.LeaderName(earlier.leader), model.LeaderName(later.leader))
	case !slices.Equal(earlier.isr, later.isr):
		return fmt.Sprintf(" (ISR %s, then %s)", model.IDsOrNone(earlier.isr), model.IDsOrNone(later.isr))
	}
	return ""
}

// Only "kstate topics describe" shows a partition's state. For other tools, the argument of the
// following two functions is "".

// isOfflineState reports whether a partition in the given state has no leader. Its state znode, and
// so the output, may still name a leader that is down.
func isOfflineState(name string) bool {
	return name == model.OfflinePartition.String()
}

// isUnknownState reports whether the given state means that the leader and ISR are unknown.
func isUnknownState(name string) bool {
	return name == state.UnknownState || name == state.UnreadablePartition
}
