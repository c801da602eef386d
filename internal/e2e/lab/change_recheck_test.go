package lab_test

import (
	"fmt"
	"maps"
	"path/filepath"
	"strings"
	"testing"

	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/rounds"
	"kstate/model"
	"kstate/zkwatch"
)

// everyChange has every command that writes. VIA stands for --bootstrap-server, and FILE for a saved order.
var everyChange = []string{
	"topics create --topic new --replica-assignment 1:2,2:3",
	"topics alter --topic t --partitions 6",
	"topics delete --topic t",
	"topics delete --cancel --topic doomed",
	"reassign --topic t --partition 0 --replicas 1,3",
	"reassign --topic t --partition 0 --replicas 3,2 VIA",
	"reassign --topic t --partition 0 --replicas 2,1",
	"reassign --cancel --topic moving --partition 0 VIA",
	"elect run --strategy preferred --topic skewed",
	"elect run --strategy unclean --all VIA",
	"elect run --leader 2 --topic t --partition 0",
	"elect drain --broker 1 --topic t --batch-size 1 --pause 0 --save FILE",
	"elect balance --topic t --save FILE",
	"elect restore FILE",
	"controller move",
	"migrate back --clean",
}

func readBusyLab(b *clitest.BusyLab) *state.Cluster {
	b.Settled()
	snap, err := source.Live{ZooKeeper: zkwatch.Options{Servers: b.Changer.Addr}}.Snapshot(b.T.Context(), source.ControllerZnodes)
	if err != nil {
		b.T.Fatal(err)
	}
	return state.ClusterOf(snap)
}

// disturbance is something that happens while the question waits.
type disturbance struct {
	name      string
	unrelated bool // to every change
	happen    func(*clitest.BusyLab)
}

var disturbances = []disturbance{
	{"a broker dies", false, func(b *clitest.BusyLab) { b.Cut(1 + b.Rand.Int32N(3)) }},
	{"the topic is created again", false, func(b *clitest.BusyLab) {
		b.Changer.JSON(clitest.ExitOK, "topics delete --topic t")
		lists := strings.TrimSuffix(strings.Repeat("1:2,", len(b.Topic.Assignment)), ",")
		b.Changer.JSON(clitest.ExitOK, "topics create --topic t --replica-assignment "+lists)
	}},
	{"other moves end", false, func(b *clitest.BusyLab) {
		b.Do(model.HealBroker{Broker: 4})
		b.Changer.JSON(clitest.ExitOK, "reassign --topic t --partition 0 --replicas 2,4")
		b.Await("the move ends", func(f *model.Frame) bool { return !f.View.IsBeingReassigned(model.TP("moving", 0)) })
	}},
	{"the controller changes", false, func(b *clitest.BusyLab) { b.Changer.JSON(clitest.ExitOK, "controller move") }},
	{"a log grows, and another topic is created", true, func(b *clitest.BusyLab) {
		b.Do(model.Produce{TopicPartition: model.TP("t", 0), Records: 10, Size: 10})
		b.Changer.JSON(clitest.ExitOK, "topics create --topic other --replica-assignment 2:3,2:3,2:3")
	}},
}

// carryOut returns what a command has changed after its confirmation.
func carryOut(b *clitest.BusyLab, line string, meanwhile func(*clitest.BusyLab)) (changes map[string]string, written bool) {
	switch {
	case strings.HasPrefix(line, "elect restore"):
		b.Changer.JSON(clitest.ExitOK, b.Expand("elect drain --broker 1 --topic t --save FILE"))
	case strings.HasPrefix(line, "migrate"):
		b.Do(model.WriteZnode{Path: model.MigrationPath, Data: []byte(`{"version":0,"kraft_metadata_offset":-1,"kraft_controller_id":-1,"kraft_metadata_epoch":-1,"kraft_controller_epoch":-1}`)})
	}
	planned := readBusyLab(b)
	var answered *state.Cluster
	var records int
	code, said := b.Changer.ConfirmAfter(b.Expand(line), func() {
		meanwhile(b)
		answered, records = readBusyLab(b), b.Changer.Records()
	})
	b.T.Log(said)
	written = b.Changer.Records() > records
	if !written && (code != clitest.ExitError || !strings.Contains(said, "nothing was written because")) {
		b.T.Errorf("exit code %d, although nothing was written", code)
	}
	return changesBetween(planned, answered, readBusyLab(b)), written
}

// changesBetween describes what differs from before to after, and marks topics that are not those of the plan.
func changesBetween(planned, before, after *state.Cluster) map[string]string {
	changes := map[string]string{}
	if before.Controller().Epoch != after.Controller().Epoch {
		changes["controller"] = fmt.Sprint("moved from the planned one: ", planned.Controller().Epoch == before.Controller().Epoch)
	}
	if before.Lookup(model.MigrationPath).Exists != after.Lookup(model.MigrationPath).Exists {
		changes["migration"] = "removed"
	}
	was, is := partitionTexts(before), partitionTexts(after)
	for _, side := range []map[model.TopicPartition]string{was, is} {
		for tp := range side {
			text := "deleted"
			if is[tp] != "" {
				text = fmt.Sprint(before.View().Assignment(tp).Replicas, " -> ", is[tp])
			}
			if planned.TopicCzxid(tp.Topic) != before.TopicCzxid(tp.Topic) {
				text += " in another topic of this name"
			}
			if was[tp] != is[tp] {
				changes[tp.String()] = text
			}
		}
	}
	return changes
}

func partitionTexts(s *state.Cluster) map[model.TopicPartition]string {
	texts := map[model.TopicPartition]string{}
	for t := range s.View().Topics() {
		for n, p := range t.Partitions() {
			texts[model.TP(t.Name, n)] = fmt.Sprint(p.Assignment.Replicas, " leader ", max(p.Leader(), model.NoLeader), " marked ", s.View().IsQueued(t.Name))
		}
	}
	return texts
}

// What was confirmed is what the command does on a twin of the cluster, on which nothing happens meanwhile.
func TestNothingIsWrittenOrWhatWasConfirmed(t *testing.T) {
	t.Parallel()
	for seed := range uint64(rounds.Tiered(1, len(everyChange), 3*len(everyChange))) {
		line := everyChange[int(seed)%len(everyChange)]
		t.Run(fmt.Sprint("seed", seed), func(t *testing.T) {
			t.Parallel()
			confirmed, _ := carryOut(clitest.StartBusyLab(t, seed), line, func(*clitest.BusyLab) {})
			if len(confirmed) == 0 {
				t.Fatalf("%s changes nothing", line)
			}
			for i := range rounds.Of(2, len(disturbances)) {
				d := disturbances[(int(seed)+4*i)%len(disturbances)]
				t.Run(d.name, func(t *testing.T) {
					changes, written := carryOut(clitest.StartBusyLab(t, seed), line, d.happen)
					if (written || d.unrelated || len(changes) > 0) && !maps.Equal(changes, confirmed) {
						t.Errorf("%s has changed\n%v\nand this was confirmed:\n%v", line, changes, confirmed)
					}
				})
			}
		})
	}
}

// A new topic's placement is random, and a drain's depends on the leaders of all topics.
func TestARecheckKeepsTheConfirmedChoices(t *testing.T) {
	t.Parallel()
	d, c := skewedLab(t, 4)
	for i, line := range []string{"elect drain --broker 1 --save " + filepath.Join(t.TempDir(), "order.json"), "topics create --topic new --partitions 3 --replication-factor 2"} {
		code, said := c.ConfirmAfter(line, func() {
			c.JSON(clitest.ExitOK, fmt.Sprint("topics create --replica-assignment 2,2,2,2 --topic other", i))
		})
		if code != clitest.ExitOK {
			t.Errorf("exit code %d\n%s", code, said)
		}
	}
	leadersAre(d, "[0 2 2] [0 2 2]")
}

func TestADrainIsDoneOnlyIfItsGoalHolds(t *testing.T) {
	t.Parallel()
	for other, want := range map[string]string{
		"topics create --topic new --replica-assignment 1:2": "run it again for new-0 (led by broker 1)",
		"elect run --leader 1 --topic t --partition 0":       "not t-0: it has changed again since its batch",
	} {
		_, c := skewedLab(t, 2)
		drain := "elect drain --broker 1 --batch-size 1 --pause 0 --save " + filepath.Join(t.TempDir(), "order.json")
		code, said := meanwhile(c, drain, "1 of 2 batches", func(func()) { c.JSON(clitest.ExitOK, other) })
		if code != clitest.ExitFound || !strings.Contains(said, want) {
			t.Errorf("exit code %d\n%s", code, said)
		}
		c.JSON(clitest.ExitOK, drain)
	}
}

func TestADrainWarnsOfUndoingAnother(t *testing.T) {
	t.Parallel()
	_, c := skewedLab(t, 12)
	c.JSON(clitest.ExitOK, "elect drain --broker 1 --save "+filepath.Join(t.TempDir(), "order.json"))
	c.With("", "elect drain --broker 2 --dry-run").Check(t, clitest.ExitOK, "drain them together: --broker 1,2", "")
}
