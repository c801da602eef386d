package drill

import (
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"testing"

	"kstate/internal/testkit/labtest"
	"kstate/model"
)

// Kstate is the program under test. It runs a command line until the command or ctx ends, and
// returns the exit code. It must be safe for concurrent use.
type Kstate func(ctx context.Context, args []string, stdout, stderr io.Writer) int

// An Oracle is a property that must hold in every round. The exact definitions are in
// docs/dev/drill.md.
type Oracle string

const (
	// kstate's diagnosis matches what producers experience.
	AuditSees     Oracle = "audit-sees"      // audit reports an error if a partition rejects writes
	CheckSees     Oracle = "check-sees"      // so does check
	WhySees       Oracle = "why-sees"        // so does why topic
	NoFalseOutage Oracle = "no-false-outage" // no outage is reported for a partition that accepts writes
	HealedIsWell  Oracle = "healed-is-well"  // the cluster is called healthy once all faults are undone
	RightCause    Oracle = "right-cause"     // only brokers involved in a fault are blamed
	LogsFit       Oracle = "logs-fit"        // replay reports only problems that the plan can cause

	// Its advice works.
	WellFormed   Oracle = "well-formed"   // a program can follow the advice
	CommandsRun  Oracle = "commands-run"  // the advised commands aren't rejected
	AdviceEnds   Oracle = "advice-ends"   // following the advice leads to a healthy verdict
	EndsWritable Oracle = "ends-writable" // every partition then accepts writes
	RecordsKept  Oracle = "records-kept"  // no remedy or cancellation loses records that a disk had
	StepsFit     Oracle = "steps-fit"     // no step starts a running broker, or waits for one that can't recover

	// Its safe advice comes first.
	LeastHarmFirst Oracle = "least-harm-first" // the first remedy does no harm if another does none

	// What it calls safe is safe.
	CopyFits   Oracle = "copy-fits"    // a reassignment that it carries out fits on the disks
	SafeToStop Oracle = "safe-to-stop" // writes continue after an approved broker stop
	ClaimHolds Oracle = "claim-holds"  // an approved action loses no acknowledged records

	// Its long-running commands keep up.
	KeepsRunning Oracle = "keeps-running" // watch and observe last the whole round
	NoDivergence Oracle = "no-divergence" // watch reports no divergence from the real controller

	// It can tell routine work from a stuck controller. See Work.
	WorkIsNoFault Oracle = "work-is-no-fault" // routine work raises no false alarm
	StallIsFound  Oracle = "stall-is-found"   // a stuck controller is reported
	StallIsEnded  Oracle = "stall-is-ended"   // the first remedy replaces that controller
)

// An Excuse names two histories that look the same to kstate, but need different advice. They are described in
// docs/dev/drill.md.
type Excuse string

const (
	noAddress       Excuse = "no-address"
	zooKeeperOnly   Excuse = "zookeeper-only"
	nobodyResponds  Excuse = "nobody-responds"
	signsErased     Excuse = "signs-erased"
	emptyDiskUnseen Excuse = "empty-disk-unseen"
)

// A Result is the outcome of a round.
type Result struct {
	Violations   map[Oracle]string // the first violation of each violated oracle
	AtRisk       bool              // whether bad advice could have lost acknowledged records
	RecordsLost  int               // how many acknowledged records the repair lost, announced or not
	ClaimsTested int               // how many actions were performed because kstate called them safe
	Excuses      []Excuse          // the violations that no fact within kstate's reach could have prevented
	Diary        string            // a log of what was done and what kstate reported
}

// A round runs kstate against the cluster of a harness and collects the violations of oracles.
type round struct {
	*harness
	ledger

	kstate    Kstate
	dashboard *dashboard // nil unless the site or the plan uses one

	violations   map[Oracle]string
	excuses      set[Excuse]
	followed     []remedy // the remedies from kstate audit that were followed so far
	claimsTested int

	// What checkOrder needs to compare this round with another.
	detour    *detour // nil if the operator always follows the first advice
	turns     []turn
	writable  []model.TopicPartition // the partitions that accepted writes before the latest turn
	endedWell bool                   // the advice has led to a healthy cluster that accepts writes

	advisedToQuery  bool   // a remedy that was followed queries the brokers; see Site.WithZooKeeperOnly
	savedOrder      string // the file that the latest drain has saved
	passesAddresses bool   // the operator has found an unregistered broker running, and passes --bootstrap-server
}

func newRound(t testing.TB, site Site, kstate Kstate, brokers []int32) *round {
	return &round{
		harness:    newHarness(t, site, brokers),
		ledger:     newLedger(),
		kstate:     kstate,
		violations: map[Oracle]string{},
		excuses:    set[Excuse]{},
	}
}

// Play starts a new cluster, performs the plan's actions, and then repairs the cluster by following
// kstate's advice.
func Play(t testing.TB, site Site, kstate Kstate, plan Plan) Result {
	if plan.uses(upgradeVerb) {
		site.initial = previousRelease
	}

	r := newRound(t, site, kstate, plan.brokers())
	defer func() {
		if t.Failed() {
			t.Logf("%v\n%s", plan, &r.diary)
		}
	}()

	watchers := r.startWatchers()
	r.playIncident(plan)

	// After a topic's znodes were removed by hand, only a person can follow the advice.
	var result Result
	if !r.topicRemovedByHand {
		stored := r.ackedOnAnyDisk()
		result.AtRisk = r.repair()
		result.RecordsLost = len(stored.minus(r.ackedOnAnyDisk()))
		r.checkHealed()
	}

	r.checkWatchers(watchers)
	r.checkLogs(plan)
	r.checkOrder(plan)

	result.Violations = r.violations
	result.Excuses = slices.Sorted(maps.Keys(r.excuses))
	result.ClaimsTested = r.claimsTested
	result.Diary = r.diary.String()
	return result
}

// playIncident creates the plan's topics and performs its actions.
func (r *round) playIncident(plan Plan) {
	switch {
	case r.site.onDashboard:
		r.dashboard = &dashboard{t: r.t, Observer: labtest.ObserveWithQueries(r.t, r.zkConnect)}
	case plan.uses(fixVerb):
		r.dashboard = &dashboard{t: r.t, Observer: labtest.Observe(r.t, r.zkConnect)}
	}

	r.createTopics(plan.topics)
	for _, a := range plan.actions {
		r.perform(a)
	}
}

// repair follows kstate's advice, and reports whether bad advice could have lost acknowledged records.
func (r *round) repair() (atRisk bool) {
	diagnosis := r.diagnose()
	atRisk = r.openLedger(diagnosis)
	r.followAdvice(diagnosis)
	return atRisk
}

// perform waits for the cluster to settle and performs an action, with writes before and after it.
func (r *round) perform(a action) {
	settled := r.settle()
	if r.dashboard != nil {
		r.dashboard.catchUp(settled)
	}
	r.writeAll(settled)

	r.logf("DO %v", a)
	a.verb.do(r, a)

	// A real leader notices a missing follower only if there are new records to fetch.
	r.writeAll(r.readState())
}

// seesOnlyZooKeeper reports whether the operator passes --zookeeper-only.
func (r *round) seesOnlyZooKeeper() bool { return r.site.zooKeeperOnly && !r.advisedToQuery }

// needBrokers lists the oracles that kstate can't keep from the znodes alone, while a broker that is registered
// or running has a fault.
var needBrokers = []Oracle{
	AuditSees, CheckSees, WhySees, NoFalseOutage, RightCause, SafeToStop,
	CommandsRun, AdviceEnds, EndsWritable, StepsFit,
}

// excuseFor returns the reason why kstate has no responses from the brokers that the oracle needs, or "".
func (r *round) excuseFor(oracle Oracle) Excuse {
	hasContactFault := len(r.paused)+len(r.unreachable)+len(r.cuts) > 0
	hasDiskFault := len(r.failedDir)+len(r.everWiped) > 0
	hasHiddenFault := hasContactFault || hasDiskFault || len(r.unpinnedBrokers()) > 0

	switch {
	case !hasHiddenFault || !slices.Contains(needBrokers, oracle):
		return ""
	case r.seesOnlyZooKeeper():
		return zooKeeperOnly
	case r.isNobodyResponding():
		return nobodyResponds
	}
	return ""
}

// isNobodyResponding reports whether several brokers are registered, and all of them hang or are unreachable.
func (h *harness) isNobodyResponding() bool {
	live := h.readState().live
	return len(live) > 1 && !slices.ContainsFunc(live, h.isResponsive)
}

// expect records a violation of the oracle if ok is false, and returns ok. Only the first violation
// of each oracle is kept.
func (r *round) expect(oracle Oracle, ok bool, format string, args ...any) bool {
	if ok {
		return true
	}

	if excuse := r.excuseFor(oracle); excuse != "" {
		r.excuses.add(excuse)
	} else if r.violations[oracle] == "" {
		r.violations[oracle] = fmt.Sprintf(format, args...)
		r.logf("WRONG %s: %s", oracle, r.violations[oracle])
	}
	return false
}
