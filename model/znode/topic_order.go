package znode

import (
	"cmp"
	"slices"
	"strconv"
)

// Kafka doesn't always list the partitions in a topic's znode in numerical order, because it
// serializes a hash map. This file reproduces the map's order for EncodeTopic.

// inScalaMapOrder returns the partitions in the order in which Kafka writes them. That is the
// iteration order of a Scala 2.13 hash map whose keys are the partition numbers as strings: by
// bucket, then by hash. It doesn't modify partitions, but returns it if it is already in that order.
func inScalaMapOrder(partitions []PartitionAssignment) []PartitionAssignment {
	// Scala's table starts with 16 buckets, and doubles whenever it gets three quarters full.
	bucketCount := uint32(16)
	for uint32(len(partitions)) >= bucketCount/4*3 {
		bucketCount *= 2
	}

	type mapEntry struct {
		sortKey uint64
		index   int // in partitions
	}
	entries := make([]mapEntry, len(partitions))
	for i := range partitions {
		entries[i] = mapEntry{sortKey: scalaMapSortKey(partitions[i].Partition, bucketCount), index: i}
	}

	bySortKey := func(a, b mapEntry) int { return cmp.Compare(a.sortKey, b.sortKey) }
	if slices.IsSortedFunc(entries, bySortKey) {
		return partitions
	}
	slices.SortStableFunc(entries, bySortKey)

	ordered := make([]PartitionAssignment, len(partitions))
	for i, entry := range entries {
		ordered[i] = partitions[entry.index]
	}
	return ordered
}

// scalaMapSortKey returns a number with the partition's bucket in its high half and the partition's
// hash in its low half.
func scalaMapSortKey(partition int32, bucketCount uint32) uint64 {
	// Compute Java's String.hashCode of the decimal text. Scala then mixes the high bits into the low.
	var buf [len("-2147483648")]byte
	var hash uint32
	for _, c := range strconv.AppendInt(buf[:0], int64(partition), 10) {
		hash = 31*hash + uint32(c)
	}
	hash ^= hash >> 16

	// Scala compares hashes as signed numbers. With the sign bit flipped, unsigned order is the same.
	const signBit = 1 << 31
	bucket := hash & (bucketCount - 1)
	return uint64(bucket)<<32 | uint64(hash^signBit)
}
