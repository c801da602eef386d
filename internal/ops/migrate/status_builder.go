package migrate

import (
	"slices"

	"kstate/model/znode"
)

// StatusOf returns the migration status implied by seen.
func StatusOf(seen Observation) *Status { return runStatusBuilder(seen).status }

// A statusBuilder derives a Status from an Observation. Its methods return their results, and only
// runStatusBuilder stores them.
//
// Most conclusions start from two znodes. A KRaft controller takes over /controller when the
// migration begins, and /migration records how much of the metadata log has been written to
// ZooKeeper. Together they don't always determine the phase, so the nodes' responses narrow it down.
type statusBuilder struct {
	Observation
	migrationZnodes
	dualWriting bool // the KRaft controller is keeping ZooKeeper up to date

	status *Status // the result, as far as it is built
}

// runStatusBuilder returns a builder with the finished status, from which a rollback can be planned too.
// Each line may read the fields of the status that are set above it.
func runStatusBuilder(seen Observation) *statusBuilder {
	b := newStatusBuilder(seen)
	st := b.status

	// What the znodes and the nodes show.
	st.Modes = brokerModes(seen)
	st.Controllers = append(Controllers{}, b.Quorum.Controllers...) // [] in JSON, not null
	st.znodes = b.findZnodeFacts()
	st.nodes = b.findNodeFacts()

	// How far the migration has come.
	st.Phases = b.possiblePhases()
	st.Since = b.phaseStart()
	st.WaitsFor = b.findUnreadyNodes()
	st.UnsyncedBrokers = b.findUnsyncedBrokers()
	st.UnconfirmedBrokers = b.findUnconfirmedBrokers()
	st.Unknowns = b.findUnknowns()

	// What is wrong. Some dangers count only if two checks in a row find them.
	st.Dangers = b.findProvenDangers()
	st.DeletesInSeconds = b.findSecondsUntilDeletion()
	st.stall = b.findStall()
	st.suspectedNow = b.findSuspectedDangers()
	st.Dangers = append(st.Dangers, suspectedTwice(st.suspectedNow, seen.suspectedEarlier)...)

	// What the operator may do.
	st.Finalize = b.finalizeVerdict()
	st.Back = b.rollbackVerdict()
	st.Next = planner{b}.next()
	return b
}

// newStatusBuilder returns a builder with an empty status and its own copy of seen.
func newStatusBuilder(seen Observation) *statusBuilder {
	znodes := readMigrationZnodes(seen.Cluster)
	ownerID := znodes.kraftOwner.Broker // a KRaft controller puts its node ID in the field for a broker's

	// An owner without the migration flag has been restarted since it last wrote to ZooKeeper.
	ownerLacksFlag := seen.Quorum.Controllers.has(func(c Controller) bool {
		return c.ID == ownerID && c.lacksMigrationFlag()
	})
	dualWriting := znodes.kraftOwnsController() && seen.Cluster.Config().DualWrite && !ownerLacksFlag

	// If the quorum hasn't said who leads it, the controller that writes to ZooKeeper is the active one.
	leaderIsUnknown := seen.Quorum.Leader == nil && !seen.Quorum.Leaderless
	if dualWriting && leaderIsUnknown {
		seen.Quorum.markActive(ownerID)
	}
	return &statusBuilder{Observation: seen, migrationZnodes: znodes, dualWriting: dualWriting, status: &Status{}}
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

// noBrokerResponds reports whether the brokers were queried in vain, which may be a fault of the way to them.
func (b *statusBuilder) noBrokerResponds() bool { return b.Nodes != nil && !anyResponds(b.Nodes) }

// copySkipped reports whether the KRaft controllers have taken over without copying the metadata.
func (b *statusBuilder) copySkipped() bool { return slices.Contains(b.status.Dangers, CopySkipped) }
