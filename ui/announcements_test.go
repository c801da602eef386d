package ui

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"kstate/internal/lab"
	"kstate/internal/testkit/rounds"
	"kstate/internal/zk/znodes"
	"kstate/model"
)

// Random operations are stepped at the default size. Each → may change in ZooKeeper, and send to the brokers, only
// what the rows Next and Effect have said, and exactly what the panes Writes and Sends have listed. It takes the edges that
// were lit as the next, which are then lit as the last, and panes and boxes keep their places. Other operations are
// stepped with a random size for each key. Each step is also shown without its forecast. Some writes conflict or are
// rejected, and the grid and the status row must then claim no leader that ZooKeeper lacks. Transitions that
// fail must appear on the graphs.
func TestStepDoesOnlyWhatWasAnnounced(t *testing.T) {
	t.Parallel()
	for seed := range uint64(rounds.Tiered(2, 8, 100)) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			random, wire := rand.New(rand.NewPCG(seed, 57)), &receivedRequests{}
			o, l := startScenarioWith(t, lab.Options{OnBrokerEvent: wire.record}, "announced", randomScenario(random))
			o.resize(200, 40)
			o.play("4|space|~PAUSED")
			s := &randomStepper{operator: o, lab: l, random: random, received: wire}
			for _, c := range s.riskyCommands(seed) {
				s.startOperation(c)
				s.finishWithRandomSizes()
			}
			for i := range 7 {
				s.operationStart = s.frame.History.End()
				s.firstGraphs = map[string][]graphCapture{}
				s.startRandomOperation(i)
				if random.IntN(4) == 0 {
					s.finishWithRandomSizes()
					continue
				}
				for s.waitForNextStep() {
					s.stepAndCheck()
				}
				s.checkBoxPositionsInHistory()
			}
		})
	}
}

var (
	announcedRows = regexp.MustCompile(`(?m)^ Next ═  ([^│\n]*)[^\n]*\n(?: Effect +([^│\n]*))?`)
	electedBroker = regexp.MustCompile(`^Elect broker (\d+) for (\S+) \(.*: leader epoch (\d+) → (\d+), ISR ([\d,]+)\.`)
	electedMany   = regexp.MustCompile(`^Elect (?:leaders|a leader) for (\d+) partition`)
	toldBrokers   = regexp.MustCompile(`[Nn]otifies brokers? (\d+(?:(?:, | and )\d+)*)`)
	saysWrite     = regexp.MustCompile(`^Remove znodes|Writes to ZooKeeper|Fails to write to ZooKeeper|(Writes|Deletes) \d+ |(leader|leader epoch|ISRs?) in ZooKeeper|NO WAY BACK +Records`)
	namesZnode    = regexp.MustCompile(`^(Write|Create|Delete) (/|the state|the assignment)`)
	saysOnlyISR   = regexp.MustCompile(`Updates the ISR|Bumps the leader epoch|from \d+ ISRs?`)
	saysRequests  = regexp.MustCompile(`^(Tell|Ask) |[Nn]otifie[sd]|[Ss]tops replicas|brokers (to|will) delete|Sends `)
)

// stepAndCheck presses →, and compares what it has done with what the screen had said.
func (s *randomStepper) stepAndCheck() {
	s.setStepSize(model.EffectGrain)
	panes := s.readPanes()
	warnings := s.readWarnings()
	screen, store := s.text(), s.lab.Cluster().Store()
	m := announcedRows.FindStringSubmatch(screen)
	if m == nil {
		s.t.Fatalf("no row Next:\n%s", screen)
	}
	said := strings.TrimSpace(m[1]) + " " + strings.TrimSpace(m[2])
	pictures, topic := s.captureGraphsAtEachSize(), s.following.Topic()
	s.checkBoxPositions(pictures)
	raced := s.maybeCauseConflict(said)
	rejected := ""
	if !raced {
		rejected = s.maybeRejectWrite()
	}
	before, from, position := store.Znodes(), s.frame.History.End(), s.frame.Position
	s.pressKeys("right")
	s.waitFor("the next pause", func() bool { return s.frame.Run == model.Paused && s.frame.Position > position })
	after := s.znodesBeforeReports(from)
	x := stepEffects{announcement: said, writeDisturbed: raced || rejected != "", before: &before, after: &after}
	for n := from; n < s.frame.History.End(); n++ {
		if send, ok := s.frame.History.Record(n).Step.(*model.Send); ok && !s.frame.History.Record(n).Passed {
			x.sent = append(x.sent, send)
		}
	}
	x.elections = s.readElections(rejected)
	taken := takenStep{stepEffects: x, panes: panes, warnings: warnings, graphsBefore: pictures, graphsAfter: s.captureGraphsAtEachSize(), firstRecord: from, topic: topic}
	s.checkStep(taken)
	if s.onStep != nil {
		s.onStep(taken)
	}
	if raced && electedBroker.MatchString(said) {
		checkContains(s.t, "after a conflict", s.text(), "Could not write", "on retry")
	}
}

// takenStep is what the screen has announced, and what the key has then done.
type takenStep struct {
	stepEffects
	panes        announcedPanes
	warnings     lossWarnings
	graphsBefore []graphCapture
	graphsAfter  []graphCapture
	firstRecord  int // its first record
	topic        string
}

func (s *randomStepper) checkStep(x takenStep) {
	if namesZnode.MatchString(x.announcement) {
		s.violationf("the step says which znode it writes, and not why:\n%s", x.warnings.screen)
	}
	if why := x.unannounced(); why != "" {
		s.violationf("unannounced: %s\n%s", why, x.warnings.screen)
	}
	s.checkWarnings(x.warnings, &x.stepEffects)
	s.checkElections(x.elections, x.after)
	if !x.writeDisturbed {
		s.checkWritesPane(x.panes, &x.stepEffects)
		s.checkSendsPane(x.panes, &x.stepEffects)
	}
	s.checkFailures(x.graphsAfter)
	s.checkLitEdges(x)
}

// znodesBeforeReports returns the znodes after the step that began at a record, without the ISR reports that it has
// passed. Those may come at any time after it.
func (s *randomStepper) znodesBeforeReports(from int) znodes.Tree {
	tree := s.lab.Cluster().Store().Znodes()
	newest, err := s.lab.Session().Frame(s.t.Context())
	if err != nil {
		s.t.Fatal(err)
	}
	for n := from; n < newest.History.End(); n++ {
		if r := newest.History.Record(n); r.Passed {
			tree, _ = znodes.Of(r.Before)
			break
		}
	}
	return tree
}

// maybeCauseConflict now and then rewrites a state znode that the next step is about to write, so that the controller has to retry.
func (s *randomStepper) maybeCauseConflict(said string) bool {
	call, ok := s.frame.At.(*model.Call)
	if !ok || call.Purpose != "update_state" || strings.Contains(said, "retry") || s.onStep != nil || s.random.IntN(4) > 0 {
		return false
	}
	path := pickOne(s.random, call.Ops).Path
	data, _, _ := s.lab.Cluster().Store().Get(path)
	s.tryCommand(model.WriteZnode{Path: path, Data: data})
	return true
}

// stepEffects is what one key has done.
type stepEffects struct {
	announcement   string
	writeDisturbed bool
	before, after  *znodes.Tree
	sent           []*model.Send
	elections      shownElections
	records        []*model.Record // only if the step may write a znode twice
}

func partitionStateIn(t *znodes.Tree, tp model.TopicPartition) (model.LeaderAndIsr, bool) {
	z := t.Znode(model.TopicPartitionStatePath(tp))
	l, present, err := model.DecodePartitionState(z.Path, z.Data)
	return l.LeaderAndIsr, present && err == nil && !z.Missing
}

// unannounced names an effect that the screen had not said, or that it had said and that has not happened.
func (x *stepEffects) unannounced() (why string) {
	var states []model.TopicPartition
	znodes.Diff(x.before, x.after, func(z model.Znode) {
		ref := model.ParsePath(z.Path)
		switch {
		case ref.Topic == "" && ref.Kind != model.ReassignPartitionsZnode: // the brokers write as well
		case !saysWrite.MatchString(x.announcement):
			why = z.Path + " has changed"
		case z.Missing && ref.Kind == model.TopicZnode && !strings.HasPrefix(x.announcement, "Remove znodes for "+ref.Topic):
			why = z.Path + " is gone"
		case ref.Kind == model.PartitionStateZnode && !z.Missing:
			states = append(states, ref.TopicPartition())
		}
	})
	for _, check := range []string{why, x.unannouncedLeaders(states), x.unannouncedRequests()} {
		if check != "" {
			return check
		}
	}
	return ""
}

func (x *stepEffects) unannouncedLeaders(changed []model.TopicPartition) string {
	lost := false
	for _, tp := range changed {
		was, existed := partitionStateIn(x.before, tp)
		is, _ := partitionStateIn(x.after, tp)
		if is.Leader != model.NoLeader && (!existed || is.Leader != was.Leader) && !strings.HasPrefix(x.announcement, "Elect ") {
			return tp.String() + " has a new leader"
		}
		if is.Leader != was.Leader && saysOnlyISR.MatchString(x.announcement) {
			return tp.String() + " has lost its leader"
		}
		lost = lost || existed && is.Leader != model.NoLeader && !slices.Contains(was.ISR, is.Leader)
	}
	switch warned := strings.Contains(x.announcement, "NO WAY BACK"); {
	case lost && !warned:
		return "an election was unclean"
	case x.writeDisturbed:
		return ""
	case warned && !lost && strings.HasPrefix(x.announcement, "Elect "):
		return "no election was unclean"
	}
	if m := electedMany.FindStringSubmatch(x.announcement); m != nil && m[1] != itoa(len(changed)) {
		return fmt.Sprint("the states of ", changed, " have changed")
	}
	m := electedBroker.FindStringSubmatch(x.announcement)
	if m == nil {
		return ""
	}
	tp, _ := model.ParseTopicPartition(m[2])
	was, _ := partitionStateIn(x.before, tp)
	is, _ := partitionStateIn(x.after, tp)
	got := []string{itoa(is.Leader), tp.String(), itoa(was.LeaderEpoch), itoa(is.LeaderEpoch), model.JoinIDs(is.ISR)}
	if !slices.Equal(got, m[1:]) || len(changed) != 1 {
		return fmt.Sprint("it has written ", got, " of ", changed)
	}
	return ""
}

func (x *stepEffects) unannouncedRequests() string {
	var told []int32
	for _, send := range x.sent {
		stop, stops := send.Request.(*model.StopReplicaRequest)
		deletes := stops && slices.ContainsFunc(stop.Entries, func(e model.StopReplicaEntry) bool { return e.Delete })
		switch {
		case !saysRequests.MatchString(x.announcement), deletes && !strings.HasPrefix(x.announcement, "Ask "):
			return send.String()
		}
		told = append(told, send.Broker)
	}
	slices.Sort(told)
	told = slices.Compact(told)
	m := toldBrokers.FindStringSubmatch(x.announcement)
	if m == nil || x.writeDisturbed {
		return ""
	}
	var named []int32
	for _, id := range digitsRegexp.FindAllString(m[1], -1) {
		n, _ := strconv.Atoi(id)
		named = append(named, int32(n))
	}
	if !slices.Equal(named, told) {
		return fmt.Sprint("requests went to ", told)
	}
	return ""
}
