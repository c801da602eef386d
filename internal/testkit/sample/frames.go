package sample

import (
	"fmt"

	"kstate/model"
	"kstate/model/frame"
	"kstate/model/history"
	"kstate/model/znode"
)

// Now is the time that all sample frames show, in Unix milliseconds: 2026-11-29 18:38:14 UTC.
const Now = 1_795_977_494_000

// The brokers have the IDs 1 to brokerCount. Each one's epoch and port is its ID plus a base.
const (
	brokerCount = 3
	baseEpoch   = 20
	basePort    = 9090
)

// Cluster returns a healthy cluster with brokers 1 to 3 and the topics orders (3 partitions, 3
// replicas each), clicks (2 partitions, 2 replicas each) and unclean (1 partition, 2 replicas).
func Cluster() *model.Cluster {
	c := model.NewCluster()
	for id := int32(1); id <= brokerCount; id++ {
		endpoint := model.Endpoint{Listener: "PLAINTEXT", Protocol: "PLAINTEXT", Host: "127.0.0.1", Port: basePort + id}
		c.PutBroker(model.Broker{ID: id, Epoch: baseEpoch + int64(id), Endpoints: []model.Endpoint{endpoint}})
	}

	AddTopic(c, "clicks", []int32{1, 2}, []int32{2, 3})
	AddTopic(c, "orders", []int32{1, 2, 3}, []int32{2, 3, 1}, []int32{3, 1, 2})
	AddTopic(c, "unclean", []int32{1, 2})
	return c
}

// AddTopic adds a topic whose partitions and replicas are all online. The assignment lists the
// replicas of each partition. The first replica is the leader, and all are in sync.
func AddTopic(c *model.Cluster, name string, assignment ...[]int32) {
	c.AddTopic(name)
	for n, brokers := range assignment {
		tp := model.TP(name, int32(n))
		c.UpdateAssignment(tp, model.ReplicaAssignment{Replicas: brokers})
		c.PutLeadership(tp, Leadership(brokers[0], 0, brokers...))
		c.PutPartitionState(tp, model.OnlinePartition)
		for _, broker := range brokers {
			c.PutReplicaState(replica(tp, broker), model.OnlineReplica)
		}
	}
}

func replica(tp model.TopicPartition, broker int32) model.Replica {
	return model.Replica{TopicPartition: tp, Broker: broker}
}

// Leadership returns a partition's leader and ISR state with controller epoch 1.
func Leadership(leader, leaderEpoch int32, isr ...int32) *model.LeaderIsrAndControllerEpoch {
	return &model.LeaderIsrAndControllerEpoch{
		LeaderAndIsr:    model.LeaderAndIsr{Leader: leader, LeaderEpoch: leaderEpoch, ISR: isr},
		ControllerEpoch: 1,
	}
}

// LabFrame returns a frame for an idle, healthy lab cluster.
func LabFrame() *frame.Frame {
	return &frame.Frame{
		Mode:       frame.LabMode,
		Source:     "127.0.0.1:42811",
		Now:        Now,
		Run:        frame.Running,
		Connection: frame.Connection{Connected: true, Since: Now - 60_000},
		Controller: model.ControllerStatus{Status: model.ControllerActive, ID: 1000, Epoch: 1, Self: true},
		View:       Cluster().Freeze(),
		Brokers:    Brokers(),
		Position:   412,
		Channels: []model.Channel{
			{Broker: 1, Connected: true, Sent: 12},
			{Broker: 2, Connected: true, Sent: 11},
			{Broker: 3, Connected: true, Sent: 13},
		},
	}
}

// Brokers returns a live status for each broker in Cluster.
func Brokers() []history.BrokerStatus {
	var brokers []history.BrokerStatus
	for id := int32(1); id <= brokerCount; id++ {
		brokers = append(brokers, history.BrokerStatus{
			ID:        id,
			Epoch:     baseEpoch + int64(id),
			State:     history.BrokerLive,
			Leads:     2,
			Replicas:  4,
			Endpoints: []string{fmt.Sprintf("PLAINTEXT://127.0.0.1:%d", basePort+id)},
		})
	}
	return brokers
}

// DeletionFrame returns a frame in which the controller is paused partway through deleting the topic orders.
func DeletionFrame() *frame.Frame {
	f := LabFrame()
	f.View = deletingCluster().Freeze()
	f.Run = frame.Paused
	f.Position = 977
	f.History = History(40).Snapshot()

	// The controller is handling broker 2's response, and is about to mark its replica as deleted.
	orders0 := model.TP("orders", 0)
	f.Event = &model.QueuedEvent{
		Seq: 31,
		Event: &model.TopicDeletionStopReplicaResponseReceived{
			Broker:     2,
			Partitions: []model.PartitionError{{TopicPartition: orders0}},
		},
		EnqueuedAt: Now - 1300,
		Cause:      "broker 2 answered StopReplica",
	}
	f.PendingStep = &model.MoveReplica{
		Replica: replica(orders0, 2),
		From:    model.ReplicaDeletionStarted,
		To:      model.ReplicaDeletionSuccessful,
		Reason:  "broker 2 has deleted it",
	}

	// Five events are waiting, of which the frame lists the first two.
	f.QueueLen = 5
	f.Queue = []model.QueuedEvent{
		{
			Seq:        32,
			Event:      &model.BrokerChange{},
			EnqueuedAt: Now - 900,
			Cause:      "watch fired: NodeChildrenChanged /brokers/ids",
		},
		{Seq: 33, Event: &model.TopicDeletion{}, EnqueuedAt: Now - 20},
	}

	// A batch of requests has yet to be sent. Broker 2 is slow to respond, and broker 3 is disconnected.
	f.Open = &model.OpenRequests{
		Machine: model.ReplicaStateMachine,
		Total:   9,
		Entries: []model.BatchEntry{
			{Broker: 1, Kind: model.StopReplicaKind, Text: "orders-0 epoch=-2 delete"},
			{Broker: -1, Kind: model.UpdateMetadataKind, Text: "orders-0 leader=-2"},
		},
	}
	f.Channels[1] = model.Channel{
		Broker:    2,
		Connected: true,
		Depth:     2,
		Head:      "StopReplica orders-0 epoch=-2 delete (+2)",
		HeadSince: Now - 3400,
		Sent:      14,
	}
	f.Channels[2] = model.Channel{Broker: 3, Sent: 2}
	return f
}

// deletingCluster returns Cluster with two topics queued for deletion. The deletion of orders has
// started, and that of unclean is blocked.
func deletingCluster() *model.Cluster {
	c := Cluster()
	c.QueueTopicDeletion("orders")
	c.QueueTopicDeletion("unclean")
	c.BeginTopicDeletion("orders")
	c.MarkIneligible("unclean", model.OfflineReplicas)

	for n := range int32(3) {
		tp := model.TP("orders", n)
		for id := int32(1); id <= brokerCount; id++ {
			c.PutReplicaState(replica(tp, id), model.ReplicaDeletionStarted)
		}
		c.PutPartitionState(tp, model.OfflinePartition)
	}

	// Only two replicas have been deleted so far.
	c.PutReplicaState(replica(model.TP("orders", 0), 1), model.ReplicaDeletionSuccessful)
	c.PutReplicaState(replica(model.TP("orders", 0), 3), model.ReplicaDeletionSuccessful)
	return c
}

// History returns a history of n records that cycles through an input and several kinds of steps,
// including a failed ZooKeeper call.
func History(n int) *history.History {
	const (
		recordsPerEvent = 6
		intervalMillis  = 37
	)

	h := history.New(1 << 20)
	for i := range n {
		record := history.Record{
			Position: uint64(i + 1),
			At:       Now - int64(n-i)*intervalMillis,
			EventSeq: uint64(i/recordsPerEvent + 1),
		}
		event := model.QueuedEvent{Seq: uint64(i), Event: &model.TopicDeletion{}}
		tp := model.TP("orders", int32(i%3))

		switch i % recordsPerEvent {
		case 0:
			record.Input = &model.WatchFired{Path: znode.DeleteTopicsPath, Kind: model.NodeChildrenChanged}
		case 1:
			record.Step = &model.Begin{Event: event}
		case 2:
			record.Step = &model.MoveReplica{
				Replica: replica(tp, 1),
				From:    model.OnlineReplica,
				To:      model.OfflineReplica,
				Reason:  "its topic is being deleted",
			}
		case 3:
			write := model.Op{Kind: model.OpSet, Path: znode.TopicPartitionStatePath(tp), Version: 3}
			record.Step = &model.Call{Ops: []model.Op{write}, Fenced: true}
			record.Result = &model.Result{Ops: []model.OpResult{{Code: model.CodeBadVersion}}}
		case 4:
			record.Step = &model.RefuseReplica{
				Replica: replica(tp, 9),
				From:    model.NewReplica,
				To:      model.ReplicaDeletionStarted,
				Invalid: true,
				Reason:  "not a legal transition",
			}
		case 5:
			record.Step = &model.End{Event: event}
			record.Inferred = true
		}
		h.Append(record)
	}
	return h
}

// OfflineFrame returns a frame in which broker 2 is down and two partitions have no leader. In
// addition, orders-2 is in a failed log directory on broker 3, and orders-0 is being reassigned.
func OfflineFrame() *frame.Frame {
	const downBroker = 2
	ledByDownBroker := []model.TopicPartition{model.TP("clicks", 1), model.TP("orders", 1)}
	onDownBroker := []model.TopicPartition{
		model.TP("clicks", 0), model.TP("clicks", 1),
		model.TP("orders", 0), model.TP("orders", 1), model.TP("orders", 2),
		model.TP("unclean", 0),
	}

	c := Cluster()
	c.RemoveBroker(downBroker)
	for _, tp := range ledByDownBroker {
		c.PutPartitionState(tp, model.OfflinePartition)
		c.PutLeadership(tp, Leadership(model.NoLeader, 1, downBroker))
	}
	for _, tp := range onDownBroker {
		c.PutReplicaState(replica(tp, downBroker), model.OfflineReplica)
	}
	c.SetOfflineDir(replica(model.TP("orders", 2), 3), true)
	c.SetReassigning(model.TP("orders", 0), true)

	f := LabFrame()
	f.View = c.Freeze()
	status := &f.Brokers[downBroker-1]
	status.State = history.BrokerDown
	status.Epoch = 0
	status.Leads = 0

	// The controller is waiting for ZooKeeper to return the state of orders-1.
	read := model.Op{Kind: model.OpGet, Path: znode.TopicPartitionStatePath(model.TP("orders", 1))}
	f.Run = frame.Waiting
	f.PendingStep = &model.Call{Ops: []model.Op{read}}
	return f
}

// FrameOf returns a lab frame that shows c. It sets c's controller epoch to 1.
func FrameOf(c *model.Cluster) *frame.Frame {
	c.Epoch = 1
	f := LabFrame()
	f.View = c.Freeze()
	f.Brokers = history.BrokerStatuses(f.View)
	return f
}
