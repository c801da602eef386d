package sim

import "kstate/model"

// This file has the monitor's checks of what the controllers know and send. They are the invariants
// that docs/dev/sim.md lists as SIM5 to SIM8.

// requestHistory is what the checks of requests remember about earlier ones.
type requestHistory struct {
	acceptedEpochs   map[int32]acceptedEpoch // by broker id
	answeredRequests map[uint64]bool         // the ids of the requests that a controller has answered
}

// An acceptedEpoch is the highest controller epoch that one incarnation of a broker has accepted.
type acceptedEpoch struct {
	incarnation int
	epoch       int32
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
			c.ineligibleAt[step.Topic] = m.zk.zxid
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
	replaced := c.eng.Epoch() < m.zk.controllerEpoch // a replaced controller gets no more updates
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
	// A broker to which the controller has no channel doesn't get its copy of the request.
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

// controllerEpoch returns the controller epoch of a request, or -1 if its kind has none.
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
