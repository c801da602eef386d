package leaders

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/model"
)

// Pace controls how fast a Rollout proceeds.
type Pace struct {
	BatchSize int           // 0 for ElectionBatch or ReorderBatch
	Pause     time.Duration // between two batches
}

// The defaults. The controller handles nothing else during a batch. It elects a batch in a few round trips to
// ZooKeeper, and needs several for each partition that it reorders.
const (
	ElectionBatch = 1000
	ReorderBatch  = 200
	DefaultPause  = 500 * time.Millisecond
)

// maxBatchBytes keeps each transaction well below ZooKeeper's limit of 1 MB (jute.maxbuffer).
const maxBatchBytes = 800_000

// Batches splits changes into batches no larger than the given size. A size of 0 selects the
// default. It makes batches smaller where needed to fit ZooKeeper's request size limit.
func Batches(changes []model.LeaderChange, size int) (batches [][]model.LeaderChange) {
	if size == 0 {
		if size = ElectionBatch; Reorders(changes) {
			size = ReorderBatch
		}
	}
	for len(changes) > 0 {
		n, bytes := 0, 0
		for ; n < min(size, len(changes)) && bytes < maxBatchBytes; n++ {
			c := &changes[n]
			const entry, id, versionCheck = 50, 11, 400 // the most bytes of each; a check has a path with a chroot
			if bytes += entry + len(c.Topic) + id*len(c.To); n == 0 || changes[n-1].Topic != c.Topic {
				bytes += versionCheck + len(c.Topic)
			}
		}
		batches, changes = append(batches, changes[:n:n]), changes[n:]
	}
	return batches
}

// Elects reports whether any of the changes includes an election.
func Elects(changes []model.LeaderChange) bool {
	return slices.ContainsFunc(changes, func(c model.LeaderChange) bool { return c.Election != 0 })
}

// OfElection converts a previewed election into a LeaderChange that keeps the replica order. If the
// election is expected to fail, the change keeps the old leader.
func OfElection(v *model.View, s model.Strategy, r *model.PreviewResult) model.LeaderChange {
	replicas := v.Assignment(r.TopicPartition).Replicas
	c := model.LeaderChange{TopicPartition: r.TopicPartition, From: replicas, To: replicas, OldLeader: r.OldLeader, Leader: r.OldLeader, Election: s}
	if r.Error == model.ErrNone {
		c.Leader, c.Unclean = r.Verdict.Leader, r.Verdict.Unclean
	}
	return c
}

// Reorders reports whether any of the changes reorders replicas.
func Reorders(changes []model.LeaderChange) bool {
	return slices.ContainsFunc(changes, func(c model.LeaderChange) bool { return c.Reorders() })
}

// Targets returns the sorted IDs of the brokers that the changes make leaders, either immediately
// or through automatic leader rebalancing.
func Targets(changes []model.LeaderChange) (ids []int32) {
	for i := range changes {
		switch c := &changes[i]; {
		case c.Election == model.OfflineUncleanStrategy:
			ids = append(ids, c.Leader)
		case c.Election != 0 || c.To[0] != c.From[0]:
			ids = append(ids, c.To[0])
		}
	}
	slices.Sort(ids)
	return model.Without(slices.Compact(ids), []int32{model.NoLeader})
}

// A Rollout tracks leader changes that are applied in batches. For each batch, the caller requests
// the reorders from ToReorder, then the elections from ToElect, and finally calls EndBatch. Each
// call needs the cluster state from after the controller handled the previous request. Partitions
// that were changed externally since planning are dropped.
type Rollout struct {
	OnlyElects bool // see model.BatchProgress

	what       string
	batches    [][]model.LeaderChange
	batchIndex int
	total      int
	processed  int // partitions of the batches before next
	done       int // those of them that are as planned
	moved      int // those of these that have another leader

	dropped  map[model.TopicPartition]string // of the batch under way
	missed   []Miss
	leftOver []Miss // see AddLeft
}

// A Miss is a partition that didn't end up as planned, with the reason.
type Miss struct {
	model.TopicPartition
	Why string
}

// NewRollout returns a Rollout positioned at the first batch. The string argument names the
// operation and appears in progress reports.
func NewRollout(what string, batches [][]model.LeaderChange) *Rollout {
	r := &Rollout{what: what, batches: batches, dropped: map[model.TopicPartition]string{}}
	for _, batch := range batches {
		r.total += len(batch)
	}
	return r
}

// Batch returns the current batch, or nil if all batches are finished.
func (r *Rollout) Batch() []model.LeaderChange {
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

func changedTo(replicas []int32) string {
	return "its replicas have changed since the plan, to " + model.JoinIDs(replicas)
}

// ToReorder returns the reorders to request for the current batch. It skips partitions that already
// have their new order and drops those that have changed or can no longer be reordered safely.
func (r *Rollout) ToReorder(c Cluster) (list []model.PartitionReassignment) {
	for _, change := range r.Batch() {
		tp := change.TopicPartition
		now := c.View.Assignment(tp).Replicas
		if !change.Reorders() || slices.Equal(now, change.To) {
			continue
		}
		why := c.Unorderable(tp)
		if why == "" && !slices.Equal(now, change.From) {
			why = changedTo(now)
		}
		if why == "" && change.Election != 0 { // or it would be first without leading
			candidate := c.candidate(tp, c.View.Partition(tp), change.Leader)
			candidate.InISR = candidate.InISR || change.Unclean
			why = candidate.Obstacle()
		}
		if why != "" {
			r.Drop(tp, why)
			continue
		}
		list = append(list, model.PartitionReassignment{TopicPartition: tp, Replicas: change.To})
	}
	return list
}

// ReorderRequest builds the AlterPartitionReassignments request for the replica orders in list.
func ReorderRequest(list []model.PartitionReassignment) *model.AlterPartitionReassignments {
	r := &model.AlterPartitionReassignments{}
	for i := range list {
		r.Partitions = append(r.Partitions, model.ReassignmentTarget{TopicPartition: list[i].TopicPartition, Target: list[i].Replicas})
	}
	return r
}

// Elections are the strategies of changes, in the order in which they are requested.
var Elections = []model.Strategy{model.PreferredStrategy, model.OfflineUncleanStrategy}

// ToElect returns the partitions in the current batch that need an election with strategy s. It drops a
// partition if an unclean election would no longer choose the leader that the operator confirmed.
func (r *Rollout) ToElect(v *model.View, s model.Strategy) (list []model.TopicPartition) {
	for _, change := range r.Batch() {
		tp := change.TopicPartition
		if change.Election != s || r.dropped[tp] != "" {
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
		if now := &needed[0].Verdict; now.Unclean && (now.Leader != change.Leader || !change.Unclean) {
			r.Drop(tp, fmt.Sprintf("an unclean election would now choose broker %d, which was not in the plan", now.Leader))
			continue
		}
		list = append(list, tp)
	}
	return list
}

// whyNotInPlannedOrder returns the reason that a partition doesn't have the replica order that c planned, or "" if it does.
func whyNotInPlannedOrder(v *model.View, c *model.LeaderChange) string {
	switch why, now := whyUntouchable(v, c.TopicPartition), v.Assignment(c.TopicPartition).Replicas; {
	case why != "" || slices.Equal(now, c.To):
		return why
	case slices.Equal(now, c.From):
		return "the controller did not change the order; see its log for the reason"
	default:
		return changedTo(now)
	}
}

// Missed returns the reason that change c hasn't taken effect, or "" if it has.
func Missed(v *model.View, c *model.LeaderChange) string {
	if why := whyNotInPlannedOrder(v, c); why != "" || c.Election == 0 {
		return why
	}
	never := func(string) (bool, error) { return false, nil } // neither strategy asks
	switch r := engine.Preview(v, model.NoIBP, c.Election, []model.TopicPartition{c.TopicPartition}, never)[0]; {
	case r.Error == model.ErrNone:
		return "the election failed; see the controller's log for the reason"
	case r.Error != model.ErrElectionNotNeeded:
		return r.Why
	case c.Unclean && r.OldLeader != c.Leader:
		return fmt.Sprintf("broker %d has become its leader", r.OldLeader)
	}
	return ""
}

// EndBatch records the outcome of the current batch and advances to the next one.
func (r *Rollout) EndBatch(v *model.View) {
	for _, change := range r.Batch() {
		if why := cmp.Or(r.dropped[change.TopicPartition], Missed(v, &change)); why != "" {
			r.missed = append(r.missed, Miss{change.TopicPartition, why})
		} else {
			r.done++
			if change.Moves() {
				r.moved++
			}
		}
		r.processed++
	}
	r.batchIndex++
	clear(r.dropped)
}

// Misses returns the partitions from finished batches that aren't as planned, followed by those
// recorded by AddLeft.
func (r *Rollout) Misses() []Miss { return slices.Concat(r.missed, r.leftOver) }

// Done returns the number of partitions that have been changed as planned.
func (r *Rollout) Done() int { return r.done }

// Progress returns the rollout's current batch and partition counts for display.
func (r *Rollout) Progress() *model.BatchProgress {
	return &model.BatchProgress{What: r.what, OnlyElects: r.OnlyElects, Done: r.processed, Moved: r.moved, Total: r.total, Batch: r.batchIndex, Of: len(r.batches)}
}

// Pending returns the partitions in the current and remaining batches.
func (r *Rollout) Pending() (list []model.TopicPartition) {
	for _, change := range slices.Concat(r.batches[r.batchIndex:]...) {
		list = append(list, change.TopicPartition)
	}
	return list
}

// Text returns a summary of how many partitions were changed and why the others weren't.
func (r *Rollout) Text() string {
	verb := "changed as planned"
	switch {
	case !slices.ContainsFunc(r.batches, Reorders):
		verb = "elected"
	case !slices.ContainsFunc(r.batches, Elects):
		verb = "reordered"
	}
	text := fmt.Sprintf("%d of %s %s", r.done, model.Plural(r.total, "partition"), verb)
	if len(r.missed) > 0 {
		text += "; " + missesText("not %s: %s", r.missed)
	}
	if len(r.leftOver) > 0 {
		text += "; the cluster has changed in the meantime, so run it again for " + missesText("%s (%s)", r.leftOver)
	}
	return text
}

// Interrupted returns the summary to show when the operator interrupts the rollout.
func (r *Rollout) Interrupted() string { return r.ended("interrupted", "Run it again to continue") }

// Abandoned returns the summary to show when the operator withdraws a batch's request.
func (r *Rollout) Abandoned() string {
	return r.ended("you withdrew the request", "The rest is unchanged")
}

// Stopped returns the summary to show when the rollout can't continue for the given reason.
func (r *Rollout) Stopped(why string) string {
	return r.ended(why, "Check the cluster before you run it again")
}

func (r *Rollout) ended(why, advice string) string {
	return fmt.Sprintf("%s; after %d of %d batches, %s. %s", why, r.batchIndex, len(r.batches), r.Text(), advice)
}

// Worse compares an earlier view of the cluster with the current one and describes the first sign
// that its health has degraded. It returns "" if there is none. It compares only partitions that
// exist in both views. It ignores drained brokers that fall out of sync, because that is often why
// they are being drained.
func Worse(before, now *model.View, drained ...int32) string {
	for _, b := range before.Brokers() {
		switch is := now.Broker(b.ID); {
		case is == nil:
			return fmt.Sprintf("broker %d has gone down", b.ID)
		case is.Epoch != b.Epoch:
			return fmt.Sprintf("broker %d has restarted", b.ID)
		case before.IsLive(b.ID) && !now.IsLive(b.ID):
			return fmt.Sprintf("broker %d is shutting down", b.ID)
		}
	}
	if now.Epoch != before.Epoch {
		return "the controller has changed"
	}
	for t := range now.Topics() {
		if now.IsQueued(t.Name) {
			continue
		}
		for n, is := range t.Partitions() {
			tp := model.TP(t.Name, n)
			was := before.Partition(tp)
			if was == nil || !was.IsOnline() || is.Leadership == nil {
				continue
			}
			if !is.IsOnline() {
				return tp.String() + " has gone offline"
			}
			for _, id := range model.Without(was.ISR(), is.ISR()) {
				if slices.Contains(is.Assignment.Replicas, id) && before.IsLive(id) && !slices.Contains(drained, id) {
					return fmt.Sprintf("broker %d has fallen out of sync for %s", id, tp)
				}
			}
		}
	}
	return ""
}
