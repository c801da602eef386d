package admin

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"testing"

	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/internal/diagnose/placement"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/znode"
)

// A test describes a change as a PlanFunc, which one of the plan... functions below returns. It then
// has the change planned for a cluster (see cluster_test.go), with or without the preflight:
//
//	change := planReassignment(moveTo("t-0", 2, 3))
//	plan := mustPlan(t, newPlanner(testCluster()), change)     // only the planner's checks
//	tested := mustPrepare(t, testCluster().Snapshot(), change) // also simulated on a copy
//
// Neither writes anything. Tests that write use the server in server_test.go.

// Values for a Planner method's via argument, which chooses how the change reaches the controller.
const (
	byZnode   = ""
	byRequest = "a broker"
)

// planControllerMove plans to delete /controller, which forces a failover.
var planControllerMove PlanFunc = (*Planner).MoveController

func planCreation(cmd command.CreateTopic) PlanFunc {
	return func(p *Planner) (*Plan, error) { return p.CreateTopic(cmd) }
}

// planSmallTopic plans to create a topic with one partition and one replica.
func planSmallTopic(topic string) PlanFunc {
	return planCreation(command.CreateTopic{Topic: topic, Partitions: 1, ReplicationFactor: 1})
}

// planAddPartitions plans to grow a topic to total partitions. It may be given the replicas of each
// new partition.
func planAddPartitions(topic string, total int, assignment ...[]int32) PlanFunc {
	cmd := command.AddPartitions{Topic: topic, Total: total, Assignment: assignment}
	return func(p *Planner) (*Plan, error) { return p.AddPartitions(cmd) }
}

func planDeletion(topic string) PlanFunc {
	return func(p *Planner) (*Plan, error) { return p.DeleteTopic(topic) }
}

func planCancelDeletion(topic string) PlanFunc {
	return func(p *Planner) (*Plan, error) { return p.CancelDeletion(topic) }
}

// planElection plans a preferred election by znode. An empty topic means all topics, and no
// partitions means the whole topic.
func planElection(topic string, partitions ...int32) PlanFunc {
	return func(p *Planner) (*Plan, error) { return p.Elect(model.PreferredStrategy, topic, partitions, byZnode) }
}

// planElectionRequest plans to send an ElectLeaders request for all topics.
func planElectionRequest(strategy model.Strategy) PlanFunc {
	return func(p *Planner) (*Plan, error) { return p.Elect(strategy, "", nil, byRequest) }
}

// planDrain plans to move all leadership off a broker.
func planDrain(broker int32, via changeRoute) PlanFunc {
	cmd := command.MoveLeaders{Goal: command.DrainLeaders, Brokers: []int32{broker}}
	return func(p *Planner) (*Plan, error) { return p.MoveLeaders(cmd, via, "") }
}

// planLeaderMove plans to carry out command in one topic only.
func planLeaderMove(topic string, cmd command.MoveLeaders, via changeRoute) PlanFunc {
	cmd.Scope.Subject = model.Subject{Kind: model.TopicSubject, Topic: topic}
	return func(p *Planner) (*Plan, error) { return p.MoveLeaders(cmd, via, "") }
}

// planReassignment plans to write /admin/reassign_partitions.
func planReassignment(moves ...znode.PartitionReassignment) PlanFunc {
	return func(p *Planner) (*Plan, error) { return p.Reassign(moves) }
}

// planReassignmentRequest plans to send an AlterPartitionReassignments request.
func planReassignmentRequest(moves ...znode.PartitionReassignment) PlanFunc {
	return func(p *Planner) (*Plan, error) {
		return p.ReassignByRequest(ReassignmentEntries(moves, false), byRequest)
	}
}

// planCancelReassignment plans to send a request that cancels the reassignment of a partition.
func planCancelReassignment(partition string) PlanFunc {
	targets := ReassignmentEntries([]znode.PartitionReassignment{moveTo(partition)}, true)
	return func(p *Planner) (*Plan, error) { return p.ReassignByRequest(targets, byRequest) }
}

func planRepair(goal placement.Goal) PlanFunc {
	return func(p *Planner) (*Plan, error) { return p.Repair(goal, byZnode) }
}

// planRollback plans to roll back a migration to KRaft.
func planRollback(migration Migration) PlanFunc {
	return func(p *Planner) (*Plan, error) { return p.RollBackMigration(migration, RollbackOptions{}) }
}

// moveTo returns the reassignment of a partition, such as "t-0", to the given brokers.
func moveTo(partition string, replicas ...int32) znode.PartitionReassignment {
	dash := strings.LastIndex(partition, "-")
	number, err := strconv.Atoi(partition[dash+1:])
	if err != nil {
		panic(err)
	}
	return znode.PartitionReassignment{TopicPartition: model.TP(partition[:dash], int32(number)), Replicas: replicas}
}

// fixedTopicID is the ID of each topic that a test creates. In JSON, it is AAAAAAAAAAAAAAAAAAAACQ.
func fixedTopicID() model.Uuid { return model.Uuid{15: 9} }

// newPlanner returns a Planner that reads from tree, and knows none of the brokers' configs.
func newPlanner(tree *state.File) *Planner { return newPlannerWith(tree, Settings{}) }

func newPlannerWith(tree *state.File, settings Settings) *Planner {
	return &Planner{Znodes: NewSnapshotSource(tree.Snapshot()), ClusterName: "a tree", Settings: settings, NewUUID: fixedTopicID}
}

// serverProperties returns the settings from a server.properties that sets one config. Messages call
// that file "--properties x".
func serverProperties(name, value string) Settings {
	return Settings{Broker: config.OfFile("--properties x", map[string]string{"broker.id": "1", name: value})}
}

// mustPlan plans a change without a preflight. The plan may be refused.
func mustPlan(t *testing.T, planner *Planner, change PlanFunc) *Plan {
	t.Helper()
	plan, err := change(planner)
	if err != nil {
		t.Fatalf("planning failed: %v", err)
	}
	return plan
}

// mustPlanAccepted is like mustPlan, but also fails the test if the plan is refused.
func mustPlanAccepted(t *testing.T, planner *Planner, change PlanFunc) *Plan {
	t.Helper()
	plan := mustPlan(t, planner, change)
	if why := plan.Refused(); why != "" {
		t.Fatalf("the plan is refused: %s", why)
	}
	return plan
}

// newOfflineAdmin returns an Administrator that works on a snapshot instead of a live cluster.
func newOfflineAdmin(t *testing.T, snap *state.Snapshot) *Administrator {
	return &Administrator{Ctx: t.Context(), SavedSnapshot: snap, Planner: &Planner{Znodes: NewSnapshotSource(snap), ClusterName: "a tree"}}
}

// prepare plans a change and runs its preflight. The plan may be refused.
func prepare(t *testing.T, snap *state.Snapshot, change PlanFunc) (*command.Plan, error) {
	useTempStateDir(t)
	operation, err := newOfflineAdmin(t, snap).Prepare(change)
	if err != nil {
		return nil, err
	}
	return operation.Plan(), nil
}

func mustPrepare(t *testing.T, snap *state.Snapshot, change PlanFunc) *command.Plan {
	t.Helper()
	plan, err := prepare(t, snap, change)
	if err != nil {
		t.Fatalf("Prepare: %v", err)
	}
	return plan
}

// useTempStateDir keeps the test out of the user's state directory, where drains save replica orders.
func useTempStateDir(t *testing.T) { t.Setenv("XDG_STATE_HOME", t.TempDir()) }

// writesOf returns a line for each operation of a plan's transaction, such as "set /path v4 data".
// The version is the one that the znode must have.
func writesOf(plan *Plan) []string {
	var lines []string
	for _, op := range opsOf(plan) {
		line := op.String()
		if len(op.Data) > 0 {
			line += " " + string(op.Data)
		}
		lines = append(lines, line)
	}
	return lines
}

func joinLines(lines []string) string { return strings.Join(lines, "\n") }

// checkContains checks that got contains each wanted phrase. name says what got is.
func checkContains(t *testing.T, name, got string, want ...string) {
	t.Helper()
	for _, phrase := range want {
		if !strings.Contains(got, phrase) {
			t.Errorf("%s: got %q, want it to contain %q", name, got, phrase)
		}
	}
}

// checkOmits checks that got doesn't contain a phrase. name says what got is.
func checkOmits(t *testing.T, name, got, unwanted string) {
	t.Helper()
	if strings.Contains(got, unwanted) {
		t.Errorf("%s: got %q, want it not to contain %q", name, got, unwanted)
	}
}

// checkMentions checks that got contains a phrase if wantMention is set, and omits it otherwise.
func checkMentions(t *testing.T, name, got, phrase string, wantMention bool) {
	t.Helper()
	if wantMention {
		checkContains(t, name, got, phrase)
	} else {
		checkOmits(t, name, got, phrase)
	}
}

// checkRefused checks whether a plan's Refused method has returned a reason.
func checkRefused(t *testing.T, reason string, wantRefused bool) {
	t.Helper()
	if refused := reason != ""; refused != wantRefused {
		t.Errorf("refused = %t (%q), want %t", refused, reason, wantRefused)
	}
}

func checkRisk(t *testing.T, got, want command.Risk) {
	t.Helper()
	if got != want {
		t.Errorf("got the risk %q, want %q", got, want)
	}
}

// checkError checks that err contains want, and that it isn't a source.UnknownError.
func checkError(t *testing.T, err error, want string) {
	t.Helper()
	checkContains(t, "error", fmt.Sprint(err), want)
	if isUnknownError(err) {
		t.Errorf("got the UnknownError %q, want a definite failure", err)
	}
}

// checkUnknownError checks that err contains want, and that it is a source.UnknownError.
func checkUnknownError(t *testing.T, err error, want string) {
	t.Helper()
	checkContains(t, "error", fmt.Sprint(err), want)
	if !isUnknownError(err) {
		t.Errorf("got the error %v, want an UnknownError", err)
	}
}

func mustBeWriteError(t *testing.T, err error) *WriteError {
	t.Helper()
	writeErr, ok := errors.AsType[*WriteError](err)
	if !ok {
		t.Fatalf("got error %v, want a WriteError", err)
	}
	return writeErr
}

func isUnknownError(err error) bool {
	_, ok := errors.AsType[*source.UnknownError](err)
	return ok
}

// fullText returns a plan's summary, followed by all of its details.
func fullText(plan *command.Plan) []command.PlanText {
	return append(plan.Summary(), plan.Details(0)...)
}
