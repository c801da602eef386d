package znode

import (
	"cmp"
	"slices"

	"kstate/model"
)

// A PartitionAssignment is the replica assignment for one of a topic's partitions.
type PartitionAssignment struct {
	Partition int32
	model.ReplicaAssignment
}

// A TopicAssignment holds the contents of a topic znode. During a reassignment, one might look like this:
//
//	{"partitions":{"0":[3,1,2]},"topic_id":"rtBgFbOnTTKPZhpq2GdxWg",
//	 "adding_replicas":{"0":[3]},"removing_replicas":{"0":[2]},"version":3}
//
// Kafka: TopicZNode.TopicIdReplicaAssignment.
type TopicAssignment struct {
	// Version is the format version, or 0 if it is missing. Kafka writes version 1 through release
	// 2.3, version 2 through release 2.7, and version 3 after that. It never reads this field.
	Version    int32
	ID         model.Uuid            // zero if the topic has no ID
	Partitions []PartitionAssignment // sorted by partition number, without duplicates
}

// Assignment returns a partition's replica assignment and reports whether the partition exists.
func (t *TopicAssignment) Assignment(partition int32) (model.ReplicaAssignment, bool) {
	i, ok := slices.BinarySearchFunc(t.Partitions, partition, func(p PartitionAssignment, n int32) int {
		return cmp.Compare(p.Partition, n)
	})
	if !ok {
		return model.ReplicaAssignment{}, false
	}
	return t.Partitions[i].ReplicaAssignment, true
}

// EncodeTopic returns the data for a version 3 topic znode. Controllers have written this version
// since Kafka 2.8, regardless of the inter-broker protocol. A zero topic ID is omitted. Partitions
// appear in the same hash map order as in Kafka.
// Kafka: TopicZNode.encode.
func EncodeTopic(t TopicAssignment) []byte {
	adding := withNonEmptyList(t.Partitions, addingOf)
	removing := withNonEmptyList(t.Partitions, removingOf)

	w := newTopicWriter(t)
	w.open('{')
	writeReplicaLists(w, "partitions", inScalaMapOrder(t.Partitions), replicasOf)
	if !t.ID.IsZero() {
		w.str("topic_id", t.ID.String())
	}
	writeReplicaLists(w, "adding_replicas", inScalaMapOrder(adding), addingOf)
	writeReplicaLists(w, "removing_replicas", inScalaMapOrder(removing), removingOf)
	w.int("version", 3)
	return w.close('}').buf
}

// EncodeTopicV1 returns the data for a version 1 topic znode, as written by Kafka 2.3 and earlier.
// It contains only the replica lists, in partition order.
func EncodeTopicV1(t TopicAssignment) []byte {
	w := newTopicWriter(t)
	w.open('{').int("version", 1)
	writeReplicaLists(w, "partitions", t.Partitions, replicasOf)
	return w.close('}').buf
}

// EncodeTopicV2 returns the data for a version 2 topic znode, as written by Kafka 2.4 to 2.7. It
// has no topic ID and lists the partitions in order.
func EncodeTopicV2(t TopicAssignment) []byte {
	w := newTopicWriter(t)
	w.open('{').int("version", 2)
	writeReplicaLists(w, "partitions", t.Partitions, replicasOf)
	writeReplicaLists(w, "adding_replicas", withNonEmptyList(t.Partitions, addingOf), addingOf)
	writeReplicaLists(w, "removing_replicas", withNonEmptyList(t.Partitions, removingOf), removingOf)
	return w.close('}').buf
}

// newTopicWriter returns a writer whose buffer is usually big enough for t's znode.
func newTopicWriter(t TopicAssignment) *jsonWriter {
	const (
		baseBytes         = 128
		bytesPerPartition = 24
	)
	return &jsonWriter{buf: make([]byte, 0, baseBytes+bytesPerPartition*len(t.Partitions))}
}

// A replicaListSelector picks one of a partition's three lists of brokers.
type replicaListSelector func(*PartitionAssignment) []int32

func replicasOf(p *PartitionAssignment) []int32 { return p.Replicas }
func addingOf(p *PartitionAssignment) []int32   { return p.Adding }
func removingOf(p *PartitionAssignment) []int32 { return p.Removing }

// withNonEmptyList returns the partitions for which the selected list is not empty.
func withNonEmptyList(partitions []PartitionAssignment, listOf replicaListSelector) []PartitionAssignment {
	var matching []PartitionAssignment
	for i := range partitions {
		if len(listOf(&partitions[i])) > 0 {
			matching = append(matching, partitions[i])
		}
	}
	return matching
}

// writeReplicaLists writes a field such as "partitions":{"0":[1,2],"1":[2,3]}.
func writeReplicaLists(w *jsonWriter, field string, partitions []PartitionAssignment, listOf replicaListSelector) {
	w.object(field)
	for i := range partitions {
		p := &partitions[i]
		w.numericKey(p.Partition).intArray(listOf(p))
	}
	w.close('}')
}

// DecodeTopic decodes a topic znode of any version. For invalid JSON, it returns a topic with no ID
// or partitions, along with false and a nil error. It ignores any entries in adding_replicas and
// removing_replicas for partitions that don't exist.
// Kafka: TopicZNode.decode.
func DecodeTopic(path string, data []byte) (t TopicAssignment, present bool, err error) {
	if scanTopic(data, &t) {
		return t, true, nil
	}
	return decodeTopicSlow(path, data)
}

// decodeTopicSlow is the slow path of DecodeTopic. It uses the full parser, so it handles any data.
func decodeTopicSlow(path string, data []byte) (TopicAssignment, bool, error) {
	root, isJSON, jsonErr := readLenientJSON(path, data)
	if jsonErr != nil {
		return TopicAssignment{}, false, jsonErr
	}
	if !isJSON {
		return TopicAssignment{}, false, nil
	}

	r := newFieldReader(path, &root)
	t := TopicAssignment{
		Version:    int32FieldOrZero(r.obj, "version"),
		ID:         r.topicID(),
		Partitions: r.partitionAssignments(),
	}
	if r.err != nil {
		return TopicAssignment{}, false, r.err
	}
	return t, true, nil
}

// topicID reads the topic's ID. It returns the zero Uuid if the field is missing.
func (r *fieldReader) topicID() model.Uuid {
	n := r.obj.get("topic_id")
	if n == nil {
		return model.Uuid{}
	}

	id, err := model.ParseUuid(r.asString("topic_id", n))
	if err != nil {
		r.fail("topic_id", n.raw, InvalidValue, err.Error())
	}
	return id
}

// optionalObject returns a reader for a nested object, or nil if the field is missing. A JSON null
// is an error.
func (r *fieldReader) optionalObject(field string) *fieldReader {
	n := r.obj.get(field)
	if n == nil {
		return nil
	}
	return r.nested(field, n)
}

// partitionAssignments reads each partition's replicas, along with those being added and removed.
// The result is sorted by partition number.
func (r *fieldReader) partitionAssignments() []PartitionAssignment {
	adding := r.optionalObject("adding_replicas")
	removing := r.optionalObject("removing_replicas")
	replicas := r.optionalObject("partitions")
	if replicas == nil || r.err != nil {
		return nil
	}

	partitions := make([]PartitionAssignment, 0, len(replicas.obj.keys))
	for i, key := range replicas.obj.keys {
		number, problem := parseJavaInt(key, 32)
		if problem != "" {
			replicas.fail(key, key, problem, "the partition number is not a decimal number of 32 bits")
			break
		}

		// The other two objects are searched by the key's text, so "07" does not match "7".
		p := PartitionAssignment{Partition: int32(number)}
		p.Replicas = replicas.asInt32s(key, &replicas.obj.children[i])
		if adding != nil {
			p.Adding = adding.optionalInt32s(key)
		}
		if removing != nil {
			p.Removing = removing.optionalInt32s(key)
		}
		partitions = append(partitions, p)
	}

	for _, inner := range []*fieldReader{replicas, adding, removing} {
		if inner != nil {
			r.recordError(inner.err)
		}
	}
	return sortAndDedupPartitions(partitions)
}

// optionalInt32s reads an array of ints, or returns nil if the field is missing. A JSON null is an error.
func (r *fieldReader) optionalInt32s(field string) []int32 {
	if n := r.obj.get(field); n != nil {
		return r.asInt32s(field, n)
	}
	return nil
}

// sortAndDedupPartitions sorts partitions by number, in place. If a number occurs more than once,
// because it was written as both "7" and "07", the last occurrence wins.
func sortAndDedupPartitions(partitions []PartitionAssignment) []PartitionAssignment {
	slices.SortStableFunc(partitions, func(a, b PartitionAssignment) int {
		return cmp.Compare(a.Partition, b.Partition)
	})

	unique := partitions[:0]
	for i := range partitions {
		superseded := i+1 < len(partitions) && partitions[i+1].Partition == partitions[i].Partition
		if !superseded {
			unique = append(unique, partitions[i])
		}
	}
	return slices.Clip(unique)
}
