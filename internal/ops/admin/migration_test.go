package admin

import (
	"errors"
	"slices"
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/model/command"
	"kstate/model/znode"
)

// These tests cover Planner.RollBackMigration, which rolls back a migration to KRaft. In testCluster (see
// cluster_test.go), broker 1 is the controller, the epoch is 7, and every znode has version 4.

// migrationStarted adds the znode in which a KRaft controller records the migration's progress.
var migrationStarted = znodes{
	"/migration": `{"version":0,"kraft_controller_id":3000,"kraft_controller_epoch":41,` +
		`"kraft_metadata_offset":94,"kraft_metadata_epoch":41}`,
}

func TestRollbackPlan(t *testing.T) {
	const (
		deleteController = "delete /controller v4"
		deleteMigration  = "delete /migration v4"
	)
	migrated := testCluster(kraftInCharge, migrationStarted)
	tests := []struct {
		name        string
		tree        *state.File
		migration   Migration
		clean       bool // --clean: only delete a leftover /migration
		wantWrites  []string
		wantMessage string // why the plan is refused or has nothing to do
	}{
		{
			name:       "KRaft has taken over",
			tree:       migrated,
			migration:  Migration{HighestEpoch: 41},
			wantWrites: []string{"set /controller_epoch v4 42", deleteController, deleteMigration},
		},
		{
			name:       "KRaft's epoch is lower than ZooKeeper's",
			tree:       migrated,
			migration:  Migration{HighestEpoch: 3},
			wantWrites: []string{"set /controller_epoch v4 8", deleteController, deleteMigration},
		},
		{
			name:       "KRaft still waits for the brokers",
			tree:       testCluster(migrationStarted),
			migration:  Migration{HighestEpoch: 7},
			wantWrites: []string{deleteMigration},
		},
		{
			name:       "KRaft's znodes were deleted by hand",
			tree:       testCluster(),
			migration:  Migration{HighestEpoch: 41},
			wantWrites: []string{"set /controller_epoch v4 42", deleteController},
		},
		{
			name:       "epoch znode is missing",
			tree:       testCluster(kraftInCharge, znodes{"/controller_epoch": absent}),
			migration:  Migration{HighestEpoch: 41},
			wantWrites: []string{"create /controller_epoch 42", deleteController},
		},
		{
			name:       "no controller",
			tree:       testCluster(migrationStarted, znodes{"/controller": absent}),
			migration:  Migration{HighestEpoch: 41},
			wantWrites: []string{"set /controller_epoch v4 42", deleteMigration},
		},
		{
			name:       "highest epoch that can be raised",
			tree:       migrated,
			migration:  Migration{HighestEpoch: 2147483645},
			wantWrites: []string{"set /controller_epoch v4 2147483646", deleteController, deleteMigration},
		},
		{
			name:      "epoch too high to be raised",
			tree:      migrated,
			migration: Migration{HighestEpoch: 2147483646},
			wantMessage: "the highest epoch is 2147483646, and Kafka can't count further. " +
				"Correct it in /controller_epoch, /controller, /migration or the state of a partition",
		},
		{
			name:        "nothing left of the migration",
			tree:        testCluster(),
			migration:   Migration{HighestEpoch: 7},
			wantMessage: "there is nothing to roll back",
		},
		{
			name:        "KRaft quorum is alive",
			tree:        migrated,
			migration:   Migration{Obstacle: "a KRaft controller is running"},
			wantMessage: "a KRaft controller is running",
		},
		{
			name:        "topic has lost its ID",
			tree:        migrated,
			migration:   Migration{TopicsWithoutID: []string{"t"}},
			wantMessage: describeLostTopicIDs([]string{"t"}),
		},
		{
			name:       "clean",
			tree:       testCluster(migrationStarted),
			migration:  Migration{HighestEpoch: 41},
			clean:      true,
			wantWrites: []string{deleteMigration},
		},
		{
			name:       "clean ignores lost IDs and unreadable znodes",
			tree:       testCluster(migrationStarted),
			migration:  Migration{TopicsWithoutID: []string{"t"}, UnreadablePath: "/brokers/topics/t"},
			clean:      true,
			wantWrites: []string{deleteMigration},
		},
		{
			name:        "clean while KRaft is in charge",
			tree:        migrated,
			migration:   Migration{HighestEpoch: 41},
			clean:       true,
			wantMessage: "/controller belongs to KRaft controller 3000; omit --clean",
		},
		{
			name:        "clean with a malformed controller znode",
			tree:        testCluster(migrationStarted, znodes{"/controller": "x"}),
			clean:       true,
			wantMessage: "/controller names no broker; omit --clean",
		},
		{
			name:        "clean with nothing left",
			tree:        testCluster(),
			migration:   Migration{HighestEpoch: 41},
			clean:       true,
			wantMessage: "there is nothing to roll back",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			plan, err := newPlanner(tt.tree).RollBackMigration(tt.migration, RollbackOptions{Clean: tt.clean})
			if err != nil {
				t.Fatal(err)
			}

			if got := writesOf(plan); !slices.Equal(got, tt.wantWrites) {
				t.Errorf("got the writes %q, want %q", got, tt.wantWrites)
			}
			if got := plan.Refused() + plan.Nothing; got != tt.wantMessage {
				t.Errorf("got the message %q, want %q", got, tt.wantMessage)
			}
		})
	}
}

func TestRollbackIsRefusedIfControllersCannotBeChecked(t *testing.T) {
	leftover := znodes{znode.MigrationPath: "{}"}
	tests := []struct {
		name        string
		cluster     znodes
		options     RollbackOptions
		wantRefusal bool
	}{
		{name: "KRaft is in charge", cluster: kraftInCharge, wantRefusal: true},
		{name: "only /migration is left", cluster: leftover, wantRefusal: true},
		{name: "loss is accepted", cluster: kraftInCharge, options: RollbackOptions{AcceptDataLoss: true}},
		{name: "cleanup", cluster: leftover, options: RollbackOptions{Clean: true}},
		{name: "nothing to roll back"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			plan, err := newPlanner(testCluster(tt.cluster)).RollBackMigration(Migration{Unverified: "no address"}, tt.options)
			if err != nil {
				t.Fatal(err)
			}

			if refused := plan.Refused() != ""; refused != tt.wantRefusal {
				t.Errorf("got the refusal %q, want one: %t", plan.Refused(), tt.wantRefusal)
			}
		})
	}
}

func TestAcceptingLossDoesNotOverrideKnownObstacle(t *testing.T) {
	running := Migration{Obstacle: "a KRaft controller is running", Unverified: "no address"}

	plan, err := newPlanner(testCluster(kraftInCharge)).RollBackMigration(running, RollbackOptions{AcceptDataLoss: true})
	if err != nil {
		t.Fatal(err)
	}

	if got := plan.Refused(); got != running.Obstacle {
		t.Errorf("got the refusal %q, want %q", got, running.Obstacle)
	}
}

func TestRollbackWarnsOfDataLoss(t *testing.T) {
	const warning = "make sure that all controllers are stopped"

	plan := mustPlan(t, newPlanner(testCluster(kraftInCharge)), planRollback(Migration{Warnings: []string{warning}}))

	checkRisk(t, plan.Risk, command.MayLoseData)
	if !slices.Contains(plan.WarningTexts(), warning) {
		t.Errorf("got the warnings %q, want them to include %q", plan.WarningTexts(), warning)
	}
}

// A znode that kstate may not read could hold the highest epoch.
func TestRollbackFailsIfEpochIsUnreadable(t *testing.T) {
	rollback := planRollback(Migration{UnreadablePath: stateOfT0})

	_, err := rollback(newPlanner(testCluster(kraftInCharge)))

	if readErr, ok := errors.AsType[*ReadError](err); !ok || readErr.Path != stateOfT0 {
		t.Errorf("got error %v, want a ReadError for %s", err, stateOfT0)
	}
}

func TestRollbackFollowerWaitsForControllerAndLeaders(t *testing.T) {
	follower := &rollbackFollower{epoch: 42}
	cluster := clusterOf(testCluster(kraftInCharge, brokerDown(3))) // broker 3 led u-0

	// Each step builds on the one before it.
	steps := []struct {
		path, data string
		want       string
		wantDone   bool
	}{
		{
			path: "/controller", data: absent,
			want: "running: no broker is the controller yet",
		},
		{
			path: "/controller", data: controllerZnode(1),
			want: "running: no broker is the controller yet", // the epoch is still the old one
		},
		{
			path: "/controller_epoch", data: "43",
			want: "running: broker 1 is the controller, epoch 43; 2 of 3 partitions have a live leader",
		},
		{
			path: stateOfU0, data: `{"controller_epoch":43,"leader":1,"version":1,"leader_epoch":1,"isr":[1]}`,
			want:     "done: broker 1 is the controller, epoch 43; every partition has a leader",
			wantDone: true,
		},
	}
	for i, step := range steps {
		applyZnode(cluster, step.path, step.data, testCzxid+1)
		progress := follower.Poll(cluster, time.Time{})

		if got := progress.State + ": " + progress.Text; got != step.want {
			t.Errorf("step %d: got %q, want %q", i, got, step.want)
		}
		if done := progress.Result == Done; done != step.wantDone {
			t.Errorf("step %d: done = %t, want %t", i, done, step.wantDone)
		}
	}
}
