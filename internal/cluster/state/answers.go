package state

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"kstate/model"
)

// BrokerAnswers is what the brokers say of themselves. The zero value means that they were not asked.
// Once it is handed on, it doesn't change.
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

// BrokerAnswer is what one broker has said. Whatever Gaps names is not known, however empty it looks.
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

	// The following were still so at a second look, and the znodes had not changed until then.
	Stale    []ReportedPartition `json:"stale,omitempty"`    // what differs from what the controller has decided
	Refusals []Refusal           `json:"refusals,omitempty"` // of partitions that it should lead
	Stalls   []Stall             `json:"stalls,omitempty"`   // of partitions that it leads
	Offline  map[string][]int32  `json:"offline,omitempty"`  // its offline replicas, by topic; see Cluster.ShuttingDown
	Strays   map[string][]int32  `json:"strays,omitempty"`   // its logs that are not assigned to it, by topic
	// OtherController is the controller that it names to clients, if ZooKeeper has had another one for a while.
	OtherController *int32 `json:"other_controller,omitempty"`
}

// Contact tells how far kstate got with a broker.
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

// Question is something that brokers are asked about.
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

// Gap is a question that a broker has not answered, or not for all topics.
type Gap struct {
	About Question `json:"about"`
	Why   string   `json:"why"`
}

// TimedOut is the Why of a request that a broker has accepted, and never answered. It is also the Err of a
// connection that was neither accepted nor refused.
const TimedOut = "timed out"

// Unknown stands for an offset, an epoch or a size that a broker has not given.
const Unknown = -1

// LogDir is one of a broker's log.dirs.
type LogDir struct {
	Path   string `json:"path"`
	Failed bool   `json:"failed,omitempty"`
	Total  int64  `json:"total_bytes"`  // of its disk; Unknown before Kafka 3.3
	Usable int64  `json:"usable_bytes"` // the same
}

// Log is the log of a partition on a broker's disk.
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

// Observed names the partition of an observation. That holds only as long as the state znode has this version.
type Observed struct {
	Topic     string `json:"topic"`
	Partition int32  `json:"partition"`
	Version   int32  `json:"state_version"`
}

// TopicPartition is the partition.
func (o Observed) TopicPartition() model.TopicPartition { return model.TP(o.Topic, o.Partition) }

// ReportedPartition is what a broker tells its clients about a partition.
type ReportedPartition struct {
	Observed
	Missing  bool    `json:"missing,omitempty"` // it does not know the partition
	Leader   int32   `json:"leader"`
	Epoch    int32   `json:"leader_epoch"` // Unknown before Kafka 2.1; before 2.4, also if it may be outdated
	Replicas []int32 `json:"replicas,omitempty"`
	ISR      []int32 `json:"isr,omitempty"`
}

// HidesISR reports whether the ISR is unknown. Before Kafka 2.4, a broker names none for a partition without a leader.
func (b *ReportedPartition) HidesISR() bool {
	return b.Leader == model.NoLeader && b.Epoch == Unknown && len(b.ISR) == 0
}

// Refusal is the error with which a broker answers a consumer.
type Refusal struct {
	Observed
	Code model.KafkaError `json:"code"`
}

// Stall is a high watermark that has not passed, between two looks, the records that were waiting at the first.
type Stall struct {
	Observed
	HighWatermark int64 `json:"high_watermark"`
	End           int64 `json:"end_offset"`
	// Seconds is how long those records have waited at least; 0 if that is less than one, or unknown.
	Seconds int64 `json:"waited_seconds,omitempty"`
	// Followers are in sync, and lack some of those records, or do not answer.
	Followers []int32 `json:"followers"`
}

// Asked tells whether the brokers were asked.
func (a BrokerAnswers) Asked() bool { return a.Brokers != nil }

// IDs lists the brokers that were asked, in order.
func (a BrokerAnswers) IDs() []int32 { return slices.Sorted(maps.Keys(a.Brokers)) }

// Log finds a broker's log of a partition. If there is none, ask Knows whether that means anything.
func (a BrokerAnswers) Log(broker int32, tp model.TopicPartition) (log Log, found bool) {
	b := a.Brokers[broker]
	if b == nil {
		return Log{}, false
	}
	return b.FindLog(tp)
}

// HasFailedDir tells whether the broker has said that one of its log directories has failed.
func (b *BrokerAnswer) HasFailedDir() bool {
	return slices.ContainsFunc(b.Dirs, func(d LogDir) bool { return d.Failed })
}

// LogStart identifies the first record of a log, also across a deletion of its topic or a truncation.
type LogStart struct {
	model.TopicPartition
	TopicCzxid  int64
	LeaderEpoch int32
}

// ConnectTimedOut reports whether nothing came back when kstate tried to connect. A firewall before a healthy broker
// has that effect, and so has the full listen backlog of a hung one.
func (b *BrokerAnswer) ConnectTimedOut() bool { return b.Contact == Unreachable && b.Err == TimedOut }

// FindLog finds the broker's log of a partition.
func (b *BrokerAnswer) FindLog(tp model.TopicPartition) (log Log, found bool) {
	logs := b.Logs[tp.Topic]
	i, found := slices.BinarySearchFunc(logs, tp.Partition, func(l Log, n int32) int { return cmp.Compare(l.Partition, n) })
	if !found {
		return Log{}, false
	}
	return logs[i], true
}

// LogEnd is the offset at which a broker's log of a partition ends.
func (a BrokerAnswers) LogEnd(broker int32, tp model.TopicPartition) (end int64, known bool) {
	log, found := a.Log(broker, tp)
	return log.End, found && log.End != Unknown
}

// Knows tells whether a broker has answered a question in full.
func (a BrokerAnswers) Knows(broker int32, q Question) bool {
	b := a.Brokers[broker]
	return b != nil && b.Contact == Answered && !slices.ContainsFunc(b.Gaps, func(g Gap) bool { return g.About == q })
}

// Reached tells whether any broker has answered. If none has, the fault may be on kstate's side.
func (a BrokerAnswers) Reached() bool {
	return a.Bootstrapped || slices.ContainsFunc(a.IDs(), func(id int32) bool { return a.Brokers[id].Contact == Answered })
}

// HasAnswered tells whether a broker was asked, and has answered.
func (a BrokerAnswers) HasAnswered(id int32) bool {
	b := a.Brokers[id]
	return b != nil && b.Contact == Answered
}

// check finds what a file must not have, because the methods rely on it.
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
