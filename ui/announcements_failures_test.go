package ui

import (
	"cmp"
	"math/rand/v2"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"kstate/internal/lab"
	"kstate/internal/zk/znodes"
	"kstate/model"
)

// This file is the part of TestStepDoesOnlyWhatWasAnnounced that rejects writes, and reads the grid and the status row.

// maybeRejectWrite now and then makes ZooKeeper reject a state znode that the next step is about to write, and returns its path.
func (s *randomStepper) maybeRejectWrite() (path string) {
	call, ok := s.frame.At.(*model.Call)
	next := s.narrator().NextPhase()
	moves := ok && call.Purpose == "update_state" && (next.Election != nil || next.HasTransitions())
	if !moves || !(s.alwaysRejectWrite || (s.onStep == nil && s.random.IntN(3) == 0)) {
		return ""
	}
	path = pickOne(s.random, call.Ops).Path
	s.tryCommand(model.InjectFault{Fault: model.Fault{
		Match:  model.FaultMatch{At: model.AtOp, Op: model.AnyWrite, Path: model.Pattern(path), Nth: 1},
		Effect: model.FaultEffect{Kind: model.AnswerCode, Code: model.CodeNoAuth},
	}})
	return path
}

var reportedFailures = regexp.MustCompile(`Last ━  Could not move (?:(\d+) \w+|\S+-\d\S*) to `)

// checkFailures requires the graphs to show as many failed transitions as the Last row reports.
func (s *randomStepper) checkFailures(pictures []graphCapture) {
	for _, p := range pictures {
		m := reportedFailures.FindStringSubmatch(p.text)
		if m == nil {
			continue
		}

		onGraph := 0
		for _, label := range failureLabels.FindAllStringSubmatch(p.text, -1) {
			n, _ := strconv.Atoi(label[1])
			onGraph += n
		}
		if itoa(onGraph) != cmp.Or(m[1], "1") {
			s.violationf("the graph shows %d failed transitions:\n%s", onGraph, p.text)
		}
	}
}

var failureLabels = regexp.MustCompile(`✗(\d+)`)

// shownElections is what the screen says about leaders after a step.
type shownElections struct {
	screen   string
	rejected string // the state znode whose write has just been rejected; may be empty
	isResult bool   // the step has ended an election that the operator asked for
}

func (s *randomStepper) readElections(rejected string) shownElections {
	defer s.resize(s.w, s.h)
	s.resize(200, 140)
	r := s.shownRequest()
	isOwn := r != nil && r.Cause != nil && !r.IsLeaderChange && r.Cause.State() == model.StateManualLeaderBalance
	return shownElections{screen: s.text(), rejected: rejected, isResult: isOwn && s.frame.At == nil}
}

var (
	gridHeader   = regexp.MustCompile(`(?m)^├─ By broker .*$`)
	brokerColumn = regexp.MustCompile(`broker (\d+)`)
	gridClaim    = regexp.MustCompile(`(?m)^│ (\S+-\d+) [^│]*?(● new|► next) leader`)
	statusRowOf  = regexp.MustCompile(`(?m)^ PAUSED .*$`)
)

// checkElections holds the grid and the status row against ZooKeeper.
func (s *randomStepper) checkElections(shown shownElections, tree *znodes.Tree) {
	header := gridHeader.FindString(shown.screen)
	for _, m := range gridClaim.FindAllStringSubmatch(shown.screen, -1) {
		tp, _ := model.ParseTopicPartition(m[1])
		column := len([]rune(m[0])) - len([]rune(m[2]+" leader"))
		broker := brokerColumn.FindStringSubmatch(string([]rune(header)[column:]))[1]
		state, _ := partitionStateIn(tree, tp)

		// A reassignment elects a leader and then shrinks the ISR. If only that second write is rejected,
		// the grid rightly shows both the new leader and a failed replica.
		isElected := m[2] == "● new" && itoa(state.Leader) == broker
		failedAfterElection := isElected && rowShowsFailure(shown.screen, tp)

		switch {
		case model.TopicPartitionStatePath(tp) == shown.rejected && !failedAfterElection:
			s.violationf("the grid hides the rejection of %s:\n%s", tp, shown.screen)
		case m[2] == "● new" && itoa(state.Leader) != broker && state.Leader != model.NoLeader:
			s.violationf("the grid has broker %s as the new leader of %s:\n%s", broker, tp, shown.screen)
		}
	}
	if shown.rejected != "" && shown.isResult {
		tp := model.ParsePath(shown.rejected).TopicPartition()
		if !strings.Contains(statusRowOf.FindString(shown.screen), "failed for "+tp.String()) {
			s.violationf("the status row hides the rejection of %s:\n%s", tp, shown.screen)
		}
	}
}

// rowShowsFailure reports whether the grid marks a replica of tp as failed.
func rowShowsFailure(screen string, tp model.TopicPartition) bool {
	return regexp.MustCompile(`(?m)^│ ` + regexp.QuoteMeta(tp.String()) + ` [^│]*! failed`).MatchString(screen)
}

// The random operations seldom reject a part of an election that the operator has asked for.
func TestRejectedElectionIsReportedEverywhere(t *testing.T) {
	t.Parallel()
	wire := &receivedRequests{}
	o, l := startScenarioWith(t, lab.Options{OnBrokerEvent: wire.record}, "rejected", threeLeadersToRestoreScenario)
	o.resize(200, 40)
	o.play("idle|V|1|~3 leaders will change|s|~Next ═  Elect leaders")
	s := &randomStepper{operator: o, lab: l, random: rand.New(rand.NewPCG(1, 57)), received: wire, alwaysRejectWrite: true}
	s.firstGraphs = map[string][]graphCapture{}
	var taken takenStep
	s.onStep = func(x takenStep) { taken = x }
	s.stepAndCheck()
	screen := taken.elections.screen
	checkContains(t, "after the write", screen, "! not elected", "● new leader", "returned NOAUTH", "; 2 leaders changed")

	for fault, falsified := range map[string]string{
		"the grid hides":       strings.Replace(screen, "! not elected", "► next leader", 1),
		"the grid has broker":  strings.Replace(screen, "By broker ── broker 1", "By broker ── broker 7", 1),
		"the status row hides": strings.Replace(screen, "failed for", "ended for", 1),
	} {
		found := ""
		s.onViolation = func(text string) { found = text }
		shown := taken.elections
		shown.screen = falsified
		if s.checkElections(shown, taken.after); !strings.HasPrefix(found, fault) {
			t.Errorf("the oracle has missed %q: %.80s", fault, found)
		}
	}
}

func TestRejectedWriteOfADeletionShowsItsCause(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "rejected", "brokers 2\ntopic orders assignment 1,2\nstart:\n wait idle\n")
	o.play("idle|2|D|s|~Next ═  Take orders-0 offline|right|right|~Next ═  Take 2 replicas")
	o.play("F|~fails with NOAUTH|down|down|y|~faults: 1|right|~Next ═  Fail to move .*: ZooKeeper answered NOAUTH\\.")
	o.play("right|~Last ━  Could not move .*: ZooKeeper answered NOAUTH\\.")
}

func TestFailedTransitionsAreMarkedOnTheGraphAndInTheGrid(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "rejected", "brokers 3\ntopic orders assignment 1,2,3;2,3,1\nstart:\n wait idle\n")
	o.resize(120, 36)
	o.play("idle|2|D|s|~Next ═  Take 2 partitions offline|right|right|~Next ═  Take 6 replicas")

	// An expired session fails the whole batch, whereas a rejected write would fail only the replicas of one broker.
	o.play("Z|right|~expire the controller's session|y|~expired|w|~Topic orders")
	if strings.Contains(o.text(), "Cause: the controller is paused") {
		t.Errorf("the operator's own pause is called a cause:\n%s", o.text())
	}
	o.play("esc|right")
	o.play("~Next ═  Fail to move 6 replicas to Offline|~✗6|~orders-0 +! failed +! failed +! failed")
	o.play("right|~Last ━  Could not move 6 replicas to Offline|~✗6|~orders-1 +! failed +! failed +! failed")

	s := &randomStepper{operator: o}
	pictures := s.captureGraphsAtEachSize()
	s.checkFailures(pictures)

	found := ""
	s.onViolation = func(text string) { found = text }
	pictures[0].text = strings.Replace(pictures[0].text, "✗6", "✗3", 1)
	if s.checkFailures(pictures); found == "" {
		t.Error("the oracle has missed a wrong count")
	}
}

func TestRejectedReorderIsNotCalledDone(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "rejected", "brokers 2\ntopic orders assignment 1,2\nstart:\n wait idle\n")
	o.resize(120, 36)
	o.play("idle|V|7|~1 leader will change|s|~Next ═  Put broker 2 first")
	o.play("F|~fails with NOAUTH|down|down|y|~faults: 1|right|~✗ 1 not reordered.*orders-0 +● leader +! not elected")
}

func TestRetriedWriteOfADeletionIsMarked(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "conflict", "brokers 2\ntopic orders assignment 1,2;2,1\nstart:\n wait idle\n")
	o.resize(120, 36)
	o.play("idle|2|D|s|~Next ═  Take 2 partitions offline|right|right|~Next ═  Take 4 replicas")

	o.play("F|~fails with BADVERSION|y|~faults: 1|right|~Last ━  Tried to write .*: BADVERSION for 1\\.")
	o.play("~Next ═  Take 4 replicas .*, retrying the write|~✗1|~orders-0 +! failed +▾ online|~orders-1 +▾ online +▾ online")

	o.play("right|~Last ━  Took 4 replicas")
	if strings.Contains(o.text(), "✗1") {
		t.Errorf("the mark outlives the successful retry:\n%s", o.text())
	}
}

func TestRetriedWriteOfAnElectionIsMarked(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "conflict", threeLeadersToRestoreScenario)
	o.resize(120, 36)
	o.play("idle|V|1|~3 leaders will change|s|~Next ═  Elect leaders")

	o.play("F|~fails with BADVERSION|y|~faults: 1|right|~Last ━  Elected leaders for 2 partitions; 1 not written: BADVERSION")
	o.play("~✗1|~orders-0 +! failed +● leader|~orders-1 +● new leader +◇ former leader")

	o.play("right|~Last ━  Elected broker 1 for orders-0 .*on retry|~orders-0 +● new leader")
}

func TestFailedElectionIsMarkedAtFullSpeed(t *testing.T) {
	t.Parallel()
	o, l := startScenario(t, "rejected", threeLeadersToRestoreScenario)
	o.resize(160, 48)
	o.play("idle")
	s := &randomStepper{operator: o, lab: l}
	s.tryCommand(model.InjectFault{Fault: model.Fault{
		Match:  model.FaultMatch{At: model.AtOp, Op: model.AnyWrite, Path: "/brokers/topics/orders/partitions/0/state", Nth: 1},
		Effect: model.FaultEffect{Kind: model.AnswerCode, Code: model.CodeNoAuth},
	}})

	o.play("V|1|~3 leaders will change|y|~2 leaders changed|idle|4|~✗1|1|~✗1")
}

// maybeCauseConflict sometimes rewrites a state znode that the next step is about to write, so that the
// controller gets BADVERSION and has to retry. It reports whether it did.
func (s *randomStepper) maybeCauseConflict(announcement string) bool {
	call := s.nextStateWrite()
	isRetry := strings.Contains(announcement, "retry")
	if call == nil || isRetry || !s.disturbsWrites() || s.random.IntN(4) > 0 {
		return false
	}

	path := pickOne(s.random, call.Ops).Path
	data, _, _ := s.store().Get(path)
	s.tryCommand(model.WriteZnode{Path: path, Data: data})
	return true
}

// nextStateWrite returns the next step if it writes the states of partitions, or else nil.
func (s *randomStepper) nextStateWrite() *model.Call {
	call, ok := s.frame.At.(*model.Call)
	if !ok || call.Purpose != "update_state" {
		return nil
	}
	return call
}

// disturbsWrites reports whether writes fail at random. They don't while the oracles are being tested.
func (s *randomStepper) disturbsWrites() bool { return s.onStep == nil }
