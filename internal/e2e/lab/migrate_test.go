package lab_test

import (
	"path/filepath"
	"reflect"
	"slices"
	"testing"

	"kstate/internal/ops/migrate"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/internal/zk/server"
)

// These tests cover the commands for a migration to KRaft. They use the tree files (saved copies of a
// cluster's znodes) in clitest.MigrationTrees.

func migrationTreeFile(name string) string { return clitest.MigrationTrees + name + ".json" }

// serveMigrationTree loads a tree file into a new ZooKeeper, and returns the address with its chroot.
func serveMigrationTree(t *testing.T, file string, acl ...server.ACL) string {
	tree := labtest.LoadTree(t, file)
	_, addr := labtest.ServeTree(t, tree, acl...)
	return addr + tree.Chroot
}

type migrateCase struct {
	name       string
	tree       string
	flags      string
	wantCode   int
	wantStdout string // a part of it
}

func runMigrateCases(t *testing.T, command string, tests []migrateCase) {
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			out := runKstate(t, command+" "+tt.flags, "--tree", migrationTreeFile(tt.tree))
			checkStdout(t, out, tt.wantCode, tt.wantStdout)
		})
	}
}

func TestMigrateCheck(t *testing.T) {
	runMigrateCases(t, "migrate check", []migrateCase{
		{
			name:       "healthy",
			tree:       "healthy-one-broker",
			wantCode:   clitest.ExitOK,
			wantStdout: "The migration goes through.\n\nFree ids for the KRaft controllers: 3000,3001,3002\n",
		},
		{
			name:       "healthy as JSON",
			tree:       "healthy-one-broker",
			flags:      "--json",
			wantCode:   clitest.ExitOK,
			wantStdout: `"findings": [],`,
		},
		{
			name:       "old protocol version",
			tree:       "healthy-one-broker",
			flags:      "--override inter.broker.protocol.version=2.3",
			wantCode:   clitest.ExitFound,
			wantStdout: "but 3.4 is needed",
		},
		{
			name:       "warning only",
			tree:       "deletion-pending",
			wantCode:   clitest.ExitOK,
			wantStdout: "warning  Topic clicks is being deleted\n",
		},
		{
			name:     "two errors",
			tree:     "two-broker-gone-and-quota",
			wantCode: clitest.ExitFound,
			wantStdout: `The migration would never begin: the new controllers would wait, and the old one would stay in charge.

error    Broker 4 is down but hosts replicas
         The new controllers will wait for every broker that has a replica.
         Fix: It must be up, or its replicas must move to other brokers. kstate audit shows how.

error    A quota in /config/users/alice is not a number: producer_byte_rate
`,
		},
		{
			name:     "two errors as JSON",
			tree:     "two-broker-gone-and-quota",
			flags:    "--json",
			wantCode: clitest.ExitFound,
			wantStdout: `{
 "outcome": "waits",
 "findings": [
  {
   "kind": "broker-not-registered",
   "subject": "4",
   "severity": "error",
   "text": "Broker 4 is down but hosts replicas",
`,
		},
		{
			name:       "unreadable znodes",
			tree:       "report-77-no-auth-on-some-paths",
			wantCode:   clitest.ExitUnknown,
			wantStdout: "Permission denied on /config/users\n",
		},
		{
			name:       "error despite unreadable znodes",
			tree:       "secured-hidden-and-broker-gone",
			wantCode:   clitest.ExitFound,
			wantStdout: "Broker 4 is down",
		},
	})
}

func TestMigrateCheckNamesOwnerOfSecuredZnodes(t *testing.T) {
	addr := serveMigrationTree(t, migrationTreeFile("healthy-one-broker"), worldReadable)

	out := runKstate(t, "migrate check --zookeeper", addr)

	checkStdout(t, out, clitest.ExitOK, "note     Znodes belong to digest:kafka\n")
}

func TestMigrateCheckOfLiveClusterMatchesTreeFile(t *testing.T) {
	t.Parallel()
	files, err := filepath.Glob(clitest.MigrationTrees + "*.json")
	if err != nil {
		t.Fatal(err)
	}
	for i, file := range files {
		if i%4 != 0 {
			continue // each file needs a server, so take a sample
		}
		if filepath.Base(file) == "deletion-disabled.json" {
			continue // ZooKeeper doesn't show delete.topic.enable
		}

		t.Run(filepath.Base(file), func(t *testing.T) {
			live := runKstate(t, "migrate check --json --zookeeper", serveMigrationTree(t, file))
			saved := runKstate(t, "migrate check --json --tree", file)

			checkExit(t, live, saved.Code)
			if got, want := comparableReport(t, live), comparableReport(t, saved); !reflect.DeepEqual(got, want) {
				t.Errorf("got this for the live cluster:\n%+v\nwant the same as for its file:\n%+v", got, want)
			}
		})
	}
}

// comparableReport decodes a report, and removes the parts that depend on whether the cluster is live.
func comparableReport(t *testing.T, out clitest.Output) migrate.Report {
	t.Helper()
	var report migrate.Report
	mustDecodeJSON(t, out, &report)
	report.NotChecked = nil
	report.Findings = slices.DeleteFunc(report.Findings, func(f migrate.Finding) bool { return f.Kind == "secured-znodes" })
	return report
}

func TestMigrateStatus(t *testing.T) {
	runMigrateCases(t, "migrate status", []migrateCase{
		{
			name:     "no migration",
			tree:     "healthy-one-broker",
			wantCode: clitest.ExitOK,
			wantStdout: `No migration is under way

Mode not known (pass --bootstrap-server): broker 1

Finalize: no, no migration is under way
Go back:  there is nothing to go back from

Next: see whether a migration would go through: kstate migrate check
`,
		},
		{
			name:       "leftover znode",
			tree:       "stale-migration",
			wantCode:   clitest.ExitFound,
			wantStdout: "Danger: /migration was left behind by an earlier migration.",
		},
		{
			name:     "leftover znode as JSON",
			tree:     "stale-migration",
			flags:    "--json",
			wantCode: clitest.ExitFound,
			wantStdout: ` "phases": [
  "rolled-back",
  "waiting"
 ],`,
		},
		{
			name:       "waiting for brokers",
			tree:       "fine-migration-begun-never-copied",
			wantCode:   clitest.ExitOK,
			wantStdout: "The new controllers wait until all brokers are ready, if they are still running\n",
		},
		{
			name:     "--until with a tree file",
			tree:     "healthy-one-broker",
			flags:    "--until dual-write",
			wantCode: clitest.ExitUsage,
		},
	})
}

func TestMigrateBack(t *testing.T) {
	t.Parallel()
	tree := labtest.LoadTree(t, migrationTreeFile("two-after-rollback"))
	store, addr := labtest.ServeTree(t, tree)
	op := newOperator(t, addr+tree.Chroot)

	// Neither a dry run nor a refused command writes anything.
	out := op.run("migrate back --timeout 0 --dry-run --accept-data-loss")
	checkStdout(t, out, clitest.ExitOK, "set /controller_epoch, which must have version 0\n    old 12\n    new 13\n")
	out = op.run("migrate back --timeout 0 --clean --yes")
	checkStderr(t, out, clitest.ExitError, "/controller belongs to KRaft controller 3000; omit --clean")
	out = op.run("migrate back --timeout 0 --yes")
	checkStderr(t, out, clitest.ExitError, "Pass --bootstrap-server")
	checkZnodeExists(t, store, tree.Chroot+"/migration")

	// The rollback removes the KRaft controller's znodes, and increments the controller epoch.
	out = op.run("migrate back --timeout 0 --yes --accept-data-loss")
	checkStdout(t, out, clitest.ExitOK, "written\n")
	checkNoZnode(t, store, tree.Chroot+"/controller")
	checkNoZnode(t, store, tree.Chroot+"/migration")
	if epoch, _, _ := store.Get(tree.Chroot + "/controller_epoch"); string(epoch) != "13" {
		t.Errorf("got controller epoch %s, want 13", epoch)
	}

	out = op.run("migrate back --timeout 0 --yes")
	checkStdout(t, out, clitest.ExitOK, "there is nothing to roll back")
}

// Otherwise, the operator would find out only after stopping the KRaft controllers.
func TestMigrateBackDryRunReportsMissingLogin(t *testing.T) {
	t.Parallel()
	addr := serveMigrationTree(t, migrationTreeFile("two-after-rollback"), worldReadable)

	out := runKstate(t, "migrate back --dry-run --accept-data-loss --zookeeper", addr)

	checkStderr(t, out, clitest.ExitError, "kstate is not authenticated")
}
