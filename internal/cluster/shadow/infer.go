package shadow

import (
	"fmt"
	"slices"

	"kstate/internal/zk/znodes"
	"kstate/model"
)

// This file is about what cannot be seen: requests that go over the network.

// held is a request to delete replicas, and the broker that is assumed to carry it out.
type held struct {
	broker  int32
	request *model.StopReplicaRequest
	topics  []string // the engine has no answer for them yet
	at      int64
}

// hold keeps a request for which the engine needs an answer.
func (f *follower) hold(s *model.Send) {
	r, ok := s.Request.(*model.StopReplicaRequest)
	if !ok || !r.Callback {
		return
	}
	h := held{broker: s.Broker, request: r, at: f.now}
	for _, e := range r.Entries {
		if e.Delete && (len(h.topics) == 0 || h.topics[len(h.topics)-1] != e.Topic) {
			h.topics = append(h.topics, e.Topic)
		}
	}
	if len(h.topics) > 0 {
		f.held = append(f.held, h)
	}
}

// unhold forgets the requests to a broker that is gone.
func (f *follower) unhold(broker int32) {
	f.held = slices.DeleteFunc(f.held, func(h held) bool { return h.broker == broker })
}

// answerStopReplica answers requests to delete replicas. The last answer, which completes the
// deletion, comes only when the topic's znodes begin to go: then it is certain.
func (f *follower) answerStopReplica() bool {
	if len(f.held) == 0 {
		return false
	}
	view := f.engine.View()
	for i := range f.held {
		h := &f.held[i]
		for n, topic := range h.topics {
			if view.TopicsWithDeletionStarted.Has(topic) && !f.leaving(topic) && (f.doubted[topic] || completesDeletion(view, topic, h.broker)) {
				f.doubtDeletion(topic, h)
				continue
			}
			h.topics = slices.Delete(h.topics, n, n+1)
			f.respond(h, topic)
			f.held = slices.DeleteFunc(f.held, func(h held) bool { return len(h.topics) == 0 })
			return true
		}
	}
	return false
}

// respond gives the engine a broker's assumed answer for one topic.
func (f *follower) respond(h *held, topic string) {
	var r model.ControlResponse
	for _, e := range h.request.Entries {
		if e.Topic == topic && e.Delete {
			r.Partitions = append(r.Partitions, model.PartitionError{TopicPartition: e.TopicPartition})
		}
	}
	f.engine.Accept(model.TimedInput{At: f.now, Of: &model.Responded{Broker: h.broker, Request: h.request, Response: r}})
}

// doubtDeletion ends the assumption that a topic's replicas are deleted, if nothing else blocks
// the deletion and the topic is still there.
func (f *follower) doubtDeletion(topic string, h *held) {
	if f.doubted[topic] {
		return
	}
	if due := h.at + trustMillis; f.now < due {
		f.wake(due)
		return
	}
	f.doubted[topic] = true
	f.tell(model.Warn, fmt.Sprintf("nothing blocks the deletion of %s, but it is not done after %d s; perhaps a broker has not deleted its replica", topic, trustMillis/1000))
	f.planRestart()
}

// leaving: the topic's znodes begin to go.
func (f *follower) leaving(topic string) bool {
	return f.changes.any(func(p *pendingChange) bool { return p.removesPartOf(topic) })
}

// completesDeletion: with the answer of this broker, all replicas of the topic are deleted.
func completesDeletion(v *model.View, topic string, broker int32) bool {
	for n, p := range v.Topic(topic).Partitions() {
		for _, b := range p.Assignment.Replicas {
			if b != broker && v.ReplicaState(model.Replica{TopicPartition: model.TP(topic, n), Broker: b}) != model.ReplicaDeletionSuccessful {
				return false
			}
		}
	}
	return true
}

// explainWrite handles a change by the controller that the engine has not proposed. First the
// engine gets the request that may have led to it; if that does not help, the change is
// applied as it is.
func (f *follower) explainWrite(p *pendingChange) {
	z := f.tree.Find(p.Znode.Path)
	if z != nil && !p.Znode.Missing && z.Czxid == p.Znode.Stat.Czxid && z.Mzxid >= p.Znode.Stat.Mzxid {
		f.changes.take(p) // older than what the tree has
		return
	}
	if !p.tried {
		p.tried = true
		if answer := f.failedDirectory(p); answer != nil {
			f.engine.Accept(model.TimedInput{At: f.now, Of: answer})
			return
		}
		if ask := f.requestBehind(p); ask != nil {
			f.asks++
			f.engine.Accept(model.TimedInput{At: f.now, Of: &model.Asked{ID: f.asks, From: "somebody", Request: ask}})
			return
		}
		if s := f.electionBehind(p); s != 0 {
			f.engine.Accept(model.TimedInput{At: f.now, Of: &model.OperatorElects{Strategy: s, Partitions: []model.TopicPartition{p.ref.TopicPartition()}}})
			return
		}
	}
	f.applyUnexplained(p)
}

// requestBehind is the request that makes a controller change a znode like that; nil if there is
// none.
func (f *follower) requestBehind(p *pendingChange) model.Request {
	z := f.tree.Find(p.Znode.Path)
	if z == nil || p.Znode.Missing {
		return nil
	}
	switch p.ref.Kind {
	case model.TopicZnode:
		return reassignmentBehind(p, z)
	case model.PartitionStateZnode:
		if was, now, ok := f.stateChange(p); ok {
			return f.requestBehindState(p.ref.TopicPartition(), &was, &now, z.Version)
		}
	}
	return nil
}

// requestBehindState is the same for a state znode: a leader's AlterPartition, a controlled
// shutdown, a reassignment to the same replicas, or an election that somebody asked for.
func (f *follower) requestBehindState(tp model.TopicPartition, was, now *model.LeaderIsrAndControllerEpoch, version int32) model.Request {
	v := f.engine.View()
	live := func(id int32) *model.Broker {
		if v.IsLive(id) {
			return v.Broker(id)
		}
		return nil
	}
	isr, replicas := now.ISR, v.Assignment(tp)
	joined := len(replicas.Adding) > 0 && now.PartitionEpoch > version+1 // the controller wrote again before the ISR was read
	if joined {
		isr = append(slices.Clone(was.ISR), model.Without(replicas.Adding, was.ISR)...)
	}
	if b := v.Broker(was.Leader); b != nil && (joined || now.Leader == was.Leader && now.LeaderEpoch == was.LeaderEpoch) {
		return &model.AlterPartition{Version: 1, BrokerID: b.ID, BrokerEpoch: b.Epoch, Partitions: []model.AlterPartitionEntry{{TopicPartition: tp,
			ISR: isr, LeaderEpoch: was.LeaderEpoch, PartitionEpoch: version, Recovery: now.Recovery}}}
	}
	for _, id := range was.ISR { // a broker is shutting down
		if b := live(id); b != nil && !slices.Contains(now.ISR, id) && (now.Leader != was.Leader) == (id == was.Leader) {
			return &model.ControlledShutdown{BrokerID: id, BrokerEpoch: b.Epoch}
		}
	}
	switch {
	case now.Leader == was.Leader && now.LeaderEpoch > was.LeaderEpoch && sameIDs(now.ISR, was.ISR) && !v.IsQueued(tp.Topic):
		return &model.AlterPartitionReassignments{Partitions: []model.ReassignmentTarget{{TopicPartition: tp, Target: replicas.Target()}}}
	case now.Leader == was.Leader || now.Leader < 0:
		return nil
	case live(was.Leader) == nil && !slices.Contains(was.ISR, now.Leader):
		return &model.ElectLeaders{Type: model.UncleanElection, Partitions: []model.TopicPartition{tp}}
	case live(was.Leader) != nil && len(replicas.Replicas) > 0 && replicas.Replicas[0] == now.Leader:
		return &model.ElectLeaders{Type: model.PreferredElection, Partitions: []model.TopicPartition{tp}}
	}
	return nil
}

// electionBehind is the strategy with which the controller elected a leader, if the engine saw no
// reason to elect one; 0 if it is none.
func (f *follower) electionBehind(p *pendingChange) model.Strategy {
	if p.ref.Kind != model.PartitionStateZnode || p.Znode.Missing {
		return 0
	}
	now, ok, err := model.DecodePartitionState(p.Znode.Path, p.Znode.Data)
	if err != nil || !ok || now.Leader < 0 {
		return 0
	}
	switch f.engine.View().PartitionState(p.ref.TopicPartition()) {
	case model.NewPartition, model.OfflinePartition:
		return model.OfflineStrategy
	}
	return 0
}

// reassignmentBehind is the request that began or cancelled the reassignments in a topic znode;
// nil if there is none.
func reassignmentBehind(p *pendingChange, z *znodes.Node) model.Request {
	was, _, errWas := model.DecodeTopic(p.Znode.Path, z.Data)
	now, _, errNow := model.DecodeTopic(p.Znode.Path, p.Znode.Data)
	if errWas != nil || errNow != nil {
		return nil
	}
	ask := &model.AlterPartitionReassignments{}
	for _, x := range now.Partitions {
		old, known := was.Assignment(x.Partition)
		if !known || old.Equal(x.ReplicaAssignment) {
			continue
		}
		target := model.ReassignmentTarget{TopicPartition: model.TP(p.ref.Topic, x.Partition), Target: x.Target()}
		if !x.IsBeingReassigned() {
			if !slices.Equal(x.Replicas, old.Origin()) {
				continue // the reassignment is complete, which takes no request
			}
			target.Target, target.Cancel = nil, true
		}
		ask.Partitions = append(ask.Partitions, target)
	}
	if len(ask.Partitions) == 0 {
		return nil
	}
	return ask
}

// applyUnexplained applies a change by the controller that cannot be explained.
func (f *follower) applyUnexplained(p *pendingChange) {
	v := f.engine.View()
	switch {
	case p.Znode.Missing && p.ref.Kind == model.DeleteTopicZnode:
		f.noteDeletionRequestGone(v, p.ref.Topic)
	case p.Znode.Missing, p.ref.Kind != model.PartitionStateZnode, v.IsQueued(p.ref.Topic):
	default:
		before := "nothing"
		if z := f.tree.Find(p.Znode.Path); z != nil {
			before = describeState(p.Znode.Path, z.Data)
		}
		f.reportUnexpectedState(p, fmt.Sprintf("it changed %s to %s, and kstate does not see why", before, describeState(p.Znode.Path, p.Znode.Data)))
	}
	f.applyPending(p)
}

// noteDeletionRequestGone: the request to delete a topic is gone, and the topic is still there. Either
// the controller does not delete topics, or somebody removed the request; then the
// controller goes on with what it has in memory.
func (f *follower) noteDeletionRequestGone(v *model.View, topic string) {
	if !v.IsQueued(topic) || f.tree.Find(model.TopicPath(topic)) == nil || f.deletionDisabled {
		return
	}
	for n, p := range v.Topic(topic).Partitions() {
		if p.Leadership != nil && p.Leadership.Leader == model.NoLeader && f.now-f.started > trustMillis {
			return // the deletion has begun
		}
		if l := f.tree.Find(model.TopicPartitionStatePath(model.TP(topic, n))); l != nil {
			if st, ok, err := model.DecodePartitionState("", l.Data); err == nil && ok && st.Leader == model.NoLeader {
				return
			}
		}
	}
	f.assumeDeletionDisabled()
}

// rereadStates makes the engine read state znodes again, see phantomPath.
func (f *follower) rereadStates() bool {
	if len(f.reread) == 0 || f.phantom != nil || !f.watches.Watching(model.IsrChangeNotificationPath, model.OpChildren) {
		return false
	}
	f.phantom = model.EncodeIsrChange(f.reread)
	if !f.quiet {
		f.verify = append(f.verify, f.reread...)
	}
	f.reread = nil
	f.fireWatch(model.IsrChangeNotificationPath, model.NodeChildrenChanged)
	return true
}

// mismatched: the engine has read a partition again, and its state in memory still does
// not fit its leader.
func (f *follower) mismatched() bool {
	if len(f.verify) == 0 || f.restartAt != 0 {
		return false
	}
	v, list := f.engine.View(), f.verify
	f.verify = nil
	return slices.ContainsFunc(list, func(tp model.TopicPartition) bool {
		p := v.Partition(tp)
		if p == nil || p.Leadership == nil || v.IsQueued(tp.Topic) {
			return false
		}
		return (p.State == model.OnlinePartition) != v.IsLive(p.Leadership.Leader)
	})
}
