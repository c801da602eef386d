package rules

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/util/text"
	"kstate/model"
)

// This file decides who is to blame when followers stay out of the ISR for no evident reason.
//
// kstate measures the logs of out-of-sync followers twice, and records a state.StalledFollower for
// each replica that makes no progress toward the ISR. One bad connection can stall thousands of
// replicas, so findStalls groups them by their likely cause. Each group is called a stall and becomes
// one finding, of one of these kinds:
//
//   - FollowerNotFetching: the follower gets too few records, or none, from a leader.
//   - LogNotReplicating: the follower fetches some of a leader's partitions, but not these.
//   - ISRNotExpanding: the follower has caught up, but the leader doesn't add it to the ISR.
//
// A follower that is slow, or that seems to get nothing from several leaders, is itself the likely
// cause. Its replicas then form a single FollowerNotFetching group; see findSlowFollowers.

// A replicationStall is a group of replicas that are staying out of sync for the same reason.
type replicationStall struct {
	kind Kind // FollowerNotFetching, LogNotReplicating or ISRNotExpanding

	// connectionEnds lists the brokers at the ends of the suspect connection, starting with the one that opens it:
	//
	//	FollowerNotFetching: the follower, then one or more leaders
	//	LogNotReplicating:   the follower, then the leader
	//	ISRNotExpanding:     the leader, then the controller if that is another broker and gets the ISR updates
	connectionEnds []int32

	leader     int32 // the first leader, if there are several
	followers  []int32
	partitions []model.TopicPartition

	// Only findSlowFollowers sets these, and never both.
	fetchesTooSlowly bool // one of the follower's logs is growing, so it hasn't stopped fetching
	hasAllRecords    bool // the follower has all records, so leaders that can't update an ISR would look the same
}

// leaders returns the leaders of the stalled partitions.
func (s *replicationStall) leaders() []int32 {
	if s.kind == FollowerNotFetching {
		return s.connectionEnds[1:]
	}
	return []int32{s.leader}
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

// replicationStalls holds a cluster's stalls and two indexes of them.
type replicationStalls struct {
	list      []*replicationStall
	byCauseID map[string]*replicationStall
	byReplica map[model.Replica]*replicationStall
}

// findStalls groups the stalled replicas by their likely cause.
func (c *knownCluster) findStalls() replicationStalls {
	stalls := replicationStalls{
		byCauseID: map[string]*replicationStall{},
		byReplica: map[model.Replica]*replicationStall{},
	}
	slowFollowers := c.findSlowFollowers()

	for _, stalled := range c.answers().Symptoms.StalledFollowers {
		stall := c.classifyStall(stalled)
		if stall == nil {
			continue
		}

		// A slow follower takes the blame, except where a leader is suspected of keeping it out
		// of the ISR. findSlowFollowers leaves such a leader out of the follower's stall.
		if slow := slowFollowers[stalled.Follower]; slow != nil {
			leaderIsToBlame := stall.kind == ISRNotExpanding && !slices.Contains(slow.leaders(), stall.leader)
			if !leaderIsToBlame {
				stall = slow
			}
		}
		stalls.add(model.Replica{TopicPartition: stalled.TopicPartition(), Broker: stalled.Follower}, stall)
	}

	for _, stall := range stalls.list {
		slices.SortFunc(stall.partitions, model.TopicPartition.Compare)
		stall.partitions = slices.Compact(stall.partitions)
	}
	return stalls
}

// add records that a replica is affected by the given stall. If an earlier stall has the same
// cause, the replica joins that one instead.
func (s *replicationStalls) add(replica model.Replica, stall *replicationStall) {
	causeID := stall.rootCauseID()
	if earlier := s.byCauseID[causeID]; earlier != nil {
		stall = earlier
	} else {
		s.byCauseID[causeID] = stall
		s.list = append(s.list, stall)
	}

	stall.followers = model.Distinct(append(stall.followers, replica.Broker))
	stall.partitions = append(stall.partitions, replica.TopicPartition)
	s.byReplica[replica] = stall
}

// classifyStall returns a new stall that accounts for a follower's lack of progress, without any
// followers or partitions yet. It returns nil if the observation is out of date or something else
// may explain it.
func (c *knownCluster) classifyStall(stalled state.StalledFollower) *replicationStall {
	tp := stalled.TopicPartition()
	follower := stalled.Follower
	if !c.znodes.IsCurrent(stalled.Observed) || c.znodes.IsDisputed(tp) {
		return nil // the partition has changed since, or all brokers disagree with its state znode
	}
	p := c.view.Partition(tp)
	if c.mayLagForOtherReason(tp, p, follower) {
		return nil
	}

	leader := p.Leader()
	switch stalled.Kind {
	case state.CaughtUp:
		return c.isrUpdateStall(leader)
	case state.FetchesOthers:
		return &replicationStall{kind: LogNotReplicating, connectionEnds: []int32{follower, leader}, leader: leader}
	default:
		return &replicationStall{kind: FollowerNotFetching, connectionEnds: []int32{follower, leader}, leader: leader}
	}
}

// isrUpdateStall returns a new stall for a leader that doesn't add a caught-up follower to the ISR. It
// returns nil if the controller may be the reason.
func (c *knownCluster) isrUpdateStall(leader int32) *replicationStall {
	if c.controllerMayDelayISRUpdates() {
		return nil
	}

	ends := []int32{leader}
	controller := c.controllerStatus().ID
	if leader != controller && c.view.IsLive(controller) && c.protocol().AlterPartition() {
		ends = append(ends, controller)
	}
	return &replicationStall{kind: ISRNotExpanding, connectionEnds: ends, leader: leader}
}

// mayLagForOtherReason reports whether the follower's lag has a known cause, or may have one that
// kstate lacks the information to rule out.
func (c *knownCluster) mayLagForOtherReason(tp model.TopicPartition, p *model.Partition, follower int32) bool {
	leader := p.Leader()
	if c.obstacleOf(tp, p, follower).kind != "" {
		return true // for example a faulty broker, a failed disk or a throttle
	}
	if c.answer(follower) == nil || c.answer(leader) == nil {
		return true // one of them wasn't queried, or has stopped or restarted since
	}
	return c.brokerFault(leader) != "" || c.awaitsFirstLeaderAndIsr(follower, tp) || c.mayHaveUnseenThrottle(tp.Topic)
}

// controllerMayDelayISRUpdates reports whether the controller is in trouble, or is busy with work
// behind which a leader's request would have to wait.
func (c *knownCluster) controllerMayDelayISRUpdates() bool {
	if c.controllerProblem() != "" || c.brokerFault(c.controllerStatus().ID) != "" {
		return true
	}
	occupiesController := func(task state.Task) bool { return !task.AwaitsBrokers }
	return slices.ContainsFunc(c.tasksWithStatus(state.InProgress), occupiesController)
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

// describeStall returns the headline of a stall's finding, and the details that follow it. For example:
//
//	headline: broker 3 is fetching too slowly from broker 1
//	details:  it is falling further behind on orders-0
func (c *knownCluster) describeStall(stall *replicationStall) (headline, details string) {
	followers := model.NameBrokers(stall.followers)
	leaders := model.NameBrokers(stall.leaders())
	partitions := NamePartitions(stall.partitions)

	switch {
	case stall.hasAllRecords:
		headline = fmt.Sprintf("%s is not rejoining the ISRs led by %s", followers, leaders)
		details = fmt.Sprintf("it has caught up on %s, so either it has stopped fetching or those leaders cannot reach %s",
			partitions, c.isrUpdateRecipient())

	case stall.fetchesTooSlowly:
		headline = fmt.Sprintf("%s is fetching too slowly from %s", followers, leaders)
		details = "it is falling further behind on " + partitions

	case stall.kind == FollowerNotFetching:
		headline = fmt.Sprintf("%s is fetching from %s too slowly or not at all", followers, leaders)
		details = "it is making no progress on " + partitions

	case stall.kind == LogNotReplicating:
		headline = fmt.Sprintf("%s is replicating %s too slowly or not at all", followers, partitions)
		details = fmt.Sprintf("it is fetching other partitions from broker %d", stall.leader)

	default: // ISRNotExpanding
		headline = fmt.Sprintf("broker %d is not adding %s to the ISR", stall.leader, followers)
		details = c.describeMissingISRUpdate(stall)
	}
	return headline, details
}

// describeMissingISRUpdate returns the details for a stall of the kind ISRNotExpanding.
func (c *knownCluster) describeMissingISRUpdate(stall *replicationStall) string {
	const caveat = "with no writes, a follower that isn't fetching would look the same"
	observation := text.Pluralf(len(stall.followers), "%s has caught up on %s", "%s have caught up on %s",
		model.NameBrokers(stall.followers), NamePartitions(stall.partitions))

	if stall.leader == c.controllerStatus().ID {
		return fmt.Sprintf("%s; %s", observation, caveat)
	}
	return fmt.Sprintf("%s, so the leader may be cut off from %s; %s", observation, c.isrUpdateRecipient(), caveat)
}

// isrUpdateRecipient describes where leaders send ISR updates, which is either the controller or ZooKeeper,
// depending on the inter-broker protocol. Kafka: AlterPartitionManager.
func (c *knownCluster) isrUpdateRecipient() string {
	if c.protocol().AlterPartition() {
		return fmt.Sprintf("the controller (broker %d)", c.controllerStatus().ID)
	}
	return "ZooKeeper"
}
