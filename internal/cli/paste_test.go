package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
)

func TestPasteClaimsOnlyWhatItShows(t *testing.T) {
	exported := clitest.KstateWith(t, clitest.Pasted, "export", "--tree", "-", "--out", "-").Out
	stored, err := os.ReadFile("testdata/format4/tree.json")
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		args string
		code int
		want string
	}{
		{"audit", exitFound, "look at broker 3"},
		{"state", exitOK, "controller  unknown\n"},
		{"state --json", exitOK, `"leader_epoch": null`},
		{"why partition jobs:1", exitFound, "only broker 3 could lead it"},
		{"why broker 3", exitFound, "Cannot tell whether broker 3 is up"},
		{"why broker 7", exitUnknown, "it includes 1, 2, 3"},
		{"why topic other", exitUnknown, "The paste shows no partitions for topic other"},
		{"why controller", exitUnknown, "The controller is unknown"},
		{"why leadership", exitFound, "broker 3 is not known to be up"},
		{"check", exitFound, "jobs-1 is offline"},
		{"check --if-down 2", exitFound, "do not stop broker 2: 1 partition would reject acks=all writes"},
		{"check --if-down 3", exitUnknown, "cannot tell whether it is safe to stop broker 3"},
		{"elect preview", exitFound, "1 -> 2"},
		{"elect preview --strategy unclean", exitFound, "Assuming broker 3 cannot lead"},
		{"failover", exitUnknown, "failover needs the cluster's znodes"},
		{"bundle --out -", exitUnknown, "bundle needs the cluster's znodes"},
		{"topics delete --topic jobs --dry-run", exitUnknown, "topics delete needs the cluster's znodes"},
	} {
		for _, in := range []string{clitest.Pasted, exported, string(stored)} {
			o := clitest.KstateWith(t, in, append(strings.Fields(c.args), "--tree", "-")...)
			said := o.Out + o.Err
			if o.Code != c.code || !strings.Contains(said, c.want) {
				t.Errorf("%s: exit code %d, want %d and %q in\n%s", c.args, o.Code, c.code, c.want, said)
			}
			for _, claim := range []string{"3 is down", "dead", "no controller is up", "there is no controller", "absent", "epoch 0", "epoch -1", "/brokers/", "healthy"} {
				if strings.Contains(said, claim) {
					t.Errorf("%s says %q:\n%s", c.args, claim, said)
				}
			}
		}
	}
}

func TestPasteWithoutFaultsIsNotHealthy(t *testing.T) {
	clitest.KstateWith(t, clitest.PastedWell, "check", "--tree", "-").Check(t, exitUnknown, "", "a paste does not show whether the controller and brokers are working")
	clitest.KstateWith(t, clitest.PastedWell, "audit", "--tree", "-").Check(t, exitOK, "Unknown: the other partitions in these topics.", "")
	clitest.KstateWith(t, clitest.PastedWell, "topics", "describe", "--json", "--tree", "-").Check(t, exitOK, `"partition_count": null, "replication_factor": 2, "internal": false, "configs": null`, "")
}

func TestAuditFindsDeletionInPaste(t *testing.T) {
	marked := strings.Replace(clitest.Pasted, "\n", "\tMarkedForDeletion: true\n", 1)
	clitest.KstateWith(t, marked, "audit", "--tree", "-").Check(t, exitFound, "jobs is marked for deletion", "")
}

func TestTopicsDescribeOutputCanBePasted(t *testing.T) {
	want := clitest.KstateWith(t, clitest.Pasted, "state", "--json", "--tree", "-").Out
	for _, flags := range [][]string{nil, {"--json"}} {
		own := clitest.KstateWith(t, clitest.Pasted, append([]string{"topics", "describe", "--tree", "-"}, flags...)...).Out
		got := clitest.KstateWith(t, own, "state", "--json", "--tree", "-").Out
		if strings.Replace(got, "kstate topics describe", "kafka-topics --describe", 1) != want {
			t.Errorf("%s\nis read as\n%s", own, got)
		}
	}
}

func TestKafkaToolSyntaxAndTyposAreUnderstood(t *testing.T) {
	tree := writeThreeTopicTree(t)
	const plan = `{"partitions":[{"topic":"jobs","partition":0,"replicas":[%s]}]}`
	generated := "Current partition replica assignment\n" + fmt.Sprintf(plan, "2,1") + "\n\nProposed partition reassignment configuration\n" + fmt.Sprintf(plan, "1") + "\n$ "
	for _, c := range []struct {
		in, args     string
		code         int
		inOut, inErr string
	}{
		{"", "why partition -x:0", exitOK, "-x-0 is online", ""},
		{"", "why replica --topic=-x --partition 0 --broker 2", exitOK, "-x-0 replica on broker 2", ""},
		{"", "why topic -x", exitOK, "-x-0 is led by broker 1", ""},
		{"", "why partition --topic jobs", exitUsage, "", "Pass one TOPIC-PARTITION, or --topic and --partition"},
		{"", "why topic jobs -json", exitUsage, "", "did you mean --json?"},
		{"", "topics --topic jobs,Rest --describe", exitOK, "Topic: jobs", "no topic matches --topic Rest; did you mean rest?"},
		{"", "topics --describe --under-min-isr-partitions", exitOK, "Partition: 1\tLeader: 1", "assumes that min.insync.replicas is 1"},
		{"", "topics --describe --at-min-isr-partitions", exitOK, "jobs\tPartition: 0", ""},
		{"", "topics --describe --topics-with-overrides", exitOK, "Configs: min.insync.replicas=2", ""},
		{"", "topics --alter --topic jobs --config a=b", exitUsage, "", "kafka-configs --alter"},
		{"", "topics --create --topic n --partitions 1 --replication-factor 1 --config retension.ms=1 --dry-run", exitError, "", "did you mean retention.ms?"},
		{"", "elect run --election-type PREFERRED --all-topic-partitions --dry-run", exitOK, "3 leaders will change", ""},
		{`{"partitions":[{"topic":"jobs","partition":0},{"topic":"-x","partition":0}]}`, "elect run --election-type preferred --path-to-json-file - --dry-run", exitOK, "2 leaders will change", ""},
		{`{"partitions":[{"topic":"jobs","partition":7}]}`, "elect run --election-type preferred --path-to-json-file - --dry-run", exitError, "", "there is no partition jobs-7"},
		{`{"partitions":[]}`, "elect run --election-type preferred --path-to-json-file - --dry-run", exitError, "", "it lists no partition"},
		{`{"partitions":[{"topic":"jobs","partition":0}]}`, "elect run --election-type preferred --path-to-json-file -", exitUsage, "", "you cannot confirm"},
		{generated, "reassign --execute --reassignment-json-file - --dry-run", exitOK, `"replicas":[1]`, "using its proposed plan"},
		{"", "reassign --execute --throttle 5", exitUsage, "", "kafka-reassign-partitions --execute --throttle"},
		{"", "reassign --topic jobs --partition 0 --replicas [1,2] --dry-run", exitOK, `"replicas":[1,2]`, ""},
		{"", "state --override min.insync.replica=2", exitOK, "", "did you mean min.insync.replicas?"},
		{"broker.id=1\nunclean.leader.election.enabled=true", "state --properties -", exitOK, "", "did you mean unclean.leader.election.enable?"},
	} {
		t.Run(c.args, func(t *testing.T) {
			clitest.KstateWith(t, c.in, append(strings.Fields(c.args), "--tree", tree)...).Check(t, c.code, c.inOut, c.inErr)
		})
	}
}

func TestErrorsAvoidGoJargon(t *testing.T) {
	tree, gone := writeThreeTopicTree(t), filepath.Join(t.TempDir(), "no", "such")
	goWords := regexp.MustCompile(`strconv|json: |Go (struct|value)|invalid character|(open|stat|read|mkdir) /|error parsing|\bEOF\b|parsing time`)
	for _, c := range [][2]string{{"x", "failover --steps -"}, {`{"steps":5}`, "failover --steps -"}, {"", "failover --steps -"}, {"", "export --out " + gone},
		{"", "bundle --out - --journal " + gone}, {"", "topics list --topic a["}, {"{x", "reassign --dry-run --reassignment-json-file -"}} {
		if o := clitest.KstateWith(t, c[0], append(strings.Fields(c[1]), "--tree", tree)...); o.Code == exitOK || goWords.MatchString(o.Err) {
			t.Errorf("%s: exit code %d, %s", c[1], o.Code, o.Err)
		}
	}
}

func TestTreeFlagAcceptsBundle(t *testing.T) {
	name := filepath.Join(t.TempDir(), "bundle.zip")
	clitest.Kstate(t, "bundle", "--tree", clitest.TreeFile(t, "52"), "--out", name).Check(t, exitOK, "", "written")
	clitest.Kstate(t, "topics", "list", "--tree", name).Check(t, exitOK, clitest.Kstate(t, "topics", "list", "--tree", clitest.TreeFile(t, "52")).Out, "")
}
