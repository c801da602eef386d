package lab_test

import (
	"fmt"
	"path/filepath"
	"reflect"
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

type confirmedCommand struct {
	line          string
	byRequest     bool                   // add --bootstrap-server, to send a request instead of writing znodes
	withOrderFile bool                   // add a file for the replica order as the last argument
	prepare       func(*clitest.BusyLab) // creates something for the command to undo
}

var confirmedCommands = []confirmedCommand{
	{line: "topics create --topic new --replica-assignment 1:2,2:3"},
	{line: "topics alter --topic t --partitions 6"},
	{line: "topics delete --topic t"},
	{line: "topics delete --cancel --topic doomed"},
	{line: "reassign --topic t --partition 0 --replicas 1,3"},
	{line: "reassign --topic t --partition 0 --replicas 3,2", byRequest: true},
	{line: "reassign --topic t --partition 0 --replicas 2,1"},
	{line: "reassign --cancel --topic moving --partition 0", byRequest: true},
	{line: "elect run --strategy preferred --topic skewed"},
	{line: "elect run --strategy unclean --all", byRequest: true},
	{line: "elect run --leader 2 --topic t --partition 0"},
	{line: "elect drain --broker 1 --topic t --batch-size 1 --pause 0 --save", withOrderFile: true},
	{line: "elect balance --topic t --save", withOrderFile: true},
	{line: "elect restore", withOrderFile: true, prepare: drainAndSaveOrder},
	{line: "controller move"},
	{line: "migrate back --clean", prepare: leaveMigrationZnode},
}

// lineFor returns the complete command line for a lab.
func (c confirmedCommand) lineFor(busy *clitest.BusyLab) string {
	line := c.line
	if c.byRequest {
		endpoint := busy.Frame().View.Broker(4).Endpoints[0] // no disturbance kills broker 4
		line += fmt.Sprintf(" --bootstrap-server %s:%d", endpoint.Host, endpoint.Port)
	}
	if c.withOrderFile {
		line += " " + busyOrderFile(busy)
	}
	return line
}

func busyOrderFile(busy *clitest.BusyLab) string {
	return filepath.Join(filepath.Dir(busy.Changer.Log), "order.json")
}

func drainAndSaveOrder(busy *clitest.BusyLab) {
	operator{busy.Changer}.apply(clitest.ExitOK, "elect drain --broker 1 --topic t --save "+busyOrderFile(busy))
}

func leaveMigrationZnode(busy *clitest.BusyLab) {
	const leftover = `{"version":0,"kraft_metadata_offset":-1,"kraft_controller_id":-1,` +
		`"kraft_metadata_epoch":-1,"kraft_controller_epoch":-1}`
	busy.Do(model.WriteZnode{Path: model.MigrationPath, Data: []byte(leftover)})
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

// disturbancesFor returns two disturbances, or all of them in a thorough run. It starts at one that
// depends on the seed, and goes backwards through the list.
func disturbancesFor(seed int) (chosen []disturbance) {
	n := len(disturbances)
	for i := range rounds.Of(2, n) {
		chosen = append(chosen, disturbances[(seed+n-i)%n])
	}
	return chosen
}

func TestCommandWritesConfirmedPlanOrNothing(t *testing.T) {
	t.Parallel()
	for seed := range rounds.Tiered(1, len(confirmedCommands), 3*len(confirmedCommands)) {
		command := confirmedCommands[seed%len(confirmedCommands)]
		t.Run(fmt.Sprint("seed", seed), func(t *testing.T) {
			t.Parallel()

			// An undisturbed cluster with the same seed shows what the plan means.
			want, _ := runDisturbed(t, seed, command, func(*clitest.BusyLab) {})
			if want.isEmpty() {
				t.Fatalf("%s changes nothing on an undisturbed cluster", command.line)
			}

			for _, event := range disturbancesFor(seed) {
				t.Run(event.name, func(t *testing.T) {
					got, written := runDisturbed(t, seed, command, event.cause)

					backedOut := !written && got.isEmpty()
					if backedOut && !event.harmless {
						return // the plan may have become invalid, so writing nothing is correct
					}
					if !reflect.DeepEqual(got, want) {
						t.Errorf("%s made the changes\n%+v\nwant the confirmed ones\n%+v", command.line, got, want)
					}
				})
			}
		})
	}
}

// runDisturbed runs a command on a new lab, calls disturb at the prompt, and then confirms. It returns
// the changes that followed the confirmation, and whether the command logged a write.
func runDisturbed(
	t *testing.T, seed int, command confirmedCommand, disturb func(*clitest.BusyLab),
) (changes clusterDiff, written bool) {
	busy := clitest.StartBusyLab(t, uint64(seed))
	op := operator{busy.Changer}
	if command.prepare != nil {
		command.prepare(busy)
	}

	atPlan := readSettledCluster(busy)
	var atConfirmation *state.Cluster
	var recordsAtConfirmation int
	code, output := op.ConfirmAfter(command.lineFor(busy), func() {
		disturb(busy)
		atConfirmation = readSettledCluster(busy)
		recordsAtConfirmation = op.AuditRecordCount()
	})
	t.Log(output)

	written = op.AuditRecordCount() > recordsAtConfirmation
	if !written {
		checkStdout(t, clitest.Output{Code: code, Out: output}, clitest.ExitError, "nothing was written because")
	}
	return diffClusters(atPlan, atConfirmation, readSettledCluster(busy)), written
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
