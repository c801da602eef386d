package throttle

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"kstate/model/znode"
)

// A Side says whether a throttle applies to the leader or the follower. Its value is the prefix of the
// throttle's config names.
type Side string

// The sides of replication.
const (
	Leader   Side = "leader"
	Follower Side = "follower"
)

// Sides lists both sides.
var Sides = [...]Side{Leader, Follower}

// ListKey returns the name of the topic config that lists the throttled replicas.
func (s Side) ListKey() string { return string(s) + ".replication.throttled.replicas" }

// RateKey returns the name of the broker config that sets the rate.
func (s Side) RateKey() string { return string(s) + ".replication.throttled.rate" }

// allReplicas is the list that throttles every replica of a topic. No reassignment tool writes it.
const allReplicas = "*"

// A Config is the dynamic config of one topic or broker.
type Config map[string]string

// ListsReplicas reports whether a topic's config throttles any replica.
func (c Config) ListsReplicas() bool {
	return len(c.entries(Leader)) > 0 || len(c.entries(Follower)) > 0
}

// ListsAll reports whether a topic's config has a "*" on either side.
func (c Config) ListsAll() bool { return c.listsAll(Leader) || c.listsAll(Follower) }

func (c Config) listsAll(side Side) bool { return strings.TrimSpace(c[side.ListKey()]) == allReplicas }

// ListedPartitions returns, in order, the partitions that a topic's config names on either side.
func (c Config) ListedPartitions() (partitions []int32) {
	for _, entry := range slices.Concat(c.entries(Leader), c.entries(Follower)) {
		if partition, isValid := partitionOf(entry); isValid {
			partitions = append(partitions, partition)
		}
	}
	slices.Sort(partitions)
	return slices.Compact(partitions)
}

// Rate returns the rate in a broker's config, and reports whether it has a valid one.
func (c Config) Rate(side Side) (Rate, bool) {
	rate, err := strconv.ParseInt(strings.TrimSpace(c[side.RateKey()]), 10, 64)
	return Rate(rate), err == nil
}

// entries splits a list of throttled replicas, such as "0:1,1:2".
func (c Config) entries(side Side) []string {
	isSeparator := func(r rune) bool { return r == ',' || r == ' ' }
	return strings.FieldsFunc(c[side.ListKey()], isSeparator)
}

// partitionOf returns the partition of an entry of the form PARTITION:BROKER.
func partitionOf(entry string) (partition int32, isValid bool) {
	number, _, hasColon := strings.Cut(entry, ":")
	partition, isValid = znode.ParseID(number)
	return partition, isValid && hasColon
}

// Configs holds the configs that a change depends on. One that is missing counts as empty.
type Configs struct {
	Topics  map[string]Config
	Brokers map[int32]Config
}

// An Edit changes the throttle's keys in the config of one topic or broker, and keeps all others.
type Edit struct {
	EntityType string // znode.ConfigTypeTopics or znode.ConfigTypeBrokers
	Name       string
	Set        Config
	Unset      []string
}

func topicEdit(topic string) Edit {
	return Edit{EntityType: znode.ConfigTypeTopics, Name: topic, Set: Config{}}
}

func brokerEdit(id int32) Edit {
	return Edit{EntityType: znode.ConfigTypeBrokers, Name: strconv.Itoa(int(id)), Set: Config{}}
}

// Path returns the path of the config's znode.
func (e Edit) Path() string { return znode.ConfigEntityPath(e.EntityType, e.Name) }

// IsForTopic reports whether the edit changes a topic's config, as opposed to a broker's.
func (e Edit) IsForTopic() bool { return e.EntityType == znode.ConfigTypeTopics }

// Apply returns a copy of old with the edit made.
func (e Edit) Apply(old Config) Config {
	edited := Config{}
	maps.Copy(edited, old)
	maps.Copy(edited, e.Set)
	for _, key := range e.Unset {
		delete(edited, key)
	}
	return edited
}

func (e Edit) changes(old Config) bool { return !maps.Equal(old, e.Apply(old)) }
