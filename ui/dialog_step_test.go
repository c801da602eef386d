package ui

import (
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"charm.land/bubbles/v2/key"

	"kstate/engine"
	"kstate/internal/testkit/rounds"
	"kstate/model"
)

// notStepped has the reason for each change whose question does not offer s.
var notStepped = map[string]string{
	"model.ResetLab":          "it replaces the lab and its controller",
	"model.DropStep":          "it ends the work that is being stepped",
	"model.StopBatches":       "it ends work",
	"model.InjectFault":       "it only prepares what a later step meets",
	"model.ClearFault":        "it only prepares what a later step meets",
	"model.TakeOver":          "a cluster has no working controller until the takeover is complete",
	"model.MoveController":    "the work is another controller's",
	"model.RestartController": "the controller that could be paused ends",
	"model.RivalTakesOver":    "the work is another controller's",
}

// formAnswers fill in each form that asks for more than a broker. A new form fails the test until it has an entry.
var formAnswers = map[string][]string{
	"Create a topic": {"'fresh"}, "Delete a topic": {"'orders"}, "Add partitions": {"'orders", "tab", "'9"},
	"Reassign a partition": {"'orders-0", "tab", "'2,1"}, "Change a config": {"'retention.ms", "tab", "'5"},
	"Write a znode": {"'/note"}, "Delete a znode": {"'/note"},
	"Breakpoint": nil, "Run until": nil, "Go to a time": nil, // they change no cluster
}

// questionCrawler visits every dialog that keys lead to.
type questionCrawler struct {
	t     *testing.T
	frame *model.Frame
	risk  model.Risk // of each plan
	found map[string]bool
}

// play presses keys on a new screen, and answers its requests for plans and previews.
func (c *questionCrawler) play(keys []string) *screen {
	s := newScreen(c.frame, 100, 30)
	for _, k := range keys {
		s.pressKeys(k)
		if preview, ok := s.lastCommand().(model.PreviewElection); ok {
			f := *s.frame
			f.Preview = engine.PreviewScope(f.View, model.NoIBP, preview, nil, nil)
			s.setFrame(&f)
		}
		if asked := s.lastCommand(); needsPlan(s.dashboard, asked) && s.frame.Plan == nil {
			f := withPlan(s.frame, &model.Plan{Number: 1, What: "change it", Confirm: "name", Risk: c.risk}, nil)
			f.Planned = asked
			s.setFrame(f)
		}
	}
	s.draw()
	return s
}

func then(keys []string, more ...string) []string { return slices.Concat(keys, more) }

func (c *questionCrawler) visit(keys []string) {
	s := c.play(keys)
	switch g := s.dialogs.top().(type) {
	case *tabbed:
		for range g.pages {
			if m, ok := g.pages[g.currentPage].(*menu); ok {
				c.visitMenu(keys, m)
			}
			keys = then(keys, "right")
			s.pressKeys("right")
		}
	case *menu:
		c.visitMenu(keys, g)
	case *form:
		answers, known := formAnswers[g.name]
		if g.kind == oneBrokerForm {
			answers, known = []string{"ctrl+u", "down"}, true
		}
		if !known {
			c.t.Errorf("%v: the form %q has no answers", keys, g.name)
		}
		if answers != nil {
			c.check(then(keys, answers...))
			c.visit(then(keys, then(answers, "enter")...))
		}
	case *planDialog:
		if !g.needsName() {
			c.check(keys)
			return
		}
		named := then(keys, "'name", "enter")
		if after := c.play(named); after.dialogs.top() != nil && after.dialogs.top().(*planDialog).stage != planConfirmed {
			checkContains(c.t, "before the name", s.text(), "s step")
			c.check(named)
		} else {
			c.checkReason(keys, g.command, s)
		}
	case nil:
	default:
		c.check(keys)
	}
}

func (c *questionCrawler) visitMenu(keys []string, m *menu) {
	type choice struct {
		keys   []string
		closes bool
	}
	var choices []choice
	for _, item := range m.items {
		if item.isHeading || m.readOnly {
			continue
		}
		choices = append(choices, choice{keys, item.onChoose.close > 0})
		keys = then(keys, "down")
	}
	for _, choice := range rounds.Sample(choices, 5) {
		c.check(choice.keys)
		if choice.closes {
			c.visit(then(choice.keys, "enter"))
		}
	}
}

// check presses y and s in the dialog that keys lead to. If y changes the cluster, s must step the same change.
func (c *questionCrawler) check(keys []string) {
	s := c.play(keys)
	offers := func(name string) bool {
		return slices.ContainsFunc(s.dialogs.top().keys(s.dashboard), func(k key.Help) bool { return k.Key == name })
	}
	if !offers("y") && !offers("s") {
		return
	}
	yes := c.play(then(keys, "y"))
	change := yes.lastCommand()
	if _, consents := change.(model.Consent); consents {
		change = yes.frame.Planned
	} else if len(yes.commands) == len(s.commands) || describeChange(change) == nil || needsPlan(yes.dashboard, change) {
		return // the question comes later, or there is none
	}
	if !offers("s") {
		c.checkReason(keys, change, s)
		return
	}
	c.found[fmt.Sprintf("%T", change)] = true
	stepped := c.play(then(keys, "s"))
	sent := stepped.commands[len(s.commands):]
	_, confirmsPlan := yes.lastCommand().(model.Consent)
	if len(sent) != 2 || sent[0] != model.Command(model.Pause{ForPlan: confirmsPlan}) || !stepped.showsSteps() || stepped.dialogs.len() > 0 {
		c.t.Errorf("%v: s gives %#v, and shows\n%s", keys, sent, stepped.text())
	}
	if c.frame.Mode == model.ControlMode {
		text := strings.Join(strings.Fields(strings.ReplaceAll(s.text(), "│", "")), " ")
		checkContains(c.t, fmt.Sprint(keys), text, "(20 s at most without a keypress)")
	}
}

func (c *questionCrawler) checkReason(keys []string, change model.Command, s *screen) {
	kind := fmt.Sprintf("%T", change)
	switch {
	case notStepped[kind] != "":
	case c.frame.Mode == model.AdminMode && strings.Contains(s.text(), "for a copy, or use kstate control"):
		c.found[kind] = true
	default:
		c.t.Errorf("%v: %s has neither s nor a reason:\n%s", keys, kind, s.text())
	}
}

// Every question that starts work for kstate's own controller offers s. Where kstate is not the controller, it says how
// to step.
func TestEveryQuestionOffersAStep(t *testing.T) {
	t.Parallel()
	stage := newSimCluster()
	defer stage.engine.Close()
	stage.killBroker(1).runUntilIdle()
	stage.startBroker(1).runUntilIdle()
	stage.expandISRs().runUntilIdle()
	trouble := stage.killBroker(3).frameWhenIdle()
	planned := []string{"model.DeleteTopic", "model.CreateTopic", "model.AddPartitions", "model.Reassign", "model.RunElection"}
	for mode, wanted := range map[model.Mode][]string{
		model.LabMode:     then(planned, "model.KillBroker", "model.ShutDownBroker", "model.StartBroker", "model.CutBroker", "model.ChangeSetting"),
		model.ControlMode: planned,
		model.AdminMode:   planned,
	} {
		f := *trouble
		f.Mode = mode
		f.PauseLimit = 20_000
		c := questionCrawler{t: t, frame: &f, found: map[string]bool{}}
		risks := []model.Risk{model.NoDataLoss}
		if mode.Plans() {
			risks = append(risks, model.MayLoseData)
		}
		for _, c.risk = range risks {
			for _, b := range newDashboard(nil, nil, nil).commonKeys {
				c.visit([]string{b.Keys()[0]})
			}
			c.visit([]string{":", "'kill broker 1", "enter"})
		}
		for _, kind := range wanted {
			if !c.found[kind] {
				t.Errorf("%s mode: no question about %s was found", mode, kind)
			}
		}
	}
}

// s and y may be letters of the name, so neither acts before enter. Nothing is paused until the operator has chosen.
func TestTheChoiceFollowsTheName(t *testing.T) {
	f := labFrame()
	f.Mode = model.ControlMode
	f.PauseLimit = 20_000
	s := newScreen(f, 120, 24).pressKeys("D", "'orders", "enter")
	s.setFrame(withPlan(f, samplePlan(1), nil))
	s.pressKeys("'orderss", "backspace", "y", "backspace", "enter", "enter")
	checkContains(t, "after the name", s.text(), "s step  y delete", "(20 s at most without a keypress) or you", "quit, the deletion will be abandoned", "only if you keep stepping, or press space and", "ctrl+y")
	if len(s.commands) != 1 {
		t.Fatalf("before the choice: %#v", s.commands)
	}
	want := []model.Command{model.Pause{ForPlan: true}, model.Consent{Number: 1, Typed: "orders"}}
	if got := s.pressKeys("s").commands[1:]; !slices.Equal(got, want) {
		t.Errorf("s gives %#v", got)
	}
}

func TestSIsNotTypedAhead(t *testing.T) {
	f, plan := labFrame(), samplePlan(1)
	f.Mode = model.ControlMode
	plan.Risk = model.NoDataLoss
	s := newScreen(f, 80, 24).pressKeys("C", "'fresh", "enter", "s")
	s.setFrame(withPlan(f, plan, nil))
	s.press(keyPress("s"))
	if len(s.commands) != 1 {
		t.Errorf("commands %#v", s.commands)
	}
	checkContains(t, "too early", s.text(), "s was pressed before the plan")
}

// Each kind of work stops before its first effect, without the operator having paused.
func TestSStopsBeforeTheFirstEffect(t *testing.T) {
	for keys, next := range map[string]string{
		"D|'orders|enter|s":              "Take 3 partitions offline",
		"C|'fresh|enter|s":               "Create fresh-0",
		"R|'orders-0|tab|'2,3,4|enter|s": "Add broker 4 to orders-0",
		"K|'1|s":                         "Take orders-0 offline",
		"d|'1|s":                         "Elect broker 2 for orders-0",
		"S|enter|s":                      "Tell 4 brokers",
	} {
		t.Run(keys, func(t *testing.T) {
			t.Parallel()
			o, _ := startScenario(t, "step", "brokers 4\ntopic orders assignment 1,2,3;2,3,1;3,1,2\nstart:\n wait idle\n")
			o.play("idle|" + keys + "|~Next ═  " + next + ".*\n PAUSED")
			if v := o.frame.View; v.TopicCount < 1 || v.PartitionCounts[model.OnlinePartition] != 3 || v.ReplicaCounts[model.OnlineReplica] != 9 {
				t.Errorf("something has changed already:\n%s", o.text())
			}
		})
	}
}

// After one change was stepped to its end, y in the next question must not seem to do nothing.
func TestYRunsAfterASteppedChange(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "two", "brokers 3\ntopic orders 1x1\ntopic other 1x1\nstart:\n wait idle\n")
	o.play("idle|D|'orders|enter|s|" + strings.Repeat("right|", 12) + "~orders was deleted.*PAUSED")
	o.waitFor("that no step is left", func() bool { return o.frame.At == nil && len(o.steps.queued) == 0 })
	o.play("D|'other|enter|y|~other was deleted.*RUNNING")
}

// workingCommands has one command of each type that gives the lab's controller work.
var workingCommands = []model.Command{
	model.CreateTopic{}, model.AddPartitions{}, model.DeleteTopic{}, model.Reassign{}, model.RunElection{}, model.MoveLeaders{},
	model.StartBroker{}, model.KillBroker{}, model.ShutDownBroker{}, model.RestartBroker{}, model.ExpireSession{},
	model.CutBroker{}, model.HealBroker{}, model.SetBehavior{}, model.FailLogDir{}, model.RepairLogDirs{}, model.FillDisk{},
	model.WriteZnode{}, model.ChangeSetting{}, model.ForceMove{}, model.Produce{}, model.ReleaseAnswers{},
	model.MoveController{}, model.RestartController{}, model.RivalTakesOver{}, model.RivalLeaves{},
	model.Sequence{Commands: []model.Command{model.ClearFault{}, model.MoveLeaders{}}},
}

// commandsWithoutWork are the other types: they look, step, prepare or end work, or exist only on real clusters.
var commandsWithoutWork = strings.Fields(`
	Inspect Explain AskBrokers PreviewElection PreviewLeaders PreviewStep PreviewDrop Travel LookAt Rehearse
	Pause Continue KeepPaused StepBy RunUntil ChangePace SetPace SetBreakpoint
	InjectFault ClearFault ResetLab DropStep StopBatches
	Consent Withdraw TakeOver CancelDeletion`)

// commandTypes returns the names of all types that implement model.Command.
func commandTypes(t *testing.T) (names []string) {
	files, _ := filepath.Glob("../model/*.go")
	for _, file := range files {
		source, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range regexp.MustCompile(`(?m)^func \((\w+)\) command\(\)`).FindAllSubmatch(source, -1) {
			names = append(names, string(m[1]))
		}
	}
	return names
}

func TestYResumesOnlyAnIdleLabAfterStepping(t *testing.T) {
	listed := slices.Clone(commandsWithoutWork)
	for _, c := range workingCommands {
		listed = append(listed, reflect.TypeOf(c).Name())
		for name, pause := range map[string]struct {
			mode    model.Mode
			held    model.Step
			resumes bool
		}{
			"an idle lab":  {model.LabMode, nil, true},
			"a held step":  {model.LabMode, &model.MovePartition{}, false},
			"control mode": {model.ControlMode, nil, false},
		} {
			s := newScreen(labFrame(), 80, 24).pressKeys("2", "D", "s")
			f := *s.frame
			f.Mode, f.Run, f.At = pause.mode, model.Paused, pause.held
			s.setFrame(&f)
			s.dialogs.push(&question{onYes: outcome{close: 1, command: c, confirmed: true}})
			before := len(s.commands)
			sent := s.pressKeys("y").commands[before:]
			resumes := slices.ContainsFunc(sent, func(c model.Command) bool {
				_, continues := c.(model.Continue)
				return continues
			})
			if resumes != pause.resumes || !reflect.DeepEqual(s.lastCommand(), c) {
				t.Errorf("%T in %s: y sends %#v", c, name, sent)
			}
		}
	}
	if all := commandTypes(t); !slices.Equal(slices.Sorted(slices.Values(all)), slices.Sorted(slices.Values(listed))) {
		t.Errorf("the commands are %v, but this test has %v", all, listed)
	}
}

func TestYMovesLeadersAfterASteppedChange(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "skew", "brokers 2\ntopic orders assignment 1,2;1,2\ntopic other 1x1\nstart:\n wait idle\n")
	o.play("idle|D|'other|enter|s|" + strings.Repeat("right|", 12) + "~other was deleted.*PAUSED")
	o.waitFor("that no step is left", func() bool { return o.frame.At == nil && len(o.steps.queued) == 0 })
	o.play("V|6|~1 leader will change|y|~RUNNING.*changed as planned")
}
