package audit

import (
	"strings"
	"testing"

	"kstate/internal/cluster/state"
)

// stoppedAtBroker1 leaves t-0 with this ISR, and lets the brokers show that these followers stand still.
func stoppedAtBroker1(kind state.StallKind, isr string, followers ...int32) func(*cluster) {
	return func(c *cluster) {
		c.lead("t", 1, 1, isr)
		seen := c.symptoms()
		for _, id := range followers {
			seen.StalledFollowers = append(seen.StalledFollowers, state.StalledFollower{Observed: observedT0, Follower: id, Kind: kind})
		}
	}
}

func TestWithTheBrokersAskedTheLeaderIsExaminedFirst(t *testing.T) {
	for _, kind := range []state.StallKind{state.FetchesNothing, state.FetchesOthers} {
		c := healthy()
		stoppedAtBroker1(kind, "1", 2, 3)(c)
		for _, why := range []string{"", "topic t", "partition t-0"} {
			text := spoken(t, auditOf(t, c.Snapshot), why)
			before, _, found := strings.Cut(text, "1. "+examinesLeader)
			if !found || strings.Count(before, "Try:") != 1 || strings.Contains(before, "Or:") {
				t.Errorf("%v, %q: the leader is not first:\n%s", kind, why, text)
			}
			if strings.Contains(text, "out of its log directories") {
				t.Errorf("%v, %q: a follower gives up its log:\n%s", kind, why, text)
			}
		}
		checkSpoken(t, []spokenCase{
			{"another keeps up", stoppedAtBroker1(kind, "1,2", 3), "", []string{"broker 3's server.log"}, []string{examinesLeader}},
		})
	}
}
