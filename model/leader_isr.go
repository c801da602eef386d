package model

import (
	"fmt"
	"slices"
	"strings"
)

// Special values that Kafka uses in leadership records.
// Kafka: LeaderAndIsr (constants).
const (
	NoLeader           int32 = -1 // there is no leader
	LeaderDuringDelete int32 = -2 // metadata: the topic is being deleted
	NoEpoch            int32 = -1 // StopReplica: the leader epoch is not known
	EpochDuringDelete  int32 = -2 // StopReplica: the topic is being deleted
)

// RecoveryState tells whether the leader still has to recover from an unclean
// election. Kafka: LeaderRecoveryState.
type RecoveryState int8

const (
	Recovered  RecoveryState = 0
	Recovering RecoveryState = 1
)

// String is RECOVERED or RECOVERING.
func (r RecoveryState) String() string {
	if r == Recovering {
		return "RECOVERING"
	}
	return "RECOVERED"
}

// LeaderAndIsr is the leader and the ISR of one partition. PartitionEpoch is the data
// version of the state znode, and not in its JSON. Kafka:
// org.apache.kafka.metadata.LeaderAndIsr.
type LeaderAndIsr struct {
	Leader         int32
	LeaderEpoch    int32
	ISR            []int32
	Recovery       RecoveryState
	PartitionEpoch int32
}

// NewLeader sets the leader and raises the leader epoch.
// Kafka: LeaderAndIsr.newLeader.
func (l LeaderAndIsr) NewLeader(leader int32) LeaderAndIsr {
	return l.NewLeaderAndIsr(leader, l.ISR)
}

// NewLeaderAndIsr sets leader and ISR and raises the leader epoch.
// Kafka: LeaderAndIsr.newLeaderAndIsr.
func (l LeaderAndIsr) NewLeaderAndIsr(leader int32, isr []int32) LeaderAndIsr {
	l.Leader, l.ISR = leader, isr
	l.LeaderEpoch++
	return l
}

// NewRecoveringLeaderAndIsr also marks the partition as recovering.
// Kafka: LeaderAndIsr.newRecoveringLeaderAndIsr.
func (l LeaderAndIsr) NewRecoveringLeaderAndIsr(leader int32, isr []int32) LeaderAndIsr {
	l = l.NewLeaderAndIsr(leader, isr)
	l.Recovery = Recovering
	return l
}

// NewEpoch raises the leader epoch only.
// Kafka: LeaderAndIsr.newEpoch.
func (l LeaderAndIsr) NewEpoch() LeaderAndIsr { return l.NewLeaderAndIsr(l.Leader, l.ISR) }

// WithPartitionEpoch sets the partition epoch.
func (l LeaderAndIsr) WithPartitionEpoch(v int32) LeaderAndIsr {
	l.PartitionEpoch = v
	return l
}

// DuringDelete is what brokers' metadata has for a partition whose topic is being deleted.
// Kafka: LeaderAndIsr.duringDelete.
func DuringDelete(isr []int32) LeaderAndIsr {
	return LeaderAndIsr{Leader: LeaderDuringDelete, ISR: isr}
}

// Equal compares all fields; the order of the ISR counts.
func (l LeaderAndIsr) Equal(o LeaderAndIsr) bool {
	return l.Leader == o.Leader && l.LeaderEpoch == o.LeaderEpoch && l.Recovery == o.Recovery &&
		l.PartitionEpoch == o.PartitionEpoch && slices.Equal(l.ISR, o.ISR)
}

// LeaderIsrAndControllerEpoch has also the epoch of the controller that last wrote or
// confirmed it.
// Kafka: kafka.controller.LeaderIsrAndControllerEpoch.
type LeaderIsrAndControllerEpoch struct {
	LeaderAndIsr
	ControllerEpoch int32
}

// String has the fields in the order of Kafka's log.
func (l LeaderIsrAndControllerEpoch) String() string {
	return fmt.Sprintf("(Leader:%d,ISR:%s,LeaderRecoveryState:%s,LeaderEpoch:%d,ZkVersion:%d,ControllerEpoch:%d)",
		l.Leader, JoinIDs(l.ISR), l.Recovery, l.LeaderEpoch, l.PartitionEpoch, l.ControllerEpoch)
}

// ReplicaAssignment are the replicas of a partition in their order, also those that are
// being added or removed, and the two lists of a running reassignment. Kafka:
// kafka.controller.ReplicaAssignment.
type ReplicaAssignment struct {
	Replicas []int32
	Adding   []int32
	Removing []int32
}

// IsBeingReassigned: replicas are being added or removed.
func (a ReplicaAssignment) IsBeingReassigned() bool { return len(a.Adding) > 0 || len(a.Removing) > 0 }

// Origin is the replica list before the reassignment: Replicas minus Adding.
func (a ReplicaAssignment) Origin() []int32 { return Diff(a.Replicas, a.Adding) }

// Target is the replica list after the reassignment: Replicas minus Removing.
func (a ReplicaAssignment) Target() []int32 { return Diff(a.Replicas, a.Removing) }

// ReassignTo is the assignment with which a reassignment begins: the new replicas, then
// the old ones that are not among them. Kafka: ReplicaAssignment.reassignTo.
func (a ReplicaAssignment) ReassignTo(target []int32) ReplicaAssignment {
	origin := a.Origin()
	full := Distinct(slices.Concat(target, origin))
	return ReplicaAssignment{Replicas: full, Adding: Diff(full, origin), Removing: Diff(full, target)}
}

// RemoveReplica removes a broker from all three lists.
// Kafka: ReplicaAssignment.removeReplica.
func (a ReplicaAssignment) RemoveReplica(broker int32) ReplicaAssignment {
	gone := []int32{broker}
	return ReplicaAssignment{Replicas: Without(a.Replicas, gone), Adding: Without(a.Adding, gone), Removing: Without(a.Removing, gone)}
}

// Equal compares the three lists in order.
func (a ReplicaAssignment) Equal(o ReplicaAssignment) bool {
	return slices.Equal(a.Replicas, o.Replicas) && slices.Equal(a.Adding, o.Adding) && slices.Equal(a.Removing, o.Removing)
}

// Without returns the ids of list that are not in gone, in order. The result is always a copy:
// partitions share their replica lists, so a caller that changed one would change them all.
func Without(list, gone []int32) []int32 {
	return slices.DeleteFunc(slices.Clone(list), func(id int32) bool { return slices.Contains(gone, id) })
}

// Diff removes each id of gone from list once: an id that is twice in list and once in
// gone stays once. Kafka uses Scala's Seq.diff on replica lists, which does that. The result is a copy.
func Diff(list, gone []int32) []int32 {
	if len(gone) == 0 {
		return slices.Clone(list)
	}
	left := slices.Clone(gone)
	out := make([]int32, 0, len(list))
	for _, id := range list {
		if i := slices.Index(left, id); i >= 0 {
			left = slices.Delete(left, i, i+1)
		} else {
			out = append(out, id)
		}
	}
	return out
}

// Distinct returns the ids without repetitions, in their order.
func Distinct(list []int32) []int32 {
	var out []int32
	for _, id := range list {
		if !slices.Contains(out, id) {
			out = append(out, id)
		}
	}
	return out
}

// Repeats tells whether an id is there more than once.
func Repeats(list []int32) bool {
	const few = 16 // for so many, comparing all pairs is cheaper than a copy
	if len(list) > few {
		return len(Distinct(list)) != len(list)
	}
	for i, id := range list {
		if slices.Contains(list[:i], id) {
			return true
		}
	}
	return false
}

// Endpoint is one advertised address of a broker.
type Endpoint struct {
	Listener string // listener name, the key of listener.security.protocol.map
	Protocol string // PLAINTEXT, SSL, SASL_PLAINTEXT, SASL_SSL
	Host     string
	Port     int32
}

// String is LISTENER://host:port, as in the broker znode.
func (e Endpoint) String() string {
	host := e.Host
	if strings.Contains(host, ":") {
		host = "[" + host + "]"
	}
	return fmt.Sprintf("%s://%s:%d", e.Listener, host, e.Port)
}

// VersionRange is the range of a feature that a broker supports.
type VersionRange struct{ Min, Max int16 }

// Broker is a registered broker. Epoch is the czxid of its znode.
type Broker struct {
	ID        int32
	Epoch     int64
	Endpoints []Endpoint
	Rack      string // empty if none
	Features  map[string]VersionRange
}

// CommonListener is the name of a listener that most brokers have, PLAINTEXT if in doubt. The
// inter-broker listener is usually among those.
func CommonListener(brokers []Broker) string {
	best, count := "PLAINTEXT", map[string]int{}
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

// BrokerIDs are the ids of brokers, in their order.
func BrokerIDs(brokers []Broker) []int32 {
	ids := make([]int32, len(brokers))
	for i := range brokers {
		ids[i] = brokers[i].ID
	}
	return ids
}

// Endpoint finds the endpoint for a listener.
func (b *Broker) Endpoint(listener string) (Endpoint, bool) {
	for _, e := range b.Endpoints {
		if e.Listener == listener {
			return e, true
		}
	}
	return Endpoint{}, false
}
