package lab_test

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/wait"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/finding"
	"kstate/model/frame"
	"kstate/model/znode"
)

// An operator can pause "kstate control", delete a topic, and step through the deletion. These tests
// cover deletions that are not stepped to their end. See control_dashboard_test.go for the dashboard.

func TestSteppedDeletionIsAbandonedOnExit(t *testing.T) {
	t.Parallel()
	cluster := startLab(t)

	auditLog, output, _ := runPausedDeletion(t, cluster, func(dashboard) {})

	const outcome = "the deletion of orders is abandoned because kstate is resigning"
	checkContains(t, "the output", output, outcome)
	checkContains(t, "the audit log", auditLog, "done: "+outcome)
	checkOmits(t, "the audit log", auditLog, "remains in effect")
	checkNoZnode(t, cluster.store(), znode.DeleteTopicPath("orders"))
	checkZnodeExists(t, cluster.store(), znode.TopicPath("orders"))
}

// Until the confirmation, the deletion is only in kstate. The dashboard says so, and no file or copy has its marker.
func TestUnconfirmedDeletionIsOnlyInKstate(t *testing.T) {
	t.Parallel()
	cluster := startLab(t)
	marker := znode.DeleteTopicPath("orders")

	auditLog, _, journal := runPausedDeletion(t, cluster, func(dash dashboard) {
		dash.stepToNoWayBack()
		checkNoZnode(t, cluster.store(), marker)

		dash.Submit(command.WithoutReply(
			command.Explain{Subject: model.Subject{Kind: model.TopicSubject, Topic: "orders"}},
		))
		dash.waitFor("an explanation that calls the marker unwritten", func(f *frame.Frame) bool {
			text, _ := json.Marshal(f.Explanation)
			return strings.Contains(string(text), "not written yet")
		})

		// Another kstate sees only that the brokers have forgotten the topic.
		// It first gives them time to create a topic that is so young.
		var audit clitest.Output
		wait.For(t, "a finding", func() bool {
			audit = runKstate(t, "audit --zookeeper", cluster.addr())
			return !strings.Contains(audit.Out, "No problems found")
		})
		const hint = "a deletion of orders may be paused in kstate"
		checkContains(t, "audit", audit.Out, hint, "Q there abandons it")
		checkContains(t, "why", runKstate(t, "why topic orders --zookeeper", cluster.addr()).Out, "Q there abandons it")

		dash.Submit(command.WithoutReply(command.Rehearse{On: true}))
		copied := dash.waitFor("the copy", func(f *frame.Frame) bool { return f.Original != nil && f.Znodes != nil })
		if !copied.Znodes.Znode(marker).Missing {
			t.Errorf("the copy has %s, want it left out", marker)
		}
	})
	checkContains(t, "the audit log", auditLog, "without creating "+marker)
	checkOmits(t, "the audit log", auditLog, "confirm the deletion")

	bundle := filepath.Join(t.TempDir(), "bundle.zip")
	runKstate(t, "bundle --journal", journal, "--out", bundle)
	history := clitest.LoadHistory(t, bundle).Frame.History
	for n := history.First; n < history.End(); n++ {
		if before := history.Record(n).Before; before != nil && before.Znodes != nil && !before.Znodes.Znode(marker).Missing {
			t.Fatalf("record %d of the bundle has %s, want it left out", n, marker)
		}
	}
}

func TestConfirmedDeletionOutlivesKstate(t *testing.T) {
	t.Parallel()
	cluster := startLab(t)

	auditLog, _, _ := runPausedDeletion(t, cluster, func(dash dashboard) {
		dash.step(dash.stepToNoWayBack(), model.IOGrain)
		checkZnodeExists(t, cluster.store(), znode.DeleteTopicPath("orders"))
	})

	checkContains(t, "the audit log", auditLog, "confirm the deletion of orders")
	checkOmits(t, "the audit log", auditLog, "is abandoned")
	wait.For(t, "the next controller to delete orders", func() bool {
		_, code := cluster.store().Exists(znode.TopicPath("orders"))
		return code == server.NoNode
	})
}

// If kstate loses its session just as it writes the marker, it can't tell whether the deletion goes ahead.
func TestSteppedDeletionReportsFailureToAbandon(t *testing.T) {
	t.Parallel()
	cluster := startLab(t)
	expireOnMarker := command.Fault{
		Match: command.FaultMatch{
			At:   command.AtOp,
			Op:   command.CreateOp,
			Path: command.Pattern(znode.DeleteTopicPath("orders")),
			Nth:  1,
		},
		Effect: command.FaultEffect{Kind: command.ExpiresSession},
	}

	auditLog, _, _ := runPausedDeletion(t, cluster, func(dash dashboard) {
		dash.Submit(command.WithoutReply(command.InjectFault{Fault: expireOnMarker}))
		dash.Submit(command.WithoutReply(command.Continue{}))
		dash.waitFor("the outcome", func(f *frame.Frame) bool { return f.Pause.Dropped != nil })
	})

	// kstate may have reconnected before it exits, and seen that there is no marker.
	beforeReconnecting := strings.ReplaceAll(auditLog, "abandoned: the request was never written", "")
	checkOmits(t, "the audit log", beforeReconnecting, "is abandoned", `"abandoned`, "delete.topic.enable")
	checkContains(t, "the audit log", auditLog, "so orders may be deleted")
}

// stepToNoWayBack steps a deletion until its logs are at stake, and confirms the loss of the offsets on the way.
func (dash dashboard) stepToNoWayBack() *frame.Frame {
	f := dash.waitForPausedStep()
	for !f.Pause.ErasesLogs {
		f = dash.step(f, model.EventGrain)
	}
	return f
}

// The space bar resumes the controller, which would complete the deletion.
func TestSteppedDeletionWarnsAboutSpaceBar(t *testing.T) {
	t.Parallel()
	cluster := startLab(t)
	isWarning := func(concern finding.Concern) bool {
		return strings.Contains(concern.Text, "space completes the deletion of orders")
	}

	runPausedDeletion(t, cluster, func(dash dashboard) {
		dash.requestFrame()
		dash.waitFor("the warning", func(f *frame.Frame) bool {
			return f.Attention != nil && slices.ContainsFunc(f.Attention.Concerns, isWarning)
		})
	})
}

// runPausedDeletion makes a paused kstate the controller and requests the deletion of orders. It then
// calls operate, quits, and checks that the session's journal can be replayed.
func runPausedDeletion(t *testing.T, cluster labCluster, operate func(dashboard)) (auditLog, output, journal string) {
	var printed clitest.SharedText
	options := newControlOptions(t, cluster)
	options.TakeOver = true
	options.Paused = true
	options.AllowFaults = true
	options.MinTimeout = clitest.Timeout
	options.Say = func(line string) { fmt.Fprintln(&printed, line) }

	err := runControl(t.Context(), t, options, func(dash dashboard) {
		dash.waitFor("the paused takeover", func(f *frame.Frame) bool { return f.Run == frame.Paused && f.Controller.Self })
		dash.confirmWithoutWaiting(dash.plan(command.DeleteTopic{Topic: "orders"}))
		dash.waitFor("the paused deletion",
			func(f *frame.Frame) bool { return f.Pause.Stepped != nil && f.Outcome.State == "held" })
		operate(dash)
	})
	if err != nil {
		t.Fatal(err)
	}

	replayed := clitest.LoadHistory(t, options.Journal.Path).Frame
	if replayed.Mode != frame.ReplayMode {
		t.Errorf("the journal was loaded in mode %s, want %s", replayed.Mode, frame.ReplayMode)
	}
	if replayed.Doubts > 0 {
		t.Errorf("the journal's replay has %d caveats, want none", replayed.Doubts)
	}
	return string(clitest.MustReadFile(t, options.AuditLog)), printed.String(), options.Journal.Path
}
