package sim

import (
	"slices"

	"kstate/engine"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

// A monitor checks the cluster-wide invariants, which docs/dev/sim.md lists as SIM1 to SIM9.
// Individual controllers are checked separately by invariants.Checker.
//
// This file has its checks of ZooKeeper's transactions, and monitor_controllers.go has those of the
// controllers' steps and requests. Along the way, the monitor collects evidence of dead ends, which
// are states from which Kafka's own controller doesn't recover (see dead_end_evidence.go).
type monitor struct {
	s *Sim

	zk zkSummary

	// The call that ZooKeeper is executing. Both are nil unless it comes from a controller.
	caller *controller
	call   *model.Call

	writeHistory
	requestHistory
	deadEndEvidence
}

// A zkSummary is what the monitor needs of ZooKeeper's state, because the store can't be read during
// a transaction.
type zkSummary struct {
	zxid            int64
	controllerID    int32            // the id in /controller
	controllerEpoch int32            // the data of /controller_epoch
	fence           int32            // the version of /controller_epoch, which a controller's writes must name
	topicCzxids     map[string]int64 // the zxid that created each existing topic's znode
}

// noFence is the fence until /controller_epoch is created.
const noFence = -1

// writeHistory is what the checks of ZooKeeper's transactions remember about earlier ones.
type writeHistory struct {
	sessionByFence map[int32]int64  // the session that has written under each fence
	uncleanTopics  map[string]bool  // topics for which unclean elections were allowed at any time
	absentAt       map[string]int64 // the zxid at which a controller last deleted a path or found it missing
}

func newMonitor(s *Sim) *monitor {
	return &monitor{
		s:  s,
		zk: zkSummary{fence: noFence, topicCzxids: map[string]int64{}},
		writeHistory: writeHistory{
			sessionByFence: map[int32]int64{},
			uncleanTopics:  map[string]bool{},
			absentAt:       map[string]int64{},
		},
		requestHistory:  requestHistory{acceptedEpochs: map[int32]acceptedEpoch{}, answeredRequests: map[uint64]bool{}},
		deadEndEvidence: newDeadEndEvidence(),
	}
}

func (m *monitor) clearCaller() {
	m.caller = nil
	m.call = nil
}

// onTxn is called for each ZooKeeper transaction. It must not call the store.
func (m *monitor) onTxn(txn server.Txn) {
	m.zk.zxid = txn.Zxid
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
		if change.Path != znode.ControllerEpochPath || change.After == nil {
			continue
		}
		m.zk.fence = change.After.Stat.Version
		if epoch, err := znode.DecodeControllerEpoch(change.Path, change.After.Data); err == nil {
			m.zk.controllerEpoch = epoch
		}
	}
}

// checkFence checks that a successful fenced write had the current fence (SIM1), and that no other
// session has written under it (SIM2).
func (m *monitor) checkFence(session int64) {
	fence := m.call.Epoch
	if fence != m.zk.fence {
		m.s.fail("SIM1: %s wrote under fence %d, the controller epoch's version is %d: %s", m.caller, fence, m.zk.fence, m.call)
	}
	if earlier, known := m.sessionByFence[fence]; known && earlier != session {
		m.s.fail("SIM2: sessions 0x%x and 0x%x both wrote under fence %d", earlier, session, fence)
	}
	m.sessionByFence[fence] = session
}

// onChange records and checks the change of one znode.
func (m *monitor) onChange(change *server.Mutation) {
	ref := znode.ParsePath(change.Path)
	created := change.Before == nil
	deleted := change.After == nil

	switch ref.Kind {
	case znode.ControllerKind:
		if deleted {
			m.vacatedZxid = m.zk.zxid
			m.zk.controllerID = engine.NoController
		} else {
			m.zk.controllerID, _, _ = znode.DecodeController(change.Path, change.After.Data)
		}
	case znode.TopicKind:
		if created {
			m.zk.topicCzxids[ref.Topic] = change.After.Stat.Czxid
		} else if deleted {
			delete(m.zk.topicCzxids, ref.Topic)
		}
	case znode.DeleteTopicKind:
		if deleted && m.caller != nil {
			m.checkMarkerDeletion(ref.Topic)
		}
	case znode.PartitionStateKind:
		if !created && !deleted {
			m.checkStateChange(ref.TopicPartition(), change)
		}
	case znode.ConfigEntityKind:
		if ref.Entity != "topics" || deleted {
			return
		}
		overrides, err := znode.DecodeConfig(change.Path, change.After.Data)
		if err == nil && model.IsOn(overrides[model.UncleanSetting]) {
			m.uncleanTopics[ref.Name] = true
		}
	}
}

// checkMarkerDeletion is called when a controller deletes a topic's marker in /admin/delete_topics.
// If the deletion had begun, the topic must be gone (SIM9). A new topic of the same name may exist.
func (m *monitor) checkMarkerDeletion(topic string) {
	czxid, exists := m.zk.topicCzxids[topic]
	if !exists || !m.s.plan.deletion || m.damagedTopics[topic] {
		return
	}
	if m.caller.eng.View().IsQueued(topic) && !m.isRecreated(znode.TopicPath(topic), czxid) {
		m.s.fail("SIM9: %s deletes the marker of %s, whose znode is there", m.caller, topic)
	}

	// The controller has discarded the marker as outdated, so the final checks must let this topic stay.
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
	before, hadState, beforeErr := znode.DecodePartitionState(path, change.Before.Data)
	after, hasState, afterErr := znode.DecodePartitionState(path, change.After.Data)
	if !hadState || !hasState || beforeErr != nil || afterErr != nil {
		m.s.fail("SIM3: %s holds %q after %q", path, change.After.Data, change.Before.Data)
		return
	}

	byController := m.caller != nil
	leaderChanged := after.Leader != before.Leader
	epochWentDown := after.LeaderEpoch < before.LeaderEpoch || after.ControllerEpoch < before.ControllerEpoch
	if epochWentDown || (leaderChanged && !byController) {
		leadersWriteState := !m.s.plan.ibp.AlterPartition()
		if !byController && leadersWriteState {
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
