package model

import (
	"cmp"
	"math"
	"strconv"
)

// A PartitionReassignment is one entry in /admin/reassign_partitions.
type PartitionReassignment struct {
	TopicPartition         // Topic is "" if the field is missing or null
	Replicas       []int32 // the target replicas, in order
	// Unusable is set if the replica list contains a value that is not a broker ID. Such an entry causes an
	// error in Kafka's controller only if the partition exists and its topic is not being deleted.
	Unusable *DecodeError
}

// EncodeReassignPartitions returns the data for /admin/reassign_partitions.
// Kafka: ReassignPartitionsZNode.encode.
func EncodeReassignPartitions(list []PartitionReassignment) []byte {
	var w jsonWriter
	w.open('{').int("version", 1).array("partitions")
	for _, entry := range list {
		w.beginItem()
		w.open('{')
		w.str("topic", entry.Topic)
		w.int("partition", int64(entry.Partition))
		w.ints("replicas", entry.Replicas)
		w.close('}')
	}
	return w.close(']').close('}').buf
}

// DecodeReassignPartitions decodes /admin/reassign_partitions. If a partition has several entries,
// the last one wins. The data looks like this:
//
//	{"version":1,"partitions":[{"topic":"orders","partition":0,"replicas":[2,3]}]}
//
// Kafka parses this znode differently from the others. An unknown field is an error, but types are
// checked loosely, so numbers may be quoted, fractions are truncated, and a missing or null
// partition means 0.
//
// If the returned DecodeError has Ignored set, Kafka's controller logs a warning and continues as
// if there were no entries. Any other error fails the controller's event.
// Kafka: ReassignPartitionsZNode.decode, KafkaZkClient.getPartitionReassignment.
func DecodeReassignPartitions(path string, data []byte) ([]PartitionReassignment, error) {
	if data == nil {
		return nil, &DecodeError{Path: path, Category: NullPayload}
	}

	root, syntaxErr := parseJSONWithDuplicateKeys(data)
	if syntaxErr == nil && root.kind == jsonMissing {
		syntaxErr = &jsonSyntaxError{reason: "there is no content"}
	}
	if syntaxErr != nil {
		err := notJSONError(path, data, syntaxErr)
		err.Ignored = !syntaxErr.isIOError
		return nil, err
	}

	b := jacksonBinder{newFieldReader(path, &root)}
	if b.err != nil {
		// The root is not an object. That is a binding error, unless the root is null.
		b.err.Ignored = root.kind != jsonNull
		return nil, b.err
	}

	bound := b.bindReassignments()
	if b.err != nil {
		return nil, b.err
	}
	if bound.nullErr != nil {
		return nil, bound.nullErr
	}
	return bound.entries, nil
}

// A jacksonBinder decodes JSON fields as Jackson's data binding does when Kafka reads
// /admin/reassign_partitions. If a field is repeated, every occurrence is checked and the last one
// wins.
//
// Kafka notices errors in this znode at three stages, with different effects:
//
//  1. Binding fails on an unknown field or a value of the wrong type. The controller ignores the
//     znode. The binder records these errors in its err field.
//  2. Reading the bound objects fails on a null or missing list, or a null entry. The controller's
//     event fails. These errors go in boundReassignments.nullErr.
//  3. A replica that is not an int fails only when its entry is used. That error goes in
//     PartitionReassignment.Unusable.
type jacksonBinder struct{ *fieldReader }

// boundReassignments collects the entries decoded from /admin/reassign_partitions.
type boundReassignments struct {
	entries   []PartitionReassignment
	positions map[TopicPartition]int // index of each partition in entries
	nullErr   *DecodeError           // the first error of stage 2
}

// put appends an entry, or replaces the earlier entry for the same partition in place.
func (bound *boundReassignments) put(entry PartitionReassignment) {
	if i, ok := bound.positions[entry.TopicPartition]; ok {
		bound.entries[i] = entry
		return
	}
	bound.positions[entry.TopicPartition] = len(bound.entries)
	bound.entries = append(bound.entries, entry)
}

// failBinding records an error of stage 1, which Kafka's controller ignores.
func (b jacksonBinder) failBinding(field string, n *jsonNode, category DecodeCategory, reason string) {
	err := b.fail(field, n.raw, category, reason)
	err.Ignored = true
}

// bindReassignments binds the znode's root object.
func (b jacksonBinder) bindReassignments() boundReassignments {
	withoutList := boundReassignments{nullErr: b.newError("partitions", "", MissingField, "")}

	bound := withoutList
	for i, key := range b.obj.keys {
		value := &b.obj.children[i]
		switch key {
		case "version":
			b.bindInt32(key, value) // only the type is checked
		case "partitions":
			switch value.kind {
			case jsonArray:
				bound = b.bindEntries(value)
			case jsonNull:
				bound = withoutList
			default:
				b.failBinding(key, value, WrongType, "it is "+value.kind.String()+", not an array")
			}
		default:
			b.failBinding(key, value, UnknownField, "known are version and partitions")
		}
	}
	return bound
}

// bindEntries binds the array in the "partitions" field.
func (b jacksonBinder) bindEntries(array *jsonNode) boundReassignments {
	bound := boundReassignments{positions: make(map[TopicPartition]int, len(array.children))}
	for i := range array.children {
		element := &array.children[i]
		name := "partitions" + indexSuffix(i)

		var nullErr *DecodeError
		switch element.kind {
		case jsonObject:
			inner := jacksonBinder{&fieldReader{path: b.path, prefix: name + ".", obj: element}}
			var entry PartitionReassignment
			entry, nullErr = inner.bindEntry()
			bound.put(entry)
			b.recordError(inner.err)
		case jsonNull:
			nullErr = b.newError(name, element.raw, WrongType, "an entry is null")
		default:
			b.failBinding(name, element, WrongType, "it is "+element.kind.String()+", not an object")
		}
		bound.nullErr = cmp.Or(bound.nullErr, nullErr)
	}
	return bound
}

// bindEntry binds the object for one partition. It sets nullErr if the replicas are missing or null.
func (b jacksonBinder) bindEntry() (entry PartitionReassignment, nullErr *DecodeError) {
	var replicas *jsonNode
	for i, key := range b.obj.keys {
		value := &b.obj.children[i]
		switch key {
		case "topic":
			entry.Topic = b.bindString(key, value)
		case "partition":
			entry.Partition = b.bindInt32(key, value)
		case "replicas":
			replicas = value
			if value.kind != jsonArray && value.kind != jsonNull {
				b.failBinding(key, value, WrongType, "it is "+value.kind.String()+", not an array")
			}
		default:
			b.failBinding(key, value, UnknownField, "known are topic, partition and replicas")
		}
	}
	if replicas == nil || replicas.kind == jsonNull {
		return entry, b.newError("replicas", "", MissingField, "")
	}

	// Use a separate reader, because a bad replica affects only this entry (stage 3).
	replicaReader := fieldReader{path: b.path, prefix: b.prefix}
	for i := range replicas.children {
		replica := &replicas.children[i]
		if replica.kind != jsonInt && replica.kind != jsonNull {
			replicaReader.wrongType("replicas"+indexSuffix(i), replica, "an int")
		}
		entry.Replicas = append(entry.Replicas, int32(replica.num)) // null counts as broker 0
	}
	entry.Unusable = replicaReader.err
	return entry, nil
}

// bindString converts n to a string. A number or boolean becomes its text, and null becomes "".
func (b jacksonBinder) bindString(field string, n *jsonNode) string {
	switch n.kind {
	case jsonString:
		return n.text
	case jsonNull:
		return ""
	case jsonArray, jsonObject:
		b.failBinding(field, n, WrongType, "it is "+n.kind.String()+", not a string")
	}
	return n.raw
}

// bindInt32 converts n to an int32. It truncates fractions, accepts numbers in quotes, and treats
// null, "null" and an empty string as 0.
func (b jacksonBinder) bindInt32(field string, n *jsonNode) int32 {
	switch n.kind {
	case jsonInt:
		return int32(n.num)

	case jsonNull:
		return 0

	case jsonDouble:
		f, err := strconv.ParseFloat(n.raw, 64)
		fitsWhenTruncated := f > math.MinInt32-1 && f < math.MaxInt32+1
		if err != nil || !fitsWhenTruncated {
			b.failBinding(field, n, OutOfRange, "it does not fit 32 bits")
			return 0
		}
		return int32(f)

	case jsonLong, jsonBigInt:
		b.failBinding(field, n, OutOfRange, "it does not fit 32 bits")
		return 0

	case jsonString:
		text := javaTrim(n.text)
		if text == "" || text == "null" {
			return 0
		}
		value, problem := parseJavaInt(text, 32)
		if problem != "" {
			b.failBinding(field, n, problem, "the text is not a number of 32 bits")
		}
		return int32(value)

	default:
		b.failBinding(field, n, WrongType, "it is "+n.kind.String()+", not a number")
		return 0
	}
}

// EncodePreferredReplicaElection returns the data for /admin/preferred_replica_election.
// Kafka: PreferredReplicaElectionZNode.encode.
func EncodePreferredReplicaElection(list []TopicPartition) []byte { return encodePartitionList(list) }

// DecodePreferredReplicaElection returns the partitions listed in /admin/preferred_replica_election, in order
// and without duplicates. Invalid JSON is treated as an empty list.
// Kafka: PreferredReplicaElectionZNode.decode.
func DecodePreferredReplicaElection(path string, data []byte) ([]TopicPartition, error) {
	return decodePartitionList(path, data)
}

// encodePartitionList writes the format shared by preferred replica elections and ISR change
// notifications: {"version":1,"partitions":[{"topic":"orders","partition":0}]}.
func encodePartitionList(list []TopicPartition) []byte {
	var w jsonWriter
	w.open('{').int("version", 1).array("partitions")
	for _, tp := range list {
		w.beginItem()
		w.open('{').str("topic", tp.Topic).int("partition", int64(tp.Partition)).close('}')
	}
	return w.close(']').close('}').buf
}

// decodePartitionList reads the format that encodePartitionList writes, and drops duplicates.
func decodePartitionList(path string, data []byte) ([]TopicPartition, error) {
	root, isJSON, jsonErr := readLenientJSON(path, data)
	if jsonErr != nil {
		return nil, jsonErr
	}
	if !isJSON {
		return nil, nil
	}

	r := newFieldReader(path, &root)
	array := r.required("partitions")
	if array == nil {
		return nil, r.err
	}
	if array.kind != jsonArray {
		return nil, r.wrongType("partitions", array, "an array")
	}

	var partitions []TopicPartition
	seen := make(map[TopicPartition]bool, len(array.children))
	for i := range array.children {
		entry := r.nested("partitions"+indexSuffix(i), &array.children[i])
		tp := TP(entry.str("topic"), entry.int32("partition"))
		if entry.err != nil {
			return nil, entry.err
		}
		if !seen[tp] {
			seen[tp] = true
			partitions = append(partitions, tp)
		}
	}
	return partitions, nil
}
