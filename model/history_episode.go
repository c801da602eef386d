package model

import (
	"slices"
	"sort"
)

// Episode is a cause with its effects: an event in which the controller changed something, or
// something that happened around it. Episodes are counted up while the records come, so they are
// complete even if the history has dropped some of their records.
type Episode struct {
	First, Last int   // its records, counted from the first one ever
	At          int64 // ms since 1970
	Event       Event // nil outside of events
	Input       Input // outside of events: a Remarked, or the first of some changes of znodes
	Inferred    bool  // some of it is not certain
	Effects     []Effect
}

// Effect is all steps of an episode that do the same, such as taking one edge.
type Effect struct {
	Step    Step // the first one; a Send or a Call is empty
	Count   int
	Brokers []int32 // of replicas, requests and links; sorted

	kind effectKind
}

// effectKind tells effects apart.
type effectKind struct {
	step     byte
	from, to uint8
}

// effectOf classifies a step. The kind is zero if the step changes nothing.
func effectOf(s Step) (k effectKind, broker int32) {
	bit := func(on bool) uint8 {
		if on {
			return 1
		}
		return 0
	}
	switch s := s.(type) {
	case *MovePartition:
		k = effectKind{'p', uint8(s.From), uint8(s.To)}
	case *MoveReplica:
		return effectKind{'r', uint8(s.From), uint8(s.To)}, s.Broker
	case *RefusePartition:
		k = effectKind{'P', uint8(s.From), uint8(s.To)}
	case *RefuseReplica:
		return effectKind{'R', uint8(s.From), uint8(s.To)}, s.Broker
	case *Elect:
		k = effectKind{'e', bit(s.Verdict.Leader == NoLeader), bit(s.Verdict.Unclean)}
	case *Mark:
		k = effectKind{'m', uint8(s.Set), bit(s.On)}
	case *Link:
		return effectKind{'l', 0, bit(s.Up)}, s.Broker.ID
	case *Send:
		return effectKind{step: 's'}, s.Broker
	case *Call:
		if s.Writes() {
			k.step = 'w'
		}
	case *Log:
		if s.Level >= Warn {
			k = effectKind{'!', 0, uint8(s.Level)}
		}
	}
	return k, NoBroker
}

func (e *Episode) add(s Step, k effectKind, broker int32) {
	i := len(e.Effects) - 1
	for i >= 0 && e.Effects[i].kind != k {
		i--
	}
	if i < 0 {
		i, e.Effects = len(e.Effects), append(e.Effects, Effect{Step: s, kind: k})
		switch s.(type) { // these can take megabytes, and an episode is kept for long
		case *Send:
			e.Effects[i].Step = &Send{}
		case *Call:
			e.Effects[i].Step = &Call{}
		}
	}
	x := &e.Effects[i]
	if x.Count++; k.step == 'w' {
		x.Count += len(s.(*Call).Ops) - 1
	}
	if at, found := slices.BinarySearch(x.Brokers, broker); !found && broker != NoBroker {
		x.Brokers = slices.Insert(slices.Clip(x.Brokers), at, broker) // a snapshot may have the old list
	}
}

const (
	episodesKept = 500
	// burstMillis is for how long things outside of events belong together.
	burstMillis = 1000
)

// episodes folds records as they come.
type episodes struct {
	done    []Episode // only appended to, because snapshots share it
	dropped int
	open    Episode
	remarks []Episode // made while an event runs; they follow it
}

func (h *episodes) note(r *Record, n int) {
	fresh := Episode{First: n, Last: n, At: r.At, Input: r.Input, Inferred: r.Inferred}
	if begin, ok := r.Step.(*Begin); ok {
		fresh.Event = begin.Event.Event
		h.start(fresh)
		return
	}
	_, remark := r.Input.(*Remarked)
	seen := r.ChangesZnodes()
	k, broker := effectOf(r.Step)
	switch {
	case remark:
		if h.remarks = append(h.remarks, fresh); h.open.Event == nil || len(h.remarks) > episodesKept {
			h.start(Episode{})
		}
		return
	case h.open.Event != nil:
	case !seen && k.step == 0:
		return
	case h.open.empty() || seen != (h.open.Input != nil) || r.At-h.open.At > burstMillis:
		h.start(fresh)
	}
	h.open.Last = n
	if k.step != 0 {
		h.open.add(r.Step, k, broker)
		h.open.Inferred = h.open.Inferred || r.Inferred
	}
	if _, end := r.Step.(*End); end {
		h.start(Episode{})
	}
}

func (e *Episode) empty() bool { return e.Effects == nil && e.Input == nil }

// start closes the open episode.
func (h *episodes) start(next Episode) {
	if !h.open.empty() {
		h.done = append(h.done, h.open)
	}
	h.done = append(h.done, h.remarks...)
	h.open, h.remarks = next, nil
}

// dropBefore forgets episodes whose records are gone, except for the newest ones.
func (h *episodes) dropBefore(record int) {
	for len(h.done) > episodesKept && h.done[0].Last < record {
		h.done, h.dropped = h.done[1:], h.dropped+1
	}
}

// Episodes are the last episodes of a history, in the order of their first records.
type Episodes struct {
	Dropped    int // how many older ones there were
	done, rest []Episode
}

func (h *episodes) snapshot() Episodes {
	v := Episodes{Dropped: h.dropped, done: h.done}
	if open := h.open; !open.empty() {
		open.Effects = slices.Clone(open.Effects)
		v.rest = append(v.rest, open)
	}
	v.rest = append(v.rest, h.remarks...)
	return v
}

// Len is their number.
func (v Episodes) Len() int { return len(v.done) + len(v.rest) }

// At is the i-th one, 0 the oldest.
func (v Episodes) At(i int) *Episode {
	if i < len(v.done) {
		return &v.done[i]
	}
	return &v.rest[i-len(v.done)]
}

// Search is the index of the first one that begins at a record or later, or Len.
func (v Episodes) Search(record int) int {
	return sort.Search(v.Len(), func(i int) bool { return v.At(i).First >= record })
}

// Done is the record before which all of it has happened. For an event that is its end: the next record
// may come much later, with the next cause.
func (e *Episode) Done() int {
	if e.Event != nil {
		return e.Last
	}
	return e.Last + 1
}
