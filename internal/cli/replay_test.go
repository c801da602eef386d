package cli

import (
	"strings"
	"testing"
	"time"

	"kstate/internal/testkit/clitest"
)

// These tests read ZooKeeper's own snapshots and transaction logs with --zookeeper-data. A number such
// as 0x4e is a zxid, the ID of a transaction.

// zookeeperDataDir is what a real cluster left behind. Its logs have the transactions 0x1 to 0x88:
//
//	0x1e  a broker becomes the controller
//	0x4e  broker 1 dies, and orders-0 goes offline
//	0x55  the second log file, log.55.gz, begins
//	0x57  broker 2 becomes the leader of orders-0
const zookeeperDataDir = "../../internal/cluster/source/testdata/past"

// lastTransactionTime is the time of transaction 0x88.
var lastTransactionTime = time.UnixMilli(1797524736630)

// runOnZooKeeperData runs a command line with --zookeeper-data for zookeeperDataDir.
func runOnZooKeeperData(t *testing.T, line string, extraArgs ...string) commandResult {
	t.Helper()
	return runKstate(t, line, append(extraArgs, "--zookeeper-data", zookeeperDataDir)...)
}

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
		runOnZooKeeperData(t, tt.line).wantExit(tt.wantExit).wantInStdout(tt.wantStdout)
	}
}

func TestZooKeeperDataRejectsImpossibleRequests(t *testing.T) {
	runOnZooKeeperData(t, "state --at 0x99").
		wantExit(exitUnknown).wantInStderr("ends at 0x88")
	runOnZooKeeperData(t, "state --at noon").
		wantExit(exitUsage).wantInStderr("--at noon: neither a time nor a zxid; examples: 03:12")
	runKstate(t, "state --zookeeper-data", t.TempDir()).
		wantExit(exitError).wantInStderr("there are no snapshots and no logs of ZooKeeper")
	runOnZooKeeperData(t, "topics delete --topic orders").
		wantExit(exitUsage).wantInStderr("only a live cluster can be changed; pass --dry-run")
}

func TestReplay(t *testing.T) {
	got := runOnZooKeeperData(t, "replay --from 0x4e --to 0x5d").wantExit(exitOK)

	got.wantInStdout("  0x57  broker 2  orders-0: leader none -> 2, ISR 2\n").wantInStderr("1 refused request not listed")
	const wantLines = 15 // the 16 transactions in the range, less the refused one
	if lines := strings.Count(got.stdout, "\n"); lines != wantLines {
		got.errorf("got %d lines, want %d", lines, wantLines)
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
	stdout := runOnZooKeeperData(t, "replay --json").stdout
	got := clitest.JSONValues[transaction](t, stdout)
	const wantCount = 0x88 // one for each zxid
	if lines := strings.Count(stdout, "\n"); lines != wantCount || len(got) != wantCount {
		t.Fatalf("got %d transactions in %d lines, want %d of each", len(got), lines, wantCount)
	}

	want := header{Zxid: "0x1", Session: "0x1000073e43b0000", Type: "createSession", At: 1797524694993}
	if got[0].header != want {
		t.Errorf("first transaction: got %+v, want %+v", got[0].header, want)
	}

	const controllerElectionZxid = 0x1e
	ops := got[controllerElectionZxid-1].Ops // zxids count from 1
	if len(ops) != 2 || ops[0].Type != "create" || ops[0].Path != "/kafka/controller" {
		t.Errorf("transaction 0x1e: got %+v, want two operations, the first creating /kafka/controller", ops)
	}
}

func TestTimeFlagsAcceptTimeWithoutDate(t *testing.T) {
	afterEnd := lastTransactionTime.Add(time.Minute)
	clockBeforeEnd := lastTransactionTime.Add(-time.Second).Format(time.TimeOnly)
	clockAfterEnd := afterEnd.Format(time.TimeOnly)

	// kstate takes the date from the logs.
	got := runOnZooKeeperData(t, "check --at", clockAfterEnd)
	got.wantExit(exitFound).wantInStdout("broker 1 is down")
	got.wantInStderr("this is the cluster on " + afterEnd.Format("2006-01-02 at 15:04:05") + ", after transaction 0x88 ")

	got = runOnZooKeeperData(t, "replay", "--from", clockBeforeEnd, "--to", clockAfterEnd)
	got.wantExit(exitOK).wantInStdout("  0x88  ")

	got = runOnZooKeeperData(t, "replay --from", clockAfterEnd)
	got.wantExit(exitOK)
	got.wantInStderr("no transactions from " + afterEnd.Format(time.DateTime) + "; the data ends at 0x88 ")
}

func TestReplayRejectsInvalidRange(t *testing.T) {
	wantErrorByFlags := map[string]string{
		"--at 16:25":                       "--at is for the dashboard: for a list, pass --from and --to",
		"--from 0x9 --to 0x7":              "--to 0x7 is before --from 0x9",
		"--from 0x88 --to 0x87":            "--to 0x87 is before --from 0x88",
		"--from 2030-01-01T00:00 --to 0x7": "--to 0x7 is before --from 2030-01-01 00:00:00",
	}
	for flags, want := range wantErrorByFlags {
		runOnZooKeeperData(t, "replay "+flags).wantExit(exitUsage).wantInStderr(want)
	}
}
