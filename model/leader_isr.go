package model

import (
	"fmt"
	"slices"
	"strings"
)

// Sentinel values that Kafka uses for leader IDs and leader epochs.
// Kafka: LeaderAndIsr (constants).
const (
	NoLeader           int32 = -1 // the partition has no leader
	LeaderDuringDelete int32 = -2 // in UpdateMetadata, the topic is being deleted
	NoEpoch            int32 = -1 // in StopReplica, the leader epoch is unknown
	EpochDuringDelete  int32 = -2 // in StopReplica, the topic is being deleted
)

// RecoveryState indicates whether a partition's leader is still recovering from an unclean election.
// Kafka: LeaderRecoveryState.
type RecoveryState int8

const (
	Recovered  RecoveryState = 0
	Recovering RecoveryState = 1
)

// String returns "RECOVERED" or "RECOVERING".
func (r RecoveryState) String() string {
	if r == Recovering {
		return "RECOVERING"
	}
	return "RECOVERED"
}

// LeaderAndIsr holds a partition's leader and ISR. PartitionEpoch is the data version of the
// partition's state znode and is not part of the znode's JSON.
// Kafka: org.apache.kafka.metadata.LeaderAndIsr.
type LeaderAndIsr struct {
	Leader         int32
	LeaderEpoch    int32
	ISR            []int32
	Recovery       RecoveryState
	PartitionEpoch int32
}

// NewLeader returns a copy of l with the given leader and the next leader epoch.
// Kafka: LeaderAndIsr.newLeader.
func (l LeaderAndIsr) NewLeader(leader int32) LeaderAndIsr {
	return l.NewLeaderAndIsr(leader, l.ISR)
}

// NewLeaderAndIsr returns a copy of l with the given leader and ISR and the next leader epoch.
// Kafka: LeaderAndIsr.newLeaderAndIsr.
func (l LeaderAndIsr) NewLeaderAndIsr(leader int32, isr []int32) LeaderAndIsr {
	l.Leader = leader
	l.ISR = isr
	l.LeaderEpoch++
	return l
}

// NewRecoveringLeaderAndIsr is like NewLeaderAndIsr, but also marks the partition as recovering.
// Kafka: LeaderAndIsr.newRecoveringLeaderAndIsr.
func (l LeaderAndIsr) NewRecoveringLeaderAndIsr(leader int32, isr []int32) LeaderAndIsr {
	l = l.NewLeaderAndIsr(leader, isr)
	l.Recovery = Recovering
	return l
}

// NewEpoch returns a copy of l with the leader epoch incremented.
// Kafka: LeaderAndIsr.newEpoch.
func (l LeaderAndIsr) NewEpoch() LeaderAndIsr { return l.NewLeaderAndIsr(l.Leader, l.ISR) }

// WithPartitionEpoch returns a copy of l with the partition epoch set to v.
func (l LeaderAndIsr) WithPartitionEpoch(v int32) LeaderAndIsr {
	l.PartitionEpoch = v
	return l
}

// DuringDelete returns the LeaderAndIsr that the controller sends in metadata for a partition whose
// topic is being deleted.
// Kafka: LeaderAndIsr.duringDelete.
func DuringDelete(isr []int32) LeaderAndIsr {
	return LeaderAndIsr{Leader: LeaderDuringDelete, ISR: isr}
}

// WithoutBrokers returns a copy of l with the given brokers removed from the ISR one by one. It
// never removes the last ISR member. If it removes the leader, the Leader field becomes NoLeader.
// The epochs are unchanged.
func (l LeaderAndIsr) WithoutBrokers(gone []int32) LeaderAndIsr {
	for _, id := range gone {
		if len(l.ISR) < 2 || !slices.Contains(l.ISR, id) {
			continue
		}
		l.ISR = Without(l.ISR, []int32{id})
		if l.Leader == id {
			l.Leader = NoLeader
		}
	}
	return l
}

// Equal reports whether l and o have equal fields, including the order of the ISR.
func (l LeaderAndIsr) Equal(o LeaderAndIsr) bool {
	return l.Leader == o.Leader &&
		l.LeaderEpoch == o.LeaderEpoch &&
		l.Recovery == o.Recovery &&
		l.PartitionEpoch == o.PartitionEpoch &&
		slices.Equal(l.ISR, o.ISR)
}

// LeaderIsrAndControllerEpoch is a LeaderAndIsr together with the epoch of the controller that last
// wrote or confirmed it.
// Kafka: kafka.controller.LeaderIsrAndControllerEpoch.
type LeaderIsrAndControllerEpoch struct {
	LeaderAndIsr
	ControllerEpoch int32
}

// String formats the fields in the same order as Kafka's logs.
func (l LeaderIsrAndControllerEpoch) String() string {
	return fmt.Sprintf("(Leader:%d,ISR:%s,LeaderRecoveryState:%s,LeaderEpoch:%d,ZkVersion:%d,ControllerEpoch:%d)",
		l.Leader, JoinIDs(l.ISR), l.Recovery, l.LeaderEpoch, l.PartitionEpoch, l.ControllerEpoch)
}

// A ReplicaAssignment lists a partition's replicas in order. During a reassignment, Adding and
// Removing list the replicas being added and removed, and Replicas includes both.
// Kafka: kafka.controller.ReplicaAssignment.
type ReplicaAssignment struct {
	Replicas []int32
	Adding   []int32
	Removing []int32
}

// IsBeingReassigned reports whether any replicas are being added or removed.
func (a ReplicaAssignment) IsBeingReassigned() bool { return len(a.Adding) > 0 || len(a.Removing) > 0 }

// Origin returns the replicas from before the reassignment, that is, Replicas minus Adding.
func (a ReplicaAssignment) Origin() []int32 { return Diff(a.Replicas, a.Adding) }

// Target returns the replicas that will remain after the reassignment, that is, Replicas minus Removing.
func (a ReplicaAssignment) Target() []int32 { return Diff(a.Replicas, a.Removing) }

// ReassignTo returns the assignment that starts a reassignment to the given replicas. It lists the
// target replicas first, followed by the remaining original replicas.
// Kafka: ReplicaAssignment.reassignTo.
func (a ReplicaAssignment) ReassignTo(target []int32) ReplicaAssignment {
	origin := a.Origin()
	full := Distinct(slices.Concat(target, origin))
	return ReplicaAssignment{Replicas: full, Adding: Diff(full, origin), Removing: Diff(full, target)}
}

// RemoveReplica returns a copy of a with broker removed from all three lists.
// Kafka: ReplicaAssignment.removeReplica.
func (a ReplicaAssignment) RemoveReplica(broker int32) ReplicaAssignment {
	removed := []int32{broker}
	return ReplicaAssignment{
		Replicas: Without(a.Replicas, removed),
		Adding:   Without(a.Adding, removed),
		Removing: Without(a.Removing, removed),
	}
}

// Equal reports whether a and o have the same three lists, each in the same order.
func (a ReplicaAssignment) Equal(o ReplicaAssignment) bool {
	return slices.Equal(a.Replicas, o.Replicas) &&
		slices.Equal(a.Adding, o.Adding) &&
		slices.Equal(a.Removing, o.Removing)
}

// Without returns the first list with every occurrence of the IDs in the second list removed. It
// preserves the order. The result is always a copy, because partitions share their replica lists
// and modifying one would affect them all.
func Without(list, gone []int32) []int32 {
	return slices.DeleteFunc(slices.Clone(list), func(id int32) bool { return slices.Contains(gone, id) })
}

// Diff returns a copy of the first list, removing one occurrence of an ID for each time it appears
// in the second list. For example, the Diff of [1 2 1] and [1] is [2 1]. This matches Scala's
// Seq.diff, which Kafka uses on replica lists.
func Diff(list, gone []int32) []int32 {
	if len(gone) == 0 {
		return slices.Clone(list)
	}

	unmatched := slices.Clone(gone)
	out := make([]int32, 0, len(list))
	for _, id := range list {
		if i := slices.Index(unmatched, id); i >= 0 {
			unmatched = slices.Delete(unmatched, i, i+1)
		} else {
			out = append(out, id)
		}
	}
	return out
}

// Distinct returns the IDs in list without duplicates, in order of first appearance.
func Distinct(list []int32) []int32 {
	var out []int32
	for _, id := range list {
		if !slices.Contains(out, id) {
			out = append(out, id)
		}
	}
	return out
}

// SortedUnion returns the values that are in a or b, sorted and without duplicates.
func SortedUnion[T int32 | string](a, b []T) []T {
	all := slices.Concat(a, b)
	slices.Sort(all)
	return slices.Compact(all)
}

// Repeats reports whether list contains any ID more than once.
func Repeats(list []int32) bool {
	// For a short list, comparing all pairs is cheaper than making a copy.
	const shortList = 16
	if len(list) > shortList {
		return len(Distinct(list)) != len(list)
	}

	for i, id := range list {
		if slices.Contains(list[:i], id) {
			return true
		}
	}
	return false
}

// An Endpoint is one of a broker's advertised addresses.
type Endpoint struct {
	Listener string // listener name, as used in listener.security.protocol.map
	Protocol string // PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL
	Host     string
	Port     int32
}

// String returns the endpoint as LISTENER://host:port, the form used in broker znodes.
func (e Endpoint) String() string {
	host := e.Host
	if strings.Contains(host, ":") { // an IPv6 address
		host = "[" + host + "]"
	}
	return fmt.Sprintf("%s://%s:%d", e.Listener, host, e.Port)
}

// A VersionRange is the range of versions that a broker supports for a feature.
type VersionRange struct{ Min, Max int16 }

// A Broker describes a broker that is registered in ZooKeeper. Epoch is the czxid of its
// registration znode.
type Broker struct {
	ID        int32
	Epoch     int64
	Endpoints []Endpoint
	Rack      string // empty if the broker has no rack
	Features  map[string]VersionRange
}

// CommonListener returns the listener name shared by the most brokers, as a guess at the
// inter-broker listener. It returns "PLAINTEXT" if the brokers have no endpoints.
func CommonListener(brokers []Broker) string {
	best := "PLAINTEXT"
	count := map[string]int{}
	for i := range brokers {
		for _, e := range brokers[i].Endpoints {
			count[e.Listener]++
			if count[e.Listener] > count[best] {
				best = e.Listener
			}
		}
	}
	return best
}

// BrokerIDs returns the IDs of the given brokers, in the same order.
func BrokerIDs(brokers []Broker) []int32 {
	ids := make([]int32, len(brokers))
	for i := range brokers {
		ids[i] = brokers[i].ID
	}
	return ids
}

// Endpoint returns the broker's endpoint for the named listener and reports whether there is one.
func (b *Broker) Endpoint(listener string) (Endpoint, bool) {
	for _, e := range b.Endpoints {
		if e.Listener == listener {
			return e, true
		}
	}
	return Endpoint{}, false
}
