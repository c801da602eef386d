package model

// Asking is how the screen asks the brokers what ZooKeeper does not show.
type Asking struct {
	On      bool
	At      int64  // when the answers in use were asked for, in ms since 1970; 0 if there are none
	Problem string // why some or all of them could not be asked; empty if there is none
}

// BrokerReport is what one broker has said of itself.
type BrokerReport struct {
	Answers string // in one word: yes, stale, silent, unreachable, ...
	Unfit   string // why it must not be made a leader; empty if nothing speaks against it
	Disks   []Disk // nil if they are not known
	Stopped bool   // it has answered at its address before, and no longer takes connections
	// UnfitFor is Unfit for single partitions.
	UnfitFor map[TopicPartition]string `json:"-"`
}

// Disk is that of one of a broker's log directories.
type Disk struct {
	Failed        bool
	Total, Usable int64 // in bytes; Total is not positive if they are not known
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

// LogEnds is where the logs of a partition ended when the brokers were asked.
type LogEnds struct {
	ByBroker map[int32]int64
	Loss     string // what an unclean election loses, in words; empty if that is not known
	Best     int32  // the replica whose election loses least; only if Loss is known
}
