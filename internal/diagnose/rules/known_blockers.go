package rules

import (
	"cmp"
	"maps"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// This file lists what blocks a topic deletion. Findings and explanations put that list into words.
//
// The controller keeps a deletion's progress in memory, so the answer depends on what kstate can see:
//
//   - If kstate is the controller, blockersInMemory reads that state directly.
//   - If kstate observes another controller, the same function reads the state that kstate has
//     inferred from changes to the znodes. Some blockers are then uncertain.
//   - Otherwise blockersInZnodes takes the few blockers that ZooKeeper shows from state.Cluster.Blockers.
//
// The dashboard calls BlockersOf for each model.Frame (the state that it draws), and passes the
// result to the rules in Facts.Blockers. The rules call deletionBlockers.

type blockerKind uint8

// The kinds of blockers, in the order in which they are listed. A host is a broker that has a
// replica of the topic.
const (
	disabledDeletion   blockerKind = iota // topic deletion is turned off
	downHost                              // a host is not registered
	failedHostDir                         // a replica is in a failed log directory
	stoppingHost                          // a host is in controlled shutdown
	unreachableHost                       // the controller can't connect to a host's address
	movingPartition                       // a partition is being reassigned
	slowHost                              // a host still lists logs of the topic
	failedReplica                         // a host responded to StopReplica with an error
	silentHost                            // a host has not responded to StopReplica
	unseenResponse                        // a response is missing, but an observer can't tell whose
	unconfirmedReplica                    // a host's response left out a replica
	missingState                          // a partition has no state znode, so its replicas can't go offline
	leftoverMark                          // the topic is still marked ineligible, although the cause is gone
	failedEvent                           // an error, such as a rejected write, ended the controller's work on it
)

// A blocker is one thing that a topic deletion is waiting for.
type blocker struct {
	kind blockerKind

	// Each of these is set only for the kinds that it applies to.
	broker    int32
	partition model.TopicPartition
	reason    model.IneligibleReason // for leftoverMark

	onlyInMemory bool // only the controller's in-memory state shows it, so a copy of the znodes lacks it
	uncertain    bool // it may no longer apply, for example if the broker responded before it died
}

// isStall reports whether b is a kind of blocker that can be detected only while the controller is idle.
func (b blocker) isStall() bool {
	switch b.kind {
	case unconfirmedReplica, missingState, leftoverMark, failedEvent:
		return true
	}
	return false
}

// namesBroker reports whether b.broker is set.
func (b blocker) namesBroker() bool {
	switch b.kind {
	case downHost, failedHostDir, stoppingHost, unreachableHost,
		slowHost, failedReplica, silentHost, unconfirmedReplica:
		return true
	}
	return false
}

func (b blocker) compare(other blocker) int {
	return cmp.Or(
		cmp.Compare(b.kind, other.kind),
		cmp.Compare(b.broker, other.broker),
		b.partition.Compare(other.partition),
	)
}

// deletionBlockers returns the blockers that keep the current controller from deleting a topic. It
// uses the controller's in-memory state if available, then the state inferred by observing the
// controller, and finally the znodes. For the blockers that a new controller would face, see
// state.Cluster.Blockers.
func (c *knownCluster) deletionBlockers(topic string) (list []blocker) {
	if !c.deleteEnabled() {
		return []blocker{{kind: disabledDeletion}}
	}

	if fromFrame, ok := c.facts.Blockers[topic]; ok {
		list = slices.Clone(fromFrame.list)
	} else if c.knows(state.ControllerMemory) {
		memory := deletionMemory{View: c.view, channels: c.channels, now: c.now, isIdle: c.queued == 0, isQuiet: true}
		list = c.blockersInMemory(&memory, topic)
	} else {
		list = c.blockersInZnodes(topic)
	}

	for _, address := range c.unreachableHosts(topic) {
		list = append(list, blocker{kind: unreachableHost, broker: address.broker})
	}

	// If nothing else explains a blocked deletion, blame the brokers that still have its logs.
	if task := c.deletionTask(topic); len(list) == 0 && task.Status == state.Blocked {
		for _, id := range task.Undeleted {
			list = append(list, blocker{kind: slowHost, broker: id})
		}
	}

	slices.SortFunc(list, blocker.compare)
	return list
}

// blockersInZnodes returns the reassignments, failed log directories and dead brokers that block a
// topic's deletion according to state.Cluster.Blockers.
func (c *knownCluster) blockersInZnodes(topic string) (list []blocker) {
	for _, b := range c.znodes.Blockers(topic) {
		switch {
		case b.Kind == state.DisabledDeletion:
			// deletionBlockers checks for this itself.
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

// topicBlockers holds what one frame shows about the deletion of one topic.
type topicBlockers struct {
	list     []blocker
	isQueued bool // the controller has queued the deletion, whether or not ZooKeeper still has the request

	// These carry information over to the next frame.
	topic          *model.Topic // the immutable version of the topic that list was computed from
	startedInEpoch int32        // the epoch of the controller that was seen to begin the deletion, or 0
	awaitedBrokers []int32      // the dead brokers for which that controller was seen to wait
}

// Equal reports whether the two sets of blockers would produce the same findings.
func (all Blockers) Equal(other Blockers) bool {
	return maps.EqualFunc(all, other, func(a, b topicBlockers) bool {
		return a.isQueued == b.isQueued && slices.Equal(a.list, b.list)
	})
}

// BlockersOf computes the deletion blockers for the frame f, whose znodes are in s. The caller
// passes in the previous frame's result, or nil if there is none.
func BlockersOf(s *state.Cluster, f *model.Frame, last Blockers) Blockers {
	c := OfCluster(s)
	memory := deletionMemoryOf(f)

	topics := memory.InferredDeletions.Slice()
	if f.Controller.Self {
		topics = slices.Concat(memory.TopicsToBeDeleted.Slice(), unreadRequests(s, f))
	}

	byTopic := Blockers{}
	for _, topic := range topics {
		byTopic[topic] = c.blockersInFrame(f, &memory, topic, last[topic])
	}

	// An observer may lose track of a deletion, but it still knows that the deletion has begun.
	for topic, previous := range last {
		if _, isTracked := byTopic[topic]; isTracked {
			continue
		}
		if previous.startedInEpoch == f.Controller.Epoch && memory.IsQueued(topic) && memory.KnowsTopic(topic) {
			byTopic[topic] = topicBlockers{list: c.blockersOnceBegun(topic, f.Now), startedInEpoch: previous.startedInEpoch}
		}
	}
	return byTopic
}

// blockersInFrame returns one topic's entry in the result of BlockersOf, given its previous entry.
func (c *knownCluster) blockersInFrame(
	f *model.Frame, m *deletionMemory, topic string, previous topicBlockers,
) topicBlockers {
	isObserver := !f.Controller.Self

	current := topicBlockers{
		list:     c.blockersInMemory(m, topic),
		isQueued: m.IsQueued(topic),
		topic:    m.Topic(topic),
	}
	if m.DoubtedDeletions.Has(topic) {
		current.list = inDoubt(current.list)
	}
	if m.TopicsWithDeletionStarted.Has(topic) {
		current.startedInEpoch = f.Controller.Epoch
	}
	if isObserver {
		c.keepAwaitedBrokers(&current, previous)
	}
	if len(current.list) > 0 {
		return current
	}

	// No blocker is visible in this frame, but that doesn't prove that there is none.
	stalledAndUnchanged := previous.topic == current.topic && slices.ContainsFunc(previous.list, blocker.isStall)
	canDetectStalls := m.isIdle && m.isQuiet
	switch {
	case stalledAndUnchanged && !canDetectStalls:
		// The controller's other work hides a stall but doesn't end it.
		current.list = slices.DeleteFunc(slices.Clone(previous.list), func(b blocker) bool { return !b.isStall() })
	case isObserver:
		// An observer only assumes that a dead broker had responded, so check the znodes as well.
		current.list = c.blockersOnceBegun(topic, f.Now)
	}
	return current
}

// keepAwaitedBrokers records in current the dead brokers for which an observed controller is
// waiting. An observer follows the replica lists in ZooKeeper, but that controller doesn't watch
// them. If somebody takes the brokers out of the lists, the deletion therefore stays blocked. Kafka
// retries only after a broker's return, a reassignment or a failover.
func (c *knownCluster) keepAwaitedBrokers(current *topicBlockers, previous topicBlockers) {
	if current.startedInEpoch == 0 || current.topic == nil || current.topic.Reassigning > 0 {
		return
	}

	if previous.startedInEpoch == current.startedInEpoch {
		current.awaitedBrokers = c.downOf(previous.awaitedBrokers)
	}
	for _, b := range current.list {
		if b.kind == downHost && !b.uncertain && !slices.Contains(current.awaitedBrokers, b.broker) {
			current.awaitedBrokers = append(current.awaitedBrokers, b.broker)
		}
	}

	hasOtherCause := slices.ContainsFunc(current.list, func(b blocker) bool { return b.kind != failedEvent })
	if len(current.awaitedBrokers) > 0 && !hasOtherCause {
		current.list = []blocker{{kind: leftoverMark, reason: model.OfflineReplicas, onlyInMemory: true}}
	}
}

// blockersOnceBegun returns the blockers of a deletion that has already begun, based on the znodes.
// It omits reassignments, because the controller began the deletion without waiting for them.
func (c *knownCluster) blockersOnceBegun(topic string, now int64) []blocker {
	inZnodes := c.blockersInZnodes(topic)
	list := slices.DeleteFunc(inZnodes, func(b blocker) bool { return b.kind == movingPartition })
	onlyReassignments := len(inZnodes) > 0 && len(list) == 0

	// state.Backlog considers such a deletion blocked and so never reports it as overdue. Report it here.
	request, _ := c.readZnode(model.DeleteTopicPath(topic))
	requestedAt := request.Stat.Ctime
	isOld := requestedAt > 0 && now-requestedAt > state.DefaultTimeouts.StuckAfter.Milliseconds()
	if onlyReassignments && isOld {
		return []blocker{{kind: unseenResponse, onlyInMemory: true}}
	}
	return inDoubt(list)
}

// inDoubt marks every blocker in list as uncertain and returns list. It is used when kstate is only
// observing the controller and can't prove that the blockers still apply.
func inDoubt(list []blocker) []blocker {
	for i := range list {
		list[i].uncertain = true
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

// responseMillis is how long a response may take to get from a broker's channel to the event queue.
const responseMillis = 1000

// deletionMemory holds the parts of a controller's in-memory state that affect topic deletion.
type deletionMemory struct {
	*model.View
	channels  []model.Channel
	confirmed map[model.Replica]bool // deleted according to responses that are still in the event queue

	now     int64
	isIdle  bool // the controller has no event to process
	isQuiet bool // nothing has happened for responseMillis
}

// deletionMemoryOf returns the state of the controller in frame f, which is inferred unless that
// controller is kstate's own.
func deletionMemoryOf(f *model.Frame) deletionMemory {
	quietMillis := quietTime(f)
	m := deletionMemory{
		View:     f.Cluster(),
		channels: f.Channels,
		now:      f.Now,
		isQuiet:  quietMillis >= responseMillis,
	}

	if f.Controller.Self {
		m.isIdle = !hasWork(f)
		m.confirmed = confirmedInQueue(f)
	} else {
		// The inferred steps lag behind the znodes, so it takes a long silence to show idleness.
		m.isIdle = quietMillis >= model.SilentAfter && f.Past == nil
	}
	return m
}

// channelTo returns the controller's channel to a broker, or the zero Channel if there is none.
func (m *deletionMemory) channelTo(broker int32) model.Channel {
	for _, channel := range m.channels {
		if channel.Broker == broker {
			return channel
		}
	}
	return model.Channel{}
}

// quietTime returns the number of milliseconds for which the controller had been inactive as of
// frame f, measured from the previous history record. It returns 0 if f is a past frame in which a
// broker's response is just arriving.
func quietTime(f *model.Frame) int64 {
	history := f.History
	position := f.Moment()
	if position <= history.First || position > history.End() {
		return f.Now // there is no previous record
	}

	if position < history.End() {
		if _, isResponse := history.Record(position).Input.(*model.Responded); isResponse {
			return 0
		}
	}
	return f.Now - history.Record(position-1).At
}

// blockersInMemory returns the blockers of a topic's deletion according to the in-memory state m.
// It mirrors the conditions under which the controller completes or retries a deletion.
// Kafka: TopicDeletionManager.resumeDeletions.
func (c *knownCluster) blockersInMemory(m *deletionMemory, topic string) []blocker {
	t := m.Topic(topic)
	found := map[blocker]bool{}
	needsRetry := false // if false, the pending responses complete the deletion even if the topic is ineligible
	hostIsBack := false // a host has registered, and the controller has yet to notice

	for n, p := range t.Partitions() {
		for _, id := range p.Assignment.Replicas {
			r, _ := p.Replica(id)
			if r.State != model.ReplicaDeletionStarted && r.State != model.ReplicaDeletionSuccessful {
				needsRetry = true
			}
			if c.view.IsLive(id) && !m.IsLiveOrShuttingDown(id) {
				hostIsBack = true
			}
			for _, b := range c.blockersOfReplica(m, model.TP(topic, n), r) {
				found[b] = true
			}
		}
	}

	isHalted := m.IsQueued(topic) && m.TopicsIneligibleForDeletion.Has(topic) && needsRetry
	if isHalted && m.IneligibleReason(topic) == model.ReassignmentInProgress {
		for n, p := range t.Partitions() {
			// Check the znodes too, because Kafka keeps the reassignment mark of an earlier topic.
			tp := model.TP(topic, n)
			if p.Reassigning && c.view.IsBeingReassigned(tp) {
				found[blocker{kind: movingPartition, partition: tp}] = true
			}
		}
	}

	// If nothing is in the way and yet the controller has nothing to do, the deletion has stalled.
	if len(found) == 0 && m.isIdle && !hostIsBack && t != nil {
		switch {
		case isHalted:
			found[blocker{kind: leftoverMark, reason: m.IneligibleReason(topic), onlyInMemory: true}] = true
		case m.TopicsWithDeletionStarted.Has(topic) && t.ReplicaCounts[model.ReplicaDeletionStarted] == 0:
			// No response is pending, and Kafka schedules no retry.
			found[blocker{kind: failedEvent, onlyInMemory: true}] = true
		}
	}
	return slices.SortedFunc(maps.Keys(found), blocker.compare)
}

// blockersOfReplica returns the blockers that keep the controller from deleting one replica of tp.
func (c *knownCluster) blockersOfReplica(m *deletionMemory, tp model.TopicPartition, r model.ReplicaStatus) []blocker {
	id := r.Broker
	awaitsResponse := r.State == model.ReplicaDeletionStarted
	isConfirmed := awaitsResponse && m.confirmed[model.Replica{TopicPartition: tp, Broker: id}]
	if r.State == model.ReplicaDeletionSuccessful || isConfirmed {
		return nil
	}

	var list []blocker
	if r.DeletionError != model.ErrNone {
		list = append(list, blocker{kind: failedReplica, broker: id, partition: tp, onlyInMemory: true})
	}

	channel := m.channelTo(id)
	nothingInFlight := m.isIdle && m.isQuiet && channel.Connected && channel.Depth == 0
	staysOnline := r.State == model.OnlineReplica && m.isIdle && m.TopicsWithDeletionStarted.Has(tp.Topic)
	switch {
	case !c.view.IsLiveOrShuttingDown(id) && c.view.ShowsWhoIsDown():
		return append(list, blocker{kind: downHost, broker: id})
	case r.OfflineDir || c.view.OnOfflineDir(id, tp):
		return append(list, blocker{kind: failedHostDir, broker: id, onlyInMemory: !c.view.OnOfflineDir(id, tp)})
	case !awaitsResponse && slices.Contains(m.ShuttingDown(), id):
		return append(list, blocker{kind: stoppingHost, broker: id, onlyInMemory: true})
	case awaitsResponse && channel.Silent(m.now) > 0:
		return append(list, blocker{kind: silentHost, broker: id, onlyInMemory: true})
	case awaitsResponse && nothingInFlight:
		return append(list, blocker{kind: unconfirmedReplica, broker: id, partition: tp, onlyInMemory: true})
	case staysOnline && c.isKnownToBeAbsent(model.TopicPartitionStatePath(tp)):
		return append(list, blocker{kind: missingState, partition: tp, onlyInMemory: true})
	}
	return list
}
