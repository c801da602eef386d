package audit

import (
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/internal/diagnose/rules"
	"kstate/model"
)

// answerOf puts the results of IfDown into one line, such as "unsafe: no other broker is up".
func answerOf(o *Outage, err error) string {
	switch {
	case err != nil:
		return "unknown: " + err.Error()
	case o.Safe:
		return "safe: " + o.Reason
	}
	return "unsafe: " + o.Reason
}

func withoutSettings(c *cluster) { c.Config.Settings = nil }

func TestIfDownWeighsOnlyWhatTheStopChanges(t *testing.T) {
	const safe = "safe: every online partition will keep a leader and enough in-sync replicas"
	notOnBroker3 := placedOn("1,2", 1, "1,2")
	stateOfT := model.TopicPartitionStatePath(model.TP("t", 0))

	for name, row := range map[string]struct {
		change  func(*cluster)
		brokers []int32
		want    string // how the answer begins
	}{
		"it is down already": {change: (*cluster).withoutBroker3, brokers: []int32{3}, want: "safe: broker 3 is already down"},
		"both are down already": {
			change:  inOrder((*cluster).withoutBroker3, placedOn("1,4", 1, "1")),
			brokers: []int32{3, 4}, want: "safe: they are already down",
		},

		"it is the silent broker":      {change: oldDamage[rules.BrokerSilent], brokers: []int32{2}, want: safe},
		"it is the stalled follower":   {change: oldDamage[rules.FollowerNotFetching], brokers: []int32{3}, want: safe},
		"it is the leader that fails":  {change: oldDamage[rules.LeaderNotServing], brokers: []int32{1}, want: safe},
		"another broker is silent":     {change: oldDamage[rules.BrokerSilent], brokers: []int32{3}, want: "unsafe: another broker is already in trouble"},
		"another leader doesn't serve": {change: oldDamage[rules.LeaderNotServing], brokers: []int32{3}, want: "unsafe: ZooKeeper does not show"},

		"a state elsewhere keeps changing": {change: inOrder(notOnBroker3, withUnstable(stateOfT)), brokers: []int32{3}, want: safe},
		"an assignment elsewhere keeps changing": {
			change: inOrder(notOnBroker3, withUnstable(model.TopicPath("t"))), brokers: []int32{3}, want: "unknown: ",
		},
		"the harm is certain, and a setting unknown": {
			change:  inOrder(placedOn("3", 3, "3"), withoutSettings, refuse(model.ConfigBrokersPath)),
			brokers: []int32{3}, want: "unsafe: 1 partition would go offline",
		},
		"no setting could end an outage": {
			change: inOrder(placedOn("4,5", model.NoLeader, "4"), withoutSettings), brokers: []int32{3}, want: safe,
		},
		"a partition is below the minimum already": {
			change:  inOrder(placedOn("1,2", 1, "1"), withMinISR("t", "2")),
			brokers: []int32{3}, want: safe + ", except for 1 partition already below the minimum",
		},

		"a paste shows harm": {
			change: inOrder(asPaste, placedOn("3", 3, "3")), brokers: []int32{3}, want: "unsafe: 1 partition would go offline",
		},
		"dual write, it has no replica": {
			change:  inOrder(inDualWrite, func(c *cluster) { c.putEphemeral(model.BrokerIDPath(4), registration(4)) }),
			brokers: []int32{4}, want: safe,
		},
		"dual write, it runs in KRaft mode": {change: inOrder(inDualWrite, placedOn("1,4", 1, "1,4")), brokers: []int32{4}, want: safe},
		"dual write, another ISR is too small": {
			change: inOrder(inDualWrite, placedOn("1,2", 1, "1"), withMinISR("t", "2")), brokers: []int32{3}, want: safe,
		},
		"dual write, its only replica is being deleted": {
			change:  inOrder(inDualWrite, placedOn("3", 3, "3"), func(c *cluster) { c.put(model.DeleteTopicPath("t"), "") }),
			brokers: []int32{3}, want: safe,
		},
		"dual write, its partition is offline already": {
			change: inOrder(inDualWrite, placedOn("4", model.NoLeader, "4")), brokers: []int32{4}, want: safe,
		},
	} {
		got := answerOf(resultAfter(t, row.change).IfDown(t.Context(), row.brokers...))
		if !strings.HasPrefix(got, row.want) {
			t.Errorf("%s: got %q, want %q", name, got, row.want)
		}
	}
}

// A script that waits for a safe verdict gives up if Outage.Never lists a partition.
func TestIfDownSaysWhetherWaitingHelps(t *testing.T) {
	for name, row := range map[string]struct {
		change func(*cluster)
		want   string // why waiting won't help, or "" if it will
	}{
		"a follower can catch up":       {change: placedOn("3,1", 3, "3")},
		"enough followers can catch up": {change: inOrder(placedOn("1,2,3", 1, "1,3"), withMinISR("t", "2"))},
		"there is no other replica":     {change: placedOn("3", 3, "3"), want: "no other broker has a replica of t-0"},
		"there are too few other replicas": {
			change: withMinISR("t", "3"), want: "the other brokers have fewer replicas than min.insync.replicas for t-0",
		},
	} {
		o, err := resultAfter(t, row.change).IfDown(t.Context(), 3)
		if err != nil || o.Safe {
			t.Fatalf("%s: got %q, want unsafe", name, answerOf(o, err))
		}

		_, got, isHopeless := strings.Cut(o.Reason, "Waiting will not help: ")
		if got != row.want || slices.Contains(o.Never, "t-0") != isHopeless {
			t.Errorf("%s: got %q for %q, want %q", name, got, o.Never, row.want)
		}
	}
}

func TestIfDownWarnsOfLostOffsetsOnlyInTheirTopic(t *testing.T) {
	for topic, want := range map[string][]string{
		model.GroupMetadataTopic: {rules.IfDamaged(model.GroupMetadataTopic)},
		"v":                      nil,
	} {
		r := resultAfter(t, func(c *cluster) {
			c.assign(topic, 3, `"0":[3,1]`)
			c.lead(topic, 3, 1, "3")
			withUncleanElection(topic)(c)
		})

		o, err := r.IfDown(t.Context(), 3)

		if err != nil || len(o.Lost) != 1 || !slices.Equal(o.Clients, want) {
			t.Errorf("%s: got %+v and the error %v, want a loss with the effects %q", topic, o, err, want)
		}
	}
}

func TestIfDownDoubtsOnlyOtherBrokersThatKeepDeletedLogs(t *testing.T) {
	r := resultAfter(t, func(c *cluster) {
		c.beginDeletion()
		c.deletedOn(1, 2)
		c.Snapshot = c.busyAfter(10 * time.Minute)
	})

	for broker, want := range map[int32]string{
		2: "unknown: cannot tell whether it is safe to stop broker 2: broker 3 has not deleted its logs",
		3: "safe: ",
	} {
		if got := answerOf(r.IfDown(t.Context(), broker)); !strings.HasPrefix(got, want) {
			t.Errorf("broker %d: got %q, want %q", broker, got, want)
		}
	}
}
