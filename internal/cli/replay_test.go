package cli

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"kstate/internal/testkit/clitest"
)

// zookeeperDataDir is what a real cluster left behind: broker 1 died at 0x4e.
const zookeeperDataDir = "../../internal/cluster/source/testdata/past"

// Every command that reads a cluster can look at ZooKeeper's own files.
func TestCommandsReadZooKeeperData(t *testing.T) {
	for _, c := range []struct {
		args string
		code int
		want string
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
	} {
		o := clitest.Kstate(t, append(strings.Fields(c.args), "--zookeeper-data", zookeeperDataDir)...)
		if o.Code != c.code || !strings.Contains(o.Out, c.want) {
			t.Errorf("%s: exit code %d, want %d and %q in\n%s%s", c.args, o.Code, c.code, c.want, o.Out, o.Err)
		}
	}
	clitest.Kstate(t, "state", "--zookeeper-data", zookeeperDataDir, "--at", "0x99").Check(t, exitUnknown, "", "ends at 0x88")
	clitest.Kstate(t, "state", "--zookeeper-data", zookeeperDataDir, "--at", "noon").Check(t, exitUsage, "", "--at noon: neither a time nor a zxid; examples: 03:12")
	clitest.Kstate(t, "state", "--zookeeper-data", t.TempDir()).Check(t, exitError, "", "there are no snapshots and no logs of ZooKeeper")
	clitest.Kstate(t, "topics", "delete", "--topic", "orders", "--zookeeper-data", zookeeperDataDir).Check(t, exitUsage, "", "only a live cluster can be changed; pass --dry-run")
}

func TestReplay(t *testing.T) {
	o := clitest.Kstate(t, "replay", "--zookeeper-data", zookeeperDataDir, "--from", "0x4e", "--to", "0x5d")
	o.Check(t, exitOK, "  0x57  broker 2  orders-0: leader none -> 2, ISR 2\n", "1 refused request not listed")
	if lines := strings.Count(o.Out, "\n"); lines != 15 {
		t.Errorf("%d lines\n%s", lines, o.Out)
	}
	o = clitest.Kstate(t, "replay", "--zookeeper-data", zookeeperDataDir, "--json")
	var first, multi struct {
		Zxid, Session, Type string
		At                  int64
		Ops                 []struct{ Type, Path string }
	}
	lines := strings.Split(strings.TrimSpace(o.Out), "\n")
	if err := json.Unmarshal([]byte(lines[0]), &first); err != nil || len(lines) != 136 {
		t.Fatalf("%v, %d lines", err, len(lines))
	}
	if first.Zxid != "0x1" || first.At != 1797524694993 || first.Session != "0x1000073e43b0000" || first.Type != "createSession" {
		t.Errorf("%+v", first)
	}
	if err := json.Unmarshal([]byte(lines[0x1e-1]), &multi); err != nil || len(multi.Ops) != 2 || multi.Ops[0].Type != "create" || multi.Ops[0].Path != "/kafka/controller" {
		t.Errorf("%v, %+v", err, multi)
	}
}

// Damage is named on a line of its own, and what can be read is still listed.
func TestReplayOfDamagedFiles(t *testing.T) {
	dir := t.TempDir()
	for _, name := range []string{"log.1.gz", "log.55.gz"} {
		data, err := os.ReadFile(filepath.Join(zookeeperDataDir, "version-2", name))
		if err != nil {
			t.Fatal(err)
		}
		if name == "log.1.gz" {
			data = data[:len(data)/2]
		}
		if err := os.WriteFile(filepath.Join(dir, name), data, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	o := clitest.Kstate(t, "replay", "--zookeeper-data", dir)
	o.Check(t, exitUnknown, "! log.1.gz, byte ", "")
	o.Check(t, exitUnknown, "to 0x54 are missing\n", "")
	o.Check(t, exitUnknown, "payments-0: leader none -> 2, ISR 2\n", "")
	o = clitest.Kstate(t, "replay", "--zookeeper-data", dir, "--json")
	o.Check(t, exitUnknown, `{"doubt":"missing",`, "")
}

// writeTruncatedDataDir has the first 0x4c transactions. What follows in their log is cut off.
func writeTruncatedDataDir(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	for name, size := range map[string]int{"log.1.gz": 2800, "snapshot.0": 457} {
		data, err := os.ReadFile(filepath.Join(zookeeperDataDir, "version-2", name))
		if err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(dir, name), data[:size], 0o644); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// No answer about a doubtful tree ends with exit code 0.
func TestTruncatedLogMakesResultUnknown(t *testing.T) {
	dir := writeTruncatedDataDir(t)
	const why = "log.1.gz, byte 10232: damaged: its gzip data is cut off. This is the cluster at 0x4c; what came later is not known"
	for _, c := range []struct{ args, want string }{
		{"state", "brokers: 2"},
		{"audit", "2 brokers"},
		{"check", ""},
		{"check --format nagios", "KSTATE UNKNOWN - the readable znodes show no problems, but the check is incomplete: log.1.gz"},
		{"topics list", "orders"},
		{"export --out -", "/kafka/brokers/ids/1"},
		{"migrate status", "No migration is under way"},
		{"migrate check", "Not checked: " + why},
		{"migrate check --json", `"outcome": "unknown"`},
		{"migrate check --json", `"not_checked": [
  "` + why},
	} {
		clitest.Kstate(t, append(strings.Fields(c.args), "--zookeeper-data", dir)...).Check(t, exitUnknown, c.want, why)
	}
	for _, from := range []string{"0x40", "0x4d", "0x60"} { // the damage may hide what was asked for
		clitest.Kstate(t, "replay", "--from", from, "--zookeeper-data", dir).Check(t, exitUnknown, "! log.1.gz, byte 10232: damaged", "")
	}
	clitest.Kstate(t, "replay", "--to", "0x40", "--zookeeper-data", dir).Check(t, exitOK, "  0x40  ", "")
	clitest.Kstate(t, "check", "--at", "0x4b", "--zookeeper-data", dir).Check(t, exitOK, "healthy", "")
	clitest.Kstate(t, "why", "partition", "nowhere-0", "--zookeeper-data", dir).Check(t, exitError, "", why)
}

func TestTimeFlagsAcceptTimeWithoutDate(t *testing.T) {
	end := time.UnixMilli(1797524736630)
	clock := func(after time.Duration) string { return end.Add(after).Format("15:04:05") }
	clitest.Kstate(t, "check", "--zookeeper-data", zookeeperDataDir, "--at", clock(time.Minute)).Check(t, exitFound, "broker 1 is down",
		"this is the cluster on "+end.Add(time.Minute).Format("2006-01-02 at 15:04:05")+", after transaction 0x88 ")
	clitest.Kstate(t, "replay", "--zookeeper-data", zookeeperDataDir, "--from", clock(-time.Second), "--to", clock(time.Minute)).Check(t, exitOK, "  0x88  ", "")
	clitest.Kstate(t, "replay", "--zookeeper-data", zookeeperDataDir, "--from", clock(time.Minute)).Check(t, exitOK, "",
		"no transactions from "+end.Add(time.Minute).Format("2006-01-02 15:04:05")+"; the data ends at 0x88 ")
}

func TestReplayRejectsInvalidRange(t *testing.T) {
	for args, want := range map[string]string{
		"--at 16:25":                       "--at is for the dashboard: for a list, pass --from and --to",
		"--from 0x9 --to 0x7":              "--to 0x7 is before --from 0x9",
		"--from 0x88 --to 0x87":            "--to 0x87 is before --from 0x88",
		"--from 2030-01-01T00:00 --to 0x7": "--to 0x7 is before --from 2030-01-01 00:00:00",
	} {
		clitest.Kstate(t, append([]string{"replay", "--zookeeper-data", zookeeperDataDir}, strings.Fields(args)...)...).Check(t, exitUsage, "", want)
	}
}

// A range that begins before the logs is not known as a whole.
func TestReplayWarnsIfRangePrecedesLogs(t *testing.T) {
	dir := t.TempDir()
	data, err := os.ReadFile(filepath.Join(zookeeperDataDir, "version-2", "log.55.gz"))
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, "log.55.gz"), data, 0o644); err != nil {
		t.Fatal(err)
	}
	clitest.Kstate(t, "replay", "--zookeeper-data", dir, "--from", "0x50").Check(t, exitUnknown, "! the logs begin only at 0x55 (", "")
	clitest.Kstate(t, "replay", "--zookeeper-data", dir, "--from", "0x55").Check(t, exitOK, "  0x55  ", "")
}

func TestHistoryAndBundle(t *testing.T) {
	t.Parallel()
	const change, logs = "0x57  broker 2  leader none -> 2", "../../internal/debug/replay/testdata/kafka-3.9.2/broker-1/"
	file := filepath.Join(t.TempDir(), "bundle.zip")
	clitest.Kstate(t, "history", "partition", "orders-0", "--zookeeper-data", zookeeperDataDir).Check(t, exitOK, change, "")
	clitest.Kstate(t, "history", "partition", "orders-0", "--zookeeper-data", zookeeperDataDir, "--from", "0x57").Check(t, exitOK, "at the beginning: leader none", "")
	clitest.Kstate(t, "history", "partition", "orders-9", "--zookeeper-data", zookeeperDataDir).Check(t, exitError, "", "nothing about the leader of orders-9")
	clitest.Kstate(t, "bundle", "--zookeeper-data", zookeeperDataDir, "--out", file).Check(t, exitOK, "", "kstate replay "+file)
	clitest.Kstate(t, "bundle", "--journal", file, "--out", file).Check(t, exitUsage, "", "would replace")
	clitest.Kstate(t, "history", "partition", "unclean-0", "--zookeeper-data", logs+"../zookeeper", "--from", "2026-12-17T14:25:12Z", "--to", "2026-12-17T14:25:14Z").Check(t, exitOK, "at the beginning: leader 2", "")
	clitest.Kstate(t, "history", "partition", "orders-0", file).Check(t, exitOK, change, "")
	clitest.Kstate(t, "replay", "--json", "--from-state-change-log", logs+"state-change.log.gz", logs+"controller.log.gz").Check(t, exitOK, `"subject":"orders-0@2","from":"OfflineReplica","to":"ReplicaDeletionIneligible"`, "")
	clitest.Kstate(t, "replay", logs+"controller.log.gz").Check(t, exitOK, "\nSummary of ", "")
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
