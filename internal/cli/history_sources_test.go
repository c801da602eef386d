package cli

import (
	"path/filepath"
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
	"kstate/internal/util/shell"
)

// kstate history and kstate replay read ZooKeeper's data files, bundles and brokers' logs. A number such as
// 0x57 is a zxid, the ID of a ZooKeeper transaction. runOnZooKeeperData (replay_test.go) reads the data
// files of a real cluster, in which broker 2 becomes the leader of the offline partition orders-0.

const orders0Election = "0x57  broker 2  leader none -> 2"

// kafkaRecordingDir has the ZooKeeper data and the brokers' logs of another real cluster.
const kafkaRecordingDir = "../../internal/debug/replay/testdata/kafka-3.9.2/"

func TestHistoryReadsZooKeeperData(t *testing.T) {
	t.Parallel()
	runOnZooKeeperData(t, "history partition orders-0").wantExit(exitOK).wantInStdout(orders0Election)
	runOnZooKeeperData(t, "history partition orders-9").
		wantExit(exitError).wantInStderr("nothing about the leader of orders-9")
}

func TestHistoryStartsWithLeaderAtBeginningOfRange(t *testing.T) {
	t.Parallel()
	got := runOnZooKeeperData(t, "history partition orders-0 --from 0x57")
	got.wantExit(exitOK).wantInStdout("at the beginning: leader none")

	got = runKstate(t, "history partition unclean-0 --from 2026-12-17T14:25:12Z --to 2026-12-17T14:25:14Z",
		"--zookeeper-data", kafkaRecordingDir+"zookeeper")
	got.wantExit(exitOK).wantInStdout("at the beginning: leader 2")
}

// A bundle keeps the history in ZooKeeper's data, even after an attempt to overwrite it with itself.
func TestHistoryAndBundle(t *testing.T) {
	t.Parallel()
	bundle := filepath.Join(t.TempDir(), "bundle.zip")

	runOnZooKeeperData(t, "bundle --out", bundle).wantExit(exitOK).wantInStderr("kstate replay " + shell.Word(bundle))
	runKstate(t, "bundle --journal", bundle, "--out", bundle).wantExit(exitUsage).wantInStderr("would replace")

	runKstate(t, "history partition orders-0", bundle).wantExit(exitOK).wantInStdout(orders0Election)
}

func TestReplayReadsBrokerLogs(t *testing.T) {
	t.Parallel()
	const (
		stateChangeLog = kafkaRecordingDir + "broker-1/state-change.log.gz"
		controllerLog  = kafkaRecordingDir + "broker-1/controller.log.gz"
	)

	got := runKstate(t, "replay --json --from-state-change-log", stateChangeLog, controllerLog)
	got.wantExit(exitOK).wantInStdout(`"subject":"orders-0@2","from":"OfflineReplica","to":"ReplicaDeletionIneligible"`)

	runKstate(t, "replay", controllerLog).wantExit(exitOK).wantInStdout("\nSummary of ")
}

// With 2>&1, a note must not land inside a line of the list.
func TestReplayPrintsNotesAfterList(t *testing.T) {
	var both strings.Builder
	args := []string{"replay", "../../internal/logs/triage/testdata/outage.log.gz"}
	code := clitest.Execute(t.Context(), args, strings.NewReader(""), &both, &both)

	if code != exitOK {
		t.Errorf("got exit code %d, want %d", code, exitOK)
	}
	const wantEnd = "\nkstate: skipped (duplicate): 3 lines\n"
	if text := both.String(); !strings.HasSuffix(text, wantEnd) {
		t.Errorf("want the output to end with %q, got:\n%s", wantEnd, text[max(0, len(text)-300):])
	}
}
