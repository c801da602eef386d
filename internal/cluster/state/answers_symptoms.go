package state

import (
	"reflect"
	"slices"
)

// Symptoms holds the problems that are found only by comparing several brokers' responses with each
// other or with znode timestamps.
type Symptoms struct {
	Zombies          []Zombie          `json:"zombies,omitempty"`
	ForeignBrokers   []ForeignBroker   `json:"foreigners,omitempty"`
	MissingTopics    []string          `json:"missing_topics,omitempty"` // that brokers serve, and ZooKeeper lacks
	StalledFollowers []StalledFollower `json:"standstills,omitempty"`
	Divergences      []Divergence      `json:"divergences,omitempty"`
	EmptyStarts      []Observed        `json:"empty_starts,omitempty"` // the leader has no record from before its restart
	Overruns         []Overrun         `json:"overruns,omitempty"`
	Hanging          []Transaction     `json:"hanging_transactions,omitempty"`
}

// IsZero reports whether no symptoms were found.
func (s Symptoms) IsZero() bool { return reflect.ValueOf(s).IsZero() }

// A Zombie is a broker that responds to requests although it is not registered in ZooKeeper.
type Zombie struct {
	Broker  int32              `json:"broker"`
	Address string             `json:"address"`
	Leads   map[string][]int32 `json:"leads,omitempty"` // as it tells its clients, by topic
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
	FetchesNothing StallKind = "fetches-nothing" // no record from this leader, or fewer than are written: then its logs have a Growth
	FetchesOthers  StallKind = "fetches-others"  // it gets those of other partitions
	CaughtUp       StallKind = "caught-up"       // it has all committed records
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
	LastWrite int64 `json:"last_timestamp"` // in ms since 1970, by the producer's clock
}

// Zombie returns the details of broker id if it responded while unregistered and is still
// unregistered. Otherwise it returns nil.
func (s *Cluster) Zombie(id int32) *Zombie {
	list := s.answers.Symptoms.Zombies
	i := slices.IndexFunc(list, func(z Zombie) bool { return z.Broker == id })
	if i < 0 || s.IsRegistered(id) {
		return nil
	}
	return &list[i]
}

// AheadOfZnodes returns the partitions whose leader epoch is higher on the brokers than in
// ZooKeeper. Their znodes must have been rolled back, because a controller writes each epoch to
// ZooKeeper before notifying the brokers. The result is a sorted subset of Disputes.
func (s *Cluster) AheadOfZnodes() []ReportedPartition {
	list := slices.DeleteFunc(s.Disputes(), func(told ReportedPartition) bool {
		return told.Epoch <= s.cluster.Leadership(told.TopicPartition()).LeaderEpoch
	})
	slices.SortFunc(list, func(a, b ReportedPartition) int { return a.TopicPartition().Compare(b.TopicPartition()) })
	return list
}
