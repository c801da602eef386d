package story

import (
	"slices"
	"sort"

	"kstate/model"
)

// electionLog finds the elections in the records.
type electionLog struct {
	read int // how many records
	all  []*Election

	event      uint64
	cause      model.Event // nil if its beginning was not seen
	eventFirst int         // the first record of that event
	reason     string      // of the last batch
	firstLed   []int32     // brokers that the open batch tells of a partition's first leader
}

func (l *electionLog) update(h model.HistoryView) {
	missed := h.First > l.read
	for n := max(l.read, h.First); n < h.End(); n++ {
		l.note(h, n)
		if e := l.newest(); missed && e != nil && e.first == n {
			e.Partial = true
		}
		missed = missed && h.Record(n).Step == nil
	}
	l.read = max(l.read, h.End())
	if e := l.newest(); e != nil {
		e.takeResult(h)
	}
	for len(l.all) > 1 && l.all[1].first <= h.First {
		l.all[0] = nil
		l.all = l.all[1:]
	}
}

// newest is nil if there is no election.
func (l *electionLog) newest() *Election {
	if len(l.all) == 0 {
		return nil
	}
	return l.all[len(l.all)-1]
}

// at is the last election that has begun at a record, or nil.
func (l *electionLog) at(n int) *Election {
	if i := sort.Search(len(l.all), func(i int) bool { return l.all[i].first > n }); i > 0 {
		return l.all[i-1]
	}
	return nil
}

// withEffect is the election of which a record is an effect, or nil.
func (l *electionLog) withEffect(n int) *Election {
	if e := l.at(n); e != nil && e.effect <= n && n <= e.last {
		return e
	}
	return nil
}

func (l *electionLog) note(h model.HistoryView, n int) {
	r := h.Record(n)
	if _, dropped := r.Input.(*model.StepDropped); dropped && l.newest() != nil {
		l.newest().end()
		l.newest().superseded = min(l.newest().superseded, n)
	}
	if r.Step == nil || r.Aside != 0 {
		return
	}
	if begin, ok := r.Step.(*model.Begin); ok { // its record is made before the event runs, and lacks that number
		l.event, l.cause, l.eventFirst = begin.Event.Seq, begin.Event.Event, n
	} else if r.EventSeq != l.event {
		l.event, l.cause, l.eventFirst = r.EventSeq, nil, n
	}
	e := l.newest()
	if e != nil {
		e.takeResult(h)
	}
	switch s := r.Step.(type) {
	case *model.Elect:
		if e == nil || e.over || e.effect != model.Now {
			e = l.begin(r, n, s.Verdict.Strategy)
		}
		e.Inferred = e.Inferred || r.Inferred
		e.add(s)
	case *model.OpenBatch:
		l.reason, l.firstLed = s.Reason, nil
		e.end()
	case *model.Begin, *model.End:
		if e != nil && beginsNews(s) {
			e.superseded = min(e.superseded, n)
		}
		l.reason, l.firstLed = "", nil
		e.end()
	default:
		if r.IsEffect() {
			l.noteEffect(r, n)
		}
	}
}

// beginsNews tells that a step begins an event that outdates what an earlier election has found.
func beginsNews(s model.Step) bool {
	begin, ok := s.(*model.Begin)
	if !ok {
		return false
	}
	switch begin.Event.Event.(type) {
	case *model.BrokerChange, *model.ControlledShutdownEvent, *model.OperatorElection:
		return true
	}
	return false
}

// end says that no more records belong to an election, which may be nil.
func (e *Election) end() {
	if e != nil {
		e.over = true
	}
}

// begin adds an election. If it follows one in the same batch, it is a retry, and its requests are those of both.
func (l *electionLog) begin(r *model.Record, n int, strategy model.Strategy) *Election {
	e := &Election{Strategy: strategy, At: r.At, Cause: l.cause, EventFirst: l.eventFirst, Recipients: slices.Clone(l.firstLed), reason: l.reason,
		event: r.EventSeq, first: n, effect: model.Now, write: model.Now, superseded: model.Now}
	if r.EventSeq == 0 { // the source does not show events
		e.EventFirst = n
	}
	if before := l.newest(); before != nil && !before.over && before.Conflicts > 0 {
		e.Retry, e.Recipients, e.pending = true, slices.Clone(before.Recipients), before.pending
	}
	l.newest().end()
	l.all = append(l.all, e)
	return e
}

func (l *electionLog) noteEffect(r *model.Record, n int) {
	e := l.newest()
	if e != nil && r.BeginsPhase && e.effect != model.Now {
		e.end()
	}
	move, moves := r.Step.(*model.MovePartition)
	elects := moves && move.To == model.OnlinePartition
	if elects && move.From == model.NewPartition {
		elects = false
		l.noteFirstLeader(move)
	}
	if elects && (e == nil || e.over) && move.Leadership != nil { // Kafka's logs have only the outcome
		e = l.begin(r, n, 0)
		e.outcomeOnly = true
	}
	if e == nil {
		return
	}
	if e.over {
		if r.IsTransition() && (r.EventSeq != e.event || e.event == 0) {
			e.superseded = min(e.superseded, n)
		}
		return
	}
	e.effect, e.last, e.At = min(e.effect, n), n, r.At
	e.Inferred = e.Inferred || r.Inferred && r.IsTransition()
	switch r.Step.(type) {
	case *model.Call:
		e.write = n
	case *model.Send:
		e.sent = true
	}
	if elects && e.outcomeOnly && move.Leadership != nil {
		record := &move.Leadership.LeaderAndIsr
		e.add(&model.Elect{TopicPartition: move.TopicPartition, Verdict: model.Verdict{Leader: record.Leader, New: record}})
	}
	if elects {
		e.pending--
	}
}

func (l *electionLog) noteFirstLeader(move *model.MovePartition) {
	if move.Leadership == nil {
		return
	}
	for _, id := range move.Leadership.ISR {
		l.firstLed = withBroker(l.firstLed, id)
	}
}
