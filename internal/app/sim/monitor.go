package sim

import (
	"slices"

	"kstate/internal/zk/server"
	"kstate/model"
)

// A monitor checks the cluster-wide invariants, which docs/dev/sim.md lists as SIM1 to SIM9.
// Individual controllers are checked separately by invariants.Checker.
//
// The simulation calls it for each ZooKeeper transaction, controller step and request to a broker.
// Along the way, the monitor collects evidence of dead ends. These are states from which Kafka's own
// controller doesn't recover, and which the final checks therefore accept (see dead_ends.go).
type monitor struct {
	s *Sim

	// The call that ZooKeeper is executing. Both are nil unless it comes from a controller.
	caller *controller
	call   *model.Call

	// A summary of ZooKeeper's state, because the store can't be read during a transaction.
	zxid         int64
	controllerID int32            // the id in /controller
	latestEpoch  int32            // the data of /controller_epoch
	epochVersion int32            // the version of /controller_epoch, which fences the controllers' writes
	topicCzxids  map[string]int64 // the zxid that created each existing topic's znode

	// The history that the invariants refer to.
	sessionByFence   map[int32]int64         // the session that has written under each epochVersion
	uncleanTopics    map[string]bool         // topics for which unclean elections were allowed at any time
	acceptedEpochs   map[int32]acceptedEpoch // by broker id
	answeredRequests map[uint64]bool         // the ids of the requests that a controller has answered
	absentAt         map[string]int64        // the zxid at which a controller last deleted a path or found it missing

	deadEndEvidence
}

// An acceptedEpoch is the highest controller epoch that one incarnation of a broker has accepted.
type acceptedEpoch struct {
	incarnation int
	epoch       int32
}

func newMonitor(s *Sim) *monitor {
	return &monitor{
		s:                s,
		epochVersion:     -1, // the znode doesn't exist yet
		topicCzxids:      map[string]int64{},
		sessionByFence:   map[int32]int64{},
		uncleanTopics:    map[string]bool{},
		acceptedEpochs:   map[int32]acceptedEpoch{},
		answeredRequests: map[uint64]bool{},
		absentAt:         map[string]int64{},
		deadEndEvidence:  newDeadEndEvidence(),
	}
}

func (m *monitor) clearCaller() {
	m.caller = nil
	m.call = nil
}

// onTxn is called for each ZooKeeper transaction. It must not call the store.
func (m *monitor) onTxn(txn server.Txn) {
	m.zxid = txn.Zxid
	if len(txn.Changes) == 0 {
		return
	}
	m.s.markActivity()
	for _, change := range txn.Changes {
		m.traceChange(&txn, &change)
		m.onChange(&change)
	}
	if txn.Code != server.OK {
		return
	}

	if txn.Kind == server.TxnRequest && m.caller != nil && m.call.Fenced {
		m.checkFence(txn.Session)
	}

	// This comes last, because a fence is compared with the version before the transaction.
	for _, change := range txn.Changes {
		if change.Path != model.ControllerEpochPath || change.After == nil {
			continue
		}
		m.epochVersion = change.After.Stat.Version
		if epoch, err := model.DecodeControllerEpoch(change.Path, change.After.Data); err == nil {
			m.latestEpoch = epoch
		}
	}
}

// checkFence checks that a successful fenced write had the current fence (SIM1), and that no other
// session has written under it (SIM2).
func (m *monitor) checkFence(session int64) {
	fence := m.call.Epoch
	if fence != m.epochVersion {
		m.s.fail("SIM1: %s wrote under fence %d, the controller epoch's version is %d: %s", m.caller, fence, m.epochVersion, m.call)
	}
	if earlier, known := m.sessionByFence[fence]; known && earlier != session {
		m.s.fail("SIM2: sessions 0x%x and 0x%x both wrote under fence %d", earlier, session, fence)
	}
	m.sessionByFence[fence] = session
}

// onChange records and checks the change of one znode.
func (m *monitor) onChange(change *server.Mutation) {
	znode := model.ParsePath(change.Path)
	created := change.Before == nil
	deleted := change.After == nil

	switch znode.Kind {
	case model.ControllerZnode:
		if deleted {
			m.vacatedZxid = m.zxid
			m.controllerID = model.NoLeader
		} else {
			m.controllerID, _, _ = model.DecodeController(change.Path, change.After.Data)
		}
	case model.TopicZnode:
		if created {
			m.topicCzxids[znode.Topic] = change.After.Stat.Czxid
		} else if deleted {
			delete(m.topicCzxids, znode.Topic)
		}
	case model.DeleteTopicZnode:
		if deleted && m.caller != nil {
			m.checkMarkerDeletion(znode.Topic)
		}
	case model.PartitionStateZnode:
		if !created && !deleted {
			m.checkStateChange(znode.TopicPartition(), change)
		}
	case model.ConfigEntityZnode:
		if znode.Entity != "topics" || deleted {
			return
		}
		overrides, err := model.DecodeConfig(change.Path, change.After.Data)
		if err == nil && model.IsOn(overrides[model.UncleanSetting]) {
			m.uncleanTopics[znode.Name] = true
		}
	}
}

// checkMarkerDeletion is called when a controller deletes a topic's marker in /admin/delete_topics.
// If the deletion had begun, the topic must be gone (SIM9). A new topic of the same name may exist.
func (m *monitor) checkMarkerDeletion(topic string) {
	czxid, exists := m.topicCzxids[topic]
	if !exists || !m.s.plan.deletion || m.damagedTopics[topic] {
		return
	}
	if m.caller.eng.View().IsQueued(topic) && !m.isRecreated(model.TopicPath(topic), czxid) {
		m.s.fail("SIM9: %s deletes the marker of %s, whose znode is there", m.caller, topic)
	}

	// The controller took the marker for that of an earlier topic, or of none. So this topic stays.
	delete(m.s.operator.acceptedDeletions, topic)
}

// isRecreated reports whether the znode with the given czxid was created after a controller had
// deleted its path or found it missing.
func (m *monitor) isRecreated(path string, czxid int64) bool {
	absentAt, wasAbsent := m.absentAt[path]
	return wasAbsent && czxid > absentAt
}

// checkStateChange checks a write to a partition's state znode. Its epochs must not go down, and
// only a controller may change the leader (SIM3). A new leader must come from the ISR, unless
// unclean elections were allowed (SIM4).
func (m *monitor) checkStateChange(tp model.TopicPartition, change *server.Mutation) {
	path := change.Path
	before, hadState, beforeErr := model.DecodePartitionState(path, change.Before.Data)
	after, hasState, afterErr := model.DecodePartitionState(path, change.After.Data)
	if !hadState || !hasState || beforeErr != nil || afterErr != nil {
		m.s.fail("SIM3: %s holds %q after %q", path, change.After.Data, change.Before.Data)
		return
	}

	byController := m.caller != nil
	leaderChanged := after.Leader != before.Leader
	epochWentDown := after.LeaderEpoch < before.LeaderEpoch || after.ControllerEpoch < before.ControllerEpoch
	if epochWentDown || (leaderChanged && !byController) {
		if !byController && !m.s.plan.ibp.AlterPartition() {
			m.recordEarlierLeader(tp)
			return
		}
		m.s.fail("SIM3: %s: %s after %s", path, after, before)
	}

	elected := byController && leaderChanged && after.Leader >= 0
	uncleanAllowed := m.s.plan.unclean || m.uncleanTopics[tp.Topic]
	if elected && !slices.Contains(before.ISR, after.Leader) && !uncleanAllowed {
		m.s.fail("SIM4: %s: %d was elected out of the ISR, which nothing allowed: %s after %s", path, after.Leader, after, before)
	}
}

func (m *monitor) traceChange(txn *server.Txn, change *server.Mutation) {
	if m.s.opt.Trace == nil {
		return
	}
	if change.After == nil {
		m.s.tracef("zxid %d (0x%x) deletes %s", txn.Zxid, txn.Session, change.Path)
		return
	}
	m.s.tracef("zxid %d (0x%x) %s v%d %q", txn.Zxid, txn.Session, change.Path, change.After.Stat.Version, change.After.Data)
}

// onStep updates the statistics and the evidence of dead ends after a controller's step.
func (m *monitor) onStep(c *controller, step model.Step) {
	stats := &m.s.stats
	switch step := step.(type) {
	case *model.Log:
		m.onLoggedError(c, step.Err)
	case *model.Elect:
		if step.Verdict.Leader == model.NoLeader {
			return
		}
		stats.Elections[step.Verdict.Strategy.String()]++
		if step.Verdict.Unclean {
			stats.UncleanElections++
		}
	case *model.Mark:
		if step.Set != model.IneligibleForDeletion {
			return
		}
		if !step.On {
			delete(c.ineligibleAt, step.Topic)
		} else if _, already := c.ineligibleAt[step.Topic]; !already {
			c.ineligibleAt[step.Topic] = m.zxid
		}
	case *model.MoveReplica:
		if step.To == model.ReplicaDeletionSuccessful {
			stats.ReplicasDeleted++
		}
	}
}

// checkLeaderships compares a controller's in-memory state with the state znodes after each event.
// It must not know a future version, and the same version must have the same content (SIM5).
func (m *monitor) checkLeaderships(c *controller) {
	replaced := c.eng.Epoch() < m.latestEpoch // and so it gets no more updates
	if !c.eng.IsActive() || replaced || m.s.failure != nil {
		return
	}

	for topic := range c.eng.View().Topics() {
		for number, partition := range topic.Partitions() {
			cached := partition.Leadership
			if cached == nil {
				continue
			}
			tp := model.TP(topic.Name, number)
			stored, stat, ok := m.s.partitionState(tp)
			if !ok || stat.Czxid != c.stateCzxids[tp] { // the znode that it knows is gone
				continue
			}

			switch {
			case cached.PartitionEpoch > stat.Version:
				m.s.fail("SIM5: %s takes %s for version %d, it is %d", c, tp, cached.PartitionEpoch, stat.Version)
			case cached.PartitionEpoch == stat.Version && !cached.LeaderAndIsr.Equal(stored.LeaderAndIsr):
				m.s.fail("SIM5: %s holds %s for %s, the znode has %s", c, cached, tp, stored)
			}
		}
	}
}

// checkReply checks that no request is answered twice (SIM8).
func (m *monitor) checkReply(c *controller, reply *model.Reply) {
	if m.answeredRequests[reply.RequestID] {
		m.s.fail("SIM8: %s answers request #%d a second time", c, reply.RequestID)
	}
	m.answeredRequests[reply.RequestID] = true
}

// onRequestQueued is called when a controller puts a request into a channel. It checks that a
// replica is stopped before it is deleted (SIM6).
func (m *monitor) onRequestQueued(ch *channel, request model.ControlRequest) {
	for _, n := range m.s.nodes {
		if ch.c.channels[n.id] == nil {
			m.recordMissedDeletions(n, request)
		}
	}

	stop, ok := request.(*model.StopReplicaRequest)
	if !ok {
		return
	}
	if ch.stopped == nil {
		ch.stopped = map[model.TopicPartition]bool{}
	}
	for _, e := range stop.Entries {
		if e.Delete && !ch.stopped[e.TopicPartition] {
			m.s.fail("SIM6: %s tells broker %d to delete %s, which it has not told to stop", ch.c, ch.broker, e.TopicPartition)
		}
		ch.stopped[e.TopicPartition] = !e.Delete
	}
}

// onRequestHandled is called when a broker has handled a controller's request. It checks that the
// broker accepts no older controller epoch after a newer one (SIM7).
func (m *monitor) onRequestHandled(n *node, request model.ControlRequest, response *model.ControlResponse) {
	m.s.stats.Requests++
	highest := m.acceptedEpochs[n.id]
	if highest.incarnation != n.incarnation {
		highest = acceptedEpoch{incarnation: n.incarnation}
	}

	if response.Error == model.ErrNone {
		epoch := controllerEpoch(request)
		if epoch < highest.epoch {
			m.s.fail("SIM7: broker %d takes %s of epoch %d after one of epoch %d", n.id, request.Kind(), epoch, highest.epoch)
		}
		highest.epoch = max(highest.epoch, epoch)
	} else {
		m.s.stats.Refused++
		m.recordMissedDeletions(n, request)
	}
	m.acceptedEpochs[n.id] = highest

	if _, ok := request.(*model.LeaderAndIsrRequest); ok {
		m.recordOldReplicas(n, response)
	}
}

// controllerEpoch returns the controller epoch of a request, or -1 for an unknown kind of request.
func controllerEpoch(request model.ControlRequest) int32 {
	switch request := request.(type) {
	case *model.LeaderAndIsrRequest:
		return request.ControllerEpoch
	case *model.UpdateMetadataRequest:
		return request.ControllerEpoch
	case *model.StopReplicaRequest:
		return request.ControllerEpoch
	}
	return -1
}
