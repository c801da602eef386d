package history

import (
	"slices"
	"sort"

	"kstate/model"
)

// An Episode summarizes one cause and its effects in a History. The cause is either a controller
// event that changed something or an external occurrence, such as a znode change. Episodes are
// built as records arrive, so they remain complete even after the history discards those records.
//
// The dashboard's log shows one entry for each episode. For example, a broker's failure can produce
// thousands of records. Its episode says only that a BrokerChange event moved 500 replicas to
// OfflineReplica, elected 170 leaders and so on.
type Episode struct {
	First, Last int   // numbers of its first and last records; see View.Record
	At          int64 // Unix time in milliseconds

	// Event is the controller event, or nil if the episode is not one.
	Event model.Event
	// Input is the note (see model.Remarked) or znode change that started the episode, if any. If Event
	// is also set, kstate inferred the event from the episode's znode changes.
	Input model.Input

	Seen   int // number of records that describe observed znode changes
	Folded int // number of similar routine events that were later merged into this episode

	Inferred bool // part of the episode was inferred and is uncertain
	Assumed  bool // the cause itself was inferred and is uncertain
	Resigned bool // the controller resigned
	Dropped  bool // the event was cut short because its pending step was dropped
	Trouble  bool // something failed or went offline unintentionally

	// Effects summarizes the episode's steps by kind, in order of first occurrence.
	Effects []Effect

	// Failovers and Offline count the partitions that lost their leader during the episode.
	// Failovers counts those that got a new leader, and Offline counts those left without one.
	Failovers, Offline int

	// ISRChanges lists the ISR changes in order of first occurrence. For kstate's own controller,
	// it includes only changes that leaders requested.
	ISRChanges []model.ISRChange

	// Relocated lists the brokers that re-registered with entirely different endpoints.
	Relocated []model.Broker

	// Gone lists the brokers whose registration znodes disappeared during the episode. It can
	// include the controller's own broker, even though no controller event reports that failure.
	Gone []int32

	// These fields help to decide whether the episode can be merged with its neighbours (see joinReason).
	sawNonStateZnode    bool  // a znode changed that is neither a partition state nor an ISR notification
	sawNonLeaderZnode   bool  // a znode changed that no leader change writes; see isLeaderChangeZnode
	leaderChangeEndedAt int64 // time of the note that ended the leader change, in Unix milliseconds
}

// Done returns the number of the record at which the dashboard shows all of the episode's effects.
// This is normally e.Last+1. For a controller event it is e.Last, because the next record may come
// much later and have a different cause.
func (e *Episode) Done() int {
	if e.Event != nil {
		return e.Last
	}
	return e.Last + 1
}

// isEmpty reports whether e has nothing to show, as with an event that has only read znodes.
func (e *Episode) isEmpty() bool { return e.Effects == nil && e.Input == nil && !e.Resigned }

// addStep adds the step in r to the episode. kind is the result of effectKindOf.
func (e *Episode) addStep(r *Record, kind effectKind) {
	s := r.Step
	if e.isPartOfSelfTakeover(s) {
		return
	}
	if e.isTrouble(s) {
		e.Trouble = true
	}

	// A controller that resigns closes its links to all brokers, even to those that are up. Don't
	// list these links as effects.
	if link, ok := s.(*model.Link); ok {
		e.Resigned = !link.Up && !e.isUpdatingLinks()
		if e.Resigned {
			return
		}
	}

	e.ensureEffect(kind, s).addStep(r)
}

// isPartOfSelfTakeover reports whether s only ends the old controller epoch in a NewTerm event. In
// that event, kstate takes over from itself after a step was dropped. Like any takeover, this
// first closes all links and logs a warning, but nothing has gone wrong.
func (e *Episode) isPartOfSelfTakeover(s model.Step) bool {
	if _, ok := e.Event.(*model.NewTerm); !ok {
		return false
	}

	// The old epoch is over once the new one has opened a link.
	switch s := s.(type) {
	case *model.Link:
		return !s.Up && !e.hasEffect(linkEffect)
	case *model.Log:
		return s.Level == model.Warn && !e.hasEffect(linkEffect)
	}
	return false
}

// isUpdatingLinks reports whether the controller is opening and closing its links to brokers that
// have started or stopped. This is the first thing that it does in a BrokerChange event.
func (e *Episode) isUpdatingLinks() bool {
	_, isBrokerChange := e.Event.(*model.BrokerChange)
	return isBrokerChange && e.hasOnlyEffects(linkEffect)
}

// isTrouble reports whether step s is a sign of trouble, given the episode's event.
func (e *Episode) isTrouble(s model.Step) bool {
	switch s := s.(type) {
	case *model.Link:
		return !s.Up
	case *model.MovePartition:
		// A deletion takes partitions offline on purpose.
		if _, isDeletion := e.Event.(*model.TopicDeletion); isDeletion {
			return false
		}
	case *model.MoveReplica:
		// If a new controller takes a replica offline, its broker went down while there was no
		// controller, so no closed link reports the failure.
		switch e.Event.(type) {
		case *model.Startup, *model.Reelect, *model.RegisterBrokerAndReelect:
			return s.To == model.OfflineReplica
		}
	}
	return model.IsBadStep(s)
}

// hasEffect reports whether the episode has an effect of the given class.
func (e *Episode) hasEffect(class effectClass) bool {
	return slices.ContainsFunc(e.Effects, func(x Effect) bool { return x.kind.class == class })
}

// hasOnlyEffects reports whether the episode has no effects outside the given classes.
func (e *Episode) hasOnlyEffects(classes ...effectClass) bool {
	for i := range e.Effects {
		if !slices.Contains(classes, e.Effects[i].kind.class) {
			return false
		}
	}
	return true
}

// ensureEffect returns the episode's effect of the given kind. If there is none, it adds one with
// the given first step and a count of zero.
func (e *Episode) ensureEffect(kind effectKind, first model.Step) *Effect {
	for i := len(e.Effects) - 1; i >= 0; i-- {
		if e.Effects[i].kind == kind {
			return &e.Effects[i]
		}
	}

	// The contents of these steps can take megabytes, and episodes are kept for a long time.
	switch first.(type) {
	case *model.Send:
		first = &model.Send{}
	case *model.Call:
		first = &model.Call{}
	}
	e.Effects = append(e.Effects, Effect{Step: first, kind: kind})
	return &e.Effects[len(e.Effects)-1]
}

// finalized returns a copy of e without the data that is needed only while the episode can grow.
func (e Episode) finalized() Episode {
	e.Effects = slices.Clone(e.Effects) // a snapshot may share the old slice
	for i := range e.Effects {
		e.Effects[i].topicNames = nil
	}
	return e
}

// Episodes is a list of a history's most recent episodes, ordered by their first records.
type Episodes struct {
	Dropped int // number of older episodes that have been discarded

	final  []Episode // episodes that can no longer change; shared with the History
	recent []Episode // copies of the newer episodes
}

// Len returns the number of episodes in the list.
func (v Episodes) Len() int { return len(v.final) + len(v.recent) }

// At returns the i'th episode, where 0 is the oldest.
func (v Episodes) At(i int) *Episode {
	if i < len(v.final) {
		return &v.final[i]
	}
	return &v.recent[i-len(v.final)]
}

// Search returns the index of the first episode that starts at or after the given record number, or
// v.Len() if there is none.
func (v Episodes) Search(record int) int {
	return sort.Search(v.Len(), func(i int) bool { return v.At(i).First >= record })
}
