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

// kindSeparator separates the steps in the kind of a multi-step remedy.
const kindSeparator = "+"

// JoinRemedyKinds returns the kind of a remedy whose steps have the given kinds, such as
// "disable-unclean+start-broker". Consecutive steps of one kind count once. If a step has no kind,
// as with a manual one, the remedy has none either and JoinRemedyKinds returns "".
func JoinRemedyKinds(kinds ...finding.RemedyKind) finding.RemedyKind {
	if slices.Contains(kinds, "") {
		return ""
	}

	// A kind may itself have several steps.
	var steps []string
	for _, kind := range kinds {
		steps = append(steps, strings.Split(string(kind), kindSeparator)...)
	}
	return finding.RemedyKind(strings.Join(slices.Compact(steps), kindSeparator))
}

// TestedKinds are the kinds of remedies that TestRealRemediesHold carries out on real brokers.
var TestedKinds = []finding.RemedyKind{
	StartBroker, StartEmptyBroker, MoveController, ElectPreferred, ElectUnclean, BalanceLeaders,
	CancelMove, ReplaceMove, RemoveThrottle, LowerMinISR, CancelDeletion, AwaitMove, AddReplicas,
	JoinRemedyKinds(DisableUnclean, StartBroker),
	JoinRemedyKinds(ReorderReplicas, ElectUnclean),
	JoinRemedyKinds(ElectUnclean, StartEmptyBroker),
	JoinRemedyKinds(StartBroker, CancelMove),
	JoinRemedyKinds(CancelDeletion, StartBroker),
	JoinRemedyKinds(MoveController, RecreateTopic),
	JoinRemedyKinds(RemoveLogs, MoveController),
}

// IsTested reports whether remedies of the given kind have been verified on real brokers, that is,
// whether it is one of the TestedKinds or a variant of one.
func IsTested(kind finding.RemedyKind) bool {
	// A variant may begin with one or both of these precautions.
	rest := strings.TrimPrefix(string(kind), string(AbandonRequest)+kindSeparator)
	rest = strings.TrimPrefix(rest, string(DisableUnclean)+kindSeparator)

	// A variant may also repeat "reorder-replicas+elect-unclean", which elects the replica with the
	// longest log, for several partitions. Without the reordering, that reduces to one election.
	steps := strings.Split(rest, kindSeparator)
	steps = slices.DeleteFunc(steps, func(step string) bool { return step == string(ReorderReplicas) })
	steps = slices.Compact(steps)

	return slices.Contains(TestedKinds, finding.RemedyKind(strings.Join(steps, kindSeparator)))
}
