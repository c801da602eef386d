package sample

import (
	"fmt"

	"kstate/model"
)

// Now is the clock of all frames: 2026-11-29 18:38:14 UTC.
const Now = 1_795_977_494_000

// Cluster returns a healthy cluster with brokers 1 to 3 and the topics orders (3 partitions, 3
// replicas each), clicks (2 partitions, 2 replicas each) and unclean (1 partition, 2 replicas).
func Cluster() *model.Cluster {
	c := model.NewCluster()
	for id := int32(1); id <= 3; id++ {
		c.PutBroker(model.Broker{ID: id, Epoch: 20 + int64(id), Endpoints: []model.Endpoint{{Listener: "PLAINTEXT", Protocol: "PLAINTEXT", Host: "127.0.0.1", Port: 9090 + id}}})
	}
	AddTopic(c, "clicks", []int32{1, 2}, []int32{2, 3})
	AddTopic(c, "orders", []int32{1, 2, 3}, []int32{2, 3, 1}, []int32{3, 1, 2})
	AddTopic(c, "unclean", []int32{1, 2})
	return c
}

// AddTopic adds a topic whose partitions and replicas are all online.
func AddTopic(c *model.Cluster, name string, assignment ...[]int32) {
	c.AddTopic(name)
	for n, ids := range assignment {
		tp := model.TP(name, int32(n))
		c.UpdateAssignment(tp, model.ReplicaAssignment{Replicas: ids})
		c.PutLeadership(tp, Leadership(ids[0], 0, ids...))
		c.PutPartitionState(tp, model.OnlinePartition)
		for _, id := range ids {
			c.PutReplicaState(model.Replica{TopicPartition: tp, Broker: id}, model.OnlineReplica)
		}
	}
}

// Leadership returns a partition's leader and ISR state with controller epoch 1.
func Leadership(leader, epoch int32, isr ...int32) *model.LeaderIsrAndControllerEpoch {
	return &model.LeaderIsrAndControllerEpoch{LeaderAndIsr: model.LeaderAndIsr{Leader: leader, LeaderEpoch: epoch, ISR: isr}, ControllerEpoch: 1}
}

// LabFrame returns a frame for an idle, healthy lab cluster.
func LabFrame() *model.Frame {
	return &model.Frame{
		Mode: model.LabMode, Source: "127.0.0.1:42811", Now: Now, Run: model.Running,
		Connection: model.Connection{Connected: true, Since: Now - 60_000},
		Controller: model.ControllerStatus{Status: "active", ID: 1000, Epoch: 1, Self: true},
		View:       Cluster().Freeze(),
		Brokers:    Brokers(),
		Position:   412,
		Channels:   []model.Channel{{Broker: 1, Connected: true, Sent: 12}, {Broker: 2, Connected: true, Sent: 11}, {Broker: 3, Connected: true, Sent: 13}},
	}
}

// Brokers returns a live status for each broker in Cluster.
func Brokers() []model.BrokerStatus {
	var out []model.BrokerStatus
	for id := int32(1); id <= 3; id++ {
		out = append(out, model.BrokerStatus{ID: id, Epoch: 20 + int64(id), State: "live", Leads: 2, Replicas: 4, Endpoints: []string{fmt.Sprintf("PLAINTEXT://127.0.0.1:909%d", id)}})
	}
	return out
}

// DeletionFrame returns a frame in which the controller is paused partway through deleting the topic orders.
func DeletionFrame() *model.Frame {
	c := Cluster()
	for _, topic := range []string{"orders", "unclean"} {
		c.QueueTopicDeletion(topic)
	}
	c.BeginTopicDeletion("orders")
	c.MarkIneligible("unclean", model.OfflineReplicas)
	for n := range int32(3) {
		for id := int32(1); id <= 3; id++ {
			c.PutReplicaState(model.Replica{TopicPartition: model.TP("orders", n), Broker: id}, model.ReplicaDeletionStarted)
		}
		c.PutPartitionState(model.TP("orders", n), model.OfflinePartition)
	}
	r := model.Replica{TopicPartition: model.TP("orders", 0), Broker: 2}
	for _, id := range []int32{1, 3} {
		c.PutReplicaState(model.Replica{TopicPartition: r.TopicPartition, Broker: id}, model.ReplicaDeletionSuccessful)
	}
	f := LabFrame()
	f.View = c.Freeze()
	f.Run = model.Paused
	f.Position = 977
	f.At = &model.MoveReplica{Replica: r, From: model.ReplicaDeletionStarted, To: model.ReplicaDeletionSuccessful, Reason: "broker 2 has deleted it"}
	f.Event = &model.QueuedEvent{Seq: 31, Event: &model.TopicDeletionStopReplicaResponseReceived{Broker: 2, Partitions: []model.PartitionError{{TopicPartition: r.TopicPartition}}}, EnqueuedAt: Now - 1300, Cause: "broker 2 answered StopReplica"}
	f.Queue = []model.QueuedEvent{{Seq: 32, Event: &model.BrokerChange{}, EnqueuedAt: Now - 900, Cause: "watch fired: NodeChildrenChanged /brokers/ids"}, {Seq: 33, Event: &model.TopicDeletion{}, EnqueuedAt: Now - 20}}
	f.QueueLen = 5
	f.History = History(40).Snapshot()
	f.Open = &model.OpenRequests{Machine: model.ReplicaStateMachine, Total: 9, Entries: []model.BatchEntry{
		{Broker: 1, Kind: model.StopReplicaKind, Text: "orders-0 epoch=-2 delete"}, {Broker: -1, Kind: model.UpdateMetadataKind, Text: "orders-0 leader=-2"}}}
	f.Channels[1] = model.Channel{Broker: 2, Connected: true, Depth: 2, Head: "StopReplica orders-0 epoch=-2 delete (+2)", HeadSince: Now - 3400, Sent: 14}
	f.Channels[2] = model.Channel{Broker: 3, Sent: 2}
	return f
}

// History returns a history of n records that cycles through an input and several kinds of steps,
// including a failed ZooKeeper call.
func History(n int) *model.History {
	h := model.NewHistory(1 << 20)
	for i := range n {
		r := model.Record{Position: uint64(i + 1), At: Now - int64(n-i)*37, EventSeq: uint64(i/6 + 1)}
		tp := model.TP("orders", int32(i%3))
		switch i % 6 {
		case 0:
			r.Input = &model.WatchFired{Path: model.DeleteTopicsPath, Kind: model.NodeChildrenChanged}
		case 1:
			r.Step = &model.Begin{Event: model.QueuedEvent{Seq: uint64(i), Event: &model.TopicDeletion{}}}
		case 2:
			r.Step = &model.MoveReplica{Replica: model.Replica{TopicPartition: tp, Broker: 1}, From: model.OnlineReplica, To: model.OfflineReplica, Reason: "its topic is being deleted"}
		case 3:
			r.Step = &model.Call{Ops: []model.Op{{Kind: model.OpSet, Path: model.TopicPartitionStatePath(tp), Version: 3}}, Fenced: true}
			r.Result = &model.Result{Ops: []model.OpResult{{Code: model.CodeBadVersion}}}
		case 4:
			r.Step = &model.RefuseReplica{Replica: model.Replica{TopicPartition: tp, Broker: 9}, From: model.NewReplica, To: model.ReplicaDeletionStarted, Invalid: true, Reason: "not a legal transition"}
		case 5:
			r.Step = &model.End{Event: model.QueuedEvent{Seq: uint64(i), Event: &model.TopicDeletion{}}}
			r.Inferred = true
		}
		h.Append(r)
	}
	return h
}

// OfflineFrame returns a frame in which broker 2 is down and two partitions have no leader.
func OfflineFrame() *model.Frame {
	c := Cluster()
	c.RemoveBroker(2)
	for _, tp := range []model.TopicPartition{model.TP("clicks", 1), model.TP("orders", 1)} {
		c.PutPartitionState(tp, model.OfflinePartition)
		c.PutLeadership(tp, Leadership(model.NoLeader, 1, 2))
	}
	for _, tp := range []model.TopicPartition{model.TP("clicks", 0), model.TP("clicks", 1), model.TP("orders", 0), model.TP("orders", 1), model.TP("orders", 2), model.TP("unclean", 0)} {
		c.PutReplicaState(model.Replica{TopicPartition: tp, Broker: 2}, model.OfflineReplica)
	}
	c.SetOfflineDir(model.Replica{TopicPartition: model.TP("orders", 2), Broker: 3}, true)
	c.SetReassigning(model.TP("orders", 0), true)
	f := LabFrame()
	f.View = c.Freeze()
	f.Brokers[1].State = "down"
	f.Brokers[1].Epoch = 0
	f.Brokers[1].Leads = 0
	f.Run = model.Waiting
	f.At = &model.Call{Ops: []model.Op{{Kind: model.OpGet, Path: model.TopicPartitionStatePath(model.TP("orders", 1))}}}
	return f
}
