package state

import (
	"testing"
	"time"

	"kstate/model"
)

func TestAMissedReturnCastsDoubtAtEveryAge(t *testing.T) {
	returned := TaskID{Kind: HandleReturn, Broker: 3}
	for age, want := range map[time.Duration]TaskStatus{time.Second: InProgress, 5 * time.Second: Neglected, 2 * time.Minute: Stuck} {
		tree := newBacklogTree()
		tree.Config.Inferred.Release = model.Release{}.Since(model.IBP_2_8_IV0)
		tree.lead("t", 3, "3,1")
		tree.at = ago(age)
		tree.register(3, "a")
		backlog := ClusterOf(tree.Snapshot).Backlog()
		if doubt, _ := backlog.ControllerInDoubt(); backlog.Status(returned) != want || doubt != returned {
			t.Errorf("after %v: status %d, want %d; the doubt is %+v", age, backlog.Status(returned), want, doubt)
		}
	}
}

func TestMissedReturnOutlastsTheISRWritesOfOtherLeaders(t *testing.T) {
	const notification = model.IsrChangeNotificationPath + "/isr_change_0000000001"

	for name, c := range map[string]struct {
		then func(*backlogTree)
		want TaskStatus
	}{
		"another leader has shrunk its ISR": {want: InProgress, then: func(b *backlogTree) { b.lead("u", 1, "1,2") }},
		"its notification is unread": {want: Neglected, then: func(b *backlogTree) {
			b.lead("u", 1, "1,2")
			b.put(notification, `{"version":1,"partitions":[{"topic":"u","partition":0}]}`)
		}},
		"the controller has elected the broker again": {want: NotPending, then: func(b *backlogTree) {
			b.lead("t", 3, "3")
			b.put(notification, `{"version":1,"partitions":[{"topic":"t","partition":0}]}`)
		}},
	} {
		tree := newBacklogTree()
		tree.Config.Inferred = Inferred{Release: model.Release{}.Since(model.IBP_2_4_IV0), Protocol: "2.6"}
		tree.lead("t", 3, "3,1")
		tree.at = ago(30 * time.Second)
		tree.register(3, "a")
		tree.at = ago(time.Second)
		c.then(tree)

		if got := ClusterOf(tree.Snapshot).Backlog().Status(TaskID{Kind: HandleReturn, Broker: 3}); got != c.want {
			t.Errorf("%s: got the status %d, want %d", name, got, c.want)
		}
	}
}

func TestAControllerZnodeOfAnotherSessionIsEdited(t *testing.T) {
	const brokersSession = 7
	for owner, want := range map[int64]RoleEdit{brokersSession: RoleUnedited, brokersSession + 1: RoleEdited} {
		tree := newBacklogTree()
		tree.Znodes.Edit(model.BrokerIDPath(1)).Owner = brokersSession
		tree.Znodes.Edit(model.ControllerPath).Owner = owner
		if got := ClusterOf(tree.Snapshot).Backlog().ControllerEdited(); got != want {
			t.Errorf("owner %d: %d, want %d", owner, got, want)
		}
	}
}
