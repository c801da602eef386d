package migrate

import (
	"slices"
	"strconv"

	"kstate/internal/diagnose/rules"
	"kstate/model"
	"kstate/model/znode"
)

// StatusOf returns the migration status implied by seen.
func StatusOf(seen Observation) *Status { return buildStatus(seen).status }

// A statusBuilder derives a Status from an Observation, and holds the intermediate facts.
//
// Most conclusions start from two znodes. A KRaft controller takes over /controller when the
// migration begins, and /migration records how much of the metadata log has been written to
// ZooKeeper. Together they don't always determine the phase, so the nodes' responses narrow it down.
type statusBuilder struct {
	Observation
	status *Status

	// The two znodes; see status_znodes.go.
	owner         controllerOwner              // who owns /controller
	kraftOwner    znode.ControllerRegistration // the content of /controller if owner is ownedByKRaft; else zero
	migration     *znode.MigrationState        // the content of /migration; nil if missing or unreadable
	znodesUnclear bool                         // one of the two can't be read, or they contradict each other

	dualWriting bool   // the KRaft controller is keeping ZooKeeper up to date
	deniedPath  string // a znode that a rollback needs but that denies read access, if any
}

// buildStatus fills in a Status step by step. Each step may use the results of the earlier ones.
// It returns the builder, because planning a rollback needs the intermediate facts too.
func buildStatus(seen Observation) *statusBuilder {
	st := &Status{
		Modes:    map[string]Mode{},
		Dangers:  []Danger{},
		WaitsFor: []string{},
		Unknowns: []string{},
		znodes: znodeFacts{
			clusterID:         clusterIDIn(seen.Cluster),
			controllerEpoch:   max(0, seen.Cluster.Controller().Epoch),
			highestStateEpoch: rules.HighestStateEpoch(seen.Cluster.View()),
		},
		nodes: nodeFacts{brokersQueried: seen.Nodes != nil},
	}
	b := &statusBuilder{Observation: seen, status: st}

	b.establishFacts()
	b.findProblems()
	st.Finalize = b.finalizeVerdict()
	st.Back = b.rollbackVerdict()
	st.Since = b.phaseStart()
	return b
}

// establishFacts determines the possible phases and the state of each node.
func (b *statusBuilder) establishFacts() {
	st := b.status

	b.readControllerZnode()
	b.readMigrationZnode()
	b.findDeniedTopicZnode()
	st.znodes.kraftOwnsController = b.kraftOwnsController()

	b.inferActiveController()
	st.nodes.finalization = b.findFinalization()
	if leader := b.Quorum.Leader; leader != nil {
		st.nodes.zooKeeperRegistrations = leader.ZooKeeperBrokers
	}

	st.Phases = b.possiblePhases()
	b.setModes()
}

// findProblems records what is unknown, and what is wrong.
func (b *statusBuilder) findProblems() {
	st := b.status

	b.reportUnknownNewControllers()
	b.reportUnknownPhase()
	b.reportMisconfiguredVoters()

	b.findDangers()
	hasOtherClusterID := st.Controllers.has(Controller.isInOtherCluster)
	if b.is(Waiting) && !hasOtherClusterID {
		b.setWaitsFor()
		b.reportUnknownLeader()
	}
	b.checkMetadataSync()

	st.stall = b.findStall()
	if st.stall != noStall {
		b.suspect(Stalled)
	}
	st.nodes.noKRaftNodeResponds = b.isKRaftSilentAfterTakeover()
}

// isKRaftSilentAfterTakeover reports whether a KRaft controller has taken over, but nothing writes to
// ZooKeeper, and no node in KRaft mode responds.
func (b *statusBuilder) isKRaftSilentAfterTakeover() bool {
	if !b.kraftOwnsController() || b.dualWriting {
		return false
	}
	noControllerResponds := len(b.status.Controllers) > 0 && !b.Quorum.anyIsRunning()
	return noControllerResponds && len(b.brokers(KRaftMode)) == 0
}

// inferActiveController completes the quorum's state with what ZooKeeper shows: the controller that
// keeps ZooKeeper up to date is the active one.
func (b *statusBuilder) inferActiveController() {
	q := &b.Quorum
	ownerID := b.kraftOwner.Broker // a KRaft controller puts its node ID in the field for a broker's

	// An owner without the migration flag has been restarted since it last wrote to ZooKeeper.
	ownerLacksFlag := q.Controllers.has(func(c Controller) bool { return c.ID == ownerID && c.lacksMigrationFlag() })
	b.dualWriting = b.kraftOwnsController() && b.Cluster.Config().DualWrite && !ownerLacksFlag

	leaderIsUnknown := q.Leader == nil && !q.Leaderless
	if b.dualWriting && leaderIsUnknown {
		q.markActive(ownerID)
	}
	b.status.Controllers = append(Controllers{}, q.Controllers...) // [] in JSON, not null

	// While one controller is writing, another that sees no leader is merely cut off from the rest.
	b.status.nodes.leaderless = q.Leaderless && !b.dualWriting
}

// setModes gives a mode to every broker that ZooKeeper knows of or that was queried.
func (b *statusBuilder) setModes() {
	modeWithoutResponse := Down
	if !b.status.nodes.brokersQueried {
		modeWithoutResponse = unknownMode
	}
	for id := range brokersKnownToZooKeeper(b.Cluster.View()) {
		if id >= 0 { // an assignment may contain an ID that no broker can have
			b.status.Modes[strconv.Itoa(int(id))] = modeWithoutResponse
		}
	}

	for id, n := range b.Nodes {
		b.status.Modes[strconv.Itoa(int(id))] = n.Mode
	}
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

// phaseStart returns when the current phase began, in Unix milliseconds, or 0 if that is unknown.
func (b *statusBuilder) phaseStart() int64 {
	switch {
	case b.status.nodes.leaderless, b.status.nodes.finalization != noFinalizationSeen:
		return 0 // nothing shows when the quorum was lost, or when a controller tried to finalize
	case b.kraftOwnsController():
		return b.modifiedAt(znode.ControllerPath)
	case b.is(Waiting):
		return b.modifiedAt(znode.MigrationPath)
	}
	return 0
}

// is reports whether p is the only possible phase.
func (b *statusBuilder) is(p Phase) bool { return b.status.Is(p) }

// mayBe reports whether p is one of the possible phases.
func (b *statusBuilder) mayBe(p Phase) bool { return slices.Contains(b.status.Phases, p) }

// brokers returns the sorted IDs of the brokers that are in any of the given modes.
func (b *statusBuilder) brokers(modes ...Mode) []string { return b.status.Brokers(modes...) }

// copySkipped reports whether the KRaft controllers have taken over without copying the metadata.
func (b *statusBuilder) copySkipped() bool { return slices.Contains(b.status.Dangers, CopySkipped) }
