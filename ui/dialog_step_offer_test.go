package ui

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"kstate/model/command"
	"kstate/model/frame"
)

// Wherever y confirms a change that gives kstate's own controller work, s must offer to step through that
// work. In admin mode, where kstate is not the controller, the dialog must instead say how to step. The
// crawler in dialog_step_crawler_test.go finds those questions.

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

func TestEveryQuestionOffersToStep(t *testing.T) {
	t.Parallel()

	// Broker 1 is back in sync and broker 3 is down, so that there is something to elect and to fix.
	cluster := newSimCluster()
	defer cluster.engine.Close()
	cluster.killBroker(1).runUntilIdle()
	cluster.startBroker(1).runUntilIdle()
	cluster.expandISRs().runUntilIdle()
	outage := cluster.killBroker(3).frameWhenIdle()

	adminChanges := []command.Command{
		command.DeleteTopic{}, command.CreateTopic{}, command.AddPartitions{},
		command.Reassign{}, command.RunElection{},
	}
	labChanges := []command.Command{
		command.KillBroker{}, command.ShutDownBroker{}, command.StartBroker{},
		command.CutBroker{}, command.ChangeSetting{},
	}
	bothRisks := []command.Risk{command.NoDataLoss, command.MayLoseData}
	tests := []struct {
		mode      frame.Mode
		planRisks []command.Risk
		wantFound []command.Command // the crawler must at least find questions about these
	}{
		{frame.LabMode, []command.Risk{command.NoDataLoss}, slices.Concat(adminChanges, labChanges)},
		{frame.ControlMode, bothRisks, adminChanges},
		{frame.AdminMode, bothRisks, adminChanges},
	}
	for _, tt := range tests {
		t.Run(string(tt.mode), func(t *testing.T) {
			f := *outage
			f.Mode = tt.mode
			f.Pause.Limit = 20_000 // in milliseconds

			steppable := map[string]bool{} // the types of command whose question leads to stepping
			for _, risk := range tt.planRisks {
				crawler := questionCrawler{t: t, frame: &f, planRisk: risk}
				for _, q := range crawler.findQuestions() {
					if crawler.tryToStep(q) {
						steppable[commandTypeName(q.change)] = true
					}
				}
			}

			for _, change := range tt.wantFound {
				if !steppable[commandTypeName(change)] {
					t.Errorf("found no question about %T that offers s or says how to step, want one", change)
				}
			}
		})
	}
}

// tryToStep presses s in a question that offers it, and checks the result. It reports whether the question
// offers s or says how to step. If it does neither, and has no reason, the test fails.
func (c *questionCrawler) tryToStep(q crawledQuestion) (isSteppable bool) {
	if dialogOffersKey(q.screen, "s") {
		afterS := c.replay(q.keys.then("s"))
		checkStatesPauseLimit(c.t, q)
		checkPausedForStepping(c.t, q, afterS)
		return true
	}

	change := commandTypeName(q.change)
	if reasonsNotToStep[change] != "" {
		return false
	}
	if c.frame.Mode == frame.AdminMode && saysHowToStepElsewhere(q.screen) {
		return true
	}
	c.t.Errorf("%v: the question about %s offers no s, and has no entry in reasonsNotToStep:\n%s",
		q.keys, change, q.screen.text())
	return false
}

// saysHowToStepElsewhere looks for "To step through it, press <keys> for a copy, or use kstate control."
func saysHowToStepElsewhere(s *screen) bool {
	return strings.Contains(s.text(), "for a copy, or use kstate control")
}

// checkStatesPauseLimit checks that a question that offers s on a real cluster says how long that may stay paused.
func checkStatesPauseLimit(t *testing.T, q crawledQuestion) {
	t.Helper()
	if q.screen.frame.Mode == frame.ControlMode {
		checkContains(t, fmt.Sprint(q.keys), unwrapDialogText(q.screen.text()), "(20 s at most without a keypress)")
	}
}

// checkPausedForStepping checks that s has paused the controller before the change, and opened the Step view.
func checkPausedForStepping(t *testing.T, q crawledQuestion, afterS *screen) {
	t.Helper()
	sentBeforeS := len(q.screen.commands)
	sentByS := afterS.commands[sentBeforeS:]
	wantPause := command.Pause{ForPlan: q.confirmsPlan} // ForPlan says that a Consent to a plan follows
	if len(sentByS) != 2 || sentByS[0] != wantPause {
		t.Errorf("%v: s sent %#v, want %#v and the change", q.keys, sentByS, wantPause)
	}
	if !afterS.showsSteps() || afterS.dialogs.len() > 0 {
		t.Errorf("%v: want only the Step view after s, got:\n%s", q.keys, afterS.text())
	}
}

// commandTypeName returns a name such as "DeleteTopic".
func commandTypeName(c command.Command) string {
	return strings.TrimPrefix(fmt.Sprintf("%T", c), "command.")
}
