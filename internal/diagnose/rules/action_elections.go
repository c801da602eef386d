package rules

import (
	"fmt"

	"kstate/model"
	"kstate/model/command"
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file builds the plans that elect preferred leaders or balance the leaders. An action states the same
// step in up to four ways: as a description, as a command line, as commands for kstate's dashboard, and as the
// changes that kstate applies to a simulated cluster to test the plan.

// electPreferred returns a plan that runs a preferred leader election for tp. Like the real command, the
// simulated change creates the election znode, so it fails while an earlier request is pending.
func (ab *actionBuilder) electPreferred(tp model.TopicPartition) Plan {
	request := znode.EncodePreferredReplicaElection([]model.TopicPartition{tp})
	return planOf(action{
		kind:              ElectPreferred,
		verb:              finding.ActionRun,
		description:       "elect the preferred leader for " + tp.String(),
		command:           kstate("elect run --strategy preferred", partitionOptions(tp)),
		dashboardCommands: dashboardElection(model.PreferredStrategy, model.PartitionAsSubject(tp)),
		changes: []finding.Change{
			znodeWriteChange(znodeCreated, znode.PreferredReplicaElectionPath, request),
		},
	})
}

// electAllPreferred returns a plan that runs a preferred leader election for the whole cluster.
func (ab *actionBuilder) electAllPreferred() Plan {
	wholeCluster := model.Subject{}
	return planOf(action{
		kind:              ElectPreferred,
		verb:              finding.ActionRun,
		description:       "elect the preferred leaders",
		command:           kstate("elect run --strategy preferred --all"),
		dashboardCommands: dashboardElection(model.PreferredStrategy, wholeCluster),
		changes:           []finding.Change{{Do: "elect_all_preferred"}},
	})
}

// balanceLeaders returns a plan that spreads leadership evenly over the brokers by reordering replicas.
func (ab *actionBuilder) balanceLeaders() Plan {
	return planOf(action{
		kind:              BalanceLeaders,
		verb:              finding.ActionRun,
		description:       "balance the leaders (no data is copied)",
		command:           kstate("elect balance"),
		dashboardCommands: []command.Command{command.MoveLeaders{Goal: command.BalanceLeaders}},
		changes:           []finding.Change{{Do: "balance"}},
	})
}

// balanceTopic is like balanceLeaders for a single topic. Its plan has no dashboard command and is not simulated.
func balanceTopic(topic string) Plan {
	return planOf(action{
		kind:        BalanceLeaders,
		verb:        finding.ActionRun,
		description: fmt.Sprintf("reorder the replicas of %s (no data is copied)", topic),
		command:     kstate("elect balance", option("--topic", topic)),
	})
}

// dashboardElection returns the dashboard command that runs an election for the subject's partitions.
func dashboardElection(strategy model.Strategy, subject model.Subject) []command.Command {
	return []command.Command{command.RunElection{Strategy: strategy, Scope: model.Scope{Subject: subject}}}
}
