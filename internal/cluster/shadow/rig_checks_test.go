package shadow

// This file holds the checks of a testRig (see rig_test.go). They cover what has happened since the
// last resetResults. checkFollows begins with such a reset.

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"kstate/model"
)

// checkFollows runs action and lets the cluster settle. The controller must make some transitions,
// and the tracker must report the same ones, without a divergence.
func (r *testRig) checkFollows(what string, action func()) {
	r.t.Helper()
	r.resetResults()

	action()
	r.settle()

	if len(r.actual) == 0 {
		r.t.Errorf("%s: the controller made no transition", what)
	}
	r.checkSameTransitions(what, r.actual)
	if len(r.output.Divergences) > 0 {
		r.t.Errorf("%s: got divergences %v, want none", what, r.output.Divergences)
	}
}

// checkSameTransitions compares the reported transitions with want, ignoring order and repetitions.
func (r *testRig) checkSameTransitions(what string, want []string) {
	r.t.Helper()
	omitted := difference(want, r.reported)
	invented := difference(r.reported, want)
	if len(omitted) > 0 || len(invented) > 0 {
		r.t.Errorf("%s: the tracker omitted %q and invented %q", what, omitted, invented)
	}
}

// difference returns the elements of a that are not in b.
func difference(a, b []string) []string {
	return slices.DeleteFunc(slices.Clone(a), func(s string) bool { return slices.Contains(b, s) })
}

// checkPartitionTransitions checks the reported transitions of partitions, in order, ignoring those
// of replicas. It also checks that the tracker is following and has reported no trouble.
func (r *testRig) checkPartitionTransitions(want ...string) {
	r.t.Helper()
	isOfReplica := func(transition string) bool { return strings.Contains(transition, "@") }
	got := slices.DeleteFunc(slices.Clone(r.reported), isOfReplica)
	if !slices.Equal(got, want) {
		r.t.Errorf("got partition transitions %q, want %q", got, want)
	}

	r.checkTrackerIsActive()
	r.checkDivergedPartitions(0)
	r.checkOutputLacks(internalErrorCode)
	r.checkOutputLacks("cannot follow")
}

// checkNoPartitionTransitions is like checkPartitionTransitions, and allows only transitions of replicas.
func (r *testRig) checkNoPartitionTransitions() {
	r.t.Helper()
	r.checkPartitionTransitions()
}

func (r *testRig) checkNothingReported() {
	r.t.Helper()
	if len(r.reported) > 0 {
		r.t.Errorf("got transitions %q, want none", r.reported)
	}
}

func (r *testRig) checkReported(transition string) {
	r.t.Helper()
	if !slices.Contains(r.reported, transition) {
		r.t.Errorf("got transitions %q, want them to include %q", r.reported, transition)
	}
}

// checkReportedAsInferred checks that a transition was reported, and marked as resting on an assumption.
func (r *testRig) checkReportedAsInferred(transition string) {
	r.t.Helper()
	r.checkReported(transition)
	checkEqual(r.t, transition+" is marked as inferred", r.inferred[transition], true)
}

// checkReportedAsObserved checks that a transition was reported, and not marked as inferred.
func (r *testRig) checkReportedAsObserved(transition string) {
	r.t.Helper()
	r.checkReported(transition)
	checkEqual(r.t, transition+" is marked as inferred", r.inferred[transition], false)
}

func (r *testRig) checkNoDivergence() {
	r.t.Helper()
	if len(r.output.Divergences) > 0 {
		r.t.Errorf("got divergences %v, want none", r.output.Divergences)
	}
}

// checkDivergedPartitions checks how many partitions the tracker's status lists as diverged.
func (r *testRig) checkDivergedPartitions(want int) {
	r.t.Helper()
	if got := r.tracker.status().Diverged; len(got) != want {
		r.t.Errorf("got diverged partitions %v, want %d", got, want)
	}
}

// checkTrackerIsActive checks that the tracker's status is Following.
func (r *testRig) checkTrackerIsActive() {
	r.t.Helper()
	if status := r.tracker.status(); !status.Following {
		r.t.Errorf("the tracker is not following: %s; notices: %v", status.Why, r.output.Notices)
	}
}

// checkTrackerIsBlocked checks that the tracker is not following, for a reason that contains wantReason.
func (r *testRig) checkTrackerIsBlocked(wantReason string) {
	r.t.Helper()
	if status := r.tracker.status(); status.Following || !strings.Contains(status.Why, wantReason) {
		r.t.Errorf("got status %+v, want it not following because of %q", status, wantReason)
	}
}

// checkAllChangesApplied checks that no znode change is still waiting in the tracker's queue.
func (r *testRig) checkAllChangesApplied() {
	r.t.Helper()
	checkEqual(r.t, "oldest change that the tracker has not applied", r.tracker.changes.head(), nil)
}

// checkTrackedLeader checks that the tracker has tp online with the given leader.
func (r *testRig) checkTrackedLeader(tp model.TopicPartition, want int32) {
	r.t.Helper()
	view := r.trackerView()
	checkEqual(r.t, "state in the tracker", view.PartitionState(tp), model.OnlinePartition)
	checkEqual(r.t, "leader in the tracker", view.Leadership(tp).Leader, want)
}

func (r *testRig) checkNotice(phrase string) {
	r.t.Helper()
	if !slices.ContainsFunc(r.output.Notices, func(n Notice) bool { return strings.Contains(n.Text, phrase) }) {
		r.t.Errorf("got notices %v, want one that contains %q", r.output.Notices, phrase)
	}
}

// internalErrorCode is the name of codeNotWritten, which must never be shown.
const internalErrorCode = "NOAUTH"

// checkOutputLacks checks that no notice or record contains phrase.
func (r *testRig) checkOutputLacks(phrase string) {
	r.t.Helper()
	texts := []string{fmt.Sprint(r.output.Notices)}
	for _, record := range r.output.Records {
		texts = append(texts, fmt.Sprintf("%#v", record.Step))
	}
	for _, text := range texts {
		if strings.Contains(text, phrase) {
			r.t.Errorf("got output %s, want none that contains %q", text, phrase)
		}
	}
}

// checkNoEventAbandoned checks that the tracker never gave up waiting for one of the controller's writes.
func (r *testRig) checkNoEventAbandoned() {
	r.t.Helper()
	r.checkOutputLacks("which it did not write")
}

func checkEqual[T comparable](t *testing.T, what string, got, want T) {
	t.Helper()
	if got != want {
		t.Errorf("%s: got %v, want %v", what, got, want)
	}
}
