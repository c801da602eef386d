//go:build real

package migration_test

import (
	"path/filepath"
	"regexp"
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"

	"kstate/internal/ops/migrate"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/wait"
)

// A slip is an ordinary mistake or fault in a migration, after which an operator follows kstate to a goal.
type slip struct {
	name        string // without a comma, which would split the brokers' log.dirs
	controllers int32
	make        func(o *operator) // starts the brokers and the producer, and makes the mistake
	goal        goal

	// follows lists kinds of steps that the operator must have taken by the end.
	follows []migrate.Action
}

var formatsAgain = []migrate.Action{
	migrate.Inspect, migrate.StopControllers, migrate.RestartBrokers, migrate.FormatControllers, migrate.StartControllers,
}

var slips = []slip{
	{
		name: "controllers first ran without the flag", controllers: 3, goal: reachDualWrite,
		make:    startControllersWithoutFlag,
		follows: formatsAgain,
	},
	{
		name: "formatted without the release version", controllers: 1, goal: reachDualWrite,
		make:    formatWithoutReleaseVersion,
		follows: formatsAgain,
	},
	{
		name: "old log after a rollback", controllers: 1, goal: reachDualWrite,
		make:    reuseLogAfterRollback,
		follows: formatsAgain,
	},
	{
		name: "new log beside the brokers' old copy", controllers: 1, goal: reachDualWrite,
		make:    formatBesideFlaggedBrokers,
		follows: []migrate.Action{migrate.StopControllers, migrate.RestartBrokers, migrate.StartControllers},
	},
	{
		name: "one broker has another protocol", controllers: 1, goal: reachDualWrite,
		make:    giveOneBrokerAnotherProtocol,
		follows: []migrate.Action{migrate.RestartBrokers},
	},
	{
		name: "rollback while a broker is down", controllers: 1, goal: rollBackFully,
		make: stopLastZooKeeperBroker,
		follows: []migrate.Action{
			migrate.StartBrokers, migrate.RestartBrokers, migrate.StopControllers, migrate.ResetZnodes, migrate.Wait,
			migrate.DeleteControllerLogs,
		},
	},
	{
		name: "rollback while the controller is stopped", controllers: 1, goal: rollBackFully,
		make:    stopControllersTooEarly,
		follows: []migrate.Action{migrate.StartControllers, migrate.RestartBrokers, migrate.ResetZnodes},
	},
	{
		name: "formatted in dual-write", controllers: 3, goal: rollBackFully,
		make:    formatInDualWrite,
		follows: []migrate.Action{migrate.StopControllers, migrate.ResetZnodes},
	},
	{
		// A lone controller has epoch 1 again, so the brokers fetch its new log and shut down.
		name: "brokers shut down by a format in dual-write", controllers: 1, goal: rollBackFully,
		make:    formatInDualWrite,
		follows: []migrate.Action{migrate.StopControllers, migrate.KillBrokers, migrate.StartBrokers, migrate.ResetZnodes},
	},
	{
		name: "brokers restarted after a format in dual-write", controllers: 3, goal: rollBackFully,
		make:    restartBrokersAfterFormat,
		follows: []migrate.Action{migrate.StopControllers, migrate.ResetZnodes},
	},
	{
		name: "a broker hangs and a controller dies", controllers: 3, goal: finalize,
		make: hangBrokerAndKillController,
		follows: []migrate.Action{
			migrate.KillBrokers, migrate.StartBrokers, migrate.StartControllers, migrate.CreateTopic,
			migrate.RestartControllers, migrate.StopZooKeeper,
		},
	},
}

// After each slip, an operator follows kstate's steps to the letter, beside a producer. Some harm shows only
// at the next restart, so each test ends by restarting every server.
func TestRealAdviceCanBeFollowed(t *testing.T) {
	for _, slip := range slips {
		t.Run(slip.name, func(t *testing.T) {
			o := &operator{migration: planMigration(t), goal: slip.goal, taken: map[migrate.Action]bool{}}
			o.quorum = o.cluster.PlanQuorum(slip.controllers)
			slip.make(o)

			o.followToGoal()
			o.restartEverything()

			o.producer.checkNoWriteFailed()
			checkRecordsKept(t, o.cluster, o.producer.finish())
			for _, action := range slip.follows {
				if !o.taken[action] {
					t.Errorf("no step was of the kind %q", action)
				}
			}
		})
	}
}

func TestEveryKindOfStepIsFollowed(t *testing.T) {
	for _, action := range declaredActions(t) {
		if !slices.ContainsFunc(slips, func(s slip) bool { return slices.Contains(s.follows, action) }) {
			t.Errorf("no row of slips follows a step of the kind %q", action)
		}
	}
}

// declaredActions returns the constants of type migrate.Action, from the source.
func declaredActions(t *testing.T) (actions []migrate.Action) {
	files, _ := filepath.Glob(clitest.ProjectRoot + "internal/ops/migrate/*.go")
	declaration := regexp.MustCompile(`\bAction += "(.+?)"`)
	for _, file := range files {
		for _, match := range declaration.FindAllSubmatch(clitest.MustReadFile(t, file), -1) {
			actions = append(actions, migrate.Action(match[1]))
		}
	}
	if len(actions) == 0 {
		t.Fatal("found no constant of type Action")
	}
	return actions
}

// restartEverything restarts the controllers, and then each broker.
func (o *operator) restartEverything() {
	brokers := o.cluster.IDs()
	switch o.goal {
	case reachDualWrite:
		o.rollControllers(withMigrationFlag, o.quorum.IDs()...)
		o.rollBrokers(realkafka.HybridMode, brokers...)

	case rollBackFully: // the next attempt begins
		o.formatAndStartControllers()
		o.rollBrokers(realkafka.ZooKeeperMode, brokers...)

	case finalize: // kstate sees nothing without ZooKeeper
		o.rollControllers(withoutMigrationFlag, o.quorum.IDs()...)
		for _, id := range brokers {
			o.cluster.Restart(id, realkafka.KRaftMode)
			o.cluster.AwaitListening(id)
			o.waitUntilBrokersReportFullISRs()
		}
	}
}

func (m *migration) waitUntilBrokersReportFullISRs() {
	admin := kadm.NewClient(m.cluster.Client())
	wait.For(m.t, "full ISRs", func() bool {
		topics, err := admin.ListTopics(clitest.TimeoutContext(m.t), "orders")
		partitions := topics["orders"].Partitions.Sorted()
		isShort := func(p kadm.PartitionDetail) bool { return len(p.ISR) < len(p.Replicas) }
		return err == nil && len(partitions) == ordersPartitions && !slices.ContainsFunc(partitions, isShort)
	})
}
