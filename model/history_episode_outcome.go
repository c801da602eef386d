package model

import "slices"

// An ISRChange counts the partitions in which a broker has joined the ISR. If the Left field is
// true, it instead counts those in which the broker has left the ISR.
type ISRChange struct {
	Broker int32
	Left   bool
	Adding bool // the replicas are joining for the first time, as part of a reassignment
	Count  int
}

// An outcomeTracker computes the current episode's net effect on leaders and ISRs, which no single
// step shows.
type outcomeTracker struct {
	before  *View                   // the last one outside of an event; nil in a history without moments
	offline map[TopicPartition]bool // that have lost their leader in the episode
	reread  []TopicPartition        // whose state the controller has read, because their ISR has changed
}

func (t *outcomeTracker) note(e *Episode, r *Record) {
	switch s := r.Step.(type) {
	case nil:
		if _, dropped := r.Input.(*StepDropped); dropped && e.Event != nil {
			e.Dropped = true
		}
		if r.Changed != nil && e.Event == nil {
			t.compareZnodes(e, r.Changed.Changes)
		}
	case *MovePartition:
		t.noteMove(e, s)
	case *Call:
		switch e.Event.(type) {
		case *AlterPartitionReceived, *IsrChangeNotification:
			t.noteReads(s)
		}
	case *End:
		if t.before != nil && r.Before != nil && r.Before.View != nil {
			t.compareViews(e, r.Before.View)
		}
	}
}

func (t *outcomeTracker) noteMove(e *Episode, s *MovePartition) {
	_, deletion := e.Event.(*TopicDeletion)
	switch {
	case deletion || s.From == s.To:
	case s.To == OfflinePartition:
		if t.offline == nil {
			t.offline = map[TopicPartition]bool{}
		}
		t.offline[s.TopicPartition] = true
	case t.offline[s.TopicPartition]:
		delete(t.offline, s.TopicPartition)
		if s.To == OnlinePartition {
			e.Failovers++
		}
	}
	e.Offline = len(t.offline)
}

func (t *outcomeTracker) noteReads(c *Call) {
	for i := range c.Ops {
		if ref := ParsePath(c.Ops[i].Path); ref.Kind == PartitionStateZnode && c.Ops[i].Kind == OpGet {
			t.reread = append(t.reread, ref.TopicPartition())
		}
	}
}

// compareViews finds the ISR changes of kstate's own controller. An inferred event changes no view.
func (t *outcomeTracker) compareViews(e *Episode, after *View) {
	slices.SortFunc(t.reread, TopicPartition.Compare)
	for _, tp := range slices.Compact(t.reread) {
		if was, is := t.before.Leadership(tp), after.Leadership(tp); was != nil && is != nil {
			t.compareISRs(e, tp, was.ISR, is.ISR)
		}
	}
}

// compareZnodes finds the ISR changes and the ends of registrations that were seen from outside.
func (t *outcomeTracker) compareZnodes(e *Episode, changes []ZnodeChange) {
	for i := range changes {
		c := &changes[i]
		ref := ParsePath(c.Op.Path)
		if id, ok := ParseID(ChildName(c.Op.Path)); ok && c.Op.Kind == OpDelete && c.Op.Path == BrokerIDPath(id) {
			e.Gone = Distinct(append(slices.Clip(e.Gone), id)) // a snapshot may have the old list
		}
		if ref.Kind != PartitionStateZnode || c.Op.Kind != OpSet {
			continue
		}
		was, present, err := DecodePartitionState(c.Op.Path, c.Before.Data)
		if !present || err != nil {
			continue
		}
		if is, present, err := DecodePartitionState(c.Op.Path, c.Op.Data); present && err == nil {
			t.compareISRs(e, ref.TopicPartition(), was.ISR, is.ISR)
		}
	}
}

func (t *outcomeTracker) compareISRs(e *Episode, tp TopicPartition, was, is []int32) {
	var adding []int32
	if t.before != nil {
		adding = t.before.Assignment(tp).Adding
	}
	var seen Intent
	seen.AddISRChange(was, is, adding)
	for _, c := range seen.ISRs {
		e.addISRChange(c)
	}
}

func (e *Episode) addISRChange(c ISRChange) {
	e.ISRChanges = c.addTo(slices.Clone(e.ISRChanges)) // a snapshot may have them
}

// addTo adds c to the change of the same kind in a list, or else to its end.
func (c ISRChange) addTo(list []ISRChange) []ISRChange {
	for i := range list {
		if x := &list[i]; x.Broker == c.Broker && x.Left == c.Left && x.Adding == c.Adding {
			x.Count += c.Count
			return list
		}
	}
	return append(list, c)
}

// AddISRChange adds one partition's ISR change to x.ISRs. The arguments are the old ISR, the new
// ISR and the replicas that a reassignment is adding.
func (x *Intent) AddISRChange(was, is, adding []int32) {
	for _, id := range Without(is, was) {
		x.ISRs = ISRChange{Broker: id, Adding: slices.Contains(adding, id), Count: 1}.addTo(x.ISRs)
	}
	for _, id := range Without(was, is) {
		x.ISRs = ISRChange{Broker: id, Left: true, Count: 1}.addTo(x.ISRs)
	}
}
