package model

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// Place returns replica lists for n consecutive partitions, with the given replication factor and
// first partition number. It assigns leaders round-robin, and the start argument sets their offset
// in the broker list. The shift argument sets the followers' offset from their leader, which grows
// by one after each pass over the brokers. If the brokers have racks, every rack gets one replica
// of a partition before any rack gets a second.
//
// Place returns nil if the replication factor is less than 1 or exceeds the number of brokers. It
// also returns nil if only some of the brokers have a rack.
// Kafka: AdminUtils.assignReplicasToBrokers.
func Place(brokers []Broker, n, factor, first, start, shift int) [][]int32 {
	if factor < 1 || factor > len(brokers) {
		return nil
	}
	racks := map[int32]string{}
	withRack := 0
	for _, b := range brokers {
		racks[b.ID] = b.Rack
		if b.Rack != "" {
			withRack++
		}
	}
	switch withRack {
	case 0:
		return placePlain(BrokerIDs(brokers), n, factor, first, start, shift)
	case len(brokers):
		return placeByRack(alternate(brokers), racks, n, factor, first, start, shift)
	}
	return nil
}

func placePlain(ids []int32, n, factor, first, start, shift int) [][]int32 {
	var out [][]int32
	for p := first; p < first+n; p++ {
		if p > 0 && p%len(ids) == 0 {
			shift++
		}
		leader := (p + start) % len(ids)
		replicas := []int32{ids[leader]}
		for j := range factor - 1 {
			replicas = append(replicas, ids[follower(leader, shift, j, len(ids))])
		}
		out = append(out, replicas)
	}
	return out
}

// follower is the index of the broker that gets the j-th follower.
// Kafka: AdminUtils.replicaIndex.
func follower(leader, shift, j, brokers int) int {
	return (leader + 1 + (shift+j)%(brokers-1)) % brokers
}

// alternate sorts brokers so that neighbours are on different racks.
// Kafka: AdminUtils.getRackAlternatedBrokerList.
func alternate(brokers []Broker) []int32 {
	byRack := map[string][]int32{}
	for _, b := range brokers {
		byRack[b.Rack] = append(byRack[b.Rack], b.ID)
	}
	racks := slices.Sorted(maps.Keys(byRack))
	for _, r := range racks {
		slices.Sort(byRack[r])
	}
	var out []int32
	for i := 0; len(out) < len(brokers); i++ {
		r := racks[i%len(racks)]
		if left := byRack[r]; len(left) > 0 {
			out, byRack[r] = append(out, left[0]), left[1:]
		}
	}
	return out
}

func placeByRack(ids []int32, racks map[int32]string, n, factor, first, start, shift int) [][]int32 {
	rackCount := len(inverse(racks))
	var out [][]int32
	for p := first; p < first+n; p++ {
		if p > 0 && p%len(ids) == 0 {
			shift++
		}
		leader := (p + start) % len(ids)
		replicas := []int32{ids[leader]}
		usedRacks := map[string]bool{racks[ids[leader]]: true}
		for k := 0; len(replicas) < factor; k++ {
			b := ids[follower(leader, shift*rackCount, k, len(ids))]
			if usedRacks[racks[b]] && len(usedRacks) < rackCount || slices.Contains(replicas, b) {
				continue
			}
			replicas = append(replicas, b)
			usedRacks[racks[b]] = true
		}
		out = append(out, replicas)
	}
	return out
}

func inverse(racks map[int32]string) map[string]bool {
	out := map[string]bool{}
	for _, r := range racks {
		out[r] = true
	}
	return out
}

// Balance returns lines of text that describe how evenly the given replica lists are spread. The
// first line gives the number of leaders and replicas per broker. If there are several racks, a
// second line gives the number of racks per partition.
func Balance(lists [][]int32, brokers []Broker) []string {
	leads, hosts, racks := map[int32]int{}, map[int32]int{}, map[int32]string{}
	for _, b := range brokers {
		leads[b.ID], hosts[b.ID], racks[b.ID] = 0, 0, b.Rack
	}
	spread := map[int32]int{}
	for i, replicas := range lists {
		own := map[string]bool{}
		for k, id := range replicas {
			leads[id] += 1 - min(k, 1)
			hosts[id]++
			own[racks[id]] = true
		}
		spread[int32(i)] = len(own)
	}
	between := func(counts map[int32]int) string {
		sorted := slices.Sorted(maps.Values(counts))
		if len(sorted) == 0 {
			return "0"
		}
		return strings.Join(slices.Compact([]string{strconv.Itoa(sorted[0]), strconv.Itoa(sorted[len(sorted)-1])}), " to ")
	}
	out := []string{"leaders per broker: " + between(leads) + "; replicas: " + between(hosts)}
	if n := len(inverse(racks)); n > 1 {
		out = append(out, fmt.Sprintf("racks per partition: %s of %d", between(spread), n))
	}
	return out
}
