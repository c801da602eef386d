package cli

import (
	"encoding/json"
	"path/filepath"
	"testing"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/system"
)

func TestMain(m *testing.M) { clitest.RunTests(m, Main, Run) }

// These tests run the basic reading commands, state and export, mostly on tree files. A tree file is a
// JSON dump of a cluster's znodes.

func TestStateAndTopicsHandleEveryReportTree(t *testing.T) {
	t.Parallel()
	for _, tree := range allReportTrees(t) {
		for _, command := range []string{"state", "topics list", "topics describe"} {
			runKstate(t, command+" --tree", tree).wantExit(exitOK)

			asJSON := runKstate(t, command+" --json --tree", tree).wantExit(exitOK)
			if !json.Valid([]byte(asJSON.stdout)) {
				asJSON.errorf("stdout is not valid JSON")
			}
		}
	}
}

func TestStateNamesUnreadableZnodes(t *testing.T) {
	wantStderrByReport := map[string]string{
		"56-topic-znode-malformed-json.json": "kstate: znode /brokers/topics/broken: payload is ",
		"55-topic-znode-null-data.json":      "kstate: znode /brokers/topics/empty: has no data (null)",
		"62-state-znode-unparsable.json":     `kstate: znode /brokers/topics/stuck/partitions/0/state: payload is "\x00\x00lost"`,
		"77-no-auth-on-some-paths.json":      "kstate: znode /config/users cannot be read: NoAuth",
	}
	for report, want := range wantStderrByReport {
		got := runKstate(t, "state --json --tree", reportFile(report))
		got.wantExit(exitOK).wantInStdout(`{"mode": "tree"`).wantInStderr(want)
	}

	// In this tree, a partition's leader_epoch is not a number.
	broken := `{"format": 1, "chroot": "", "znodes": [
		{"path": "/brokers/topics/t", "data": "{\"partitions\":{\"0\":[1]}}"},
		{"path": "/brokers/topics/t/partitions/0/state", "data": "{\"leader\":1,\"leader_epoch\":\"x\",\"isr\":[1],\"controller_epoch\":1}"}]}`
	runOnTreeText(t, broken, "state --json").
		wantExit(exitOK).
		wantInStdout(`"topic": "t", "partition": 0, "state": "unreadable", "leader": null`).
		wantInStderr("kstate: znode /brokers/topics/t/partitions/0/state: field leader_epoch is \"x\"")
	runOnTreeText(t, broken, "state").
		wantExit(exitOK).
		wantInStdout("znodes that cannot be read: 1 (listed on standard error)").
		wantInStderr("leader_epoch")
}

func TestUnreadableTreeFileIsExplained(t *testing.T) {
	runKstate(t, "state --tree testdata/nothing.json").
		wantExit(exitError).wantInStderr("tree file testdata/nothing.json: " + system.NoSuchFile)
	runOnTreeText(t, `{"format": 1, "znodes": [{"path": "/a"},`, "state").
		wantExit(exitError).wantInStderr("tree file -: the file is incomplete: it ends after znode 1, /a")
	runOnTreeText(t, `{"format": 99, "znodes": []}`, "topics list").
		wantExit(exitError).wantInStderr("format 99, but this kstate reads format 1")
}

func TestStateIsEmptyIfChrootHasNoCluster(t *testing.T) {
	got := runOnTreeText(t, `{"format": 1, "chroot": "/x", "znodes": [{"path": "/y"}]}`, "state --json")
	got.wantExit(exitOK).wantInStderr("tree file -: ignored outside the chroot /x: 1 znode\n")
	got.wantInStdout(`"brokers": []`, `"controller": {"status":"absent","id":null,"epoch":null}`)

	runKstate(t, "state --json --tree", clitest.Reports+"74-wrong-chroot.json").
		wantExit(exitOK).wantInStdout(`"partitions": []`)
}

func TestStateIsUnknownWithoutPermission(t *testing.T) {
	const allDenied = `{"format": 1, "znodes": [
		{"path": "/brokers", "error": "NoAuth"},
		{"path": "/controller", "error": "NoAuth"}]}`
	runOnTreeText(t, allDenied, "state").wantExit(exitUnknown).wantInStderr("no permission to read anything")

	const brokersDenied = `{"format": 1, "znodes": [
		{"path": "/brokers/ids", "error": "NoAuth"},
		{"path": "/brokers/topics"}]}`
	got := runOnTreeText(t, brokersDenied, "state")
	got.wantExit(exitUnknown).wantInStderr("no permission to read /brokers/ids, so the answer is incomplete")
}

func TestExportIsReadBack(t *testing.T) {
	out := filepath.Join(t.TempDir(), "tree.json")
	file := unparsableStateTree
	runKstate(t, "export --tree", file, "--out", out).wantExit(exitOK).wantInStderr("znodes written to " + out)

	original := clitest.Kstate(t, "state", "--json", "--tree", file)
	exported := clitest.Kstate(t, "state", "--json", "--tree", out)
	clitest.CheckSameState(t, original, exported)

	// Even data that kstate can't parse survives.
	runKstate(t, "export --tree", out, "--out", "-").wantExit(exitOK).wantInStdout(`"data":"\u0000\u0000lost"`)

	// The output can't be placed below a file.
	runKstate(t, "export --tree", out, "--out", filepath.Join(out, "x")).wantExit(exitError).wantInStderr("--out")
}

func TestUnreachableZooKeeperMakesResultUnknown(t *testing.T) {
	t.Parallel()
	closedAddr := system.ClosedAddress(t)
	unreachable := " --zookeeper " + closedAddr + " --zookeeper-timeout 300ms"

	runKstate(t, "state"+unreachable).wantExit(exitUnknown).wantInStderr(closedAddr).wantEmptyStdout()
	runKstate(t, "export --out -"+unreachable).wantExit(exitUnknown).wantInStderr(closedAddr)
}
