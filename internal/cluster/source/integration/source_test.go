package integration_test

import (
	"errors"
	"strings"
	"testing"
	"time"

	"kstate/internal/app"
	"kstate/internal/cluster/report"
	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/audit"
	"kstate/internal/lab"
	"kstate/internal/testkit/labtest"
	"kstate/internal/testkit/system"
	"kstate/model"
	"kstate/model/frame"
	"kstate/model/znode"
	"kstate/zkwatch"
)

// These tests serve saved tree files from a local ZooKeeper, and read them as live clusters.

// loadReportTree loads one of the tree files that reproduce faults reported by operators.
func loadReportTree(t *testing.T, name string) *state.File {
	t.Helper()
	return labtest.LoadTree(t, "../../state/testdata/reports/"+name)
}

// serveLive starts a ZooKeeper with the file's znodes, and returns a source that reads from it.
func serveLive(t *testing.T, file *state.File) source.Live {
	_, addr := labtest.ServeTree(t, file)
	return source.Live{ZooKeeper: zkwatch.Options{Servers: addr + file.Chroot}}
}

func mustSnapshot(t *testing.T, from source.Source, extent source.Extent) *state.Snapshot {
	t.Helper()
	snap, err := from.Snapshot(t.Context(), extent)
	if err != nil {
		t.Fatal(err)
	}
	return snap
}

func TestLiveClusterMatchesItsTreeFile(t *testing.T) {
	const consumerPath = "/consumers/group"
	file := loadReportTree(t, "35-auto-rebalance-imbalance.json")
	file.Znodes = append(file.Znodes, state.Znode{Path: znode.JoinChroot(file.Chroot, consumerPath)})
	live := serveLive(t, file)
	saved := file.Snapshot()
	saved.Source = "a file"

	want := listTopicsAndBrokers(t, source.File{Saved: saved})
	if len(want) < 5 {
		t.Fatalf("the file has only %q, want some topics and brokers", want)
	}
	if got := listTopicsAndBrokers(t, live); got != want {
		t.Errorf("live cluster: got %q, want %q as in the file", got, want)
	}

	// A znode that the controller doesn't need is read only on request.
	if mustSnapshot(t, live, source.ControllerZnodes).Znodes.Find(consumerPath) != nil {
		t.Errorf("the snapshot of ControllerZnodes has %s, want it left out", consumerPath)
	}
	if mustSnapshot(t, live, source.KafkaZnodes).Znodes.Find(consumerPath) == nil {
		t.Errorf("the snapshot of KafkaZnodes lacks %s", consumerPath)
	}
}

// listTopicsAndBrokers returns a summary of a source, such as "clicks orders 1,2,3".
func listTopicsAndBrokers(t *testing.T, from source.Source) string {
	t.Helper()
	cluster := state.ClusterOf(mustSnapshot(t, from, source.ControllerZnodes))
	if err := source.Unreadable(from.String(), cluster); err != nil {
		t.Fatal(err)
	}

	var topics strings.Builder
	for topic := range cluster.Topics() {
		topics.WriteString(topic.Name + " ")
	}
	return topics.String() + model.JoinIDs(model.BrokerIDs(cluster.View().Brokers()))
}

// Brokers with different identities can lock each other out. A live snapshot must have the ACLs that show it.
func TestLiveSnapshotShowsThatControllerIsLockedOut(t *testing.T) {
	writableOnlyBy := func(user string) []state.ACL {
		return []state.ACL{
			{Scheme: "digest", ID: user + ":x", Perms: "cdrwa"},
			{Scheme: "world", ID: "anyone", Perms: "r"},
		}
	}
	file := loadReportTree(t, "20-isr-only-member-dead.json")
	for i, z := range file.Znodes {
		switch z.Path {
		case znode.JoinChroot(file.Chroot, znode.ControllerPath):
			file.Znodes[i].ACL = writableOnlyBy("broker-1")
		case znode.JoinChroot(file.Chroot, znode.TopicPartitionStatePath(model.TP("payments", 2))):
			file.Znodes[i].ACL = writableOnlyBy("broker-2")
		}
	}

	audited, err := audit.Prepare(t.Context(), mustSnapshot(t, serveLive(t, file), source.ControllerZnodes))
	if err != nil {
		t.Fatal(err)
	}
	explanation, err := audited.Explain(model.Subject{Kind: model.PartitionSubject, Topic: "payments", Partition: 2})
	if err != nil {
		t.Fatal(err)
	}

	const want = "payments-2 is offline: the controller has no permission to write its state (only broker-2 can)"
	if explanation.Answer != want {
		t.Errorf("got %q, want %q", explanation.Answer, want)
	}
}

// No controller can start on this tree: each is elected and resigns, up to 200 times a second. The
// report must not name whichever broker happens to hold /controller.
func TestControllerThatKeepsResigningIsUnstable(t *testing.T) {
	znodes := app.LabZnodes(loadReportTree(t, "55-topic-znode-null-data.json").Snapshot())
	running := labtest.Start(t, lab.Options{Brokers: 1, Znodes: znodes})
	running.Await("several elections", func(f *frame.Frame) bool { return f.Controller.Epoch > 10 })
	live := source.Live{ZooKeeper: zkwatch.Options{Servers: running.Cluster().Addr()}}

	// On a busy machine, the lab may not manage two elections during a read.
	const attempts = 50
	for range attempts {
		snap := mustSnapshot(t, live, source.ControllerZnodes)
		if snap.Znodes.Find(znode.ControllerEpochPath).Mtime == 0 {
			t.Fatal("the snapshot has no timestamps")
		}

		controller := report.BuildState(state.ClusterOf(snap), "observe", "").Controller
		if controller.Status == "unstable" && controller.ID == nil {
			return
		}
	}
	t.Errorf("none of %d snapshots shows an unstable controller without an ID", attempts)
}

// Scripts must be able to tell a wrong chroot from a cluster whose state is unknown, so only the
// latter is an UnknownError.
func TestLiveSnapshotExplainsFailure(t *testing.T) {
	closedAddr := system.ClosedAddress(t)
	noServer := source.Live{ZooKeeper: zkwatch.Options{Servers: closedAddr, SessionTimeout: 300 * time.Millisecond}}

	unreadable := loadReportTree(t, "04-delete-decommissioned-broker.json")
	for i := range unreadable.Znodes {
		unreadable.Znodes[i].Error = "NoAuth"
	}

	missingChroot := serveLive(t, loadReportTree(t, "04-delete-decommissioned-broker.json"))
	missingChroot.ZooKeeper.Servers += "/nowhere"

	unusedChroot := serveLive(t, loadReportTree(t, "74-wrong-chroot.json"))

	tests := []struct {
		name        string
		from        source.Live
		wantErr     string
		wantUnknown bool
	}{
		{name: "no server", from: noServer, wantErr: closedAddr, wantUnknown: true},
		{name: "no permission", from: serveLive(t, unreadable), wantErr: "NOAUTH", wantUnknown: true},
		{name: "chroot does not exist", from: missingChroot, wantErr: "there is one under /"},
		{name: "chroot is unused", from: unusedChroot, wantErr: "is the chroot wrong?"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			_, err := tt.from.Snapshot(t.Context(), source.ControllerZnodes)

			if err == nil || !strings.Contains(err.Error(), tt.wantErr) {
				t.Errorf("got error %v, want one containing %q", err, tt.wantErr)
			}
			if _, isUnknown := errors.AsType[*source.UnknownError](err); isUnknown != tt.wantUnknown {
				t.Errorf("error is an UnknownError: got %t, want %t", isUnknown, tt.wantUnknown)
			}
		})
	}
}
