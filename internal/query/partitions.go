package query

import (
	"strings"

	"kstate/model"
	"kstate/model/finding"
)

// A Partition is the row type for queries on partitions. The partition must have a replica assignment.
type Partition struct {
	*model.Partition
	Name     model.TopicPartition
	Deleting bool               // its topic is to be deleted
	MinISR   *model.MinISR      // the cluster's min.insync.replicas settings; nil if they are unknown
	Found    *finding.Attention // the findings, with the partition's verdict; set only in the dashboard
}

// spareReplicas returns by how many replicas the ISR exceeds min.insync.replicas, which may be a
// negative number. ok is false if the setting is unknown, or the partition takes no writes anyway.
func (p Partition) spareReplicas() (n int, ok bool) {
	if !p.takesWrites() {
		return 0, false
	}
	minISR := p.MinISR.Of(p.Name.Topic, p.Partition) // 0 if it is unknown
	return len(p.ISR()) - minISR, minISR > 0
}

func (p Partition) takesWrites() bool { return p.IsOnline() && !p.Deleting }

func (p Partition) isUnderMinISR() bool {
	spare, ok := p.spareReplicas()
	return ok && spare < 0
}

func (p Partition) isAtMinISR() bool {
	spare, ok := p.spareReplicas()
	return ok && spare == 0
}

// minISRUnknown is the Field.Unknown function of the flags that depend on min.insync.replicas.
func (p Partition) minISRUnknown() string {
	if _, ok := p.spareReplicas(); ok || !p.takesWrites() {
		return ""
	}
	return "min.insync.replicas is unknown; pass --properties"
}

// StateName returns the partition's state without the "Partition" suffix, such as "Online". It
// returns "unreadable" or "unknown" if the state is unavailable.
func (p Partition) StateName() string {
	switch {
	case p.Unreadable != "":
		return "unreadable"
	case p.IsUnknown():
		return "unknown"
	}
	return strings.TrimSuffix(p.State.String(), "Partition")
}

func (p Partition) replicas() []int32 { return p.Assignment.Replicas }

// epoch returns the leader epoch, or -1 if the partition has no leader and ISR.
func (p Partition) epoch() int {
	if p.Leadership == nil {
		return -1
	}
	return int(p.Leadership.LeaderEpoch)
}

// Partitions are the fields of partitions. The flags agree with model.Health.
var Partitions = Fields[Partition]{
	{Name: "name", About: "such as orders-0",
		Text: func(p Partition) string { return p.Name.String() }},

	{Name: "offline", About: "not serving and not being deleted",
		Flag: func(p Partition) bool { return p.IsOffline() && !p.Deleting }},
	{Name: "under-replicated", About: "not all replicas are in sync",
		Flag: func(p Partition) bool { return p.IsUnderReplicated() && !p.Deleting }},
	{Name: "under-min-isr", About: "online, with fewer in-sync replicas than min.insync.replicas",
		Flag: Partition.isUnderMinISR, Unknown: Partition.minISRUnknown},
	{Name: "at-min-isr", About: "online, with exactly min.insync.replicas in sync",
		Flag: Partition.isAtMinISR, Unknown: Partition.minISRUnknown},
	{Name: "not-preferred", About: "the leader is not the first replica",
		Flag: func(p Partition) bool { return p.IsNotPreferred() && !p.Deleting }},
	{Name: "online", About: "serving producers and consumers", Flag: Partition.IsOnline},
	{Name: "reassigning", About: "being reassigned", Flag: func(p Partition) bool { return p.Reassigning }},
	{Name: "deleting", About: "its topic is being deleted", Flag: func(p Partition) bool { return p.Deleting }},

	{Name: "topic", About: "topic name", Text: func(p Partition) string { return p.Name.Topic }},
	{Name: "partition", About: "partition number", Number: func(p Partition) int { return int(p.Name.Partition) }},
	{Name: "state", About: "New, Online, Offline or NonExistent", Text: Partition.StateName,
		Values: []string{"New", "Online", "Offline", "NonExistent", "unreadable", "unknown"}},
	{Name: "leader", About: "leader id, or -1", Number: func(p Partition) int { return int(p.Leader()) }},
	{Name: "epoch", About: "leader epoch", Number: Partition.epoch},

	{Name: "isr", About: "in-sync replicas", Brokers: Partition.ISR},
	{Name: "replicas", About: "all replicas", Brokers: Partition.replicas},
	{Name: "broker", About: "any one replica (= and : are equivalent)", Brokers: Partition.replicas, One: true},
}
