package state

import "kstate/model"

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

// NearlyFullPercent is the share of free space below which a disk is nearly full.
const NearlyFullPercent = 5

// Spare returns how many bytes the directory's disk can take before it is nearly full. It is negative if the disk is
// nearly full already. Total must be known.
func (d LogDir) Spare() int64 { return d.Usable - d.Total/100*NearlyFullPercent }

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

// A LogStart is a key that identifies a log's first record. It includes the topic's creation zxid
// and the leader epoch, so it stays unambiguous if the topic is recreated or the log is truncated.
type LogStart struct {
	model.TopicPartition
	TopicCzxid  int64
	LeaderEpoch int32
}
