package ui

import (
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"kstate/model"
)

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
