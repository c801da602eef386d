package model

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"kstate/internal/util/text"
)

// A Scope selects the partitions for an election: a single partition, a topic's partitions, the
// partitions with a replica on a given broker, or all partitions.
type Scope struct {
	Subject Subject // a Subject of kind NoSubject selects all partitions

	// OnlyOffline restricts the scope to offline partitions, the ones for which Kafka would use
	// OfflineStrategy.
	OnlyOffline bool `json:"-"`
}

// An ElectionPreview is the result of a command.PreviewElection. Each result is a newly allocated
// value, so the dashboard can detect a new one by comparing pointers.
type ElectionPreview struct {
	Strategy Strategy
	Scope    Scope

	Results []PreviewResult // the first few results from each group in Groups
	Total   int             // number of partitions in the scope; Results may hold fewer

	// Settings describes each topic's unclean election config, in the same form as Elect.Setting.
	// It includes a topic only if that config affected the election.
	Settings  map[string]string
	ByDefault map[string]bool // the topics in Settings that have no explicit value on the topic or the broker

	// Logs holds the log end offsets of each partition that would have an unclean election. It is
	// set only if the brokers were queried.
	Logs map[TopicPartition]LogEnds
	// PassesOver reports whether an unclean election would pass over a replica that would lose less. It
	// covers the whole scope, not only Results.
	PassesOver bool
	// PossibleLosses explains, by partition, why an election that looks clean may still lose records.
	PossibleLosses map[TopicPartition]string

	Tally   ElectionTally
	Groups  []PreviewGroup // sorted by harm, then by effect, then largest first
	Leaders []LeaderCount  // sorted by broker ID

	// Uneven reports whether reordering replicas would balance the leaders better than an election.
	// It can be set if no strategy was requested and no election would help. It is also set if this
	// is a preferred election that would clearly worsen the balance.
	Uneven bool
	// Drained lists the brokers whose leaderships appear to have been moved to other brokers.
	// Reordering replicas would make them leaders again. The list is set only if Uneven is true and
	// the election changes no leaders.
	Drained []int32

	// Stop says whether the broker is safe to stop. It is nil unless the command set Stops.
	// If the resulting elections can't be simulated, the Leaders field is nil.
	Stop *StopVerdict

	// Move is the reassignment (command.PreviewElection.Move) that this preview answers, or nil.
	// MoveOutcome describes whether that reassignment will change the leader, and to which broker.
	// If it could not be simulated, Results is empty.
	Move        *ReassignmentTarget
	MoveOutcome string
}

// A StopVerdict says whether a broker is safe to stop.
type StopVerdict struct {
	Safe      string   // why stopping is safe; empty if it is unsafe or its safety is unknown
	Objection string   // why stopping is unsafe; may be empty if PreviewResult.Harm already shows why
	Unknown   []string // unknown factors that could make the outcome worse
	Stall     string   // how long a crash blocks writes before elections begin; empty for a controlled shutdown
}

// A StopHarm is the worst effect that stopping a broker has on a partition. Zero means no harm.
type StopHarm uint8

// The values of StopHarm, from least to most severe.
const (
	StopRejectsWrites StopHarm = iota + 1 // the partition rejects acks=all writes
	StopTakesOffline                      // the partition goes offline

	// StopIsHeldUp means that a controlled shutdown can't move the leader, so the partition goes
	// offline after a delay.
	StopIsHeldUp

	StopLosesRecords // the partition loses records
)

// A PreviewResult is the predicted election result for one partition. If Error is ErrNone, the
// election would write Verdict.New.
type PreviewResult struct {
	TopicPartition
	OldLeader int32
	Verdict   Verdict
	Error     KafkaError
	Harm      StopHarm // set only in the preview of a broker's stop
	Why       string   // explains the result, e.g. why the leader can't change
}

// An ElectionEffect classifies what an election does to one partition.
type ElectionEffect uint8

// The effects of an election, from most to least important to the operator.
const (
	ChangesUncleanly ElectionEffect = iota // the new leader is out of sync, so records may be lost
	ChangesLeader                          // an in-sync replica becomes the new leader
	CannotChange                           // the election fails
	ElectsAgain                            // the leader stays the same but gets a new leader epoch
	NotNeeded                              // the partition needs no election
)

// Effect returns the election's effect on the partition.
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

// An ElectionTally holds the number of partitions for each ElectionEffect.
type ElectionTally [NotNeeded + 1]int

// Changes returns the number of partitions whose leader changes.
func (t ElectionTally) Changes() int { return t[ChangesUncleanly] + t[ChangesLeader] }

// String returns a summary such as "30 leaders will change. 59 blocked, 617 unchanged."
func (t ElectionTally) String() string {
	summary := "No leaders would change."
	if n := t.Changes(); n > 0 {
		summary = text.Plural(n, "leader") + " will change."
	}

	var others []string
	if n := t[CannotChange]; n > 0 {
		others = append(others, fmt.Sprintf("%d blocked", n))
	}
	if n := t[ElectsAgain] + t[NotNeeded]; n > 0 {
		others = append(others, fmt.Sprintf("%d unchanged", n))
	}
	if len(others) > 0 {
		summary += " " + strings.Join(others, ", ") + "."
	}
	return summary
}

// LossText returns a sentence saying that n partitions will lose records in an election, or "No
// data loss." if n is 0. The sentence names the first partition in the list, so the list must not
// be empty if n is positive.
func LossText(lossy []TopicPartition, n int) string {
	switch n {
	case 0:
		return "No data loss."
	case 1:
		return lossy[0].String() + " will lose records."
	}
	return fmt.Sprintf("%s and %d more will lose records.", lossy[0], n-1)
}

// A PreviewGroup is a set of partitions that an election affects in the same way and for the same reason.
type PreviewGroup struct {
	Effect ElectionEffect
	Harm   StopHarm // if nonzero, the harm that all these partitions suffer, even if their effects differ
	Why    string   // why the leader can't change; set only for CannotChange

	Count int   // number of partitions in the group
	Shown []int // indexes into ElectionPreview.Results; may be fewer than Count
}

// A LeaderCount holds the number of partitions that a broker leads across the whole cluster, and
// how many it gains and loses in an election.
type LeaderCount struct {
	Broker       int32
	Before       int
	Gains, Loses int
}

// After returns the number of partitions that the broker will lead after the election.
func (c LeaderCount) After() int { return c.Before + c.Gains - c.Loses }

// maxResultsPerGroup is the number of results that an ElectionPreview keeps for each PreviewGroup.
const maxResultsPerGroup = 2000

// Summarize fills in p's Results, Total, Tally, Groups and Leaders from the results of an election in v.
func (p *ElectionPreview) Summarize(v *View, results []PreviewResult) {
	p.Total = len(results)
	p.groupResults(results)

	// Tally the effects, and count the leaderships that each broker gains and loses.
	gains := map[int32]int{}
	losses := map[int32]int{}
	for i := range results {
		r := &results[i]
		effect := r.Effect()
		p.Tally[effect]++
		if effect == ChangesLeader || effect == ChangesUncleanly {
			gains[r.Verdict.Leader]++
			losses[r.OldLeader]++
		}
	}

	for _, id := range v.KnownBrokers() {
		count := LeaderCount{Broker: id, Before: v.Leads(id), Gains: gains[id], Loses: losses[id]}
		p.Leaders = append(p.Leaders, count)
	}
}

// groupResults fills in p.Groups, and copies the first results of each group to p.Results.
func (p *ElectionPreview) groupResults(results []PreviewResult) {
	indexes := map[previewGroupKey]int{} // into p.Groups
	for i := range results {
		key := results[i].groupKey()
		if _, exists := indexes[key]; !exists {
			indexes[key] = len(p.Groups)
			p.Groups = append(p.Groups, PreviewGroup{Effect: key.effect, Harm: key.harm, Why: key.why})
		}

		group := &p.Groups[indexes[key]]
		group.Count++
		if group.Count <= maxResultsPerGroup {
			group.Shown = append(group.Shown, len(p.Results))
			p.Results = append(p.Results, results[i])
		}
	}

	slices.SortStableFunc(p.Groups, func(a, b PreviewGroup) int {
		return cmp.Or(
			cmp.Compare(b.Harm, a.Harm),     // worst first
			cmp.Compare(a.Effect, b.Effect), // most important first
			cmp.Compare(b.Count, a.Count),   // largest first
		)
	})
}

// A previewGroupKey identifies a PreviewGroup.
type previewGroupKey struct {
	effect ElectionEffect
	harm   StopHarm
	why    string
}

func (r *PreviewResult) groupKey() previewGroupKey {
	// Partitions that suffer the same harm form one group, whatever their effects.
	if r.Harm != 0 {
		return previewGroupKey{effect: ChangesLeader, harm: r.Harm}
	}

	key := previewGroupKey{effect: r.Effect()}
	if key.effect == CannotChange {
		key.why = r.Why
	}
	return key
}

// LogEnds holds the log end offsets of a partition's replicas at the time the brokers were queried.
type LogEnds struct {
	ByBroker map[int32]int64 // log end offset by broker ID

	Loss string // describes what an unclean election would lose; empty if unknown
}
