package audit

import (
	"strings"
	"testing"
	"time"

	"kstate/internal/diagnose/rules"
	"kstate/model"
)

const examinesLeader = "examine the leader, broker 1"

func TestALeaderThatHasLostAllFollowersIsExaminedFirst(t *testing.T) {
	pairs := func(c *cluster) {
		c.spread([]int32{1, 2}, []int32{1, 3})
		c.setStateOfT(0, 1, 1)
		c.setStateOfT(1, 1, 1)
	}
	onlyLeader := func(c *cluster) {
		placedOn("1,2,3", 1, "1")(c)
		c.assign("u", 2, `"0":[1,2,3]`)
		c.lead("u", 1, 1, "1")
	}
	for name, change := range map[string]func(*cluster){"one partition": placedOn("1,2,3", 1, "1"), "one follower each": pairs, "the only leader": onlyLeader} {
		c := healthy()
		change(c)
		for _, why := range []string{"", "topic t", "partition t-0"} {
			text := spoken(t, auditOf(t, c.Snapshot), why)
			before, _, found := strings.Cut(text, examinesLeader)
			if !found || strings.Contains(before, "wait for") || strings.Contains(before, "restart") {
				t.Errorf("%s, %q:\n%s", name, why, text)
			}
		}
		if name != "the only leader" { // a paste does not show that those followers are up
			says(t, spoken(t, auditOf(t, pasteOf(c.Snapshot)), ""), examinesLeader)
		}
	}
}

func TestALeaderIsNotBlamedForOneFollower(t *testing.T) {
	behindBoth := func(c *cluster) {
		c.spread([]int32{1, 2}, []int32{1, 3})
		c.setStateOfT(0, 1, 1)
		c.setStateOfT(1, 1, 1)
		c.lead("u", 2, 1, "2,1")
	}
	checkSpoken(t, []spokenCase{
		{"another keeps up", placedOn("1,2,3", 1, "1,2"), "", []string{"wait for broker 3"}, []string{examinesLeader}},
		{"the only follower", placedOn("1,2", 1, "1"), "", []string{"wait for broker 2"}, []string{examinesLeader}},
		{"the other is down", placedOn("1,2,9", 1, "1"), "", []string{"start broker 9"}, []string{examinesLeader}},
		{"it is behind two leaders", behindBoth, "", nil, []string{examinesLeader}},
	})
}

func TestFollowersThatFlapTogetherNameTheirLeader(t *testing.T) {
	for isr, want := range map[string][]string{
		"1":   {"the leader, broker 1, keeps dropping broker 2", "It is also dropping broker 3", examinesLeader},
		"1,3": {"broker 2 keeps dropping out of the ISR of t-0, led by broker 1", "check broker 2's disks"},
	} {
		var m Monitor
		c := healthy()
		for round := range int64(8) {
			c.Snapshot = c.Fork()
			c.lead("t", 1, 1, []string{"1,2,3", isr}[round%2])
			c.Znodes.Edit(model.TopicPartitionStatePath(model.TP("t", 0))).Mzxid = 10 + round
			concernAt(&m, c, time.Duration(round)*20*time.Second, rules.ReplicaFlapping)
		}
		e, err := m.Explain(model.Subject{Kind: model.BrokerSubject, Broker: 2}, true)
		if err != nil {
			t.Fatal(err)
		}
		f := rules.First(e.Problems, rules.ReplicaFlapping)
		if f == nil {
			t.Fatalf("ISR %s: %s", isr, e.Answer)
		}
		says(t, f.Text+"\n"+f.Advice[0].Do, want...)
	}
}
