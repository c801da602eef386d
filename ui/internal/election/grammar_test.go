package election

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"kstate/internal/testkit/sample"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/confirm"
	"kstate/ui/internal/dialog"
	"kstate/ui/internal/dialogtest"
)

// These tests hold that a key means the same in every tab of the election dialog. They run for each tab,
// in each mode, on two clusters. In both, every tab that can act has something to do.

// A tabAction says what y and s lead to in a tab, in the lab.
type tabAction uint8

const (
	doesNothing tabAction = iota
	runsHarmlessChange
	stopsBroker
	losesRecords
)

// A grammarCase is one tab of the dialog.
type grammarCase struct {
	mode      frame.Mode
	hasOutage bool
	tab       string
	action    tabAction
}

// forEachElectionTab runs test in a synctest bubble for each grammarCase.
func forEachElectionTab(t *testing.T, test func(*testing.T, grammarCase)) {
	// Each tab's action without and with the outage.
	actions := [][2]tabAction{
		preferredMethod:          {runsHarmlessChange, runsHarmlessChange},
		offlineMethod:            {stopsBroker, doesNothing},
		uncleanMethod:            {doesNothing, losesRecords},
		reassignMethod:           {runsHarmlessChange, runsHarmlessChange},
		controlledShutdownMethod: {stopsBroker, stopsBroker},
		balanceMethod:            {runsHarmlessChange, runsHarmlessChange},
		drainMethod:              {runsHarmlessChange, runsHarmlessChange},
		restoreMethod:            {runsHarmlessChange, runsHarmlessChange},
		namedLeaderMethod:        {runsHarmlessChange, losesRecords},
	}

	for _, mode := range []frame.Mode{frame.LabMode, frame.ControlMode, frame.AdminMode, frame.ObserveMode} {
		for method := range methods {
			for i, cluster := range []string{"healthy", "outage"} {
				c := grammarCase{mode: mode, hasOutage: i == 1, tab: tabKeyOf(method), action: actions[method][i]}
				t.Run(fmt.Sprintf("%s/%s/%s", mode, cluster, c.tab), func(t *testing.T) {
					synctest.Test(t, func(t *testing.T) { test(t, c) })
				})
			}
		}
	}
}

// frame returns a cluster in which broker 1 leads too much. During the outage, two partitions have a
// replica on broker 1 that is out of sync, and no other that is up.
func (c grammarCase) frame() *frame.Frame {
	const leaderEpoch, deadBroker = 1, 9
	cluster := sample.Cluster()

	// Broker 1 has taken over the partitions of this topic, which kstate has reordered.
	saved := &command.SavedOrder{What: "drain broker 3"}
	sample.AddTopic(cluster, "taken", slices.Repeat([][]int32{{2, 1, 3}}, 6)...)
	for n := range int32(6) {
		tp := model.TP("taken", n)
		cluster.PutLeadership(tp, sample.Leadership(1, leaderEpoch, 1, 2, 3))
		original := command.SavedPartition{TopicPartition: tp,
			Replicas: []int32{3, 2, 1}, Reordered: [][]int32{{2, 1, 3}}}
		saved.Partitions = append(saved.Partitions, original)
	}

	if c.hasOutage {
		sample.AddTopic(cluster, "stuck", []int32{deadBroker, 1}, []int32{deadBroker, 1})
		for n := range int32(2) {
			tp := model.TP("stuck", n)
			cluster.PutLeadership(tp, sample.Leadership(model.NoLeader, leaderEpoch, deadBroker))
			cluster.PutPartitionState(tp, model.OfflinePartition)
		}
	}

	f := sample.FrameOf(cluster)
	f.Mode = c.mode
	f.ReadOnly = c.mode == frame.ObserveMode
	f.Connection.Connected = true
	f.SavedOrder = saved
	return f
}

// open returns a screen that shows the tab with its preview.
func (c grammarCase) open() *dialogtest.Screen {
	s := open(c.frame()).Resize(160, 50).Press(c.tab)
	s.AnswerPreview()
	return s
}

// openReadyToRun is like open, but also types the target of a reassignment, and delivers any plan.
func (c grammarCase) openReadyToRun() *dialogtest.Screen {
	s := c.open()
	if c.tab == reassignTab {
		s.Press("tab").Type("3,1")
		s.AnswerPreview()
	}
	c.answerAnyPlan(s)
	return s
}

// answerAnyPlan delivers a plan if the last command has requested one.
func (c grammarCase) answerAnyPlan(s *dialogtest.Screen) {
	if !confirm.NeedsPlan(s.Env, s.LastCommand()) || s.Env.Frame.Plan != nil {
		return
	}
	plan := &command.Plan{Number: 1, Confirm: "all", Risk: command.NoDataLoss}
	if c.action == losesRecords {
		plan.Risk = command.MayLoseData
	}
	s.AnswerPlan(plan)
}

// changesSent returns the commands that change the cluster. A request for a plan doesn't.
func changesSent(s *dialogtest.Screen) []command.Command {
	return slices.DeleteFunc(slices.Clone(s.Commands), func(c command.Command) bool {
		_, confirmsPlan := c.(command.Consent)
		return !confirmsPlan && (!dialog.StartsWork(c) || confirm.NeedsPlan(s.Env, c))
	})
}

// highlightedRow returns the position and the text of the highlighted cells. In a tab of the dialog, these are
// the cursor of the focused list, or that of the focused field.
func highlightedRow(s *dialogtest.Screen) (x, y int, text string) {
	screen := s.Draw()
	for y := 0; y < screen.H; y++ {
		for x := screen.W - 1; x >= 0; x-- {
			if cell := screen.At(x, y); cell.Style&canvas.Selected != 0 {
				text = cell.Text + text
			} else if text != "" {
				return x + 1, y, text
			}
		}
		if text != "" {
			return 0, y, text
		}
	}
	return -1, -1, ""
}

func checkTabIsOpen(t *testing.T, s *dialogtest.Screen, tab string) {
	t.Helper()
	dialogtest.CheckDialogsOpen(t, s, 1)
	dialogtest.CheckContains(t, "the tabs", s.Text(), "["+tab+" ")
}

func TestEveryElectionTabOpensOnPreview(t *testing.T) {
	forEachElectionTab(t, func(t *testing.T, c grammarCase) {
		s := c.open()

		checkTabIsOpen(t, s, c.tab)
		dialogtest.CheckContains(t, "the tab", s.Text(), "now → after", "►")
		dialogtest.CheckNothingSent(t, changesSent(s))
	})
}

func TestDigitsAndSideArrowsSwitchElectionTabs(t *testing.T) {
	forEachElectionTab(t, func(t *testing.T, c grammarCase) {
		method, _ := methodForDigit(c.tab)
		count := len(methods)

		checkTabIsOpen(t, c.openReadyToRun().Press("right"), tabKeyOf((method+1)%count))
		checkTabIsOpen(t, c.openReadyToRun().Press("left"), tabKeyOf((method+count-1)%count))
		for other := range methods {
			checkTabIsOpen(t, c.open().Press(tabKeyOf(other)), tabKeyOf(other))
		}
	})
}

// The test takes the focus once around the tab, and presses ↓ and ↑ in each list.
func TestTabMovesElectionFocusAndArrowsMoveInIt(t *testing.T) {
	forEachElectionTab(t, func(t *testing.T, c grammarCase) {
		s := c.open()
		pressAndLocate := func(key string) (position [2]int, text string) {
			s.Press(key)
			s.AnswerPreview()
			position[0], position[1], text = highlightedRow(s)
			return position, text
		}
		startX, startY, _ := highlightedRow(s)
		start := [2]int{startX, startY}
		title, _, _ := strings.Cut(s.Text(), "\n")

		var visited [][2]int
		movedInList := false
		for position := start; !slices.Contains(visited, position); position, _ = pressAndLocate("tab") {
			visited = append(visited, position)

			// A list of one row, or a field, keeps its cursor.
			below, text := pressAndLocate("down")
			if below == [2]int{position[0], position[1] + 1} && strings.Contains(text, "►") {
				movedInList = true
			} else if below != position {
				t.Errorf("↓ took the cursor from %v to %v, want the next row:\n%s", position, below, s.Text())
			}
			if back, _ := pressAndLocate("up"); back != position {
				t.Errorf("↑ took the cursor to %v, want it back at %v:\n%s", back, position, s.Text())
			}
		}

		if !movedInList {
			t.Errorf("↓ moved in no list of:\n%s", s.Text())
		}
		if want := dialogOf(s).focusCount(); len(visited) != want {
			t.Errorf("tab highlighted the places %v, want %d", visited, want)
		}
		dialogtest.CheckContains(t, "the title, which names the scope,", s.Text(), title)
		checkTabIsOpen(t, s, c.tab)
		dialogtest.CheckNothingSent(t, changesSent(s))
	})
}

func TestEnterOpensAndClosesReasonsInEveryElectionTab(t *testing.T) {
	forEachElectionTab(t, func(t *testing.T, c grammarCase) {
		s := c.openReadyToRun()
		sentBefore := len(s.Commands)

		for range dialogOf(s).focusCount() {
			before := s.Text()

			s.Press("enter")
			dialogtest.CheckDialogsOpen(t, s, 2)
			dialogtest.CheckContains(t, "the title after enter", s.Top().Title(), "Why")

			if after := s.Press("enter").Text(); after != before {
				t.Errorf("after a second enter, got\n%s\nwant\n%s", after, before)
			}
			s.Press("tab")
		}
		dialogtest.CheckNothingSent(t, s.Commands[sentBefore:])
	})
}

func TestYRunsAndSStepsInEveryElectionTab(t *testing.T) {
	for _, key := range []string{"y", "s"} {
		t.Run(key, func(t *testing.T) {
			forEachElectionTab(t, func(t *testing.T, c grammarCase) { testAnswerInElectionTab(t, c, key) })
		})
	}
}

func testAnswerInElectionTab(t *testing.T, c grammarCase, key string) {
	s := c.openReadyToRun()
	steps := key == "s"
	isOffered := strings.Contains(s.Legend(), " "+key+" ")
	if want := c.canAct(steps); isOffered != want {
		t.Errorf("got offered=%t in the footer, want %t:\n%s", isOffered, want, s.Text())
	}

	s.Press(key)
	if !c.canAct(steps) {
		checkTabIsOpen(t, s, c.tab)
		dialogtest.CheckNothingSent(t, changesSent(s))
		if text := s.Text(); !strings.Contains(text, "Nothing was done") && !strings.Contains(text, "nothing to do") {
			t.Errorf("want a reason why nothing was done in:\n%s", text)
		}
		return
	}

	if c.needsConfirmation() {
		dialogtest.CheckNothingSent(t, changesSent(s))
		c.confirm(s, key)
	}

	if got := changesSent(s); len(got) != 1 {
		t.Errorf("got the changes %#v, want one:\n%s", got, s.Text())
	}
	if s.Steps != steps {
		t.Errorf("got steps=%t, want %t", s.Steps, steps)
	}
}

// canAct reports whether the mode allows the tab's change to be run, or to be stepped through.
func (c grammarCase) canAct(steps bool) bool {
	switch {
	case c.action == doesNothing, c.mode == frame.ObserveMode:
		return false
	case c.action == stopsBroker:
		return c.mode == frame.LabMode
	}
	return !steps || c.mode != frame.AdminMode
}

// needsConfirmation reports whether the first y or s must change nothing. On a real cluster, that is also
// so for a change that follows a cursor.
func (c grammarCase) needsConfirmation() bool {
	followsCursor := c.tab == reassignTab || c.tab == drainTab || c.tab == namedLeaderTab
	return c.action != runsHarmlessChange || (followsCursor && c.mode.NeedsConfirmation())
}

// confirm answers the question or the plan that key has opened.
func (c grammarCase) confirm(s *dialogtest.Screen, key string) {
	c.answerAnyPlan(s)
	s.Draw()
	dialogtest.LetGoOfKey()
	if c.action == losesRecords && c.mode.NeedsConfirmation() {
		s.Type("all").Press("enter")
	} else {
		s.Press(key)
	}
}
