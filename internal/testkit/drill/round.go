package drill

import (
	"context"
	"fmt"
	"io"
	"slices"
	"testing"

	"kstate/internal/testkit/labtest"
)

// Kstate runs a command line until it or ctx ends, and returns the exit code. Several run at a time.
type Kstate func(ctx context.Context, args []string, stdout, stderr io.Writer) int

// Oracle is something that must hold in every round.
type Oracle string

// docs/dev/drill.md says what each means.
const (
	AuditSees     Oracle = "audit-sees"
	CheckSees     Oracle = "check-sees"
	WhySees       Oracle = "why-sees"
	NoFalseOutage Oracle = "no-false-outage"
	HealedIsWell  Oracle = "healed-is-well"
	RightCause    Oracle = "right-cause"
	WellFormed    Oracle = "well-formed"
	CommandsRun   Oracle = "commands-run"
	AdviceEnds    Oracle = "advice-ends"
	EndsWritable  Oracle = "ends-writable"
	RecordsKept   Oracle = "records-kept"
	SafeToStop    Oracle = "safe-to-stop"
	ClaimHolds    Oracle = "claim-holds"
	KeepsRunning  Oracle = "keeps-running"
	NoDivergence  Oracle = "no-divergence"
	LogsFit       Oracle = "logs-fit"
	WorkIsNoFault Oracle = "work-is-no-fault"
	StallIsFound  Oracle = "stall-is-found"
	StallIsEnded  Oracle = "stall-is-ended"
)

// Result is how a round went.
type Result struct {
	Wrong  map[Oracle]string // the first violation of each
	AtRisk bool              // wrong advice could have lost acknowledged records
	Claims int               // how often something was done because kstate had called it safe
	Diary  string            // what was done, and what kstate said
}

type round struct {
	*harness
	ledger
	kstate       Kstate
	violations   map[Oracle]string
	followed     []remedy
	claimsTested int
	dashboard    *dashboard // nil unless the plan needs it
}

// Play plays a round on a new cluster.
func Play(t testing.TB, site Site, kstate Kstate, p Plan) Result {
	r := &round{harness: newHarness(t, site, p.brokers()), kstate: kstate, violations: map[Oracle]string{}}
	r.ledger = newLedger()
	defer func() {
		if t.Failed() {
			t.Logf("%v\n%s", p, &r.diary)
		}
	}()
	watchers := r.startWatchers()
	if slices.ContainsFunc(p.actions, func(a action) bool { return a.verb == fixVerb }) {
		r.dashboard = &dashboard{t, labtest.Observe(t, r.zkConnect)}
	}
	r.createTopics(p.topics)
	for _, a := range p.actions {
		settled := r.settle()
		r.dashboard.catchUp(settled)
		r.writeAll(settled)
		r.logf("DO %v", a)
		a.verb.do(r, a)
		r.writeAll(r.readState()) // a real leader only misses a follower if there is something to fetch
	}
	atRisk := false
	if !r.topicRemovedByHand { // only a person can follow the advice for that
		first := r.diagnose()
		atRisk = r.openLedger(first)
		r.followAdvice(first)
		r.checkHealed()
	}
	r.checkWatchers(watchers)
	r.checkLogs(p)
	return Result{r.violations, atRisk, r.claimsTested, r.diary.String()}
}

// expect notes a violation unless holds, which it returns.
func (r *round) expect(o Oracle, holds bool, format string, args ...any) bool {
	if !holds && r.violations[o] == "" {
		r.violations[o] = fmt.Sprintf(format, args...)
		r.logf("WRONG %s: %s", o, r.violations[o])
	}
	return holds
}
