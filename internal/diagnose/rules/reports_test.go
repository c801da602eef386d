package rules

// A recordedReport is a saved cluster with a known problem, plus what a correct diagnosis must say about it
// (r.Expect; see report_files_test.go). These tests ask for an explanation of each report's controller,
// topics and partitions, as "kstate why" does, and compare it with those expectations.

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"kstate/model"
	"kstate/model/finding"
)

// checkSameSet checks that got and want have the same elements, in any order.
func checkSameSet[T ~string](t *testing.T, what string, got, want []T) {
	t.Helper()
	checkList(t, what, slices.Sorted(slices.Values(got)), slices.Sorted(slices.Values(want))...)
}

func checkFindsProblem(t *testing.T, e *finding.Explanation) {
	t.Helper()
	if !e.Found {
		t.Errorf("%s %s: got the answer %q, want one that finds a problem", e.Kind, e.Name, e.Answer)
	}
}

func TestControllerExplanationsMatchReports(t *testing.T) {
	forEachReport(t, func(t *testing.T, r *recordedReport) {
		if r.Expect.Controller == nil {
			return
		}

		e := mustExplain(t, OfCluster(r.cluster), model.ControllerSubject, "")

		checkEqual(t, "State", e.State, r.Expect.Controller.Status)
		if e.State != string(model.ControllerActive) {
			checkFindsProblem(t, e)
		}
	})
}

func TestTopicExplanationsMatchReports(t *testing.T) {
	forEachReport(t, func(t *testing.T, r *recordedReport) {
		checker := OfCluster(r.cluster)
		for _, name := range slices.Sorted(maps.Keys(r.Expect.Topics)) {
			checkTopic(t, mustExplain(t, checker, model.TopicSubject, name), r.Expect.Topics[name])
		}
	})
}

func checkTopic(t *testing.T, e *finding.Explanation, want expectedTopic) {
	t.Helper()
	gotDeleting := e.State != deletionNotRequested
	checkEqual(t, e.Name+" is being deleted", gotDeleting, want.Deleting)

	switch {
	case !want.Deleting:
		checkSameSet(t, "IneligibleReasons of "+e.Name, e.IneligibleReasons, nil)
		checkSameSet(t, "BlockedBy of "+e.Name, e.BlockedBy, nil)

	case !want.Exists: // only the deletion request is left
		checkFindsProblem(t, e)
		checkCause(t, e, "stale-delete-marker")

	default: // the topic exists, and is being deleted
		checkSameSet(t, "IneligibleReasons of "+e.Name, e.IneligibleReasons, want.Reasons)
		checkSameSet(t, "BlockedBy of "+e.Name, e.BlockedBy, want.BlockedBy)
		if len(want.Reasons) > 0 {
			checkFindsProblem(t, e)
		}
		for _, cause := range e.Causes {
			if cause.Blocking && len(cause.Evidence) == 0 {
				t.Errorf("%s: cause %s has no evidence", e.Name, cause.Kind)
			}
		}
	}
}

func TestPartitionExplanationsMatchReports(t *testing.T) {
	forEachReport(t, func(t *testing.T, r *recordedReport) {
		checker := OfCluster(r.cluster)
		for _, name := range slices.Sorted(maps.Keys(r.Expect.Partitions)) {
			checkPartition(t, mustExplain(t, checker, model.PartitionSubject, name), r.Expect.Partitions[name])
		}
	})
}

func checkPartition(t *testing.T, e *finding.Explanation, want expectedPartition) {
	t.Helper()
	wantOnline := want.State == "OnlinePartition"
	checkEqual(t, "State of "+e.Name, e.State, want.State)
	checkEqual(t, e.Name+" is available", e.Availability == partitionAvailable, wantOnline)

	// An online partition counts as a problem only if it has a finding as severe as an error.
	wantProblem := !wantOnline || hasErrorFinding(e)
	checkEqual(t, "a problem is found with "+e.Name, e.Found, wantProblem)

	checkSameSet(t, "Why of "+e.Name, e.Why, want.Why)
	for _, kind := range want.Why {
		checkCause(t, e, kind)
	}
}

// subjectByProblemKind says whose explanation must list each kind of problem as a cause: that of the
// partition, the broker or the controller.
var subjectByProblemKind = map[string]model.SubjectKind{
	"assignment-empty":             model.PartitionSubject,
	"isr-empty":                    model.PartitionSubject,
	"leader-not-in-isr":            model.PartitionSubject,
	"leader-not-preferred":         model.PartitionSubject,
	"leader-recovering":            model.PartitionSubject,
	"reassignment-complete-in-isr": model.PartitionSubject,
	"reassignment-in-progress":     model.PartitionSubject,
	"reassignment-target-missing":  model.PartitionSubject,
	"unclean-election-imminent":    model.PartitionSubject,
	"under-min-isr":                model.PartitionSubject,
	"under-replicated":             model.PartitionSubject,

	"broker-in-no-isr":             model.BrokerSubject,
	"duplicate-endpoint":           model.BrokerSubject,
	"log-dir-failure-notification": model.BrokerSubject,

	"controller-epoch-missing":      model.ControllerSubject,
	"controller-not-draining":       model.ControllerSubject,
	"controller-not-registered":     model.ControllerSubject,
	"controller-znode-persistent":   model.ControllerSubject,
	"controller-znode-unparsable":   model.ControllerSubject,
	"kraft-controller":              model.ControllerSubject,
	"migration-state-present":       model.ControllerSubject,
	"no-controller":                 model.ControllerSubject,
	"preferred-election-pending":    model.ControllerSubject,
	"preferred-election-unparsable": model.ControllerSubject,
	"reassignment-unparsable":       model.ControllerSubject,
	"reassignment-znode-present":    model.ControllerSubject,
}

func TestReportedProblemsAreCausesOfTheirSubjects(t *testing.T) {
	checkedKinds := map[string]bool{}
	forEachReport(t, func(t *testing.T, r *recordedReport) {
		checker := OfCluster(r.cluster)
		for _, problem := range r.Expect.Problems {
			subjectKind, ok := subjectByProblemKind[problem.Kind]
			if !ok {
				continue
			}
			if subjectKind == model.PartitionSubject && problem.Partition == "" {
				continue // the report doesn't say which partition has the problem
			}

			e := mustExplain(t, checker, subjectKind, problem.subjectName(subjectKind))

			checkCause(t, e, problem.Kind)
			checkedKinds[problem.Kind] = true
		}
	})

	// Make sure that the loop above hasn't skipped most kinds.
	const minKinds = 15
	if len(checkedKinds) < minKinds {
		t.Errorf("the reports cover only %v, want at least %d kinds of problems",
			slices.Sorted(maps.Keys(checkedKinds)), minKinds)
	}
}

// subjectName returns the name of the partition or broker that has the problem. If several brokers have
// it, that is the first one. The controller needs no name.
func (p expectedProblem) subjectName(kind model.SubjectKind) string {
	switch kind {
	case model.PartitionSubject:
		return p.Partition
	case model.BrokerSubject:
		if p.Broker != nil {
			return fmt.Sprint(*p.Broker)
		}
		return fmt.Sprint(p.Brokers[0])
	}
	return ""
}
