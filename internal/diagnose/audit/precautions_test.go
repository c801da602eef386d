package audit

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/internal/diagnose/rules"
	"kstate/model"
)

func (c *cluster) needing(minISR string) {
	c.Snapshot = c.With(new(config.Broker).With(config.OverrideSource, config.MinISR, minISR).With(config.OverrideSource, model.UncleanSetting, "false"))
}

// withStray gives a broker a log whose remedy restarts it.
func (c *cluster) withStray(id int32) {
	c.ask(id).Logs["old"] = []state.Log{{Bytes: 5000, End: state.Unknown, Unserved: true}}
	c.ask(id).Strays = map[string][]int32{"old": {0}}
}

func restartOf(t *testing.T, id int32) rules.Plan {
	return firstPlan(t, rules.StrayReplica, func(c *cluster) { c.withStray(id) })
}

func inOrder(changes ...func(*cluster)) func(*cluster) {
	return func(c *cluster) {
		for _, change := range changes {
			change(c)
		}
	}
}

// Each plan was made for a cluster on which it is harmless, and is guarded on one on which it may not be.
func TestWithPrecautions(t *testing.T) {
	var (
		down3       = (*cluster).withoutBroker3
		doomed      = oldDamage[rules.InternalTopicDeleting]
		noSuccessor = func(c *cluster) { c.put("/brokers/ids/one", "") }
		lostID      = func(c *cluster) { c.put(model.TopicPath("u"), `{"version":1,"partitions":{"0":[2,3,1]}}`) }
		needing     = func(n string) func(*cluster) { return func(c *cluster) { c.needing(n) } }
		inSync      = func(isr string) func(*cluster) { return func(c *cluster) { c.lead("u", 2, 1, isr) } }
		unclean     = func(topic string) func(*cluster) {
			return func(c *cluster) { c.set("topics/"+topic, model.UncleanSetting, "true") }
		}
		lastInSyncOn = func(topic, replicas, isr string) func(*cluster) {
			return func(c *cluster) {
				c.assign(topic, topic[0], `"0":[`+replicas+`]`)
				c.lead(topic, model.NoLeader, 1, isr)
			}
		}
		lastCopy = inOrder(down3, lastInSyncOn("v", "3,1", "3"))

		restart1 = restartOf(t, 1)
		restart2 = restartOf(t, 2)
		stop2    = firstPlan(t, rules.BrokerZnodePersistent, func(c *cluster) { c.put(model.BrokerIDPath(2), registration(2)) })
		start3   = firstPlan(t, rules.BrokerDown, down3)
		start34  = firstPlan(t, rules.BrokerDown, inOrder(down3, lastInSyncOn("v", "3,4", "3")))
		repair   = firstPlan(t, rules.FollowerNotFetching, oldDamage[rules.FollowerNotFetching])
	)
	const refused = " will be rejected while broker 2 is stopped"
	for name, test := range map[string]struct {
		plan   rules.Plan
		change func(*cluster)
		says   []string // in this order; nil if the plan stays as it is
		never  string
	}{
		"nothing is at risk":                {restart2, inOrder(), nil, ""},
		"the plan stops and starts nothing": {repair, inOrder(doomed, noSuccessor), nil, ""},

		"Kafka's own topic would be deleted": {restart2, doomed, []string{"cancel the deletion of __consumer_offsets", "--cancel", "stop broker 2"}, ""},
		"the same in a paste":                {start3, inOrder(doomed, asPaste), []string{"cancel the deletion", "pass --zookeeper", "start broker 3"}, "--cancel"},
		"deletions are off": {restart2, inOrder(doomed, func(c *cluster) {
			c.Snapshot = c.With(new(config.Broker).With(config.OverrideSource, "delete.topic.enable", "false"))
		}), []string{"stop broker 2"}, "cancel"},

		"no other controller can start":         {restart1, noSuccessor, []string{"no other broker can become the controller now", "stop broker 1"}, ""},
		"the next controller damages a topic":   {restart1, lostID, []string{"repair the znode for u first", "stop broker 1"}, ""},
		"the controller stays":                  {restart2, lostID, nil, ""},
		"ZooKeeper's data has been rolled back": {restart1, oldDamage[rules.ZooKeeperRolledBack], []string{"bring ZooKeeper up to date first", "stop broker 1"}, ""},

		"a stop causes an unclean election":  {restart2, inOrder(inSync("2"), unclean("u")), []string{model.UncleanSetting, "stop broker 2"}, ""},
		"a start causes an unclean election": {start3, inOrder(down3, lastInSyncOn("v", "4,3", "4"), unclean("v")), []string{model.UncleanSetting, "start broker 3"}, ""},
		"the same for a broker without replicas": {start3, inOrder(down3, placedOn("1", 1, "1"), lastInSyncOn("u", "4,2", "4"), unclean("u")),
			[]string{model.UncleanSetting, "start broker 3"}, ""},

		"a stop takes a partition offline": {restart2, inSync("2"), []string{"stop broker 2", "u-0 will be offline while broker 2 is stopped"}, model.UncleanSetting},
		"a stop refuses producers":         {restart2, inOrder(needing("2"), inSync("2,1")), []string{"stop broker 2", "acks=all writes to u-0" + refused}, "t-0"},
		"they are refused already":         {restart2, inOrder(needing("3"), down3), nil, ""},
		"min.insync.replicas is unknown": {restart2, inOrder(inSync("2,1"), func(c *cluster) { c.Config.Settings = nil }),
			[]string{"stop broker 2", "u-0 will have only one in-sync replica, which is too few if min.insync.replicas is 2"}, ""},
		"another broker is in trouble": {restart2, func(c *cluster) { c.ask(3).Contact = state.Silent },
			[]string{"stop broker 2", "(kstate check --if-down 2 warns that another broker is already in trouble)"}, ""},

		"a start avoids the cost": {restart2, inOrder(needing("2"), down3),
			[]string{"start broker 3", "wait for broker 3", "stop broker 2", "without broker 3, acks=all writes", refused}, ""},
		"no start is needed":        {restart2, down3, nil, ""},
		"the start is not harmless": {restart2, inOrder(needing("2"), lastCopy), []string{"stop broker 2", refused, "bring back broker 3 first"}, "start broker 3"},
		"the stop does not wait":    {stop2, inOrder(needing("2"), down3), []string{"stop broker 2", refused}, "start broker 3"},
		"nobody catches up from a silent broker": {restart2, inOrder(needing("2"), down3, func(c *cluster) { c.ask(2).Contact = state.Silent }),
			[]string{"stop broker 2", refused}, "start broker 3"},

		"the last copy may be gone": {start3, lastCopy, []string{"if broker 3 still has its data", "has lost its disk, do not start it yet", "run kstate audit to see"}, ""},
		"the same in pasted output": {start3, inOrder(lastCopy, asPaste), []string{"do not start it yet", "pass --zookeeper to see what to do first"}, ""},
		"the same under KRaft":      {start3, inOrder(lastCopy, inDualWrite), []string{"do not start it yet", "kafka-leader-election.sh"}, ""},
		"the plan has that case":    {start34, inOrder(down3, lastInSyncOn("v", "3,4", "3")), nil, ""},

		"a setting keeps brokers from starting": {restart2, oldDamage[rules.SettingStopsBrokers], []string{"/config/topics/t", "stop broker 2"}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			c := healthy()
			c.needing("1")
			test.change(c)
			guarded := auditOf(t, c.Snapshot).checker.WithPrecautions(test.plan)
			text := new(guarded.Remedy(rules.Target{})).Text("")
			if bare := test.plan.Remedy(rules.Target{}); test.says == nil && text != bare.Text("") {
				t.Errorf("it needs no precaution: %s", text)
			}
			if guarded.Else != nil {
				text += "\n" + guarded.Else.Words()
			}
			says(t, text, test.says...)
			if test.never != "" && strings.Contains(text, test.never) {
				t.Errorf("it says %q: %s", test.never, text)
			}
		})
	}
}

// randomISRs has four brokers, of which some are down, behind or silent. It also chooses one that is up.
func randomISRs(seed uint64) (c *cluster, chosen int32) {
	r := rand.New(rand.NewPCG(seed, 11))
	c = healthy()
	c.running(model.LatestIBP, model.LatestIBP)
	c.Znodes.Remove(model.TopicPath("t"))
	c.Znodes.Remove(model.TopicPath("u"))
	up := 2 + r.Int32N(2)
	if up == 2 {
		c.Znodes.Remove(model.BrokerIDPath(3))
	}
	for i := range 1 + r.IntN(4) {
		var replicas []int32
		for _, n := range r.Perm(4)[:1+r.IntN(4)] {
			replicas = append(replicas, int32(n+1))
		}
		isr := filter(replicas, func(id int32) bool { return id <= up && r.IntN(5) > 0 })
		c.assign(ascending(i), byte(i+1), `"0":[`+model.JoinIDs(replicas)+"]")
		if isr == nil {
			c.lead(ascending(i), model.NoLeader, 1, fmt.Sprint(replicas[0]))
		} else {
			c.lead(ascending(i), isr[0], 1, model.JoinIDs(isr))
		}
	}
	c.needing(fmt.Sprint(1 + r.IntN(3)))
	chosen = 1 + r.Int32N(up)
	if other := 1 + r.Int32N(12); other <= up && other != chosen {
		c.ask(other).Contact = state.Silent
	}
	return c, chosen
}

func TestARemedyThatStopsABrokerAgreesWithCheck(t *testing.T) {
	eachSeed(t, 200, 5000, func(t *testing.T, seed uint64) {
		c, id := randomISRs(seed)
		a := auditOf(t, c.Snapshot)
		o, err := (&Result{a, a.Check()}).IfDown(t.Context(), id)
		if err != nil {
			t.Fatal(err)
		}
		r := a.checker.WithPrecautions(restartOf(t, id)).Remedy(rules.Target{})
		warnings := r.Price + r.Caveat
		online := filter(slices.Concat(o.Offline, o.Refusing), func(name string) bool {
			return a.Cluster.View().Partition(model.TP(strings.TrimSuffix(name, "-0"), 0)).IsOnline()
		})
		unnamed := filter(online, func(name string) bool { return !strings.Contains(warnings, name) })
		// A partition that has no leader now loses nothing by the restart, even if check names it, unless it may be half deleted.
		refuses := !o.Safe && (online != nil || len(o.Offline)+len(o.Refusing) == 0 || r.Harm == model.LosesRecords)
		if unnamed != nil || refuses != (warnings != "") {
			t.Errorf("check says: %s\nthe remedy: %s", o.Reason, r.Text(""))
		}
	})
}

func TestTheBrokerThatIsDownStartsBeforeAnotherStops(t *testing.T) {
	c := healthy()
	c.needing("2")
	c.withoutBroker3()
	c.lead("t", 1, 1, "1")
	c.ask(2).Dirs[0].Failed = true
	c.ask(2).Offline = map[string][]int32{"t": {0}}
	a := auditOf(t, c.Snapshot)
	list := a.Check()
	a.AddRemedies(list)
	var all []string
	for _, r := range rules.Advice(list) {
		all = append(all, actionsOf(&r))
	}
	before, _, _ := strings.Cut(strings.Join(all, "; "), "repair-dir [2]")
	if !strings.Contains(before, "start [3]") || strings.Contains(before, "restart") {
		t.Error(all)
	}
}
