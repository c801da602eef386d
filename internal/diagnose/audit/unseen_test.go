package audit

import (
	"testing"

	"kstate/model"
)

func refuse(path string) func(*cluster) {
	return func(c *cluster) {
		c.Znodes.Remove(path)
		c.Apply(model.Znode{Path: path, Err: model.CodeNoAuth.String()})
	}
}

func TestAStateThatMayNotBeReadIsNoMissingLeader(t *testing.T) {
	says, never := []string{"Cannot tell whether t has a leader for 1 of 1 partition", "NOAUTH"}, []string{"t-0 is offline"}
	checkSpoken(t, []spokenCase{
		{name: "the state", change: refuse("/brokers/topics/t/partitions/0/state"), why: "topic t", says: says, never: never},
		{name: "its parent", change: refuse("/brokers/topics/t/partitions"), why: "topic t", says: says, never: never},
		{name: "read, but broken", change: func(c *cluster) { c.put("/brokers/topics/t/partitions/0/state", "{") }, why: "topic t", says: never},
	})
}

func TestAnAnswerThatNeedsPermissionSaysHowToLogIn(t *testing.T) {
	const state = "/brokers/topics/t/partitions/0/state"
	login := []string{"authenticate to ZooKeeper as the brokers do"}
	checkSpoken(t, []spokenCase{
		{name: "topic", change: refuse(state), why: "topic t", says: login},
		{name: "partition", change: refuse(state), why: "partition t-0", says: login},
		{name: "replica", change: refuse(state), why: "replica t-0@1", says: login},
		{name: "broker", change: refuse("/brokers/ids"), why: "broker 2", says: login},
		{name: "controller", change: refuse("/controller"), why: "controller", says: login},
		{name: "not needed", change: refuse(state), why: "partition u-0", never: login},
	})
}

func TestAStateThatMayNotBeReadIsNotCounted(t *testing.T) {
	unseen := refuse("/brokers/topics/t/partitions/0/state")
	down := func(c *cluster) {
		unseen(c)
		c.Znodes.Remove("/brokers/ids/2")
	}
	checkSpoken(t, []spokenCase{
		{name: "partition", change: unseen, why: "partition t-0", says: []string{"Cannot tell whether t-0 is online"}, never: []string{"in sync"}},
		{name: "replica", change: unseen, why: "replica t-0@1", says: []string{"Cannot tell whether the t-0 replica on broker 1 is in sync"}, never: []string{"no leader"}},
		{name: "replica of a broker that is down", change: down, why: "replica t-0@2", says: []string{"is offline"}, never: []string{"no leader"}},
		{name: "broker that is down", change: down, why: "broker 2", says: []string{"which partitions are offline without it", "authenticate"}, never: []string{"reassign"}},
		{name: "broker", change: unseen, why: "broker 2", says: []string{"(excluding the state of 1 partition that cannot be read)"}},
		{name: "broker, of a topic", change: refuse("/brokers/topics/t"), why: "broker 2", says: []string{"(excluding 1 topic that cannot be read)"}},
		{name: "leadership, of a topic", change: refuse("/brokers/topics/t"), why: "leadership", says: []string{"The leader distribution is unknown: 1 topic cannot be read"}},
		{name: "leadership", change: unseen, why: "leadership", says: []string{"The leader distribution is unknown", "authenticate"}, never: []string{"balanced"}},
	})
}

func TestOnlyAStateThatWasSeenCanBeOffline(t *testing.T) {
	const state = "/brokers/topics/t/partitions/0/state"
	for name, x := range map[string]struct {
		change  func(*cluster)
		offline int
	}{
		"refused":            {refuse(state), 0},
		"its parent refused": {refuse("/brokers/topics/t/partitions"), 0},
		"broken":             {func(c *cluster) { c.put(state, `{"leader":"x"}`) }, 1},
	} {
		c := healthy()
		x.change(c)
		if got := auditOf(t, c.Snapshot).Cluster.Health().Offline; got != x.offline {
			t.Errorf("%s: %d offline, want %d", name, got, x.offline)
		}
	}
}
