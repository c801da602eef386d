package model

import (
	"cmp"
	"fmt"
	"slices"
)

// LeaderGoal is where MoveLeaders puts the leaders.
type LeaderGoal uint8

// The goals.
const (
	BalanceLeaders LeaderGoal = iota + 1 // spread evenly over the brokers
	DrainLeaders                         // off some brokers
	RestoreLeaders                       // back, to a SavedOrder
	NamedLeader                          // on the broker that the operator names
)

type (
	// MoveLeaders reorders replicas and elects leaders, in batches. It copies no data.
	//
	// Send PreviewLeaders first, show Frame.LeaderPreview, and then send its Command. Admin mode answers
	// with a Plan that needs a Consent; the lab and control mode begin at once. In all three,
	// Frame.Batches shows the progress, and StopBatches ends it.
	MoveLeaders struct {
		Goal       LeaderGoal
		Scope      Scope   // RestoreLeaders ignores it
		Partitions []int32 `json:",omitempty"` // narrows the scope of a topic

		Brokers []int32 `json:",omitempty"` // to drain
		Rack    string  `json:",omitempty"` // whose brokers to drain

		Leader  int32 // of NamedLeader
		Unclean bool  // it may be elected although it is not in sync

		Order *SavedOrder `json:"-"` // to restore; nil for Frame.SavedOrder
		// Unfit are brokers that must not get a leader, and why. A preview fills it in from the brokers' answers.
		Unfit map[int32]string `json:",omitempty"`
		// UnfitReplicas is the same for single replicas of other brokers.
		UnfitReplicas map[Replica]string `json:"-"`
	}
	// PreviewLeaders works out what MoveLeaders would do. The answer is a new Frame.LeaderPreview.
	PreviewLeaders MoveLeaders
	// StopBatches ends a change after the batch under way.
	StopBatches struct{}
)

func (MoveLeaders) command()    {}
func (PreviewLeaders) command() {}
func (StopBatches) command()    {}

// LeaderPlan is what MoveLeaders comes to on a cluster. It never changes.
type LeaderPlan struct {
	Command MoveLeaders // carries it out
	What    string      // in a few words: drain broker 1
	Done    string      `json:"-"` // the same once it has happened: broker 1 drained; may be empty
	Refused string      // why it can't be done; then there is nothing else
	Outcome string      // what will happen or, without Changes, why nothing has to

	Changes  []LeaderChange  // sorted
	Brokers  []BrokerLeaders // by id; they count the partitions of the scope
	Skips    []LeaderSkip
	Warnings []string
}

// LosesRecords tells whether one of its elections is unclean.
func (p *LeaderPlan) LosesRecords() bool {
	return slices.ContainsFunc(p.Changes, func(c LeaderChange) bool { return c.Unclean })
}

// Unmet is the first reason why its goal is not reached in full, or nil. The plan may be nil.
func (p *LeaderPlan) Unmet() *LeaderSkip {
	for i := 0; p != nil && i < len(p.Skips); i++ {
		if p.Skips[i].Unmet {
			return &p.Skips[i]
		}
	}
	return nil
}

// LeaderChange is what happens to one partition: its replicas get another order, it gets another leader, or both.
type LeaderChange struct {
	TopicPartition
	From, To          []int32 // the same replicas
	OldLeader, Leader int32
	Election          Strategy // preferred or unclean; 0 if there is none
	Unclean           bool     // Leader is not in sync
	Loss              string   // what the brokers' answers say of that; empty if they were not asked
}

// Reorders tells whether the order of the replicas changes.
func (c *LeaderChange) Reorders() bool { return !slices.Equal(c.From, c.To) }

// Moves tells whether the partition gets another leader.
func (c *LeaderChange) Moves() bool { return c.Leader != c.OldLeader }

// String is a line of a plan.
func (c *LeaderChange) String() string {
	text := fmt.Sprintf("%s: leader %s", c.TopicPartition, LeaderName(c.OldLeader))
	if c.Leader == c.OldLeader {
		text += " stays"
	} else {
		text += " -> " + LeaderName(c.Leader)
	}
	if c.Reorders() {
		text += fmt.Sprintf(", replicas %s -> %s", JoinIDs(c.From), JoinIDs(c.To))
	}
	if c.Unclean {
		text += ", UNCLEAN: " + cmp.Or(c.Loss, "any records it is missing will be lost")
	}
	return text
}

// BrokerLeaders is how many partitions a broker leads.
type BrokerLeaders struct {
	Broker int32 `json:"broker"`
	Before int   `json:"before"`
	After  int   `json:"after"`
}

// LeaderSkip are partitions that keep their leaders for the same reason.
type LeaderSkip struct {
	Why        string // broker 1 is down
	Partitions []TopicPartition
	// Unmet tells that the goal is not reached without them: a drained broker still leads them, for example.
	Unmet bool
}

// String names the first few.
func (s *LeaderSkip) String() string {
	const named = 10
	verb := "skipped"
	if s.Unmet {
		verb = "can't get a new leader"
	}
	return fmt.Sprintf("%s %s (%s): %s", Plural(len(s.Partitions), "partition"), verb, s.Why, FirstOf(s.Partitions, named, ", "))
}

// SavedOrder is the order that replicas had before kstate changed it.
type SavedOrder struct {
	What       string           // the change: drain broker 1
	File       string           // empty if it is only in memory, as in the lab
	Partitions []SavedPartition // sorted
	Earlier    *SavedOrder      `json:"-"` // of the change before it; nil if that is not known
}

// SavedPartition is one partition of a SavedOrder.
type SavedPartition struct {
	TopicPartition
	TopicID  Uuid // zero before Kafka 2.8
	Replicas []int32
	// Reordered are the orders that kstate has planned since: more than one if it was interrupted. With
	// any other, somebody else has changed the partition.
	Reordered [][]int32
}

// BatchProgress is how far a change of leaders is.
type BatchProgress struct {
	What        string
	Done, Total int  // partitions of the batches that are over, and of all
	Batch, Of   int  // batches that are over, and all
	Moved       int  `json:"-"` // leaders that have changed as planned
	OnlyElects  bool `json:"-"` // it is an election, and no balance, drain or other change of the order
	Over        bool
	Result      string // once it is over
	Level       Level  // of the Result
}

// Moves is how many partitions get another leader.
func (p *LeaderPlan) Moves() (n int) {
	for i := range p.Changes {
		if p.Changes[i].Moves() {
			n++
		}
	}
	return n
}

// Result says in a line how the plan has ended: "broker 1 drained: 54 leaders moved".
func (p *LeaderPlan) Result(end *BatchProgress) string {
	if end.Done < end.Total || end.Moved < p.Moves() {
		return end.What + ": " + end.Result
	}
	text := cmp.Or(p.Done, end.What) + ": " + Plural(end.Moved, "leader") + " moved"
	if end.Level >= Warn {
		text += "; " + end.Result
	}
	return text
}
