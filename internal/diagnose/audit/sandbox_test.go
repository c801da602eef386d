package audit

import (
	"fmt"
	"testing"

	"kstate/internal/diagnose/rules"
	"kstate/internal/diagnose/whatif"
	"kstate/model"
)

// withEmptyState gives the topic a state znode that keeps any new controller from starting.
func withEmptyState(topic string) func(*cluster) {
	return func(c *cluster) { c.put(model.TopicPartitionStatePath(model.TP(topic, 0)), "") }
}

// withoutStateOfT makes a controller start t-0 again from leader epoch 0, which broker 1 rejects.
func withoutStateOfT(c *cluster) {
	c.Znodes.Remove(model.TopicPartitionStatePath(model.TP("t", 0)))
	c.ask(1).Logs["t"][0].Epoch = 5
}

// tryPlan tries p on the healthy cluster after a change.
func tryPlan(t *testing.T, p rules.Plan, change func(*cluster)) (*outcome, error) {
	t.Helper()
	a := resultAfter(t, change)
	box := newSandbox(whatif.Part{Snapshot: a.Snapshot}, a.Cluster, a.startupBlockers)
	defer box.close()
	return box.try(p)
}

func TestSandboxRejectsAPlanThatLeavesNoController(t *testing.T) {
	move := firstPlan(t, rules.ControllerWatchLost, oldDamage[rules.ControllerWatchLost])
	// This plan rewrites u's znode with the topic ID that t has in the healthy cluster.
	duplicateID := firstPlan(t, rules.ControllerCannotStart, func(c *cluster) {
		c.assign("t", 9, `"0":[1,2,3]`)
		c.put(model.TopicPath("u"),
			`{"version":3,"topic_id":"`+model.Uuid{1, 1}.String()+`","partitions":{"0":[]},"removing_replicas":{"0":[1,2]}}`)
		withoutController(c)
	})
	thenRestartController := auditOf(t, healthy().Snapshot).checker.RestartAfter(duplicateID, []int32{1})

	for name, row := range map[string]struct {
		plan   rules.Plan
		change func(*cluster)
		want   string
	}{
		"it moves the controller":           {plan: move, change: inOrder(), want: "<nil>"},
		"there is no controller to move":    {plan: move, change: withoutController, want: "there is no controller"},
		"it blocks the next controller":     {plan: duplicateID, change: inOrder(), want: "no other controller could take over afterwards"},
		"it blocks the first controller":    {plan: duplicateID, change: withoutController, want: "no other controller could take over afterwards"},
		"it also stops the controller":      {plan: thenRestartController, change: inOrder(), want: "there would be no controller"},
		"startup was blocked to begin with": {plan: duplicateID, change: withEmptyState("t"), want: "<nil>"},
	} {
		if _, err := tryPlan(t, row.plan, row.change); fmt.Sprint(err) != row.want {
			t.Errorf("%s: got %v, want %s", name, err, row.want)
		}
	}
}

// Rejected requests count as a plan's harm only if a new controller would send them right away.
// Otherwise they just keep the partition from counting as fixed.
func TestSandboxCountsRejectedRequestsOfANewController(t *testing.T) {
	move := firstPlan(t, rules.ControllerWatchLost, oldDamage[rules.ControllerWatchLost])
	start := startOfBroker3(t, rules.StartBroker)
	removeStateOfT := firstPlan(t, rules.ControllerCannotStart, inOrder(withEmptyState("t"), withEmptyState("u")))
	brokerDownAndStateLost := inOrder((*cluster).withoutBroker3, withoutStateOfT)
	atLeaderEpoch5 := func(c *cluster) {
		c.put(model.TopicPartitionStatePath(model.TP("t", 0)),
			`{"controller_epoch":1,"leader":1,"version":1,"leader_epoch":5,"isr":[1,2]}`)
	}

	for name, row := range map[string]struct {
		plan             rules.Plan
		change           func(*cluster)
		rejected, isHarm bool
	}{
		"the controller stays": {plan: start, change: brokerDownAndStateLost, rejected: true},
		"the controller moves": {plan: move, change: withoutStateOfT, rejected: true, isHarm: true},
		"a broker starts and becomes the controller": {
			plan: start, change: inOrder(brokerDownAndStateLost, withoutController), rejected: true, isHarm: true,
		},
		"there is still no controller": {plan: removeStateOfT, change: inOrder(atLeaderEpoch5, withoutController), rejected: true},

		"it repairs the only blocker": {plan: removeStateOfT, change: withEmptyState("t"), rejected: true, isHarm: true},
		"it repairs one of two blockers": {
			plan: removeStateOfT, change: inOrder(withEmptyState("t"), withEmptyState("u")), rejected: true, isHarm: true,
		},
		"it repairs no blocker": {plan: removeStateOfT, change: withEmptyState("u")},
	} {
		o, err := tryPlan(t, row.plan, row.change)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}

		rejected := o.rejected[model.TP("t", 0)]
		isHarm := len(o.harm.rejecting) > 0
		if rejected != row.rejected || isHarm != row.isHarm {
			t.Errorf("%s: got rejected=%t and isHarm=%t, want %t and %t", name, rejected, isHarm, row.rejected, row.isHarm)
		}
	}
}

func TestOutcomeLeavesRejectedOnlyThePartitionAndItsTopic(t *testing.T) {
	o := outcome{rejected: map[model.TopicPartition]bool{model.TP("t", 1): true}}

	for name, row := range map[string]struct {
		subject model.Subject
		want    bool
	}{
		"the partition":     {subject: model.Subject{Kind: model.PartitionSubject, Topic: "t", Partition: 1}, want: true},
		"another partition": {subject: model.Subject{Kind: model.PartitionSubject, Topic: "t"}},
		"its topic":         {subject: model.Subject{Kind: model.TopicSubject, Topic: "t"}, want: true},
		"another topic":     {subject: model.Subject{Kind: model.TopicSubject, Topic: "u"}},
	} {
		if got := o.leavesRejected(row.subject); got != row.want {
			t.Errorf("%s: got %t, want %t", name, got, row.want)
		}
	}
}
