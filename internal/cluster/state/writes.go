package state

import (
	"fmt"
	"slices"

	"kstate/internal/config"
	"kstate/model"
)

// Obstacle is what keeps a partition from taking a write with acks=all.
type Obstacle uint8

// The obstacles. Of several, the first counts.
const (
	NoObstacle Obstacle = iota
	Leaderless
	TooFewInSync   // for min.insync.replicas
	LeaderRefuses  // it has said so, whatever ZooKeeper shows
	FollowerStalls // it counts as in sync, and is down or does not fetch, so that producers wait
)

// Writable is the answer to whether a partition takes a write with acks=all.
type Writable struct {
	Verdict  Verdict
	Obstacle Obstacle // if it does not
	// Missing is set if only min.insync.replicas leaves that undecided. The partition then takes writes if the setting
	// is at most the size of its ISR.
	Missing *MissingFacts
}

// TakesWrites judges a partition of a view: that of the cluster, or of a copy of it.
// Kafka: Partition.appendRecordsToLeader, Partition.checkEnoughReplicasReachOffset.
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

// TakesWritesWith is TakesWrites if only these replicas were in sync, of which there is at least one.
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

// writeFaults are the obstacles that only the brokers show.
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

// EnoughInSync is the assumption that this many in-sync replicas are enough.
func EnoughInSync(n int, missing *MissingFacts) Assumption {
	if n == 1 {
		return Assumption{config.MinISR, "1", missing}
	}
	return Assumption{config.MinISR, fmt.Sprint("at most ", n), missing}
}
