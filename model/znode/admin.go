package znode

import "kstate/model"

// A PartitionReassignment is one entry in /admin/reassign_partitions.
type PartitionReassignment struct {
	model.TopicPartition         // Topic is "" if the field is missing or null
	Replicas             []int32 // the target replicas, in order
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
	if list, ok := scanReassignPartitions(data); ok {
		return list, nil
	}
	return decodeReassignPartitionsSlow(path, data)
}

// scanReassignPartitions decodes a list exactly as EncodeReassignPartitions writes it, and returns false
// for any other data. It is much faster than the full parser, which matters because the controller
// reads the whole list again for each reassignment that it completes.
func scanReassignPartitions(data []byte) ([]PartitionReassignment, bool) {
	s := byteScanner{data: data}
	expectKey := func(separator byte, key string) {
		s.expect(separator)
		if string(s.plainString()) != key {
			s.failed = true
		}
		s.expect(':')
	}

	expectKey('{', "version")
	s.int32() // Kafka ignores the value
	expectKey(',', "partitions")
	s.expect('[')

	bound := boundReassignments{positions: map[model.TopicPartition]int{}}
	for more := true; more && !s.failed; more = s.accept(',') {
		var entry PartitionReassignment
		expectKey('{', "topic")
		entry.Topic = string(s.plainString())
		expectKey(',', "partition")
		entry.Partition = s.int32()
		expectKey(',', "replicas")
		entry.Replicas = s.appendInt32s(nil)
		s.expect('}')
		bound.put(entry)
	}
	s.expect(']')
	s.expect('}')
	return bound.entries, !s.failed
}

// decodeReassignPartitionsSlow is the slow path of DecodeReassignPartitions. It handles any data but nil.
func decodeReassignPartitionsSlow(path string, data []byte) ([]PartitionReassignment, error) {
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

// EncodePreferredReplicaElection returns the data for /admin/preferred_replica_election.
// Kafka: PreferredReplicaElectionZNode.encode.
func EncodePreferredReplicaElection(list []model.TopicPartition) []byte {
	return encodePartitionList(list)
}

// DecodePreferredReplicaElection returns the partitions listed in /admin/preferred_replica_election, in order
// and without duplicates. Invalid JSON is treated as an empty list.
// Kafka: PreferredReplicaElectionZNode.decode.
func DecodePreferredReplicaElection(path string, data []byte) ([]model.TopicPartition, error) {
	return decodePartitionList(path, data)
}

// encodePartitionList writes the format shared by preferred replica elections and ISR change
// notifications: {"version":1,"partitions":[{"topic":"orders","partition":0}]}.
func encodePartitionList(list []model.TopicPartition) []byte {
	var w jsonWriter
	w.open('{').int("version", 1).array("partitions")
	for _, tp := range list {
		w.beginItem()
		w.open('{').str("topic", tp.Topic).int("partition", int64(tp.Partition)).close('}')
	}
	return w.close(']').close('}').buf
}

// decodePartitionList reads the format that encodePartitionList writes, and drops duplicates.
func decodePartitionList(path string, data []byte) ([]model.TopicPartition, error) {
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

	var partitions []model.TopicPartition
	seen := make(map[model.TopicPartition]bool, len(array.children))
	for i := range array.children {
		entry := r.nested("partitions"+indexSuffix(i), &array.children[i])
		tp := model.TP(entry.str("topic"), entry.int32("partition"))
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
