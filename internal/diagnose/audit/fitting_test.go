package audit

import (
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
)

func TestNoUncleanElectionWhileAReplicaInSyncIsUp(t *testing.T) {
	leaderGone := func(c *cluster) {
		c.assign("t", 1, `"0":[3,1,2]`)
		c.lead("t", 3, 1, "3,1,2")
		c.Znodes.Remove(model.BrokerIDPath(3))
	}
	for _, why := range []string{"", "broker 3", "partition t-0", "topic t"} {
		checkSpoken(t, []spokenCase{{name: "why " + why, change: leaderGone, why: why, says: []string{"t-0"}, never: []string{"unclean election", "--strategy unclean", "records will be lost"}}})
	}
}

// lookAt lets a monitor look at a cluster and a frame, and try what helps.
func lookAt(c *cluster, f *model.Frame) *model.Attention {
	var m Monitor
	m.Check(c.Snapshot, f)
	return m.Try()
}

func TestAFindingWithoutAFixHasTheAdviceOfItsExplanation(t *testing.T) {
	c := healthy()
	c.ask(3).Contact = state.Silent
	if a := lookAt(c, &model.Frame{Mode: model.ObserveMode}); len(a.Concerns[0].Fix) != 1 || !strings.Contains(a.Concerns[0].Fix[0].Do, "GC pause") {
		t.Errorf("got:\n%s", concernsText(a.Concerns))
	}
	f := ownFrame(1, 1)
	f.Brokers = []model.BrokerStatus{{ID: 3, BrokenBy: []model.Command{model.SetBehavior{Broker: 3, Behavior: model.Frozen}}}}
	if x := lookAt(c, f).Concerns[0]; x.Severity != model.SeverityError || x.Fix[0].Do != "unfreeze broker 3" {
		t.Errorf("in a lab: %+v", x)
	}
}

func TestTheAddressOfAKilledBrokerIsNotBlamed(t *testing.T) {
	c := healthy()
	c.ask(1)
	c.ask(3).Contact = state.Unreachable
	f := ownFrame(1, 1)
	f.Brokers = []model.BrokerStatus{{ID: 3, State: model.BrokerKilled}}
	a := lookAt(c, f)
	if text := concernsText(a.Concerns); !strings.Contains(text, "was killed") || strings.Contains(text, "advertise") || a.Concerns[0].Fix[0].Do != "start broker 3" {
		t.Errorf("got:\n%s", text)
	}
}

func TestAnAnswerNamesTheControllerOnce(t *testing.T) {
	f := ownFrame(1, 1)
	f.Run, f.QueueLen = model.Paused, 1
	var m Monitor
	m.Check(healthy().Snapshot, f)
	if e, err := m.Explain(model.Subject{Kind: model.ControllerSubject}, false); err != nil || !strings.Contains(e.Answer, "is the controller, but it is paused") {
		t.Errorf("%+v, %v", e, err)
	}
}
