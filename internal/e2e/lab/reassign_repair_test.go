package lab_test

import (
	"path/filepath"
	"strings"
	"testing"

	"kstate/internal/lab"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/internal/util/shell"
	"kstate/model"
)

func TestABrokerIsReplacedAndReplicasAreAdded(t *testing.T) {
	t.Parallel()
	d := labtest.Start(t, lab.Options{Brokers: 3})
	d.Up()
	c := clitest.NewChanger(t, d.Cluster().Addr())
	c.JSON(clitest.ExitOK, "topics create --topic new --replica-assignment 3:1,2:3")
	c.JSON(clitest.ExitOK, "topics create --topic wide --replica-assignment 3")
	c.JSON(clitest.ExitOK, "reassign --topic wide --replication-factor 3")
	c.JSON(clitest.ExitOK, "topics create --topic lone --replica-assignment 3")
	d.Cut(3)
	hasReplicas := func(topic, want string) {
		t.Helper()
		d.Await(topic+"-0 is on "+want, func(f *model.Frame) bool { // the latest frame may be older than the command
			return model.JoinIDs(f.View.Assignment(model.TP(topic, 0)).Replicas) == want
		})
		d.Settled()
	}

	file := filepath.Join(t.TempDir(), "plan.json")
	r := c.JSON(clitest.ExitOK, "reassign --replace-broker 3 --topic new --out "+file)
	if len(r.Plan.Writes) == 0 || r.Plan.Writes[0].Path != model.ReassignPartitionsPath {
		t.Errorf("scripts read the moves from plan.writes: %+v", r.Plan)
	}
	notes := strings.Join(r.Plan.Notes, "\n")
	if r.Written || !strings.Contains(notes, shell.Quote(file)+" --execute\n") || !strings.Contains(notes, "throttled.replicas=[0:2,1:1]") || strings.Contains(notes, ".first") || !strings.Contains(r.Plan.Expect[0], "will copy") {
		t.Errorf("%+v", r.Plan)
	}
	if o := c.With("", "reassign --replace-broker 3 --topic new --out "+file); !strings.HasSuffix(o.Out, " --verify\n") {
		t.Errorf("the commands are not last: %s", o.Out)
	} else if strings.Contains(o.Out, "kstate will then monitor") {
		t.Errorf("kstate starts nothing that it could follow: %s", o.Out)
	}
	c.JSON(clitest.ExitOK, "reassign --reassignment-json-file "+file+".first") // deprecated, but promised
	hasReplicas("new", "1")
	c.JSON(clitest.ExitOK, "reassign --reassignment-json-file "+file)
	hasReplicas("new", "2,1")

	if o := c.With("", "reassign --replace-broker 3 --topic wide --yes"); o.Code != clitest.ExitError || !strings.Contains(o.Err, "too few brokers") {
		t.Errorf("%+v", o)
	}
	r = c.JSON(clitest.ExitFound, "reassign --replace-broker 3 --allow-fewer-replicas")
	if !r.Written || !strings.Contains(r.Outcome.Text, "lone-0 can't be reassigned because there is no live replica to copy from, so an election won't help") {
		t.Errorf("%+v", r.Outcome)
	}
	d.Await("broker 3 has only lone-0", func(f *model.Frame) bool { return f.View.Hosts(3) == 1 })
}
