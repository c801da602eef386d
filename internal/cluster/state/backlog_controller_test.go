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
