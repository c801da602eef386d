package story

import (
	"slices"
	"sort"

	"kstate/model"
)

// An Election is one round of leader election, including the controller's decisions, the ZooKeeper
// write, the state transitions and the broker requests. A retry is a separate Election.
type Election struct {
	Strategy model.Strategy // 0 if the records do not show it
	Tally    model.ElectionTally
	// Choices are the first ones of each effect, in the controller's order.
	Choices   [model.NotNeeded][]Choice
	Worst     []Choice // the choices that matter most, in that order
	Selected  Choice
	Gains     map[int32]int // how many partitions each broker leads more afterwards, or fewer
	Unwritten int           // leaders whose write has failed
	Conflicts int           // those of them whose state had changed since it was read
	Retry     bool
	Inferred  bool
	Partial   bool // the history had dropped its first decisions
	// Incidental tells that it has found nobody in a reorder, which is not meant to elect anybody.
	Incidental bool

	// Its records. Those that have not come are model.Now.
	first, effect, write int
	last                 int // the last effect so far

	over        bool // no more records belong to it
	outcomeOnly bool // its choices are taken from its transitions
	writes      int  // operations in its write
	result      *model.Result
	sent        bool
}

// A Choice is an election's decision for one partition.
type Choice struct {
	*model.Elect
	Effect model.ElectionEffect
	op     int // its place in the write
}

// choicesKept is how many partitions of each effect can be listed.
const choicesKept = 1000

// worstKept is more partitions than a pane shows.
const worstKept = 50

func effectOfChoice(x *model.Elect) model.ElectionEffect {
	switch v := &x.Verdict; {
	case v.Leader == model.NoLeader:
		return model.CannotChange
	case v.Unclean:
		return model.ChangesUncleanly
	case x.Was != nil && x.Was.Leader == v.Leader:
		return model.ElectsAgain
	}
	return model.ChangesLeader
}

// add records a decision, and returns it as a choice.
func (e *Election) add(x *model.Elect) Choice {
	c := Choice{Elect: x, Effect: effectOfChoice(x), op: e.writes}
	if e.Tally[c.Effect]++; e.Tally[c.Effect] <= choicesKept {
		e.Choices[c.Effect] = append(e.Choices[c.Effect], c)
	}
	at := sort.Search(len(e.Worst), func(i int) bool { return c.mattersMoreThan(e.Worst[i]) })
	if at < worstKept {
		e.Worst = slices.Insert(e.Worst[:min(len(e.Worst), worstKept-1)], at, c)
	}
	if at == 0 {
		e.Selected = c
	}
	if c.Effect == model.CannotChange {
		leaderIsDown := func(y model.Candidate) bool { return x.Was != nil && y.Broker == x.Was.Leader && !y.Registered }
		if slices.ContainsFunc(x.Verdict.Candidates, leaderIsDown) {
			e.Gains[x.Was.Leader]--
		}
		return c
	}
	e.writes++
	e.Incidental = false
	e.Gains[x.Verdict.Leader]++
	if x.Was != nil {
		e.Gains[x.Was.Leader]--
	}
	return c
}

// IsHarmful reports whether the choice could lose records or leaves the partition offline.
func (c Choice) IsHarmful() bool {
	forOffline := c.Verdict.Strategy == model.OfflineStrategy || c.Verdict.Strategy == model.OfflineUncleanStrategy
	isOffline := forOffline || (c.Was != nil && c.Was.Leader == model.NoLeader)
	return c.Effect == model.ChangesUncleanly || (c.Effect == model.CannotChange && isOffline)
}

func (c Choice) mattersMoreThan(other Choice) bool {
	if c.IsHarmful() != other.IsHarmful() {
		return c.IsHarmful()
	}
	if c.Effect != other.Effect {
		return c.Effect < other.Effect
	}
	return model.IsInternalTopic(other.Topic) && !model.IsInternalTopic(c.Topic)
}

// Count returns the number of partitions in the election.
func (e *Election) Count() int {
	return e.Tally[model.ChangesUncleanly] + e.Tally[model.ChangesLeader] + e.Tally[model.ElectsAgain] + e.Tally[model.CannotChange]
}

// Elected returns the number of partitions for which the election chose a leader.
func (e *Election) Elected() int { return e.writes }

// Failure returns the ZooKeeper error that prevented c's leader from being written. It returns
// model.CodeOK if the write succeeded, is still pending or wasn't needed.
func (e *Election) Failure(c Choice) model.Code {
	if c.Effect == model.CannotChange {
		return model.CodeOK
	}
	return e.failure(c.op)
}

// FirstFailure returns the first ZooKeeper error from writing the election's new leaders. It returns
// model.CodeOK if no write has failed. See Failure.
func (e *Election) FirstFailure() model.Code {
	if e.result == nil {
		return model.CodeOK
	}
	return firstFailure(e.result)
}

func (e *Election) failure(op int) model.Code {
	switch r := e.result; {
	case r == nil:
		return model.CodeOK
	case op >= len(r.Ops):
		return r.Code
	case r.Ops[op].Check != model.CodeOK:
		return r.Ops[op].Check
	default:
		return r.Ops[op].Code
	}
}

// takeResult counts the failures of its write, once that has a result.
func (e *Election) takeResult(h model.HistoryView) {
	if e.result != nil || e.write < h.First || e.write >= h.End() {
		return
	}
	if e.result = h.Record(e.write).Result; e.result == nil {
		return
	}
	for op := range e.writes {
		if e.failure(op) != model.CodeOK {
			e.Unwritten++
		}
		if op < len(e.result.Ops) && e.result.Ops[op].Check == model.CodeOK && e.result.Ops[op].Code == model.CodeBadVersion {
			e.Conflicts++
		}
	}
}

// An ElectionStage indicates how far an election has progressed.
type ElectionStage uint8

const (
	Choosing ElectionStage = iota
	Chosen
	Written // ZooKeeper has answered the write, or there was nothing to write
	Told
)

// Stage returns the election's stage as of frame f.
func (e *Election) Stage(f *model.Frame) ElectionStage {
	n := f.Moment()
	_, deciding := f.At.(*model.Elect)
	_, sending := f.At.(*model.Send)
	switch {
	case n <= e.last && e.outcomeOnly:
		return Written
	case n <= e.effect && deciding:
		return Choosing
	case n <= e.effect, e.inFlight(f):
		return Chosen
	case n <= e.last, f.Past == nil && sending && !e.over:
		return Written
	case e.sent, f.Mode.Beside() && e.writes > 0: // nobody sees the requests of another controller
		return Told
	}
	return Written
}

func (e *Election) inFlight(f *model.Frame) bool {
	return f.Past == nil && f.At != nil && e.write >= f.History.First && e.write < f.History.End() && f.History.Record(e.write).Step == f.At
}

// isNext tells that the next step of the present is its first effect. The election may be nil.
func (e *Election) isNext(f *model.Frame) bool {
	return e != nil && f.Past == nil && (e.effect == model.Now && !e.over || e.inFlight(f))
}
