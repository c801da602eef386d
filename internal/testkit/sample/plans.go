package sample

import (
	"kstate/model"
	"kstate/model/command"
)

// DeletionPlan returns a plan to delete the topic orders, which is confirmed by typing "orders".
func DeletionPlan(number uint64) *command.Plan {
	return &command.Plan{
		Number:    number,
		What:      "delete topic orders",
		Source:    "zk:2181/kafka",
		ClusterID: "abcdefghijklmnopqrstuv",
		Confirm:   "orders",
		Risk:      command.MayLoseData,
		Writes: []command.PlannedWrite{
			{Op: model.Op{Kind: model.OpCheck, Path: "/brokers/topics/orders", Version: 7}},
			{
				Op:     model.Op{Kind: model.OpCreate, Path: "/admin/delete_topics/orders"},
				Before: model.Znode{Missing: true},
				ACL:    "world:anyone:cdrwa",
			},
		},
		Checks:   []command.PlanCheck{{What: "topic orders exists", OK: true, Saw: "3 partitions"}},
		Warnings: command.OtherWarnings("the topic's records are lost, on all brokers"),
		Follow:   "the marker",
	}
}

// ElectionPlan returns plan 1, a preferred election in ElectionFrame. It changes one leader and is safe,
// but has a warning.
func ElectionPlan() *command.Plan {
	change := command.LeaderChange{TopicPartition: model.TP("events", 10), OldLeader: 13, Leader: 11}
	return &command.Plan{
		Number:   1,
		Confirm:  "all",
		Risk:     command.NoDataLoss,
		Warnings: command.OtherWarnings("broker 11 is slow"),
		Leaders:  &command.LeaderPlan{Changes: []command.LeaderChange{change}},
	}
}
