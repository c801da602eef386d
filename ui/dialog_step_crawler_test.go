package ui

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"charm.land/bubbles/v2/key"

	"kstate/internal/testkit/rounds"
	"kstate/model"
)

// Wherever y confirms a change that gives kstate's own controller work, s must offer to step through that
// work. In admin mode, where kstate is not the controller, the dialog must instead say how to step.
//
// To find such questions, a crawler presses each common key, and then follows the menus and forms that
// open. It identifies a dialog by the keys that lead to it, and replays them on a new screen for each try.

func TestEveryQuestionOffersToStep(t *testing.T) {
	t.Parallel()

	// Broker 1 is back in sync and broker 3 is down, so that there is something to elect and to fix.
	cluster := newSimCluster()
	defer cluster.engine.Close()
	cluster.killBroker(1).runUntilIdle()
	cluster.startBroker(1).runUntilIdle()
	cluster.expandISRs().runUntilIdle()
	outage := cluster.killBroker(3).frameWhenIdle()

	adminChanges := []model.Command{
		model.DeleteTopic{}, model.CreateTopic{}, model.AddPartitions{}, model.Reassign{}, model.RunElection{},
	}
	labChanges := []model.Command{
		model.KillBroker{}, model.ShutDownBroker{}, model.StartBroker{}, model.CutBroker{}, model.ChangeSetting{},
	}
	bothRisks := []model.Risk{model.NoDataLoss, model.MayLoseData}
	tests := []struct {
		mode      model.Mode
		planRisks []model.Risk
		wantFound []model.Command // the crawler must at least find questions about these
	}{
		{model.LabMode, []model.Risk{model.NoDataLoss}, slices.Concat(adminChanges, labChanges)},
		{model.ControlMode, bothRisks, adminChanges},
		{model.AdminMode, bothRisks, adminChanges},
	}
	for _, tt := range tests {
		t.Run(string(tt.mode), func(t *testing.T) {
			f := *outage
			f.Mode = tt.mode
			f.PauseLimit = 20_000
			c := questionCrawler{t: t, frame: &f, found: map[string]bool{}}

			for _, risk := range tt.planRisks {
				c.planRisk = risk
				for _, b := range newDashboard(nil, nil, nil).commonKeys {
					c.visit(keyTrail{b.Keys()[0]})
				}
				c.visit(keyTrail{":", typing("kill broker 1"), "enter"})
			}

			for _, change := range tt.wantFound {
				if !c.found[commandTypeName(change)] {
					t.Errorf("found no question about %T, want one", change)
				}
			}
		})
	}
}

// reasonsNotToStep has the reason for each type of command whose question does not offer s.
var reasonsNotToStep = map[string]string{
	"ResetLab":          "it replaces the lab and its controller",
	"DropStep":          "it ends the work that is being stepped",
	"StopBatches":       "it ends work",
	"InjectFault":       "it only affects a later step",
	"ClearFault":        "it only affects a later step",
	"TakeOver":          "a cluster has no working controller until the takeover is complete",
	"MoveController":    "the work is another controller's",
	"RestartController": "it ends the controller that could be paused",
	"RivalTakesOver":    "the work is another controller's",
}

// keysToFillForm has the input for each form that asks for more than a broker, by the form's name.
// A new form fails the test until it has an entry.
var keysToFillForm = map[string]keystrokes{
	"Create a topic":       {typing("fresh")},
	"Delete a topic":       {typing("orders")},
	"Add partitions":       {typing("orders"), "tab", typing("9")},
	"Reassign a partition": {typing("orders-0"), "tab", typing("2,1")},
	"Change a config":      {typing("retention.ms"), "tab", typing("5")},
	"Write a znode":        {typing("/note")},
	"Delete a znode":       {typing("/note")},

	// These forms don't change the cluster.
	"Breakpoint":   nil,
	"Run until":    nil,
	"Go to a time": nil,
}

// A keyTrail is the keys that lead from a new screen to a dialog.
type keyTrail keystrokes

// then returns a longer trail, without changing k.
func (k keyTrail) then(more ...any) keyTrail { return slices.Concat(k, more) }

type questionCrawler struct {
	t        *testing.T
	frame    *model.Frame
	planRisk model.Risk      // of each plan that the crawler supplies
	found    map[string]bool // the types of command whose question offers s, or says how to step
}

// replay presses the keys on a new screen, and answers its requests for election previews and plans.
func (c *questionCrawler) replay(keys keyTrail) *screen {
	s := newScreen(c.frame, 100, 30)
	for _, k := range keys {
		s.perform(k)

		if _, wantsPreview := s.lastCommand().(model.PreviewElection); wantsPreview {
			s.answerElectionPreview()
		}
		if request := s.lastCommand(); needsPlan(s.dashboard, request) && s.frame.Plan == nil {
			f := withPlan(s.frame, &model.Plan{Number: 1, What: "change it", Confirm: "name", Risk: c.planRisk}, nil)
			f.Planned = request
			s.setFrame(f)
		}
	}
	s.draw()
	return s
}

// visit checks the dialog to which keys lead, if any, and the dialogs that follow it.
func (c *questionCrawler) visit(keys keyTrail) {
	s := c.replay(keys)
	switch dialog := s.dialogs.top().(type) {
	case nil:
		return
	case *tabbed:
		for range dialog.pages {
			if page, ok := dialog.pages[dialog.currentPage].(*menu); ok {
				c.visitMenu(keys, page)
			}
			keys = keys.then("right")
			s.pressKeys("right")
		}
	case *menu:
		c.visitMenu(keys, dialog)
	case *form:
		c.visitForm(keys, dialog)
	case *planDialog:
		c.visitPlan(keys, dialog, s)
	default:
		c.checkQuestion(keys)
	}
}

// visitMenu tries every fifth row of a menu, or each row in a thorough run.
func (c *questionCrawler) visitMenu(keys keyTrail, m *menu) {
	if m.readOnly {
		return
	}

	type row struct {
		keys       keyTrail
		closesMenu bool
	}
	var rows []row
	for _, item := range m.items {
		if !item.isHeading {
			rows = append(rows, row{keys: keys, closesMenu: item.onChoose.close > 0})
			keys = keys.then("down")
		}
	}

	for _, r := range rounds.Sample(rows, 5) {
		c.checkQuestion(r.keys)
		if r.closesMenu {
			c.visit(r.keys.then("enter"))
		}
	}
}

func (c *questionCrawler) visitForm(keys keyTrail, f *form) {
	input, known := keysToFillForm[f.name]
	if f.kind == oneBrokerForm {
		input = keystrokes{"ctrl+u", "down"} // clear the field, and choose from the list
	} else if !known {
		c.t.Errorf("%v: the form %q has no entry in keysToFillForm", keys, f.name)
	}
	if input == nil {
		return
	}

	filled := keys.then(input...)
	c.checkQuestion(filled)
	c.visit(filled.then("enter"))
}

// visitPlan checks the plan on s. If it needs a typed name, the choice between y and s follows the name.
func (c *questionCrawler) visitPlan(keys keyTrail, plan *planDialog, s *screen) {
	if !plan.needsName() {
		c.checkQuestion(keys)
		return
	}

	named := keys.then(typing("name"), "enter")
	afterName := c.replay(named).dialogs.top()
	if afterName == nil || afterName.(*planDialog).stage == planConfirmed {
		c.checkReasonNotToStep(keys, plan.command, s) // there was no choice
		return
	}
	checkContains(c.t, "before the name", s.text(), "s step")
	c.checkQuestion(named)
}

// checkQuestion presses y and s in the dialog to which keys lead. If y changes the cluster, s must pause
// the controller before the change, and open the Step view.
func (c *questionCrawler) checkQuestion(keys keyTrail) {
	s := c.replay(keys)
	if !dialogOffersKey(s, "y") && !dialogOffersKey(s, "s") {
		return
	}

	// Find out what y changes.
	afterY := c.replay(keys.then("y"))
	change := afterY.lastCommand()
	_, confirmsPlan := change.(model.Consent)
	switch {
	case confirmsPlan:
		change = afterY.frame.Planned
	case len(afterY.commands) == len(s.commands), describeChange(change) == nil:
		return // y changes nothing
	case needsPlan(afterY.dashboard, change):
		return // y only requests a plan, which is the real question
	}

	if !dialogOffersKey(s, "s") {
		c.checkReasonNotToStep(keys, change, s)
		return
	}
	c.found[commandTypeName(change)] = true

	afterS := c.replay(keys.then("s"))
	sent := afterS.commands[len(s.commands):]
	if pause := (model.Pause{ForPlan: confirmsPlan}); len(sent) != 2 || sent[0] != pause {
		c.t.Errorf("%v: s sent %#v, want %#v and the change", keys, sent, pause)
	}
	if !afterS.showsSteps() || afterS.dialogs.len() > 0 {
		c.t.Errorf("%v: want only the Step view after s, got:\n%s", keys, afterS.text())
	}

	// A real cluster can't stay paused for long, and the question must say so.
	if c.frame.Mode == model.ControlMode {
		checkContains(c.t, fmt.Sprint(keys), unwrapDialogText(s.text()), "(20 s at most without a keypress)")
	}
}

// checkReasonNotToStep checks that the question on s has a reason not to offer stepping through change.
func (c *questionCrawler) checkReasonNotToStep(keys keyTrail, change model.Command, s *screen) {
	name := commandTypeName(change)
	if reasonsNotToStep[name] != "" {
		return
	}
	if c.frame.Mode == model.AdminMode && strings.Contains(s.text(), "for a copy, or use kstate control") {
		c.found[name] = true
		return
	}
	c.t.Errorf("%v: the question about %s offers no s, and has no entry in reasonsNotToStep:\n%s", keys, name, s.text())
}

// dialogOffersKey reports whether the top dialog's legend has the key.
func dialogOffersKey(s *screen, name string) bool {
	return slices.ContainsFunc(s.dialogs.top().keys(s.dashboard), func(k key.Help) bool { return k.Key == name })
}

// commandTypeName returns a name such as "DeleteTopic".
func commandTypeName(c model.Command) string {
	return strings.TrimPrefix(fmt.Sprintf("%T", c), "model.")
}
