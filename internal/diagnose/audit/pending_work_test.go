package audit

import (
	"fmt"
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/model"
)

// These tests check how kstate judges work that waits only for the controller. It is in progress at
// first, and shows that the controller is stuck after 90 seconds without progress. They start from
// healthyCluster, and use snapshotAfter to give all its znodes an age (see cluster_test.go).

// pendingWork has a change for each kind of work that only the controller can finish.
var pendingWork = map[string]func(*cluster){
	"deletion":                           withDeletionOf("t"),
	"new topic":                          withNewTopicV,
	"election":                           withElectionRequestForU,
	"requested reassignment":             withReassignmentRequestForU,
	"reassignment has caught up":         withReassignmentAdding3,
	"reassignment is removing a replica": withReassignmentRemoving3,
	"ISR notification":                   withISRNotificationForU,
}

const requestForU = `{"version":1,"partitions":[{"topic":"u","partition":0,"replicas":[3,2,1]}]}`

func withElectionRequestForU(c *cluster) { c.put(model.PreferredReplicaElectionPath, requestForU) }

func withReassignmentRequestForU(c *cluster) { c.put(model.ReassignPartitionsPath, requestForU) }

func withISRNotificationForU(c *cluster) {
	c.put(model.IsrChangeNotificationPath+"/isr_change_0000000001", requestForU)
}

// withNewTopicV adds a topic whose partition has no state znode yet.
func withNewTopicV(c *cluster) { c.setReplicas("v", replicas(1, 2)) }

func withReassignmentRemoving3(c *cluster) {
	c.putTopicJSON("t", `"partitions":{"0":[1,2,3]},"adding_replicas":{},"removing_replicas":{"0":[3]}`)
	c.setState("t-0", leader(1), isr(1, 2))
}

func TestRecentPendingWorkIsOnlyANote(t *testing.T) {
	for name, work := range pendingWork {
		c := clusterWith(work)
		snapshots := map[string]*state.Snapshot{
			"no progress for a minute":         c.snapshotAfter(time.Minute),
			"controller busy for nine minutes": c.busySnapshotAfter(9 * time.Minute),
		}
		for situation, snap := range snapshots {
			t.Run(name+"/"+situation, func(t *testing.T) {
				note := mustBeOneConcern(t, rules.Concerns(runAudit(t, snap).Findings))
				wantEqual(t, "severity", note.Severity, model.SeverityInfo)
				wantEqual(t, "has a fix", note.Fix != nil, false)
			})
		}
	}
}

func TestPendingWorkOfUnknownAgeIsNeitherInProgressNorStuck(t *testing.T) {
	for name, work := range pendingWork {
		c := clusterWith(work)
		snapshots := map[string]*state.Snapshot{
			"no clock":              c.Snapshot,
			"written in the future": c.snapshotAfter(-time.Hour),
		}
		for situation, snap := range snapshots {
			t.Run(name+"/"+situation, func(t *testing.T) {
				findings := runAudit(t, snap).Findings

				wantNoFinding(t, findings, rules.ControllerNotDraining)
				for _, finding := range findings {
					if finding.InProgress {
						t.Errorf("%q is marked as in progress", finding.Text)
					}
					for _, fix := range finding.Fix {
						if fix.Kind == rules.MoveController && fix.If == "" {
							t.Errorf("the fix for %q moves the controller without a condition", finding.Text)
						}
					}
				}
			})
		}
	}
}

func TestOldPendingWorkShowsThatControllerIsStuck(t *testing.T) {
	for name, work := range pendingWork {
		t.Run(name, func(t *testing.T) {
			result := runAudit(t, clusterWith(work).snapshotAfter(2*time.Minute))

			// kstate audit reports one problem, and advises moving the controller.
			mustBeOneConcern(t, rules.Concerns(result.Findings))
			first := rules.Advice(result.Findings)[0]
			wantEqual(t, "first remedy", first.Kind, rules.MoveController)
			wantEqual(t, "its condition", first.If, "")

			// kstate why and kstate check --if-down agree.
			for _, finding := range result.Findings {
				explanation, err := result.Explain(finding.About())
				if err != nil {
					t.Fatal(err)
				}
				if !explanation.Found {
					t.Errorf("got the answer %q, want a problem because %s", explanation.Answer, finding.Text)
				}
			}
			wantPrefix(t, stopVerdict(t, result, 3), "unsafe: ")
		})
	}
}

func TestWhyAndIfDownAdviseMovingStuckController(t *testing.T) {
	for name, work := range pendingWork {
		t.Run(name, func(t *testing.T) {
			result := runAudit(t, clusterWith(work).snapshotAfter(2*time.Minute))

			fixes := mustExplain(t, result.Audit, "controller").Causes[0].Fix
			wantEqual(t, "first fix of why controller", fixes[0].Kind, rules.MoveController)

			wantCommand := "kstate controller move"
			if name == "new topic" { // if it replaces a topic that was removed by hand, a move loses records
				wantCommand = "kstate why controller"
			}
			wantInOrder(t, stopVerdict(t, result, 3), "unsafe: ", wantCommand)
		})
	}
}

func TestLeadersThatAreBeingElectedNeedNoRemedy(t *testing.T) {
	c := healthyCluster()
	c.setState("u-0", leader(3), isr(2, 3, 1)) // broker 2 is preferred
	withElectionRequestForU(c)

	// One note covers both the request and the leader that is not preferred.
	note := mustBeOneConcern(t, rules.Concerns(runAudit(t, c.snapshotAfter(time.Second)).Findings))
	wantEqual(t, "findings in the note", note.Count, 2)
	wantEqual(t, "has a fix", note.Fix != nil, false)

	// A partition that has to wait for the next request is no reason to move the controller.
	c.setState("t-0", leader(3), isr(2, 3, 1))
	for _, remedy := range remediesFor(t, c.snapshotAfter(time.Second)) {
		if remedy.Kind == rules.MoveController {
			t.Errorf("got the remedy %q, want the controller left alone", remedy.Do)
		}
	}
}

func TestWorkIsNoOlderThanItsRequest(t *testing.T) {
	// The problems are an hour old, but the requests that will fix them were made a second ago.
	c := healthyCluster()
	c.setState("u-0", leader(3), isr(2, 3, 1))
	c.setTopicConfig("gone", "retention.ms", "1000")
	withElectionRequestForU(c)
	c.requestDeletion("gone")
	snap := c.snapshotAfter(time.Hour)
	requestedAt := snap.Timing.Now - time.Second.Milliseconds()
	for _, path := range []string{model.PreferredReplicaElectionPath, model.DeleteTopicPath("gone")} {
		request := snap.Znodes.Edit(path)
		request.Ctime = requestedAt
		request.Mtime = requestedAt
	}

	note := mustBeOneConcern(t, rules.Concerns(runAudit(t, snap).Findings))

	wantEqual(t, "Since", note.Since, requestedAt)
}

func TestAllWorkInProgressIsOneNote(t *testing.T) {
	work := []func(*cluster){
		withDeletionOf("gone"),
		withNewTopicV,
		withElectionRequestForU,
		withReassignmentRequestForU,
		withReassignmentAdding3,
		withISRNotificationForU,
	}

	findings := runAudit(t, clusterWith(work...).snapshotAfter(time.Second)).Findings

	if len(findings) < len(work) {
		t.Errorf("got %d findings, want at least %d", len(findings), len(work))
	}
	wantPrefix(t, mustBeOneConcern(t, rules.Concerns(findings)).Text, "in progress: ")
}

func TestAdviceMentionsPauseOnlyForKstateController(t *testing.T) {
	adviceUnder := func(controller func(*cluster)) string {
		c := clusterWith(controller, withDeletionOf("t"))
		return fmt.Sprintf("%+v", remediesFor(t, c.snapshotAfter(2*time.Minute)))
	}

	wantAbsent(t, adviceUnder(noChange), "only paused")
	wantContains(t, adviceUnder(withKstateAsController(1000)), "only paused")
}

func TestWorkBlockedByOthersIsNotBlamedOnController(t *testing.T) {
	changes := map[string]func(*cluster){
		"new replica is catching up":       allOf(withReassignmentAdding3, withState("t-0", leader(1), isr(1, 2))),
		"deletion waits for a dead broker": allOf(withReplicas("t", replicas(1, 2, 3, 4)), withDeletionOf("t")),
		"deletion waits for a shutdown":    allOf(damage[rules.BrokerStopping], withDeletionOf("t")),
		"deletion request has children":    damage[rules.DeleteMarkerNotRemovable],
		"new topic has no live broker":     withReplicas("v", replicas(4)),
		"state znode was removed":          func(c *cluster) { c.Znodes.Remove(statePath("t-0")) },
	}
	for name, change := range changes {
		t.Run(name, func(t *testing.T) {
			findings := runRules(t, clusterWith(change).snapshotAfter(time.Hour)).Findings

			if len(findings) == 0 {
				t.Error("got no findings, want one for the blocked work")
			}
			wantNoFinding(t, findings, rules.ControllerNotDraining)
		})
	}
}

func TestDashboardBlamesControllerAsTimePasses(t *testing.T) {
	snap := clusterWith(withDeletionOf("t")).snapshotAfter(0)
	var m Monitor
	m.Check(snap, observerFrame(0))

	if update := m.Check(snap, observerFrame(time.Minute)); update != nil {
		t.Errorf("after a minute, got an update, want none:\n%s", concernsText(update.Concerns))
	}

	m.Check(snap, observerFrame(2*time.Minute))
	first := m.Try().Concerns[0]
	wantEqual(t, "concern after two minutes", rules.Kind(first.Kind), rules.ControllerNotDraining)
	wantEqual(t, "its first fix", first.Fix[0].Kind, rules.MoveController)
}

func TestPartitionsThatAreBeingCreatedDoNotCountAsOffline(t *testing.T) {
	snap := clusterWith(withNewTopicV).snapshotAfter(0)
	var m Monitor

	atFirst := m.Check(snap, observerFrame(0))
	wantEqual(t, "offline at first", atFirst.Offline, 0)

	whenStuck := m.Check(snap, observerFrame(2*time.Minute))
	wantEqual(t, "offline once the controller is stuck", whenStuck.Offline, 1)
}

func TestInProgressNoteIsAboutTopicThatItsFixHelps(t *testing.T) {
	c := damagedCluster(rules.ReassignmentThrottled)
	c.put(model.ReassignPartitionsPath, `{"version":1,"partitions":[{"topic":"t","partition":0,"replicas":[1,2,3]}]}`)

	attention := monitorOnce(c.snapshotAfter(0), observerFrame(time.Minute))

	wantEqual(t, "topic of the note", attention.Find("in progress").About.Topic, "t")
}
