package rules

import (
	"cmp"
	"maps"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// This file alone decides what blocks a deletion. Findings and explanations put its list into words.

type blockerKind uint8

// The kinds of blockers, in the order in which they are listed.
const (
	disabledDeletion   blockerKind = iota
	downHost                       // a broker with a replica is not registered
	failedHostDir                  // holds a replica
	stoppingHost                   // is in controlled shutdown
	unreachableHost                // the controller cannot connect to its address
	movingPartition                // is being reassigned
	slowHost                       // still lists logs of the topic
	failedReplica                  // its broker responded with an error
	silentHost                     // has not responded to StopReplica
	unseenResponse                 // an observer cannot tell whose is missing
	unconfirmedReplica             // its broker's response left it out
	missingState                   // without its state znode, a partition's replicas cannot go offline
	leftoverMark                   // the topic is still ineligible, although the cause is gone
	failedEvent                    // an error, such as a rejected write, ended the controller's work on it
)

// A blocker is one thing that a topic deletion is waiting for.
type blocker struct {
	kind       blockerKind
	broker     int32
	partition  model.TopicPartition
	reason     model.IneligibleReason // of leftoverMark
	remembered bool                   // only the controller's memory shows it, so a copy of the znodes lacks it
	doubted    bool                   // the controller may be past it, for example if the broker responded before it died
}

// isStall reports whether b is a kind of blocker that can be detected only while the controller is idle.
func (b blocker) isStall() bool { return b.kind >= unconfirmedReplica }

func (b blocker) namesBroker() bool {
	return b.kind >= downHost && b.kind <= unconfirmedReplica && b.kind != movingPartition && b.kind != unseenResponse
}

func (b blocker) compare(other blocker) int {
	return cmp.Or(cmp.Compare(b.kind, other.kind), cmp.Compare(b.broker, other.broker), b.partition.Compare(other.partition))
}

// deletionBlockers returns the blockers that keep the current controller from deleting a topic. It
// uses the controller's in-memory state if available, then the state inferred by observing the
// controller, and finally the znodes. For the blockers that a new controller would face, see
// state.Cluster.Blockers.
func (c *knownCluster) deletionBlockers(topic string) (list []blocker) {
	switch known, ok := c.facts.Blockers[topic]; {
	case !c.deleteEnabled():
		return []blocker{{kind: disabledDeletion}}
	case ok:
		list = slices.Clone(known.list)
	case c.knows(state.ControllerMemory):
		memory := deletionMemory{View: c.view, channels: c.channels, now: c.now, isIdle: c.queued == 0, isQuiet: true}
		list = c.blockersInMemory(&memory, topic)
	default:
		list = c.blockersInZnodes(topic)
	}
	for _, a := range c.unreachableHosts(topic) {
		list = append(list, blocker{kind: unreachableHost, broker: a.broker})
	}
	if task := c.deletionTask(topic); len(list) == 0 && task.Status == state.Blocked {
		for _, id := range task.Undeleted {
			list = append(list, blocker{kind: slowHost, broker: id})
		}
	}
	slices.SortFunc(list, blocker.compare)
	return list
}

func (c *knownCluster) blockersInZnodes(topic string) (list []blocker) {
	for _, b := range c.znodes.Blockers(topic) {
		switch {
		case b.Kind == state.DisabledDeletion:
		case b.Kind == state.MovingPartition:
			list = append(list, blocker{kind: movingPartition, partition: b.Partition})
		case c.view.IsLive(b.Broker):
			list = append(list, blocker{kind: failedHostDir, broker: b.Broker})
		default:
			list = append(list, blocker{kind: downHost, broker: b.Broker})
		}
	}
	return list
}

// Blockers maps each topic name to the obstacles that are delaying the topic's deletion. It includes a topic
// only if a model.Frame provides information about the deletion that isn't in the znodes.
type Blockers map[string]topicBlockers

type topicBlockers struct {
	list     []blocker
	isQueued bool         // in the controller's memory, with or without a request in ZooKeeper
	topic    *model.Topic // that the list was made from
	begunIn  int32        // the epoch of the controller that was seen to begin the deletion, or 0
	awaited  []int32      // the dead brokers for which that controller was seen to wait
}

// Equal reports whether the two sets of blockers would produce the same findings.
func (all Blockers) Equal(other Blockers) bool {
	return maps.EqualFunc(all, other, func(a, b topicBlockers) bool { return a.isQueued == b.isQueued && slices.Equal(a.list, b.list) })
}

// responseMillis is how long a response may be on its way from a broker's channel to the event queue.
const responseMillis = 1000

// BlockersOf computes the deletion blockers for the frame f, whose znodes are in s. The caller
// passes in the previous frame's result, or nil if there is none.
func BlockersOf(s *state.Cluster, f *model.Frame, last Blockers) Blockers {
	v := f.Cluster()
	quietFor := quietTime(f)
	memory := deletionMemory{View: v, channels: f.Channels, now: f.Now, isQuiet: quietFor >= responseMillis}
	topics := v.InferredDeletions.Slice()
	if f.Controller.Self {
		memory.isIdle = !hasWork(f)
		memory.confirmed = confirmedInQueue(f)
		topics = slices.Concat(v.TopicsToBeDeleted.Slice(), unreadRequests(s, f))
	} else {
		memory.isIdle = quietFor >= model.SilentAfter && f.Past == nil // the inferred steps lag behind the znodes
	}

	c := OfCluster(s)
	all := Blockers{}
	for _, name := range topics {
		x := topicBlockers{list: c.blockersInMemory(&memory, name), isQueued: v.IsQueued(name), topic: v.Topic(name)}
		if v.DoubtedDeletions.Has(name) {
			x.list = inDoubt(x.list)
		}
		if v.TopicsWithDeletionStarted.Has(name) {
			x.begunIn = f.Controller.Epoch
		}

		was := last[name]
		if !f.Controller.Self {
			c.keepAwaitedBrokers(&x, was)
		}

		isUntouched := was.topic == x.topic && slices.ContainsFunc(was.list, blocker.isStall)
		switch {
		case len(x.list) > 0:
		case isUntouched && !(memory.isIdle && memory.isQuiet): // other work does not end a stall
			x.list = slices.DeleteFunc(slices.Clone(was.list), func(b blocker) bool { return !b.isStall() })
		case !f.Controller.Self: // a dead broker's response was only assumed, which is too little for an all-clear
			x.list = c.blockersOnceBegun(name, f.Now)
		}
		all[name] = x
	}
	for name, was := range last { // an observer may lose track of a deletion, but still knows that it has begun
		_, isKnown := all[name]
		if !isKnown && was.begunIn == f.Controller.Epoch && v.IsQueued(name) && v.KnowsTopic(name) {
			all[name] = topicBlockers{list: c.blockersOnceBegun(name, f.Now), begunIn: was.begunIn}
		}
	}
	return all
}

// keepAwaitedBrokers remembers in x for which dead brokers another controller is waiting. An observer follows the
// replica lists in ZooKeeper, but that controller doesn't watch them. If somebody takes the brokers out of the lists,
// the deletion therefore stays blocked. Kafka retries only after a broker's return, a reassignment or a failover.
func (c *knownCluster) keepAwaitedBrokers(x *topicBlockers, was topicBlockers) {
	if x.begunIn == 0 || x.topic == nil || x.topic.Reassigning > 0 {
		return
	}

	if was.begunIn == x.begunIn {
		x.awaited = c.downOf(was.awaited)
	}
	for _, b := range x.list {
		if b.kind == downHost && !b.doubted && !slices.Contains(x.awaited, b.broker) {
			x.awaited = append(x.awaited, b.broker)
		}
	}

	hasOtherCause := slices.ContainsFunc(x.list, func(b blocker) bool { return b.kind != failedEvent })
	if len(x.awaited) > 0 && !hasOtherCause {
		x.list = []blocker{{kind: leftoverMark, reason: model.OfflineReplicas, remembered: true}}
	}
}

// quietTime returns the number of milliseconds for which the controller had been inactive as of
// frame f, measured from the previous history record. It returns 0 if f is a past frame in which a
// broker's response is just arriving.
func quietTime(f *model.Frame) int64 {
	h := f.History
	n := f.Moment()
	if n <= h.First || n > h.End() {
		return f.Now
	}
	if n < h.End() {
		if _, arrives := h.Record(n).Input.(*model.Responded); arrives {
			return 0
		}
	}
	return f.Now - h.Record(n-1).At
}

// blockersOnceBegun returns the blockers of a deletion that has already begun, based on the znodes.
// It omits reassignments, because the controller began the deletion without waiting for them.
func (c *knownCluster) blockersOnceBegun(topic string, now int64) []blocker {
	all := c.blockersInZnodes(topic)
	list := slices.DeleteFunc(all, func(b blocker) bool { return b.kind == movingPartition })
	request, _ := c.data(model.DeleteTopicPath(topic))
	isOld := request.Stat.Ctime > 0 && now-request.Stat.Ctime > state.DefaultTimeouts.StuckAfter.Milliseconds()
	if len(list) == 0 && len(all) > 0 && isOld { // the backlog takes it for blocked, and so never calls it overdue
		return []blocker{{kind: unseenResponse, remembered: true}}
	}
	return inDoubt(list)
}

// inDoubt marks every blocker in list as unconfirmed and returns list. It is used when kstate is
// only observing the controller and can't prove that the blockers still apply.
func inDoubt(list []blocker) []blocker {
	for i := range list {
		list[i].doubted = true
	}
	return list
}

// unreadRequests returns the topics whose deletion has been requested but not yet queued by the
// controller. It returns nil during a controller failover, when deletions are judged from the
// znodes instead.
func unreadRequests(s *state.Cluster, f *model.Frame) []string {
	if f.Event != nil && f.Event.Event.State() == model.StateControllerChange {
		return nil
	}
	return slices.DeleteFunc(s.View().TopicsToBeDeleted.Slice(), func(topic string) bool {
		return f.View.IsQueued(topic) || !f.View.KnowsTopic(topic)
	})
}

// deletionMemory holds the parts of a controller's in-memory state that affect topic deletion.
type deletionMemory struct {
	*model.View
	channels  []model.Channel
	confirmed map[model.Replica]bool // by responses in its event queue
	now       int64
	isIdle    bool // it has no event
	isQuiet   bool // nothing has happened for responseMillis
}

// blockersInMemory returns the blockers of a topic's deletion according to the in-memory state m.
// It mirrors the conditions under which the controller completes or retries a deletion.
// Kafka: TopicDeletionManager.resumeDeletions.
func (c *knownCluster) blockersInMemory(m *deletionMemory, topic string) []blocker {
	found := map[blocker]bool{}
	t := m.Topic(topic)
	needsRestart := false // otherwise responses complete it, even if it is ineligible
	hostIsBack := false   // and the controller has yet to hear of it
	for n, p := range t.Partitions() {
		for _, id := range p.Assignment.Replicas {
			r, _ := p.Replica(id)
			needsRestart = needsRestart || (r.State != model.ReplicaDeletionStarted && r.State != model.ReplicaDeletionSuccessful)
			hostIsBack = hostIsBack || (c.view.IsLive(id) && !m.IsLiveOrShuttingDown(id))
			for _, b := range c.blockersOfReplica(m, model.TP(topic, n), r) {
				found[b] = true
			}
		}
	}
	isHalted := m.IsQueued(topic) && m.TopicsIneligibleForDeletion.Has(topic) && needsRestart
	if isHalted && m.IneligibleReason(topic) == model.ReassignmentInProgress {
		for n, p := range t.Partitions() {
			if p.Reassigning && c.view.IsBeingReassigned(model.TP(topic, n)) { // Kafka keeps the mark of an earlier topic
				found[blocker{kind: movingPartition, partition: model.TP(topic, n)}] = true
			}
		}
	}
	switch {
	case len(found) > 0, !m.isIdle, hostIsBack, t == nil:
	case isHalted:
		found[blocker{kind: leftoverMark, reason: m.IneligibleReason(topic), remembered: true}] = true
	case m.TopicsWithDeletionStarted.Has(topic) && t.ReplicaCounts[model.ReplicaDeletionStarted] == 0: // Kafka schedules no retry
		found[blocker{kind: failedEvent, remembered: true}] = true
	}
	return slices.SortedFunc(maps.Keys(found), blocker.compare)
}

func (c *knownCluster) blockersOfReplica(m *deletionMemory, tp model.TopicPartition, r model.ReplicaStatus) (list []blocker) {
	id := r.Broker
	isAsked := r.State == model.ReplicaDeletionStarted
	if r.State == model.ReplicaDeletionSuccessful || (isAsked && m.confirmed[model.Replica{TopicPartition: tp, Broker: id}]) {
		return nil
	}
	if r.DeletionError != model.ErrNone {
		list = append(list, blocker{kind: failedReplica, broker: id, partition: tp, remembered: true})
	}
	var channel model.Channel
	if i := slices.IndexFunc(m.channels, func(ch model.Channel) bool { return ch.Broker == id }); i >= 0 {
		channel = m.channels[i]
	}
	staysOnline := r.State == model.OnlineReplica && m.isIdle && m.TopicsWithDeletionStarted.Has(tp.Topic)
	switch {
	case !c.view.IsLiveOrShuttingDown(id) && c.view.ShowsWhoIsDown():
		return append(list, blocker{kind: downHost, broker: id})
	case r.OfflineDir, c.view.OnOfflineDir(id, tp):
		return append(list, blocker{kind: failedHostDir, broker: id, remembered: !c.view.OnOfflineDir(id, tp)})
	case !isAsked && slices.Contains(m.ShuttingDown(), id):
		return append(list, blocker{kind: stoppingHost, broker: id, remembered: true})
	case isAsked && channel.Silent(m.now) > 0:
		return append(list, blocker{kind: silentHost, broker: id, remembered: true})
	case isAsked && m.isIdle && m.isQuiet && channel.Connected && channel.Depth == 0:
		return append(list, blocker{kind: unconfirmedReplica, broker: id, partition: tp, remembered: true})
	case staysOnline && c.lacksState(tp):
		return append(list, blocker{kind: missingState, partition: tp, remembered: true})
	}
	return list
}

func (c *knownCluster) lacksState(tp model.TopicPartition) bool {
	z := c.lookup(model.TopicPartitionStatePath(tp))
	return !z.Exists && z.Err == ""
}
