package cli

import (
	"path/filepath"
	"testing"
)

// These tests damage a copy of ZooKeeper's own data files, and read it with --zookeeper-data. A number such as
// 0x55 is a zxid, the ID of a transaction. In the intact files (zookeeperDataDir), log.1.gz has the
// transactions 0x1 to 0x54, and log.55.gz has the rest.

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

// writeTruncatedData returns a data directory whose only log is cut off after transaction 0x4c.
func writeTruncatedData(t *testing.T) (dir string) {
	const keptBytes = 2800 // of the gzip file; they unpack to the first 10232 bytes of the log
	return writeTempDir(t, map[string]string{
		"log.1.gz":   readDataFile(t, "log.1.gz")[:keptBytes],
		"snapshot.0": readDataFile(t, "snapshot.0"),
	})
}

// A command that depends on the lost transactions must not exit with 0.
func TestTruncatedLogMakesResultUnknown(t *testing.T) {
	dir := writeTruncatedData(t)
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
}

func TestTimeBeforeTruncationIsStillKnown(t *testing.T) {
	dir := writeTruncatedData(t)

	runKstate(t, "replay --to 0x40 --zookeeper-data", dir).wantExit(exitOK).wantInStdout("  0x40  ")
	runKstate(t, "check --at 0x4b --zookeeper-data", dir).wantExit(exitOK).wantInStdout("healthy")
}

func TestReplayWarnsIfRangePrecedesLogs(t *testing.T) {
	dir := writeTempDir(t, map[string]string{"log.55.gz": readDataFile(t, "log.55.gz")})

	runKstate(t, "replay --zookeeper-data", dir, "--from", "0x50").
		wantExit(exitUnknown).wantInStdout("! the logs begin only at 0x55 (")
	runKstate(t, "replay --zookeeper-data", dir, "--from", "0x55").wantExit(exitOK).wantInStdout("  0x55  ")
}
