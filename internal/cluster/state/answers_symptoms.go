package state

import (
	"reflect"
	"slices"

	"kstate/model"
)

// Symptoms holds the problems that are found only by comparing several brokers' responses with each
// other or with znode timestamps.
type Symptoms struct {
	Zombies          []Zombie          `json:"zombies,omitempty"`
	Hung             []HungBroker      `json:"hung,omitempty"`
	ForeignBrokers   []ForeignBroker   `json:"foreigners,omitempty"`
	MissingTopics    []string          `json:"missing_topics,omitempty"` // served by brokers, but not in ZooKeeper
	StalledFollowers []StalledFollower `json:"standstills,omitempty"`
	Divergences      []Divergence      `json:"divergences,omitempty"`
	// EmptyStarts lists the partitions whose leader has no records from before its restart.
	EmptyStarts []Observed    `json:"empty_starts,omitempty"`
	Overruns    []Overrun     `json:"overruns,omitempty"`
	Hanging     []Transaction `json:"hanging_transactions,omitempty"`
}

// IsZero reports whether no symptoms were found.
func (s Symptoms) IsZero() bool { return reflect.ValueOf(s).IsZero() }

// A Zombie is a broker that responds to requests although it is not registered in ZooKeeper.
type Zombie struct {
	Broker  int32              `json:"broker"`
	Address string             `json:"address"`
	Leads   map[string][]int32 `json:"leads,omitempty"` // the partitions that it claims to lead, by topic; sorted
}

// A HungBroker is not registered in ZooKeeper, and has an address that accepts connections but doesn't respond.
// If the operator gave that address, it may also belong to another of the unregistered brokers.
type HungBroker struct {
	Broker  int32  `json:"broker"`
	Address string `json:"address"`
}

// A ForeignBroker is a broker from another cluster, according to the cluster ID that it reports. It
// has the same broker ID as a broker that is missing from this cluster.
type ForeignBroker struct {
	Broker    int32  `json:"broker"`
	Address   string `json:"address"`
	ClusterID string `json:"cluster_id"`
}

// A StalledFollower is a follower that has had enough time to join the ISR but is making no
// progress toward it.
type StalledFollower struct {
	Observed
	Follower int32     `json:"follower"`
	Kind     StallKind `json:"kind"`
}

// A StallKind classifies a StalledFollower by its observed fetch behaviour.
type StallKind string

// The kinds of stalled followers.
const (
	// FetchesNothing means that the follower gets no records from this leader, or fewer than are
	// being written. In the second case, Log.Growth is set for its logs.
	FetchesNothing StallKind = "fetches-nothing"
	// FetchesOthers means that it gets records for other partitions, but not for this one.
	FetchesOthers StallKind = "fetches-others"
	// CaughtUp means that it has all committed records, but is still outside the ISR.
	CaughtUp StallKind = "caught-up"
)

// A Divergence records that two logs of an offline partition contain different records, starting at
// or before Offset.
type Divergence struct {
	Observed
	Newer  int32 `json:"newer"` // the broker whose records are from a later leader epoch
	Older  int32 `json:"older"`
	Offset int64 `json:"offset"`
}

// An Overrun records that a partition's highest committed consumer offset is beyond the leader's
// log end offset.
type Overrun struct {
	Observed
	Group     string `json:"group"`
	Committed int64  `json:"committed_offset"`
	End       int64  `json:"end_offset"`
}

// A Transaction describes the oldest open transaction on a partition.
type Transaction struct {
	Observed
	Producer  int64 `json:"producer_id"`
	Start     int64 `json:"start_offset"`
	LastWrite int64 `json:"last_timestamp"` // in Unix milliseconds, by the producer's clock
}

// Zombie returns the details of broker id if it responded while unregistered and is still
// unregistered. Otherwise it returns nil.
func (s *Cluster) Zombie(id int32) *Zombie {
	zombies := s.answers.Symptoms.Zombies
	i := slices.IndexFunc(zombies, func(z Zombie) bool { return z.Broker == id })
	if i < 0 || s.IsRegistered(id) {
		return nil
	}
	return &zombies[i]
}

// AllRunWithoutZooKeeper reports whether brokers respond although none is registered. No controller can then tell
// them that they have lost their partitions, so their clients may be unaffected by what the znodes show.
func (s *Cluster) AllRunWithoutZooKeeper() bool {
	return s.answers.Symptoms.Zombies != nil && len(s.View().Brokers()) == 0
}

// MayBeServedWithoutZooKeeper reports whether one of those brokers acts as tp's leader. That doesn't show that tp
// accepts writes, because the leader may be waiting for a follower that it can't remove from the ISR.
func (s *Cluster) MayBeServedWithoutZooKeeper(tp model.TopicPartition) bool {
	return s.AllRunWithoutZooKeeper() && slices.ContainsFunc(s.answers.Symptoms.Zombies, func(z Zombie) bool {
		_, leads := slices.BinarySearch(z.Leads[tp.Topic], tp.Partition)
		return leads
	})
}

// Hung is like Zombie, for a broker that accepted a connection but didn't respond.
func (s *Cluster) Hung(id int32) *HungBroker {
	hung := s.answers.Symptoms.Hung
	i := slices.IndexFunc(hung, func(h HungBroker) bool { return h.Broker == id })
	if i < 0 || s.IsRegistered(id) {
		return nil
	}
	return &hung[i]
}

// AnyRunsUnregistered reports whether a broker without a registration has accepted a connection.
func (s Symptoms) AnyRunsUnregistered() bool { return s.Zombies != nil || s.Hung != nil }

// AheadOfZnodes returns the partitions whose leader epoch is higher on the brokers than in
// ZooKeeper. Their znodes must have been rolled back, because a controller writes each epoch to
// ZooKeeper before notifying the brokers. The result is a sorted subset of Disputes.
func (s *Cluster) AheadOfZnodes() []ReportedPartition {
	ahead := slices.DeleteFunc(s.Disputes(), func(reported ReportedPartition) bool {
		return reported.Epoch <= s.cluster.Leadership(reported.TopicPartition()).LeaderEpoch
	})
	slices.SortFunc(ahead, func(a, b ReportedPartition) int { return a.TopicPartition().Compare(b.TopicPartition()) })
	return ahead
}

// runningBrokers returns the brokers that accepted a connection although they weren't registered in this cluster.
func (s Symptoms) runningBrokers() (ids []int32) {
	for _, zombie := range s.Zombies {
		ids = append(ids, zombie.Broker)
	}
	for _, hung := range s.Hung {
		ids = append(ids, hung.Broker)
	}
	for _, foreign := range s.ForeignBrokers {
		ids = append(ids, foreign.Broker)
	}
	return ids
}
