package ui

import (
	"testing"

	"kstate/internal/diagnose/leaders"
	"kstate/model"
	"kstate/model/command"
)

func TestDrainOfDownBrokerSaysThatItLeadsNothing(t *testing.T) {
	cluster := newSimCluster()
	defer cluster.engine.Close()
	cluster.killBroker(1).runUntilIdle()

	// This release is too old to reorder the replicas of a broker that is down.
	oldReleases := model.ReleaseRange{}.Until(model.IBP_2_2_IV0)
	oldCluster := leaders.Cluster{View: cluster.frame().View, Releases: oldReleases}
	plan := leaders.Plan(oldCluster, command.MoveLeaders{Goal: command.DrainLeaders, Brokers: []int32{1}})

	if want := "no partition is led by broker 1 now"; plan.Outcome != want {
		t.Errorf("got the outcome %q, want %q", plan.Outcome, want)
	}
}
