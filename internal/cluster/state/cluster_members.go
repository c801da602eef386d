package state

import (
	"slices"

	"kstate/model"
)

// members holds the brokers involved in a partition, namely its assigned replicas and the leader
// and ISR from its state znode.
type members struct {
	replicas, isr []int32
	leader        int32 // model.NoLeader if there is none
}

// membersOf returns the brokers involved in p. The result is empty if p is nil or has no assignment.
func membersOf(p *model.Partition) members {
	if p == nil || p.Assignment == nil {
		return members{leader: model.NoLeader}
	}
	m := members{replicas: p.Assignment.Replicas, leader: p.Leader()}
	if p.Leadership != nil {
		m.isr = p.Leadership.ISR
	}
	return m
}

func (m members) leads(id int32) bool { return m.leader == id && id != model.NoLeader }

func (m members) hosts(id int32) bool { return slices.Contains(m.replicas, id) }

func (m members) involves(id int32) bool { return m.leads(id) || m.hosts(id) }
