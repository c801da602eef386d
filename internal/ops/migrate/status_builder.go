package migrate

import (
	"slices"
	"strconv"
	"strings"
	"time"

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

	// The two znodes.
	owner         controllerOwner
	kraftOwner    znode.ControllerRegistration // the content of /controller if owner is ownedByKRaft; else zero
	migration     *znode.MigrationState        // the content of /migration; nil if missing or unreadable
	znodesUnclear bool                         // one of the two can't be read, or they contradict each other

	dualWriting bool   // the KRaft controller is keeping ZooKeeper up to date
	deniedPath  string // a znode that a rollback needs but that denies read access, if any
}

// A controllerOwner says who owns /controller.
type controllerOwner int

const (
	ownerUnknown controllerOwner = iota // the znode can't be read or decoded
	ownedByBrokerOrNobody
	ownedByKRaft
)

// buildStatus fills in a Status step by step. Each step may use the results of the earlier ones.
func buildStatus(seen Observation) *statusBuilder {
	st := &Status{
		Modes:    map[string]Mode{},
		Dangers:  []Danger{},
		WaitsFor: []string{},
		Unknowns: []string{},
		znodes: znodeFacts{
			clusterID:         clusterIDIn(seen.Cluster),
			controllerEpoch:   max(0, seen.Cluster.Controller().Epoch),
			highestStateEpoch: rules.HighestEpoch(seen.Cluster.View()),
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
	b.readControllerZnode()
	b.readMigrationZnode()
	b.findDeniedTopicZnode()
	b.inferActiveController()
	b.status.znodes.kraftOwnsController = b.kraftOwnsController()
	b.status.nodes.finalization = b.findFinalization()
	if leader := b.Quorum.Leader; leader != nil {
		b.status.nodes.zooKeeperRegistrations = leader.ZooKeeperBrokers
	}
	b.status.Phases = b.possiblePhases()
	b.setModes()
}

// findProblems records what is unknown, and what is wrong.
func (b *statusBuilder) findProblems() {
	st := b.status
	b.reportUnknownNewControllers()
	b.explainUnknownPhase()
	b.reportMisconfiguredVoters()
	b.findDangers()
	if b.is(Waiting) && !st.Controllers.has(Controller.isForeign) {
		b.setWaitsFor()
		b.reportUnknownLeader()
	}
	b.checkMetadataSync()

	st.stall = b.findStall()
	if st.stall != noStall {
		b.suspect(Stalled)
	}

	isNotWriting := b.kraftOwnsController() && !b.dualWriting
	noControllerResponds := len(st.Controllers) > 0 && !b.Quorum.runs()
	st.nodes.noKRaftNodeResponds = isNotWriting && noControllerResponds && len(b.brokers(KRaftMode)) == 0
}

// kraftOwnsController reports whether a KRaft controller owns /controller.
func (b *statusBuilder) kraftOwnsController() bool { return b.owner == ownedByKRaft }

// is reports whether p is the only possible phase.
func (b *statusBuilder) is(p Phase) bool { return b.status.Is(p) }

// mayBe reports whether p is one of the possible phases.
func (b *statusBuilder) mayBe(p Phase) bool { return slices.Contains(b.status.Phases, p) }

func (b *statusBuilder) brokers(modes ...Mode) []string { return b.status.Brokers(modes...) }

func (b *statusBuilder) copySkipped() bool { return slices.Contains(b.status.Dangers, CopySkipped) }

func (b *statusBuilder) readControllerZnode() {
	z, exists := b.Cluster.Znode(znode.ControllerPath)
	if !exists {
		b.owner = ownedByBrokerOrNobody
		return
	}

	registration, err := znode.DecodeControllerRegistration(z.Path, z.Data)
	switch {
	case z.Err != "" || err != nil:
		b.addUnreadableZnode(&z, err)
	case registration.IsKRaft():
		b.owner = ownedByKRaft
		b.kraftOwner = registration
	default:
		b.owner = ownedByBrokerOrNobody
	}
}

const migrationZnodeGone = "whether there is a controller: " +
	"/controller belongs to KRaft controller %d, but /migration is gone. " +
	"If no KRaft controller is running, run kstate migrate back"

func (b *statusBuilder) readMigrationZnode() {
	z, exists := b.Cluster.Znode(znode.MigrationPath)
	if !exists {
		if b.kraftOwnsController() {
			b.znodesUnclear = true
			b.addUnknown(migrationZnodeGone, b.kraftOwner.Broker)
		}
		return
	}

	migration, err := znode.DecodeMigration(z.Path, z.Data)
	if z.Err != "" || err != nil {
		b.addUnreadableZnode(&z, err)
		return
	}
	b.migration = &migration
}

// addUnreadableZnode records that /controller or /migration couldn't be read or decoded.
func (b *statusBuilder) addUnreadableZnode(z *model.Znode, decodeErr error) {
	b.znodesUnclear = true
	if z.Err != "" {
		b.deniedPath = z.Path
		b.addUnknown("what is in %s: permission denied", z.Path)
	} else {
		b.addUnknown("what %s means: %s", z.Path, decodeProblem(decodeErr))
	}
}

// findDeniedTopicZnode records the first znode of a topic that kstate may not read. A rollback needs
// the controller epochs of all partitions.
func (b *statusBuilder) findDeniedTopicZnode() {
	for _, e := range b.Cluster.ZnodeErrors() {
		if e.ReadFailed && strings.HasPrefix(e.Path, znode.TopicsPath+"/") {
			b.deniedPath = e.Path
			b.addUnknown("the controller epochs of all partitions: permission denied on %s", e.Path)
			return
		}
	}
}

// inferActiveController completes the quorum's state with what ZooKeeper shows: the controller that
// keeps ZooKeeper up to date is the active one.
func (b *statusBuilder) inferActiveController() {
	q := &b.Quorum

	// An owner without the migration flag has been restarted since it last wrote to ZooKeeper.
	ownerLacksFlag := q.Controllers.has(func(c Controller) bool { return c.ID == b.kraftOwner.Broker && c.lacksFlag() })
	b.dualWriting = b.kraftOwnsController() && b.Cluster.Config().DualWrite && !ownerLacksFlag
	if b.dualWriting && q.Leader == nil && !q.Leaderless {
		q.markActive(b.kraftOwner.Broker)
	}
	b.status.Controllers = append(Controllers{}, q.Controllers...)

	// While one controller is writing, another that sees no leader is merely cut off from the rest.
	b.status.nodes.leaderless = q.Leaderless && !b.dualWriting
}

// setModes gives a mode to every broker of the cluster. A broker that is only the target of a
// reassignment has never been seen, and doesn't count.
func (b *statusBuilder) setModes() {
	v := b.Cluster.View()
	inZooKeeper := map[int32]bool{}
	for _, id := range v.LiveOrShuttingDown() {
		inZooKeeper[id] = true
	}
	for t := range v.Topics() {
		for _, p := range t.Partitions() {
			for _, id := range model.Without(p.Assignment.Replicas, p.Assignment.Adding) {
				inZooKeeper[id] = true
			}
		}
	}

	modeWithoutResponse := Down
	if !b.status.nodes.brokersQueried {
		modeWithoutResponse = unknownMode
	}
	for id := range inZooKeeper {
		if id >= 0 {
			b.status.Modes[strconv.Itoa(int(id))] = modeWithoutResponse
		}
	}
	for id, n := range b.Nodes {
		b.status.Modes[strconv.Itoa(int(id))] = n.Mode
	}
}

// phaseStart returns the value for Status.Since.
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

// modifiedAt returns a znode's mtime in Unix milliseconds, or 0 if it doesn't exist.
func (b *statusBuilder) modifiedAt(path string) int64 {
	z, _ := b.Cluster.Znode(path)
	return z.Stat.Mtime
}

// hasElapsedSince reports whether the latest of some znode timestamps, in Unix milliseconds, is known
// to be at least d ago.
func (b *statusBuilder) hasElapsedSince(d time.Duration, unixMillis ...int64) bool {
	age, known := b.Cluster.Age(slices.Max(unixMillis))
	return known && age >= d
}
