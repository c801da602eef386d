package admin

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// A Move describes the reassignment of one partition. The reassignment is either in progress or one
// that VerifyMoves was asked to check.
type Move struct {
	Topic                 string  `json:"topic"`
	Partition             int32   `json:"partition"`
	Replicas              []int32 `json:"replicas"`
	Adding                []int32 `json:"adding"`
	Removing              []int32 `json:"removing"`
	Target                []int32 `json:"target,omitempty"`      // the wanted replicas; set by VerifyMoves
	State                 string  `json:"state,omitempty"`       // one of the values below; set by VerifyMoves
	WaitingFor            []int32 `json:"waiting_for,omitempty"` // brokers that are down, and block the reassignment
	*finding.CopyProgress         // nil unless the brokers were queried
}

// The values of Move.State.
const (
	moveDone        = "done"
	moveInProgress  = "in progress"
	moveNotAsAsked  = "not as asked for" // no reassignment is running, but the replicas differ from the target
	moveNoPartition = "no such partition"
)

// String describes the move in one line. The second form is for a result of VerifyMoves:
//
//	orders-0  replicas [1 2 3], adding [3], removing [1]
//	orders-0  blocked: replicas [1 2 3], wanted [2 3]; it can't finish until you start broker 3
func (m *Move) String() string {
	switch {
	case m.WaitingFor != nil:
		return fmt.Sprintf("%s; %s", m.describeReplicas("blocked"), describeDeadTargets(m.WaitingFor))
	case m.CopyProgress != nil:
		return fmt.Sprintf("%s; %s", m.describeReplicas(m.State), m.CopyProgress.String())
	}
	return m.describeReplicas(m.State)
}

// describeReplicas returns String's line up to the semicolon. Only a result of VerifyMoves shows its status.
func (m *Move) describeReplicas(status string) string {
	tp := model.TP(m.Topic, m.Partition)
	if isVerified := m.State != ""; isVerified {
		return fmt.Sprintf("%s  %s: replicas %v, wanted %v", tp, status, m.Replicas, m.Target)
	}
	return fmt.Sprintf("%s  replicas %v, adding %v, removing %v", tp, m.Replicas, m.Adding, m.Removing)
}

// Moves returns the partitions that are being reassigned.
func Moves(v *model.View) []Move {
	moves := []Move{} // not nil, so that JSON shows []
	for t := range v.Topics() {
		for n, p := range t.Partitions() {
			if p.Assignment.IsBeingReassigned() {
				moves = append(moves, moveOf(v, model.TP(t.Name, n), *p.Assignment))
			}
		}
	}
	return moves
}

// VerifyMoves returns the status of each reassignment in list, and the number that aren't done.
func VerifyMoves(v *model.View, list []znode.PartitionReassignment) (moves []Move, unfinished int) {
	moves = []Move{}
	for _, wanted := range list {
		current := v.Assignment(wanted.TopicPartition)
		move := moveOf(v, wanted.TopicPartition, current)
		move.Target = wanted.Replicas
		switch {
		case len(current.Replicas) == 0:
			move.State = moveNoPartition
		case current.IsBeingReassigned():
			move.State = moveInProgress
		case slices.Equal(current.Replicas, wanted.Replicas):
			move.State = moveDone
		default:
			move.State = moveNotAsAsked
		}

		if move.State != moveDone {
			unfinished++
		}
		moves = append(moves, move)
	}
	return moves, unfinished
}

// moveOf converts an assignment to a Move. Replicas, Adding and Removing are never nil, so that JSON shows [].
func moveOf(v *model.View, tp model.TopicPartition, a model.ReplicaAssignment) Move {
	return Move{
		Topic:     tp.Topic,
		Partition: tp.Partition,
		Replicas:  append([]int32{}, a.Replicas...),
		Adding:    append([]int32{}, a.Adding...),
		Removing:  append([]int32{}, a.Removing...),

		WaitingFor: deadTargets(v, a),
	}
}

// deadTargets returns the target brokers of a running reassignment that are down, or nil. The reassignment
// can't finish without them.
// Kafka: KafkaController.isReassignmentComplete.
func deadTargets(v *model.View, a model.ReplicaAssignment) []int32 {
	if !a.IsBeingReassigned() || v.BrokersUnknown {
		return nil
	}
	if dead := slices.DeleteFunc(slices.Clone(a.Target()), v.IsLiveOrShuttingDown); len(dead) > 0 {
		return dead
	}
	return nil
}

func describeDeadTargets(ids []int32) string {
	return "it can't finish until you start " + model.NameBrokers(ids)
}

// AddCopyProgress fills in the replication progress of each move's new replicas, if the brokers have reported it.
func AddCopyProgress(moves []Move, s *state.Cluster) {
	diagnosis := rules.OfCluster(s)
	for i := range moves {
		move := &moves[i]
		tp := model.TP(move.Topic, move.Partition)
		if leadership := s.View().Leadership(tp); leadership != nil {
			catchingUp := model.Without(move.Adding, leadership.ISR)
			move.CopyProgress = diagnosis.ReplicationProgress(tp, catchingUp)
		}
	}
}

// StillThrottled returns the topics in moves that have a leftover replication throttle. A throttle
// is left over if the topic has no reassignment in progress.
func StillThrottled(moves []Move, s *state.Cluster) (topics []string) {
	diagnosis := rules.OfCluster(s)
	for i := range moves {
		t := s.View().Topic(moves[i].Topic)
		isIdle := t != nil && t.Reassigning == 0
		if isIdle && diagnosis.HasThrottle(t.Name) {
			topics = append(topics, t.Name)
		}
	}
	slices.Sort(topics)
	return slices.Compact(topics)
}
