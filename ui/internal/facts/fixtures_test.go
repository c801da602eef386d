package facts

import (
	"slices"

	"kstate/model"
	"kstate/model/finding"
	"kstate/model/frame"
)

// This file builds frames for the tests. A topic is written as the list of its partitions' states:
//
//	newFrame(map[string][]testPartition{"orders": {fullISR, leaderless}}, "orders")
//
// has a healthy orders-0 and an offline orders-1, and ranks orders as a troubled topic.

// A testPartition is a partition with replicas on brokers 1 and 2.
type testPartition struct {
	service finding.Service
	isr     []int32 // the first member is the leader; nil if there is no leader
}

var (
	fullISR      = testPartition{service: finding.ServiceOK, isr: []int32{1, 2}}
	notPreferred = testPartition{service: finding.ServiceOK, isr: []int32{2, 1}}
	shrunkISR    = testPartition{service: finding.ServiceOK, isr: []int32{1}}
	belowMinISR  = testPartition{service: finding.ServiceNoAcksAll, isr: []int32{1}}
	leaderless   = testPartition{service: finding.ServiceOffline}
)

func (p testPartition) addTo(cluster *model.Cluster, tp model.TopicPartition) {
	leadership := model.LeaderAndIsr{Leader: model.NoLeader, ISR: p.isr}
	state := model.OfflinePartition
	if p.isr != nil {
		leadership.Leader = p.isr[0]
		state = model.OnlinePartition
	}

	cluster.UpdateAssignment(tp, model.ReplicaAssignment{Replicas: []int32{1, 2}})
	cluster.PutLeadership(tp, &model.LeaderIsrAndControllerEpoch{LeaderAndIsr: leadership})
	cluster.PutPartitionState(tp, state)
}

// newFrame returns a frame with the given topics. Its health assessment ranks the troubled topics
// in the given order, worst first. The topic "old" is queued for deletion.
func newFrame(topics map[string][]testPartition, troubled ...string) *frame.Frame {
	cluster := model.NewCluster()
	services := &finding.Services{Topics: map[string]finding.TopicService{}, Troubled: troubled}
	for name, partitions := range topics {
		cluster.AddTopic(name)
		health := finding.TopicService{Rank: slices.Index(troubled, name) + 1} // 0 if not troubled
		for n, p := range partitions {
			p.addTo(cluster, model.TP(name, int32(n)))
			health.Counts[p.service]++
			health.Partitions = append(health.Partitions, finding.PartitionService{Partition: int32(n), Service: p.service})
			if len(p.isr) == 1 {
				health.UnderReplicated++
			}
		}
		services.Topics[name] = health
	}
	cluster.QueueTopicDeletion("old")

	view := cluster.Freeze()
	return &frame.Frame{View: view, Attention: &finding.Attention{View: view, Services: services}}
}

// newIncidentFrame returns a frame with a partition in each of the states above.
func newIncidentFrame() *frame.Frame {
	topics := map[string][]testPartition{
		"orders":                 {fullISR, shrunkISR, leaderless},
		"ledger":                 {shrunkISR, belowMinISR},
		"old":                    {fullISR},
		"clicks":                 {fullISR, notPreferred},
		model.GroupMetadataTopic: {fullISR},
	}
	return newFrame(topics, "orders", "ledger", "old")
}
