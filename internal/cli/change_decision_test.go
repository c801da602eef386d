package cli

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"kstate/internal/app"
	"kstate/internal/lab"
	"kstate/internal/lab/broker"
	"kstate/internal/lab/script"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/internal/testkit/rounds"
	"kstate/model"
	"kstate/model/frame"
)

// Before it changes a cluster, kstate prints a plan and asks for confirmation. These tests check that
// whatever the operator needs for that decision is still visible on an 80x24 terminal at the prompt.
// cancelAtPrompt (change_prompt_helpers_test.go) runs a command up to there, and declines.

// Two topics of the production scenario, with 6 partitions each.
const (
	inventoryTopic = "prod.eu-central-1.inventory.reservation-expired.v1"
	checkoutTopic  = "prod.eu-west-1.checkout.order-placed.v2"
)

func skipUnlessThorough(t *testing.T) {
	if !rounds.Thorough() {
		t.Skip("slow; set KSTATE_THOROUGH=1")
	}
}

// Each command is canceled at its prompt, so they can share a cluster.
func TestEveryPromptShowsDecisionOnLastScreen(t *testing.T) {
	t.Parallel()
	cluster, changer := startProductionLab(t)

	type change struct{ line, wantEffect string }
	changes := []change{
		{"reassign --replace-broker 5", "replicas from broker 5."},
		{"topics delete " + inventoryTopic, "This will delete 6 partitions with 18 replicas"},
	}
	thoroughChanges := []change{
		{"topics create wide --partitions 300 --replication-factor 3", "300 partitions with 900 replicas"},
		{"topics alter " + inventoryTopic + " --partitions 200", "194 partitions with 582 replicas"},
		{
			"reassign --topic " + inventoryTopic + " --partition 0 --replicas 1,6",
			"will copy 2 replicas to brokers 1 and 6 and remove 3 replicas",
		},
		{"reassign --topic " + inventoryTopic + " --partition 0 --replicas 4,3,2", "1 reordered partition"},
		{"reassign --topic __consumer_offsets --replication-factor 4", "and remove no replicas"},
		{"reassign --replace-broker 5 --bootstrap-server " + broker1Address(cluster), "replicas from broker 5."},
		{"elect run --leader 3 --topic " + inventoryTopic, "new leaders"},
		{"elect balance", "new leaders"},
		{"elect drain --broker 1", "new leaders"},
		{"controller move", "One of 5 brokers will take over. The failover won't change any leaders"},
	}
	if rounds.Thorough() {
		changes = append(changes, thoroughChanges...)
	}

	for _, change := range changes {
		cancelAtPrompt(changer, change.line).wantDecisionVisible(change.wantEffect)
	}
}

func TestRestorePromptShowsDecision(t *testing.T) {
	skipUnlessThorough(t)
	t.Parallel()
	_, changer := startProductionLab(t)
	savedOrder := filepath.Join(t.TempDir(), "order.json")
	mustApplyChange(changer, "elect drain --broker 2 --topic "+inventoryTopic+" --save "+savedOrder)

	cancelAtPrompt(changer, "elect restore "+savedOrder).wantDecisionVisible("1 reordered partition")
}

func TestUncleanElectionPromptShowsDecision(t *testing.T) {
	skipUnlessThorough(t)
	t.Parallel()
	const seed = 0
	busy := clitest.StartBusyLab(t, seed) // it has an offline partition
	const runningBroker = 4
	endpoint := busy.Frame().View.Broker(runningBroker).Endpoints[0]
	bootstrapFlag := fmt.Sprintf("--bootstrap-server %s:%d", endpoint.Host, endpoint.Port)

	cancelAtPrompt(busy.Changer, "elect run --strategy unclean --all "+bootstrapFlag).wantDecisionVisible("unclean")
}

func TestMigrateBackPromptShowsDecision(t *testing.T) {
	skipUnlessThorough(t)
	t.Parallel()
	tree := labtest.LoadTree(t, clitest.MigrationTrees+"two-after-rollback.json")
	changer := clitest.NewChanger(t, clitest.Serve(t, tree)+tree.Chroot)

	cancelAtPrompt(changer, "migrate back --accept-data-loss").wantDecisionVisible("epoch from 12 to 13")
}

// The stuck work accumulates on one cluster, so that each plan has more to warn about than the one before.
func TestPlansShowDecisionDuringUnfinishedWork(t *testing.T) {
	skipUnlessThorough(t)
	t.Parallel()
	cluster, changer := startProductionLab(t)
	bootstrapFlag := "--bootstrap-server " + broker1Address(cluster)

	startStuckReassignment(cluster, changer)
	cancelAtPrompt(changer, "reassign --cancel --topic "+inventoryTopic+" --partition 0 "+bootstrapFlag).
		wantDecisionVisible("remove 1 replica from broker 1")

	startStuckDeletion(cluster, changer)
	cancelAtPrompt(changer, "topics delete --cancel "+checkoutTopic).wantDecisionVisible("This will keep 6 partitions")

	// One partition can get its preferred leader, so there is a prompt. The plan must warn of those that can't.
	createPartitionWithoutPreferredLeader(changer, bootstrapFlag)
	cancelAtPrompt(changer, "elect run --all").wantDecisionVisible("no new leader can be elected")

	// --take-over is its own confirmation, so there is no prompt. The plan must still end in the same way.
	plan := takeOverAndReturnPlan(t, changer.Addr)
	checkLastScreen(t, plan, wantVisible{
		phrases: []string{"as the controller", changer.Addr, "will resume 1 deletion and 1 reassignment"},
	})
}

// mustApplyChange runs a command without a prompt, to set up a test.
func mustApplyChange(changer *clitest.Changer, line string) {
	changer.T.Helper()
	changer.RunJSON(exitOK, line)
}

// createPartitionWithoutPreferredLeader creates a partition that broker 2 leads, and makes broker 3 preferred.
func createPartitionWithoutPreferredLeader(changer *clitest.Changer, bootstrapFlag string) {
	mustApplyChange(changer, "topics create skewed --replica-assignment 2:3")
	mustApplyChange(changer, "reassign --topic skewed --partition 0 --replicas 3,2 "+bootstrapFlag)
}

// takeOverAndReturnPlan makes kstate the controller, and returns the lines that it prints before announcing that.
func takeOverAndReturnPlan(t *testing.T, addr string) string {
	const announcement = "is the controller, epoch"
	control := clitest.StartControl(t, "--zookeeper", addr, "--listener", "127.0.0.1:0", "--id", "2000")
	control.AwaitStderr(announcement)

	var plan string
	for line := range strings.Lines(control.Errs.String()) {
		if strings.Contains(line, announcement) {
			break
		}
		plan += line
	}
	return plan
}

// startStuckReassignment moves partition 0 of inventoryTopic onto broker 1, which never catches up.
func startStuckReassignment(cluster *labtest.Lab, changer *clitest.Changer) {
	simulatedBroker1(cluster).SetBehavior(clitest.Lagging)
	mustApplyChange(changer, "reassign --timeout 0 --topic "+inventoryTopic+" --partition 0 --replicas 2,3,1")
	cluster.Await("the reassignment runs", func(f *frame.Frame) bool {
		return f.View.IsBeingReassigned(model.TP(inventoryTopic, 0))
	})
}

// startStuckDeletion deletes checkoutTopic, which has to wait for the dead broker.
func startStuckDeletion(cluster *labtest.Lab, changer *clitest.Changer) {
	mustApplyChange(changer, "topics delete --timeout 0 "+checkoutTopic)
	cluster.Await("the deletion waits", func(f *frame.Frame) bool {
		return f.View.IsQueued(checkoutTopic) && labtest.Idle(f)
	})
}

func simulatedBroker1(cluster *labtest.Lab) *broker.Broker {
	simulated := cluster.Cluster() // ZooKeeper and the brokers
	brokers := simulated.Cluster()
	return brokers.Broker(1)
}

func broker1Address(cluster *labtest.Lab) string {
	endpoint, _ := simulatedBroker1(cluster).ClientAddress()
	return fmt.Sprintf("%s:%d", endpoint.Host, endpoint.Port)
}

// startProductionLab starts a simulated cluster in which broker 5 is down. The Changer runs commands on it.
func startProductionLab(t *testing.T) (*labtest.Lab, *clitest.Changer) {
	scenario, err := script.Shipped("production")
	if err != nil {
		t.Fatal(err)
	}
	cluster := labtest.Start(t, lab.Options{}, func(o *app.LabOptions) { o.Scenario = scenario })
	cluster.Await("the scenario is set up", func(f *frame.Frame) bool { return f.Scenario != nil && f.Scenario.Ready })
	return cluster, clitest.NewChanger(t, cluster.Cluster().Addr())
}
