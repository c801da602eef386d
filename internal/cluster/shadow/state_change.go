package shadow

import (
	"slices"

	"kstate/model"
	"kstate/model/znode"
)

// A stateChange holds the contents of a partition state znode before and after a change.
type stateChange struct {
	before, after model.LeaderIsrAndControllerEpoch
}

// decodeState decodes a partition state znode. ok is false unless it holds a valid state.
func decodeState(path string, data []byte) (state model.LeaderIsrAndControllerEpoch, ok bool) {
	state, present, err := znode.DecodePartitionState(path, data)
	return state, present && err == nil
}

// decodeStateChange decodes two versions of a partition state znode. ok is false unless both are
// valid. The partition epochs are not set, because they aren't part of the data.
func decodeStateChange(path string, before, after []byte) (change stateChange, ok bool) {
	oldState, oldOK := decodeState(path, before)
	newState, newOK := decodeState(path, after)
	return stateChange{before: oldState, after: newState}, oldOK && newOK
}

// stateChangeOf compares the pending change p with the znode in the tracker's tree, to which p has
// not been applied yet. ok is false unless p updates an existing state znode and both versions are
// valid.
func (tr *tracker) stateChangeOf(p *pendingChange) (change stateChange, ok bool) {
	current := tr.tree.Find(p.Znode.Path)
	if current == nil || p.Znode.Missing || p.ref.Kind != znode.PartitionStateKind {
		return stateChange{}, false
	}

	// Kafka uses the znode's data version as the partition epoch.
	change, ok = decodeStateChange(p.Znode.Path, current.Data, p.Znode.Data)
	change.before.PartitionEpoch = current.Version
	change.after.PartitionEpoch = p.Znode.Stat.Version
	return change, ok
}

// writes returns how often the znode was written. It is more than 1 if kstate missed a state in
// between. The change must come from stateChangeOf.
func (c *stateChange) writes() int32 { return c.after.PartitionEpoch - c.before.PartitionEpoch }

// leaderEpochs returns by how much the leader epoch has risen.
func (c *stateChange) leaderEpochs() int32 { return c.after.LeaderEpoch - c.before.LeaderEpoch }

func (c *stateChange) raisesLeaderEpoch() bool { return c.after.LeaderEpoch > c.before.LeaderEpoch }

func (c *stateChange) keepsLeader() bool { return c.after.Leader == c.before.Leader }

// keepsLeaderAndEpoch reports whether the leader and the leader epoch are both unchanged, as they
// are when a leader updates its ISR.
func (c *stateChange) keepsLeaderAndEpoch() bool {
	return c.keepsLeader() && c.after.LeaderEpoch == c.before.LeaderEpoch
}

// electsNewLeader reports whether another broker has become the leader.
func (c *stateChange) electsNewLeader() bool {
	return !c.keepsLeader() && c.after.Leader != model.NoLeader
}

// reelectsLeader reports whether the leader has been elected again, with the same ISR.
func (c *stateChange) reelectsLeader() bool {
	hasLeader := c.after.Leader != model.NoLeader
	return hasLeader && c.keepsLeader() && c.raisesLeaderEpoch() && slices.Equal(c.before.ISR, c.after.ISR)
}

// losesLeader reports whether broker was the leader and the partition now has none.
func (c *stateChange) losesLeader(broker int32) bool {
	return c.before.Leader == broker && c.after.Leader == model.NoLeader
}

// takesOffline reports whether the controller has taken broker's in-sync replica offline. The
// replica then leaves the ISR, except that the last one stays and only loses its leadership.
func (c *stateChange) takesOffline(broker int32) bool {
	if !c.raisesLeaderEpoch() || !slices.Contains(c.before.ISR, broker) {
		return false
	}
	return !slices.Contains(c.after.ISR, broker) || c.losesLeader(broker)
}
