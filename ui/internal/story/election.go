package story

import (
	"slices"
	"sort"

	"kstate/model"
	"kstate/model/history"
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

	elected int // number of leaders chosen, and so of operations in the write

	Retry    bool // the election repeats one that had conflicts
	Inferred bool // kstate deduced it by observing another controller
	Partial  bool // the history dropped its first decisions before they were read

	// Incidental reports that the election is only a by-product of reordering replicas, which isn't
	// meant to elect a leader, and that it has found none.
	Incidental bool

	electionProgress
}

const (
	// maxChoicesPerEffect limits each list in Election.Choices.
	maxChoicesPerEffect = 1000
	// maxWorstChoices limits Election.Worst. It is more partitions than a pane can show.
	maxWorstChoices = 50
)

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
func (e *Election) takeResult(h history.View) {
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
