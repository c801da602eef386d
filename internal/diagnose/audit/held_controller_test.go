package audit

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/internal/testkit/rounds"
	"kstate/model"
)

func TestAWorkingControllerIsNeverBlamed(t *testing.T) {
	t.Parallel()
	for seed := range rounds.Tiered(4, 20, 300) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			w := newOldWatchedCluster(t, seed)
			commands := &oneOffCommands{w: w}
			w.onLook = func() {
				w.expectSoundAdvice("Home", w.home.Concerns)
				commands.advance()
			}

			w.actSeveralTimes(8)
		})
	}
}

func TestAHeldControllerIsFoundAndItsMoveEndsThat(t *testing.T) {
	t.Parallel()
	seeds := rounds.Tiered(10, 40, 300)
	found := 0
	for seed := range seeds {
		w := newOldWatchedCluster(t, seed)
		w.actSeveralTimes(w.random.IntN(5))
		w.wait(2 * time.Minute)
		id, ok := w.anyBrokerButTheController()
		if !ok {
			continue
		}
		leads, replaceable := w.leadership(id)

		// From here on, the controller takes no step.
		w.unregister(id)
		w.expectBlameAfter(9*time.Second, false)
		w.expectBlameAfter(2*time.Second, replaceable)

		w.register(id)
		w.expectBlameAfter(5*time.Second, leads)
		if !leads {
			continue
		}
		found++

		w.wait(90 * time.Second)
		if home := w.home.Concerns; home[0].Kind != string(rules.ControllerNotDraining) || !movesFirst(home) {
			t.Fatalf("%v: 95 s after the return of broker %d, Home has\n%s", w.diary, id, concernsText(home))
		}

		w.moveController()
		w.expectBlameAfter(0, false)
		w.expectBlameAfter(5*time.Second, false)
		w.expectBlameAfter(2*time.Minute, false)
	}
	if found < seeds/2 {
		t.Errorf("only %d of %d rounds had a controller to find", found, seeds)
	}
}

func TestANewControllerThatDoesNothingIsFound(t *testing.T) {
	t.Parallel()
	seeds := rounds.Tiered(10, 40, 300)
	found := 0
	for seed := range seeds {
		w := newOldWatchedCluster(t, seed)
		w.actSeveralTimes(w.random.IntN(3))
		if w.controller == nil {
			continue
		}
		old := w.controllerID()
		if _, replaceable := w.leadership(old); !replaceable {
			continue
		}
		found++

		w.unregister(old)
		w.endTerm()
		w.electIdleController()
		w.expectBlameAfter(29*time.Second, false)
		w.expectBlameAfter(2*time.Second, true)
		if !movesFirst(w.home.Concerns) {
			t.Errorf("%v: the first fix does not move the controller:\n%s", w.diary, concernsText(w.home.Concerns))
		}
	}
	if found < seeds/3 {
		t.Errorf("only %d of %d rounds had a controller to find", found, seeds)
	}
}

func (w *oldWatchedCluster) anyBrokerButTheController() (id int32, found bool) {
	if w.controller == nil {
		return 0, false
	}
	others := model.Without(w.view().Live(), []int32{w.controllerID()})
	if len(others) == 0 {
		return 0, false
	}
	return others[w.random.IntN(len(others))], true
}

func (w *oldWatchedCluster) expectBlameAfter(d time.Duration, want bool) {
	w.t.Helper()
	w.wait(d)
	if got := blamesController(w.home.Concerns); got != want {
		w.t.Fatalf("%v: after %v more, blame is %t, want %t:\n%s", w.diary, d, got, want, concernsText(w.home.Concerns))
	}
}

// blamesController reports whether there is a finding about the controller, or a problem whose first fix moves it.
func blamesController(concerns []model.Concern) bool {
	kinds := append([]rules.Kind{rules.ControllerNotReacting, rules.BrokerReturnMissed}, rules.ControllerOutOfAction...)
	for c := range (&model.Attention{Concerns: concerns}).All {
		if slices.Contains(kinds, rules.Kind(c.Kind)) {
			return true
		}
	}
	return movesFirst(concerns)
}

func movesFirst(concerns []model.Concern) bool {
	return slices.ContainsFunc(concerns, func(c model.Concern) bool { return len(c.Fix) > 0 && isControllerMove(&c.Fix[0].Remedy) })
}

func isControllerMove(r *model.Remedy) bool {
	return r.Kind == rules.MoveController || r.Kind == rules.InOrder(rules.DisableUnclean, rules.MoveController)
}

// falseLoss returns a warning of lost records, or "" if there is none. In a watchedCluster, nobody removes a request
// by hand, and no disk is lost.
func falseLoss(concerns []model.Concern) string {
	for c := range (&model.Attention{Concerns: concerns}).All {
		if c.Kind == string(rules.UnfinishedDeletion) || strings.Contains(c.Text, "by hand") {
			return c.Text
		}
		for i, fix := range c.Fix {
			// A later fix may be an unclean election, which does lose records.
			if (i == 0 && fix.Worst() >= model.LosesRecords) || strings.Contains(fix.Price, "by hand") {
				return fix.Text("")
			}
		}
	}
	return ""
}

func (w *oldWatchedCluster) expectSoundAdvice(who string, concerns []model.Concern) {
	if blamesController(concerns) && len(w.view().Live()) > 0 {
		w.t.Fatalf("%v: %s blames the controller:\n%s", w.diary, who, concernsText(concerns))
	}
	if warning := falseLoss(concerns); warning != "" {
		w.t.Fatalf("%v: %s warns of lost records: %s\n%s", w.diary, who, warning, concernsText(concerns))
	}
}

// oneOffCommands runs audit and check --if-down again and again. Like source.Decode, each run may read the cluster up
// to three times, but it waits on the simulated clock.
type oneOffCommands struct {
	w       *oldWatchedCluster
	waiting []waitingCommand
}

type waitingCommand struct {
	reads   int
	backlog *state.Backlog // of its last read
	until   int64
}

// advance starts a new run, and continues the runs that have waited long enough.
func (c *oneOffCommands) advance() {
	runs := append(c.waiting, waitingCommand{})
	c.waiting = nil
	for _, run := range runs {
		if run.until > c.w.now {
			c.waiting = append(c.waiting, run)
		} else {
			c.read(run)
		}
	}
}

func (c *oneOffCommands) read(run waitingCommand) {
	snap := c.w.snapshot()
	cluster := state.ClusterOf(snap)
	run.reads++
	if run.backlog != nil {
		cluster.CompareWith(run.backlog)
		snap.Timing = cluster.Timing()
	}

	run.backlog = cluster.Backlog()
	if (run.reads == 1 && run.backlog.NeedsRecheck()) || (run.reads == 2 && run.backlog.HasNewSuspicion()) {
		run.until = c.w.now + snap.Timing.RecheckAfter.Milliseconds()
		c.waiting = append(c.waiting, run)
		return
	}

	result := judged(c.w.t, snap)
	c.expectSoundAudit(result)
	for _, id := range cluster.View().Live() {
		c.expectSoundCheck(result, id)
	}
}

func (c *oneOffCommands) expectSoundAudit(result *Result) {
	w := c.w

	// A command reports a missing controller even if only its last read happened to fall between two terms.
	if w.controller == nil && result.Snapshot.Timing.Watched {
		return
	}
	w.expectSoundAdvice("audit", rules.Concerns(result.Findings))

	// The text orders its remedies differently from Home.
	if advice := rules.Advice(result.Findings); len(advice) > 0 && isControllerMove(&advice[0]) {
		w.t.Fatalf("%v: audit first moves the controller:\n%s", w.diary, auditText(w.t, result.Snapshot))
	}
}

func (c *oneOffCommands) expectSoundCheck(result *Result, id int32) {
	w := c.w
	outage, err := result.IfDown(w.t.Context(), id)
	if err != nil {
		return
	}

	command := fmt.Sprint("check --if-down ", id)
	if len(outage.Lost) > 0 {
		w.t.Fatalf("%v: %s warns of lost records: %s", w.diary, command, outage.Reason)
	}
	if !outage.Safe {
		return
	}
	for _, dead := range model.Without(watchedBrokers, result.Cluster.View().Live()) {
		if _, replaceable := w.leadership(dead); replaceable {
			w.t.Fatalf("%v: %s approves, although dead broker %d is still a leader", w.diary, command, dead)
		}
	}
}
