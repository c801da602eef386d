package rules

import (
	"fmt"
	"slices"

	"kstate/model"
)

// This file decides who is to blame when followers stay out of the ISR for no evident reason.
//
// One bad connection can stall thousands of replicas, so findStalls groups them by their likely cause. Each group
// is called a stall and becomes one finding, of one of these kinds:
//
//   - FollowerNotFetching: the follower gets too few records, or none, from a leader.
//   - LogNotReplicating: the follower fetches some of a leader's partitions, but not these.
//   - ISRNotExpanding: the follower has caught up, but the leader doesn't add it to the ISR.
//
// A follower that is slow, or that seems to get nothing from several leaders, is itself the likely
// cause. Its replicas then form a single FollowerNotFetching group; see diagnoseFaultyFollowers.

// A replicationStall is a group of replicas that are staying out of sync for the same reason.
type replicationStall struct {
	stallDiagnosis
	followers  []int32
	partitions []model.TopicPartition
}

// A stallDiagnosis is the likely reason why a replica is stalled.
type stallDiagnosis struct {
	kind   Kind  // FollowerNotFetching, LogNotReplicating or ISRNotExpanding
	leader int32 // the first leader, if there are several

	// connectionEnds becomes the finding's list of brokers. It has the ends of the suspect connection, starting
	// with the one that opens it:
	//
	//	FollowerNotFetching: the follower, then one or more leaders
	//	LogNotReplicating:   the follower, then the leader
	//	ISRNotExpanding:     the leader, then the controller if that is another broker and gets the ISR updates
	connectionEnds []int32

	// These refine FollowerNotFetching if the follower itself is to blame. At most one is set.
	fetchesTooSlowly bool // one of the follower's logs is growing, so it hasn't stopped fetching
	hasAllRecords    bool // the follower has all records, so leaders that can't update an ISR would look the same
}

// leaders returns the leaders of the stalled partitions.
func (d *stallDiagnosis) leaders() []int32 {
	if d.kind == FollowerNotFetching {
		return d.connectionEnds[1:]
	}
	return []int32{d.leader}
}

// rootCauseID returns the ID by which other findings name s as their root cause, or "" if s is nil.
func (s *replicationStall) rootCauseID() string {
	if s == nil {
		return ""
	}
	return stallCauseID(s.kind, s.connectionEnds)
}

// stallCauseID returns the root cause ID (see Finding.Because) for a stall with the given kind and
// connectionEnds. Like other such IDs, it ends with the broker that the finding is about.
func stallCauseID(kind Kind, ends []int32) string {
	if kind == ISRNotExpanding {
		leader := ends[0]
		return brokerProblemCauseID(kind, leader)
	}
	follower, leader := ends[0], ends[1]
	return fmt.Sprintf("%s:%d:%d", kind, leader, follower)
}

// stallIndex lists a cluster's stalls and indexes them in two ways.
type stallIndex struct {
	list      []*replicationStall
	byCauseID map[string]*replicationStall
	byReplica map[model.Replica]*replicationStall
}

// findStalls groups the stalled replicas by their likely cause. c.stalls caches the result.
func (c *knownCluster) findStalls() stallIndex {
	index := stallIndex{
		byCauseID: map[string]*replicationStall{},
		byReplica: map[model.Replica]*replicationStall{},
	}
	replicas := c.findStalledReplicas()
	faultyFollowers := diagnoseFaultyFollowers(replicas)

	for _, r := range replicas {
		diagnosis := c.diagnoseReplica(r, faultyFollowers)
		causeID := stallCauseID(diagnosis.kind, diagnosis.connectionEnds)
		stall := index.byCauseID[causeID]
		if stall == nil {
			stall = &replicationStall{stallDiagnosis: diagnosis}
			index.list = append(index.list, stall)
			index.byCauseID[causeID] = stall
		}

		stall.followers = model.Distinct(append(stall.followers, r.follower))
		stall.partitions = append(stall.partitions, r.tp)
		index.byReplica[model.Replica{TopicPartition: r.tp, Broker: r.follower}] = stall
	}

	for _, stall := range index.list {
		slices.SortFunc(stall.partitions, model.TopicPartition.Compare)
		stall.partitions = slices.Compact(stall.partitions)
	}
	return index
}

// diagnoseReplica blames r's follower if that is known to be faulty in fetching from r's leader.
// Otherwise it blames the connection that r depends on.
func (c *knownCluster) diagnoseReplica(r stalledReplica, faultyFollowers map[int32]stallDiagnosis) stallDiagnosis {
	if d, isFaulty := faultyFollowers[r.follower]; isFaulty && slices.Contains(d.leaders(), r.leader) {
		return d
	}
	if r.kind == ISRNotExpanding {
		return stallDiagnosis{kind: r.kind, leader: r.leader, connectionEnds: c.isrUpdateConnection(r.leader)}
	}
	return stallDiagnosis{kind: r.kind, leader: r.leader, connectionEnds: []int32{r.follower, r.leader}}
}

// isrUpdateConnection returns the leader, followed by the controller if the leader has to connect to it to
// change an ISR. With older protocols, the leader writes to ZooKeeper instead.
func (c *knownCluster) isrUpdateConnection(leader int32) []int32 {
	controller := c.controllerStatus().ID
	if leader != controller && c.view.IsLive(controller) && c.protocol().AlterPartition() {
		return []int32{leader, controller}
	}
	return []int32{leader}
}

// stallOf returns the replication stall that affects one of the given followers on tp, checking
// them in order. It returns nil if none is stalled.
func (c *knownCluster) stallOf(tp model.TopicPartition, followers ...int32) *replicationStall {
	for _, id := range followers {
		if stall := c.stalls().byReplica[model.Replica{TopicPartition: tp, Broker: id}]; stall != nil {
			return stall
		}
	}
	return nil
}

// firstStall returns the first stall that affects the follower on any partition, or nil.
func (c *knownCluster) firstStall(follower int32) *replicationStall {
	for _, stall := range c.stalls().list {
		if slices.Contains(stall.followers, follower) {
			return stall
		}
	}
	return nil
}
