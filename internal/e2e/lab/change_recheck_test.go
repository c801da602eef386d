package lab_test

import (
	"fmt"
	"maps"
	"strings"
	"testing"

	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/rounds"
	"kstate/model"
	"kstate/zkwatch"
)

// A cluster can change while a command waits at its confirmation prompt. The command must then
// either do exactly what its plan said, or write nothing.
//
// The commands run on a clitest.BusyLab, a simulated cluster on which each of them has work to do.
// In their command lines, VIA stands for a --bootstrap-server flag, and FILE for a temporary file.

var confirmedCommands = []string{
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

// A disturbance is something that happens while the prompt is waiting.
type disturbance struct {
	name     string
	harmless bool // it affects no plan, so the command must go ahead
	cause    func(*clitest.BusyLab)
}

var disturbances = []disturbance{
	{name: "a broker dies", cause: func(busy *clitest.BusyLab) {
		labCluster{busy.Lab}.killBroker(1 + busy.Rand.Int32N(3))
	}},
	{name: "the topic is recreated", cause: func(busy *clitest.BusyLab) {
		op := operator{busy.Changer}
		assignment := strings.TrimSuffix(strings.Repeat("1:2,", len(busy.Topic.Assignment)), ",")
		op.apply(clitest.ExitOK, "topics delete --topic t")
		op.apply(clitest.ExitOK, "topics create --topic t --replica-assignment "+assignment)
	}},
	{name: "other reassignments complete", cause: func(busy *clitest.BusyLab) {
		busy.Do(model.HealBroker{Broker: 4})
		operator{busy.Changer}.apply(clitest.ExitOK, "reassign --topic t --partition 0 --replicas 2,4")
		busy.Await("moving-0 has been reassigned", func(f *model.Frame) bool {
			return !f.View.IsBeingReassigned(model.TP("moving", 0))
		})
	}},
	{name: "the controller changes", cause: func(busy *clitest.BusyLab) {
		operator{busy.Changer}.apply(clitest.ExitOK, "controller move")
	}},
	{name: "a log grows and another topic is created", harmless: true, cause: func(busy *clitest.BusyLab) {
		busy.Do(model.Produce{TopicPartition: model.TP("t", 0), Records: 10, Size: 10})
		operator{busy.Changer}.apply(clitest.ExitOK, "topics create --topic other --replica-assignment 2:3,2:3,2:3")
	}},
}

func TestCommandWritesConfirmedPlanOrNothing(t *testing.T) {
	t.Parallel()
	for seed := range rounds.Tiered(1, len(confirmedCommands), 3*len(confirmedCommands)) {
		line := confirmedCommands[seed%len(confirmedCommands)]
		t.Run(fmt.Sprint("seed", seed), func(t *testing.T) {
			t.Parallel()

			// An undisturbed cluster with the same seed shows what the plan means.
			want, _ := runDisturbed(t, seed, line, func(*clitest.BusyLab) {})
			if len(want) == 0 {
				t.Fatalf("%s changes nothing on an undisturbed cluster", line)
			}

			for i := range rounds.Of(2, len(disturbances)) {
				// The stride is coprime to the number of disturbances, so a thorough run tries each.
				event := disturbances[(seed+4*i)%len(disturbances)]
				t.Run(event.name, func(t *testing.T) {
					got, written := runDisturbed(t, seed, line, event.cause)

					backedOut := !written && len(got) == 0
					if backedOut && !event.harmless {
						return // the plan may have become invalid, so writing nothing is correct
					}
					if !maps.Equal(got, want) {
						t.Errorf("%s made the changes\n%v\nwant the confirmed ones\n%v", line, got, want)
					}
				})
			}
		})
	}
}

// runDisturbed runs a command on a new lab, calls disturb at the prompt, and then confirms. It returns
// the changes that followed the confirmation, and whether the command logged a write.
func runDisturbed(t *testing.T, seed int, line string, disturb func(*clitest.BusyLab)) (changes map[string]string, written bool) {
	busy := clitest.StartBusyLab(t, uint64(seed))
	op := operator{busy.Changer}

	// Two of the commands need something to undo.
	switch {
	case strings.HasPrefix(line, "elect restore"):
		op.apply(clitest.ExitOK, busy.Expand("elect drain --broker 1 --topic t --save FILE"))
	case strings.HasPrefix(line, "migrate"):
		const leftover = `{"version":0,"kraft_metadata_offset":-1,"kraft_controller_id":-1,` +
			`"kraft_metadata_epoch":-1,"kraft_controller_epoch":-1}`
		busy.Do(model.WriteZnode{Path: model.MigrationPath, Data: []byte(leftover)})
	}

	atPlan := readSettledCluster(busy)
	var atConfirmation *state.Cluster
	var recordsAtConfirmation int
	code, output := op.ConfirmAfter(busy.Expand(line), func() {
		disturb(busy)
		atConfirmation = readSettledCluster(busy)
		recordsAtConfirmation = op.AuditRecordCount()
	})
	t.Log(output)

	written = op.AuditRecordCount() > recordsAtConfirmation
	if !written {
		checkStdout(t, clitest.Output{Code: code, Out: output}, clitest.ExitError, "nothing was written because")
	}
	return describeChanges(atPlan, atConfirmation, readSettledCluster(busy)), written
}

// readSettledCluster waits until the controller is idle, and reads the cluster from ZooKeeper.
func readSettledCluster(busy *clitest.BusyLab) *state.Cluster {
	busy.AwaitSettled()
	live := source.Live{ZooKeeper: zkwatch.Options{Servers: busy.Changer.Addr}}
	snap, err := live.Snapshot(busy.T.Context(), source.ControllerZnodes)
	if err != nil {
		busy.T.Fatal(err)
	}
	return state.ClusterOf(snap)
}

// describeChanges describes each difference between before and after. A change to a controller or
// topic that has replaced the one in atPlan gets a different description than the planned change.
func describeChanges(atPlan, before, after *state.Cluster) map[string]string {
	changes := map[string]string{}
	if before.Controller().Epoch != after.Controller().Epoch {
		changes["controller"] = "moved"
		if atPlan.Controller().Epoch != before.Controller().Epoch {
			changes["controller"] = "moved, but not from the controller in the plan"
		}
	}
	if before.Lookup(model.MigrationPath).Exists != after.Lookup(model.MigrationPath).Exists {
		changes["migration"] = "removed"
	}

	oldStates := describePartitions(before)
	newStates := describePartitions(after)
	allPartitions := maps.Clone(oldStates)
	maps.Copy(allPartitions, newStates)
	for tp := range allPartitions {
		if oldStates[tp] == newStates[tp] {
			continue
		}
		change := "deleted"
		if newStates[tp] != "" {
			change = fmt.Sprint(before.View().Assignment(tp).Replicas, " -> ", newStates[tp])
		}
		if atPlan.TopicCzxid(tp.Topic) != before.TopicCzxid(tp.Topic) {
			change += " in another topic of this name"
		}
		changes[tp.String()] = change
	}
	return changes
}

func describePartitions(cluster *state.Cluster) map[model.TopicPartition]string {
	states := map[model.TopicPartition]string{}
	for topic := range cluster.View().Topics() {
		for n, partition := range topic.Partitions() {
			leader := max(partition.Leader(), model.NoLeader) // treat all negative IDs as "no leader"
			states[model.TP(topic.Name, n)] = fmt.Sprintf("%v, leader %d, being deleted: %v",
				partition.Assignment.Replicas, leader, cluster.View().IsQueued(topic.Name))
		}
	}
	return states
}

// A new topic's placement is random, and a drain's depends on the leaders of all topics. Planning
// either again after the confirmation could give a different result, which must not stop the command.
func TestRecheckKeepsConfirmedChoices(t *testing.T) {
	t.Parallel()
	cluster, op := startSkewedLab(t, 4) // broker 1 leads all 4 partitions
	lines := []string{
		"elect drain --broker 1 --save " + tempPath(t, "order.json"),
		"topics create --topic new --partitions 3 --replication-factor 2",
	}

	for i, line := range lines {
		code, output := op.ConfirmAfter(line, func() {
			op.apply(clitest.ExitOK, fmt.Sprint("topics create --replica-assignment 2,2,2,2 --topic other", i))
		})
		if code != clitest.ExitOK {
			t.Errorf("%s: got exit code %d, want %d; output:\n%s", line, code, clitest.ExitOK, output)
		}
	}

	// The drain gave broker 2 its planned share, although that broker had gained four other leaders.
	cluster.waitForLeaders(perBroker{0, 2, 2})
}
