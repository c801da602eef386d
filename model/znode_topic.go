package model

import (
	"bytes"
	"cmp"
	"slices"
	"strconv"
)

// A PartitionAssignment is the replica assignment for one of a topic's partitions.
type PartitionAssignment struct {
	Partition int32
	ReplicaAssignment
}

// A TopicAssignment holds the contents of a topic znode.
// Kafka: TopicZNode.TopicIdReplicaAssignment.
type TopicAssignment struct {
	// Version is the format version, or 0 if it is missing. Kafka writes version 1 through release
	// 2.3, version 2 through release 2.7, and version 3 after that. It never reads this field.
	Version    int32
	ID         Uuid                  // zero if the topic has no ID
	Partitions []PartitionAssignment // sorted by partition number, without duplicates
}

// Assignment returns a partition's replica assignment and reports whether the partition exists.
func (t *TopicAssignment) Assignment(partition int32) (ReplicaAssignment, bool) {
	i, ok := slices.BinarySearchFunc(t.Partitions, partition, func(p PartitionAssignment, n int32) int { return cmp.Compare(p.Partition, n) })
	if !ok {
		return ReplicaAssignment{}, false
	}
	return t.Partitions[i].ReplicaAssignment, true
}

// EncodeTopic returns the data for a version 3 topic znode. Controllers have written this version
// since Kafka 2.8, regardless of the inter-broker protocol. A zero topic ID is omitted. Partitions
// appear in the same hash map order as in Kafka.
// Kafka: TopicZNode.encode.
func EncodeTopic(t TopicAssignment) []byte {
	w := topicWriter(t)
	w.open('{')
	order := hashMapOrder(t.Partitions)
	writeReplicas(w, "partitions", order, replicasOf)
	if !t.ID.IsZero() {
		w.str("topic_id", t.ID.String())
	}
	writeReplicas(w, "adding_replicas", hashMapOrder(withAny(t.Partitions, addingOf)), addingOf)
	writeReplicas(w, "removing_replicas", hashMapOrder(withAny(t.Partitions, removingOf)), removingOf)
	return w.int("version", 3).close('}').b
}

// EncodeTopicV1 returns the data for a version 1 topic znode, as written by Kafka 2.3 and earlier.
// It contains only the replica lists, in partition order.
func EncodeTopicV1(t TopicAssignment) []byte {
	w := topicWriter(t)
	w.open('{').int("version", 1)
	writeReplicas(w, "partitions", t.Partitions, replicasOf)
	return w.close('}').b
}

// EncodeTopicV2 returns the data for a version 2 topic znode, as written by Kafka 2.4 to 2.7. It
// has no topic ID and lists the partitions in order.
func EncodeTopicV2(t TopicAssignment) []byte {
	w := topicWriter(t)
	w.open('{').int("version", 2)
	writeReplicas(w, "partitions", t.Partitions, replicasOf)
	writeReplicas(w, "adding_replicas", withAny(t.Partitions, addingOf), addingOf)
	writeReplicas(w, "removing_replicas", withAny(t.Partitions, removingOf), removingOf)
	return w.close('}').b
}

func topicWriter(t TopicAssignment) *jsonWriter {
	return &jsonWriter{b: make([]byte, 0, 128+24*len(t.Partitions))}
}

func replicasOf(p *PartitionAssignment) []int32 { return p.Replicas }
func addingOf(p *PartitionAssignment) []int32   { return p.Adding }
func removingOf(p *PartitionAssignment) []int32 { return p.Removing }

// withAny keeps the partitions whose list is not empty.
func withAny(partitions []PartitionAssignment, list func(*PartitionAssignment) []int32) []PartitionAssignment {
	var out []PartitionAssignment
	for i := range partitions {
		if len(list(&partitions[i])) > 0 {
			out = append(out, partitions[i])
		}
	}
	return out
}

func writeReplicas(w *jsonWriter, name string, partitions []PartitionAssignment, list func(*PartitionAssignment) []int32) {
	w.object(name)
	var number [11]byte
	for i := range partitions {
		w.intsByNumber(strconv.AppendInt(number[:0], int64(partitions[i].Partition), 10), list(&partitions[i]))
	}
	w.close('}')
}

// hashMapOrder is the order in which a Scala 2.13 hash map has the partition numbers as
// strings: by bucket, then by hash. The table doubles when it gets three quarters full.
func hashMapOrder(partitions []PartitionAssignment) []PartitionAssignment {
	buckets := uint32(16)
	for uint32(len(partitions)) >= buckets/4*3 {
		buckets *= 2
	}
	place := func(p *PartitionAssignment) uint64 {
		h := numberHash(p.Partition)
		return uint64(h&(buckets-1))<<32 | uint64(h^1<<31) // hashes are compared as signed numbers
	}
	type placed struct {
		at uint64
		i  int32
	}
	order := make([]placed, len(partitions))
	sorted := true
	for i := range partitions {
		order[i] = placed{place(&partitions[i]), int32(i)}
		sorted = sorted && (i == 0 || order[i-1].at < order[i].at)
	}
	if sorted {
		return partitions
	}
	slices.SortStableFunc(order, func(a, b placed) int { return cmp.Compare(a.at, b.at) })
	out := make([]PartitionAssignment, len(partitions))
	for i, o := range order {
		out[i] = partitions[o.i]
	}
	return out
}

// numberHash is Java's hash of the decimal text, improved as in Scala.
func numberHash(n int32) uint32 {
	var buf [11]byte
	h := uint32(0)
	for _, c := range strconv.AppendInt(buf[:0], int64(n), 10) {
		h = 31*h + uint32(c)
	}
	return h ^ h>>16
}

// DecodeTopic decodes a topic znode of any version. For invalid JSON, it returns a topic with no ID
// or partitions, along with false and a nil error. It ignores any entries in adding_replicas and
// removing_replicas for partitions that don't exist.
// Kafka: TopicZNode.decode.
func DecodeTopic(path string, data []byte) (t TopicAssignment, present bool, err error) {
	if scanTopic(data, &t) {
		return t, true, nil
	}
	return decodeTopic(path, data)
}

func decodeTopic(path string, data []byte) (TopicAssignment, bool, error) {
	root, ok, bad := readLenientJSON(path, data)
	if bad != nil {
		return TopicAssignment{}, false, bad
	}
	if !ok {
		return TopicAssignment{}, false, nil
	}
	r := newFieldReader(path, &root)
	t := TopicAssignment{Version: unreadInt32(r.obj, "version"), ID: r.topicID()}
	adding, removing := r.optionalObject("adding_replicas"), r.optionalObject("removing_replicas")
	t.Partitions = r.partitions(adding, removing)
	if r.err != nil {
		return TopicAssignment{}, false, r.err
	}
	return t, true, nil
}

func (r *fieldReader) topicID() Uuid {
	n := r.obj.get("topic_id")
	if n == nil {
		return Uuid{}
	}
	text := r.asString("topic_id", n)
	id, err := ParseUuid(text)
	if err != nil && r.err == nil {
		r.fail("topic_id", n.raw, InvalidValue, err.Error())
	}
	return id
}

// optionalObject finds an object that may be missing, but not null.
func (r *fieldReader) optionalObject(field string) *fieldReader {
	n := r.obj.get(field)
	if n == nil {
		return nil
	}
	return r.within(field, n)
}

func (r *fieldReader) partitions(adding, removing *fieldReader) []PartitionAssignment {
	in := r.optionalObject("partitions")
	if in == nil || r.err != nil {
		return nil
	}
	out := make([]PartitionAssignment, 0, len(in.obj.keys))
	index := partitionIndex{in: in, adding: adding, removing: removing}
	for i, key := range in.obj.keys {
		number, bad := parseJavaInt(key, 32)
		if bad != "" {
			in.fail(key, key, bad, "the partition number is not a decimal number of 32 bits")
			break
		}
		out = append(out, PartitionAssignment{int32(number), index.assignment(key, &in.obj.kids[i])})
	}
	for _, part := range []*fieldReader{in, adding, removing} {
		if part != nil && part.err != nil && r.err == nil {
			r.err = part.err
		}
	}
	return lastOfEach(out)
}

// A partitionIndex looks up a partition's replica lists in a topic znode: the current replicas,
// those being added and those being removed. Keys are compared as text, so "07" does not match "7".
type partitionIndex struct {
	in, adding, removing *fieldReader
}

func (x *partitionIndex) assignment(key string, replicas *jsonNode) ReplicaAssignment {
	a := ReplicaAssignment{Replicas: x.in.asInt32s(key, replicas)}
	if x.adding != nil {
		a.Adding = x.adding.int32sIfThere(key)
	}
	if x.removing != nil {
		a.Removing = x.removing.int32sIfThere(key)
	}
	return a
}

func (r *fieldReader) int32sIfThere(key string) []int32 {
	if n := r.obj.get(key); n != nil {
		return r.asInt32s(key, n)
	}
	return nil
}

// lastOfEach sorts by number. Of equal numbers (written 7 and 07) the last counts.
func lastOfEach(list []PartitionAssignment) []PartitionAssignment {
	slices.SortStableFunc(list, func(a, b PartitionAssignment) int { return cmp.Compare(a.Partition, b.Partition) })
	out := list[:0]
	for i := range list {
		if i+1 == len(list) || list[i+1].Partition != list[i].Partition {
			out = append(out, list[i])
		}
	}
	return slices.Clip(out)
}

// A replicaList locates one partition's broker IDs in the buffer that scanTopic shares among all partitions.
type replicaList struct {
	partition int32
	from, to  int32
}

// scanTopic reads the text that Kafka itself writes, with its keys in any order, and is
// much faster than a full parser. For any other text it returns false, and decodeTopic
// reads it. All ids of a topic share one buffer.
func scanTopic(data []byte, t *TopicAssignment) bool {
	s := byteScanner{data: data}
	var lists [3][]replicaList
	var few [8]replicaList // spares a small topic an allocation
	ids := make([]int32, 0, bytes.Count(data, []byte{','})+1)
	seen := 0
	for sep := byte('{'); s.lit(sep); sep = ',' {
		field, list := 0, -1
		switch string(s.plainString()) {
		case "version":
			field = 1
		case "topic_id":
			field = 2
		case "partitions":
			field, list = 4, 0
		case "adding_replicas":
			field, list = 8, 1
		case "removing_replicas":
			field, list = 16, 2
		default:
			return false
		}
		if seen&field != 0 || !s.lit(':') {
			return false
		}
		seen |= field
		switch {
		case list == 0:
			lists[0], ids = s.replicaLists(slices.Grow(few[:0], bytes.Count(data, []byte{'['})), ids)
		case list > 0:
			lists[list], ids = s.replicaLists(nil, ids)
		case field == 1:
			t.Version = s.int32()
		default:
			id, err := ParseUuid(string(s.plainString()))
			t.ID, s.bad = id, s.bad || err != nil
		}
	}
	if s.lit('}') && seen&4 != 0 && !s.bad && joinReplicaLists(t, lists, ids) {
		return true
	}
	*t = TopicAssignment{}
	return false
}

// replicaLists reads {"0":[1,2],...} and appends the lists to out, and their ids to the buffer. Numbers
// must be written as Kafka writes them.
func (s *byteScanner) replicaLists(out []replicaList, ids []int32) ([]replicaList, []int32) {
	s.want('{')
	if s.lit('}') {
		return nil, ids
	}
	for !s.bad {
		s.want('"')
		at := s.i
		n := s.int32()
		if s.i-at == 2 && s.data[at] == '-' && s.data[at+1] == '0' {
			s.bad = true // -0 is partition 0, but does not match its adding replicas
		}
		s.want('"')
		s.want(':')
		from := len(ids)
		ids = s.int32s(ids)
		out = append(out, replicaList{n, int32(from), int32(len(ids))})
		if s.lit('}') {
			break
		}
		s.want(',')
	}
	return out, ids
}

func joinReplicaLists(t *TopicAssignment, lists [3][]replicaList, ids []int32) bool {
	byPartition := func(a, b replicaList) int { return cmp.Compare(a.partition, b.partition) }
	for _, list := range lists {
		if !slices.IsSortedFunc(list, byPartition) {
			slices.SortFunc(list, byPartition)
		}
		for i := 1; i < len(list); i++ {
			if list[i].partition == list[i-1].partition {
				return false
			}
		}
	}
	t.Partitions = make([]PartitionAssignment, len(lists[0]))
	for i, l := range lists[0] {
		p := &t.Partitions[i]
		p.Partition, p.Replicas = l.partition, sharedIDs(ids, l)
		p.Adding, lists[1] = takeIDs(ids, lists[1], l.partition)
		p.Removing, lists[2] = takeIDs(ids, lists[2], l.partition)
	}
	return true
}

// takeIDs finds the ids of a partition in a sorted list, and drops what is before them.
func takeIDs(ids []int32, list []replicaList, partition int32) ([]int32, []replicaList) {
	for len(list) > 0 && list[0].partition < partition {
		list = list[1:]
	}
	if len(list) == 0 || list[0].partition != partition {
		return nil, list
	}
	return sharedIDs(ids, list[0]), list[1:]
}

// sharedIDs is a part of the buffer. Appending to it copies it. Without ids it is nil.
func sharedIDs(ids []int32, l replicaList) []int32 {
	if l.from == l.to {
		return nil
	}
	return ids[l.from:l.to:l.to]
}
