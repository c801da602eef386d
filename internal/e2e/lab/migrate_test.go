package lab_test

import (
	"encoding/json"
	"path/filepath"
	"reflect"
	"slices"
	"testing"

	"kstate/internal/ops/migrate"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/internal/zk/server"
)

func TestMigrateCheck(t *testing.T) {
	for _, c := range []struct {
		tree string
		args []string
		code int
		out  string
	}{
		{"healthy-one-broker", nil, clitest.ExitOK, "The migration goes through.\n\nFree ids for the KRaft controllers: 3000,3001,3002\n"},
		{"healthy-one-broker", []string{"--override", "inter.broker.protocol.version=2.3"}, clitest.ExitFound, "but 3.4 is needed"},
		{"deletion-pending", nil, clitest.ExitOK, "warning  Topic clicks is being deleted\n"},
		{"two-broker-gone-and-quota", nil, clitest.ExitFound, `The migration would never begin: the new controllers would wait, and the old one would stay in charge.

error    Broker 4 is down but hosts replicas
         The new controllers will wait for every broker that has a replica.
         Fix: Start it. If it is gone for good, move its replicas to other brokers.

error    A quota in /config/users/alice is not a number: producer_byte_rate
`},
		{"two-broker-gone-and-quota", []string{"--json"}, clitest.ExitFound, `{
 "outcome": "waits",
 "findings": [
  {
   "kind": "broker-not-registered",
   "subject": "4",
   "severity": "error",
   "text": "Broker 4 is down but hosts replicas",
`},
		{"healthy-one-broker", []string{"--json"}, clitest.ExitOK, `"findings": [],`},
		{"report-77-no-auth-on-some-paths", nil, clitest.ExitUnknown, "Permission denied on /config/users\n"},
		{"secured-hidden-and-broker-gone", nil, clitest.ExitFound, "Broker 4 is down"},
	} {
		args := append([]string{"migrate", "check", "--tree", clitest.MigrationTrees + c.tree + ".json"}, c.args...)
		clitest.Kstate(t, args...).Check(t, c.code, c.out, "")
	}
}

// A live cluster also shows to whom its znodes belong.
func TestMigrateCheckOfASecuredCluster(t *testing.T) {
	f := labtest.LoadTree(t, clitest.MigrationTrees+"healthy-one-broker.json")
	_, addr := labtest.ServeTree(t, f, server.ACL{Perms: server.PermRead, Scheme: "world", ID: "anyone"})
	clitest.Kstate(t, "migrate", "check", "--zookeeper", addr+f.Chroot).Check(t, clitest.ExitOK, "note     Znodes belong to digest:kafka\n", "")
}

// A live cluster gives the same answers as its saved tree.
func TestMigrateCheckOfALiveCluster(t *testing.T) {
	t.Parallel()
	files, err := filepath.Glob(clitest.MigrationTrees + "*.json")
	if err != nil {
		t.Fatal(err)
	}
	for i, file := range files {
		if i%4 != 0 || filepath.Base(file) == "deletion-disabled.json" {
			continue // ZooKeeper does not show delete.topic.enable; and each takes a server of its own
		}
		t.Run(filepath.Base(file), func(t *testing.T) {
			f := labtest.LoadTree(t, file)
			_, addr := labtest.ServeTree(t, f)
			live := clitest.Kstate(t, "migrate", "check", "--json", "--zookeeper", addr+f.Chroot)
			saved := clitest.Kstate(t, "migrate", "check", "--json", "--tree", file)
			if a, b := predicted(t, live), predicted(t, saved); live.Code != saved.Code || !reflect.DeepEqual(a, b) {
				t.Errorf("live: exit code %d, %v\nsaved: exit code %d, %v", live.Code, a, saved.Code, b)
			}
		})
	}
}

// predicted is the report in the output, without what only one of the sources can know.
func predicted(t *testing.T, o clitest.Output) migrate.Report {
	t.Helper()
	var r migrate.Report
	if err := json.Unmarshal([]byte(o.Out), &r); err != nil {
		t.Fatalf("%v in %s %s", err, o.Out, o.Err)
	}
	r.NotChecked = nil
	r.Findings = slices.DeleteFunc(r.Findings, func(f migrate.Finding) bool { return f.Kind == "secured-znodes" })
	return r
}

func TestMigrateStatus(t *testing.T) {
	for _, c := range []struct {
		tree string
		args []string
		code int
		out  string
	}{
		{"healthy-one-broker", nil, clitest.ExitOK, `No migration is under way

Mode not known (pass --bootstrap-server): broker 1

Finalize: no, no migration is under way
Go back:  there is nothing to go back from

Next: see whether a migration would go through: kstate migrate check
`},
		{"stale-migration", nil, clitest.ExitFound, "Danger: /migration was left behind by an earlier migration."},
		{"stale-migration", []string{"--json"}, clitest.ExitFound, ` "phases": [
  "rolled-back",
  "waiting"
 ],`},
		{"fine-migration-begun-never-copied", nil, clitest.ExitOK, "The new controllers wait until all brokers are ready, if they are still running\n"},
		{"healthy-one-broker", []string{"--until", "dual-write"}, clitest.ExitUsage, ""},
	} {
		args := append([]string{"migrate", "status", "--tree", clitest.MigrationTrees + c.tree + ".json"}, c.args...)
		clitest.Kstate(t, args...).Check(t, c.code, c.out, "")
	}
}

// The way back is one transaction, and only what was confirmed is written.
func TestMigrateBack(t *testing.T) {
	t.Parallel()
	f := labtest.LoadTree(t, clitest.MigrationTrees+"two-after-rollback.json")
	store, addr := labtest.ServeTree(t, f)
	back := func(args ...string) clitest.Output {
		args = append([]string{"migrate", "back", "--zookeeper", addr + f.Chroot, "--audit-log", filepath.Join(t.TempDir(), "audit.log"), "--timeout", "0"}, args...)
		return clitest.Kstate(t, args...)
	}
	back("--dry-run").Check(t, clitest.ExitOK, "set /controller_epoch, which must have version 0\n    old 12\n    new 13\n", "")
	back("--clean", "--yes").Check(t, clitest.ExitError, "", "/controller belongs to KRaft controller 3000; omit --clean")
	there := func(path string) bool { _, code := store.Exists(f.Chroot + path); return code == server.OK }
	if !there("/migration") {
		t.Fatal("it was written without consent")
	}
	back("--yes").Check(t, clitest.ExitOK, "written\n", "")
	for _, path := range []string{"/controller", "/migration"} {
		if there(path) {
			t.Errorf("%s is still there", path)
		}
	}
	if data, _, _ := store.Get(f.Chroot + "/controller_epoch"); string(data) != "13" {
		t.Errorf("epoch %s, want 13", data)
	}
	back("--yes").Check(t, clitest.ExitOK, "there is nothing to roll back", "")
}

// Without this, the operator learns of it when the controllers are stopped already.
func TestADryRunOfTheWayBackNeedsTheZooKeeperLogin(t *testing.T) {
	t.Parallel()
	f := labtest.LoadTree(t, clitest.MigrationTrees+"two-after-rollback.json")
	_, addr := labtest.ServeTree(t, f, server.ACL{Perms: server.PermRead, Scheme: "world", ID: "anyone"})
	clitest.Kstate(t, "migrate", "back", "--dry-run", "--zookeeper", addr+f.Chroot).Check(t, clitest.ExitError, "", "kstate is not authenticated")
}
