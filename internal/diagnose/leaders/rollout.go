package leaders

import (
	"cmp"
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/znode"
)

// A Rollout tracks leader changes that are applied in batches. It sends no requests itself. For
// each batch, the caller:
//
//  1. requests the reorders from ToReorder;
//  2. requests the elections from ToElect, for each of the Elections;
//  3. calls EndBatch.
//
// Each call needs the cluster state from after the controller handled the previous request.
// Partitions that were changed externally since planning are dropped.
type Rollout struct {
	OnlyElects bool // see command.BatchProgress

	what    string // describes the operation, such as "drain broker 1"
	batches [][]command.LeaderChange

	// The current batch.
	batchIndex int
	dropped    map[model.TopicPartition]string // the partitions dropped from it, with the reasons

	// Numbers of partitions.
	total     int // in all batches
	processed int // in the finished batches
	done      int // processed, and now as planned
	moved     int // done, and with a new leader

	missed   []Miss // processed, but not as planned
	leftOver []Miss // need work that the batches didn't include; see RecordLeftOver
}

// A Miss is a partition that didn't end up as planned, with the reason.
type Miss struct {
	model.TopicPartition
	Why string
}

// Elections lists the strategies that a change can use, in the order in which they are requested.
var Elections = []model.Strategy{model.PreferredStrategy, model.OfflineUncleanStrategy}

// NewRollout returns a Rollout positioned at the first batch. what names the operation in progress
// reports.
func NewRollout(what string, batches [][]command.LeaderChange) *Rollout {
	r := &Rollout{what: what, batches: batches, dropped: map[model.TopicPartition]string{}}
	for _, batch := range batches {
		r.total += len(batch)
	}
	return r
}

// Batch returns the current batch, or nil if all batches are finished.
func (r *Rollout) Batch() []command.LeaderChange {
	if r.batchIndex == len(r.batches) {
		return nil
	}
	return r.batches[r.batchIndex]
}

// Dropped returns the reason that tp was dropped from the current batch, or "" if it wasn't.
func (r *Rollout) Dropped(tp model.TopicPartition) string { return r.dropped[tp] }

// Drop excludes tp from the remaining steps of the current batch. Only the first reason given is kept.
func (r *Rollout) Drop(tp model.TopicPartition, why string) {
	r.dropped[tp] = cmp.Or(r.dropped[tp], why)
}

// ToReorder returns the reorders to request for the current batch. It skips partitions that already
// have their new order and drops those that have changed or can no longer be reordered safely.
func (r *Rollout) ToReorder(c Cluster) (list []znode.PartitionReassignment) {
	for _, change := range r.Batch() {
		tp := change.TopicPartition
		if !change.Reorders() || slices.Equal(c.View.Assignment(tp).Replicas, change.To) {
			continue
		}
		if why := c.whyNotReorder(&change); why != "" {
			r.Drop(tp, why)
			continue
		}
		list = append(list, znode.PartitionReassignment{TopicPartition: tp, Replicas: change.To})
	}
	return list
}

// ToElect returns the partitions in the current batch that need an election with strategy s. It
// drops a partition if it doesn't have the planned order, or if an unclean election would no longer
// choose the leader that the operator confirmed.
func (r *Rollout) ToElect(v *model.View, s model.Strategy) (list []model.TopicPartition) {
	for _, change := range r.Batch() {
		tp := change.TopicPartition
		if change.Election != s || r.Dropped(tp) != "" {
			continue
		}
		if why := whyNotInPlannedOrder(v, &change); why != "" {
			r.Drop(tp, why)
			continue
		}

		needed, _ := state.ToElect(v, s, []model.TopicPartition{tp})
		if len(needed) == 0 {
			continue
		}

		verdict := &needed[0].Verdict
		wasConfirmed := change.Unclean && change.Leader == verdict.Leader
		if verdict.Unclean && !wasConfirmed {
			r.Drop(tp, fmt.Sprintf("an unclean election would now choose broker %d, which was not in the plan", verdict.Leader))
			continue
		}
		list = append(list, tp)
	}
	return list
}

// EndBatch records the outcome of the current batch and advances to the next one.
func (r *Rollout) EndBatch(v *model.View) {
	for _, change := range r.Batch() {
		r.processed++
		if why := cmp.Or(r.Dropped(change.TopicPartition), Missed(v, &change)); why != "" {
			r.missed = append(r.missed, Miss{change.TopicPartition, why})
			continue
		}

		r.done++
		if change.Moves() {
			r.moved++
		}
	}

	r.batchIndex++
	clear(r.dropped)
}
