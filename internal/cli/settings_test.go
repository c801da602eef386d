package cli

import (
	"archive/zip"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/debug/timeline"
	"kstate/internal/testkit/clitest"
	"kstate/internal/util/shell"
)

// brokerProperties has settings that change answers, secrets, and what only kstate control must refuse.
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
	path := filepath.Join(t.TempDir(), "server.properties")
	if err := os.WriteFile(path, []byte(brokerProperties), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestOnlyControlRejectsUnsupportedSettings(t *testing.T) {
	properties := writeBrokerProperties(t)
	for _, line := range []string{"state", "topics describe", "audit", "check", "why partition t-0", "failover", "elect preview --all --strategy preferred",
		"export --out -", "bundle --out -", "migrate status", "topics delete --topic t --dry-run"} {
		o := clitest.Kstate(t, append(strings.Fields(line), "--tree", clitest.TreeFile(t, "two-of-three-in-sync"), "--properties", properties)...)
		if o.Code != exitOK && o.Code != exitFound {
			t.Errorf("%s: exit code %d: %s", line, o.Code, o.Err)
		}
	}
	clitest.Kstate(t, "control", "--headless", "--properties", properties).Check(t, exitUsage, "", "authorizer.class.name")
}

func TestExportPreservesBrokerSettings(t *testing.T) {
	tree, properties := clitest.TreeFile(t, "two-of-three-in-sync"), writeBrokerProperties(t)
	saved := clitest.Kstate(t, "export", "--tree", tree, "--properties", properties, "--out", "-").Out
	if !strings.HasPrefix(saved, `{"format": 2,`) || strings.Contains(saved, "hunter2") || strings.Contains(saved, properties) {
		t.Errorf("the export is:\n%s", saved)
	}
	clitest.KstateWith(t, saved, "audit", "--json", "--tree", "-").Check(t, exitFound, clitest.Kstate(t, "audit", "--json", "--tree", tree, "--properties", properties).Out, "")
	clitest.KstateWith(t, saved, "export", "--tree", "-", "--out", "-").Check(t, exitOK, saved, "")
	for _, flags := range [][]string{{"--override", "min.insync.replicas=2"}, {"--properties", "testdata/format2/defaults.properties"}} {
		if o := clitest.KstateWith(t, saved, append([]string{"audit", "--tree", "-"}, flags...)...); o.Code != exitFound || strings.Contains(o.Out, clitest.RefusesProducers) {
			t.Errorf("%v does not win over the file: %s%s", flags, o.Out, o.Err)
		}
	}
	broken := strings.Replace(saved, `"min.insync.replicas":"3"`, `"min.insync.replicas":"many"`, 1)
	clitest.KstateWith(t, broken, "audit", "--tree", "-").Check(t, exitError, "", "field broker_settings")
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
	for _, flags := range [][]string{nil, {"--override", "ssl.keystore.password=hunter2"}} {
		flags = append(flags, "--tree", clitest.TreeFile(t, "20"), "--out", "-")
		clitest.Kstate(t, append([]string{"export"}, flags...)...).Check(t, exitOK, `{"format": 1,`, "")
		if versions := readFromBundle(t, clitest.Kstate(t, append([]string{"bundle"}, flags...)...).Out, "versions.json"); !strings.Contains(versions, `"kstate_bundle":1`) {
			t.Error(versions)
		}
	}
}

func TestBundleIncludesBrokerSettings(t *testing.T) {
	args := []string{"bundle", "--tree", clitest.TreeFile(t, "two-of-three-in-sync"), "--properties", writeBrokerProperties(t), "--out", "-"}
	plain, masked := clitest.Kstate(t, args...).Out, clitest.Kstate(t, append(args, "--mask", "hosts")...).Out
	for _, name := range []string{"versions.json", "tree.json"} {
		if text := readFromBundle(t, plain, name); !strings.Contains(text, "com.example.Policy") || strings.Contains(text, "hunter2") {
			t.Errorf("%s: %s", name, text)
		}
		if text := readFromBundle(t, masked, name); strings.Contains(text, "example") || !strings.Contains(text, `"min.insync.replicas":"3"`) {
			t.Errorf("%s, masked: %s", name, text)
		}
	}
	if findings := readFromBundle(t, plain, "findings.json"); !strings.Contains(findings, clitest.RefusesProducers) {
		t.Error(findings)
	}
}

// The files in testdata/format2 never change.
func TestStoredSettings(t *testing.T) {
	clitest.Kstate(t, "audit", "--tree", "testdata/format2/tree.json").Check(t, exitFound, clitest.RefusesProducers, "")
	past := clitest.LoadPast(t, "testdata/format2/bundle.zip")
	end := timeline.FrameAt(&past.Frame, past.Frame.History, past.Last)
	snap := past.Snapshot(end, timeline.Znodes(end), nil)
	if h := state.ClusterOf(snap).Health(); h.UnderMinISR != 1 || !snap.Config.UncleanElection() {
		t.Errorf("the bundle has lost its settings: %+v", h)
	}
}

func TestSuggestedCommandsKeepSettings(t *testing.T) {
	o := clitest.Kstate(t, "audit", "--tree", clitest.TreeFile(t, "20"), "--override", "min.insync.replicas=3", "--override", "ssl.key.password=hunter2")
	if !strings.Contains(o.Out, " --zookeeper ... --override min.insync.replicas=3") || strings.Contains(o.Out, "hunter2") {
		t.Error(o.Out)
	}
}

func TestSuggestedCommandsKeepTreeFile(t *testing.T) {
	tree := clitest.TreeFile(t, "20")
	o := clitest.Kstate(t, "why", "replica", "payments-0@1", "--tree", tree, "--override", "min.insync.replicas=2")
	o.Check(t, exitFound, "kstate why partition payments-0 --tree "+shell.Quote(tree)+" --override min.insync.replicas=2\n", "")

	tree = clitest.TreeFile(t, "67")
	clitest.Kstate(t, "audit", "--tree", tree).Check(t, exitFound, " --tree "+shell.Quote(tree)+"\n", "")
}

func TestStoredAnswers(t *testing.T) {
	clitest.Kstate(t, "audit", "--tree", "testdata/format3/tree.json").Check(t, exitFound, "orders-0 is not being served by its leader, broker 3", "")
	if b := clitest.LoadPast(t, "testdata/format3/bundle.zip").Answers().Brokers[3]; b == nil || len(b.Stale) != 1 || len(b.Refusals) != 1 || b.Logs["orders"][0].Bytes != 10_000 {
		t.Errorf("the bundle has lost the answer of broker 3: %+v", b)
	}
}
