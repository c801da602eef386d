package audit

import (
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/model"
)

// recreate gives t another znode and another id.
func recreate(c *cluster) {
	c.assign("t", 7, `"0":[1,2,3]`)
	n := c.Znodes.Edit("/brokers/topics/t")
	n.Czxid, n.Ctime = 50, 1_700_000_000_000
}

func recreatedInThePast(c *cluster) {
	recreate(c)
	c.Ended = []state.Incarnation{{Topic: "t", ID: model.Uuid{1, 1}, Czxid: 1}}
}

var oldAndNewID = "was deleted and recreated: its id was " + model.Uuid{1, 1}.String() + ", and is now " + model.Uuid{1, 7}.String()

func TestWhyClaimsNoMoreOfAComebackThanItsSourceShows(t *testing.T) {
	checkSpoken(t, []spokenCase{
		{name: "one moment", change: recreate, why: "topic t", says: []string{"created 2023-11-1"}, never: []string{"deleted and recreated"}},
		{name: "with a past", change: recreatedInThePast, why: "topic t", says: []string{oldAndNewID, "auto.create.topics.enable"}},
	})
}

func TestAMonitorSeesATopicComeBack(t *testing.T) {
	for _, otherConfig := range []bool{false, true} { // for which it starts over
		c := healthy()
		var m Monitor
		look := func() *model.Attention {
			defer func() { c.Snapshot = c.Fork() }() // the monitor keeps the other
			return m.Check(c.Snapshot, &model.Frame{})
		}
		look()
		c.Znodes.Remove("/brokers/topics/t")
		c.Config.DualWrite = otherConfig
		look()
		recreate(c)
		c.lead("t", 1, 1, "1,2,3")
		if a := look(); !strings.Contains(concernsText(a.Concerns), oldAndNewID) {
			t.Errorf("the dashboard shows %s", concernsText(a.Concerns))
		}
		if e, err := m.Explain(model.Subject{Kind: model.TopicSubject, Topic: "t"}, true); err != nil || rules.First(e.Problems, rules.TopicRecreated) == nil {
			t.Errorf("why says %+v, %v", e, err)
		}
	}
}
