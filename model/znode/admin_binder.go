package znode

import (
	"cmp"
	"math"
	"strconv"

	"kstate/internal/util/java"
	"kstate/model"
)

// This file does the work of DecodeReassignPartitions, whose data looks like this:
//
//	{"version":1,"partitions":[{"topic":"orders","partition":0,"replicas":[2,3]}]}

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
	positions map[model.TopicPartition]int // index of each partition in entries
	nullErr   *DecodeError                 // the first error of stage 2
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

// failType is failBinding for a value that is not of the wanted type, such as "an array".
func (b jacksonBinder) failType(field string, n *jsonNode, want string) {
	b.failBinding(field, n, WrongType, "it is "+n.kind.String()+", not "+want)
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
				b.failType(key, value, "an array")
			}
		default:
			b.failBinding(key, value, UnknownField, "known are version and partitions")
		}
	}
	return bound
}

// bindEntries binds the array in the "partitions" field.
func (b jacksonBinder) bindEntries(array *jsonNode) boundReassignments {
	bound := boundReassignments{positions: make(map[model.TopicPartition]int, len(array.children))}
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
			b.failType(name, element, "an object")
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
				b.failType(key, value, "an array")
			}
		default:
			b.failBinding(key, value, UnknownField, "known are topic, partition and replicas")
		}
	}
	if replicas == nil || replicas.kind == jsonNull {
		return entry, b.newError("replicas", "", MissingField, "")
	}

	entry.Replicas, entry.Unusable = b.bindReplicas(replicas)
	return entry, nil
}

// bindReplicas converts an entry's array of replicas. A bad replica affects only its own entry
// (stage 3), so the error is returned instead of recorded in b.
func (b jacksonBinder) bindReplicas(array *jsonNode) (ids []int32, unusable *DecodeError) {
	r := fieldReader{path: b.path, prefix: b.prefix}
	for i := range array.children {
		replica := &array.children[i]
		if replica.kind != jsonInt && replica.kind != jsonNull {
			r.wrongType("replicas"+indexSuffix(i), replica, "an int")
		}
		ids = append(ids, int32(replica.num)) // null counts as broker 0
	}
	return ids, r.err
}

// bindString converts n to a string. A number or boolean becomes its text, and null becomes "".
func (b jacksonBinder) bindString(field string, n *jsonNode) string {
	switch n.kind {
	case jsonString:
		return n.text
	case jsonNull:
		return ""
	case jsonArray, jsonObject:
		b.failType(field, n, "a string")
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
		text := java.Trim(n.text)
		if text == "" || text == "null" {
			return 0
		}
		value, problem := parseJavaInt(text, 32)
		if problem != "" {
			b.failBinding(field, n, problem, "the text is not a number of 32 bits")
		}
		return int32(value)

	default:
		b.failType(field, n, "a number")
		return 0
	}
}
