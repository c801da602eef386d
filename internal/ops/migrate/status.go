package migrate

import (
	"slices"
	"strconv"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/model"
)

// A Phase is a stage of a migration's progress.
type Phase string

const (
	NotBegun    Phase = "not-begun"
	Waiting     Phase = "waiting"      // the new controllers wait until all brokers are ready
	Claimed     Phase = "claimed"      // a KRaft controller has just taken over /controller
	Copying     Phase = "copying"      // from ZooKeeper to KRaft
	WritingBack Phase = "writing-back" // from KRaft to ZooKeeper, before the brokers hear from the new controller
	DualWrite   Phase = "dual-write"   // both are kept up to date
	Finalized   Phase = "finalized"
	RolledBack  Phase = "rolled-back"
)

// phaseTexts say what each phase means.
var phaseTexts = map[Phase]string{
	NotBegun:    "no migration is under way",
	Waiting:     "the new controllers wait until all brokers are ready",
	Claimed:     "a KRaft controller is taking over",
	Copying:     "the metadata is being copied to KRaft",
	WritingBack: "the copy is being written back to ZooKeeper",
	DualWrite:   "KRaft controllers are in charge, and keep ZooKeeper up to date",
	Finalized:   "the migration is finalized",
	RolledBack:  "no migration is under way",
}

// A Danger is a condition that will cause harm unless the operator acts.
type Danger string

const (
	LeftBehind  = Danger(rules.MigrationLeftBehind) // the next migration would copy nothing, and delete all topics
	CopySkipped = Danger(rules.CopySkipped)         // this migration has copied nothing, and deletes all topics
	EpochAbove  = Danger(rules.StateEpochAbove)     // KAFKA-20488: the next ZooKeeper controller may not change some partitions
	CutOff      = Danger(rules.BrokerCutOff)        // KAFKA-20960: it hears nothing of the finalized cluster
	QuorumLost  = Danger(rules.KRaftQuorumLost)     // no KRaft controller is active
	FlagMissing = Danger(rules.KRaftFlagMissing)    // the next failover may finalize, while brokers run in ZooKeeper mode
	NotHeard    = Danger(rules.KRaftNotHeard)       // the next broker that stops takes its partitions with it
	Stalled     = Danger(rules.MigrationStalled)    // the controllers do not do their part
)

// An Observation holds everything that can be seen of a migration from outside the cluster.
type Observation struct {
	Cluster    *state.Cluster
	Nodes      map[int32]*Node // the brokers' responses; nil if they weren't queried
	Quorum     Quorum          // the KRaft controllers' responses
	LostTopics int             // number of topics that brokers know of while ZooKeeper has none

	Suspected  []Danger // dangers already seen by a check at least confirmTime ago
	LacksLogin bool     // kstate lacks permission to write the znodes for a rollback
}

// A Status describes a migration's progress and the actions that are currently possible.
type Status struct {
	Phases      []Phase         `json:"phases"`      // every phase that is consistent with the observation
	Modes       map[string]Mode `json:"modes"`       // by broker ID
	Controllers Controllers     `json:"controllers"` // the known KRaft controllers
	Finalize    Verdict         `json:"finalize"`
	Back        Verdict         `json:"back"`
	Dangers     []Danger        `json:"dangers"`
	WaitsFor    []string        `json:"waits_for"`            // the nodes that the new controllers are waiting for, with the reasons
	NotTold     []string        `json:"not_told,omitempty"`   // ZooKeeper-mode brokers that aren't (yet) getting KRaft's metadata
	Unproven    []string        `json:"unproven,omitempty"`   // brokers with no evidence of updates from the active controller
	Since       int64           `json:"since,omitempty"`      // when the phase began, in Unix milliseconds; 0 if unknown
	Deletes     *int64          `json:"deletes_in,omitempty"` // minimum seconds until topics are deleted, if the copy was skipped
	NotKnown    []string        `json:"not_known"`            // what couldn't be determined, and why

	highestStateEpoch, controllerEpoch int32 // highest controller epoch in any partition state, and the current one
	byKRaft                            bool  // a KRaft controller owns /controller
	leaderless                         bool  // see Quorum.Leaderless
	noKRaftNodeResponds                bool  // a KRaft controller owns /controller, but no KRaft node responds
	brokersQueried                     bool  // the brokers were queried
	stall                              stall
	clusterID                          string   // the cluster ID in ZooKeeper; empty if unknown
	proofTopic                         string   // the topic name that howToProve suggests
	suspected                          []Danger // see Observation.Suspected
}

// A statusBuilder derives a Status from an Observation and holds the intermediate facts.
type statusBuilder struct {
	Observation
	status      *Status
	owner       model.ControllerRegistration // the KRaft controller in /controller; zero if there is none
	byKRaft     bool                         // a KRaft controller owns /controller
	dualWriting bool                         // the KRaft controller is keeping ZooKeeper up to date
	migration   *model.MigrationState        // the content of /migration; nil if missing or unreadable
	byOther     bool                         // /controller is owned by a broker or by no one
	unclear     bool                         // /controller or /migration can't be read, or they contradict each other
	deniedPath  string                       // a znode that a rollback needs but that denies read access, if any
}

// StatusOf returns the migration status implied by seen.
func StatusOf(seen Observation) *Status { return newJudge(seen).status }

func newJudge(seen Observation) *statusBuilder {
	b := &statusBuilder{Observation: seen, status: &Status{Modes: map[string]Mode{}, Dangers: []Danger{}, WaitsFor: []string{}, NotKnown: []string{}}}
	began := b.read()
	b.status.clusterID = clusterIDIn(b.Cluster)
	b.inferActiveController()
	b.status.Phases = b.phases()
	b.setModes()
	b.explainUnknownPhase()
	b.reportMisconfiguredVoters()
	b.epochs()
	b.findDangers()
	if b.is(Waiting) && !b.status.Controllers.has(Controller.isForeign) {
		b.setWaitsFor()
		b.reportUnknownLeader()
	}
	b.checkMetadataSync()
	if b.status.stall = b.findStall(); b.status.stall != noStall {
		b.suspect(Stalled)
	}
	b.status.brokersQueried = b.Nodes != nil
	b.status.noKRaftNodeResponds = b.byKRaft && !b.dualWriting && len(b.status.Controllers) > 0 && !b.Quorum.runs() && len(b.brokers(KRaftMode)) == 0
	b.status.Finalize, b.status.Back = b.finalizeVerdict(), b.rollbackVerdict()
	// Nothing shows when the quorum was lost, or when the migration was finalized.
	if (b.is(Waiting) || b.byKRaft) && !b.status.leaderless && !b.is(Finalized) {
		b.status.Since = began
	}
	return b
}

// inferActiveController adds what ZooKeeper shows of the quorum: the controller that keeps it up to date is the active one.
func (b *statusBuilder) inferActiveController() {
	q := &b.Quorum
	ownerLacksFlag := q.Controllers.has(func(c Controller) bool { return c.ID == b.owner.Broker && c.lacksFlag() })
	b.dualWriting = b.byKRaft && b.Cluster.Config().DualWrite && !ownerLacksFlag // else it was restarted since
	if b.dualWriting && q.Leader == nil && !q.Leaderless {
		q.markActive(b.owner.Broker)
	}
	b.status.Controllers = append(Controllers{}, q.Controllers...)
	b.status.leaderless = q.Leaderless && !b.dualWriting // else that controller is only cut off from the others
}

// is tells whether this is the only possible phase.
func (b *statusBuilder) is(p Phase) bool { return b.status.Is(p) }

// Is reports whether the migration is known to be in phase p. It returns false if more than one
// phase is possible.
func (st *Status) Is(p Phase) bool { return len(st.Phases) == 1 && st.Phases[0] == p }

func (b *statusBuilder) mayBe(p Phase) bool { return slices.Contains(b.status.Phases, p) }

// phases are those that fit /controller, /migration and what the controllers say.
func (b *statusBuilder) phases() []Phase {
	m := b.migration
	switch {
	case b.unclear:
		return b.unclearPhases()
	case !b.byKRaft && m == nil && b.Quorum.runs(): // they have yet to create it
		return []Phase{Waiting}
	case !b.byKRaft && m == nil:
		return []Phase{NotBegun, RolledBack}
	case !b.byKRaft && m.KRaftMetadataOffset < 0:
		return []Phase{Waiting}
	case !b.byKRaft: // an offset is left of an earlier migration
		switch {
		case b.Quorum.Controllers.has(Controller.hasFlag):
			return []Phase{Waiting}
		case b.Nodes != nil && !b.Quorum.runs():
			if len(b.Quorum.Controllers) == 0 {
				b.addNotKnown("whether new KRaft controllers are waiting already: no broker has their address. If there are any, stop them")
			}
			return []Phase{RolledBack}
		}
		return []Phase{RolledBack, Waiting}
	case m.KRaftMetadataOffset >= 0 && b.Quorum.isFinalized():
		return []Phase{Finalized}
	case m.KRaftControllerEpoch < b.owner.KRaftEpoch:
		return []Phase{Claimed}
	case m.KRaftMetadataOffset < 0:
		return []Phase{Copying}
	case b.dualWriting:
		return []Phase{DualWrite}
	case b.leaderIsMigrating() && b.Quorum.majorityRuns(): // a leader without followers writes nothing
		return []Phase{WritingBack}
	case b.leaderIsMigrating(), b.zooKeeperHasAll():
		return []Phase{WritingBack, DualWrite}
	}
	return []Phase{WritingBack, DualWrite, Finalized}
}

// leaderIsMigrating tells whether the active controller proves that the migration is not finalized. Its flag does
// not: Kafka ignores that once another controller has finalized. But then it no longer claims /controller. Kafka:
// KRaftMigrationDriver.WaitForControllerQuorumEvent.
func (b *statusBuilder) leaderIsMigrating() bool {
	l := b.Quorum.Leader
	if l == nil {
		return false
	}
	isFalse := func(b *bool) bool { return b != nil && !*b }
	return b.byKRaft && l.Epoch == b.owner.KRaftEpoch || isFalse(l.Finalized) || isFalse(l.Copied)
}

// maxUnwrittenRecords is how many records of the metadata log may not have reached ZooKeeper when the last
// controller stopped.
const maxUnwrittenRecords = 2

// zooKeeperHasAll tells whether brokers in KRaft mode know nothing newer than what was written to
// ZooKeeper. After finalizing, the log grows by more than that within a second.
func (b *statusBuilder) zooKeeperHasAll() bool {
	if b.Quorum.Controllers.has(Controller.lacksFlag) { // it may have finalized just before the log stood still
		return false
	}
	asked := false
	for _, n := range b.Nodes {
		if n.Mode == KRaftMode {
			if n.Offset > b.migration.KRaftMetadataOffset+maxUnwrittenRecords {
				return false
			}
			asked = true
		}
	}
	return asked
}

// unknownMode is for a broker that nobody asked.
const unknownMode Mode = "unknown"

// setModes lists every broker of the cluster. One that is only the target of a move has never been
// seen, and does not count.
func (b *statusBuilder) setModes() {
	present := map[int32]bool{}
	v := b.Cluster.View()
	for _, id := range v.LiveOrShuttingDown() {
		present[id] = true
	}
	for t := range v.Topics() {
		for _, p := range t.Partitions() {
			for _, id := range model.Without(p.Assignment.Replicas, p.Assignment.Adding) {
				present[id] = true
			}
		}
	}
	for id, n := range b.Nodes {
		b.status.Modes[strconv.Itoa(int(id))] = n.Mode
	}
	for id := range present {
		name := strconv.Itoa(int(id))
		switch {
		case id < 0 || b.Nodes[id] != nil:
		case b.Nodes == nil:
			b.status.Modes[name] = unknownMode
		default:
			b.status.Modes[name] = Down
		}
	}
}

func (b *statusBuilder) brokers(modes ...Mode) []string { return b.status.Brokers(modes...) }

// Brokers returns the sorted IDs of the brokers that are in any of the given modes.
func (st *Status) Brokers(modes ...Mode) []string {
	var out []string
	for id, m := range st.Modes {
		if slices.Contains(modes, m) {
			out = append(out, id)
		}
	}
	slices.SortFunc(out, func(a, b string) int { return compareNumbers(a, b) })
	return out
}

func compareNumbers(a, b string) int {
	x, _ := strconv.Atoi(a) // they were numbers
	y, _ := strconv.Atoi(b)
	return x - y
}

// nameBrokers is "broker 1" or "brokers 1, 2".
func nameBrokers(ids []string) string {
	if len(ids) == 1 {
		return "broker " + ids[0]
	}
	return "brokers " + strings.Join(ids, ", ")
}

func (b *statusBuilder) epochs() {
	b.status.controllerEpoch = max(0, b.Cluster.Controller().Epoch)
	b.status.highestStateEpoch = rules.HighestEpoch(b.Cluster.View())
}

func (b *statusBuilder) findDangers() {
	add := func(d Danger) { b.status.Dangers = append(b.status.Dangers, d) }
	leader := b.Quorum.Leader
	switch {
	case b.migration == nil || !rules.SkipsCopy(b.migration):
	case !b.byKRaft:
		add(LeftBehind)
	case b.is(Finalized), b.LostTopics == 0 && (leader == nil || leader.Copied == nil || *leader.Copied):
	default:
		add(CopySkipped)
		if b.is(WritingBack) && leader != nil {
			b.status.Deletes = b.countdown()
		}
	}
	if b.status.leaderless {
		add(QuorumLost)
	}
	if b.byKRaft && !b.mayBe(Finalized) && b.status.Controllers.has(Controller.lacksFlag) && len(b.brokers(ZooKeeperMode, HybridMode)) > 0 {
		add(FlagMissing)
	}
	if !b.is(Finalized) && rules.EpochAboveController(b.Cluster) {
		add(EpochAbove)
	}
	if b.is(Finalized) && len(b.brokers(ZooKeeperMode, HybridMode)) > 0 {
		add(CutOff)
	}
}

// countdown is how many seconds the new quorum needs at least until its log has passed the offset
// that an earlier one left in /migration. It grows by two records a second. An epoch above the old
// one is enough, too.
func (b *statusBuilder) countdown() *int64 {
	left := int64(0)
	if b.Quorum.Leader.Epoch <= b.migration.KRaftMetadataEpoch {
		left = max(0, (b.migration.KRaftMetadataOffset-b.Quorum.Leader.Offset)/2)
	}
	return &left
}

func (b *statusBuilder) copySkipped() bool { return slices.Contains(b.status.Dangers, CopySkipped) }

// setWaitsFor lists the brokers that the new controllers still wait for.
func (b *statusBuilder) setWaitsFor() {
	for _, c := range b.status.Controllers.where(Controller.lacksFlag) { // Kafka: QuorumFeatures.reasonAllControllersZkMigrationNotReady
		b.status.WaitsFor = append(b.status.WaitsFor, "controller "+c.name()+": restart it with the migration flag")
	}
	for _, id := range b.brokers(ZooKeeperMode) {
		b.status.WaitsFor = append(b.status.WaitsFor, "broker "+id+": restart it with the migration flag")
	}
	if b.Quorum.Leader != nil {
		for _, id := range b.brokers(HybridMode) {
			if n, ok := model.ParseID(id); ok && !slices.Contains(b.Quorum.Leader.Brokers, n) {
				b.status.WaitsFor = append(b.status.WaitsFor, "broker "+id+": it does not reach the KRaft controllers. Check controller.quorum.voters and the network")
			}
		}
	}
	for _, id := range b.brokers(Down) {
		b.status.WaitsFor = append(b.status.WaitsFor, "broker "+id+": it is down")
	}
	for _, id := range b.Cluster.View().Assigned() {
		if name := strconv.Itoa(int(id)); id >= 0 && b.status.Modes[name] == "" {
			b.status.WaitsFor = append(b.status.WaitsFor, "broker "+name+": it never existed, but partitions are being reassigned to it. Cancel the reassignment")
		}
	}
}

// PhaseText describes the migration's current phase, or its possible phases, for the user.
func (st *Status) PhaseText() string {
	if st.leaderless {
		return "the KRaft controllers have lost their quorum: none is active"
	}
	texts := st.phaseTexts()
	switch {
	case slices.Contains(st.Dangers, Stalled):
		return "the migration does not advance"
	case st.noKRaftNodeResponds:
		return "no KRaft controller answers, and ZooKeeper is no longer updated"
	case len(st.NotTold) > 0:
		return texts[0] + ", but " + st.notToldText()
	case len(texts) > 1:
		return "either " + strings.Join(texts, "; or ")
	case st.Is(Waiting) && !st.Controllers.has(Controller.runs):
		return texts[0] + ", if they are still running"
	}
	return texts[0]
}

func (st *Status) phaseTexts() (texts []string) {
	for _, p := range st.Phases {
		if !slices.Contains(texts, phaseTexts[p]) {
			texts = append(texts, phaseTexts[p])
		}
	}
	return texts
}
