package integration_test

import (
	"context"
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
	"kstate/model"
	"kstate/zkwatch"
)

func reportTree(t *testing.T, name string) *state.File {
	t.Helper()
	return labtest.LoadTree(t, "../../state/testdata/reports/"+name)
}

func liveOf(t *testing.T, f *state.File) source.Live {
	_, addr := labtest.ServeTree(t, f)
	return source.Live{ZooKeeper: zkwatch.Options{Servers: addr + f.Chroot}}
}

// A live cluster and its saved tree must give the same answers.
func TestSourcesAreAlike(t *testing.T) {
	f := reportTree(t, "35-auto-rebalance-imbalance.json")
	f.Znodes = append(f.Znodes, state.Znode{Path: model.JoinChroot(f.Chroot, "/consumers/group")})
	live := liveOf(t, f)
	ctx := context.Background()
	var counts []string
	saved := f.Snapshot()
	saved.Source = "a file"
	for _, from := range []source.Source{source.File{Saved: saved}, live} {
		snap, err := from.Snapshot(ctx, source.ControllerZnodes)
		if err != nil {
			t.Fatal(err)
		}
		s := state.ClusterOf(snap)
		if err := source.Unreadable(from.String(), s); err != nil {
			t.Fatal(err)
		}
		var text strings.Builder
		for topic := range s.Topics() {
			text.WriteString(topic.Name + " ")
		}
		counts = append(counts, text.String()+model.JoinIDs(model.BrokerIDs(s.View().Brokers())))
	}
	if counts[0] != counts[1] || len(counts[0]) < 5 {
		t.Errorf("the file shows %q, the live cluster %q", counts[0], counts[1])
	}
	for _, extent := range []source.Extent{source.ControllerZnodes, source.AllZnodes} {
		all := extent.Scope == source.ScopeAll
		got, err := live.Snapshot(ctx, extent)
		if err != nil {
			t.Fatal(err)
		}
		if has := got.Znodes.Find("/consumers/group") != nil; has != all {
			t.Errorf("all %v: /consumers/group is in the file: %v", all, has)
		}
	}
}

// Brokers with different identities can lock each other out. A live cluster must show that.
func TestWhoMayWriteALiveCluster(t *testing.T) {
	f := reportTree(t, "20-isr-only-member-dead.json")
	for i := range f.Znodes {
		only := func(user string) []state.ACL {
			return []state.ACL{{Scheme: "digest", ID: user + ":x", Perms: "cdrwa"}, {Scheme: "world", ID: "anyone", Perms: "r"}}
		}
		switch f.Znodes[i].Path {
		case model.JoinChroot(f.Chroot, model.ControllerPath):
			f.Znodes[i].ACL = only("broker-1")
		case model.JoinChroot(f.Chroot, model.TopicPartitionStatePath(model.TP("payments", 2))):
			f.Znodes[i].ACL = only("broker-2")
		}
	}
	got, err := liveOf(t, f).Snapshot(context.Background(), source.ControllerZnodes)
	if err != nil {
		t.Fatal(err)
	}
	audited, err := audit.New(got)
	if err != nil {
		t.Fatal(err)
	}
	e, err := audited.Explain(model.Subject{Kind: model.PartitionSubject, Topic: "payments", Partition: 2})
	if err != nil || e.Answer != "payments-2 is offline: the controller has no permission to write its state (only broker-2 can)" {
		t.Errorf("%q, %v", e.Answer, err)
	}
}

// No controller can start on this tree: each is elected and resigns, up to 200 times a second.
// Whom /controller names at the moment is chance.
func TestAControllerThatDoesNotStayIsNotActive(t *testing.T) {
	d := labtest.Start(t, lab.Options{Brokers: 1, Znodes: app.LabZnodes(reportTree(t, "55-topic-znode-null-data.json").Snapshot())})
	d.Await("several elections", func(f *model.Frame) bool { return f.Controller.Epoch > 10 })
	live := source.Live{ZooKeeper: zkwatch.Options{Servers: d.Cluster().Addr()}}
	// On a busy machine, the lab may not manage two elections during a read.
	const reads = 50
	for range reads {
		snap, err := live.Snapshot(context.Background(), source.ControllerZnodes)
		if err != nil {
			t.Fatal(err)
		}
		if snap.Znodes.Find(model.ControllerEpochPath).Mtime == 0 {
			t.Fatal("the snapshot has no times")
		}
		if c := report.BuildState(state.ClusterOf(snap), "observe", "").Controller; c.Status == "unstable" && c.ID == nil {
			return
		}
	}
	t.Errorf("none of %d reads has found the controller unstable", reads)
}

// Scripts must be able to tell a wrong address from a cluster that doesn't answer.
func TestWhyASourceCannotBeRead(t *testing.T) {
	secret := reportTree(t, "04-delete-decommissioned-broker.json")
	for i := range secret.Znodes {
		secret.Znodes[i].Error = "NoAuth"
	}
	chroot := liveOf(t, reportTree(t, "04-delete-decommissioned-broker.json"))
	chroot.ZooKeeper.Servers += "/nowhere"
	for name, c := range map[string]struct {
		from    source.Live
		want    string
		unknown bool
	}{
		"no server":         {source.Live{ZooKeeper: zkwatch.Options{Servers: "127.0.0.1:1", SessionTimeout: 300 * time.Millisecond}}, "127.0.0.1:1", true},
		"no permission":     {liveOf(t, secret), "NOAUTH", true},
		"no such chroot":    {chroot, "there is one under /", false},
		"an unused cluster": {liveOf(t, reportTree(t, "74-wrong-chroot.json")), "is the chroot wrong?", false},
	} {
		_, err := c.from.Snapshot(context.Background(), source.ControllerZnodes)
		if _, unknown := errors.AsType[*source.UnknownError](err); err == nil || unknown != c.unknown || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v (unknown: %v), want %q", name, err, unknown, c.want)
		}
	}
}
