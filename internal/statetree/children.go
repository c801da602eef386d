package statetree

import (
	"cmp"
	"iter"
	"math"
	"slices"

	"kstate/internal/util/text"
	"kstate/model"
)

// A Direction is a direction of movement through the rows on screen, either Up or Down.
type Direction int

const (
	Up   Direction = -1
	Down Direction = 1
)

// inDirection iterates over a list forwards if d is Down, and backwards if d is Up.
func inDirection[T any](list []T, d Direction) iter.Seq[T] {
	return func(yield func(T) bool) {
		for i := range list {
			if d == Up {
				i = len(list) - 1 - i
			}
			if !yield(list[i]) {
				return
			}
		}
	}
}

// Children provides ordered access to the keys of a row's children. A row can have very many
// children, so callers step from one key to the next instead of listing them all.
type Children interface {
	Len() int
	Has(key string) bool
	// Next returns the nearest key after the given one in direction d, or "" if there is none. The
	// given key need not exist. If it is "", Next returns the first key for Down and the last for Up.
	Next(key string, d Direction) string
}

// noKey is the position beyond either end of a row's children. See Children.Next.
const noKey = ""

// keysOf returns all of c's keys, in order.
func keysOf(c Children) (keys []string) {
	for key := c.Next(noKey, Down); key != noKey; key = c.Next(key, Down) {
		keys = append(keys, key)
	}
	return keys
}

// keyList implements Children for a short list of keys.
type keyList struct {
	parent ID // defines the order of the keys
	keys   []string
}

// NoChildren is the empty set of children.
var NoChildren Children = keyList{}

func brokerKeys(ids []int32) Children {
	c := keyList{parent: liveBrokers}
	for _, id := range ids {
		c.keys = append(c.keys, text.Itoa(id))
	}
	return c
}

func (c keyList) Len() int            { return len(c.keys) }
func (c keyList) Has(key string) bool { return slices.Contains(c.keys, key) }

func (c keyList) Next(key string, d Direction) string {
	// The usual case, a step down from an existing key, needs no comparison of keys.
	if i := slices.Index(c.keys, key); i >= 0 && d == Down && i+1 < len(c.keys) {
		return c.keys[i+1]
	}

	for candidate := range inDirection(c.keys, d) {
		if key == noKey || c.parent.isBeyond(candidate, key, d) {
			return candidate
		}
	}
	return noKey
}

// isBeyond reports whether key comes after from among the row's children, going in direction d.
func (id ID) isBeyond(key, from string, d Direction) bool {
	return d.isForward(id.compareKeys(key, from))
}

// isForward reports whether a comes after b in direction d, given the result of comparing a with b.
func (d Direction) isForward(order int) bool { return order*int(d) > 0 }

// topicSet implements Children for a set of topic names, such as topicsToBeDeleted.
type topicSet struct{ *model.TopicSet }

func (c topicSet) Next(key string, d Direction) (next string) {
	switch {
	case d == Down:
		next, _ = c.After(key)
	case key == noKey:
		next, _ = c.Last()
	default:
		next, _ = c.Before(key)
	}
	return next
}

// knownTopics implements Children for allTopics.
type knownTopics struct{ view *model.View }

func (c knownTopics) Len() int            { return c.view.TopicCount }
func (c knownTopics) Has(key string) bool { return c.view.KnowsTopic(key) }

func (c knownTopics) Next(key string, d Direction) string {
	var t *model.Topic
	switch {
	case d == Down:
		t = c.view.TopicAfter(key)
	case key == noKey:
		t = c.view.LastTopic()
	default:
		t = c.view.TopicBefore(key)
	}
	if t == nil {
		return noKey
	}
	return t.Name
}

// partitions implements Children for a topic. The keys are partition numbers.
type partitions struct{ topic *model.Topic }

func (c partitions) Len() int { return c.topic.PartitionCount() }

func (c partitions) Has(key string) bool {
	return isAssigned(c.topic.Partition(parseNumber(key)))
}

func isAssigned(p *model.Partition) bool { return p != nil && p.Assignment != nil }

func (c partitions) Next(key string, d Direction) string {
	from := beforeFirstPartition(d)
	if key != noKey {
		from = parseNumber(key)
	}
	if n, p := nextPartition(c.topic, from, d); p != nil {
		return text.Itoa(n)
	}
	return noKey
}

// nextPartition returns t's nearest partition after the number from in direction d, or nil.
func nextPartition(t *model.Topic, from int32, d Direction) (number int32, p *model.Partition) {
	if d == Up {
		return t.PartitionBefore(from)
	}
	return t.PartitionAfter(from)
}

// beforeFirstPartition returns the number from which nextPartition finds the first partition in
// direction d.
func beforeFirstPartition(d Direction) int32 {
	if d == Up {
		return math.MaxInt32
	}
	return -1
}

// replicas implements Children for a partition. The keys are broker IDs.
type replicas struct{ partition *model.Partition }

func (c replicas) Len() int { return len(c.partition.Replicas) }

func (c replicas) Has(key string) bool {
	_, found := c.partition.Replica(parseNumber(key))
	return found
}

func (c replicas) Next(key string, d Direction) string {
	for r := range inDirection(c.partition.Replicas, d) {
		if key == noKey || d.isForward(cmp.Compare(r.Broker, parseNumber(key))) {
			return text.Itoa(r.Broker)
		}
	}
	return noKey
}

// reassignedPartitions is a sorted list of the partitions being reassigned, which may include
// partitions of deleted topics. It is built on demand because the controller keeps no such list.
type reassignedPartitions []model.TopicPartition

func listReassigned(v *model.View) Children {
	var list reassignedPartitions
	for t := range v.Entries() {
		if len(list) == v.ReassigningCount() {
			break
		}
		if t.Reassigning == 0 {
			continue
		}
		for n, p := range t.Entries() {
			if p.Reassigning {
				list = append(list, model.TP(t.Name, n))
			}
		}
	}
	return list
}

func (c reassignedPartitions) search(key string) (i int, found bool) {
	return slices.BinarySearchFunc(c, parsePartition(key), model.TopicPartition.Compare)
}

func (c reassignedPartitions) Len() int { return len(c) }

func (c reassignedPartitions) Has(key string) bool {
	_, found := c.search(key)
	return found
}

func (c reassignedPartitions) Next(key string, d Direction) string {
	i, found := c.search(key)
	switch {
	case d == Up && key == noKey:
		i = len(c) - 1
	case d == Up:
		i--
	case found: // if the key is missing, i is already the position after it
		i++
	}

	if i < 0 || i >= len(c) {
		return noKey
	}
	return c[i].String()
}
