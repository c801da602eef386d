package model

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// ElectionPreview is the result of PreviewElection, with its Strategy and Scope. Each
// result is a new ElectionPreview, so that a screen can tell it from the last one.
type ElectionPreview struct {
	Strategy  Strategy
	Scope     Scope
	Results   []PreviewResult   // the first ones of each group
	Total     int               // partitions in the scope; Results may be fewer
	Settings  map[string]string // as Elect.Setting, by topic; only where it has mattered
	ByDefault map[string]bool   // those of them for which neither the topic nor the broker has a value
	// Logs has the partitions whose election is unclean, if the brokers were asked.
	Logs map[TopicPartition]LogEnds
	// PossibleLosses says for elections that look clean why they may lose records.
	PossibleLosses map[TopicPartition]string

	Tally   ElectionTally
	Groups  []PreviewGroup   // by harm and effect, then the largest first
	Leaders []LeaderCount    // by broker
	Changes map[Strategy]int // how many leaders each strategy would change; in a large scope, not all are counted
	// Uneven tells that another order of the replicas is the better way: no strategy was asked for and none helps,
	// or this preferred election makes the leaders clearly less even.
	Uneven bool
	// Drained are the brokers that look drained, if it is Uneven and no leader changes. Another order would undo that.
	Drained []int32
	// Stop is nil unless this answers PreviewElection.Stops. Leaders is then nil if there are no results to count.
	Stop *StopVerdict
	// MoveOutcome answers PreviewElection.Move. It says whether the leader will change, and to which broker.
	MoveOutcome string
}

// StopVerdict says whether a broker is safe to stop.
type StopVerdict struct {
	Safe      string   // why it is; empty unless that is known
	Objection string   // why it is not, unless the results' harms already show that
	Unknown   []string // what could make the result worse
	Stall     string   // how long a crash blocks writes before any election begins; empty for a shutdown
}

// StopHarm is the worst that stopping a broker does to a partition, or 0.
type StopHarm uint8

// The harms, from the least to the worst.
const (
	StopRejectsWrites StopHarm = iota + 1 // with acks=all
	StopTakesOffline
	StopIsHeldUp // a controlled shutdown cannot move its leader, so it then goes offline
	StopLosesRecords
)

// PreviewResult is the result for one partition. If Error is ErrNone, Verdict.New would
// be written.
type PreviewResult struct {
	TopicPartition
	OldLeader int32
	Verdict   Verdict
	Error     KafkaError
	Harm      StopHarm
	Why       string
}

// ElectionEffect is what an election does to one partition.
type ElectionEffect uint8

// The effects, in the order in which an operator has to know of them.
const (
	ChangesUncleanly ElectionEffect = iota // the new leader lacks records
	ChangesLeader
	CannotChange
	ElectsAgain // the same leader, with a new leader epoch
	NotNeeded
)

// Effect is what the election does to the partition.
func (r *PreviewResult) Effect() ElectionEffect {
	switch {
	case r.Error == ErrElectionNotNeeded:
		return NotNeeded
	case r.Error != ErrNone:
		return CannotChange
	case r.Verdict.Unclean:
		return ChangesUncleanly
	case r.Verdict.Leader == r.OldLeader:
		return ElectsAgain
	}
	return ChangesLeader
}

// ElectionTally counts the partitions of an election by effect.
type ElectionTally [NotNeeded + 1]int

// Changes is how many partitions get another leader.
func (t ElectionTally) Changes() int { return t[ChangesUncleanly] + t[ChangesLeader] }

// String is the outcome: "30 leaders will change. 59 blocked, 617 unchanged."
func (t ElectionTally) String() string {
	parts := []string{"No leaders would change."}
	if n := t.Changes(); n > 0 {
		parts[0] = Plural(n, "leader") + " will change."
	}
	var others []string
	if n := t[CannotChange]; n > 0 {
		others = append(others, fmt.Sprintf("%d blocked", n))
	}
	if n := t[ElectsAgain] + t[NotNeeded]; n > 0 {
		others = append(others, fmt.Sprintf("%d unchanged", n))
	}
	if others != nil {
		parts = append(parts, strings.Join(others, ", ")+".")
	}
	return strings.Join(parts, " ")
}

// LossText ends the outcome of an election in which n partitions lose records. lossy begins with the first.
func LossText(lossy []TopicPartition, n int) string {
	switch n {
	case 0:
		return "No data loss."
	case 1:
		return lossy[0].String() + " will lose records."
	}
	return fmt.Sprintf("%s and %d more will lose records.", lossy[0], n-1)
}

// PreviewGroup are the partitions on which an election has the same effect, for the same reason.
type PreviewGroup struct {
	Effect ElectionEffect
	Harm   StopHarm // if set, the effects within the group may differ
	Why    string   // only for CannotChange
	Count  int
	Shown  []int // indexes into ElectionPreview.Results; may be fewer than Count
}

// LeaderCount is how many partitions of the whole cluster a broker leads, and how an election changes that.
type LeaderCount struct {
	Broker       int32
	Before       int
	Gains, Loses int
}

// After is how many it leads after the election.
func (c LeaderCount) After() int { return c.Before + c.Gains - c.Loses }

const previewShown = 2000 // results of each group

// Summarize fills in the results of an election in v, and all that is counted from them.
func (p *ElectionPreview) Summarize(v *View, results []PreviewResult) {
	type reason struct {
		effect ElectionEffect
		why    string
		harm   StopHarm
	}
	groups := map[reason]int{}
	gains, loses := map[int32]int{}, map[int32]int{}
	for i := range results {
		r := &results[i]
		key := reason{effect: r.Effect()}
		switch key.effect {
		case CannotChange:
			key.why = r.Why
		case ChangesLeader, ChangesUncleanly:
			gains[r.Verdict.Leader]++
			loses[r.OldLeader]++
		}
		p.Tally[key.effect]++
		if r.Harm != 0 {
			key = reason{effect: ChangesLeader, harm: r.Harm}
		}
		if _, known := groups[key]; !known {
			groups[key] = len(p.Groups)
			p.Groups = append(p.Groups, PreviewGroup{Effect: key.effect, Harm: key.harm, Why: key.why})
		}
		g := &p.Groups[groups[key]]
		if g.Count++; g.Count <= previewShown {
			g.Shown, p.Results = append(g.Shown, len(p.Results)), append(p.Results, *r)
		}
	}
	p.Total = len(results)
	slices.SortStableFunc(p.Groups, func(a, b PreviewGroup) int {
		return cmp.Or(cmp.Compare(b.Harm, a.Harm), cmp.Compare(a.Effect, b.Effect), b.Count-a.Count)
	})
	for _, b := range v.BrokerStatuses() {
		p.Leaders = append(p.Leaders, LeaderCount{Broker: b.ID, Before: b.Leads, Gains: gains[b.ID], Loses: loses[b.ID]})
	}
}
