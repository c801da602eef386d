package rules

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"kstate/model"
)

// work summarizes one broker's replicas and the operations that depend on the broker, across all topics.
type work struct {
	hosts, leads, inSync, alone int // partitions; alone: it is the whole ISR
	observes                    int // partitions of which it is an observer
	uncounted                   uncounted
	waiting                     []string               // topics whose deletion waits for it
	moves                       []model.TopicPartition // reassignments that add it and wait
	offline                     []model.TopicPartition // unavailable partitions that it could lead
	lagging                     []model.TopicPartition // available partitions for which it is not in sync
}

func (c *knownCluster) work(id int32) work {
	var w work
	for t := range c.view.Topics() {
		w.uncounted.addTopic(c, t)
		hosts := false
		for n, p := range t.Partitions() {
			tp := model.TP(t.Name, n)
			if p.Leader() == id {
				w.leads++
			}
			if !slices.Contains(p.Assignment.Replicas, id) {
				continue
			}
			hosts = true
			if w.uncounted.addState(p) {
				w.hosts++
				continue
			}
			w.add(tp, p, id, c.view.IsQueued(t.Name))
		}
		if hosts && c.view.IsQueued(t.Name) && c.deleteEnabled() && c.holdsDeletion(t.Name, id) {
			w.waiting = append(w.waiting, t.Name)
		}
	}
	return w
}

func (w *work) add(tp model.TopicPartition, p *model.Partition, id int32, queued bool) {
	w.hosts++
	in := p.Leadership != nil && slices.Contains(p.Leadership.ISR, id)
	switch {
	case in && len(p.Leadership.ISR) == 1:
		w.alone++
	case in:
		w.inSync++
	case p.IsObserver(id):
		w.observes++
	}
	if p.Reassigning && !in && slices.Contains(p.Assignment.Target(), id) {
		w.moves = append(w.moves, tp)
	}
	switch {
	case queued:
	case p.State != model.OnlinePartition && (in || p.Leadership == nil && p.Unreadable == ""):
		w.offline = append(w.offline, tp)
	case p.State == model.OnlinePartition && !in && !p.IsObserver(id):
		w.lagging = append(w.lagging, tp)
	}
}

// holdsDeletion reports whether the topic's pending deletion is waiting for the broker.
func (c *knownCluster) holdsDeletion(topic string, id int32) bool {
	return slices.ContainsFunc(c.deletionBlockers(topic), func(b blocker) bool { return b.namesBroker() && b.broker == id })
}

func (c *knownCluster) registration(id int32, b *model.Broker) model.Evidence {
	return c.datedRegistration(id, b, "")
}

// datedRegistration returns evidence for a broker's registration. The last argument is a phrase
// from registeredSince, or "" to omit the registration time.
func (c *knownCluster) datedRegistration(id int32, b *model.Broker, since string) model.Evidence {
	says := "registered"
	if b != nil {
		var endpoints []string
		for i := range b.Endpoints {
			endpoints = append(endpoints, b.Endpoints[i].String())
		}
		says = fmt.Sprintf("registered%s, broker epoch %d", since, b.Epoch)
		if endpoints != nil {
			says += ", endpoints " + model.Printable(strings.Join(endpoints, ", "))
		}
	}
	ev := c.at(model.BrokerIDPath(id), says, fmt.Sprintf("broker %d is not registered", id))
	if b == nil || c.hasUnparsableRegistration(id) {
		if t, ok := c.znodes.ZnodeError(model.BrokerIDPath(id)); ok {
			ev.Says = t.Short()
		}
	}
	return ev
}

// runsElsewhere returns a message if an unregistered broker responded as a member of another
// cluster, and "" otherwise.
func (c *knownCluster) runsElsewhere(id int32) string {
	for _, x := range c.answers().Symptoms.ForeignBrokers {
		if x.Broker == id && !c.view.IsLiveOrShuttingDown(id) {
			return fmt.Sprintf("broker %d is running at %s but has joined another cluster (%s): its zookeeper.connect points to "+
				"different servers or a different chroot",
				id, x.Address, x.ClusterID)
		}
	}
	return ""
}

func (c *knownCluster) runsUnregistered(id int32) bool {
	return c.isZombie(id) || c.runsElsewhere(id) != ""
}

// isOwnController reports whether id is kstate's own controller, which is the only controller that
// can be active without being a broker.
func (c *knownCluster) isOwnController(id int32) bool {
	return c.status().Status == model.ControllerActive && c.status().ID == id && !c.view.IsLiveOrShuttingDown(id)
}

// because returns the Finding.Because value for findings caused by the broker being down.
func because(broker int32) string { return "broker:" + strconv.Itoa(int(broker)) }

// replicationRoot names the finding that all brokers are out of sync.
const replicationRoot = "replication"

// firstDown returns the Finding.Because value for the first broker in ids that is down, or "" if
// none is known to be down.
func (c *knownCluster) firstDown(ids []int32) string {
	if c.view.KRaft {
		return "" // nobody knows
	}
	for _, id := range ids {
		if id >= 0 && !c.view.IsLiveOrShuttingDown(id) {
			return because(id)
		}
	}
	return ""
}

// firstOffline is like firstDown for tp's replicas on the given brokers. It also considers failed
// log directories and brokers that are registered but not working.
func (c *knownCluster) firstOffline(tp model.TopicPartition, ids []int32) string {
	if root := c.firstDown(ids); root != "" {
		return root
	}
	if i := slices.IndexFunc(ids, func(id int32) bool { return c.view.OnOfflineDir(id, tp) || c.mayBeOnFailedDir(id, tp) }); i >= 0 {
		return logDirRoot(ids[i])
	}
	return c.firstOutOfAction(ids...)
}

// Unregistered returns the IDs of brokers that have replicas but no znode under /brokers/ids. They
// aren't necessarily down, because brokers in KRaft mode don't register there.
func (c *knownCluster) Unregistered() []int32 {
	return slices.DeleteFunc(slices.Clone(c.view.Assigned()), func(id int32) bool { return c.znodes.IsRegistered(id) || c.hasUnparsableRegistration(id) })
}

// downBrokers returns the brokers that have replicas but aren't registered.
func (c *knownCluster) downBrokers() []int32 {
	return slices.DeleteFunc(c.Unregistered(), func(id int32) bool { return id < 0 || c.view.IsLiveOrShuttingDown(id) })
}

// noticeDelay is how many milliseconds after a broker's death the states may be rewritten: its session has to
// expire, or a new controller to start.
const noticeDelay = 30_000

// downBefore returns the dead brokers that may already have been down when the given broker
// registered. These are the only brokers that could have restarted under its ID.
//
// When a broker dies, the controller rewrites the states of its partitions. The oldest of those
// writes is therefore the earliest time at which the broker could have died. A partition is ignored
// if its entire ISR was down during a controller failover. Its timestamp then proves nothing,
// because every new controller rewrites such a state (or, before Kafka 2.3, none does).
func (c *knownCluster) downBefore(newcomer int32) []int32 {
	down := slices.DeleteFunc(c.downBrokers(), c.isZombie)
	if len(down) == 0 || c.facts.Created == nil {
		return down
	}
	registered := c.facts.Created(model.BrokerIDPath(newcomer))
	if registered <= 0 {
		return down
	}
	elected := c.facts.Created(model.ControllerPath)
	// The death may have been noticed only after the registration: by a new controller, because no other broker
	// was left, or because a broker with a generated id need not wait for its old session to expire.
	mayBeLate := elected >= registered || len(down) == len(c.view.Assigned()) || newcomer > lastStaticID
	earlier := map[int32]bool{}
	later := map[int32]bool{}
	for tp, p := range neededPartitions(c.view) {
		for _, id := range p.Assignment.Replicas {
			if !slices.Contains(down, id) || earlier[id] {
				continue
			}
			path := model.TopicPartitionStatePath(tp)
			written := c.facts.Written(path)
			doubtful := mayBeLate && c.facts.Created(path) < registered
			noticedLate := doubtful && written <= registered+noticeDelay
			tellsNothing := doubtful && !c.inSyncIsUp(tp) && written <= max(registered, elected)+noticeDelay
			earlier[id] = !listedAsUp(p, id) && (written <= registered || noticedLate)
			later[id] = later[id] || !tellsNothing
		}
	}
	return slices.DeleteFunc(down, func(id int32) bool { return later[id] && !earlier[id] })
}

// formerIDs returns the IDs of the dead brokers that may have restarted as newcomer, which must have
// no assigned replicas. A broker that restarts under a new ID may still have its old logs. The
// hasLogs result reports whether newcomer has logs for existing partitions. If so, a dead broker
// qualifies only if its replicas match those logs exactly.
func (c *knownCluster) formerIDs(newcomer int32) (ids []int32, hasLogs bool) {
	ids = c.downBefore(newcomer)
	b := c.answer(newcomer)
	if b == nil {
		return ids, false
	}
	logs := 0
	for _, tp := range listPartitions(b.Strays) {
		if replicas := c.view.Assignment(tp).Replicas; len(replicas) > 0 {
			logs++
			ids = slices.DeleteFunc(ids, func(id int32) bool { return !slices.Contains(replicas, id) })
		}
	}
	if logs == 0 {
		return ids, false
	}
	return slices.DeleteFunc(ids, func(id int32) bool { return c.view.Hosts(id) != logs }), true
}

// newIDs maps each dead broker to the IDs under which it may have restarted. A broker is a
// candidate if it has no assigned replicas and its logs exactly match the dead broker's replicas.
func (c *knownCluster) newIDs() map[int32][]int32 {
	found := map[int32][]int32{}
	for _, id := range c.idleBrokers() {
		if former, hasLogs := c.formerIDs(id); hasLogs {
			for _, old := range former {
				found[old] = append(found[old], id)
			}
		}
	}
	return found
}

// listedAsUp reports whether p has a leader and lists the broker in its ISR. For a dead broker,
// this means that the controller hasn't updated the partition yet.
func listedAsUp(p *model.Partition, id int32) bool {
	return p.Leader() != model.NoLeader && slices.Contains(p.ISR(), id)
}

// idleBrokers returns the registered brokers that have no replicas. The result is empty if the
// cluster has no topics.
func (c *knownCluster) idleBrokers() []int32 {
	return slices.DeleteFunc(model.BrokerIDs(c.view.Brokers()), func(id int32) bool { return c.view.Hosts(id) > 0 || c.view.TopicCount == 0 })
}

// replicationSummary summarizes the health of replication between brokers, judging by the ISRs of the
// online partitions.
type replicationSummary struct {
	synced       map[int32]bool // with any other broker
	behind       map[int32]int  // replicas that are not in sync, although their directory and both brokers work
	nobodyInSync bool
}

func (c *knownCluster) measureReplication() *replicationSummary {
	seen := &replicationSummary{synced: map[int32]bool{}, behind: map[int32]int{}}
	brokerFault := map[int32]bool{}
	for _, id := range c.view.Live() {
		brokerFault[id] = c.brokerFault(id) != ""
	}
	for tp, p := range neededPartitions(c.view) {
		if p.Leadership == nil || p.State != model.OnlinePartition {
			continue
		}
		if isr := p.Leadership.ISR; len(isr) > 1 {
			for _, id := range isr {
				seen.synced[id] = true
			}
		}
		for _, id := range p.SyncReplicas() {
			if !slices.Contains(p.Leadership.ISR, id) && !brokerFault[id] && !brokerFault[p.Leader()] && !c.view.OnOfflineDir(id, tp) && !c.hasUnlocatedDirFailure(id) {
				seen.behind[id]++
			}
		}
	}
	live := c.view.Live()
	seen.nobodyInSync = !c.view.KRaft && !c.pasted() && len(seen.synced) == 0 && len(live) > 1 && !slices.ContainsFunc(live, func(id int32) bool { return seen.behind[id] == 0 })
	return seen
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
func (c *knownCluster) crowdedRack(p *model.Partition) (rack string, crowd int) {
	if c.rackCount() < 2 {
		return "", 0
	}
	racks := make([]string, 0, 8)
	for _, id := range p.Assignment.Target() {
		b := c.view.Broker(id)
		if b == nil || b.Rack == "" {
			return "", 0
		}
		racks = append(racks, b.Rack)
		n := 0
		for _, other := range racks {
			if other == b.Rack {
				n++
			}
		}
		if n > max(crowd, 1) {
			rack, crowd = b.Rack, n
		}
	}
	return rack, crowd
}

// wasKilled reports whether a lab broker has been killed but is still registered.
func (c *knownCluster) wasKilled(b *model.BrokerStatus) bool {
	return b.State == model.BrokerKilled && c.view.IsLive(b.ID)
}
