package rules

import (
	"slices"
	"strconv"

	"kstate/model"
)

// brokerWorkload summarizes one broker's replicas and the operations that depend on the broker, across all topics.
type brokerWorkload struct {
	// The numbers of partitions in which the broker has each role.
	hosts      int // it has a replica
	leads      int
	inSync     int // it is in the ISR together with other brokers
	aloneInISR int // it is the only member of the ISR
	observes   int // it has an observer replica

	uncounted uncounted // what these numbers miss because znodes can't be read

	// The things that are waiting for the broker.
	blockedDeletions []string               // topics that are being deleted
	moves            []model.TopicPartition // reassignments in which it is a target that isn't in sync yet
	offline          []model.TopicPartition // unavailable partitions that it could lead
	lagging          []model.TopicPartition // available partitions on which it is out of sync
}

// workloadOf returns the summary for a broker. It examines every partition in the cluster.
func (c *knownCluster) workloadOf(id int32) brokerWorkload {
	var w brokerWorkload
	for t := range c.view.Topics() {
		w.uncounted.addTopic(c, t)
		beingDeleted := c.view.IsQueued(t.Name)
		hostsTopic := false

		for n, p := range t.Partitions() {
			if p.Leader() == id {
				w.leads++
			}
			if !slices.Contains(p.Assignment.Replicas, id) {
				continue
			}

			hostsTopic = true
			w.hosts++
			stateUnknown := w.uncounted.addIfUnreadable(p)
			if !stateUnknown {
				w.addReplica(model.TP(t.Name, n), p, id, beingDeleted)
			}
		}

		if hostsTopic && beingDeleted && c.deleteEnabled() && c.blocksDeletion(t.Name, id) {
			w.blockedDeletions = append(w.blockedDeletions, t.Name)
		}
	}
	return w
}

// addReplica records the role and the health of broker id's replica of p.
func (w *brokerWorkload) addReplica(tp model.TopicPartition, p *model.Partition, id int32, beingDeleted bool) {
	inISR := p.Leadership != nil && slices.Contains(p.Leadership.ISR, id)
	switch {
	case inISR && len(p.Leadership.ISR) == 1:
		w.aloneInISR++
	case inISR:
		w.inSync++
	case p.IsObserver(id):
		w.observes++
	}

	if p.Reassigning && !inISR && slices.Contains(p.Assignment.Target(), id) {
		w.moves = append(w.moves, tp)
	}
	if beingDeleted {
		return
	}

	isOnline := p.State == model.OnlinePartition
	neverHadLeader := p.Leadership == nil && p.Unreadable == ""
	switch {
	case !isOnline && (inISR || neverHadLeader):
		w.offline = append(w.offline, tp)
	case isOnline && !inISR && !p.IsObserver(id):
		w.lagging = append(w.lagging, tp)
	}
}

// blocksDeletion reports whether the topic's pending deletion is waiting for the broker.
func (c *knownCluster) blocksDeletion(topic string, id int32) bool {
	return slices.ContainsFunc(c.deletionBlockers(topic), func(b blocker) bool {
		return b.namesBroker() && b.broker == id
	})
}

// isOwnController reports whether id is kstate's own controller, which is the only controller that
// can be active without being a broker.
func (c *knownCluster) isOwnController(id int32) bool {
	controller := c.controllerStatus()
	return controller.Status == model.ControllerActive && controller.ID == id && !c.view.IsLiveOrShuttingDown(id)
}

// downBrokerRoot returns the Finding.Because value for findings caused by the broker being down. That
// field links a finding to its root cause, which is why its values are also called roots.
func downBrokerRoot(broker int32) string { return "broker:" + strconv.Itoa(int(broker)) }

// replicationRoot is the Finding.Because value for findings caused by all brokers being out of sync.
const replicationRoot = "replication"

// firstDownRoot returns the Finding.Because value for the first broker in ids that is down, or "" if
// none is known to be down.
func (c *knownCluster) firstDownRoot(ids []int32) string {
	if c.view.KRaft {
		return "" // brokers in KRaft mode don't register in ZooKeeper
	}

	for _, id := range ids {
		if id >= 0 && !c.view.IsLiveOrShuttingDown(id) {
			return downBrokerRoot(id)
		}
	}
	return ""
}

// firstOfflineRoot is like firstDownRoot for tp's replicas on the given brokers. It also considers failed
// log directories and brokers that are registered but not working.
func (c *knownCluster) firstOfflineRoot(tp model.TopicPartition, ids []int32) string {
	if root := c.firstDownRoot(ids); root != "" {
		return root
	}
	for _, id := range ids {
		if c.view.OnOfflineDir(id, tp) || c.mayBeOnFailedDir(id, tp) {
			return logDirRoot(id)
		}
	}
	return c.firstFaultRoot(ids...)
}

// Unregistered returns the IDs of brokers that have replicas but no znode under /brokers/ids. They
// aren't necessarily down, because brokers in KRaft mode don't register there.
func (c *knownCluster) Unregistered() []int32 {
	return slices.DeleteFunc(slices.Clone(c.view.Assigned()), func(id int32) bool {
		return c.znodes.IsRegistered(id) || c.hasUnparsableRegistration(id)
	})
}

// downBrokers returns the brokers that have replicas but aren't registered.
func (c *knownCluster) downBrokers() []int32 {
	return slices.DeleteFunc(c.Unregistered(), func(id int32) bool {
		return id < 0 || c.view.IsLiveOrShuttingDown(id)
	})
}

// idleBrokers returns the registered brokers that have no replicas. The result is empty if the
// cluster has no topics.
func (c *knownCluster) idleBrokers() []int32 {
	return slices.DeleteFunc(model.BrokerIDs(c.view.Brokers()), func(id int32) bool {
		return c.view.Hosts(id) > 0 || c.view.TopicCount == 0
	})
}

// A replicationSummary describes the health of replication between brokers, judging by the ISRs of
// the online partitions.
type replicationSummary struct {
	// synced holds the brokers that share an ISR with another broker.
	synced map[int32]bool
	// behind counts each broker's replicas that are out of sync although the broker, its log
	// directory and the leader all work.
	behind map[int32]int
	// nobodyInSync is set if no two brokers share an ISR and every live broker is behind.
	nobodyInSync bool
}

func (c *knownCluster) measureReplication() *replicationSummary {
	live := c.view.Live()
	isFaulty := map[int32]bool{}
	for _, id := range live {
		isFaulty[id] = c.brokerFault(id) != ""
	}

	summary := &replicationSummary{synced: map[int32]bool{}, behind: map[int32]int{}}
	for tp, p := range partitionsNotBeingDeleted(c.view) {
		if p.Leadership == nil || p.State != model.OnlinePartition {
			continue
		}

		isr := p.Leadership.ISR
		if len(isr) > 1 {
			for _, id := range isr {
				summary.synced[id] = true
			}
		}

		for _, id := range p.SyncReplicas() {
			if slices.Contains(isr, id) {
				continue
			}
			hasKnownCause := isFaulty[id] || isFaulty[p.Leader()] ||
				c.view.OnOfflineDir(id, tp) || c.hasUnlocatedDirFailure(id)
			if !hasKnownCause {
				summary.behind[id]++
			}
		}
	}

	someKeepUp := slices.ContainsFunc(live, func(id int32) bool { return summary.behind[id] == 0 })
	canJudge := !c.view.KRaft && !c.pasted() && len(live) > 1
	summary.nobodyInSync = canJudge && len(summary.synced) == 0 && !someKeepUp
	return summary
}

// root returns the Finding.Because value that blames a replica's lag on a cluster-wide replication
// failure. It returns "" unless all brokers are out of sync.
func (s *replicationSummary) root() string {
	if s.nobodyInSync {
		return replicationRoot
	}
	return ""
}

// countRacks returns the number of distinct racks among the registered brokers.
func (c *knownCluster) countRacks() int {
	var racks []string
	for _, b := range c.view.Brokers() {
		if b.Rack != "" && !slices.Contains(racks, b.Rack) {
			racks = append(racks, b.Rack)
		}
	}
	return len(racks)
}

// crowdedRack returns the rack that holds the most replicas of p, and how many it holds. If p is
// being reassigned, it considers the target replicas. The count is 0 if no two replicas share a
// rack, any replica's rack is unknown, or the cluster has only one rack.
func (c *knownCluster) crowdedRack(p *model.Partition) (rack string, replicas int) {
	if c.rackCount() < 2 {
		return "", 0
	}

	// This runs for every partition, so it counts in a slice that fits on the stack instead of a map.
	racksSoFar := make([]string, 0, 8)
	for _, id := range p.Assignment.Target() {
		b := c.view.Broker(id)
		if b == nil || b.Rack == "" {
			return "", 0
		}
		racksSoFar = append(racksSoFar, b.Rack)

		inSameRack := 0
		for _, other := range racksSoFar {
			if other == b.Rack {
				inSameRack++
			}
		}
		if inSameRack > 1 && inSameRack > replicas {
			rack = b.Rack
			replicas = inSameRack
		}
	}
	return rack, replicas
}

// wasKilled reports whether a simulated broker in kstate's lab has been killed but is still registered.
func (c *knownCluster) wasKilled(b *model.BrokerStatus) bool {
	return b.State == model.BrokerKilled && c.view.IsLive(b.ID)
}
