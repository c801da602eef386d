package cli

import (
	"archive/zip"
	"io/fs"
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
	"kstate/internal/util/shell"
)

// ZooKeeper doesn't hold the brokers' static settings, so users pass them with --properties or
// --override. These tests check that exports, bundles and suggested commands keep them, without secrets.
//
// An export is a tree file. It has format 1, unless it needs format 2 to hold such settings.

// twoInSyncTree has one partition, t-0, with two of its three replicas in sync.
var twoInSyncTree = testTree("two-of-three-in-sync")

// belowMinISR is the finding for twoInSyncTree if min.insync.replicas is 3.
const belowMinISR = clitest.RefusesProducers

// brokerProperties has settings that change results, secrets ("hunter2"), and settings that only
// kstate control must refuse.
const brokerProperties = `broker.id=1
min.insync.replicas=3
unclean.leader.election.enable=true
create.topic.policy.class.name=com.example.Policy
ssl.keystore.password=hunter2
zookeeper.connect=hunter2.example:2181
authorizer.class.name=com.example.Authorizer
zookeeper.metadata.migration.enable=true
`

func writeBrokerProperties(t *testing.T) string {
	return writeTempFile(t, "server.properties", brokerProperties)
}

func TestOnlyControlRejectsUnsupportedSettings(t *testing.T) {
	properties := writeBrokerProperties(t)
	lines := []string{
		"state", "topics describe", "audit", "check", "why partition t-0", "failover",
		"elect preview --all --strategy preferred", "export --out -", "bundle --out -",
		"migrate status", "topics delete --topic t --dry-run",
	}
	for _, line := range lines {
		got := runKstate(t, line, "--tree", twoInSyncTree, "--properties", properties)
		if got.code != exitOK && got.code != exitFound {
			got.errorf("got exit code %d, want %d or %d", got.code, exitOK, exitFound)
		}
	}

	runKstate(t, "control --headless --properties", properties).
		wantExit(exitError).wantInStderr("authorizer.class.name")
}

func TestExportPreservesBrokerSettings(t *testing.T) {
	properties := writeBrokerProperties(t)

	export := runKstate(t, "export --out -", "--tree", twoInSyncTree, "--properties", properties).stdout

	if !strings.HasPrefix(export, `{"format": 2,`) {
		t.Errorf("want an export of format 2, got:\n%s", export)
	}
	checkOmits(t, "the export", export, "hunter2", properties)

	// The export gives the same audit without the properties file.
	wantAudit := runKstate(t, "audit --json", "--tree", twoInSyncTree, "--properties", properties).stdout
	runOnTreeText(t, export, "audit --json").wantExit(exitFound).wantInStdout(wantAudit)
}

// exportWithSettings returns the text of an export of twoInSyncTree with brokerProperties.
func exportWithSettings(t *testing.T) string {
	return runKstate(t, "export --out -", "--tree", twoInSyncTree, "--properties", writeBrokerProperties(t)).stdout
}

func TestExportOfExportKeepsSettings(t *testing.T) {
	export := exportWithSettings(t)

	runOnTreeText(t, export, "export --out -").wantExit(exitOK).wantInStdout(export)
}

func TestFlagsOverrideExportedSettings(t *testing.T) {
	export := exportWithSettings(t)                             // it has min.insync.replicas=3
	const onlyDefaults = "testdata/format2/defaults.properties" // it doesn't set min.insync.replicas

	runOnTreeText(t, export, "audit --override min.insync.replicas=2").wantExit(exitFound).wantNotInStdout(belowMinISR)
	runOnTreeText(t, export, "audit --properties", onlyDefaults).wantExit(exitFound).wantNotInStdout(belowMinISR)
}

func TestInvalidExportedSettingIsError(t *testing.T) {
	broken := strings.Replace(exportWithSettings(t), `"min.insync.replicas":"3"`, `"min.insync.replicas":"many"`, 1)

	runOnTreeText(t, broken, "audit").wantExit(exitError).wantInStderr("field broker_settings")
}

func readFromBundle(t *testing.T, bundle, name string) string {
	t.Helper()
	files, err := zip.NewReader(strings.NewReader(bundle), int64(len(bundle)))
	if err != nil {
		t.Fatal(err)
	}
	data, err := fs.ReadFile(files, name)
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

func TestExportWithoutSettingsUsesFormat1(t *testing.T) {
	noSettings := []string{"--tree", offlinePartitionsTree}
	onlySecret := []string{"--tree", offlinePartitionsTree, "--override", "ssl.keystore.password=hunter2"}
	for _, args := range [][]string{noSettings, onlySecret} {
		runKstate(t, "export --out -", args...).wantExit(exitOK).wantInStdout(`{"format": 1,`)

		bundle := runKstate(t, "bundle --out -", args...).stdout
		checkContains(t, "versions.json", readFromBundle(t, bundle, "versions.json"), `"kstate_bundle":1`)
	}
}

func TestBundleIncludesBrokerSettings(t *testing.T) {
	args := []string{"--tree", twoInSyncTree, "--properties", writeBrokerProperties(t)}
	plain := runKstate(t, "bundle --out -", args...).stdout
	masked := runKstate(t, "bundle --out - --mask hosts", args...).stdout

	for _, name := range []string{"versions.json", "tree.json"} {
		text := readFromBundle(t, plain, name)
		checkContains(t, name, text, "com.example.Policy")
		checkOmits(t, name, text, "hunter2")

		text = readFromBundle(t, masked, name)
		checkContains(t, "the masked "+name, text, `"min.insync.replicas":"3"`)
		checkOmits(t, "the masked "+name, text, "example")
	}
	checkContains(t, "findings.json", readFromBundle(t, plain, "findings.json"), belowMinISR)
}

func TestSuggestedCommandsKeepSettings(t *testing.T) {
	got := runKstate(t, "audit --override min.insync.replicas=3 --override ssl.key.password=hunter2",
		"--tree", offlinePartitionsTree)
	got.wantInStdout(" --zookeeper ... --override min.insync.replicas=3").wantNotInStdout("hunter2")
}

func TestSuggestedCommandsKeepTreeFile(t *testing.T) {
	tree := offlinePartitionsTree
	got := runKstate(t, "why replica payments-0@1 --tree", tree, "--override", "min.insync.replicas=2").wantExit(exitFound)
	got.wantInStdout("kstate why partition payments-0 --tree " + shell.Quote(tree) + " --override min.insync.replicas=2\n")

	tree = oddTopicNamesTree
	runKstate(t, "audit --tree", tree).wantExit(exitFound).wantInStdout(" --tree " + shell.Quote(tree) + "\n")
}

func TestInvalidSettingIsBlamedOnItsSource(t *testing.T) {
	for _, setting := range []string{"min.insync.replicas=0", "delete.topic.enable=maybe", "inter.broker.protocol.version=x"} {
		t.Run(setting, func(t *testing.T) {
			file := writeTempFile(t, "server.properties", setting+"\n")
			name, _, _ := strings.Cut(setting, "=")

			runKstate(t, "audit --json --tree", healthyTree, "--properties", file).
				wantExit(exitError).wantInStdout(`"bad-file"`).wantInStderr(name).wantNotInOutput("--help")
			runKstate(t, "audit --json --tree", healthyTree, "--override", setting).wantExit(exitUsage)
		})
	}
}
