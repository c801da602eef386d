package lab_test

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/rounds"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/model/znode"
)

// A cluster can change while a command waits at its confirmation prompt. The command must then
// either do exactly what its plan said, or write nothing.
//
// The commands run on a busyCluster (helpers_busy_cluster_test.go), on which each has work to do: topic t
// is healthy, doomed is marked for deletion, moving is being reassigned to the lagging broker 4, skewed
// isn't led by its preferred replica, and dark is offline.

// A confirmedCommand is a command that asks for confirmation. In its line, $BROKER4 stands for that
// broker's address, and $ORDER_FILE for a file in which to save the order of replicas.
type confirmedCommand struct {
	line    string
	prepare func(busyCluster) // optional; creates something for the command to undo
}

var confirmedCommands = []confirmedCommand{
	{line: "topics create --topic new --replica-assignment 1:2,2:3"},
	{line: "topics alter --topic t --partitions 6"},
	{line: "topics delete --topic t"},
	{line: "topics delete --cancel --topic doomed"},
	{line: "reassign --topic t --partition 0 --replicas 1,3"},
	{line: "reassign --topic t --partition 0 --replicas 3,2 --bootstrap-server $BROKER4"},
	{line: "reassign --topic t --partition 0 --replicas 2,1"},
	{line: "reassign --cancel --topic moving --partition 0 --bootstrap-server $BROKER4"},
	{line: "reassign --cancel --all --bootstrap-server $BROKER4"},
	{line: "elect run --strategy preferred --topic skewed"},
	{line: "elect run --strategy unclean --all --bootstrap-server $BROKER4"},
	{line: "elect run --leader 2 --topic t --partition 0"},
	{line: "elect drain --broker 1 --topic t --batch-size 1 --pause 0 --save $ORDER_FILE"},
	{line: "elect balance --topic t --save $ORDER_FILE"},
	{line: "elect restore $ORDER_FILE", prepare: drainAndSaveOrder},
	{line: "controller move"},
	{line: "migrate back --clean", prepare: leaveMigrationZnode},
}

func drainAndSaveOrder(c busyCluster) {
	c.op.apply(clitest.ExitOK, "elect drain --broker 1 --topic t --save "+c.orderFile)
}

func leaveMigrationZnode(c busyCluster) {
	const leftover = `{"version":0,"kraft_metadata_offset":-1,"kraft_controller_id":-1,` +
		`"kraft_metadata_epoch":-1,"kraft_controller_epoch":-1}`
	c.Do(command.WriteZnode{Path: znode.MigrationPath, Data: []byte(leftover)})
}

// A disturbance is something that happens while the prompt is waiting.
type disturbance struct {
	name     string
	harmless bool // it affects no plan, so the command must go ahead
	cause    func(busyCluster)
}

var disturbances = []disturbance{
	{name: "a broker dies", cause: func(c busyCluster) {
		victim := 1 + c.Rand.Int32N(3) // broker 1, 2 or 3
		c.KillAndExpire(victim)
	}},
	{name: "the topic is recreated", cause: func(c busyCluster) {
		partitions := len(c.Topic.Assignment)
		eachOnBrokers1And2 := strings.Join(slices.Repeat([]string{"1:2"}, partitions), ",")
		c.op.apply(clitest.ExitOK, "topics delete --topic t")
		c.op.apply(clitest.ExitOK, "topics create --topic t --replica-assignment "+eachOnBrokers1And2)
	}},
	{name: "other reassignments complete", cause: func(c busyCluster) {
		c.Do(command.HealBroker{Broker: 4})
		c.op.apply(clitest.ExitOK, "reassign --topic t --partition 0 --replicas 2,4")
		c.Await("moving-0 has been reassigned", func(f *frame.Frame) bool {
			return !f.View.IsBeingReassigned(model.TP("moving", 0))
		})
	}},
	{name: "the controller changes", cause: func(c busyCluster) {
		c.op.apply(clitest.ExitOK, "controller move --accept-data-loss") // a partition is offline
	}},
	{name: "a log grows and another topic is created", harmless: true, cause: func(c busyCluster) {
		c.Do(command.Produce{TopicPartition: model.TP("t", 0), Records: 10, Size: 10})
		c.op.apply(clitest.ExitOK, "topics create --topic other --replica-assignment 2:3,2:3,2:3")
	}},
}

func TestCommandWritesConfirmedPlanOrNothing(t *testing.T) {
	t.Parallel()
	for seed, cmd := range commandsToTest() {
		t.Run(fmt.Sprintf("%s (seed %d)", cmd.line, seed), func(t *testing.T) {
			t.Parallel()
			testConfirmedCommand(t, seed, cmd)
		})
	}
}

// commandsToTest returns as many commands as this kind of test run has time for.
func commandsToTest() []confirmedCommand {
	switch {
	case rounds.All(): // a sweep (KSTATE_SWEEP=1) tries each command on three different clusters
		return slices.Repeat(confirmedCommands, 3)
	case rounds.Thorough():
		return confirmedCommands
	default:
		return confirmedCommands[:1]
	}
}

// testConfirmedCommand runs a command once undisturbed, and then with each of the seed's disturbances.
func testConfirmedCommand(t *testing.T, seed int, cmd confirmedCommand) {
	// An undisturbed cluster with the same seed shows what the plan means.
	want, _ := runDisturbed(t, seed, cmd, func(busyCluster) {})
	if want.isEmpty() {
		t.Fatalf("%s changes nothing on an undisturbed cluster", cmd.line)
	}

	for _, event := range disturbancesFor(seed) {
		t.Run(event.name, func(t *testing.T) {
			got, written := runDisturbed(t, seed, cmd, event.cause)

			backedOut := !written && got.isEmpty()
			if backedOut && !event.harmless {
				return // the plan may have become invalid, so writing nothing is correct
			}
			if !reflect.DeepEqual(got, want) {
				t.Errorf("%s made the changes\n%+v\nwant the confirmed ones\n%+v", cmd.line, got, want)
			}
		})
	}
}

// disturbancesFor returns all disturbances in a sweep. Otherwise, to save time, it returns two
// neighbors in the list, and moves on by one with each seed.
func disturbancesFor(seed int) []disturbance {
	if rounds.All() {
		return disturbances
	}
	n := len(disturbances)
	current := seed % n
	previous := (current - 1 + n) % n
	return []disturbance{disturbances[current], disturbances[previous]}
}

// runDisturbed runs a command on a new cluster, calls disturb at the prompt, and then confirms. It
// returns the changes that followed the confirmation, and whether the command logged a write.
func runDisturbed(
	t *testing.T, seed int, cmd confirmedCommand, disturb func(busyCluster),
) (changes clusterDiff, written bool) {
	cluster := startBusyCluster(t, seed)
	if cmd.prepare != nil {
		cmd.prepare(cluster)
	}

	atPlan := cluster.readWhenSettled()
	var atConfirmation *state.Cluster
	var recordsAtConfirmation int
	code, output := cluster.op.ConfirmAfter(cluster.expand(cmd.line), func() {
		disturb(cluster)
		atConfirmation = cluster.readWhenSettled()
		recordsAtConfirmation = cluster.op.AuditRecordCount()
	})
	t.Log(output)
	atEnd := cluster.readWhenSettled()

	written = cluster.op.AuditRecordCount() > recordsAtConfirmation
	if !written {
		checkStdout(t, clitest.Output{Code: code, Out: output}, clitest.ExitError, "nothing was written because")
	}

	// The diff holds what changed from atConfirmation to atEnd: replicas, leaders, deletions, the controller
	// and the migration znode. atPlan only serves to mark a change that hit a successor of the planned
	// topic or controller.
	return diffClusters(atPlan, atConfirmation, atEnd), written
}
