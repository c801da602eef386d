package engine

import (
	"cmp"
	"slices"
)

// Kafka's replica state machine groups replicas by broker in a Scala 2.13 immutable HashMap, and
// handles the brokers in that map's iteration order. This file reproduces the order, because it
// affects the outcome:
//   - When several brokers leave an ISR one after the other, it decides which one stays as the last
//     member.
//   - When replicas are removed permanently, it decides which ones are already gone when the
//     removal of the last one fails.
//
// Scala's map is a hash trie whose nodes have 32 slots. At each level, the next five bits of a key's
// hash select a slot. A key that has a slot to itself is stored in the node, and keys that collide
// go into a child node. Iteration visits a node's own keys first and then its children, both in
// slot order. For example, brokers 1 to 6 are visited as 5, 1, 6, 2, 3, 4.

const (
	trieBitsPerLevel = 5
	trieSlotMask     = 1<<trieBitsPerLevel - 1
)

// inHashOrder returns the broker IDs in the order in which Kafka's replica state machine handles
// them. The IDs must be distinct. It leaves its argument in an unspecified order.
// Kafka: ZkReplicaStateMachine.handleStateChanges (groupBy).
func inHashOrder(brokers []int32) []int32 {
	return orderInTrie(brokers, 0)
}

// orderInTrie returns the iteration order of the IDs that belong under one trie node. The root node
// is at level 0.
func orderInTrie(brokers []int32, level int) []int32 {
	slices.SortFunc(brokers, func(a, b int32) int {
		return cmp.Compare(trieSlot(a, level), trieSlot(b, level))
	})

	inNode := make([]int32, 0, len(brokers))
	var inChildren []int32
	for len(brokers) > 0 {
		// Take all the IDs that share the lowest remaining slot.
		slot := trieSlot(brokers[0], level)
		count := 1
		for count < len(brokers) && trieSlot(brokers[count], level) == slot {
			count++
		}
		inSlot := brokers[:count]
		brokers = brokers[count:]

		if len(inSlot) == 1 {
			inNode = append(inNode, inSlot[0])
		} else {
			inChildren = append(inChildren, orderInTrie(inSlot, level+1)...)
		}
	}
	return append(inNode, inChildren...)
}

// trieSlot returns an ID's slot, from 0 to 31, in a node at the given level. It mixes the ID's bits
// exactly as Scala does.
// Kafka: scala.collection.Hashing.improve.
func trieSlot(id int32, level int) uint32 {
	hash := uint32(id)
	hash += ^(hash << 9)
	hash ^= hash >> 14
	hash += hash << 4
	hash ^= hash >> 10
	return (hash >> (trieBitsPerLevel * level)) & trieSlotMask
}
