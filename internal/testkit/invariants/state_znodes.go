package invariants

import (
	"slices"

	"kstate/model"
	"kstate/model/znode"
)

// This file checks the state znodes, /brokers/topics/TOPIC/partitions/N/state, which hold each
// partition's leader and ISR.

// partitionState is the content of a state znode. Its PartitionEpoch is the znode's version.
type partitionState = model.LeaderIsrAndControllerEpoch

// An observedState is the content of a state znode at one point in time.
type observedState struct {
	state partitionState
	czxid int64 // differs if the znode has been deleted and created again
}

// stateZnodeHistory holds what is known about the earlier contents of each state znode.
type stateZnodeHistory struct {
	// These hold what the controller has read or written.
	lastSeen map[model.TopicPartition]observedState
	everSeen map[model.TopicPartition][]model.LeaderAndIsr

	// lastChecked holds what the Checker itself read at the end of an earlier event.
	lastChecked map[model.TopicPartition]observedState
}

func newStateZnodeHistory() stateZnodeHistory {
	return stateZnodeHistory{
		lastSeen:    map[model.TopicPartition]observedState{},
		everSeen:    map[model.TopicPartition][]model.LeaderAndIsr{},
		lastChecked: map[model.TopicPartition]observedState{},
	}
}

// add records a state that the controller has read or written.
func (h *stateZnodeHistory) add(tp model.TopicPartition, state partitionState, czxid int64) {
	h.lastSeen[tp] = observedState{state, czxid}
	if !h.everHad(tp, state.LeaderAndIsr) {
		h.everSeen[tp] = append(h.everSeen[tp], state.LeaderAndIsr)
	}
}

// everHad reports whether the controller has ever read or written the given state for tp.
func (h *stateZnodeHistory) everHad(tp model.TopicPartition, state model.LeaderAndIsr) bool {
	return slices.ContainsFunc(h.everSeen[tp], func(seen model.LeaderAndIsr) bool { return seen.Equal(state) })
}

// recordStateRead records a successful read of tp's state znode, unless it can't be decoded.
func (c *Checker) recordStateRead(tp model.TopicPartition, op *model.Op, result *model.OpResult) {
	state, present, err := znode.DecodePartitionState(op.Path, result.Data)
	if err != nil || !present {
		return
	}
	state.PartitionEpoch = result.Stat.Version
	c.stateZnodes.add(tp, state, result.Stat.Czxid)
}

// checkStateWrite checks a successful create or set of tp's state znode against the contents that
// the controller last read or wrote.
func (c *Checker) checkStateWrite(call *model.Call, tp model.TopicPartition, op *model.Op, result *model.OpResult) {
	written, present, err := znode.DecodePartitionState(op.Path, op.Data)
	if err != nil || !present {
		c.report(invEpochRisesByOne, "%s writes what cannot be read: %s", call, op.Data)
		return
	}
	written.PartitionEpoch = result.Stat.Version

	previous, wasSeen := c.stateZnodes.lastSeen[tp]
	c.stateZnodes.add(tp, written, result.Stat.Czxid)

	if len(written.ISR) == 0 && !c.isAlterPartition() {
		c.report(invISRNotEmpty, "%s %s", call, written)
	}
	if op.Kind == model.OpCreate {
		c.checkInitialState(call, written)
		return
	}

	// An update must be conditional on the version that the controller has seen.
	if result.Stat.Version != op.Version+1 {
		c.report(invEpochRisesByOne, "%s: version %d after %d", call, result.Stat.Version, op.Version)
	}
	if !wasSeen || previous.state.PartitionEpoch != op.Version {
		c.report(invEpochRisesByOne, "%s: version %d was not read", call, op.Version)
		return
	}
	c.checkStateChange(call, previous.state, written)
}

// isAlterPartition reports whether the current event stores a state that a broker has proposed.
// Such a state may contain what the controller itself would never write.
func (c *Checker) isAlterPartition() bool {
	_, ok := c.event.current.(*model.AlterPartitionReceived)
	return ok
}

func (c *Checker) checkInitialState(call *model.Call, state partitionState) {
	if state.LeaderEpoch != 0 || state.PartitionEpoch != 0 || state.Recovery != model.Recovered {
		c.report(invEpochRisesByOne, "%s creates %s", call, state)
	}
	if hasLeaderOutsideISR(state) {
		c.report(invLeaderInISR, "%s %s", call, state)
	}
}

// checkStateChange checks that call made a legal change to a partition's leader and ISR.
func (c *Checker) checkStateChange(call *model.Call, from, to partitionState) {
	epochRaised := to.LeaderEpoch == from.LeaderEpoch+1
	epochKept := to.LeaderEpoch == from.LeaderEpoch
	keptByBroker := epochKept && c.isAlterPartition()
	if !epochRaised && !keptByBroker {
		c.report(invEpochRisesByOne, "%s: leader epoch %d after %d", call, to.LeaderEpoch, from.LeaderEpoch)
	}

	// Recovery starts with an unclean election. It ends with the leader's AlterPartition request,
	// which keeps the leader epoch.
	startsRecovery := from.Recovery == model.Recovered && to.Recovery == model.Recovering
	endsRecovery := from.Recovery == model.Recovering && to.Recovery == model.Recovered
	leaderWasInISR := slices.Contains(from.ISR, to.Leader)
	if (startsRecovery && leaderWasInISR) || (endsRecovery && !epochKept) {
		c.report(invRecoveryState, "%s: %s after %s", call, to, from)
	}

	// The replica state machine writes only to take a replica out of the ISR.
	byReplicaMachine := c.batch.opened != nil && c.batch.opened.Machine == model.ReplicaStateMachine
	if byReplicaMachine && !epochKept && !isLegalISRRemoval(from, to) {
		c.report(invISRRemoval, "%s: %s after %s", call, to, from)
	}

	if hasLeaderOutsideISR(to) && !hasLeaderOutsideISR(from) && !c.isAlterPartition() {
		c.report(invLeaderInISR, "%s: %s after %s", call, to, from)
	}
}

// isLegalISRRemoval reports whether a change removes at most one ISR member, but not the only one,
// and otherwise does no more than clear the leader.
func isLegalISRRemoval(from, to partitionState) bool {
	removed := 0
	for _, broker := range from.ISR {
		if !slices.Contains(to.ISR, broker) {
			removed++
		}
	}

	removesOnlyMember := len(from.ISR) == 1 && removed == 1
	isrIsLegal := removed <= 1 && !removesOnlyMember && len(to.ISR) <= len(from.ISR)
	leaderIsLegal := to.Leader == from.Leader || to.Leader == model.NoLeader
	return isrIsLegal && leaderIsLegal && to.Recovery == from.Recovery
}

func hasLeaderOutsideISR(state partitionState) bool {
	return state.Leader != model.NoLeader && !slices.Contains(state.ISR, state.Leader)
}

// checkStateZnode checks tp's state znode at the end of an event. It compares the znode with its
// earlier contents, and with cachedVersion, the znode version that the controller has in memory.
func (c *Checker) checkStateZnode(tp model.TopicPartition, cachedVersion int32) {
	path := znode.TopicPartitionStatePath(tp)
	state, stat, ok := c.readStateZnode(path)
	if !ok {
		return
	}

	if earlier, known := c.stateZnodes.lastChecked[tp]; known && earlier.czxid == stat.Czxid {
		if state.LeaderEpoch < earlier.state.LeaderEpoch || state.ControllerEpoch < earlier.state.ControllerEpoch {
			c.report(invEpochsNeverDecrease, "%s: %s after %s", path, state, earlier.state)
		}
	}
	c.stateZnodes.lastChecked[tp] = observedState{state, stat.Czxid}

	if epoch, ok := c.readControllerEpoch(); ok && state.ControllerEpoch > epoch {
		c.report(invEpochsNeverDecrease, "%s: %s, the controller epoch is %d", path, state, epoch)
	}

	// Compare versions only if the cached one can have come from this znode, not from an earlier
	// znode at the same path.
	seen := c.stateZnodes.lastSeen[tp]
	isComparable := seen.czxid == stat.Czxid && seen.state.PartitionEpoch >= cachedVersion
	if isComparable && cachedVersion > stat.Version {
		c.report(invCachedVersion, "%s has version %d, memory says %d", path, stat.Version, cachedVersion)
	}
}

// readStateZnode reads a state znode directly. It returns false if the znode is missing or invalid.
func (c *Checker) readStateZnode(path string) (partitionState, model.Stat, bool) {
	data, stat, present := c.readZnode(path)
	if !present {
		return partitionState{}, stat, false
	}
	state, ok, err := znode.DecodePartitionState(path, data)
	return state, stat, ok && err == nil
}

// readControllerEpoch reads /controller_epoch. It returns false if the znode is missing or invalid.
func (c *Checker) readControllerEpoch() (int32, bool) {
	data, _, present := c.readZnode(znode.ControllerEpochPath)
	if !present {
		return 0, false
	}
	epoch, err := znode.DecodeControllerEpoch(znode.ControllerEpochPath, data)
	return epoch, err == nil
}
