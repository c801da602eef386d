package state

import (
	"fmt"
	"slices"

	"kstate/internal/config"
	"kstate/model"
)

// An Obstacle is a reason why a partition can't accept acks=all writes.
type Obstacle uint8

// The obstacles. If several apply to a partition, the first one in this list is reported.
const (
	NoObstacle     Obstacle = iota
	Leaderless              // the partition is not online
	TooFewInSync            // the ISR is smaller than min.insync.replicas
	LeaderRefuses           // the leader has rejected a request, whatever ZooKeeper shows
	FollowerStalls          // a follower in the ISR is down or doesn't fetch, so producers have to wait
)

// Writable describes whether a partition can accept acks=all writes.
type Writable struct {
	Verdict  Verdict
	Obstacle Obstacle // set if Verdict is No

	// Missing is set if Verdict is Undecided only because min.insync.replicas is unknown. The
	// partition then accepts writes if that setting is at most the size of its ISR.
	Missing *MissingFacts
}

// TakesWrites determines whether partition p can accept acks=all writes. v may be the cluster's own
// view or that of a simulation based on it. Kafka: Partition.appendRecordsToLeader,
// Partition.checkEnoughReplicasReachOffset.
func (m *MinISR) TakesWrites(v *model.View, tp model.TopicPartition, p *model.Partition) Writable {
	if p.IsUnknown() || p.ReadFailed() {
		return Writable{Verdict: Undecided}
	}

	// The brokers' reports no longer hold in a simulation in which one of them has registered.
	if m.settings.cluster.MayBeServedWithoutZooKeeper(tp) && len(v.Brokers()) == 0 {
		return Writable{Verdict: Undecided}
	}
	if obstacle := m.obstacle(v, tp, p); obstacle != NoObstacle {
		return Writable{Verdict: No, Obstacle: obstacle}
	}

	// An uncertain min.insync.replicas matters if replicas are out of sync. With a full ISR of several
	// replicas, assume that it is met, because the topic would otherwise never have worked. A single
	// replica is certainly enough only from Kafka 3.7 on, which caps the setting at the replica count.
	atRisk := p.IsUnderReplicated() ||
		(len(p.ISR()) == 1 && !m.settings.cluster.Releases().Has(model.IBP_3_7_IV0))
	if missing := m.find(tp.Topic, p.Leader()).missing; missing != nil && atRisk {
		return Writable{Verdict: Undecided, Missing: missing}
	}
	return Writable{Verdict: Yes}
}

// TakesWritesWith is like TakesWrites but assumes that only the replicas in isr are in sync. isr
// must not be empty. It ignores reported stalls and errors, because they concern the present ISR.
func (m *MinISR) TakesWritesWith(v *model.View, tp model.TopicPartition, isr []int32) Writable {
	p := *v.Partition(tp) // a copy, so that v is not changed
	leader := p.Leader()
	if !slices.Contains(isr, leader) {
		leader = isr[0]
	}

	p.State = model.OnlinePartition
	assumed := model.LeaderAndIsr{Leader: leader, ISR: isr, PartitionEpoch: Unknown} // a version that no report has
	p.Leadership = &model.LeaderIsrAndControllerEpoch{LeaderAndIsr: assumed}
	return m.TakesWrites(v, tp, &p)
}

// obstacle returns the first known obstacle to acks=all writes to p, or NoObstacle.
func (m *MinISR) obstacle(v *model.View, tp model.TopicPartition, p *model.Partition) Obstacle {
	switch {
	case !p.IsOnline():
		return Leaderless
	case len(p.ISR()) < m.Effective(tp.Topic, p):
		return TooFewInSync
	}

	// A broker's report counts only for the version of the state znode that was current at the time.
	current := Observed{Topic: tp.Topic, Partition: tp.Partition, Version: p.Leadership.PartitionEpoch}
	if fault, reported := m.faults[current]; reported {
		return fault
	}

	isDown := func(id int32) bool { return !v.IsLiveOrShuttingDown(id) }
	if v.ShowsWhoIsDown() && slices.ContainsFunc(p.ISR(), isDown) {
		return FollowerStalls
	}
	return NoObstacle
}

// writeFaults returns the obstacles to writes that are visible only in the brokers' responses.
func (s *Cluster) writeFaults() map[Observed]Obstacle {
	faults := map[Observed]Obstacle{}
	for _, id := range s.answers.IDs() {
		answer := s.Answer(id)
		if answer == nil {
			continue
		}
		for i := range answer.Stalls {
			faults[answer.Stalls[i].Observed] = FollowerStalls
		}
		for _, refusal := range answer.Refusals {
			faults[refusal.Observed] = LeaderRefuses
		}
	}
	return faults
}

// EnoughInSync returns the assumption that min.insync.replicas is at most n.
func EnoughInSync(n int, missing *MissingFacts) Assumption {
	if n == 1 {
		return Assumption{Setting: config.MinISR, Value: "1", Missing: missing}
	}
	return Assumption{Setting: config.MinISR, Value: fmt.Sprint("at most ", n), Missing: missing}
}
