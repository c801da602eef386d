package story

import (
	"slices"
	"sort"

	"kstate/model"
)

// An Election is one round of leader election, including the controller's decisions, the ZooKeeper
// write, the state transitions and the broker requests. A retry is a separate Election.
//
// The controller first makes a decision for each partition, which is stored here as a Choice. The
// steps that follow are the election's effects. They normally start with one ZooKeeper call, which
// has an operation for each partition that got a leader.
type Election struct {
	Strategy model.Strategy      // 0 if the history doesn't show it
	Tally    model.ElectionTally // number of choices for each model.ElectionEffect

	// Choices holds the first choices for each model.ElectionEffect, in the controller's order.
	Choices  [model.NotNeeded][]Choice
	Worst    []Choice // the choices that matter most to the operator, most important first
	Selected Choice   // the choice to show in detail; the most important one unless the operator picks another

	Gains     map[int32]int // net change in the number of partitions that each broker leads
	Unwritten int           // number of new leaders that could not be written to ZooKeeper
	Conflicts int           // how many of those failed because the state znode had changed

	Retry    bool // the election repeats one that had conflicts
	Inferred bool // kstate deduced it by observing another controller
	Partial  bool // the history dropped its first decisions before they were read

	// Incidental reports that the election is only a by-product of reordering replicas, which isn't
	// meant to elect a leader, and that it has found none.
	Incidental bool

	// Record numbers in the history.
	firstRecord       int
	firstEffectRecord int // model.Now until there is an effect
	writeRecord       int // model.Now until there is a write
	lastEffectRecord  int // 0 until there is an effect

	ended        bool          // no more records belong to the election
	outcomeOnly  bool          // the history has no decisions, so the choices come from the transitions
	elected      int           // number of leaders chosen, and so of operations in the write
	writeResult  *model.Result // nil until ZooKeeper responds
	sentRequests bool          // the controller has sent requests to brokers
}

// A Choice is an election's decision for one partition.
type Choice struct {
	*model.Elect
	Effect  model.ElectionEffect
	opIndex int // index of the partition's operation in the write, if a leader was chosen
}

const (
	// maxChoicesPerEffect limits each list in Election.Choices.
	maxChoicesPerEffect = 1000
	// maxWorstChoices limits Election.Worst. It is more partitions than a pane can show.
	maxWorstChoices = 50
)

// effectOfDecision classifies what a decision does to its partition.
func effectOfDecision(decision *model.Elect) model.ElectionEffect {
	switch verdict := &decision.Verdict; {
	case verdict.Leader == model.NoLeader:
		return model.CannotChange
	case verdict.Unclean:
		return model.ChangesUncleanly
	case decision.Was != nil && decision.Was.Leader == verdict.Leader:
		return model.ElectsAgain
	}
	return model.ChangesLeader
}

// addDecision adds the controller's decision for one partition, and returns it as a Choice.
func (e *Election) addDecision(decision *model.Elect) Choice {
	c := Choice{Elect: decision, Effect: effectOfDecision(decision), opIndex: e.elected}
	e.Tally[c.Effect]++
	if e.Tally[c.Effect] <= maxChoicesPerEffect {
		e.Choices[c.Effect] = append(e.Choices[c.Effect], c)
	}
	e.rank(c)

	// Even with no successor, a leader that is down loses the partition.
	if c.Effect == model.CannotChange {
		if isOldLeaderDown(decision) {
			e.Gains[decision.Was.Leader]--
		}
		return c
	}

	e.elected++
	e.Incidental = false
	e.Gains[decision.Verdict.Leader]++
	if decision.Was != nil {
		e.Gains[decision.Was.Leader]--
	}
	return c
}

// rank inserts c into e.Worst if it is important enough, and selects it if it comes first.
func (e *Election) rank(c Choice) {
	i := sort.Search(len(e.Worst), func(i int) bool { return c.mattersMoreThan(e.Worst[i]) })
	if i < maxWorstChoices {
		kept := min(len(e.Worst), maxWorstChoices-1)
		e.Worst = slices.Insert(e.Worst[:kept], i, c)
	}
	if i == 0 {
		e.Selected = c
	}
}

// isOldLeaderDown reports whether a decision shows that the partition's previous leader is down.
func isOldLeaderDown(decision *model.Elect) bool {
	if decision.Was == nil {
		return false
	}
	return slices.ContainsFunc(decision.Verdict.Candidates, func(c model.Candidate) bool {
		return c.Broker == decision.Was.Leader && !c.Registered
	})
}

// IsHarmful reports whether the choice could lose records or leaves the partition offline.
func (c Choice) IsHarmful() bool {
	strategy := c.Verdict.Strategy
	isOfflineElection := strategy == model.OfflineStrategy || strategy == model.OfflineUncleanStrategy
	wasOffline := isOfflineElection || (c.Was != nil && c.Was.Leader == model.NoLeader)
	return c.Effect == model.ChangesUncleanly || (c.Effect == model.CannotChange && wasOffline)
}

// mattersMoreThan orders choices for the operator: harmful ones first, then by effect, and then with
// Kafka's internal topics last.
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
	return e.Tally[model.ChangesUncleanly] + e.Tally[model.ChangesLeader] +
		e.Tally[model.ElectsAgain] + e.Tally[model.CannotChange]
}

// Elected returns the number of partitions for which the election chose a leader.
func (e *Election) Elected() int { return e.elected }

// Failure returns the ZooKeeper error that prevented c's leader from being written. It returns
// model.CodeOK if the write succeeded, is still pending or wasn't needed.
func (e *Election) Failure(c Choice) model.Code {
	if c.Effect == model.CannotChange {
		return model.CodeOK
	}
	return failureOf(e.writeResult, c.opIndex)
}

// FirstFailure returns the first ZooKeeper error from writing the election's new leaders. It returns
// model.CodeOK if no write has failed. See Failure.
func (e *Election) FirstFailure() model.Code {
	if e.writeResult == nil {
		return model.CodeOK
	}
	return firstFailure(e.writeResult)
}

// takeResult stores the result of the election's write and counts its failures. It does nothing
// until the result is in h, or if it has stored the result already.
func (e *Election) takeResult(h model.HistoryView) {
	if e.writeResult != nil || !e.hasWriteIn(h) {
		return
	}
	result := h.Record(e.writeRecord).Result
	if result == nil {
		return
	}

	e.writeResult = result
	for op := range e.elected {
		if failureOf(result, op) != model.CodeOK {
			e.Unwritten++
		}
		if op < len(result.Ops) && isConflict(&result.Ops[op]) {
			e.Conflicts++
		}
	}
}

// hasWriteIn reports whether h contains the record of the election's write.
func (e *Election) hasWriteIn(h model.HistoryView) bool {
	return e.writeRecord >= h.First && e.writeRecord < h.End()
}

// hasEffects reports whether the controller has started to act on its decisions.
func (e *Election) hasEffects() bool { return e.firstEffectRecord != model.Now }

// An ElectionStage indicates how far an election has progressed.
type ElectionStage uint8

const (
	Choosing        ElectionStage = iota // the controller is still making decisions
	Chosen                               // the decisions are made, but not yet in ZooKeeper
	Written                              // ZooKeeper has responded to the write, or there was nothing to write
	BrokersNotified                      // the requests to the brokers have been sent
)

// Stage returns the election's stage as of frame f.
func (e *Election) Stage(f *model.Frame) ElectionStage {
	beforeFirstEffect := f.Moment() <= e.firstEffectRecord
	beforeLastEffect := f.Moment() <= e.lastEffectRecord

	_, nextStepDecides := f.At.(*model.Elect)
	_, nextStepSends := f.At.(*model.Send)
	stillSending := f.Past == nil && nextStepSends && !e.ended

	// kstate can't see the requests of a controller that it only observes, so it assumes them.
	assumeSent := f.Mode.Beside() && e.elected > 0

	switch {
	case beforeLastEffect && e.outcomeOnly:
		// Kafka logs the transitions after the write.
		return Written
	case beforeFirstEffect && nextStepDecides:
		return Choosing
	case beforeFirstEffect || e.isWriteInFlight(f):
		return Chosen
	case beforeLastEffect || stillSending:
		return Written
	case e.sentRequests || assumeSent:
		return BrokersNotified
	}
	return Written
}

// isWriteInFlight reports whether f shows the present and ZooKeeper has yet to respond to the
// election's write. The write is then in the history, but is also still the next step.
func (e *Election) isWriteInFlight(f *model.Frame) bool {
	return f.Past == nil && f.At != nil && e.hasWriteIn(f.History) && f.History.Record(e.writeRecord).Step == f.At
}

// isNext reports whether f shows the present and the election's first effect is yet to come or is
// in flight. It returns false if e is nil.
func (e *Election) isNext(f *model.Frame) bool {
	if e == nil || f.Past != nil {
		return false
	}
	return (!e.hasEffects() && !e.ended) || e.isWriteInFlight(f)
}
