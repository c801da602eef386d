package admin

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"kstate/internal/testkit/system"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/command"
)

// These tests cover Execute, which writes a plan in one transaction and records it in the audit log.
// They run on an embedded ZooKeeper (see server_test.go) that holds testCluster (see cluster_test.go).

func TestExecuteWritesPlanOnce(t *testing.T) {
	zk := startServer(t, testCluster())
	plan := zk.mustPlan(planAddPartitions("t", 3))

	if err := zk.execute(plan); err != nil {
		t.Fatal(err)
	}

	data, stat, _ := zk.store.Get("/brokers/topics/t")
	if want := plan.Writes[0].Op.Data; string(data) != string(want) {
		t.Errorf("got the topic znode %s, want %s", data, want)
	}
	if want := int32(testVersion + 1); stat.Version != want {
		t.Errorf("got version %d, want %d", stat.Version, want)
	}

	err := zk.execute(plan)
	checkError(t, err, "BADVERSION: someone else changed it in the meantime; nothing was written")
}

func TestExecuteRecordsIntentAndOutcome(t *testing.T) {
	zk := startServer(t, testCluster())
	plan := zk.mustPlan(planAddPartitions("t", 3))

	if err := zk.execute(plan); err != nil {
		t.Fatal(err)
	}

	info, err := os.Stat(zk.auditPath)
	if err != nil {
		t.Fatal(err)
	}
	if !system.IsPrivate(info.Mode()) {
		t.Errorf("the audit log has mode %v, want it to be private", info.Mode())
	}

	records := zk.mustHaveAuditRecords(2)
	intent, outcome := records[0], records[1]
	if intent.Stage != "intent" || outcome.Stage != "outcome" {
		t.Errorf("got the stages %q and %q, want intent and outcome", intent.Stage, outcome.Stage)
	}
	checkContains(t, "author", intent.By, "@")
	if intent.Session == "" {
		t.Error("the intent names no ZooKeeper session")
	}
	if outcome.Plan != intent.Plan {
		t.Errorf("the outcome is for plan %v, want %v", outcome.Plan, intent.Plan)
	}
	if outcome.Outcome != "written" {
		t.Errorf("got the outcome %q, want written", outcome.Outcome)
	}

	if len(intent.Writes) != 2 {
		t.Fatalf("got the recorded writes %+v, want the topic's write and the epoch's check", intent.Writes)
	}
	recorded, planned := intent.Writes[0], plan.Writes[0]
	if recorded.Op != "set" || *recorded.Version != testVersion {
		t.Errorf("recorded %s of version %d, want set of version %d", recorded.Op, *recorded.Version, testVersion)
	}
	if want := string(planned.Before.Data); *recorded.Old != want {
		t.Errorf("recorded the old data %s, want %s", *recorded.Old, want)
	}
	if want := string(planned.Op.Data); *recorded.New != want {
		t.Errorf("recorded the new data %s, want %s", *recorded.New, want)
	}
}

func TestExecuteWritesNothingIfAnotherClientWasFaster(t *testing.T) {
	tests := []struct {
		name        string
		change      PlanFunc
		rivalWrite  server.Op // made between planning and writing
		wantErr     string
		wantMissing string // a znode that the plan would have created, if the rival hasn't
	}{
		{
			name:        "topic appears",
			change:      planSmallTopic("new"),
			rivalWrite:  server.Create("/brokers/topics/new", []byte("{}"), 0),
			wantErr:     "create /brokers/topics/new: NODEEXISTS: someone else created it",
			wantMissing: "/config/topics/new",
		},
		{
			name:        "topic's config appears",
			change:      planSmallTopic("new"),
			rivalWrite:  server.Create("/config/topics/new", []byte("{}"), 0),
			wantErr:     "create /config/topics/new: NODEEXISTS",
			wantMissing: "/brokers/topics/new",
		},
		{
			name:        "topic changes",
			change:      planDeletion("t"),
			rivalWrite:  setOp("/brokers/topics/t", "{}"),
			wantErr:     "check /brokers/topics/t v4: BADVERSION",
			wantMissing: "/admin/delete_topics/t",
		},
		{
			name:       "same deletion is requested",
			change:     planDeletion("t"),
			rivalWrite: createOp("/admin/delete_topics/t"),
			wantErr:    "create /admin/delete_topics/t: NODEEXISTS",
		},
		{
			name:       "another election is requested",
			change:     planElection("t"),
			rivalWrite: createOp("/admin/preferred_replica_election"),
			wantErr:    "NODEEXISTS",
		},
		{
			name:       "new controller is elected",
			change:     planControllerMove,
			rivalWrite: setOp("/controller_epoch", "8"),
			wantErr:    "check /controller_epoch v4: BADVERSION",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			zk := startServer(t, testCluster())
			plan := zk.mustPlan(tt.change)
			zk.apply(tt.rivalWrite)

			writeErr := mustBeWriteError(t, zk.execute(plan))

			checkContains(t, "error", writeErr.Error(), tt.wantErr, "nothing was written")
			if writeErr.Unknown {
				t.Error("the outcome is unknown, want a definite failure")
			}
			if got := zk.mustHaveAuditRecords(2)[1].Outcome; got != writeErr.Error() {
				t.Errorf("recorded the outcome %q, want %q", got, writeErr)
			}
			zk.checkExists("/controller", true)
			if tt.wantMissing != "" {
				zk.checkExists(tt.wantMissing, false)
			}
		})
	}
}

func TestExecuteRejectsRefusedOrEmptyPlan(t *testing.T) {
	zk := startServer(t, testCluster())
	refused := zk.mustPlan(planDeletion("t"))
	refused.Checks = append(refused.Checks, command.PlanCheck{OK: false, Saw: "it would do harm"})

	for name, plan := range map[string]*Plan{"refused": refused, "empty": {}} {
		if err := zk.execute(plan); err == nil {
			t.Errorf("%s plan: got no error, want one", name)
		}
	}
	zk.mustHaveAuditRecords(0)
}

func TestExecuteWritesNothingWithoutAuditRecord(t *testing.T) {
	zk := startServer(t, testCluster())
	plan := zk.mustPlan(planDeletion("t"))
	zk.audit.Close()

	err := zk.execute(plan)

	checkContains(t, "error", fmt.Sprint(err), "nothing was written, because it could not be recorded")
	zk.checkExists("/admin/delete_topics/t", false)
}

func TestOpenAuditFailsBelowRegularFile(t *testing.T) {
	file := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(file, nil, 0o600); err != nil {
		t.Fatal(err)
	}

	if _, err := OpenAudit(filepath.Join(file, "below-a-file")); err == nil {
		t.Error("got no error, want one")
	}
}

func TestSecretsAreMaskedInPlanAndAuditLog(t *testing.T) {
	const path = "/config/topics/t"
	data := []byte(`{"version":1,"config":{"a.password":"hush","b":"c"}}`)
	plan := &command.Plan{Writes: []command.PlannedWrite{{
		Op:     model.Op{Kind: model.OpSet, Path: path, Data: data},
		Before: model.Znode{Path: path, Data: data},
	}}}
	zk := startServer(t, testCluster())

	if err := zk.audit.RecordIntent(plan, 0); err != nil {
		t.Fatal(err)
	}

	for _, line := range fullText(plan) {
		checkOmits(t, "plan's text", line.Text, "hush")
	}
	recorded := zk.auditRecords()[0].Writes[0]
	checkOmits(t, "recorded old data", *recorded.Old, "hush")
	checkOmits(t, "recorded new data", *recorded.New, "hush")
	checkContains(t, "recorded new data", *recorded.New, `"b":"c"`)
}
