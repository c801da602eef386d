package audit

import (
	"testing"
	"time"

	"kstate/internal/diagnose/rules"
)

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
