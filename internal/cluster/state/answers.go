package state

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"kstate/model"
)

// BrokerAnswers holds the results of querying the brokers. It must not be modified once it is
// shared. The zero value means that the brokers were not queried.
type BrokerAnswers struct {
	At int64 `json:"at"` // the time of the query, in Unix milliseconds

	// Brokers has an entry for each broker that was registered at that time.
	Brokers map[int32]*BrokerAnswer `json:"brokers"`

	// Disputes holds the brokers' metadata for the partitions on which no broker agrees with
	// ZooKeeper. It is valid only during ControllerEpoch, because a new controller sends the brokers
	// what it reads from ZooKeeper.
	ControllerEpoch int32               `json:"controller_epoch"`
	Disputes        []ReportedPartition `json:"disputes,omitempty"`

	// Bootstrapped is set if a bootstrap server responded at an address that no broker advertises.
	Bootstrapped bool `json:"bootstrapped,omitempty"`
	// Sampled is set if each broker was queried about the leaders of only some topics.
	Sampled bool `json:"sampled,omitempty"`
	// NewestTopic is the highest czxid of any topic at the time of the query. Files omit it, since
	// their topics can't change.
	NewestTopic int64 `json:"-"`

	Symptoms Symptoms `json:"symptoms,omitzero"`
}

// A BrokerAnswer holds one broker's responses. A field may be empty because the broker didn't
// supply the data. The Gaps field lists those cases.
type BrokerAnswer struct {
	Epoch    int64   `json:"broker_epoch"` // identifies the registration under which it was queried
	Listener string  `json:"listener,omitempty"`
	Address  string  `json:"address,omitempty"` // as the broker advertises it
	Contact  Contact `json:"contact"`
	Err      string  `json:"error,omitempty"` // why the broker didn't respond
	Gaps     []Gap   `json:"gaps,omitempty"`
	Traffic  int64   `json:"-"` // bytes sent to and received from the broker

	// Oldest and Newest are the range of Kafka releases that the broker may be running.
	Oldest model.InterBrokerProtocol `json:"oldest_release,omitempty"`
	Newest model.InterBrokerProtocol `json:"newest_release,omitempty"`
	// Settings holds only the broker configs that kstate's checks depend on.
	Settings map[string]string `json:"settings,omitempty"`

	Dirs []LogDir         `json:"dirs,omitempty"`
	Logs map[string][]Log `json:"logs,omitempty"` // by topic, sorted by partition
	// Positions covers the partitions that the broker leads. It is the input for a LossTracker.
	Positions []Position `json:"-"`
	// StartedEmpty records, for each log that was checked, whether it was empty when the broker
	// registered. The next round of queries reuses it to avoid repeating the searches by timestamp.
	StartedEmpty map[LogStart]bool `json:"-"`

	// The following problems were confirmed by a recheck, and the znodes had not changed in between.

	// Stale is the broker's partition metadata that differs from what the controller has decided.
	Stale []ReportedPartition `json:"stale,omitempty"`
	// Refusals are the errors that it returns for partitions that it should lead.
	Refusals []Refusal `json:"refusals,omitempty"`
	// Stalls are the partitions that it leads whose high watermark is lagging.
	Stalls []Stall `json:"stalls,omitempty"`
	// Offline lists its offline replicas, by topic. See Cluster.ShuttingDown.
	Offline map[string][]int32 `json:"offline,omitempty"`
	// Strays lists the partitions for which it has a log but no assigned replica, by topic.
	Strays map[string][]int32 `json:"strays,omitempty"`
	// OtherController is the controller ID that it gives to clients. It is set only if ZooKeeper has
	// named a different controller for a while.
	OtherController *int32 `json:"other_controller,omitempty"`
}

// A Contact is the outcome of kstate's attempt to reach a broker.
type Contact string

const (
	// Answered means that the broker responded.
	Answered Contact = "answered"
	// Silent means that it accepts connections but doesn't respond to the requests that clients need.
	Silent Contact = "silent"
	// Unreachable means that no connection could be made.
	Unreachable Contact = "unreachable"
	// Rejected means that the broker is there, but authentication or TLS failed.
	Rejected Contact = "rejected"
	// NoListener means that the broker doesn't advertise the listener that kstate uses, or that
	// kstate may not read its registration.
	NoListener Contact = "no-listener"
	// Left means that the broker stopped or restarted while it was being queried.
	Left Contact = "left"
)

// A Question is a category of information that kstate requests from brokers.
type Question string

const (
	AboutLeaders  Question = "leaders"
	AboutLogs     Question = "logs"
	AboutSpace    Question = "disk-space"
	AboutOffsets  Question = "offsets"
	AboutSettings Question = "settings"

	AboutCommits      Question = "committed-offsets"
	AboutTransactions Question = "transactions"
	AboutHistory      Question = "log-history"
)

// A Gap records that a broker left a Question unanswered, either entirely or for some topics.
type Gap struct {
	About Question `json:"about"`
	Why   string   `json:"why"`
}

// TimedOut is the Gap.Why for a request that a broker accepted but never responded to. It is also
// the BrokerAnswer.Err for a connection that was neither accepted nor refused.
const TimedOut = "timed out"

// Unknown stands for an offset, an epoch or a size that a broker has not reported.
const Unknown = -1

// A LogDir describes one of the directories in a broker's log.dirs.
type LogDir struct {
	Path   string `json:"path"`
	Failed bool   `json:"failed,omitempty"`

	// Total and Usable describe the directory's disk. They are Unknown before Kafka 3.3.
	Total  int64 `json:"total_bytes"`
	Usable int64 `json:"usable_bytes"`
}

// A Log describes a partition's log on a broker's disk.
type Log struct {
	Partition int32 `json:"partition"`
	// Epoch is the leader epoch that the broker reported along with End, or Unknown.
	Epoch int32 `json:"leader_epoch"`
	Bytes int64 `json:"bytes"`
	// End is the offset of the next record. Followers are queried for it only if something is
	// unusual about their partition; otherwise it is Unknown.
	End int64 `json:"end_offset"`
	// Growth is the log's growth in bytes per second. It is measured only while a replica catches up.
	Growth int64 `json:"bytes_per_second,omitempty"`
	// Dir is an index into BrokerAnswer.Dirs, or Unknown.
	Dir int16 `json:"dir"`
	// Unserved is set if the broker has the log but does not count it as one of its replicas.
	Unserved bool `json:"unserved,omitempty"`
}

// Observed identifies a partition and the version of its state znode at the time that a broker
// reported on it. The report is valid only until that znode changes.
type Observed struct {
	Topic     string `json:"topic"`
	Partition int32  `json:"partition"`
	Version   int32  `json:"state_version"`
}

// TopicPartition returns the observed partition.
func (o Observed) TopicPartition() model.TopicPartition { return model.TP(o.Topic, o.Partition) }

// A ReportedPartition is the metadata that a broker serves to its clients for one partition.
type ReportedPartition struct {
	Observed
	Missing bool  `json:"missing,omitempty"` // the broker doesn't know the partition
	Leader  int32 `json:"leader"`
	// Epoch is Unknown before Kafka 2.1. Before 2.4, it is also Unknown if it may be outdated.
	Epoch    int32   `json:"leader_epoch"`
	Replicas []int32 `json:"replicas,omitempty"`
	ISR      []int32 `json:"isr,omitempty"`
}

// HidesISR reports whether the partition's ISR is unknown. Before Kafka 2.4, brokers omit the ISR
// of a partition that has no leader.
func (b *ReportedPartition) HidesISR() bool {
	return b.Leader == model.NoLeader && b.Epoch == Unknown && len(b.ISR) == 0
}

// A Refusal is the error that a partition's leader returns to consumers.
type Refusal struct {
	Observed
	Code model.KafkaError `json:"code"`
}

// A Stall describes a partition whose high watermark is lagging. kstate queried the leader twice,
// and some records were uncommitted both times.
type Stall struct {
	Observed
	HighWatermark int64 `json:"high_watermark"`
	End           int64 `json:"end_offset"`
	// Seconds is a lower bound on how long those records have waited. It is 0 if the wait is unknown
	// or shorter than a second.
	Seconds int64 `json:"waited_seconds,omitempty"`
	// Followers lists the ISR members that lack some of those records or don't respond.
	Followers []int32 `json:"followers"`
}

// Asked reports whether the brokers were queried.
func (a BrokerAnswers) Asked() bool { return a.Brokers != nil }

// IDs returns the sorted IDs of the brokers that were queried.
func (a BrokerAnswers) IDs() []int32 { return slices.Sorted(maps.Keys(a.Brokers)) }

// Log returns the log that a broker reported for tp, if any. If none is found, the broker's
// response may have been incomplete. Use [BrokerAnswers.Knows] to check.
func (a BrokerAnswers) Log(broker int32, tp model.TopicPartition) (log Log, found bool) {
	b := a.Brokers[broker]
	if b == nil {
		return Log{}, false
	}
	return b.FindLog(tp)
}

// HasFailedDir reports whether the broker listed any of its log directories as failed.
func (b *BrokerAnswer) HasFailedDir() bool {
	return slices.ContainsFunc(b.Dirs, func(d LogDir) bool { return d.Failed })
}

// A LogStart is a key that identifies a log's first record. It includes the topic's creation zxid
// and the leader epoch, so it stays unambiguous if the topic is recreated or the log is truncated.
type LogStart struct {
	model.TopicPartition
	TopicCzxid  int64
	LeaderEpoch int32
}

// ConnectTimedOut reports whether kstate's attempt to connect to the broker timed out. Either a
// firewall is blocking a healthy broker, or the broker is hung and its listen backlog is full.
func (b *BrokerAnswer) ConnectTimedOut() bool { return b.Contact == Unreachable && b.Err == TimedOut }

// FindLog returns the log that the broker reported for tp, if any.
func (b *BrokerAnswer) FindLog(tp model.TopicPartition) (log Log, found bool) {
	logs := b.Logs[tp.Topic]
	i, found := slices.BinarySearchFunc(logs, tp.Partition, func(l Log, partition int32) int {
		return cmp.Compare(l.Partition, partition)
	})
	if !found {
		return Log{}, false
	}
	return logs[i], true
}

// LogEnd returns the log end offset that a broker reported for tp.
func (a BrokerAnswers) LogEnd(broker int32, tp model.TopicPartition) (end int64, known bool) {
	log, found := a.Log(broker, tp)
	return log.End, found && log.End != Unknown
}

// Knows reports whether the broker gave a complete response to q.
func (a BrokerAnswers) Knows(broker int32, q Question) bool {
	isAboutQ := func(g Gap) bool { return g.About == q }
	return a.HasAnswered(broker) && !slices.ContainsFunc(a.Brokers[broker].Gaps, isAboutQ)
}

// Reached reports whether any broker or bootstrap server responded. If none did, the fault may be
// on kstate's side.
func (a BrokerAnswers) Reached() bool {
	return a.Bootstrapped || slices.ContainsFunc(a.IDs(), a.HasAnswered)
}

// HasAnswered reports whether broker id was queried and responded.
func (a BrokerAnswers) HasAnswered(id int32) bool {
	b := a.Brokers[id]
	return b != nil && b.Contact == Answered
}

// validate checks responses loaded from a file, because the other methods assume that they are
// well formed.
func (a BrokerAnswers) validate() error {
	validContacts := []Contact{Answered, Silent, Unreachable, Rejected, NoListener, Left}
	byPartition := func(x, y Log) int { return cmp.Compare(x.Partition, y.Partition) }

	for _, id := range a.IDs() {
		b := a.Brokers[id]
		if b == nil || !slices.Contains(validContacts, b.Contact) {
			return fmt.Errorf("broker %d: field contact is missing or unknown", id)
		}

		hasInvalidDir := func(l Log) bool { return l.Dir < Unknown || int(l.Dir) >= len(b.Dirs) }
		for topic, logs := range b.Logs {
			if !slices.IsSortedFunc(logs, byPartition) {
				return fmt.Errorf("broker %d: the logs of %q are not sorted by partition", id, topic)
			}
			if slices.ContainsFunc(logs, hasInvalidDir) {
				return fmt.Errorf("broker %d: a log of %q is in a directory that is not listed", id, topic)
			}
		}
	}
	return nil
}
