package audit

import (
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
)

func TestAnISRThatWaitsForABusyControllerIsNoBrokenLink(t *testing.T) {
	for _, busy := range []bool{true, false} {
		c := healthy()
		c.lead("u", 2, 1, "2,1")
		answered := &state.BrokerAnswer{Epoch: 1, Contact: state.Answered}
		c.Brokers = state.BrokerAnswers{ControllerEpoch: 1, Brokers: map[int32]*state.BrokerAnswer{1: answered, 2: answered, 3: answered}}
		c.Brokers.Symptoms.StalledFollowers = []state.StalledFollower{{Observed: state.Observed{Topic: "u"}, Follower: 3, Kind: state.CaughtUp}}
		if busy {
			c.addThirdReplica()
		}
		if list := auditOf(t, c.aged(0)).Check(); (rules.First(list, rules.ISRNotExpanding) == nil) != busy {
			t.Errorf("busy: %v: %+v", busy, list)
		}
	}
}
