package state

import (
	"cmp"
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
}

// BrokerAnswer is what one broker has said. Whatever Gaps names is not known, however empty it looks.
type BrokerAnswer struct {
	Listener string  `json:"listener,omitempty"`
	Address  string  `json:"address,omitempty"` // as the broker advertises it
	Contact  Contact `json:"contact"`
	Err      string  `json:"error,omitempty"` // why it has not answered
	Gaps     []Gap   `json:"gaps,omitempty"`

	Dirs []LogDir         `json:"dirs,omitempty"`
	Logs map[string][]Log `json:"logs,omitempty"` // by topic, sorted by partition

	// The following were the same at two looks, between which the znodes did not change.
	Beliefs  []Belief               `json:"beliefs,omitempty"`  // only those that differ from the znodes
	Refusals []Refusal              `json:"refusals,omitempty"` // of partitions that it should lead
	Stalls   []Stall                `json:"stalls,omitempty"`   // of partitions that it leads
	Offline  []model.TopicPartition `json:"offline,omitempty"`  // its replicas in failed directories
}

// Contact tells how far kstate got with a broker.
type Contact string

const (
	Answered    Contact = "answered"
	Silent      Contact = "silent"      // it accepts a connection, and answers nothing
	Unreachable Contact = "unreachable" // no connection can be made
	// Rejected is a broker that is there, but with which kstate can't talk: the login or TLS has failed.
	Rejected Contact = "rejected"
	// NoListener is a broker that does not advertise the listener that kstate uses.
	NoListener Contact = "no-listener"
)

// Question is something that brokers are asked about.
type Question string

const (
	AboutLeaders  Question = "leaders"
	AboutLogs     Question = "logs"
	AboutSpace    Question = "disk-space"
	AboutOffsets  Question = "offsets"
	AboutSettings Question = "settings"
)

// Gap is a question that a broker has not answered, or not for all topics.
type Gap struct {
	About Question `json:"about"`
	Why   string   `json:"why"`
}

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
	Dir uint8 `json:"dir"` // an index of Dirs
	// Unserved tells that the broker has the log, but does not count it as one of its replicas.
	Unserved bool `json:"unserved,omitempty"`
}

// Belief is what a broker tells its clients about a partition.
type Belief struct {
	Partition model.TopicPartition `json:"partition"`
	Missing   bool                 `json:"missing,omitempty"` // it does not know the partition
	Leader    int32                `json:"leader"`
	Epoch     int32                `json:"leader_epoch"` // Unknown before Kafka 2.1
	Replicas  []int32              `json:"replicas,omitempty"`
	ISR       []int32              `json:"isr,omitempty"`
}

// Refusal is the error with which a broker answers a consumer.
type Refusal struct {
	Partition model.TopicPartition `json:"partition"`
	Code      model.KafkaError     `json:"code"`
}

// Stall is a high watermark that stands still below the end of the leader's log.
type Stall struct {
	Partition     model.TopicPartition `json:"partition"`
	HighWatermark int64                `json:"high_watermark"`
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
