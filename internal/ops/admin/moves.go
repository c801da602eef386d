package admin

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/model"
)

// A Move describes the reassignment of one partition. The reassignment is either in progress or one
// that VerifyMoves was asked to check.
type Move struct {
	Topic               string  `json:"topic"`
	Partition           int32   `json:"partition"`
	Replicas            []int32 `json:"replicas"`
	Adding              []int32 `json:"adding"`
	Removing            []int32 `json:"removing"`
	Target              []int32 `json:"target,omitempty"`
	State               string  `json:"state,omitempty"` // set by VerifyMoves
	*model.CopyProgress         // nil unless the brokers were queried
}

func (m *Move) String() string {
	tp, progress := model.TP(m.Topic, m.Partition), ""
	if m.CopyProgress != nil {
		progress = "; " + m.CopyProgress.String()
	}
	if m.State == "" {
		return fmt.Sprintf("%s  replicas %v, adding %v, removing %v%s", tp, m.Replicas, m.Adding, m.Removing, progress)
	}
	return fmt.Sprintf("%s  %s: replicas %v, wanted %v%s", tp, m.State, m.Replicas, m.Target, progress)
}

// AddProgress fills in the replication progress of each move's new replicas, if the brokers have reported it.
func AddProgress(moves []Move, s *state.Cluster) {
	checker := rules.OfCluster(s)
	for i := range moves {
		tp := model.TP(moves[i].Topic, moves[i].Partition)
		if l := s.View().Leadership(tp); l != nil {
			moves[i].CopyProgress = checker.Progress(tp, model.Without(moves[i].Adding, l.ISR))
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

func moveOf(tp model.TopicPartition, a model.ReplicaAssignment) Move {
	list := func(l []int32) []int32 { return append([]int32{}, l...) }
	return Move{Topic: tp.Topic, Partition: tp.Partition, Replicas: list(a.Replicas), Adding: list(a.Adding), Removing: list(a.Removing)}
}

// Moves returns the partitions that are being reassigned.
func Moves(v *model.View) []Move {
	moves := []Move{}
	for t := range v.Topics() {
		for n, p := range t.Partitions() {
			if p.Assignment.IsBeingReassigned() {
				moves = append(moves, moveOf(model.TP(t.Name, n), *p.Assignment))
			}
		}
	}
	return moves
}

// VerifyMoves returns the status of each reassignment in list, and the number that aren't done.
func VerifyMoves(v *model.View, list []model.PartitionReassignment) (moves []Move, left int) {
	moves = []Move{}
	for i := range list {
		e := &list[i]
		a := v.Assignment(e.TopicPartition)
		m := moveOf(e.TopicPartition, a)
		m.Target, m.State = e.Replicas, "not as asked for"
		switch {
		case len(a.Replicas) == 0:
			m.State = "no such partition"
		case a.IsBeingReassigned():
			m.State = "in progress"
		case slices.Equal(a.Replicas, e.Replicas):
			m.State = "done"
		}
		if m.State != "done" {
			left++
		}
		moves = append(moves, m)
	}
	return moves, left
}
