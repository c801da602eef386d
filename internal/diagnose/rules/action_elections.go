package rules

import (
	"kstate/model"
	"kstate/model/command"
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file builds the plans that elect preferred leaders or balance the leaders.

// dashboardElection returns the dashboard command that runs an election for the subject's partitions.
func dashboardElection(s model.Strategy, subject model.Subject) []command.Command {
	return []command.Command{command.RunElection{Strategy: s, Scope: model.Scope{Subject: subject}}}
}

// electPreferred returns a plan that runs a preferred leader election for tp. Like the real command, the
// simulated change creates the election znode, so it fails while an earlier request is pending.
func (ab *actionBuilder) electPreferred(tp model.TopicPartition) Plan {
	request := znode.EncodePreferredReplicaElection([]model.TopicPartition{tp})
	return planOf(action{
		kind:              ElectPreferred,
		verb:              finding.ActionRun,
		words:             "elect the preferred leader for " + tp.String(),
		command:           kstate("elect run --strategy preferred", partitionOptions(tp)),
		dashboardCommands: dashboardElection(model.PreferredStrategy, model.PartitionAsSubject(tp)),
		changes:           []finding.Change{writeChange(znodeCreated, znode.PreferredReplicaElectionPath, request)},
	})
}

func (ab *actionBuilder) electAllPreferred() Plan {
	return planOf(action{
		kind:              ElectPreferred,
		verb:              finding.ActionRun,
		words:             "elect the preferred leaders",
		command:           kstate("elect run --strategy preferred --all"),
		dashboardCommands: dashboardElection(model.PreferredStrategy, model.Subject{}),
		changes:           []finding.Change{{Do: "elect_all_preferred"}},
	})
}

func balanceTopic(topic string) Plan {
	return planOf(action{
		kind:    BalanceLeaders,
		verb:    finding.ActionRun,
		words:   "reorder the replicas of " + topic + " (no data is copied)",
		command: kstate("elect balance", option("--topic", topic)),
	})
}

func (ab *actionBuilder) balanceLeaders() Plan {
	return planOf(action{
		kind:              BalanceLeaders,
		verb:              finding.ActionRun,
		words:             "balance the leaders (no data is copied)",
		command:           kstate("elect balance"),
		dashboardCommands: []command.Command{command.MoveLeaders{Goal: command.BalanceLeaders}},
		changes:           []finding.Change{{Do: "balance"}},
	})
}
