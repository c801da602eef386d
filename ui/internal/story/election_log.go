package story

import (
	"sort"

	"kstate/model"
)

// An electionLog scans the history incrementally and groups its records into Elections.
type electionLog struct {
	read int // how many records
	all  []*Election
}

// update reads the new records. The requests have read them before.
func (l *electionLog) update(h model.HistoryView, requests *requestLog) {
	missed := h.First > l.read
	for n := max(l.read, h.First); n < h.End(); n++ {
		l.note(h, n, requests)
		if e := l.newest(); e != nil && e.first == n {
			r := requests.at(n)
			e.Partial = missed
			e.Incidental = r != nil && r.Kind == MovesLeaders && e.Strategy == model.ReassignStrategy && e.writes == 0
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

func (l *electionLog) note(h model.HistoryView, n int, requests *requestLog) {
	r := h.Record(n)
	if _, dropped := r.Input.(*model.StepDropped); dropped {
		l.newest().end()
	}
	if r.Step == nil || r.Aside != 0 {
		return
	}
	e := l.newest()
	if e != nil {
		e.takeResult(h)
	}
	switch s := r.Step.(type) {
	case *model.Elect:
		if e == nil || e.over || e.effect != model.Now {
			e = l.begin(n, s.Verdict.Strategy)
		}
		e.Inferred = e.Inferred || r.Inferred
		choice := e.add(s)
		if request := requests.at(n); request != nil && e.Count() <= runRead {
			request.noteElection(e, choice)
		}
	case *model.OpenBatch, *model.Begin, *model.End:
		e.end()
	default:
		if r.IsEffect() {
			l.noteEffect(r, n)
		}
	}
}

// end says that no more records belong to an election, which may be nil.
func (e *Election) end() {
	if e != nil {
		e.over = true
	}
}

// begin adds an election. If it follows one in the same batch, it is a retry.
func (l *electionLog) begin(n int, strategy model.Strategy) *Election {
	e := &Election{Strategy: strategy, Gains: map[int32]int{}, first: n, effect: model.Now, write: model.Now}
	if before := l.newest(); before != nil && !before.over && before.Conflicts > 0 {
		e.Retry = true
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
	elects := moves && move.To == model.OnlinePartition && move.From != model.NewPartition
	if elects && (e == nil || e.over) && move.Leadership != nil { // Kafka's logs have only the outcome
		e = l.begin(n, 0)
		e.outcomeOnly = true
	}
	if e == nil || e.over {
		return
	}
	e.effect, e.last = min(e.effect, n), n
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
}
