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
	Target                []int32 `json:"target,omitempty"`
	State                 string  `json:"state,omitempty"`       // set by VerifyMoves
	WaitingFor            []int32 `json:"waiting_for,omitempty"` // see deadTargets
	*finding.CopyProgress         // nil unless the brokers were queried
}

func (m *Move) String() string {
	tp := model.TP(m.Topic, m.Partition)
	progress := ""
	if m.CopyProgress != nil {
		progress = "; " + m.CopyProgress.String()
	}
	status := m.State
	if m.WaitingFor != nil {
		status = "blocked"
		progress = "; " + describeDeadTargets(m.WaitingFor)
	}

	if m.State == "" { // not from VerifyMoves
		return fmt.Sprintf("%s  replicas %v, adding %v, removing %v%s", tp, m.Replicas, m.Adding, m.Removing, progress)
	}
	return fmt.Sprintf("%s  %s: replicas %v, wanted %v%s", tp, status, m.Replicas, m.Target, progress)
}

// deadTargets returns the brokers that are down, and without which a partition's reassignment can't finish.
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

// AddProgress fills in the replication progress of each move's new replicas, if the brokers have reported it.
func AddProgress(moves []Move, s *state.Cluster) {
	checker := rules.OfCluster(s)
	for i := range moves {
		move := &moves[i]
		tp := model.TP(move.Topic, move.Partition)
		if l := s.View().Leadership(tp); l != nil {
			catchingUp := model.Without(move.Adding, l.ISR)
			move.CopyProgress = checker.Progress(tp, catchingUp)
		}
	}
}

// StillThrottled returns the topics in moves that have a leftover replication throttle. A throttle
// is left over if the topic has no reassignment in progress.
func StillThrottled(moves []Move, s *state.Cluster) (topics []string) {
	checker := rules.OfCluster(s)
	for i := range moves {
		if t := s.View().Topic(moves[i].Topic); t != nil && t.Reassigning == 0 && checker.HasThrottle(t.Name) {
			topics = append(topics, t.Name)
		}
	}
	slices.Sort(topics)
	return slices.Compact(topics)
}

// Moves returns the partitions that are being reassigned.
func Moves(v *model.View) []Move {
	moves := []Move{}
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
			move.State = "no such partition"
		case current.IsBeingReassigned():
			move.State = "in progress"
		case slices.Equal(current.Replicas, wanted.Replicas):
			move.State = "done"
		default:
			move.State = "not as asked for"
		}

		if move.State != "done" {
			unfinished++
		}
		moves = append(moves, move)
	}
	return moves, unfinished
}

// moveOf converts an assignment to a Move. Its lists are never nil, so that JSON shows them as [].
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
