package whatif

import (
	"strconv"

	"kstate/model"
)

// Memory describes a controller's in-memory state and the changes that it has made in ZooKeeper.
// It is the form in which "kstate failover" prints its results as JSON. Partitions appear by name,
// such as "orders-0".
type Memory struct {
	Epoch int32 `json:"epoch"`

	LiveBrokers  []int32             `json:"live_brokers"`
	ShuttingDown []int32             `json:"shutting_down"`
	OfflineDirs  map[string][]string `json:"offline_dirs"` // partitions in failed log directories, by broker

	TopicsToBeDeleted     []string `json:"topics_to_be_deleted"`
	TopicsDeletionStarted []string `json:"topics_deletion_started"`
	TopicsIneligible      []string `json:"topics_ineligible"`

	Reassigning           []string `json:"reassigning"`
	OfflinePartitionCount int      `json:"offline_partition_count"`
	PreferredImbalance    int      `json:"preferred_imbalance_count"`

	Partitions map[string]Partition               `json:"partitions"`
	Replicas   map[string]map[string]ReplicaState `json:"replicas"` // by partition, then by broker
	Znodes     Znodes                             `json:"znodes"`
}

// A ReplicaState is Kafka's name for the state of a replica, such as "OnlineReplica".
type ReplicaState = string

// A Partition is the controller's in-memory state for one partition. Leader and ISR are nil if its
// leadership is unknown.
type Partition struct {
	State         string  `json:"state"`
	Leader        *int32  `json:"leader"`
	ISR           []int32 `json:"isr"`
	LeaderEpoch   *int32  `json:"leader_epoch,omitempty"`
	RecoveryState int8    `json:"leader_recovery_state,omitempty"`
	Replicas      []int32 `json:"replicas"`
	Adding        []int32 `json:"adding,omitempty"`
	Removing      []int32 `json:"removing,omitempty"`
}

// memory describes the current state of c's controller.
func (c *Copy) memory() *Memory {
	v := c.engine.View()
	m := &Memory{
		Epoch:                 v.Epoch,
		LiveBrokers:           cloneNonNil(v.Live()),
		ShuttingDown:          cloneNonNil(v.ShuttingDown()),
		OfflineDirs:           map[string][]string{},
		TopicsToBeDeleted:     v.TopicsToBeDeleted.Slice(),
		TopicsDeletionStarted: v.TopicsWithDeletionStarted.Slice(),
		TopicsIneligible:      v.TopicsIneligibleForDeletion.Slice(),
		Reassigning:           []string{},
		OfflinePartitionCount: v.OfflinePartitionCount,
		PreferredImbalance:    v.PreferredReplicaImbalanceCount,
		Partitions:            make(map[string]Partition, v.PartitionCount()),
		Replicas:              make(map[string]map[string]ReplicaState, v.PartitionCount()),
		Znodes:                c.changedZnodes(),
	}

	for t := range v.Entries() {
		for n, p := range t.Entries() {
			m.addPartition(model.TP(t.Name, n).String(), p)
		}
	}
	return m
}

func (m *Memory) addPartition(name string, p *model.Partition) {
	if p.Reassigning {
		m.Reassigning = append(m.Reassigning, name)
	}
	for _, r := range p.Replicas {
		if r.OfflineDir {
			broker := strconv.Itoa(int(r.Broker))
			m.OfflineDirs[broker] = append(m.OfflineDirs[broker], name)
		}
	}
	if p.Assignment != nil {
		m.Partitions[name] = describePartition(p)
		m.Replicas[name] = replicaStates(p)
	}
}

func describePartition(p *model.Partition) Partition {
	out := Partition{
		State:    p.State.String(),
		Replicas: cloneNonNil(p.Assignment.Replicas),
		Adding:   p.Assignment.Adding,
		Removing: p.Assignment.Removing,
	}
	leadership := p.Leadership
	if leadership == nil {
		return out
	}

	out.Leader = &leadership.Leader
	out.ISR = cloneNonNil(leadership.ISR)
	out.RecoveryState = int8(leadership.Recovery)

	// For a partition that is being deleted, the epoch depends on an order that Kafka doesn't specify.
	epochIsArbitrary := p.State == model.NonExistentPartition && leadership.Leader == model.NoLeader
	if !epochIsArbitrary {
		out.LeaderEpoch = &leadership.LeaderEpoch
	}
	return out
}

// replicaStates returns the states of p's replicas, by broker ID.
func replicaStates(p *model.Partition) map[string]ReplicaState {
	states := map[string]ReplicaState{}
	for _, r := range p.Replicas {
		if r.State != model.NoReplicaState {
			states[strconv.Itoa(int(r.Broker))] = r.State.String()
		}
	}
	return states
}

// cloneNonNil returns a copy of ids that JSON encodes as [] rather than null if it is empty.
func cloneNonNil(ids []int32) []int32 { return append([]int32{}, ids...) }
