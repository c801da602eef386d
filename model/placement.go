package model

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
)

// Place returns replica lists for count consecutive partitions, numbered from firstPartition. It
// assigns leaders round-robin, and startIndex sets their offset in the broker list. The shift
// argument sets the followers' offset from their leader, which grows by one after each pass over
// the brokers. If the brokers have racks, every rack gets one replica of a partition before any
// rack gets a second.
//
// For example, with brokers 1, 2 and 3, a replication factor of 2 and no offsets, partitions 0 to 5
// get [1 2], [2 3], [3 1], [1 3], [2 1] and [3 2].
//
// Place returns nil if the replication factor is less than 1 or exceeds the number of brokers. It
// also returns nil if only some of the brokers have a rack.
// Kafka: AdminUtils.assignReplicasToBrokers.
func Place(brokers []Broker, count, replicationFactor, firstPartition, startIndex, shift int) [][]int32 {
	if replicationFactor < 1 || replicationFactor > len(brokers) {
		return nil
	}

	brokersWithRack := 0
	for _, b := range brokers {
		if b.Rack != "" {
			brokersWithRack++
		}
	}

	switch brokersWithRack {
	case 0:
		return placeRackUnaware(brokers, count, replicationFactor, firstPartition, startIndex, shift)
	case len(brokers):
		return placeRackAware(brokers, count, replicationFactor, firstPartition, startIndex, shift)
	}
	return nil
}

// placeRackUnaware implements Place for brokers without racks.
func placeRackUnaware(brokers []Broker, count, replicationFactor, firstPartition, startIndex, shift int) [][]int32 {
	ids := BrokerIDs(brokers)

	var assignment [][]int32
	for partition := firstPartition; partition < firstPartition+count; partition++ {
		if partition > 0 && partition%len(ids) == 0 {
			shift++
		}

		leaderIndex := (partition + startIndex) % len(ids)
		replicas := []int32{ids[leaderIndex]}
		for n := range replicationFactor - 1 {
			replicas = append(replicas, ids[followerIndex(leaderIndex, shift, n, len(ids))])
		}
		assignment = append(assignment, replicas)
	}
	return assignment
}

// followerIndex returns the position in the broker list of a partition's nth follower, counting
// from 0. As n grows, the result cycles through every position except the leader's.
// Kafka: AdminUtils.replicaIndex.
func followerIndex(leaderIndex, shift, n, brokerCount int) int {
	distance := 1 + (shift+n)%(brokerCount-1)
	return (leaderIndex + distance) % brokerCount
}

// rackAlternatedIDs returns the brokers' IDs, taking one from each rack in turn. For example, racks
// a={1,2,3} and b={4,5} give 1, 4, 2, 5, 3.
// Kafka: AdminUtils.getRackAlternatedBrokerList.
func rackAlternatedIDs(brokers []Broker) []int32 {
	idsByRack := map[string][]int32{}
	for _, b := range brokers {
		idsByRack[b.Rack] = append(idsByRack[b.Rack], b.ID)
	}
	racks := slices.Sorted(maps.Keys(idsByRack))
	for _, rack := range racks {
		slices.Sort(idsByRack[rack])
	}

	var ids []int32
	for round := 0; len(ids) < len(brokers); round++ {
		for _, rack := range racks {
			if round < len(idsByRack[rack]) {
				ids = append(ids, idsByRack[rack][round])
			}
		}
	}
	return ids
}

// placeRackAware implements Place for brokers that all have a rack.
func placeRackAware(brokers []Broker, count, replicationFactor, firstPartition, startIndex, shift int) [][]int32 {
	ids := rackAlternatedIDs(brokers)
	rackOf := racksByBrokerID(brokers)
	rackCount := countDistinctRacks(rackOf)

	var assignment [][]int32
	for partition := firstPartition; partition < firstPartition+count; partition++ {
		if partition > 0 && partition%len(ids) == 0 {
			shift++
		}

		leaderIndex := (partition + startIndex) % len(ids)
		leader := ids[leaderIndex]
		replicas := []int32{leader}
		usedRacks := map[string]bool{rackOf[leader]: true}

		for n := 0; len(replicas) < replicationFactor; n++ {
			candidate := ids[followerIndex(leaderIndex, shift*rackCount, n, len(ids))]
			repeatsRackTooSoon := usedRacks[rackOf[candidate]] && len(usedRacks) < rackCount
			if repeatsRackTooSoon || slices.Contains(replicas, candidate) {
				continue
			}
			replicas = append(replicas, candidate)
			usedRacks[rackOf[candidate]] = true
		}
		assignment = append(assignment, replicas)
	}
	return assignment
}

func racksByBrokerID(brokers []Broker) map[int32]string {
	rackOf := map[int32]string{}
	for _, b := range brokers {
		rackOf[b.ID] = b.Rack
	}
	return rackOf
}

func countDistinctRacks(rackOf map[int32]string) int {
	racks := map[string]bool{}
	for _, rack := range rackOf {
		racks[rack] = true
	}
	return len(racks)
}

// Balance returns lines of text that describe how evenly the given replica lists are spread. The
// first line gives the number of leaders and replicas per broker. If there are several racks, a
// second line gives the number of racks per partition.
func Balance(lists [][]int32, brokers []Broker) []string {
	// Start every broker at zero, so that one without replicas shows up in the minimum.
	leadersPerBroker := map[int32]int{}
	replicasPerBroker := map[int32]int{}
	for _, b := range brokers {
		leadersPerBroker[b.ID] = 0
		replicasPerBroker[b.ID] = 0
	}

	rackOf := racksByBrokerID(brokers)
	racksPerPartition := map[int32]int{}
	for partition, replicas := range lists {
		racks := map[string]bool{}
		for i, id := range replicas {
			if i == 0 {
				leadersPerBroker[id]++
			} else if _, counted := leadersPerBroker[id]; !counted {
				leadersPerBroker[id] = 0 // a follower that is missing from brokers
			}
			replicasPerBroker[id]++
			racks[rackOf[id]] = true
		}
		racksPerPartition[int32(partition)] = len(racks)
	}

	brokerLine := fmt.Sprintf("leaders per broker: %s; replicas: %s",
		formatMinToMax(leadersPerBroker), formatMinToMax(replicasPerBroker))
	rackCount := countDistinctRacks(rackOf)
	if rackCount <= 1 {
		return []string{brokerLine}
	}

	rackLine := fmt.Sprintf("racks per partition: %s of %d", formatMinToMax(racksPerPartition), rackCount)
	return []string{brokerLine, rackLine}
}

// formatMinToMax returns the range of the counts, such as "2 to 4", or just "3" if they are all
// equal. It returns "0" if there are none.
func formatMinToMax(counts map[int32]int) string {
	if len(counts) == 0 {
		return "0"
	}

	sorted := slices.Sorted(maps.Values(counts))
	lowest := sorted[0]
	highest := sorted[len(sorted)-1]
	if lowest == highest {
		return strconv.Itoa(lowest)
	}
	return fmt.Sprintf("%d to %d", lowest, highest)
}
