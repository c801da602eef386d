package broker

import (
	"slices"
	"time"

	"kstate/model"

	"github.com/twmb/franz-go/pkg/kmsg"
)

const latest = model.LatestIBP

var (
	epoch0 = time.Unix(1700000000, 0)
	t0     = model.TP("t", 0)
	idA    = model.Uuid{1}
	idB    = model.Uuid{2}
)

// state is one partition of a LeaderAndIsr; the zero values of a test are those
// of a first leadership: replicas 1,2,3, leader 1, epoch 0.
type state struct {
	tp             model.TopicPartition
	id             model.Uuid
	leader         int32
	epoch          int32
	partitionEpoch int32
	isr, replicas  []int32
	isNew          bool
	recovering     bool
}

type request struct {
	version         int16
	controllerEpoch int32
	brokerEpoch     int64
}

func (r request) leaderAndISR(states ...state) *kmsg.LeaderAndISRRequest {
	req := kmsg.NewPtrLeaderAndISRRequest()
	req.Version, req.ControllerID, req.ControllerEpoch, req.BrokerEpoch = r.version, 9, r.controllerEpoch, r.brokerEpoch
	for _, s := range states {
		p := kmsg.NewLeaderAndISRRequestTopicPartition()
		if s.isr == nil {
			s.isr = []int32{1, 2, 3}
		}
		if s.replicas == nil {
			s.replicas = []int32{1, 2, 3}
		}
		p.Topic, p.Partition, p.Leader, p.LeaderEpoch, p.ZKVersion = s.tp.Topic, s.tp.Partition, s.leader, s.epoch, s.partitionEpoch
		p.ISR, p.Replicas, p.IsNew, p.ControllerEpoch = s.isr, s.replicas, s.isNew, r.controllerEpoch
		if s.recovering {
			p.LeaderRecoveryState = 1
		}
		if r.version < 2 {
			req.PartitionStates = append(req.PartitionStates, p)
			continue
		}
		i := slices.IndexFunc(req.TopicStates, func(t kmsg.LeaderAndISRRequestTopicState) bool { return t.Topic == s.tp.Topic })
		if i < 0 {
			i = len(req.TopicStates)
			req.TopicStates = append(req.TopicStates, kmsg.LeaderAndISRRequestTopicState{Topic: s.tp.Topic, TopicID: s.id})
		}
		req.TopicStates[i].PartitionStates = append(req.TopicStates[i].PartitionStates, p)
	}
	return req
}

// leaderCodes are the top-level code and the partitions' codes of an answer, in
// the order of the request.
func leaderCodes(resp kmsg.Response) (int16, []int16) {
	r := resp.(*kmsg.LeaderAndISRResponse)
	var codes []int16
	for _, p := range r.Partitions {
		codes = append(codes, p.ErrorCode)
	}
	for _, t := range r.Topics {
		for _, p := range t.Partitions {
			codes = append(codes, p.ErrorCode)
		}
	}
	return r.ErrorCode, codes
}
