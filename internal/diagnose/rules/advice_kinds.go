package rules

import (
	"slices"
	"strings"

	"kstate/model"
)

// Kinds of remedies. They are in the JSON of findings, so they never change.
const (
	StartBroker      model.RemedyKind = "start-broker"
	StartEmptyBroker model.RemedyKind = "start-empty-broker"
	RestartBroker    model.RemedyKind = "restart-broker"
	AwaitReplica     model.RemedyKind = "await-replica"
	RemoveLogs       model.RemedyKind = "remove-logs"
	MoveController   model.RemedyKind = "move-controller"
	ElectPreferred   model.RemedyKind = "elect-preferred"
	ElectUnclean     model.RemedyKind = "elect-unclean"
	ReorderReplicas  model.RemedyKind = "reorder-replicas"
	BalanceLeaders   model.RemedyKind = "balance-leaders"
	CancelMove       model.RemedyKind = "cancel-move"
	ReplaceMove      model.RemedyKind = "replace-move"
	RemoveThrottle   model.RemedyKind = "remove-throttle"
	LowerMinISR      model.RemedyKind = "lower-min-isr"
	CancelDeletion   model.RemedyKind = "cancel-deletion"
	RecreateTopic    model.RemedyKind = "recreate-topic"
	EditZnode        model.RemedyKind = "edit-znode"
)

// InOrder is the kind of a remedy that does several things. If one of them has no kind, neither has the whole.
func InOrder(kinds ...model.RemedyKind) model.RemedyKind {
	if slices.Contains(kinds, "") {
		return ""
	}
	var words []string
	for _, kind := range kinds {
		words = append(words, strings.Split(string(kind), "+")...)
	}
	return model.RemedyKind(strings.Join(slices.Compact(words), "+"))
}

// TestedKinds are the kinds of remedies that TestRealRemediesHold carries out on real brokers.
var TestedKinds = []model.RemedyKind{
	StartBroker, StartEmptyBroker, MoveController, ElectPreferred, ElectUnclean, BalanceLeaders,
	CancelMove, ReplaceMove, RemoveThrottle, LowerMinISR, CancelDeletion,
	InOrder(ReorderReplicas, ElectUnclean),
	InOrder(ElectUnclean, StartEmptyBroker),
	InOrder(StartBroker, CancelMove),
	InOrder(CancelDeletion, StartBroker),
	InOrder(MoveController, RecreateTopic),
	InOrder(RemoveLogs, MoveController),
}
