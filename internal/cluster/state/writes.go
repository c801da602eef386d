package state

import (
	"fmt"
	"slices"

	"kstate/internal/config"
	"kstate/model"
)

// An Obstacle is a reason why a partition can't accept acks=all writes.
type Obstacle uint8

// The obstacles. Of several, the first counts.
const (
	NoObstacle Obstacle = iota
	Leaderless
	TooFewInSync   // for min.insync.replicas
	LeaderRefuses  // it has said so, whatever ZooKeeper shows
	FollowerStalls // it counts as in sync, and is down or does not fetch, so that producers wait
)

// Writable describes whether a partition can accept acks=all writes.
type Writable struct {
	Verdict  Verdict
	Obstacle Obstacle // if it does not
	// Missing is set if only min.insync.replicas leaves that undecided. The partition then takes writes if the setting
	// is at most the size of its ISR.
	Missing *MissingFacts
}

// TakesWrites determines whether partition p can accept acks=all writes. v may be the cluster's own
// view or that of a simulation based on it. Kafka: Partition.appendRecordsToLeader,
// Partition.checkEnoughReplicasReachOffset.
func (m *MinISR) TakesWrites(v *model.View, tp model.TopicPartition, p *model.Partition) Writable {
	if p.IsUnknown() || p.IsUnseen() {
		return Writable{Verdict: Undecided}
	}
	if obstacle := m.obstacle(v, tp, p); obstacle != NoObstacle {
		return Writable{Verdict: No, Obstacle: obstacle}
	}
	// A topic with several replicas that needs more than it has would never have worked.
	atRisk := p.IsUnderReplicated() || len(p.ISR()) == 1 && !m.settings.cluster.Release().Has(model.IBP_3_7_IV0)
	if missing := m.find(tp.Topic, p.Leader()).missing; missing != nil && atRisk {
		return Writable{Verdict: Undecided, Missing: missing}
	}
	return Writable{Verdict: Yes}
}

// TakesWritesWith is like TakesWrites but assumes that only the replicas in isr are in sync. isr
// must not be empty.
func (m *MinISR) TakesWritesWith(v *model.View, tp model.TopicPartition, isr []int32) Writable {
	p := *v.Partition(tp)
	leader := p.Leader()
	if !slices.Contains(isr, leader) {
		leader = isr[0]
	}
	p.State = model.OnlinePartition
	p.Leadership = &model.LeaderIsrAndControllerEpoch{LeaderAndIsr: model.LeaderAndIsr{Leader: leader, ISR: isr}}
	return m.TakesWrites(v, tp, &p)
}

func (m *MinISR) obstacle(v *model.View, tp model.TopicPartition, p *model.Partition) Obstacle {
	switch {
	case !p.IsOnline():
		return Leaderless
	case len(p.ISR()) < m.Effective(tp.Topic, p):
		return TooFewInSync
	}
	if fault, seen := m.faults[Observed{tp.Topic, tp.Partition, p.Leadership.PartitionEpoch}]; seen {
		return fault
	}
	if v.ShowsWhoIsDown() && slices.ContainsFunc(p.ISR(), func(id int32) bool { return !v.IsLiveOrShuttingDown(id) }) {
		return FollowerStalls
	}
	return NoObstacle
}

// writeFaults returns the obstacles to writes that are visible only in the brokers' responses.
func (s *Cluster) writeFaults() map[Observed]Obstacle {
	faults := map[Observed]Obstacle{}
	for _, id := range s.answers.IDs() {
		if b := s.Answer(id); b != nil {
			for i := range b.Stalls {
				faults[b.Stalls[i].Observed] = FollowerStalls
			}
			for _, refusal := range b.Refusals {
				faults[refusal.Observed] = LeaderRefuses
			}
		}
	}
	return faults
}

// EnoughInSync returns the assumption that min.insync.replicas is at most n.
func EnoughInSync(n int, missing *MissingFacts) Assumption {
	if n == 1 {
		return Assumption{config.MinISR, "1", missing}
	}
	return Assumption{config.MinISR, fmt.Sprint("at most ", n), missing}
}
