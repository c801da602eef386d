package audit

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/internal/diagnose/whatif"
	"kstate/model"
)

func ifDown(t *testing.T, c *cluster, id int32) (*Outage, error) {
	t.Helper()
	a := auditOf(t, c.Snapshot)
	return (&Result{a, a.Check()}).IfDown(t.Context(), id)
}

func TestWhatKeepsABrokerFromBeingStopped(t *testing.T) {
	const yes, no, unknown = "yes", "no", "unknown"
	var (
		noSettings  = func(c *cluster) { c.Config.Settings = nil }
		hiddenState = refuse(model.TopicPartitionStatePath(model.TP("t", 0)))
		lostID      = func(c *cluster) { c.put(model.TopicPath("u"), `{"version":1,"partitions":{"0":[2,3,1]}}`) }
		timingOut   = func(c *cluster) { c.ask(2).Gaps = []state.Gap{{About: state.AboutOffsets, Why: state.TimedOut}} }
		lostState   = func(c *cluster) {
			c.Apply(model.Znode{Path: model.TopicPartitionStatePath(model.TP("u", 0)), Missing: true})
		}
		uncleanOn2 = inOrder(placedOn("4,2", model.NoLeader, "4"), func(c *cluster) {
			c.set("brokers/<default>", model.UncleanSetting, "false")
			c.set("brokers/2", model.UncleanSetting, "true")
		})
		topicChanges = func(c *cluster) { c.UnstablePaths = state.UnstablePaths{model.TopicPath("t")} }
	)
	for name, row := range map[string]struct {
		change      func(*cluster)
		brokers     []int32
		answer, why string
	}{
		"nothing":                  {inOrder(), []int32{1}, yes, "will keep a leader"},
		"they are all there are":   {inOrder(), []int32{1, 2, 3}, no, "no other broker is up"},
		"there is no such broker":  {inOrder(), []int32{9}, unknown, "there is no broker 9"},
		"a paste shows too little": {asPaste, []int32{3}, unknown, "the paste shows no obstacle"},
		"a topic keeps changing":   {topicChanges, []int32{3}, unknown, "try again"},
		"it is the only candidate": {placedOn("3,4", model.NoLeader, "3"), []int32{3}, no, "only broker 3 can lead"},

		"its registration is persistent": {oldDamage[rules.BrokerZnodePersistent], []int32{3}, no, "the controller wouldn't notice"},
		"another one is persistent":      {oldDamage[rules.BrokerZnodePersistent], []int32{2}, unknown, "is not tied to a session"},
		"another broker times out":       {timingOut, []int32{3}, unknown, "whether broker 2 can take over"},
		"a follower does not fetch":      {oldDamage[rules.FollowerNotFetching], []int32{1}, no, "are not replicating properly"},
		"the next controller does harm":  {lostID, []int32{1}, no, "failover would do harm"},

		"the next controller guesses a leader": {lostState, []int32{1}, no, "is missing records"},
		"nobody knows whether it is needed":    {lostState, []int32{3}, no, "has lost the ISR"},
		"the next controller elects uncleanly": {uncleanOn2, []int32{1}, unknown, "false on the next controller"},

		"its registration is hidden":       {refuse(model.BrokerIDPath(3)), []int32{3}, unknown, "whether broker 3 is up"},
		"it may have hidden replicas":      {refuse(model.TopicPath("t")), []int32{9}, unknown, "whether it has replicas"},
		"a state is hidden":                {hiddenState, []int32{3}, unknown, "cannot tell"},
		"one broker's settings are hidden": {refuse(model.BrokerConfigPath(1)), []int32{3}, unknown, "min.insync.replicas is unknown"},
		"all are hidden, and not given":    {inOrder(refuse(model.ConfigBrokersPath), noSettings), []int32{3}, unknown, "min.insync.replicas is unknown"},
		"all are hidden, but given":        {refuse(model.ConfigBrokersPath), []int32{3}, yes, "will keep a leader"},

		"dual write, no such broker":         {inDualWrite, []int32{9}, unknown, "whether there is a broker 9"},
		"dual write, a topic keeps changing": {inOrder(inDualWrite, topicChanges), []int32{3}, unknown, "try again"},
		"dual write, a state is hidden":      {inOrder(inDualWrite, hiddenState), []int32{3}, unknown, "cannot tell"},
		"dual write, an only replica":        {inOrder(inDualWrite, placedOn("3", 3, "3")), []int32{3}, no, "Waiting will not help"},
	} {
		c := healthy()
		c.needing("1")
		row.change(c)
		o, err := judged(t, c.Snapshot).IfDown(t.Context(), row.brokers...)
		answer, why := unknown, fmt.Sprint(err)
		if err == nil {
			answer = map[bool]string{true: yes, false: no}[o.Safe]
			why = o.Reason
		}
		if answer != row.answer || !strings.Contains(why, row.why) {
			t.Errorf("%s: %s: %s\nwant %s: %s", name, answer, why, row.answer, row.why)
		}
	}
}

// A controller changes no state that has a later epoch than its own, so only a successor can elect here.
func TestAStopOnACopyFailsOverOnlyForTheController(t *testing.T) {
	const controller, other, nextEpoch = 1, 2, 2
	for stopped, offline := range map[int32]string{controller: "[]", other: "[t-0]"} {
		c := healthy()
		c.lead("t", stopped, nextEpoch, "1,2,3")
		d, err := stopOnCopy(t.Context(), c.Snapshot, state.ClusterOf(c.Snapshot), []int32{stopped})
		if err != nil {
			t.Fatal(err)
		}
		if d.NoController != nil || fmt.Sprint(d.Offline) != offline {
			t.Errorf("without broker %d, %v are offline, want %s; %v", stopped, d.Offline, offline, d.NoController)
		}
	}
}

func TestAnOutageThatLeavesNoControllerIsNotSafe(t *testing.T) {
	var o Outage
	o.setVerdict(&whatif.Difference{NoController: errors.New("its start fails")})
	if o.Safe || !strings.Contains(o.Reason, "its start fails") {
		t.Errorf("%+v", o)
	}
}

func TestAnOutageOfKafkasOwnTopicsNamesTheClients(t *testing.T) {
	for topic, want := range map[string]string{model.GroupMetadataTopic: "all consumer groups", model.TransactionStateTopic: "all transactional producers"} {
		c := healthy()
		c.assign(topic, 3, `"0":[3]`)
		c.lead(topic, 3, 1, "3")
		if o, err := ifDown(t, c, 3); err != nil || o.Safe || !strings.Contains(o.Reason, want) {
			t.Errorf("%s: %+v, %v", topic, o, err)
		}
	}
}

// Whenever a broker stops, the controller tries to elect leaders for all offline partitions.
func TestNoBrokerMayStopIfAnUnknownSettingCouldLoseRecords(t *testing.T) {
	c := healthy()
	c.assign("v", 3, `"0":[4,2]`)
	c.lead("v", model.NoLeader, 1, "4")
	if o, err := ifDown(t, c, 3); err == nil || !strings.Contains(err.Error(), model.UncleanSetting) {
		t.Errorf("without the setting: %+v, %v", o, err)
	}
	for value, safe := range map[string]bool{"false": true, "true": false} {
		c.set("topics/v", model.UncleanSetting, value)
		if o, err := ifDown(t, c, 3); err != nil || o.Safe != safe {
			t.Errorf("with %s: %+v, %v", value, o, err)
		}
	}
}

func TestIfDownDoesNotAdviseAskingAgain(t *testing.T) {
	for name, change := range map[string]func(*cluster){
		"the setting is not in ZooKeeper": func(c *cluster) { c.lead("t", 1, 1, "1,3") },
		"its znode is hidden":             refuse(model.BrokerConfigPath(1)),
		"all znodes are hidden":           inOrder(refuse(model.ConfigBrokersPath), func(c *cluster) { c.lead("t", 1, 1, "1,3") }),
	} {
		c := healthy()
		c.Config.Settings = nil
		change(c)
		for id := int32(1); id <= 3; id++ {
			behindFirewall(c, id)
		}
		if _, err := ifDown(t, c, 3); err == nil || strings.Contains(err.Error(), "--ask-brokers") {
			t.Errorf("%s: %v", name, err)
		}
	}
}
