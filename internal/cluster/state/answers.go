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
	At int64 `json:"at"` // when they were asked, in ms since 1970
	// Brokers has an entry for each broker that was registered then.
	Brokers map[int32]*BrokerAnswer `json:"brokers"`
	// Disputes are what the brokers say of partitions on which none of them agrees with the znodes. They end
	// with this ControllerEpoch: a new controller tells the brokers what the znodes have.
	ControllerEpoch int32               `json:"controller_epoch"`
	Disputes        []ReportedPartition `json:"disputes,omitempty"`
	// Bootstrapped tells that a bootstrap server has answered, at an address that no broker advertises.
	Bootstrapped bool `json:"bootstrapped,omitempty"`
	// Sampled tells that each broker was asked about the leaders of only some topics.
	Sampled bool `json:"sampled,omitempty"`
	// NewestTopic is the highest czxid of any topic at the time of the query. Files omit it, since their topics can't change.
	NewestTopic int64 `json:"-"`

	Symptoms Symptoms `json:"symptoms,omitzero"`
}

// A BrokerAnswer holds one broker's responses. A field may be empty because the broker didn't
// supply the data. The Gaps field lists those cases.
type BrokerAnswer struct {
	Epoch    int64   `json:"broker_epoch"` // of its registration
	Listener string  `json:"listener,omitempty"`
	Address  string  `json:"address,omitempty"` // as the broker advertises it
	Contact  Contact `json:"contact"`
	Err      string  `json:"error,omitempty"` // why it has not answered
	Gaps     []Gap   `json:"gaps,omitempty"`
	Traffic  int64   `json:"-"` // bytes to and from it

	// Oldest and Newest are the range of releases that it may run.
	Oldest   model.InterBrokerProtocol `json:"oldest_release,omitempty"`
	Newest   model.InterBrokerProtocol `json:"newest_release,omitempty"`
	Settings map[string]string         `json:"settings,omitempty"` // only those by which kstate judges

	Dirs []LogDir         `json:"dirs,omitempty"`
	Logs map[string][]Log `json:"logs,omitempty"` // by topic, sorted by partition
	// Positions are those of the partitions that it leads, for a LossTracker.
	Positions []Position `json:"-"`
	// StartedEmpty has what searches by time have shown since it registered, so that the next round need not repeat them.
	StartedEmpty map[LogStart]bool `json:"-"`

	// The following problems were confirmed by a recheck, and the znodes had not changed in between.
	Stale    []ReportedPartition `json:"stale,omitempty"`    // what differs from what the controller has decided
	Refusals []Refusal           `json:"refusals,omitempty"` // of partitions that it should lead
	Stalls   []Stall             `json:"stalls,omitempty"`   // of partitions that it leads
	Offline  map[string][]int32  `json:"offline,omitempty"`  // its offline replicas, by topic; see Cluster.ShuttingDown
	Strays   map[string][]int32  `json:"strays,omitempty"`   // its logs that are not assigned to it, by topic
	// OtherController is the controller that it names to clients, if ZooKeeper has had another one for a while.
	OtherController *int32 `json:"other_controller,omitempty"`
}

// A Contact is the outcome of kstate's attempt to reach a broker.
type Contact string

const (
	Answered    Contact = "answered"
	Silent      Contact = "silent"      // it accepts a connection, and answers nothing that clients need
	Unreachable Contact = "unreachable" // no connection can be made
	// Rejected is a broker that is there, but with which kstate can't talk: the login or TLS has failed.
	Rejected Contact = "rejected"
	// NoListener is a broker that does not advertise the listener that kstate uses, or whose registration
	// kstate may not read.
	NoListener Contact = "no-listener"
	// Left is a broker that stopped or restarted while it was asked.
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

// TimedOut is the Why of a request that a broker has accepted, and never answered. It is also the Err of a
// connection that was neither accepted nor refused.
const TimedOut = "timed out"

// Unknown stands for an offset, an epoch or a size that a broker has not given.
const Unknown = -1

// A LogDir describes one of the directories in a broker's log.dirs.
type LogDir struct {
	Path   string `json:"path"`
	Failed bool   `json:"failed,omitempty"`
	Total  int64  `json:"total_bytes"`  // of its disk; Unknown before Kafka 3.3
	Usable int64  `json:"usable_bytes"` // the same
}

// A Log describes a partition's log on a broker's disk.
type Log struct {
	Partition int32 `json:"partition"`
	// Epoch is the leader epoch that the broker gives with End, or Unknown.
	Epoch int32 `json:"leader_epoch"`
	Bytes int64 `json:"bytes"`
	// End is the offset of the next record. Followers are asked for it only if something is unusual
	// about their partition; otherwise it is Unknown.
	End int64 `json:"end_offset"`
	// Growth is how many bytes it has gained in a second. That is measured only while a replica catches up.
	Growth int64 `json:"bytes_per_second,omitempty"`
	Dir    int16 `json:"dir"` // an index of Dirs, or Unknown
	// Unserved tells that the broker has the log, but does not count it as one of its replicas.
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
	Missing  bool    `json:"missing,omitempty"` // it does not know the partition
	Leader   int32   `json:"leader"`
	Epoch    int32   `json:"leader_epoch"` // Unknown before Kafka 2.1; before 2.4, also if it may be outdated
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
	// Seconds is how long those records have waited at least; 0 if that is less than one, or unknown.
	Seconds int64 `json:"waited_seconds,omitempty"`
	// Followers are in sync, and lack some of those records, or do not answer.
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
	i, found := slices.BinarySearchFunc(logs, tp.Partition, func(l Log, n int32) int { return cmp.Compare(l.Partition, n) })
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
	b := a.Brokers[broker]
	return b != nil && b.Contact == Answered && !slices.ContainsFunc(b.Gaps, func(g Gap) bool { return g.About == q })
}

// Reached reports whether any broker or bootstrap server responded. If none did, the fault may be
// on kstate's side.
func (a BrokerAnswers) Reached() bool {
	return a.Bootstrapped || slices.ContainsFunc(a.IDs(), func(id int32) bool { return a.Brokers[id].Contact == Answered })
}

// HasAnswered reports whether broker id was queried and responded.
func (a BrokerAnswers) HasAnswered(id int32) bool {
	b := a.Brokers[id]
	return b != nil && b.Contact == Answered
}

// check validates responses loaded from a file, because the other methods assume that they are well formed.
func (a BrokerAnswers) check() error {
	for _, id := range a.IDs() {
		b := a.Brokers[id]
		if b == nil || !slices.Contains([]Contact{Answered, Silent, Unreachable, Rejected, NoListener, Left}, b.Contact) {
			return fmt.Errorf("broker %d: field contact is missing or unknown", id)
		}
		for topic, logs := range b.Logs {
			if !slices.IsSortedFunc(logs, func(x, y Log) int { return cmp.Compare(x.Partition, y.Partition) }) {
				return fmt.Errorf("broker %d: the logs of %q are not sorted by partition", id, topic)
			}
			if slices.ContainsFunc(logs, func(l Log) bool { return l.Dir < Unknown || int(l.Dir) >= len(b.Dirs) }) {
				return fmt.Errorf("broker %d: a log of %q is in a directory that is not listed", id, topic)
			}
		}
	}
	return nil
}
