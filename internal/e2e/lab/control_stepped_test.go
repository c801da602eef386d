package lab_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
	"kstate/model"
)

// An operator can pause "kstate control", delete a topic, and step through the deletion. These tests
// cover deletions that are not stepped to their end. See control_dashboard_test.go for the dashboard.

func TestSteppedDeletionIsAbandonedOnExit(t *testing.T) {
	t.Parallel()
	cluster := startLab(t)

	auditLog, output := runPausedDeletion(t, cluster, func(dashboard) {})

	const outcome = "the deletion of orders is abandoned because kstate is resigning"
	checkContains(t, "the output", output, outcome)
	checkContains(t, "the audit log", auditLog, "done: "+outcome)
	checkOmits(t, "the audit log", auditLog, "remains in effect")
	checkNoZnode(t, cluster.store(), model.DeleteTopicPath("orders"))
	checkZnodeExists(t, cluster.store(), model.TopicPath("orders"))
}

// If kstate loses its session just as it tries to remove the deletion marker, the deletion goes ahead.
func TestSteppedDeletionReportsFailureToAbandon(t *testing.T) {
	t.Parallel()
	cluster := startLab(t)
	expireOnMarkerRemoval := model.Fault{
		Match: model.FaultMatch{
			At:   model.AtOp,
			Op:   model.DeleteOp,
			Path: model.Pattern(model.DeleteTopicPath("orders")),
			Nth:  1,
		},
		Effect: model.FaultEffect{Kind: model.ExpiresSession},
	}

	auditLog, _ := runPausedDeletion(t, cluster, func(dash dashboard) {
		dash.Do(model.InjectFault{Fault: expireOnMarkerRemoval})
		dash.Do(model.DropStep{}) // abandon the deletion
		dash.waitFor("the end of the deletion", func(f *model.Frame) bool { return f.Outcome.Done })
	})

	checkOmits(t, "the audit log", auditLog, "is abandoned", `"abandoned`)
	checkContains(t, "the audit log", auditLog, "so orders may be deleted", "done: the topic is gone")
}

// The space bar resumes the controller, which would complete the deletion.
func TestSteppedDeletionWarnsAboutSpaceBar(t *testing.T) {
	t.Parallel()
	cluster := startLab(t)
	isWarning := func(concern model.Concern) bool {
		return strings.Contains(concern.Text, "space completes the deletion of orders")
	}

	runPausedDeletion(t, cluster, func(dash dashboard) {
		dash.requestFrame()
		dash.waitFor("the warning", func(f *model.Frame) bool {
			return f.Attention != nil && slices.ContainsFunc(f.Attention.Concerns, isWarning)
		})
	})
}

// runPausedDeletion makes a paused kstate the controller and requests the deletion of orders. It then
// calls operate, quits, and checks that the session's journal can be replayed.
func runPausedDeletion(t *testing.T, cluster labCluster, operate func(dashboard)) (auditLog, output string) {
	var printed clitest.SharedText
	options := newControlOptions(t, cluster)
	options.TakeOver = true
	options.Paused = true
	options.AllowFaults = true
	options.MinTimeout = clitest.Timeout
	options.Say = func(line string) { fmt.Fprintln(&printed, line) }

	err := runControl(t.Context(), t, options, func(dash dashboard) {
		dash.waitFor("the paused takeover", func(f *model.Frame) bool { return f.Run == model.Paused && f.Controller.Self })
		dash.confirmWithoutWaiting(dash.plan(model.DeleteTopic{Topic: "orders"}))
		dash.waitFor("the paused deletion", func(f *model.Frame) bool { return f.Stepped != nil && f.Outcome.State == "held" })
		operate(dash)
	})
	if err != nil {
		t.Fatal(err)
	}

	replayed := clitest.LoadHistory(t, options.Journal.Path).Frame
	if replayed.Mode != model.ReplayMode {
		t.Errorf("the journal was loaded in mode %s, want %s", replayed.Mode, model.ReplayMode)
	}
	if replayed.Doubts > 0 {
		t.Errorf("the journal's replay has %d caveats, want none", replayed.Doubts)
	}
	return string(clitest.MustReadFile(t, options.AuditLog)), printed.String()
}
