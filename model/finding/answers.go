package finding

import (
	"fmt"

	"kstate/internal/util/text"
	"kstate/model"
)

// Reported holds the fields of a Finding that come from querying the brokers. Each kind of finding
// sets only some of them. A numeric field is nil if its value is unknown.
type Reported struct {
	Partitions []string `json:"partitions,omitempty"`

	Listener string `json:"listener,omitempty"`
	Address  string `json:"address,omitempty"` // the advertised host:port

	Dir   string `json:"dir,omitempty"`   // a log directory
	Bytes *int64 `json:"bytes,omitempty"` // size of a log, or free space on a disk

	// ZooKeeperLeader and BrokersLeader give a partition's leader according to each of the two sources.
	ZooKeeperLeader *int32 `json:"zookeeper_leader,omitempty"`
	BrokersLeader   *int32 `json:"brokers_leader,omitempty"`

	*CopyProgress // nil unless the finding reports on replication

	OnDisk []LogOnDisk `json:"on_disk,omitempty"` // remaining logs of a topic that is being deleted
}

// CopyProgress describes how much of a leader's log a set of followers has replicated.
type CopyProgress struct {
	BytesTotal    int64  `json:"bytes_total"` // the leader's log size times the number of followers
	BytesCopied   int64  `json:"bytes_copied"`
	RecordsBehind *int64 `json:"records_behind,omitempty"` // the largest lag among the followers, in records

	SecondsLeft *int64 `json:"seconds_left,omitempty"` // nil unless the followers were seen catching up
	Untimed     bool   `json:"-"`                      // no estimate was made, so the replication rate is unknown
}

// String returns a human-readable description of the progress, such as "1.5 MB of 6.0 MB copied,
// about 40 s left".
func (p *CopyProgress) String() string {
	progress := fmt.Sprintf("%s of %s copied", text.ByteSize(p.BytesCopied), text.ByteSize(p.BytesTotal))
	if p.BytesTotal == 0 {
		progress = "nothing to copy"
	}
	if p.RecordsBehind != nil {
		progress += ", " + text.Plural(int(*p.RecordsBehind), "record") + " behind"
	}

	switch {
	case p.Untimed:
		return progress
	case p.SecondsLeft != nil:
		return progress + ", about " + formatTimeLeft(*p.SecondsLeft) + " left"
	case p.BytesCopied < p.BytesTotal:
		return progress + " and not currently catching up"
	}
	return progress
}

// formatTimeLeft formats a duration in hours or minutes if it has at least two of them, and
// otherwise in seconds. It rounds down.
func formatTimeLeft(seconds int64) string {
	const (
		minute = 60
		hour   = 60 * minute
	)
	switch {
	case seconds < 2*minute:
		return fmt.Sprintf("%d s", seconds)
	case seconds < 2*hour:
		return fmt.Sprintf("%d min", seconds/minute)
	}
	return fmt.Sprintf("%d h", seconds/hour)
}

// A LogOnDisk gives the location and size of a replica's log.
type LogOnDisk struct {
	Partition string `json:"partition"`
	Broker    int32  `json:"broker"`
	Dir       string `json:"dir"`
	Bytes     int64  `json:"bytes"`
}

// A BrokerReport summarizes the results of querying one broker.
type BrokerReport struct {
	Answers string // whether the broker responds, e.g. "yes", "stale", "silent", "denied" or "unreachable"
	Unfit   string // why the broker must not be made a leader; empty if there is no objection
	Disks   []Disk // nil if unknown
	Stopped bool   // the broker used to respond at its address but no longer accepts connections

	// UnfitFor gives the reason why the broker must not lead a particular partition.
	UnfitFor map[model.TopicPartition]string `json:"-"`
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
		return text.ByteSize(s.Bytes)
	}
	return "at least " + text.ByteSize(s.Bytes)
}
