package rules

import (
	"slices"
	"strings"

	"kstate/model/finding"
)

// Kinds of remedies. They appear in the JSON output of findings, so their values must not change.
const (
	StartBroker      finding.RemedyKind = "start-broker"
	StartEmptyBroker finding.RemedyKind = "start-empty-broker"
	RestartBroker    finding.RemedyKind = "restart-broker"
	AwaitReplica     finding.RemedyKind = "await-replica"
	AwaitMove        finding.RemedyKind = "await-move"
	AddReplicas      finding.RemedyKind = "add-replicas"
	RetireBroker     finding.RemedyKind = finding.RetireBroker
	DisableUnclean   finding.RemedyKind = "disable-unclean"
	AllowUnclean     finding.RemedyKind = "allow-unclean"
	RemoveLogs       finding.RemedyKind = "remove-logs"
	MoveController   finding.RemedyKind = "move-controller"
	ElectPreferred   finding.RemedyKind = "elect-preferred"
	ElectUnclean     finding.RemedyKind = "elect-unclean"
	ElectNamed       finding.RemedyKind = "elect-named"
	ReorderReplicas  finding.RemedyKind = "reorder-replicas"
	BalanceLeaders   finding.RemedyKind = "balance-leaders"
	CancelMove       finding.RemedyKind = "cancel-move"
	ReplaceMove      finding.RemedyKind = "replace-move"
	RemoveThrottle   finding.RemedyKind = "remove-throttle"
	LowerMinISR      finding.RemedyKind = "lower-min-isr"
	CancelDeletion   finding.RemedyKind = "cancel-deletion"
	RecreateTopic    finding.RemedyKind = "recreate-topic"
	EditZnode        finding.RemedyKind = "edit-znode"

	// These are available only on the dashboard.
	AbandonRequest finding.RemedyKind = "abandon-request"
	EndPause       finding.RemedyKind = "end-pause"
)

// InOrder returns the kind of a multi-step remedy, formed by joining the given kinds with "+". It
// returns "" if any of them is empty.
func InOrder(kinds ...finding.RemedyKind) finding.RemedyKind {
	if slices.Contains(kinds, "") {
		return ""
	}

	// A kind may itself have several steps. Consecutive steps of one kind count once.
	var steps []string
	for _, kind := range kinds {
		steps = append(steps, strings.Split(string(kind), "+")...)
	}
	return finding.RemedyKind(strings.Join(slices.Compact(steps), "+"))
}

// TestedKinds are the kinds of remedies that TestRealRemediesHold carries out on real brokers.
var TestedKinds = []finding.RemedyKind{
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
//   - first abandon a paused controller's pending request
//   - first disable unclean election
//   - elect the longest log for several partitions
func IsTested(kind finding.RemedyKind) bool {
	rest := strings.TrimPrefix(string(kind), string(AbandonRequest)+"+")
	rest = strings.TrimPrefix(rest, string(DisableUnclean)+"+")

	// Electing the longest log is a reorder followed by an unclean election. Without the reorders,
	// any number of these reduces to one election.
	steps := strings.Split(rest, "+")
	steps = slices.DeleteFunc(steps, func(step string) bool { return step == string(ReorderReplicas) })
	steps = slices.Compact(steps)

	return slices.Contains(TestedKinds, finding.RemedyKind(strings.Join(steps, "+")))
}
