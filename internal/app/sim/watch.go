package sim

import (
	"slices"

	"kstate/engine"
	"kstate/internal/zk/server"
	"kstate/model"
)

// A monitor checks the cluster-wide invariants, which docs/dev/sim.md lists as SIM1 to SIM9.
// Individual controllers are checked separately by invariants.Checker.
type monitor struct {
	s      *Sim
	caller *controller // the controller whose call ZooKeeper is carrying out
	call   *model.Call

	zxid           int64
	epochVersion   int32 // version of the znode /controller_epoch
	latestEpoch    int32 // highest controller epoch
	sessionByFence map[int32]int64
	absentAt       map[string]int64 // the zxid at which a controller deleted a path, or learned that it does not exist
	topicCzxids    map[string]int64 // topics that have a znode, with the zxid that created it
	damagedTopics  map[string]bool  // topics that somebody else has deleted znodes of
	uncleanTopics  map[string]bool  // topics for which unclean elections were allowed at any time
	answered       map[uint64]bool
	accepted       map[int32]acceptedEpoch // by broker
	staleTopics    map[staleKey]bool
	strayTopics    map[string]bool // topics of which a broker still has an earlier one with the same name
	controllerID   int32           // the id in /controller
	vacatedZxid    int64           // zxid of the last deletion of /controller
	notifiedZxid   int64           // zxid of the last such deletion that some session was notified of
}

// A staleKey identifies a deleted topic that may stay in a broker's metadata until the broker restarts.
type staleKey struct {
	broker      int32
	incarnation int
	topic       string
}

// acceptedEpoch records the highest controller epoch that a broker has accepted since it last started.
type acceptedEpoch struct {
	incarnation int
	epoch       int32
}

func newMonitor(s *Sim) *monitor {
	return &monitor{s: s, epochVersion: -1, sessionByFence: map[int32]int64{}, absentAt: map[string]int64{}, damagedTopics: map[string]bool{}, uncleanTopics: map[string]bool{},
		answered: map[uint64]bool{}, accepted: map[int32]acceptedEpoch{}, topicCzxids: map[string]int64{}, staleTopics: map[staleKey]bool{}, strayTopics: map[string]bool{}}
}

func (w *monitor) clearCaller() { w.caller, w.call = nil, nil }

// onTxn is called for each ZooKeeper transaction. It must not call the store.
func (w *monitor) onTxn(t server.Txn) {
	w.zxid = t.Zxid
	if len(t.Changes) > 0 {
		w.s.markActivity()
	}
	for _, c := range t.Changes {
		w.traceChange(&t, &c)
		w.onChange(&c)
	}
	if t.Code == server.OK && len(t.Changes) > 0 && w.caller != nil && w.call.Fenced && t.Kind == server.TxnRequest {
		if w.call.Epoch != w.epochVersion {
			w.s.fail("SIM1: %s wrote under fence %d, the controller epoch's version is %d: %s", w.caller, w.call.Epoch, w.epochVersion, w.call)
		}
		if who, known := w.sessionByFence[w.call.Epoch]; known && who != t.Session {
			w.s.fail("SIM2: sessions 0x%x and 0x%x both wrote under fence %d", who, t.Session, w.call.Epoch)
		}
		w.sessionByFence[w.call.Epoch] = t.Session
	}
	if t.Code == server.OK { // only now, because a fence is compared with the version before the transaction
		for _, c := range t.Changes {
			if c.Path == model.ControllerEpochPath && c.After != nil {
				w.epochVersion = c.After.Stat.Version
				if epoch, err := model.DecodeControllerEpoch(c.Path, c.After.Data); err == nil {
					w.latestEpoch = epoch
				}
			}
		}
	}
}

// onChange checks the change of one znode.
func (w *monitor) onChange(c *server.Mutation) {
	ref := model.ParsePath(c.Path)
	switch {
	case ref.Kind == model.ControllerZnode && c.After == nil:
		w.vacatedZxid, w.controllerID = w.zxid, model.NoLeader
	case ref.Kind == model.ControllerZnode:
		w.controllerID, _, _ = model.DecodeController(c.Path, c.After.Data)
	case ref.Kind == model.TopicZnode && c.Before == nil:
		w.topicCzxids[ref.Topic] = c.After.Stat.Czxid
	case ref.Kind == model.TopicZnode && c.After == nil:
		delete(w.topicCzxids, ref.Topic)
	case ref.Kind == model.DeleteTopicZnode && c.After == nil && w.caller != nil:
		w.checkMarkerDeletion(ref.Topic)
	case ref.Kind == model.PartitionStateZnode && c.Before != nil && c.After != nil:
		w.checkStateChange(c.Path, ref.TopicPartition(), c.Before.Data, c.After.Data)
	case ref.Kind == model.ConfigEntityZnode && ref.Entity == "topics" && c.After != nil:
		if overrides, err := model.DecodeConfig(c.Path, c.After.Data); err == nil && model.IsOn(overrides[model.UncleanSetting]) {
			w.uncleanTopics[ref.Name] = true
		}
	}
}

// checkMarkerDeletion is called when a controller deletes the delete marker of a topic. If the
// deletion had begun, the topic must be gone. A new topic of the same name may exist.
func (w *monitor) checkMarkerDeletion(topic string) {
	born, there := w.topicCzxids[topic]
	if !there || !w.s.plan.deletion || w.damagedTopics[topic] {
		return
	}
	gone, known := w.absentAt[model.TopicPath(topic)]
	if w.caller.eng.View().IsQueued(topic) && !(known && born > gone) {
		w.s.fail("SIM9: %s deletes the marker of %s, whose znode is there", w.caller, topic)
	}
	delete(w.s.operator.deleted, topic) // the controller has confused it with an earlier topic, or with none
}

func (w *monitor) checkStateChange(path string, tp model.TopicPartition, before, after []byte) {
	old, ok, err := model.DecodePartitionState(path, before)
	now, there, fault := model.DecodePartitionState(path, after)
	if !ok || !there || err != nil || fault != nil {
		w.s.fail("SIM3: %s holds %q after %q", path, after, before)
		return
	}
	if now.LeaderEpoch < old.LeaderEpoch || now.ControllerEpoch < old.ControllerEpoch || w.caller == nil && now.Leader != old.Leader {
		if w.caller == nil && !w.s.plan.ibp.AlterPartition() {
			w.strayTopics[tp.Topic] = true // a leader of an earlier topic with this name wrote it; the versions have started again
			w.s.countDeadEnd(earlierLeader)
			for _, c := range w.s.controllers {
				if c.running() {
					c.inv.Overwritten(tp)
				}
			}
			return
		}
		w.s.fail("SIM3: %s: %s after %s", path, now, old)
	}
	if w.caller == nil || now.Leader < 0 || now.Leader == old.Leader || slices.Contains(old.ISR, now.Leader) {
		return
	}
	if !w.s.plan.unclean && !w.uncleanTopics[tp.Topic] {
		w.s.fail("SIM4: %s: %d was elected out of the ISR, which nothing allowed: %s after %s", path, now.Leader, now, old)
	}
}

// onStep is called after each step of a controller.
func (w *monitor) onStep(c *controller, step model.Step) {
	switch x := step.(type) {
	case *model.Log:
		w.onLoggedError(c, x.Err)
	case *model.Elect:
		if x.Verdict.Leader != model.NoLeader {
			w.s.stats.Elections[x.Verdict.Strategy.String()]++
			if x.Verdict.Unclean {
				w.s.stats.UncleanElections++
			}
		}
	case *model.Mark:
		if x.Set == model.IneligibleForDeletion && x.On {
			if _, already := c.ineligibleAt[x.Topic]; !already {
				c.ineligibleAt[x.Topic] = w.zxid
			}
		} else if x.Set == model.IneligibleForDeletion {
			delete(c.ineligibleAt, x.Topic)
		}
	case *model.MoveReplica:
		if x.To == model.ReplicaDeletionSuccessful {
			w.s.stats.ReplicasDeleted++
		}
	}
}

// onLoggedError looks whether a failure that a controller logs is one of Kafka's dead ends.
func (w *monitor) onLoggedError(c *controller, err error) {
	tp, ok := engine.NeverLed(err)
	switch {
	case !ok:
	case err == c.eng.TakeoverError():
		w.s.scheduleRepair(tp.Topic)
	default:
		c.deadEnds[tp.Topic] = neverLed
	}
}

// recordMissedDeletions records topics whose deletion this broker's process may never learn about.
func (w *monitor) recordMissedDeletions(n *node, r model.ControlRequest) {
	x, ok := r.(*model.UpdateMetadataRequest)
	if !ok || !n.running() {
		return
	}
	for i := range x.Entries {
		if x.Entries[i].Leadership.Leader == model.LeaderDuringDelete {
			w.staleTopics[staleKey{n.id, n.incarnation, x.Entries[i].Topic}] = true
		}
	}
}

// checkLeaderships compares a controller's memory with the state znodes after each event. If the
// version is the same, the content must be the same.
func (w *monitor) checkLeaderships(c *controller) {
	if !c.eng.IsActive() || c.eng.Epoch() < w.latestEpoch || w.s.failure != nil { // a controller that was replaced no longer gets updates
		return
	}
	v := c.eng.View()
	for t := range v.Topics() {
		for n, p := range t.Partitions() {
			tp := model.TP(t.Name, n)
			if p.Leadership == nil {
				continue
			}
			l, stat, ok := w.s.partitionState(tp)
			if !ok || stat.Czxid != c.stateCzxids[tp] {
				continue
			}
			m := p.Leadership
			switch {
			case m.PartitionEpoch > stat.Version:
				w.s.fail("SIM5: %s takes %s for version %d, it is %d", c, tp, m.PartitionEpoch, stat.Version)
			case m.PartitionEpoch == stat.Version && !m.LeaderAndIsr.Equal(l.LeaderAndIsr):
				w.s.fail("SIM5: %s holds %s for %s, the znode has %s", c, m, tp, l)
			}
		}
	}
}

// recordResult remembers what a controller has learned about a znode.
func (c *controller) recordResult(op *model.Op, r *model.OpResult) {
	w := c.s.monitor
	if r.Code == model.CodeNoNode || op.Kind == model.OpDelete && r.Code == model.CodeOK {
		w.absentAt[op.Path] = w.zxid
	}
	if r.Code != model.CodeOK {
		return
	}
	if ref := model.ParsePath(op.Path); ref.Kind == model.PartitionStateZnode && op.Kind != model.OpDelete && op.Kind != model.OpExists {
		c.stateCzxids[ref.TopicPartition()] = r.Stat.Czxid
	}
}

// topicExistence records, by path, whether a topic's znodes still existed when its /admin/delete_topics znode
// was deleted. The invariant checks can't read this from ZooKeeper because they run later, when the
// response arrives.
type topicExistence map[string]bool

// record is called before the operations are carried out.
func (x topicExistence) record(s *Sim, ops []model.Op) {
	w := s.monitor
	for _, op := range ops {
		if op.Kind != model.OpDelete {
			continue
		}
		ref := model.ParsePath(op.Path)
		if ref.Kind != model.DeleteTopicZnode {
			continue
		}
		for _, path := range []string{model.TopicPath(ref.Topic), model.TopicConfigPath(ref.Topic)} {
			stat, code := s.store.Exists(path)
			gone, known := w.absentAt[path]
			x[path] = code == server.OK && !(known && stat.Czxid > gone) && !w.damagedTopics[ref.Topic]
		}
	}
}

// znode reads a znode for the invariants.
func (c *controller) znode(path string) ([]byte, model.Stat, bool) {
	data, stat, code := c.s.store.Get(path)
	out, there := stat.Stat, code == server.OK
	if c.checkedCall == nil {
		return data, out, there
	}
	if path == model.ControllerEpochPath { // as at the time of the write, which SIM1 checks
		out.Version = c.checkedCall.call.Epoch
		return data, out, there
	}
	switch model.ParsePath(path).Kind {
	case model.TopicZnode, model.ConfigEntityZnode:
		there = c.checkedCall.topicExistence[path] // false if the operation was not carried out
	}
	return data, out, there
}

// onRequestQueued checks a request that a controller puts into a channel.
func (w *monitor) onRequestQueued(ch *channel, r model.ControlRequest) {
	for _, n := range w.s.nodes {
		if ch.c.channels[n.id] == nil {
			w.recordMissedDeletions(n, r)
		}
	}
	x, ok := r.(*model.StopReplicaRequest)
	if !ok {
		return
	}
	if ch.stopped == nil {
		ch.stopped = map[model.TopicPartition]bool{}
	}
	for _, e := range x.Entries {
		if e.Delete && !ch.stopped[e.TopicPartition] {
			w.s.fail("SIM6: %s tells broker %d to delete %s, which it has not told to stop", ch.c, ch.broker, e.TopicPartition)
		}
		ch.stopped[e.TopicPartition] = !e.Delete
	}
}

// onRequestHandled checks a broker's answer.
func (w *monitor) onRequestHandled(ch *channel, n *node, r model.ControlRequest, a *model.ControlResponse) {
	w.s.stats.Requests++
	epoch := controllerEpoch(r)
	h := w.accepted[n.id]
	if h.incarnation != n.incarnation {
		h = acceptedEpoch{incarnation: n.incarnation}
	}
	if a.Error == model.ErrNone {
		if epoch < h.epoch {
			w.s.fail("SIM7: broker %d takes %s of epoch %d after one of epoch %d", n.id, r.Kind(), epoch, h.epoch)
		}
		h.epoch = max(h.epoch, epoch)
	} else {
		w.s.stats.Refused++
		w.recordMissedDeletions(n, r)
	}
	w.accepted[n.id] = h
	if x, ok := r.(*model.LeaderAndIsrRequest); ok {
		w.recordStrayTopics(n, x, a)
	}
}

// recordStrayTopics finds topics of which a broker still has an earlier one with the same name.
// Either the topic id is different, or the broker's leader epoch is higher than the one
// in the znode.
func (w *monitor) recordStrayTopics(n *node, r *model.LeaderAndIsrRequest, a *model.ControlResponse) {
	for _, p := range a.Partitions {
		switch {
		case p.Error == model.ErrInconsistentTopicID:
			w.strayTopics[p.Topic] = true
		case p.Error == model.ErrStaleControllerEpoch && a.Error == model.ErrNone:
			h, hosted := n.hostedReplica(p.TopicPartition)
			if l, _, ok := w.s.partitionState(p.TopicPartition); hosted && ok && h.LeaderEpoch > l.LeaderEpoch {
				w.strayTopics[p.Topic] = true
			}
		}
	}
}

func controllerEpoch(r model.ControlRequest) int32 {
	switch r := r.(type) {
	case *model.LeaderAndIsrRequest:
		return r.ControllerEpoch
	case *model.UpdateMetadataRequest:
		return r.ControllerEpoch
	case *model.StopReplicaRequest:
		return r.ControllerEpoch
	}
	return -1
}

// checkReply checks that no request is answered twice.
func (w *monitor) checkReply(c *controller, r *model.Reply) {
	if w.answered[r.RequestID] {
		w.s.fail("SIM8: %s answers request #%d a second time", c, r.RequestID)
	}
	w.answered[r.RequestID] = true
}

func (w *monitor) traceChange(t *server.Txn, c *server.Mutation) {
	if w.s.opt.Trace == nil {
		return
	}
	switch {
	case c.After == nil:
		w.s.tracef("zxid %d (0x%x) deletes %s", t.Zxid, t.Session, c.Path)
	default:
		w.s.tracef("zxid %d (0x%x) %s v%d %q", t.Zxid, t.Session, c.Path, c.After.Stat.Version, c.After.Data)
	}
}
