package statetree

import (
	"cmp"
	"iter"
	"math"
	"slices"

	"kstate/model"
)

// A Direction is a direction of movement through the rows on screen, either Up or Down.
type Direction int

const (
	Up   Direction = -1
	Down Direction = 1
)

// inDirection yields a list from the end at which a direction begins.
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
	// Next returns the key beyond another one, which need not exist. "" stands for either end.
	Next(key string, d Direction) string
}

func keysOf(c Children) (keys []string) {
	for key := c.Next("", Down); key != ""; key = c.Next(key, Down) {
		keys = append(keys, key)
	}
	return keys
}

// keyList implements Children for a short list of keys.
type keyList struct {
	parent ID
	keys   []string
}

// NoChildren are those of a leaf.
var NoChildren Children = keyList{}

func brokerKeys(ids []int32) Children {
	c := keyList{parent: liveBrokers}
	for _, id := range ids {
		c.keys = append(c.keys, itoa(id))
	}
	return c
}

func (c keyList) Len() int            { return len(c.keys) }
func (c keyList) Has(key string) bool { return slices.Contains(c.keys, key) }

func (c keyList) Next(key string, d Direction) string {
	if i := slices.Index(c.keys, key); i >= 0 && d == Down && i+1 < len(c.keys) { // the usual case
		return c.keys[i+1]
	}
	for k := range inDirection(c.keys, d) {
		if key == "" || c.parent.isBeyond(k, key, d) {
			return k
		}
	}
	return ""
}

// isBeyond reports whether one passes the child from before the child key.
func (id ID) isBeyond(key, from string, d Direction) bool {
	return id.compareKeys(key, from)*int(d) > 0
}

type topicSet struct{ *model.TopicSet }

func (c topicSet) Next(key string, d Direction) (next string) {
	switch {
	case d == Down:
		next, _ = c.After(key)
	case key == "":
		next, _ = c.Last()
	default:
		next, _ = c.Before(key)
	}
	return next
}

type knownTopics struct{ view *model.View }

func (c knownTopics) Len() int            { return c.view.TopicCount }
func (c knownTopics) Has(key string) bool { return c.view.KnowsTopic(key) }

func (c knownTopics) Next(key string, d Direction) string {
	var t *model.Topic
	switch {
	case d == Down:
		t = c.view.TopicAfter(key)
	case key == "":
		t = c.view.LastTopic()
	default:
		t = c.view.TopicBefore(key)
	}
	if t == nil {
		return ""
	}
	return t.Name
}

type partitions struct{ topic *model.Topic }

func (c partitions) Len() int { return c.topic.PartitionCount() }

func (c partitions) Has(key string) bool {
	return isAssigned(c.topic.Partition(parseNumber(key)))
}

func isAssigned(p *model.Partition) bool { return p != nil && p.Assignment != nil }

// partitionsTowards returns the function that finds the next partition, and the number with which it finds the first.
func partitionsTowards(t *model.Topic, d Direction) (next func(int32) (int32, *model.Partition), start int32) {
	if d == Up {
		return t.PartitionBefore, math.MaxInt32
	}
	return t.PartitionAfter, -1
}

func (c partitions) Next(key string, d Direction) string {
	next, from := partitionsTowards(c.topic, d)
	if key != "" {
		from = parseNumber(key)
	}
	if n, p := next(from); p != nil {
		return itoa(n)
	}
	return ""
}

type replicas struct{ partition *model.Partition }

func (c replicas) Len() int { return len(c.partition.Replicas) }

func (c replicas) Has(key string) bool {
	_, found := c.partition.Replica(parseNumber(key))
	return found
}

func (c replicas) Next(key string, d Direction) string {
	for r := range inDirection(c.partition.Replicas, d) {
		if key == "" || cmp.Compare(r.Broker, parseNumber(key)) == int(d) {
			return itoa(r.Broker)
		}
	}
	return ""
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
	case d == Up && key == "":
		i = len(c) - 1
	case d == Up || found:
		i += int(d)
	}
	if i < 0 || i >= len(c) {
		return ""
	}
	return c[i].String()
}
