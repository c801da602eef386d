package sim

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"kstate/engine"
	"kstate/internal/diagnose/whatif/world"
	"kstate/internal/zk/server"
	"kstate/model"
)

const (
	settleTime = 75 * second      // after healing: the shortest time to wait, and how long nothing must change
	askLimit   = 300 * second     // after healing: how long we wait for leaders that will never get an answer
	restLimit  = 60 * 60 * second // after healing: the longest time until the cluster must be at rest
)

// checkRecovery reports whether the healed cluster has come to rest. If so, it checks the state
// that the cluster is in.
func (s *Sim) checkRecovery() bool {
	quiet := int64(settleTime)
	if s.plan.balancer {
		quiet = max(quiet, 2*s.plan.balancerMillis*1000+10*second)
	}
	if s.phase == injectingFaults || s.now-s.recoveryStart < quiet {
		return false
	}
	if s.now-s.lastActivityAt < quiet || !s.still() {
		if len(s.monitor.damagedTopics) > 0 && s.now-s.recoveryStart > askLimit {
			s.countDeadEnd(deletedOutside) // leaders ask the controller forever
			return true
		}
		if why := s.restlessFor(); why != "" && s.now-s.recoveryStart > askLimit && s.phase != restarted {
			s.countDeadEnd(why)
			s.restartAll()
		}
		if s.now-s.recoveryStart > restLimit {
			s.fail("does not come to rest within %d s after healing: %s", restLimit/second, s.restless())
		}
		return false
	}
	s.tracef("at rest")
	return !s.check()
}

// restlessFor returns the dead end of Kafka's that makes leaders ask the controller
// forever, or "" if there is none.
func (s *Sim) restlessFor() string {
	switch {
	case len(s.monitor.strayTopics) > 0:
		return strayReplica
	case s.unnoticed():
		return goneUnnoticed
	}
	return ""
}

// unnoticed reports whether there is no controller, and nobody was notified of that.
func (s *Sim) unnoticed() bool {
	return s.registeredController() == model.NoLeader && s.monitor.vacatedZxid != s.monitor.notifiedZxid
}

func (s *Sim) still() bool { return s.restless() == "" }

// restless says what is still going on, or returns "" if nothing is.
func (s *Sim) restless() string {
	if len(s.pending) > 0 {
		return fmt.Sprintf("request #%d to %s has no answer", s.pending[0].id, s.pending[0].to)
	}
	for _, c := range s.controllers {
		if !c.idle() {
			return c.String() + " is at work"
		}
		for _, id := range slices.Sorted(maps.Keys(c.channels)) {
			if len(c.channels[id].queue) > 0 {
				return fmt.Sprintf("%s waits for broker %d", c, id)
			}
		}
	}
	for _, n := range s.nodes {
		if !n.serving() || n.alteringISR || n.isrChanges.Waiting() {
			return fmt.Sprintf("broker %d is at work", n.id)
		}
	}
	return ""
}

// scheduleRepair is called when no controller can start because a partition of this topic is
// reassigned and never had a leader. Somebody has to repair the topic's znode: after a while,
// the simulation removes the reassignment from it.
func (s *Sim) scheduleRepair(topic string) {
	if s.repairScheduled {
		return
	}
	s.repairScheduled = true
	s.after(2*second, func() {
		s.repairScheduled = false
		a, _ := s.assignment(topic)
		repaired := false
		for i := range a.Partitions {
			p := &a.Partitions[i]
			if _, _, led := s.partitionState(model.TP(topic, p.Partition)); !led && p.IsBeingReassigned() {
				p.Adding, p.Removing, repaired = nil, nil, true
			}
		}
		if repaired {
			s.tracef("somebody repairs the znode of %s", topic)
			s.countDeadEnd(cannotStart)
			s.apply(server.Set(model.TopicPath(topic), model.EncodeTopic(a), -1))
		}
	})
}

// countDeadEnd counts a problem that is Kafka's own, and not a bug in the engine.
func (s *Sim) countDeadEnd(why string) {
	s.tracef("left out: %s", why)
	s.stats.Excluded[why]++
}

// A problem is a defect that remains after the cluster has settled. If topic is empty, it applies
// to the whole cluster.
type problem struct{ what, topic string }

// check checks whether everything has recovered. Problems that Kafka has as well are only
// counted, by name. If there were any, check has everything restarted, as an operator
// would, and returns true: the cluster must come to rest again, and this happens only
// once.
func (s *Sim) check() (again bool) {
	var found []problem
	clear(s.deadEndByTopic)
	add := func(topic, format string, args ...any) {
		found = append(found, problem{fmt.Sprintf(format, args...), topic})
	}
	if active := s.checkActive(add); active != nil {
		v := active.eng.View()
		s.checkPartitions(v, add)
		s.checkDeletions(v, add)
		s.checkReassignments(v, add)
		s.checkBrokers(v, add)
		s.checkMemory(active, v, add)
		s.checkFreeNames(active, add)
	}
	left := map[string]bool{}
	for _, p := range found {
		why := s.excused(p)
		if why == "" {
			s.fail("%s", p.what)
			continue
		}
		s.tracef("left out (%s): %s", why, p.what)
		left[why] = true
	}
	for _, why := range slices.Sorted(maps.Keys(left)) {
		s.stats.Excluded[why]++
	}
	if s.failure != nil || len(left) == 0 && !s.sawDroppedLeader || s.phase == restarted {
		return false
	}
	s.restartAll()
	return true
}

// restartAll restarts all controllers and all brokers. That frees a cluster from most of
// Kafka's dead ends.
func (s *Sim) restartAll() {
	s.tracef("an operator restarts everything")
	s.phase = restarted
	s.recoveryStart = s.now
	s.markActivity()
	for i, c := range s.controllers {
		s.after(int64(i)*second, c.crash)
		s.after(int64(i+1)*second+s.plan.sessionTimeout, c.start)
	}
	for i, n := range s.nodes {
		at := 60*second + int64(i)*20*second
		s.after(at, func() { n.stop() })
		s.after(at+2*second, n.start)
	}
}

// checkActive returns the active controller. There must be exactly one, and /controller
// must contain its id.
func (s *Sim) checkActive(add func(topic, format string, args ...any)) *controller {
	var found []*controller
	for _, c := range s.controllers {
		if c.eng.IsActive() {
			found = append(found, c)
		}
	}
	registered := s.registeredController()
	if len(found) == 1 && found[0].id == registered {
		return found[0]
	}
	add("", "LIVE1: %v are active, /controller names %d", found, registered)
	return nil
}

// checkPartitions checks that every partition has a leader if a member of its ISR is
// alive.
func (s *Sim) checkPartitions(v *model.View, add func(topic, format string, args ...any)) {
	for _, topic := range s.topics() {
		a, ok := s.assignment(topic)
		if !ok || v.IsQueued(topic) {
			continue
		}
		for _, p := range a.Partitions {
			tp := model.TP(topic, p.Partition)
			if len(p.Replicas) == 0 {
				s.countDeadEnd(ghostMove)
				s.deadEndByTopic[topic] = ghostMove
				continue
			}
			l, _, ok := s.partitionState(tp)
			if !ok {
				add(topic, "LIVE2: %s has no state, its replicas are %v", tp, p.Replicas)
				continue
			}
			online := v.PartitionState(tp) == model.OnlinePartition
			switch {
			case !slices.ContainsFunc(l.ISR, func(b int32) bool { return slices.Contains(p.Replicas, b) }):
				s.countDeadEnd(isrDropped)
				s.deadEndByTopic[topic] = isrDropped
				continue
			case l.Leader != model.NoLeader:
			case online && v.Leadership(tp) != nil && v.Leadership(tp).Leader == model.NoLeader && s.phase != restarted:
				s.countDeadEnd(leaderDropped)
				s.deadEndByTopic[topic], s.sawDroppedLeader = leaderDropped, true
				continue
			}
			if !slices.Contains(l.ISR, l.Leader) { // any member could lead, because all brokers are up
				add(topic, "LIVE2: %s is not led though %v live: %s", tp, l.ISR, l)
				continue
			}
			if state := v.PartitionState(tp); state != model.OnlinePartition {
				add(topic, "LIVE2: %s is in %s: %s", tp, state, l)
			}
			h, hosted := s.node(l.Leader).hostedReplica(tp)
			if !hosted || h.Leader != l.Leader || h.LeaderEpoch != l.LeaderEpoch {
				add(topic, "LIVE3: broker %d does not lead %s in epoch %d, but follows %d in epoch %d (offline: %t)", l.Leader, tp, l.LeaderEpoch, h.Leader, h.LeaderEpoch, h.Offline)
			}
		}
	}
}

// checkDeletions checks that topics marked for deletion are gone, with all their znodes.
func (s *Sim) checkDeletions(v *model.View, add func(topic, format string, args ...any)) {
	for t := range v.TopicsToBeDeleted.All() {
		add(t, "LIVE4: %s is still queued for deletion (ineligible: %q): %s", t, v.IneligibleReason(t), describeTopic(v.Topic(t)))
	}
	markers, _, _ := s.store.Children(model.DeleteTopicsPath)
	for _, t := range markers {
		add(t, "LIVE4: the marker of %s is left", t)
	}
	for _, t := range slices.Sorted(maps.Keys(s.operator.deleted)) {
		if born := s.operator.topicCzxid(t); born != 0 && born == s.operator.deleted[t] {
			add(t, "LIVE4: the deletion of %s was acknowledged, its znode is there", t)
		}
	}
}

func describeTopic(t *model.Topic) string {
	var b strings.Builder
	if t != nil {
		for n, p := range t.Entries() {
			fmt.Fprintf(&b, "[%d %s %v %v]", n, p.State, p.Assignment, p.Replicas)
		}
	}
	return b.String()
}

// checkReassignments checks that all reassignments have ended.
func (s *Sim) checkReassignments(v *model.View, add func(topic, format string, args ...any)) {
	for _, topic := range s.topics() {
		a, _ := s.assignment(topic)
		for _, p := range a.Partitions {
			if len(p.Adding)+len(p.Removing) > 0 {
				l, _, _ := s.partitionState(model.TP(topic, p.Partition))
				add(topic, "LIVE5: the reassignment of %s is not done: %+v, %s", model.TP(topic, p.Partition), p.ReplicaAssignment, l)
			}
		}
	}
	for _, path := range []string{model.ReassignPartitionsPath, model.PreferredReplicaElectionPath} {
		if s.hasZnode(path) {
			data, _, _ := s.store.Get(path)
			add("", "LIVE5: %s is there: %s", path, data)
		}
	}
}

// checkBrokers checks that the metadata of each broker agrees with the znodes.
func (s *Sim) checkBrokers(v *model.View, add func(topic, format string, args ...any)) {
	want := map[model.TopicPartition]model.LeaderIsrAndControllerEpoch{}
	for _, topic := range s.topics() {
		a, _ := s.assignment(topic)
		for _, p := range a.Partitions {
			if l, _, ok := s.partitionState(model.TP(topic, p.Partition)); ok && !v.IsQueued(topic) {
				want[model.TP(topic, p.Partition)] = l
			}
		}
	}
	for _, n := range s.nodes {
		known := map[model.TopicPartition]bool{}
		for _, x := range n.replicas.Cached() {
			known[x.TopicPartition] = true
			l, ok := want[x.TopicPartition]
			switch {
			case !ok:
				if !s.monitor.staleTopics[staleKey{n.id, n.incarnation, x.Topic}] {
					add(x.Topic, "LIVE6: broker %d knows %s, which is not there", n.id, x.TopicPartition)
				} else {
					s.countDeadEnd(staleMetadata)
				}
			case l.Leader != x.Leader || l.LeaderEpoch != x.LeaderEpoch || !slices.Equal(l.ISR, x.ISR):
				add(x.Topic, "LIVE6: broker %d knows %s as %+v, it is %s", n.id, x.TopicPartition, x, l)
			}
		}
		for _, topic := range s.topics() {
			a, _ := s.assignment(topic)
			for _, p := range a.Partitions {
				tp := model.TP(topic, p.Partition)
				if _, ok := want[tp]; ok && !known[tp] {
					add(topic, "LIVE6: broker %d does not know %s", n.id, tp)
				}
			}
		}
	}
}

// checkMemory checks that the controller's memory is the same as that of a new
// controller, which has just read all znodes.
func (s *Sim) checkMemory(c *controller, v *model.View, add func(topic, format string, args ...any)) {
	fresh, err := s.failover(c)
	if _, ok := engine.NeverLed(err); ok {
		s.countDeadEnd(cannotStart)
		return
	}
	if err != nil {
		add("", "LIVE7: %v", err)
		return
	}
	for t := range v.Topics() {
		for n, p := range t.Partitions() {
			tp := model.TP(t.Name, n)
			q := fresh.Partition(tp)
			if q == nil || q.Assignment == nil {
				add(t.Name, "LIVE7: a failover does not know %s", tp)
				continue
			}
			if one, two := describe(p), describe(q); one != two {
				add(t.Name, "LIVE7: %s: memory has %s, a failover makes %s", tp, one, two)
			}
		}
	}
	for t := range fresh.Topics() {
		if !v.KnowsTopic(t.Name) {
			add(t.Name, "LIVE7: memory does not know %s", t.Name)
		}
	}
}

// copyTree returns a ZooKeeper with the same znodes, but without a controller.
func (s *Sim) copyTree() (*server.Store, error) {
	store := server.NewStore(server.Options{FirstZxid: 1, Now: s.clock, Random: &seededBytes{1}})
	var tree []server.Znode
	s.store.Walk("/", func(path string, data []byte, stat server.Stat) bool {
		if path != "/" && path != model.ControllerPath && !strings.HasPrefix(path, "/zookeeper") {
			tree = append(tree, server.Znode{Path: path, Data: data, Owner: stat.EphemeralOwner, Version: stat.Version, Czxid: stat.Czxid})
		}
		return true
	})
	if err := store.Load(tree); err != nil {
		return nil, fmt.Errorf("copying the tree: %w", err)
	}
	return store, nil
}

// failover starts a new controller on a copy of the tree. Its brokers never answer.
func (s *Sim) failover(c *controller) (*model.View, error) {
	store, err := s.copyTree()
	if err != nil {
		return nil, err
	}
	world := world.New(world.Options{Store: store})
	cfg := c.config()
	cfg.ID = 2000
	e := engine.New(cfg)
	defer e.Close()
	world.Push(&model.Started{Session: world.Session})
	for range 50_000 {
		if s, _ := world.TakeStep(e); s != nil {
			continue
		}
		if e.IsActive() {
			return e.View(), nil
		}
		break
	}
	return nil, fmt.Errorf("a new controller cannot start: %w", e.TakeoverError())
}

// describe lists what a failover must reproduce. During a reassignment that includes no
// leader epoch, because every new controller raises it.
func describe(p *model.Partition) string {
	text := fmt.Sprint(p.State, *p.Assignment)
	if l := p.Leadership; l != nil {
		text += fmt.Sprint(" leader ", l.Leader, " isr ", l.ISR, " ", l.Recovery)
		if len(p.Assignment.Adding)+len(p.Assignment.Removing) == 0 {
			text += fmt.Sprint(" epoch ", l.LeaderEpoch)
		}
	}
	for _, r := range p.Replicas {
		if slices.Contains(p.Assignment.Replicas, r.Broker) { // other replicas may have states left over from earlier
			text += fmt.Sprint(" ", r.Broker, ":", r.State)
		}
	}
	return text
}

// Kafka's own dead ends. Problems that they explain are not failures. docs/dev/sim.md
// describes each of them.
const (
	deletedOutside = "znodes of the topic were deleted from outside"
	goneUnnoticed  = "the role was given up before anybody watched it"
	neverLed       = "a reassignment of a partition that was never led"
	staleMetadata  = "a broker missed that the topic's metadata went"
	leaderStuck    = "a leader waits for the next LeaderAndIsr"
	leftovers      = "leftovers of a batch outlive the term (KAFKA-12315)"
	movedWhileGone = "a deletion meets a reassignment"
	cannotStart    = "no controller can start: a reassignment of a partition that was never led"
	strayReplica   = "a broker holds on to an earlier topic of that name"
	isrDropped     = "a reassignment dropped the last member of the ISR"
	leaderDropped  = "a reassignment dropped the leader, which is not replaced"
	leftoverMark   = "an ineligible mark outlived the topic that it was for"
	earlierLeader  = "a leader of an earlier topic wrote its ISR into the new topic's state"
	changeLost     = "the answer to an ISR change was lost, which a reassignment waited for"
	ghostMove      = "a reassignment of an earlier topic of that name acts on this one"
	creationLost   = "the answer to a creation was lost"
)

// anyTopic stands for all topics in controller.excuses.
const anyTopic = "*"

// excused returns the name of the dead end that explains a problem, or "" if none does.
// After everything was restarted, only those count that a restart does not repair.
func (s *Sim) excused(p problem) string {
	if s.monitor.damagedTopics[p.topic] {
		return deletedOutside
	}
	if s.monitor.strayTopics[p.topic] {
		return strayReplica
	}
	if why := s.deadEndByTopic[p.topic]; why != "" {
		return why
	}
	if s.phase == restarted {
		return ""
	}
	if s.unnoticed() {
		return goneUnnoticed
	}
	for _, c := range s.controllers {
		if c.hasLeftovers {
			return leftovers
		}
		if !c.eng.IsActive() {
			continue
		}
		if why := c.deadEnds[p.topic]; why != "" && p.topic != "" {
			return why
		}
		if why := c.deadEnds[anyTopic]; why != "" {
			return why
		}
		if at, marked := c.ineligibleAt[p.topic]; marked && at < s.operator.topicCzxid(p.topic) {
			return leftoverMark
		}
		if s.leaderWaits(p.topic) {
			return leaderStuck
		}
		v := c.eng.View()
		for n, part := range v.Topic(p.topic).Partitions() {
			if v.IsQueued(p.topic) && (v.IsBeingReassigned(model.TP(p.topic, n)) || stateless(part)) {
				return movedWhileGone
			}
		}
	}
	return ""
}

// stateless reports whether an assigned replica does not exist. That happens if a
// reassignment continues during a deletion and adds a replica. Then neither can end.
func stateless(p *model.Partition) bool {
	for _, b := range p.Assignment.Replicas {
		if r, _ := p.Replica(b); r.State == model.NonExistentReplica {
			return true
		}
	}
	return false
}

// leaderWaits reports whether a leader of this topic has an ISR change that was refused,
// and waits to hear from the controller.
func (s *Sim) leaderWaits(topic string) bool {
	for _, n := range s.nodes {
		if !n.serving() {
			continue
		}
		for _, h := range n.replicas.Hosted() {
			if h.Topic == topic && h.Leader == n.id && h.Pending != nil {
				return true
			}
		}
	}
	return false
}
