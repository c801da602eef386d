package debugger_test

import (
	"fmt"
	"testing"

	"kstate/model"
	"kstate/model/command"
)

// These tests check that the session rejects commands that are unsafe or make no sense. Most cases are
// scripts: lists of actions and checks, as explained in rig_test.go.

// forceTransition tries to force t0-0, which is online, into another state.
func forceTransition(to model.PartitionState) action {
	transition := model.Transition{TopicPartition: t0Partition, Broker: model.NoBroker, ToPartition: to}
	return execute(command.ForceMove{Transition: transition})
}

func TestCommandsRejectedOnRealCluster(t *testing.T) {
	runScripts(t, controlMode(), scripts{
		"step while a ZooKeeper call is in flight": {
			stallZooKeeper, createExtraTopic, stepBy(model.IOGrain),
			wantError("still waiting for ZooKeeper"),
		},
		"pause during the shutdown": {
			stallZooKeeper, createExtraTopic, startResigning, pause,
			wantError("shutting down"),
		},
		"force a transition":     {forceTransition(model.NewPartition), wantError("only in the lab")},
		"kill a broker":          {execute(command.KillBroker{}), wantError("only in the lab")},
		"reset the cluster":      {execute(command.ResetLab{}), wantError("only the lab")},
		"restart the controller": {execute(command.RestartController{}), wantError("only the lab")},
	})
}

func TestCommandsRejectedInLab(t *testing.T) {
	runScripts(t, labMode(), scripts{
		"force a transition that is legal anyway": {
			forceTransition(model.OfflinePartition),
			wantError("is legal"),
		},
		"election while the controller knows no partitions": {
			loseRole, execute(command.RunElection{Strategy: model.PreferredStrategy}),
			wantError("no such partitions"),
		},
		"unknown setting": {
			execute(command.ChangeSetting{Name: "colour", Value: "red"}),
			wantError("colour"),
		},
	})
}

// A real cluster may be changed only through a plan that the operator has confirmed.
func TestChangeToRealClusterRequiresPlan(t *testing.T) {
	_, session, _ := startControlSession(t, noPauseLimit)
	commands := []command.Command{
		command.CreateTopic{Topic: "t"},
		command.DeleteTopic{Topic: "t"},
		command.Reassign{},
		command.MoveLeaders{},
		command.Sequence{Commands: []command.Command{command.RunElection{Strategy: model.PreferredStrategy}}},
	}
	for _, c := range commands {
		t.Run(fmt.Sprintf("%T", c), func(t *testing.T) {
			checkErrorContains(t, session.tryExecute(c), "requires a plan")
		})
	}
}
