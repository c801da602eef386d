package cli

import (
	"path/filepath"
	"strings"
	"testing"
	"time"

	"kstate/internal/testkit/clitest"
)

// These tests read ZooKeeper's own snapshots and transaction logs with --zookeeper-data. A number such
// as 0x4e is a zxid, the ID of a transaction.

// zookeeperDataDir is what a real cluster left behind. Broker 1 died at 0x4e, and the logs end at 0x88.
const zookeeperDataDir = "../../internal/cluster/source/testdata/past"

func TestCommandsReadZooKeeperData(t *testing.T) {
	tests := []struct {
		line       string
		wantExit   int
		wantStdout string
	}{
		{"state --at 0x4e", exitOK, "orders-0      OfflinePartition  1       [1,2]"},
		{"state --json --at 0x4e", exitOK, `"mode": "tree"`},
		{"topics list --chroot /kafka", exitOK, "payments"},
		{"topics describe --topic orders", exitOK, "orders"},
		{"why partition orders-0 --at 0x4e", exitFound, "orders-0 is offline"},
		{"why topic payments", exitFound, "broker 1 is down"},
		{"audit", exitFound, "the deletion of payments is waiting for broker 1"},
		{"check", exitFound, "broker 1 is down"},
		{"check --at 0x4d", exitOK, "healthy"},
		{"failover", exitOK, "would start"},
		{"elect preview --strategy preferred --all", exitFound, "orders-0"},
		{"topics delete --topic orders --dry-run", exitOK, "create /admin/delete_topics/orders"},
		{"reassign --list", exitOK, "no partitions are being reassigned"},
		{"export --out -", exitOK, `"path":"/kafka/brokers/topics/orders"`},
	}
	for _, tt := range tests {
		runKstate(t, tt.line+" --zookeeper-data", zookeeperDataDir).wantExit(tt.wantExit).wantInStdout(tt.wantStdout)
	}
}

func TestZooKeeperDataRejectsImpossibleRequests(t *testing.T) {
	runKstate(t, "state --zookeeper-data", zookeeperDataDir, "--at", "0x99").
		wantExit(exitUnknown).wantInStderr("ends at 0x88")
	runKstate(t, "state --zookeeper-data", zookeeperDataDir, "--at", "noon").
		wantExit(exitUsage).wantInStderr("--at noon: neither a time nor a zxid; examples: 03:12")
	runKstate(t, "state --zookeeper-data", t.TempDir()).
		wantExit(exitError).wantInStderr("there are no snapshots and no logs of ZooKeeper")
	runKstate(t, "topics delete --topic orders --zookeeper-data", zookeeperDataDir).
		wantExit(exitUsage).wantInStderr("only a live cluster can be changed; pass --dry-run")
}

func TestReplay(t *testing.T) {
	got := runKstate(t, "replay --from 0x4e --to 0x5d --zookeeper-data", zookeeperDataDir).wantExit(exitOK)

	got.wantInStdout("  0x57  broker 2  orders-0: leader none -> 2, ISR 2\n").wantInStderr("1 refused request not listed")
	if lines := strings.Count(got.stdout, "\n"); lines != 15 {
		got.errorf("got %d lines, want 15", lines)
	}
}

func TestReplayPrintsTransactionsAsJSONLines(t *testing.T) {
	type header struct {
		Zxid, Session, Type string
		At                  int64
	}
	type transaction struct {
		header
		Ops []struct{ Type, Path string }
	}
	stdout := runKstate(t, "replay --json --zookeeper-data", zookeeperDataDir).stdout
	got := clitest.JSONValues[transaction](t, stdout)
	if lines := strings.Count(stdout, "\n"); lines != 136 || len(got) != 136 {
		t.Fatalf("got %d transactions in %d lines, want 136 of each", len(got), lines)
	}

	want := header{Zxid: "0x1", Session: "0x1000073e43b0000", Type: "createSession", At: 1797524694993}
	if got[0].header != want {
		t.Errorf("first transaction: got %+v, want %+v", got[0].header, want)
	}
	ops := got[0x1e-1].Ops
	if len(ops) != 2 || ops[0].Type != "create" || ops[0].Path != "/kafka/controller" {
		t.Errorf("transaction 0x1e: got %+v, want two operations, the first creating /kafka/controller", ops)
	}
}

func readDataFile(t *testing.T, name string) string {
	return mustReadFile(t, filepath.Join(zookeeperDataDir, "version-2", name))
}

// Damage is named on a line of its own, and what can be read is still listed.
func TestReplayOfDamagedFiles(t *testing.T) {
	firstLog := readDataFile(t, "log.1.gz")
	dir := writeTempDir(t, map[string]string{
		"log.1.gz":  firstLog[:len(firstLog)/2],
		"log.55.gz": readDataFile(t, "log.55.gz"),
	})

	got := runKstate(t, "replay --zookeeper-data", dir).wantExit(exitUnknown)
	got.wantInStdout("! log.1.gz, byte ", "to 0x54 are missing\n", "payments-0: leader none -> 2, ISR 2\n")

	runKstate(t, "replay --json --zookeeper-data", dir).wantExit(exitUnknown).wantInStdout(`{"doubt":"missing",`)
}

// The log is cut off after transaction 0x4c. A command that depends on the rest must not exit with 0.
func TestTruncatedLogMakesResultUnknown(t *testing.T) {
	dir := writeTempDir(t, map[string]string{
		"log.1.gz":   readDataFile(t, "log.1.gz")[:2800],
		"snapshot.0": readDataFile(t, "snapshot.0")[:457],
	})
	const why = "log.1.gz, byte 10232: damaged: its gzip data is cut off. This is the cluster at 0x4c; what came later is not known"
	tests := []struct{ line, wantStdout string }{
		{"state", "brokers: 2"},
		{"audit", "2 brokers"},
		{"check", ""},
		{"check --format nagios", "KSTATE UNKNOWN - the readable znodes show no problems, but the check is incomplete: log.1.gz"},
		{"topics list", "orders"},
		{"export --out -", "/kafka/brokers/ids/1"},
		{"migrate status", "No migration is under way"},
		{"migrate check", "Not checked: " + why},
		{"migrate check --json", `"outcome": "unknown"`},
		{"migrate check --json", "\"not_checked\": [\n  \"" + why},
	}
	for _, tt := range tests {
		runKstate(t, tt.line+" --zookeeper-data", dir).wantExit(exitUnknown).wantInStdout(tt.wantStdout).wantInStderr(why)
	}
	for _, from := range []string{"0x40", "0x4d", "0x60"} { // the damage may hide what was asked for
		runKstate(t, "replay --from", from, "--zookeeper-data", dir).
			wantExit(exitUnknown).wantInStdout("! log.1.gz, byte 10232: damaged")
	}
	runKstate(t, "why partition nowhere-0 --zookeeper-data", dir).wantExit(exitError).wantInStderr(why)

	// The time before the damage is still known.
	runKstate(t, "replay --to 0x40 --zookeeper-data", dir).wantExit(exitOK).wantInStdout("  0x40  ")
	runKstate(t, "check --at 0x4b --zookeeper-data", dir).wantExit(exitOK).wantInStdout("healthy")
}

func TestTimeFlagsAcceptTimeWithoutDate(t *testing.T) {
	end := time.UnixMilli(1797524736630) // of the logs
	clock := func(after time.Duration) string { return end.Add(after).Format("15:04:05") }
	runKstate(t, "check --zookeeper-data", zookeeperDataDir, "--at", clock(time.Minute)).
		wantExit(exitFound).
		wantInStdout("broker 1 is down").
		wantInStderr("this is the cluster on " + end.Add(time.Minute).Format("2006-01-02 at 15:04:05") + ", after transaction 0x88 ")
	runKstate(t, "replay --zookeeper-data", zookeeperDataDir, "--from", clock(-time.Second), "--to", clock(time.Minute)).
		wantExit(exitOK).wantInStdout("  0x88  ")
	runKstate(t, "replay --zookeeper-data", zookeeperDataDir, "--from", clock(time.Minute)).
		wantExit(exitOK).
		wantInStderr("no transactions from " + end.Add(time.Minute).Format("2006-01-02 15:04:05") + "; the data ends at 0x88 ")
}

func TestReplayRejectsInvalidRange(t *testing.T) {
	wantErrorByFlags := map[string]string{
		"--at 16:25":                       "--at is for the dashboard: for a list, pass --from and --to",
		"--from 0x9 --to 0x7":              "--to 0x7 is before --from 0x9",
		"--from 0x88 --to 0x87":            "--to 0x87 is before --from 0x88",
		"--from 2030-01-01T00:00 --to 0x7": "--to 0x7 is before --from 2030-01-01 00:00:00",
	}
	for flags, want := range wantErrorByFlags {
		runKstate(t, "replay "+flags+" --zookeeper-data", zookeeperDataDir).wantExit(exitUsage).wantInStderr(want)
	}
}

func TestReplayWarnsIfRangePrecedesLogs(t *testing.T) {
	dir := writeTempDir(t, map[string]string{"log.55.gz": readDataFile(t, "log.55.gz")})

	runKstate(t, "replay --zookeeper-data", dir, "--from", "0x50").
		wantExit(exitUnknown).wantInStdout("! the logs begin only at 0x55 (")
	runKstate(t, "replay --zookeeper-data", dir, "--from", "0x55").wantExit(exitOK).wantInStdout("  0x55  ")
}

func TestHistoryAndBundle(t *testing.T) {
	t.Parallel()
	const change = "0x57  broker 2  leader none -> 2"
	const logs = "../../internal/debug/replay/testdata/kafka-3.9.2/broker-1/"

	// A partition's history comes from ZooKeeper's data.
	runKstate(t, "history partition orders-0 --zookeeper-data", zookeeperDataDir).wantExit(exitOK).wantInStdout(change)
	runKstate(t, "history partition orders-0 --zookeeper-data", zookeeperDataDir, "--from", "0x57").
		wantExit(exitOK).wantInStdout("at the beginning: leader none")
	runKstate(t, "history partition orders-9 --zookeeper-data", zookeeperDataDir).
		wantExit(exitError).wantInStderr("nothing about the leader of orders-9")
	runKstate(t, "history partition unclean-0 --from 2026-12-17T14:25:12Z --to 2026-12-17T14:25:14Z",
		"--zookeeper-data", logs+"../zookeeper").wantExit(exitOK).wantInStdout("at the beginning: leader 2")

	// A bundle keeps that history, and can't overwrite its own input.
	file := filepath.Join(t.TempDir(), "bundle.zip")
	runKstate(t, "bundle --zookeeper-data", zookeeperDataDir, "--out", file).
		wantExit(exitOK).wantInStderr("kstate replay " + file)
	runKstate(t, "bundle --journal", file, "--out", file).wantExit(exitUsage).wantInStderr("would replace")
	runKstate(t, "history partition orders-0", file).wantExit(exitOK).wantInStdout(change)

	// A broker's logs can be replayed too.
	runKstate(t, "replay --json --from-state-change-log", logs+"state-change.log.gz", logs+"controller.log.gz").
		wantExit(exitOK).
		wantInStdout(`"subject":"orders-0@2","from":"OfflineReplica","to":"ReplicaDeletionIneligible"`)
	runKstate(t, "replay", logs+"controller.log.gz").wantExit(exitOK).wantInStdout("\nSummary of ")
}

// With 2>&1, a note must not land inside a line of the list.
func TestReplayPrintsNotesAfterList(t *testing.T) {
	var both strings.Builder
	args := []string{"replay", "../../internal/logs/triage/testdata/outage.log.gz"}
	code := clitest.Execute(t.Context(), args, strings.NewReader(""), &both, &both)

	if text := both.String(); code != exitOK || !strings.HasSuffix(text, "\nkstate: skipped (duplicate): 3 lines\n") {
		t.Errorf("exit code %d, and the output ends with:\n%s", code, text[max(0, len(text)-300):])
	}
}
