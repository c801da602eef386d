package command

import (
	"cmp"
	"fmt"
	"slices"

	"kstate/internal/util/text"
	"kstate/model"
)

// A LeaderGoal specifies where MoveLeaders should place partition leaders.
type LeaderGoal uint8

// The goals of MoveLeaders.
const (
	BalanceLeaders LeaderGoal = iota + 1 // spread leaders evenly across the brokers
	DrainLeaders                         // move leaders off the given brokers
	RestoreLeaders                       // restore the replica order in a SavedOrder
	NamedLeader                          // move leaders to the broker that the operator names
	LongestLogs                          // run unclean elections that keep the most records
)

type (
	// MoveLeaders is the command that changes partition leaders by reordering replicas and running
	// elections in batches. It moves no data.
	//
	// Send PreviewLeaders first, show frame.Frame.LeaderPreview to the operator, and then send the
	// preview's Command. In admin mode, kstate responds with a Plan that the operator must confirm
	// (see Consent). In the lab and in control mode, the change starts immediately. In all three
	// modes, frame.Frame.Batches shows the progress and StopBatches stops the change.
	MoveLeaders struct {
		Goal       LeaderGoal
		Scope      model.Scope // ignored by RestoreLeaders
		Partitions []int32     `json:",omitempty"` // restricts a topic's Scope to these partition numbers

		Brokers []int32 `json:",omitempty"` // the brokers to drain
		Rack    string  `json:",omitempty"` // drain the brokers in this rack

		Leader  int32 // the broker to elect, for NamedLeader
		Unclean bool  // allow Leader to be elected even if it is out of sync

		Order *SavedOrder `json:"-"` // the order to restore; nil to use frame.Frame.SavedOrder

		// Unfit maps the brokers that must not be made leaders to the reason. PreviewLeaders fills
		// it in from the brokers' responses.
		Unfit map[int32]string `json:",omitempty"`
		// UnfitReplicas is like Unfit, but for individual replicas on other brokers.
		UnfitReplicas map[model.Replica]string `json:"-"`
		// BetterLeaders has the replicas that LongestLogs elects instead of Kafka's choice. It is filled
		// in like Unfit.
		BetterLeaders map[model.TopicPartition]int32 `json:"-"`
	}

	// PreviewLeaders is the command that computes what MoveLeaders would do. The result appears in
	// frame.Frame.LeaderPreview.
	PreviewLeaders MoveLeaders

	// StopBatches is the command that stops a leadership change after the current batch.
	StopBatches struct{}
)

func (MoveLeaders) command()    {}
func (PreviewLeaders) command() {}
func (StopBatches) command()    {}

// A LeaderPlan describes the changes that a MoveLeaders command would make to a cluster. It is immutable.
type LeaderPlan struct {
	Command MoveLeaders // the command that executes the plan
	What    string      // short description, e.g. "drain broker 1"
	Done    string      `json:"-"` // description once finished, e.g. "broker 1 drained"; may be empty

	Refused string // why the change is impossible; if set, the fields below are empty
	Outcome string // what will happen or, if Changes is empty, why no change is needed

	Changes  []LeaderChange  // sorted by partition
	Brokers  []BrokerLeaders // leader counts for the partitions in scope, sorted by broker ID
	Skips    []LeaderSkip
	Warnings []string
}

// LosesRecords reports whether the plan includes an unclean election.
func (p *LeaderPlan) LosesRecords() bool {
	return slices.ContainsFunc(p.Changes, func(c LeaderChange) bool { return c.Unclean })
}

// Unmet returns the first group of skipped partitions that keeps the plan from fully reaching its
// goal. It returns nil if there is none or p is nil.
func (p *LeaderPlan) Unmet() *LeaderSkip {
	if p == nil {
		return nil
	}
	for i := range p.Skips {
		if p.Skips[i].Unmet {
			return &p.Skips[i]
		}
	}
	return nil
}

// A LeaderChange describes the planned change to one partition, which gets a new replica order, a
// new leader or both.
type LeaderChange struct {
	model.TopicPartition
	From, To          []int32 // the replica order before and after; both contain the same replicas
	OldLeader, Leader int32   // the leader before and after

	Election model.Strategy // the preferred or unclean strategy; 0 if no election is needed
	Unclean  bool           // the new leader is not in the ISR
	Loss     string         // what an unclean election would lose; empty if the brokers weren't queried
}

// Reorders reports whether c changes the order of the partition's replicas.
func (c *LeaderChange) Reorders() bool { return !slices.Equal(c.From, c.To) }

// Moves reports whether c changes the partition's leader.
func (c *LeaderChange) Moves() bool { return c.Leader != c.OldLeader }

// String formats the change as one line of a plan.
func (c *LeaderChange) String() string { return c.TopicPartition.String() + ": " + c.Result() }

// Result describes the change without naming its partition.
func (c *LeaderChange) Result() string {
	description := "leader " + model.LeaderName(c.OldLeader)
	if c.Moves() {
		description += " -> " + model.LeaderName(c.Leader)
	} else {
		description += " stays"
	}
	if c.Reorders() {
		description += fmt.Sprintf(", replicas %s -> %s", model.JoinIDs(c.From), model.JoinIDs(c.To))
	}
	if c.Unclean {
		description += ", UNCLEAN: " + cmp.Or(c.Loss, "any records it is missing will be lost")
	}
	return description
}

// BrokerLeaders holds the number of partitions that a broker leads before and after a change.
type BrokerLeaders struct {
	Broker int32 `json:"broker"`
	Before int   `json:"before"`
	After  int   `json:"after"`
}

// A LeaderSkip is a group of partitions that a plan skips for the same reason. Their leaders stay unchanged.
type LeaderSkip struct {
	Why        string // e.g. "broker 1 is down"
	Partitions []model.TopicPartition

	// Unmet reports whether skipping these partitions keeps the plan from reaching its goal, for
	// example because a drained broker will still lead them.
	Unmet bool
}

// String returns the number of skipped partitions, the reason and the first few partition names.
func (s *LeaderSkip) String() string {
	const maxNames = 10

	verb := "skipped"
	if s.Unmet {
		verb = "can't get a new leader"
	}
	count := text.Plural(len(s.Partitions), "partition")
	names := text.FirstOf(s.Partitions, maxNames, ", ")
	return fmt.Sprintf("%s %s (%s): %s", count, verb, s.Why, names)
}

// A SavedOrder records each partition's replica order from before kstate changed it, so that the
// order can be restored.
type SavedOrder struct {
	What       string           // describes the change, e.g. "drain broker 1"
	File       string           // the file it is saved in; empty if kept only in memory, as in the lab
	Partitions []SavedPartition // sorted by partition
	Finished   bool             `json:"-"` // the change has reached its goal
	Earlier    *SavedOrder      `json:"-"` // the order saved by the previous change; nil if unknown
}

// AsFinished returns a copy of o that is Finished. Frames may share o itself, so it must not change.
func (o *SavedOrder) AsFinished() *SavedOrder {
	finished := *o
	finished.Finished = true
	return &finished
}

// A SavedPartition holds one partition's original replica order in a SavedOrder.
type SavedPartition struct {
	model.TopicPartition
	TopicID  model.Uuid // zero before Kafka 2.8
	Replicas []int32

	// Reordered lists the replica orders that kstate has planned since it saved the original order.
	// There can be several if a change was interrupted. If the partition's current order is neither
	// the original nor one of these, something other than kstate has changed it.
	Reordered [][]int32
}

// BatchProgress describes the progress of a leadership change that runs in batches.
type BatchProgress struct {
	What string // describes the change, e.g. "drain broker 1"

	Done, Total int  // number of partitions processed so far, and in total
	Batch, Of   int  // number of batches finished so far, and in total
	Moved       int  `json:"-"` // number of leaders that have changed as planned
	OnlyElects  bool `json:"-"` // the change is a plain election, not a balance, drain or other reordering

	Over   bool        // the change has ended, successfully or not
	Result string      // describes the outcome, once the change has ended
	Level  model.Level // severity of Result
}

// Moves returns the number of partitions whose leader the plan changes.
func (p *LeaderPlan) Moves() int {
	n := 0
	for i := range p.Changes {
		if p.Changes[i].Moves() {
			n++
		}
	}
	return n
}

// Result returns a one-line summary of the plan's outcome, such as "broker 1 drained: 54 leaders
// moved". The argument is the plan's final progress report.
func (p *LeaderPlan) Result(end *BatchProgress) string {
	incomplete := end.Done < end.Total || end.Moved < p.Moves()
	if incomplete {
		return end.What + ": " + end.Result
	}

	description := cmp.Or(p.Done, end.What) + ": " + text.Plural(end.Moved, "leader") + " moved"
	if end.Level >= model.Warn {
		description += "; " + end.Result
	}
	return description
}
