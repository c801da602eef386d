package model

import (
	"fmt"
	"strings"
)

// A Strategy is a partition leader election strategy.
// Kafka: PartitionLeaderElectionStrategy.
type Strategy uint8

const (
	// OfflineStrategy elects a leader for a partition that has lost its leader.
	// Kafka: OfflinePartitionLeaderElectionStrategy, with allowUnclean false.
	OfflineStrategy Strategy = iota + 1

	// OfflineUncleanStrategy is like OfflineStrategy, but allows an unclean election regardless of
	// the topic's config.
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

var strategyNames = [...]string{
	OfflineStrategy:            "offline",
	OfflineUncleanStrategy:     "unclean",
	ReassignStrategy:           "reassign",
	PreferredStrategy:          "preferred",
	ControlledShutdownStrategy: "controlled-shutdown",
}

// String returns the strategy's command-line name.
func (s Strategy) String() string { return strategyNames[s] }

// Strategies lists all election strategies.
var Strategies = []Strategy{
	OfflineStrategy, OfflineUncleanStrategy, ReassignStrategy, PreferredStrategy, ControlledShutdownStrategy,
}

// ParseStrategy returns the strategy with the given command-line name.
func ParseStrategy(name string) (Strategy, error) {
	for _, s := range Strategies {
		if s.String() == name {
			return s, nil
		}
	}
	return 0, fmt.Errorf("%q is not a strategy; use one of preferred, offline, unclean, reassign, controlled-shutdown", name)
}

// A Candidate describes a replica's eligibility in a leader election.
type Candidate struct {
	Broker int32 `json:"broker"`

	Registered   bool `json:"registered"`        // the broker is registered, though it may be shutting down
	Unknown      bool `json:"unknown,omitempty"` // the data source doesn't show whether the broker is up
	ShuttingDown bool `json:"shutting_down"`

	RunsUnregistered bool `json:"-"` // see View.RunsUnregistered

	OfflineDir bool `json:"offline_dir"` // the replica is on a failed log directory
	Online     bool `json:"online"`      // the replica counts as online under the election's strategy
	InISR      bool `json:"in_isr"`
}

// Electable reports whether the candidate can become the leader without losing records.
func (c *Candidate) Electable() bool { return c.Online && c.InISR && !c.ShuttingDown }

// String returns a sentence that explains why the candidate can't be elected cleanly. If it can be,
// the sentence says that it is up and in sync.
func (c *Candidate) String() string {
	if obstacle := c.Obstacle(); obstacle != "" {
		return obstacle
	}
	return fmt.Sprintf("broker %d is up and in sync", c.Broker)
}

// Obstacle returns the reason why the candidate can't be elected cleanly, or "" if it can.
func (c *Candidate) Obstacle() string {
	switch {
	case c.Unknown && c.InISR:
		return fmt.Sprintf("broker %d is not known to be up", c.Broker)
	case c.Unknown:
		return fmt.Sprintf("broker %d is not in sync, and not known to be up", c.Broker)
	case !c.Registered:
		return fmt.Sprintf("broker %d is %s", c.Broker, Absence(c.RunsUnregistered))
	case c.OfflineDir:
		return fmt.Sprintf("broker %d has its replica on a failed log directory", c.Broker)
	case c.ShuttingDown:
		return fmt.Sprintf("broker %d is shutting down", c.Broker)
	case !c.InISR:
		return fmt.Sprintf("broker %d is not in sync", c.Broker)
	}
	return ""
}

// A Verdict is the result of an election for one partition.
type Verdict struct {
	Strategy   Strategy
	Leader     int32       // NoLeader if no replica could be elected
	Unclean    bool        // the new leader wasn't in the ISR, so records may be lost
	Candidates []Candidate // the replicas, in the order in which they were considered

	// New is the leader and ISR to write to ZooKeeper, or nil if no leader was elected. Its
	// PartitionEpoch is unchanged from before the election.
	New *LeaderAndIsr

	// Recipients lists the brokers that get a LeaderAndIsr request once the new leader has been
	// written to ZooKeeper. It is unused if New is nil.
	Recipients []int32

	Why string // why no leader was elected
}

// String returns the election's strategy and outcome. The outcome is either the new leader, ISR and
// leader epoch, or the reason why the election failed.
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
