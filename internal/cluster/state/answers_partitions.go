package state

import "kstate/model"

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
