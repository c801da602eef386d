package model

import (
	"maps"
	"slices"
	"sort"
)

// An Episode summarizes one cause and its effects in a History. The cause is either a controller
// event that changed something or an external occurrence, such as a znode change. Episodes are
// built as records arrive, so they remain complete even after the history discards those records.
type Episode struct {
	First, Last int   // numbers of its first and last records; see HistoryView.Record
	At          int64 // Unix time in milliseconds
	Event       Event // nil if the episode is not a controller event
	// Input is the note (see Remarked) or znode change that started the episode, if any. If Event
	// is also set, kstate inferred the event from the episode's znode changes.
	Input    Input
	Seen     int  // number of records that describe observed znode changes
	Folded   int  // number of similar routine events that were later merged into this episode
	Inferred bool // part of the episode was inferred and is uncertain
	Assumed  bool // the cause itself was inferred and is uncertain
	Resigned bool // the controller resigned
	Dropped  bool // the event was cut short because its pending step was discarded
	Trouble  bool // something failed or went offline unintentionally
	Effects  []Effect

	// Failovers and Offline count the partitions that lost their leader during the episode.
	// Failovers counts those that got a new leader, and Offline counts those left without one.
	Failovers, Offline int
	// ISRChanges lists the ISR changes in order of first occurrence. For kstate's own controller,
	// it includes only changes that leaders requested.
	ISRChanges []ISRChange
	// Relocated lists the brokers that re-registered with entirely different endpoints.
	Relocated []Broker
	// Gone lists the brokers whose registration znodes disappeared during the episode. It can
	// include the controller's own broker, even though no controller event reports that failure.
	Gone []int32

	otherZnodes   bool  // more than the states of partitions was seen to change
	beyondLeaders bool  // more than a change of leaders writes
	ended         int64 // when a change of leaders did
}

// An Effect summarizes all the steps of one kind in an episode, such as all transitions between the
// same two states.
type Effect struct {
	Step    Step // the first of the steps; a Send or Call is stored without its contents
	Count   int
	Brokers []int32 // sorted IDs of the brokers whose replicas, requests or links are involved
	// SeveralTopics reports whether the partitions that changed state belong to more than one topic.
	SeveralTopics bool
	Topics        int  // number of topics involved in the transitions or elections
	Inferred      bool // at least one of the steps was inferred and is uncertain

	kind   effectKind
	topics map[string]bool // only for the history, and only while the episode can grow
}

// An effectKind classifies a step. Steps of the same kind are merged into one Effect.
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
		if s.NoLeader != "" {
			// An Effect keeps only its first step, so a rejected write must not share one with a failed election.
			k.step = 'N'
		}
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

func (e *Episode) add(r *Record, k effectKind, broker int32) {
	s := r.Step
	if e.endsOwnTerm(s) {
		return
	}
	e.Trouble = e.Trouble || e.isTrouble(s)
	if link, ok := s.(*Link); ok {
		if e.Resigned = !link.Up && !e.relinking(); e.Resigned { // it closes all links, also to brokers that are up
			return
		}
	}
	x := e.effect(s, k)
	if x.Count++; k.step == 'w' {
		x.Count += len(s.(*Call).Ops) - 1
	}
	if m, ok := s.(*MovePartition); ok && m.Topic != x.Step.(*MovePartition).Topic {
		x.SeveralTopics = true
	}
	x.addBroker(broker)
	x.Inferred = x.Inferred || r.Inferred
	switch s := s.(type) {
	case *MovePartition:
		x.addTopic(s.Topic)
	case *MoveReplica:
		x.addTopic(s.Topic)
	case *RefusePartition:
		x.addTopic(s.Topic)
	case *RefuseReplica:
		x.addTopic(s.Topic)
	case *Elect:
		x.addTopic(s.Topic)
	}
}

// endsOwnTerm reports whether a step belongs to kstate's takeover from itself, after a dropped step. That closes all
// links and logs a warning, as any takeover does, but nothing has gone wrong.
func (e *Episode) endsOwnTerm(s Step) bool {
	if _, renews := e.Event.(*NewTerm); !renews {
		return false
	}
	switch s := s.(type) {
	case *Link:
		return !s.Up && !e.hasLinked()
	case *Log:
		return s.Level == Warn && !e.hasLinked()
	}
	return false
}

func (e *Episode) hasLinked() bool {
	return slices.ContainsFunc(e.Effects, func(x Effect) bool { return x.kind.step == 'l' })
}

// relinking tells that the controller is taking note of brokers that have come or gone, which it does first.
func (e *Episode) relinking() bool {
	_, brokers := e.Event.(*BrokerChange)
	return brokers && !slices.ContainsFunc(e.Effects, func(x Effect) bool { return x.kind.step != 'l' })
}

func (e *Episode) isTrouble(s Step) bool {
	switch s := s.(type) {
	case *Link:
		return !s.Up
	case *MovePartition:
		if _, deletion := e.Event.(*TopicDeletion); deletion {
			return false
		}
	case *MoveReplica:
		switch e.Event.(type) {
		case *Startup, *Reelect, *RegisterBrokerAndReelect: // the broker went down while there was no controller
			return s.To == OfflineReplica
		}
	}
	return IsBadStep(s)
}

// effect finds the effect of a kind, or adds it with its first step.
func (e *Episode) effect(s Step, k effectKind) *Effect {
	for i := len(e.Effects) - 1; i >= 0; i-- {
		if e.Effects[i].kind == k {
			return &e.Effects[i]
		}
	}
	switch s.(type) { // these can take megabytes, and an episode is kept for long
	case *Send:
		s = &Send{}
	case *Call:
		s = &Call{}
	}
	e.Effects = append(e.Effects, Effect{Step: s, kind: k})
	return &e.Effects[len(e.Effects)-1]
}

func (x *Effect) addTopic(topic string) {
	if x.topics == nil {
		x.topics = map[string]bool{}
	}
	x.topics[topic] = true
	x.Topics = len(x.topics)
}

// addTopics takes a first set without copying it, because each snapshot joins the open episode again.
func (x *Effect) addTopics(topics map[string]bool) {
	if x.topics == nil {
		x.topics = topics
	} else {
		maps.Copy(x.topics, topics)
	}
	x.Topics = len(x.topics)
}

// settled is the episode without what it only needs to grow.
func (e Episode) settled() Episode {
	e.Effects = slices.Clone(e.Effects) // a snapshot may have them
	for i := range e.Effects {
		e.Effects[i].topics = nil
	}
	return e
}

func (x *Effect) addBroker(id int32) {
	if at, found := slices.BinarySearch(x.Brokers, id); !found && id != NoBroker {
		x.Brokers = slices.Insert(slices.Clip(x.Brokers), at, id) // a snapshot may have the old list
	}
}

const (
	episodesKept = 500
	// burstMillis is for how long things outside of events belong together.
	burstMillis = 1000
)

// episodes groups a history's records into episodes as they are appended.
type episodes struct {
	done    []Episode // only appended to, because snapshots share it
	dropped int
	recent  []Episode // the last closed ones, which the next may still join
	open    Episode
	remarks []Episode // made while an event runs; they follow it, unless it had only chosen leaders
	outcome outcomeTracker

	addresses map[int32][]Endpoint // the last known of each broker, also of one that is down
}

func (h *episodes) note(r *Record, n int) {
	fresh := Episode{First: n, Last: n, At: r.At, Input: r.Input, Inferred: r.Inferred, Assumed: r.Inferred}
	if r.Before != nil && h.open.Event == nil {
		h.outcome.before = r.Before.View
		h.learnAddresses(r.Before.View)
	}
	if change, ok := r.Input.(*ZnodeSeen); ok && change.Missed {
		h.extendRemark(n)
		return
	}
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
	if len(h.remarks) > 0 && k.step == 'w' && h.open.onlyDecides() { // it was held, and what was remarked has come before its effects
		h.flushRemarks()
		h.open.First, h.open.At = n, r.At
	}
	h.open.Last = n
	if seen && h.open.Event == nil {
		h.open.see(r)
	}
	if k.step != 0 && !isStaleMetadataAnswer(h.open.Event) {
		h.open.add(r, k, broker)
		h.open.Inferred = h.open.Inferred || r.Inferred
	}
	if link, ok := r.Step.(*Link); ok {
		h.noteAddress(link)
	}
	h.outcome.note(&h.open, r)
	if _, end := r.Step.(*End); end {
		h.start(Episode{})
	}
}

// extendRemark makes a record a part of the remark before it, which sums up all that a lost connection has missed.
func (h *episodes) extendRemark(n int) {
	list := h.remarks
	if len(list) == 0 {
		list = h.recent
	}
	if len(list) > 0 {
		list[len(list)-1].Last = n
	}
}

// learnAddresses is for the brokers that came up before the history began. v may be nil.
func (h *episodes) learnAddresses(v *View) {
	if v == nil || len(h.addresses) > 0 {
		return
	}
	for _, b := range v.Brokers() {
		h.noteAddress(&Link{Broker: b, Up: true})
	}
}

// noteAddress finds brokers that come back elsewhere. Another machine may have taken the id, with an empty disk.
func (h *episodes) noteAddress(link *Link) {
	if h.addresses == nil {
		h.addresses = map[int32][]Endpoint{}
	}
	id := link.Broker.ID
	now := link.Broker.Endpoints
	if !link.Up || len(now) == 0 {
		return
	}
	isAsBefore := func(e Endpoint) bool { return slices.Contains(h.addresses[id], e) }
	if len(h.addresses[id]) > 0 && !slices.ContainsFunc(now, isAsBefore) {
		h.open.Relocated = append(slices.Clip(h.open.Relocated), link.Broker) // a snapshot may have the old list
	}
	h.addresses[id] = now
}

// isStaleMetadataAnswer tells that a broker has refused metadata that was sent before it restarted. Kafka logs that
// as an error, but it changes nothing: the broker gets all metadata again.
func isStaleMetadataAnswer(ev Event) bool {
	answer, ok := ev.(*UpdateMetadataResponseReceived)
	return ok && answer.Response.Error == ErrStaleBrokerEpoch
}

// onlyDecides tells that it is an event that has chosen leaders, and has done nothing else so far.
func (e *Episode) onlyDecides() bool {
	return e.Event != nil && len(e.Effects) > 0 && !slices.ContainsFunc(e.Effects, func(x Effect) bool { return x.kind.step != 'e' })
}

func (e *Episode) empty() bool { return e.Effects == nil && e.Input == nil && !e.Resigned }

// start closes the open episode.
func (h *episodes) start(next Episode) {
	if !h.open.empty() {
		h.recent = joinLast(append(h.recent, h.open))
	}
	h.flushRemarks()
	if settled := len(h.recent) - episodesJoined; settled > 0 {
		for _, e := range h.recent[:settled] {
			h.done = append(h.done, e.settled())
		}
		h.recent = slices.Delete(h.recent, 0, settled)
	}
	h.open = next
	h.outcome = outcomeTracker{before: h.outcome.before}
}

func (h *episodes) flushRemarks() {
	for _, remark := range h.remarks {
		h.recent = joinLast(append(h.recent, remark))
	}
	h.remarks = nil
}

// dropBefore forgets episodes whose records are gone, except for the newest ones.
func (h *episodes) dropBefore(record int) {
	for len(h.done) > episodesKept && h.done[0].Last < record {
		h.done, h.dropped = h.done[1:], h.dropped+1
	}
}

// Episodes is a list of a history's most recent episodes, ordered by their first records.
type Episodes struct {
	Dropped    int // number of older episodes that have been discarded
	done, rest []Episode
}

func (h *episodes) snapshot() Episodes {
	v := Episodes{Dropped: h.dropped, done: h.done, rest: slices.Clone(h.recent)}
	if open := h.open; !open.empty() {
		open.Effects = slices.Clone(open.Effects)
		if n := len(v.rest); n == 0 || v.rest[n-1].Event != nil || !v.rest[n-1].join(&open) { // whether it is routine shows only at its end
			v.rest = append(v.rest, open)
		}
	}
	v.rest = append(v.rest, h.remarks...)
	return v
}

// Len returns the number of episodes in the list.
func (v Episodes) Len() int { return len(v.done) + len(v.rest) }

// At returns the i'th episode, where 0 is the oldest.
func (v Episodes) At(i int) *Episode {
	if i < len(v.done) {
		return &v.done[i]
	}
	return &v.rest[i-len(v.done)]
}

// Search returns the index of the first episode that starts at or after the given record number, or
// v.Len() if there is none.
func (v Episodes) Search(record int) int {
	return sort.Search(v.Len(), func(i int) bool { return v.At(i).First >= record })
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
