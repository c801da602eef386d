package rules

import (
	"slices"
	"strings"

	"kstate/model"
)

// Kinds of remedies. They appear in the JSON output of findings, so their values must not change.
const (
	StartBroker      model.RemedyKind = "start-broker"
	StartEmptyBroker model.RemedyKind = "start-empty-broker"
	RestartBroker    model.RemedyKind = "restart-broker"
	AwaitReplica     model.RemedyKind = "await-replica"
	AwaitMove        model.RemedyKind = "await-move"
	AddReplicas      model.RemedyKind = "add-replicas"
	RetireBroker     model.RemedyKind = model.RetireBroker
	DisableUnclean   model.RemedyKind = "disable-unclean"
	AllowUnclean     model.RemedyKind = "allow-unclean"
	RemoveLogs       model.RemedyKind = "remove-logs"
	MoveController   model.RemedyKind = "move-controller"
	ElectPreferred   model.RemedyKind = "elect-preferred"
	ElectUnclean     model.RemedyKind = "elect-unclean"
	ElectNamed       model.RemedyKind = "elect-named"
	ReorderReplicas  model.RemedyKind = "reorder-replicas"
	BalanceLeaders   model.RemedyKind = "balance-leaders"
	CancelMove       model.RemedyKind = "cancel-move"
	ReplaceMove      model.RemedyKind = "replace-move"
	RemoveThrottle   model.RemedyKind = "remove-throttle"
	LowerMinISR      model.RemedyKind = "lower-min-isr"
	CancelDeletion   model.RemedyKind = "cancel-deletion"
	RecreateTopic    model.RemedyKind = "recreate-topic"
	EditZnode        model.RemedyKind = "edit-znode"

	// These are available only on the dashboard.
	AbandonRequest model.RemedyKind = "abandon-request"
	EndPause       model.RemedyKind = "end-pause"
)

// InOrder returns the kind of a multi-step remedy, formed by joining the given kinds with "+". It
// returns "" if any of them is empty.
func InOrder(kinds ...model.RemedyKind) model.RemedyKind {
	if slices.Contains(kinds, "") {
		return ""
	}

	// A kind may itself have several steps. Consecutive steps of one kind count once.
	var steps []string
	for _, kind := range kinds {
		steps = append(steps, strings.Split(string(kind), "+")...)
	}
	return model.RemedyKind(strings.Join(slices.Compact(steps), "+"))
}

// TestedKinds are the kinds of remedies that TestRealRemediesHold carries out on real brokers.
var TestedKinds = []model.RemedyKind{
	StartBroker, StartEmptyBroker, MoveController, ElectPreferred, ElectUnclean, BalanceLeaders,
	CancelMove, ReplaceMove, RemoveThrottle, LowerMinISR, CancelDeletion, AwaitMove, AddReplicas,
	InOrder(DisableUnclean, StartBroker),
	InOrder(ReorderReplicas, ElectUnclean),
	InOrder(ElectUnclean, StartEmptyBroker),
	InOrder(StartBroker, CancelMove),
	InOrder(CancelDeletion, StartBroker),
	InOrder(MoveController, RecreateTopic),
	InOrder(RemoveLogs, MoveController),
}

// IsTested reports whether remedies of the given kind have been verified on real brokers. It
// accepts the kinds in TestedKinds, as well as variants that:
//   - first discard a paused controller's pending request
//   - first disable unclean election
//   - elect the longest log for several partitions
func IsTested(kind model.RemedyKind) bool {
	rest := strings.TrimPrefix(string(kind), string(AbandonRequest)+"+")
	rest = strings.TrimPrefix(rest, string(DisableUnclean)+"+")

	// Electing the longest log is a reorder followed by an unclean election. Without the reorders,
	// any number of these reduces to one election.
	steps := strings.Split(rest, "+")
	steps = slices.DeleteFunc(steps, func(step string) bool { return step == string(ReorderReplicas) })
	steps = slices.Compact(steps)

	return slices.Contains(TestedKinds, model.RemedyKind(strings.Join(steps, "+")))
}
