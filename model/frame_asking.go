package model

// This file holds what the dashboard learns by querying the brokers: whether they respond, how full
// their disks are and how long their logs are. ZooKeeper shows none of this.

// Asking is the status of broker polling, which the dashboard uses to learn facts that aren't in ZooKeeper.
type Asking struct {
	On      bool   // polling is turned on; see AskBrokers
	At      int64  // time of the latest results from the brokers, in Unix milliseconds; 0 if there are none
	Problem string // why some or all brokers couldn't be queried; empty if there was no problem
	Failed  bool   // the Problem concerns every broker, so the findings rest on the znodes alone
	Skipped string // why there is nobody to query; empty if there is
}

// A BrokerReport summarizes the results of querying one broker.
type BrokerReport struct {
	Answers string // whether the broker responds, e.g. "yes", "stale", "silent", "denied" or "unreachable"
	Unfit   string // why the broker must not be made a leader; empty if there is no objection
	Disks   []Disk // nil if unknown
	Stopped bool   // the broker used to respond at its address but no longer accepts connections

	// UnfitFor gives the reason why the broker must not lead a particular partition.
	UnfitFor map[TopicPartition]string `json:"-"`
}

// A Disk describes the disk that holds one of a broker's log directories.
type Disk struct {
	Failed        bool
	Total, Usable int64 // in bytes; Total is zero or negative if the sizes are unknown
}

// TopicSize is the total size of a topic's replicas when the brokers were queried.
type TopicSize struct {
	Bytes int64
	Exact bool // if false, some replicas' sizes are unknown and Bytes is a lower bound
}

// String returns the size for use in a sentence, such as "at least 1.5 MB".
func (s TopicSize) String() string {
	if s.Exact {
		return ByteSize(s.Bytes)
	}
	return "at least " + ByteSize(s.Bytes)
}

// LogEnds holds the log end offsets of a partition's replicas at the time the brokers were queried.
type LogEnds struct {
	ByBroker map[int32]int64 // log end offset by broker ID

	Loss string // describes what an unclean election would lose; empty if unknown
	Best int32  // the replica to elect for the smallest data loss; valid only if the Loss field is set
}
