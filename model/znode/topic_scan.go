package znode

import (
	"bytes"
	"cmp"
	"slices"

	"kstate/model"
)

// This file is the fast path of DecodeTopic. A topic znode has up to three objects that map
// partition numbers to broker IDs:
//
//	{"partitions":{"0":[1,2],"1":[2,3]},"adding_replicas":{"1":[3]},"removing_replicas":{},"version":3}
//
// A cluster can have tens of thousands of topics, so the scan avoids allocating a slice for each
// list. It appends all of the topic's broker IDs to one buffer and records the span that each list
// occupies. It then joins the three objects by partition number.

// An idSpan locates one partition's list of broker IDs in the topic's buffer.
type idSpan struct {
	partition  int32
	start, end int32
}

// topicSpans holds the spans of each of the three objects in a topic znode.
type topicSpans struct {
	replicas, adding, removing []idSpan
}

// scanTopic decodes the compact JSON that Kafka itself writes, with its keys in any order, into t.
// It is much faster than the full parser. For any other data it returns false, and the caller must
// discard t and use decodeTopicSlow.
func scanTopic(data []byte, t *TopicAssignment) bool {
	// One bit for each field, to detect repeated and missing fields.
	const (
		versionField = 1 << iota
		topicIDField
		partitionsField
		addingField
		removingField
	)
	seenFields := 0

	// Every ID but the first follows a comma, so this buffer is big enough for all of them.
	ids := make([]int32, 0, bytes.Count(data, []byte{','})+1)
	var spans topicSpans
	var smallTopicSpans [8]idSpan // on the stack, which saves a small topic an allocation

	s := byteScanner{data: data}
	s.expect('{')
	for more := true; more; more = s.accept(',') {
		name := s.plainString()
		s.expect(':')

		var field int
		switch string(name) {
		case "version":
			field = versionField
			t.Version = s.int32()
		case "topic_id":
			field = topicIDField
			t.ID = s.uuid()
		case "partitions":
			field = partitionsField
			maxLists := bytes.Count(data, []byte{'['})
			spans.replicas, ids = s.appendReplicaLists(slices.Grow(smallTopicSpans[:0], maxLists), ids)
		case "adding_replicas":
			field = addingField
			spans.adding, ids = s.appendReplicaLists(nil, ids)
		case "removing_replicas":
			field = removingField
			spans.removing, ids = s.appendReplicaLists(nil, ids)
		default:
			return false
		}

		if seenFields&field != 0 {
			return false
		}
		seenFields |= field
	}
	s.expect('}')
	if s.failed || seenFields&partitionsField == 0 {
		return false
	}

	var ok bool
	t.Partitions, ok = joinReplicaLists(spans, ids)
	return ok
}

// uuid reads a topic ID in quotes.
func (s *byteScanner) uuid() model.Uuid {
	id, err := model.ParseUuid(string(s.plainString()))
	if err != nil {
		s.failed = true
	}
	return id
}

// appendReplicaLists reads an object such as {"0":[1,2],"1":[2,3]}. It appends the broker IDs to ids
// and each partition's span to spans, and returns both extended slices.
func (s *byteScanner) appendReplicaLists(spans []idSpan, ids []int32) ([]idSpan, []int32) {
	s.expect('{')
	if s.accept('}') {
		return spans, ids
	}

	for !s.failed {
		partition := s.partitionKey()
		s.expect(':')

		start := len(ids)
		ids = s.appendInt32s(ids)
		spans = append(spans, idSpan{partition: partition, start: int32(start), end: int32(len(ids))})

		if s.accept('}') {
			break
		}
		s.expect(',')
	}
	return spans, ids
}

// partitionKey reads a partition number in quotes. It must be written as Kafka writes it.
func (s *byteScanner) partitionKey() int32 {
	s.expect('"')
	start := s.pos
	partition := s.int32()

	// Kafka joins the three objects by the text of their keys, so "-0" is partition 0 but doesn't
	// match "0". The scan joins them by number, so it leaves this case to the full parser.
	if string(s.data[start:s.pos]) == "-0" {
		s.failed = true
	}

	s.expect('"')
	return partition
}

// joinReplicaLists combines the three objects into one assignment per partition, sorted by number.
// It returns false if an object lists a partition twice.
func joinReplicaLists(spans topicSpans, ids []int32) ([]PartitionAssignment, bool) {
	for _, list := range [...][]idSpan{spans.replicas, spans.adding, spans.removing} {
		sortIDSpans(list)
		if hasRepeatedPartition(list) {
			return nil, false
		}
	}

	partitions := make([]PartitionAssignment, len(spans.replicas))
	for i, span := range spans.replicas {
		p := &partitions[i]
		p.Partition = span.partition
		p.Replicas = span.in(ids)
		p.Adding, spans.adding = takePartitionIDs(ids, spans.adding, span.partition)
		p.Removing, spans.removing = takePartitionIDs(ids, spans.removing, span.partition)
	}
	return partitions, true
}

func sortIDSpans(spans []idSpan) {
	byPartition := func(a, b idSpan) int { return cmp.Compare(a.partition, b.partition) }
	if !slices.IsSortedFunc(spans, byPartition) {
		slices.SortFunc(spans, byPartition)
	}
}

func hasRepeatedPartition(sorted []idSpan) bool {
	for i := 1; i < len(sorted); i++ {
		if sorted[i].partition == sorted[i-1].partition {
			return true
		}
	}
	return false
}

// takePartitionIDs looks up a partition in a sorted list of spans. It returns the partition's broker
// IDs, or nil if it has none, and the spans of the higher-numbered partitions.
func takePartitionIDs(ids []int32, sorted []idSpan, partition int32) (found []int32, rest []idSpan) {
	for len(sorted) > 0 && sorted[0].partition < partition {
		sorted = sorted[1:]
	}
	if len(sorted) == 0 || sorted[0].partition != partition {
		return nil, sorted
	}
	return sorted[0].in(ids), sorted[1:]
}

// in returns the span's part of the buffer, or nil if the span is empty. The result has no spare
// capacity, so appending to it can't overwrite the next list.
func (span idSpan) in(ids []int32) []int32 {
	if span.start == span.end {
		return nil
	}
	return ids[span.start:span.end:span.end]
}
