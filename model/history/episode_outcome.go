package history

import (
	"slices"

	"kstate/model"
	"kstate/model/znode"
)

// An outcomeTracker computes the net effect that an Episode has on leaders and ISRs, which no single
// step shows. For example, a partition that goes offline and comes back online within one event
// counts as a failover, not as offline.
//
// There are two ways to find ISR changes. For kstate's own controller, the tracker compares the
// in-memory state before and after the event. For a controller that kstate only observes, it
// compares the old and new contents of the state znodes.
type outcomeTracker struct {
	// viewBefore is the last view from outside any event. It is nil if the history stores no Moments.
	viewBefore *model.View

	offline map[model.TopicPartition]bool // partitions that lost their leader in the episode and have no new one
	reread  []model.TopicPartition        // partitions whose state znode the controller read for an ISR change
}

// add updates the outcome of episode e with its next record.
func (t *outcomeTracker) add(e *Episode, r *Record) {
	switch s := r.Step.(type) {
	case nil: // r is an input
		if _, dropped := r.Input.(*model.StepDropped); dropped && e.Event != nil {
			e.Dropped = true
		}
		if r.Changed != nil && e.Event == nil {
			t.addZnodeChanges(e, r.Changed.Changes)
		}

	case *model.MovePartition:
		t.addTransition(e, s)

	case *model.Call:
		switch e.Event.(type) {
		case *model.AlterPartitionReceived, *model.IsrChangeNotification:
			t.addStateReads(s)
		}

	case *model.End:
		if t.viewBefore != nil && r.Before != nil && r.Before.View != nil {
			t.compareViews(e, r.Before.View)
		}
	}
}

// addTransition updates e.Failovers and e.Offline with a partition's transition.
func (t *outcomeTracker) addTransition(e *Episode, s *model.MovePartition) {
	_, isDeletion := e.Event.(*model.TopicDeletion)
	switch {
	case isDeletion || s.From == s.To:
		// A deletion takes partitions offline on purpose, and staying in a state loses no leader.
	case s.To == model.OfflinePartition:
		if t.offline == nil {
			t.offline = map[model.TopicPartition]bool{}
		}
		t.offline[s.TopicPartition] = true
	case t.offline[s.TopicPartition]:
		delete(t.offline, s.TopicPartition)
		if s.To == model.OnlinePartition {
			e.Failovers++
		}
	}
	e.Offline = len(t.offline)
}

// addStateReads remembers the partitions whose state znodes c reads.
func (t *outcomeTracker) addStateReads(c *model.Call) {
	for i := range c.Ops {
		op := &c.Ops[i]
		if ref := znode.ParsePath(op.Path); ref.Kind == znode.PartitionStateKind && op.Kind == model.OpGet {
			t.reread = append(t.reread, ref.TopicPartition())
		}
	}
}

// compareViews adds the ISR changes of kstate's own controller to e, given the view at the end of
// the event. It finds none for an observed controller, whose inferred events don't change the view.
func (t *outcomeTracker) compareViews(e *Episode, viewAfter *model.View) {
	slices.SortFunc(t.reread, model.TopicPartition.Compare)
	for _, tp := range slices.Compact(t.reread) {
		before := t.viewBefore.Leadership(tp)
		after := viewAfter.Leadership(tp)
		if before != nil && after != nil {
			t.compareISRs(e, tp, before.ISR, after.ISR)
		}
	}
}

// addZnodeChanges adds the lost broker registrations and the ISR changes in observed znodes to e.
func (t *outcomeTracker) addZnodeChanges(e *Episode, changes []ZnodeChange) {
	for i := range changes {
		change := &changes[i]
		path := change.Op.Path

		switch change.Op.Kind {
		case model.OpDelete:
			if id, ok := znode.ParseID(znode.ChildName(path)); ok && path == znode.BrokerIDPath(id) {
				e.Gone = model.Distinct(append(slices.Clip(e.Gone), id)) // a snapshot may share the old slice
			}
		case model.OpSet:
			if ref := znode.ParsePath(path); ref.Kind == znode.PartitionStateKind {
				t.compareStateZnodes(e, ref.TopicPartition(), change)
			}
		}
	}
}

// compareStateZnodes adds the ISR change in a write to tp's state znode to e. It does nothing if
// either the old or the new data can't be decoded.
func (t *outcomeTracker) compareStateZnodes(e *Episode, tp model.TopicPartition, change *ZnodeChange) {
	before, present, err := znode.DecodePartitionState(change.Op.Path, change.Before.Data)
	if !present || err != nil {
		return
	}
	after, present, err := znode.DecodePartitionState(change.Op.Path, change.Op.Data)
	if !present || err != nil {
		return
	}
	t.compareISRs(e, tp, before.ISR, after.ISR)
}

// compareISRs adds the differences between tp's old and new ISR to e.
func (t *outcomeTracker) compareISRs(e *Episode, tp model.TopicPartition, oldISR, newISR []int32) {
	var adding []int32
	if t.viewBefore != nil {
		adding = t.viewBefore.Assignment(tp).Adding
	}
	for _, change := range model.MergeISRDiff(nil, oldISR, newISR, adding) {
		e.addISRChange(change)
	}
}

func (e *Episode) addISRChange(change model.ISRChange) {
	e.ISRChanges = model.MergeISRChange(slices.Clone(e.ISRChanges), change) // a snapshot may share the old slice
}
