package lab_test

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"kstate/internal/lab"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/internal/testkit/wait"
	"kstate/model"
)

// skewedLab has the topic t, of which broker 1 is first in every list.
func skewedLab(t *testing.T, partitions int) (*labtest.Lab, *clitest.Changer) {
	d := labtest.Start(t, lab.Options{Brokers: 3, Topics: []model.CreateTopic{{Topic: "t", Assignment: slices.Repeat([][]int32{{1, 2, 3}}, partitions)}}})
	d.Online(partitions, 3*partitions)
	return d, clitest.NewChanger(t, d.Cluster().Addr())
}

// leadersAre waits for how many partitions the brokers 1 to 3 lead, and of how many they are first.
func leadersAre(d *labtest.Lab, want string) {
	d.T.Helper()
	d.Await("leaders and first replicas are "+want, func(f *model.Frame) bool {
		leads, first, whole := make([]int, 3), make([]int, 3), true
		for _, p := range f.View.Topic("t").Partitions() {
			leads[max(p.Leader()-1, 0)]++
			first[p.Assignment.Replicas[0]-1]++
			whole = whole && p.IsOnline() && len(p.Assignment.Replicas) == 3
		}
		return whole && fmt.Sprint(leads, first) == want
	})
}

func TestDrainRestoreAndBalance(t *testing.T) {
	t.Parallel()
	d, c := skewedLab(t, 6)
	file := filepath.Join(t.TempDir(), "order.json")
	r := c.JSON(clitest.ExitOK, "elect drain --broker 1 --batch-size 4 --pause 0 --save "+file)
	if p := r.Partitions["t-0"]; len(r.Partitions) != 6 || p.Replicas[0] != *p.Leader || p.Replicas[2] != 1 || r.OrderFile != file || c.Records() != 9 {
		t.Errorf("%+v; %d records, want an intent and an outcome for each of four steps, and the end", r, c.Records())
	}
	leadersAre(d, "[0 3 3] [0 3 3]")
	if r := c.JSON(clitest.ExitError, "elect balance --save "+file); !strings.Contains(r.Error, "does not overwrite it") {
		t.Errorf("%+v", r)
	}
	d.Cut(1)
	if r := c.JSON(clitest.ExitFound, "elect restore "+file); !strings.Contains(r.Error, "broker 1 is down") {
		t.Errorf("%+v", r)
	}
	leadersAre(d, "[0 3 3] [6 0 0]")
	d.Back(1)
	d.Await("broker 1 is in sync", func(f *model.Frame) bool {
		return !slices.ContainsFunc([]int32{0, 1, 2, 3, 4, 5}, func(n int32) bool { return f.View.Partition(model.TP("t", n)).IsUnderReplicated() })
	})
	c.JSON(clitest.ExitOK, "elect restore "+file)
	leadersAre(d, "[6 0 0] [6 0 0]")
	if r := c.JSON(clitest.ExitOK, "elect balance --save "+file+"2"); !slices.Contains(r.Plan.Expect, "broker 1: 6 -> 2 leaders") {
		t.Errorf("a balance counts all partitions: %q", r.Plan.Expect)
	}
	leadersAre(d, "[2 2 2] [2 2 2]")
	if r := c.JSON(clitest.ExitOK, "elect run --leader 3 --topic t"); !slices.Contains(r.Plan.Expect, "broker 1: 2 -> 0 leaders among the chosen partitions") {
		t.Errorf("this reads like a drain: %q", r.Plan.Expect)
	}
	leadersAre(d, "[0 0 6] [0 0 6]")
	c.JSON(clitest.ExitError, "elect drain --broker 2 --save "+file) // nothing to do, but restore would take the older file
	c.JSON(clitest.ExitOK, "elect drain --broker 2 --save "+file+"3")
	if r := c.JSON(clitest.ExitOK, "elect restore "+file+"3"); r.Plan.Nothing != "no partition was reordered" {
		t.Errorf("%+v", r.Plan)
	}
	other := clitest.ProjectRoot + "internal/ops/order/testdata/format-1.json"
	if r := c.JSON(clitest.ExitError, "elect restore "+other); !strings.Contains(r.Error, "was saved on cluster Ppe9KEmQX9qcLzd4XX9U1Q") {
		t.Errorf("%+v", r)
	}
}

// meanwhile runs a command, and calls do when that has printed a text.
func meanwhile(c *clitest.Changer, line, text string, do func(interrupt func())) (code int, said string) {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	out := &clitest.Trigger{Text: text, Do: func() { do(cancel) }}
	args := append(strings.Fields(line), "--yes", "--zookeeper", c.Addr, "--audit-log", c.Log)
	return clitest.Execute(ctx, args, strings.NewReader(""), out, out), out.String()
}

func TestAnInterruptedDrainGoesOnAndKeepsTheFirstOrder(t *testing.T) {
	t.Parallel()
	d, c := skewedLab(t, 6)
	file := filepath.Join(t.TempDir(), "order.json")
	drain := "elect drain --broker 1 --batch-size 2 --pause 0 --save " + file
	code, said := meanwhile(c, drain, "0 of 3 batches", func(interrupt func()) { interrupt() })
	if code != clitest.ExitFound || !strings.Contains(said, "interrupted; after 1 of 3 batches, 2 of 6 partitions changed") || !strings.Contains(said, "kstate elect restore "+model.QuoteTopic(file)) {
		t.Errorf("exit code %d\n%s", code, said)
	}
	leadersAre(d, "[4 1 1] [4 1 1]")
	c.JSON(clitest.ExitOK, drain)
	leadersAre(d, "[0 3 3] [0 3 3]")
	c.JSON(clitest.ExitOK, "elect restore "+file)
	leadersAre(d, "[6 0 0] [6 0 0]")
}

func TestBatchesHeedWhatHappensMeanwhile(t *testing.T) {
	t.Parallel()
	d, c := skewedLab(t, 4)
	last := model.TP("t", 3)
	code, said := meanwhile(c, "elect run --leader 2 --topic t --batch-size 2 --pause 0", "1 of 2 batches", func(func()) {
		d.Do(model.Reassign{TopicPartition: last, Target: []int32{1, 2}})
		d.Await("it is moved", func(f *model.Frame) bool { return len(f.View.Assignment(last).Replicas) == 2 && labtest.Idle(f) })
	})
	if now := d.Frame().View.Assignment(last).Replicas; code != clitest.ExitFound || len(now) != 2 || !strings.Contains(said, "not t-3: its replicas have changed since the plan") {
		t.Errorf("exit code %d, and %s is on %v\n%s", code, last, now, said)
	}
	code, said = meanwhile(c, "elect run --leader 1 --topic t --batch-size 1 --pause 0", "1 of 3 batches", func(func()) { d.Cut(3) })
	if code != clitest.ExitFound || !strings.Contains(said, "broker 3 has gone down; after 1 of 3 batches") || !strings.Contains(said, "kstate can't query broker 1 between") {
		t.Errorf("exit code %d\n%s", code, said)
	}
}

func TestANamedLeaderThatIsNotInSync(t *testing.T) {
	t.Parallel()
	d, c := skewedLab(t, 1)
	d.Cut(2)
	d.Cut(3)
	d.Cut(1)
	d.Back(2)
	up := d.Back(3)
	const line = "elect run --leader 3 --topic t --partition 0"
	if r := c.JSON(clitest.ExitError, line); r.Written || !strings.Contains(r.Error, "pass --bootstrap-server") {
		t.Errorf("%+v", r)
	}
	e := up.View.Broker(2).Endpoints[0]
	o := c.With("y\n", fmt.Sprintf("%s --bootstrap-server %s:%d", line, e.Host, e.Port))
	if o.Code != clitest.ExitError || !strings.Contains(o.Out, "then ElectLeaders UNCLEAN of 1 partition") || !strings.Contains(o.Out, "records will be LOST: t-0") || !strings.Contains(o.Err, "you did not type t") {
		t.Errorf("%+v", o)
	}
	c.JSON(clitest.ExitOK, fmt.Sprintf("%s --bootstrap-server %s:%d", line, e.Host, e.Port))
	leadersAre(d, "[0 0 1] [0 0 1]")
	if log, _ := os.ReadFile(c.Log); !strings.Contains(string(log), `t-0: replicas 1,2,3 -\u003e 3,1,2`) {
		t.Errorf("the audit log lacks the orders:\n%s", log)
	}
}

// A killed broker stays registered and in sync for a while.
func TestNoBatchGoesToABrokerThatHasStoppedAnswering(t *testing.T) {
	t.Parallel()
	for when, want := range map[string]string{
		"1 of 3 batches": "broker 2 has stopped answering",
		"0 of 3 batches": "t-0 may be unavailable because the new leader is not responding", // the election is written
	} {
		d, c := skewedLab(t, 3)
		line := "elect run --leader 2 --topic t"
		if when == "0 of 3 batches" {
			for n := range int32(3) {
				d.Do(model.Reassign{TopicPartition: model.TP("t", n), Target: []int32{2, 1, 3}})
			}
			leadersAre(d, "[3 0 0] [0 3 0]")
		}
		code, said := meanwhile(c, line+" --batch-size 1 --pause 0 --ask-brokers", when, func(func()) { d.Do(model.KillBroker{Broker: 2}) })
		if code != clitest.ExitFound || !strings.Contains(said, want) || strings.Contains(said, "can't query") || d.Frame().View.Partition(model.TP("t", 1)).Leader() != 1 {
			t.Errorf("exit code %d\n%s", code, said)
		}
	}
}

func TestARunSaysWhatIsNotDone(t *testing.T) {
	t.Parallel()
	d, c := skewedLab(t, 2)
	c.JSON(clitest.ExitFound, "elect drain --broker 1,2,3 --dry-run")
	ctx, interrupt := context.WithCancel(context.Background())
	go func() {
		defer interrupt()
		wait.Within(clitest.Timeout, func() bool { return c.Records() > 0 })
	}()
	var out strings.Builder
	clitest.Execute(ctx, strings.Fields("elect run --leader 2 --topic t --batch-size 1 --pause 1h --json --yes --zookeeper "+c.Addr+" --audit-log "+c.Log), strings.NewReader(""), &out, io.Discard)
	var r clitest.ChangeOutput
	if err := json.Unmarshal([]byte(out.String()), &r); err != nil || len(r.Missed) != 1 || r.Missed["t-1"] == "" {
		t.Errorf("%v\n%s", err, &out)
	}
	c.With("", "elect run --leader 2 --topic t --yes --timeout 0").Check(t, clitest.ExitOK, "requested: not followed", "")
	leadersAre(d, "[0 2 0] [0 2 0]")
}

func TestADrainThatHasMissedAPartitionCanBeRepeated(t *testing.T) {
	t.Parallel()
	d, c := skewedLab(t, 2)
	file, last := filepath.Join(t.TempDir(), "order.json"), model.TP("t", 1)
	drain := "elect drain --broker 1 --batch-size 1 --pause 0 --save " + file
	code, said := meanwhile(c, drain+" --ask-brokers", "1 of 2 batches", func(func()) {
		d.Do(model.Reassign{TopicPartition: last, Target: []int32{1, 3, 2}})
		d.Await("it is reordered", func(f *model.Frame) bool { return f.View.Assignment(last).Replicas[1] == 3 && labtest.Idle(f) })
	})
	if code != clitest.ExitFound || !strings.HasSuffix(strings.Split(said[strings.Index(said, "To restore")+1:], "\n")[0], " --ask-brokers") {
		t.Errorf("exit code %d\n%s", code, said)
	}
	c.JSON(clitest.ExitOK, drain)
	c.JSON(clitest.ExitOK, "elect restore "+file)
	leadersAre(d, "[2 0 0] [2 0 0]")
}
