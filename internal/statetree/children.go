package statetree

import (
	"cmp"
	"iter"
	"math"
	"slices"

	"kstate/model"
)

// Direction is up or down the screen.
type Direction int

const (
	Up   Direction = -1
	Down Direction = 1
)

// towards yields a list from the end at which a direction begins.
func towards[T any](list []T, d Direction) iter.Seq[T] {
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

// Children are the keys of a row's children, in order. There may be very many, so they are never listed.
type Children interface {
	Len() int
	Has(key string) bool
	// Next returns the key beyond another one, which need not exist. "" stands for either end.
	Next(key string, d Direction) string
}

// few are children that are quick to list.
type few struct {
	parent ID
	keys   []string
}

// NoChildren are those of a leaf.
var NoChildren Children = few{}

func brokerKeys(ids []int32) Children {
	c := few{parent: Controller + "/" + liveBrokers}
	for _, id := range ids {
		c.keys = append(c.keys, itoa(id))
	}
	return c
}

func (c few) Len() int            { return len(c.keys) }
func (c few) Has(key string) bool { return slices.Contains(c.keys, key) }

func (c few) Next(key string, d Direction) string {
	for k := range towards(c.keys, d) {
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
	return isAssigned(c.topic.Partition(number(key)))
}

func isAssigned(p *model.Partition) bool { return p != nil && p.Assignment != nil }

func (c partitions) Next(key string, d Direction) string {
	next := c.topic.PartitionAfter
	from := int32(-1)
	if d == Up {
		next = c.topic.PartitionBefore
		from = math.MaxInt32
	}
	if key != "" {
		from = number(key)
	}
	if n, p := next(from); p != nil {
		return itoa(n)
	}
	return ""
}

type replicas struct{ partition *model.Partition }

func (c replicas) Len() int { return len(c.partition.Replicas) }

func (c replicas) Has(key string) bool {
	_, found := c.partition.Replica(number(key))
	return found
}

func (c replicas) Next(key string, d Direction) string {
	for r := range towards(c.partition.Replicas, d) {
		if key == "" || cmp.Compare(r.Broker, number(key)) == int(d) {
			return itoa(r.Broker)
		}
	}
	return ""
}

type reassignedPartitions struct{ view *model.View }

func (c reassignedPartitions) Len() int { return c.view.ReassigningCount() }
func (c reassignedPartitions) Has(key string) bool {
	return c.view.IsBeingReassigned(partitionNamed(key))
}

func (c reassignedPartitions) Next(key string, d Direction) string {
	topics := knownTopics(c)
	topic := topics.Next("", d)
	from := ""
	if key != "" {
		topic = partitionNamed(key).Topic
		from = itoa(partitionNamed(key).Partition)
	}
	for ; topic != "" && c.Len() > 0; topic = topics.Next(topic, d) {
		if t := c.view.Topic(topic); t != nil && t.Reassigning > 0 {
			all := partitions{t}
			for n := all.Next(from, d); n != ""; n = all.Next(n, d) {
				if t.Partition(number(n)).Reassigning {
					return topic + "-" + n
				}
			}
		}
		from = ""
	}
	return ""
}
