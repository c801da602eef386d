package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kstate/internal/lab"
	. "kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/model"
)

func TestABrokerIsReplacedAndReplicasAreAdded(t *testing.T) {
	t.Parallel()
	d := labtest.Start(t, lab.Options{Brokers: 3})
	d.Up()
	c := NewChanger(t, d.Cluster().Addr())
	c.JSON(exitOK, "topics create --topic new --replica-assignment 3:1,2:3")
	c.JSON(exitOK, "topics create --topic wide --replica-assignment 3")
	c.JSON(exitOK, "reassign --topic wide --replication-factor 3")
	c.JSON(exitOK, "topics create --topic lone --replica-assignment 3")
	d.Cut(3)
	hasReplicas := func(topic, want string) {
		t.Helper()
		d.Await(topic+"-0 is on "+want, func(f *model.Frame) bool { // the latest frame may be older than the command
			return model.JoinIDs(f.View.Assignment(model.TP(topic, 0)).Replicas) == want
		})
		d.Settled()
	}

	file := filepath.Join(t.TempDir(), "plan.json")
	r := c.JSON(exitOK, "reassign --replace-broker 3 --topic new --out "+file)
	if len(r.Plan.Writes) == 0 || r.Plan.Writes[0].Path != model.ReassignPartitionsPath {
		t.Errorf("scripts read the moves from plan.writes: %+v", r.Plan)
	}
	notes := strings.Join(r.Plan.Notes, "\n")
	if r.Written || !strings.Contains(notes, file+"' --execute\n") || !strings.Contains(notes, "throttled.replicas=[0:2,1:1]'") || strings.Contains(notes, ".first") || !strings.Contains(r.Plan.Expect[0], "copies") {
		t.Errorf("%+v", r.Plan)
	}
	if o := c.With("", "reassign --replace-broker 3 --topic new --out "+file); !strings.HasSuffix(o.Out, " --verify\n") {
		t.Errorf("the commands are not last: %s", o.Out)
	} else if strings.Contains(o.Out, "kstate follows") {
		t.Errorf("kstate starts nothing that it could follow: %s", o.Out)
	}
	c.JSON(exitOK, "reassign --reassignment-json-file "+file+".first") // deprecated, but promised
	hasReplicas("new", "1")
	c.JSON(exitOK, "reassign --reassignment-json-file "+file)
	hasReplicas("new", "2,1")

	if o := c.With("", "reassign --replace-broker 3 --topic wide --yes"); o.Code != exitError || !strings.Contains(o.Err, "too few brokers") {
		t.Errorf("%+v", o)
	}
	r = c.JSON(exitFound, "reassign --replace-broker 3 --allow-fewer-replicas")
	if !r.Written || !strings.Contains(r.Outcome.Text, "lone-0: no replica is up to copy from, so no election helps") {
		t.Errorf("%+v", r.Outcome)
	}
	d.Await("broker 3 has only lone-0", func(f *model.Frame) bool { return f.View.Hosts(3) == 1 })
}

func TestTheFlagsOfARepairAreChecked(t *testing.T) {
	for _, flags := range []string{
		"--replace-broker 3 --partition 0", "--replace-broker 3 --list", "--replace-broker 3 --replication-factor 2",
		"--replication-factor 2", "--topic t --replication-factor 2000000000", "--list --allow-fewer-replicas",
		"--list --out plan.json", "--replace-broker 3 --out -", "--replace-broker 3 --out plan.json --execute",
	} {
		if o := Kstate(t, strings.Fields("reassign --dry-run --tree testdata/promised/healthy.json "+flags)...); o.Code != exitUsage {
			t.Errorf("%s: %+v", flags, o)
		}
	}
}

func TestTheCommandsForKafkasToolsSayWhatASecuredClusterNeeds(t *testing.T) {
	healthy, err := os.ReadFile("testdata/promised/healthy.json")
	if err != nil {
		t.Fatal(err)
	}
	tree := strings.Replace(string(healthy), "/brokers/ids/3", "/brokers/ids/4", 1)
	secured := strings.ReplaceAll(tree, `: \"PLAINTEXT\"`, `: \"SASL_SSL\"`)
	for text, want := range map[string]bool{tree: false, secured: true} {
		dir := t.TempDir()
		file := filepath.Join(dir, "tree.json")
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		o := Kstate(t, "reassign", "--replace-broker", "3", "--tree", file, "--out", filepath.Join(dir, "plan.json"))
		if strings.Contains(o.Out, "--command-config ...") != want || !strings.Contains(o.Out, "dynamic passwords") {
			t.Errorf("secured %t: %+v", want, o)
		}
	}
}
