package audit

import (
	"strings"
	"testing"
	"time"

	"kstate/internal/diagnose/rules"
	"kstate/model"
)

func TestEveryAnswerAboutAStuckControllerSaysToMoveIt(t *testing.T) {
	for name, request := range oldPendingWork {
		c := healthy()
		request(c)
		stuck := judged(t, c.aged(2*time.Minute))
		e, err := stuck.Explain(model.Subject{Kind: model.ControllerSubject})
		if err != nil || len(e.Causes[0].Fix) == 0 || e.Causes[0].Fix[0].Kind != rules.MoveController {
			t.Errorf("%s: why controller: %+v, %v", name, e, err)
		}
		o, err := stuck.IfDown(t.Context(), 3)
		want := "kstate controller move"
		if name == "new topic" { // the move loses records if it replaces an earlier one
			want = "kstate why controller"
		}
		if err != nil || !strings.Contains(o.Reason, want) {
			t.Errorf("%s: stopping a broker: %+v, %v", name, o, err)
		}
	}
}

func TestAThrottledMoveIsAwaitedFirst(t *testing.T) {
	c := healthy()
	oldDamage[rules.ReassignmentThrottled](c)
	for _, age := range []time.Duration{time.Second, time.Hour} {
		advice := rules.First(judged(t, c.aged(age)).Findings, rules.ReassignmentThrottled).Advice
		if len(advice) == 0 || advice[0].Kind != rules.AwaitMove {
			t.Errorf("after %v: %+v", age, advice)
		}
	}
}
