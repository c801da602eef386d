package migrate

import (
	"kstate/internal/diagnose/rules"
	"kstate/internal/util/text"
	"kstate/model"
)

// This file extracts the facts that a Status keeps of an Observation. runStatusBuilder draws the conclusions.

// znodeFacts holds what ZooKeeper shows, as far as a Status needs it for its texts and verdicts.
type znodeFacts struct {
	clusterID           string // empty if unknown
	controllerEpoch     int32  // the value of /controller_epoch
	kraftEpoch          int32  // the epoch of the KRaft controller that owns /controller, if one does
	highestStateEpoch   int32  // the highest controller epoch in any partition state
	kraftOwnsController bool   // a KRaft controller has taken over the znode /controller
}

func (b *statusBuilder) findZnodeFacts() znodeFacts {
	return znodeFacts{
		clusterID:           clusterIDIn(b.Cluster),
		controllerEpoch:     max(0, b.Cluster.Controller().Epoch),
		kraftEpoch:          b.kraftOwner.KRaftEpoch,
		highestStateEpoch:   rules.HighestStateEpoch(b.Cluster.View()),
		kraftOwnsController: b.kraftOwnsController(),
	}
}

// nodeFacts holds what the responses of the brokers and the KRaft controllers show.
type nodeFacts struct {
	brokersQueried      bool
	leaderless          bool // the KRaft quorum has no leader
	noKRaftNodeResponds bool // a KRaft controller has taken over, but no node in KRaft mode responds

	finalization finalization // the result of an attempt to finalize the migration, if there was one
	leader       *Leader      // what the active controller has reported; nil if it didn't respond

	quorumProtocol model.InterBrokerProtocol // the active controller's metadata.version, or model.NoIBP
}

func (b *statusBuilder) findNodeFacts() nodeFacts {
	return nodeFacts{
		brokersQueried: b.Nodes != nil,
		// While one controller is writing, another that sees no leader is merely cut off from the rest.
		leaderless:          b.Quorum.Leaderless && !b.dualWriting,
		noKRaftNodeResponds: b.isKRaftSilentAfterTakeover(),
		finalization:        b.findFinalization(),
		leader:              b.Quorum.Leader,
		quorumProtocol:      b.quorumProtocol(),
	}
}

// isKRaftSilentAfterTakeover reports whether a KRaft controller has taken over, but nothing writes to
// ZooKeeper, and no node in KRaft mode responds.
func (b *statusBuilder) isKRaftSilentAfterTakeover() bool {
	if !b.kraftOwnsController() || b.dualWriting {
		return false
	}
	noControllerResponds := len(b.Quorum.Controllers) > 0 && !b.Quorum.anyIsRunning()
	return noControllerResponds && len(b.brokers(KRaftMode)) == 0
}

// brokerModes returns the mode of every broker that ZooKeeper knows of or that was queried, by its ID.
func brokerModes(seen Observation) map[string]Mode {
	modeWithoutResponse := Down
	if seen.Nodes == nil { // the brokers weren't queried
		modeWithoutResponse = unknownMode
	}

	modes := map[string]Mode{}
	for id := range brokersKnownToZooKeeper(seen.Cluster.View()) {
		if id >= 0 { // an assignment may contain an ID that no broker can have
			modes[text.Itoa(id)] = modeWithoutResponse
		}
	}
	for id, n := range seen.Nodes {
		modes[text.Itoa(id)] = n.Mode
	}
	return modes
}

// brokersKnownToZooKeeper returns the set of brokers that are registered or have a replica. A broker
// that is only the target of a reassignment has never been seen, and doesn't count.
func brokersKnownToZooKeeper(v *model.View) map[int32]bool {
	ids := map[int32]bool{}
	for _, id := range v.LiveOrShuttingDown() {
		ids[id] = true
	}
	for t := range v.Topics() {
		for _, p := range t.Partitions() {
			for _, id := range model.Without(p.Assignment.Replicas, p.Assignment.Adding) {
				ids[id] = true
			}
		}
	}
	return ids
}
