package rules

// These tests explain the subjects of every report (see report_files_test.go), and compare the
// explanations with the report's own expectations.

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// checkSameSet checks that got and want have the same elements, in any order.
func checkSameSet[T ~string](t *testing.T, what string, got, want []T) {
	t.Helper()
	checkList(t, what, slices.Sorted(slices.Values(got)), slices.Sorted(slices.Values(want))...)
}

func TestControllerExplanationsMatchReports(t *testing.T) {
	forEachReport(t, func(t *testing.T, r *report) {
		if r.Expect.Controller == nil {
			return
		}

		e := mustExplain(t, OfCluster(r.cluster), model.ControllerSubject, "")

		checkEqual(t, "State", e.State, r.Expect.Controller.Status)
		if e.State != string(model.ControllerActive) {
			checkFound(t, e, true)
		}
	})
}

func TestTopicExplanationsMatchReports(t *testing.T) {
	forEachReport(t, func(t *testing.T, r *report) {
		checker := OfCluster(r.cluster)
		for _, name := range slices.Sorted(maps.Keys(r.Expect.Topics)) {
			checkTopic(t, mustExplain(t, checker, model.TopicSubject, name), r.Expect.Topics[name])
		}
	})
}

func checkTopic(t *testing.T, e *model.Explanation, want expectedTopic) {
	t.Helper()
	checkEqual(t, e.Name+" is being deleted", e.State != NotDeleting, want.Deleting)

	switch {
	case !want.Deleting:
		checkSameSet(t, "IneligibleReasons of "+e.Name, e.IneligibleReasons, nil)
		checkSameSet(t, "BlockedBy of "+e.Name, e.BlockedBy, nil)

	case !want.Exists:
		checkFound(t, e, true)
		checkCause(t, e, "stale-delete-marker")

	default:
		checkSameSet(t, "IneligibleReasons of "+e.Name, e.IneligibleReasons, want.Reasons)
		checkSameSet(t, "BlockedBy of "+e.Name, e.BlockedBy, want.BlockedBy)
		if len(want.Reasons) > 0 {
			checkFound(t, e, true)
		}
		for _, cause := range e.Causes {
			if cause.Holds && len(cause.Evidence) == 0 {
				t.Errorf("%s: cause %s has no evidence", e.Name, cause.What)
			}
		}
	}
}

func TestPartitionExplanationsMatchReports(t *testing.T) {
	forEachReport(t, func(t *testing.T, r *report) {
		checker := OfCluster(r.cluster)
		reassigned := requestedReassignments(r.cluster)

		for _, name := range slices.Sorted(maps.Keys(r.Expect.Partitions)) {
			e := mustExplain(t, checker, model.PartitionSubject, name)
			checkPartition(t, e, r.Expect.Partitions[name])

			// A new controller starts the requested reassignments, which changes what its elections do.
			if reassigned[name] {
				continue
			}
			for electionType, results := range r.Expect.Elections {
				if result, ok := results[name]; ok {
					checkAgreesWithElection(t, e, electionType, result)
				}
			}
		}
	})
}

// requestedReassignments returns the names of the partitions in /admin/reassign_partitions.
func requestedReassignments(cluster *state.Cluster) map[string]bool {
	requested := map[string]bool{}
	if z, ok := cluster.Znode(model.ReassignPartitionsPath); ok {
		entries, _ := model.DecodeReassignPartitions(z.Path, z.Data)
		for _, entry := range entries {
			requested[entry.TopicPartition.String()] = true
		}
	}
	return requested
}

func checkPartition(t *testing.T, e *model.Explanation, want expectedPartition) {
	t.Helper()
	online := want.State == "OnlinePartition"

	checkEqual(t, "State of "+e.Name, e.State, want.State)
	checkEqual(t, e.Name+" is available", e.Availability == available, online)
	checkFound(t, e, !online || hasErrorFinding(e))
	checkSameSet(t, "Why of "+e.Name, e.Why, want.Why)
	for _, kind := range want.Why {
		checkCause(t, e, kind)
	}
}

// checkAgreesWithElection checks that a partition's explanation accounts for the result that a
// controller gave for an election.
func checkAgreesWithElection(t *testing.T, e *model.Explanation, electionType string, result electionResult) {
	t.Helper()
	var outcome string
	var agrees bool
	switch {
	case result.Leader != nil:
		outcome = fmt.Sprint("leader ", *result.Leader)
		agrees = predictsLeader(e, electionType, *result.Leader)
	case result.Error != nil:
		outcome = *result.Error
		agrees = predictsElectionError(e, electionType, *result.Error)
	default:
		outcome = "neither a leader nor an error"
	}

	if !agrees {
		t.Errorf("%s: the %s election yields %s, but the explanation has %s, %s, causes %v and replicas %+v",
			e.Name, electionType, outcome, e.Availability, e.Leadership, causeKinds(e), e.Replicas)
	}
}

func predictsLeader(e *model.Explanation, electionType string, leader int32) bool {
	if electionType == "preferred" {
		first := preferredReplica(e)
		return first.Clean && first.Broker == leader
	}

	// An unclean election chooses the first replica that it can.
	i := slices.IndexFunc(e.Replicas, func(r model.ReplicaVerdict) bool { return r.Unclean })
	return e.Found && i >= 0 && e.Replicas[i].Broker == leader
}

func predictsElectionError(e *model.Explanation, electionType, code string) bool {
	hasLiveReplica := slices.ContainsFunc(e.Replicas, func(r model.ReplicaVerdict) bool { return r.Live })
	hasNewerEpoch := hasCause(e, "newer-controller-epoch", "state-from-newer-controller-epoch")
	lacksState := hasCause(e, state.NoStateZnode)
	electedAtTakeover := hasCause(e, state.ElectableNow, "unclean-election-imminent")

	switch code {
	case "INVALID_TOPIC_EXCEPTION":
		return hasCause(e, state.TopicDeleting)
	case "PREFERRED_LEADER_NOT_AVAILABLE":
		return !preferredReplica(e).Clean || hasNewerEpoch
	case "ELIGIBLE_LEADERS_NOT_AVAILABLE":
		return !hasLiveReplica || hasNewerEpoch || hasCause(e, state.LiveIsrNotAssigned)
	case "NO_ANSWER":
		return e.Availability == unavailable &&
			hasCause(e, state.NoStateZnode, state.StateZnodeUnparsable, state.AssignmentEmpty)
	case "ELECTION_NOT_NEEDED":
		// Either the partition has a leader, or the controller gave it one when it took over.
		if electionType == "preferred" {
			hasLeader := e.Leadership == preferred || e.Leadership == notPreferred || preferredReplica(e).Leader
			return hasLeader || electedAtTakeover || lacksState
		}
		return e.Availability == available || electedAtTakeover || (lacksState && hasLiveReplica)
	}
	return false
}

// preferredReplica returns the verdict on the partition's first replica, or zero if it has none.
func preferredReplica(e *model.Explanation) model.ReplicaVerdict {
	if len(e.Replicas) == 0 {
		return model.ReplicaVerdict{}
	}
	return e.Replicas[0]
}

// subjectByProblemKind says which subject's explanation must list each kind of problem as a cause.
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
	forEachReport(t, func(t *testing.T, r *report) {
		checker := OfCluster(r.cluster)
		for _, problem := range r.Expect.Problems {
			if kind, name, ok := problem.subject(); ok {
				checkCause(t, mustExplain(t, checker, kind, name), problem.Kind)
				checkedKinds[problem.Kind] = true
			}
		}
	})

	if len(checkedKinds) < 15 {
		t.Errorf("the reports cover only %v, want at least 15 kinds of problems", slices.Sorted(maps.Keys(checkedKinds)))
	}
}

// subject returns the subject whose explanation must list p as a cause, if there is one.
func (p expectedProblem) subject() (kind model.SubjectKind, name string, ok bool) {
	kind, ok = subjectByProblemKind[p.Kind]
	switch {
	case !ok:
		return kind, "", false
	case kind == model.PartitionSubject:
		return kind, p.Partition, p.Partition != ""
	case kind == model.BrokerSubject && p.Broker != nil:
		return kind, fmt.Sprint(*p.Broker), true
	case kind == model.BrokerSubject:
		return kind, fmt.Sprint(p.Brokers[0]), true
	default:
		return kind, "", true
	}
}
