package model

import (
	"cmp"
	"fmt"
	"strings"
)

// Strategy is a way to elect a leader.
// Kafka: PartitionLeaderElectionStrategy.
type Strategy uint8

const (
	// OfflineStrategy elects a leader for a partition that has lost its leader.
	// Kafka: OfflinePartitionLeaderElectionStrategy, with allowUnclean false.
	OfflineStrategy Strategy = iota + 1
	// OfflineUncleanStrategy is like OfflineStrategy, but allows an unclean election regardless of the topic's config.
	// Kafka: OfflinePartitionLeaderElectionStrategy, with allowUnclean true.
	OfflineUncleanStrategy
	// ReassignStrategy elects one of a reassignment's target replicas.
	// Kafka: ReassignPartitionLeaderElectionStrategy.
	ReassignStrategy
	// PreferredStrategy elects the first assigned replica if it is live and in sync.
	// Kafka: PreferredReplicaPartitionLeaderElectionStrategy.
	PreferredStrategy
	// ControlledShutdownStrategy moves leadership off brokers that are shutting down.
	// Kafka: ControlledShutdownPartitionLeaderElectionStrategy.
	ControlledShutdownStrategy
)

var strategyNames = [...]string{"", "offline", "unclean", "reassign", "preferred", "controlled-shutdown"}

// String is the name on the command line.
func (s Strategy) String() string { return strategyNames[s] }

// Strategies lists all five.
var Strategies = []Strategy{OfflineStrategy, OfflineUncleanStrategy, ReassignStrategy, PreferredStrategy, ControlledShutdownStrategy}

// ParseStrategy reads the name on the command line.
func ParseStrategy(name string) (Strategy, error) {
	for _, s := range Strategies {
		if s.String() == name {
			return s, nil
		}
	}
	return 0, fmt.Errorf("%q is not a strategy; use one of preferred, offline, unclean, reassign, controlled-shutdown", name)
}

// Candidate is one replica in an election, and whether it can lead.
type Candidate struct {
	Broker       int32 `json:"broker"`
	Registered   bool  `json:"registered"`        // its broker is registered, maybe shutting down
	Unknown      bool  `json:"unknown,omitempty"` // the source does not show whether it is
	ShuttingDown bool  `json:"shutting_down"`
	OfflineDir   bool  `json:"offline_dir"`
	Online       bool  `json:"online"` // live, as far as this strategy needs it
	InISR        bool  `json:"in_isr"`
}

// Electable tells whether it can lead without a loss of records.
func (c *Candidate) Electable() bool { return c.Online && c.InISR && !c.ShuttingDown }

// String says whether it can lead, or why not.
func (c *Candidate) String() string {
	return cmp.Or(c.Obstacle(), fmt.Sprintf("broker %d is up and in sync", c.Broker))
}

// Obstacle is why it is not electable; empty if it is.
func (c *Candidate) Obstacle() string {
	switch {
	case c.Unknown && c.InISR:
		return fmt.Sprintf("broker %d is not known to be up", c.Broker)
	case c.Unknown:
		return fmt.Sprintf("broker %d is not in sync, and not known to be up", c.Broker)
	case !c.Registered:
		return fmt.Sprintf("broker %d is down", c.Broker)
	case c.OfflineDir:
		return fmt.Sprintf("broker %d has its replica on a failed log directory", c.Broker)
	case c.ShuttingDown:
		return fmt.Sprintf("broker %d is shutting down", c.Broker)
	case !c.InISR:
		return fmt.Sprintf("broker %d is not in sync", c.Broker)
	}
	return ""
}

// Verdict is the result of an election for one partition.
type Verdict struct {
	Strategy   Strategy
	Leader     int32 // NoLeader if nobody could be elected
	Unclean    bool
	Candidates []Candidate // in the order in which they were considered
	// New is the record to be written; its partition epoch is still the one read. Nil
	// without a leader.
	New        *LeaderAndIsr
	Recipients []int32 // brokers that get LeaderAndIsr once New is written; without New nobody does
	Why        string  // why nobody was elected
}

// String names the strategy, the new leader and the candidates.
func (v *Verdict) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s: ", v.Strategy)
	switch {
	case v.Leader == NoLeader:
		b.WriteString("no leader")
	case v.Unclean:
		fmt.Fprintf(&b, "leader %d UNCLEAN", v.Leader)
	default:
		fmt.Fprintf(&b, "leader %d", v.Leader)
	}
	if v.New != nil {
		fmt.Fprintf(&b, " isr %s epoch %d", JoinIDs(v.New.ISR), v.New.LeaderEpoch)
	}
	if v.Why != "" {
		b.WriteString(" (" + v.Why + ")")
	}
	return b.String()
}
