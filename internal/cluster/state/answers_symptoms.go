package state

import (
	"reflect"
	"slices"
)

// Symptoms are what shows only when the answers of several brokers are compared, with each other or with the times
// of the znodes.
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

// IsZero tells that there are none.
func (s Symptoms) IsZero() bool { return reflect.ValueOf(s).IsZero() }

// Zombie is a broker that answers without a registration.
type Zombie struct {
	Broker  int32              `json:"broker"`
	Address string             `json:"address"`
	Leads   map[string][]int32 `json:"leads,omitempty"` // as it tells its clients, by topic
}

// ForeignBroker has the id of a broker that is missing, and answers as a member of another cluster.
type ForeignBroker struct {
	Broker    int32  `json:"broker"`
	Address   string `json:"address"`
	ClusterID string `json:"cluster_id"`
}

// StalledFollower is a follower that has had time to join the ISR, and comes no closer to it.
type StalledFollower struct {
	Observed
	Follower int32     `json:"follower"`
	Kind     StallKind `json:"kind"`
}

// StallKind says what was seen of such a follower.
type StallKind string

// The kinds of standstills.
const (
	FetchesNothing StallKind = "fetches-nothing" // no record from this leader, or fewer than are written: then its logs have a Growth
	FetchesOthers  StallKind = "fetches-others"  // it gets those of other partitions
	CaughtUp       StallKind = "caught-up"       // it has all committed records
)

// Divergence says that two logs of an offline partition have different records, from Offset on at the latest.
type Divergence struct {
	Observed
	Newer  int32 `json:"newer"` // the broker whose records are from a later leader epoch
	Older  int32 `json:"older"`
	Offset int64 `json:"offset"`
}

// Overrun is the highest committed offset of a partition, if that is beyond the end of the leader's log.
type Overrun struct {
	Observed
	Group     string `json:"group"`
	Committed int64  `json:"committed_offset"`
	End       int64  `json:"end_offset"`
}

// Transaction is the oldest open one of a partition.
type Transaction struct {
	Observed
	Producer  int64 `json:"producer_id"`
	Start     int64 `json:"start_offset"`
	LastWrite int64 `json:"last_timestamp"` // in ms since 1970, by the producer's clock
}

// Zombie is nil unless this broker has answered without a registration, and still has none.
func (s *Cluster) Zombie(id int32) *Zombie {
	list := s.answers.Symptoms.Zombies
	i := slices.IndexFunc(list, func(z Zombie) bool { return z.Broker == id })
	if i < 0 || s.IsRegistered(id) {
		return nil
	}
	return &list[i]
}

// AheadOfZnodes lists the disputes in which the brokers have the higher leader epoch. A controller writes each epoch
// before it tells a broker, so these znodes have gone back. It is sorted.
func (s *Cluster) AheadOfZnodes() []ReportedPartition {
	list := slices.DeleteFunc(s.Disputes(), func(told ReportedPartition) bool {
		return told.Epoch <= s.cluster.Leadership(told.TopicPartition()).LeaderEpoch
	})
	slices.SortFunc(list, func(a, b ReportedPartition) int { return a.TopicPartition().Compare(b.TopicPartition()) })
	return list
}
