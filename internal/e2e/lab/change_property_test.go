package lab_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/whatif"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/rounds"
	"kstate/model"
	"kstate/model/znode"
)

// A command that changes a cluster first prints a plan. This test runs such commands in random order
// on a random live cluster (see change_random_cluster_test.go), and checks for each one that:
//
//   - its plan for the live cluster equals its plan for an export of that cluster;
//   - on a healthy cluster, it warns only about its own side effects;
//   - the cluster ends up in the same state as a simulated copy to which the plan was applied.
func TestPlansPredictLiveCluster(t *testing.T) {
	t.Parallel()
	for seed := range uint64(rounds.Tiered(1, 4, 40)) {
		t.Run(fmt.Sprint("seed", seed), func(t *testing.T) {
			t.Parallel()
			cluster := startRandomCluster(t, seed)
			commands := cluster.shuffled(cluster.randomCommands())
			commands = append(commands, controllerMove) // the final state must also survive a failover

			written := 0
			for _, command := range commands {
				result := checkPlan(t, cluster, command)
				if result.Written {
					written++
				}
			}

			if written < 6 {
				t.Errorf("%d commands changed the cluster, want at least 6 for a meaningful test", written)
			}
		})
	}
}

// sideEffectWarnings match the warnings that describe a command itself, and so apply to any cluster.
var sideEffectWarnings = []*regexp.Regexp{
	regexp.MustCompile(`^all records in the topic will be lost`),
	regexp.MustCompile(`^keyed records will map`),
	regexp.MustCompile(`^the data will be copied at full speed`),
	regexp.MustCompile(`^no leaders can be elected and no topics`),
	regexp.MustCompile(`^\S+ has \d replicas? and will have`),
}

func isSideEffectWarning(warning string) bool {
	return slices.ContainsFunc(sideEffectWarnings, func(re *regexp.Regexp) bool { return re.MatchString(warning) })
}

// checkPlan runs a command, checks the three properties above, and returns the command's result.
func checkPlan(t *testing.T, cluster *randomCluster, command changeCommand) clitest.ChangeOutput {
	t.Helper()
	// An export lacks the consumer groups, so a plan that has queried the brokers would say more.
	queryFlags := []string{"--zookeeper-only"}
	if command.request != nil {
		queryFlags = []string{"--bootstrap-server", cluster.controllerAddr}
	}
	line := command.line + " --timeout 0 --json" +
		" --override delete.topic.enable=true" +
		" --override auto.create.topics.enable=false" +
		" --override auto.leader.rebalance.enable=false " +
		strings.Join(queryFlags, " ")

	exportFile, before := cluster.op.export(queryFlags...)
	dryRun := mustDecodePlan(t, runKstate(t, line+" --dry-run --tree", exportFile))
	live := mustDecodePlan(t, cluster.op.run(line+" --yes --accept-data-loss"))

	if got, want := comparablePlan(live.Plan), comparablePlan(dryRun.Plan); got != want {
		t.Fatalf("%s: got this plan for the live cluster:\n%s\nwant the plan for its export:\n%s", line, got, want)
	}

	for _, warning := range live.Plan.Warnings {
		if cluster.healthy && !isSideEffectWarning(warning) {
			t.Errorf("%s: unexpected warning on a healthy cluster: %s", line, warning)
		}
	}

	want := describeCluster(simulateCommand(t, before, command, live))
	cluster.waitForExport(line+" has led to\n"+want, func(snap *state.Snapshot) bool {
		return describeCluster(snap) == want
	})
	if command.causesFailover {
		cluster.waitForFailover()
	}
	return live
}

func mustDecodePlan(t *testing.T, out clitest.Output) clitest.ChangeOutput {
	t.Helper()
	var result clitest.ChangeOutput
	mustDecodeJSON(t, out, &result)
	if result.Plan == nil {
		t.Fatalf("the output has no plan:\n%s%s", out.Out, out.Err)
	}
	return result
}

// topicIDInPlan matches a topic ID within znode data that is quoted in a JSON string.
var topicIDInPlan = regexp.MustCompile(`topic_id\\":\\"[^\\]*`)

// comparablePlan formats a plan without the random ID of a new topic, and without the parts that
// depend on whether the cluster is live.
func comparablePlan(original *clitest.PlanOutput) string {
	plan := *original
	plan.Source = ""
	plan.Checks = slices.DeleteFunc(slices.Clone(plan.Checks), func(check clitest.CheckOutput) bool {
		return check.What == "the brokers belong to this cluster"
	})
	text, _ := json.MarshalIndent(plan, "", " ")
	return topicIDInPlan.ReplaceAllString(string(text), "")
}

// simulateCommand applies a command's request, or else its planned writes, to a simulated copy of the
// whole cluster. It returns the copy's state once its controller has reacted.
func simulateCommand(t *testing.T, before *state.Snapshot, command changeCommand, result clitest.ChangeOutput) *state.Snapshot {
	t.Helper()
	simulated, err := whatif.Adopt(before, state.ClusterOf(before))
	if err != nil {
		t.Fatal(err)
	}
	defer simulated.Close()

	if command.request != nil && result.Written {
		simulated.Ask(command.request(state.ClusterOf(before).View()))
	} else {
		err = simulated.Write(plannedOps(t, result))
	}
	if err != nil {
		t.Fatalf("simulating %s: %v", command.line, err)
	}
	return simulated.Snapshot()
}

// plannedOps returns the ZooKeeper operations with which a plan changes znodes.
func plannedOps(t *testing.T, result clitest.ChangeOutput) []model.Op {
	kinds := map[string]model.OpKind{"create": model.OpCreate, "set": model.OpSet, "delete": model.OpDelete}
	var ops []model.Op
	for _, write := range result.Plan.Writes {
		kind, ok := kinds[write.Op]
		if !ok {
			continue
		}
		op := model.Op{Kind: kind, Path: write.Path, Version: model.AnyVersion}
		if write.New != nil {
			op.Data = []byte(*write.New)
		}
		if op.Kind == model.OpCreate && op.Path == znode.PreferredReplicaElectionPath {
			op.Data = requestForAllBatches(t, result)
		}
		ops = append(ops, op)
	}
	return ops
}

// requestForAllBatches returns one election request for all planned partitions. The plan's own write
// covers only the first batch, which tries each new leader on one partition.
func requestForAllBatches(t *testing.T, result clitest.ChangeOutput) []byte {
	var partitions []model.TopicPartition
	for _, name := range slices.Sorted(maps.Keys(result.Partitions)) {
		tp, err := model.ParseTopicPartition(name)
		if err != nil {
			t.Fatal(err)
		}
		partitions = append(partitions, tp)
	}
	return znode.EncodePreferredReplicaElection(partitions)
}

// describeCluster formats the controller, the pending admin requests and each partition's state.
func describeCluster(snap *state.Snapshot) string {
	cluster := state.ClusterOf(snap)
	var text strings.Builder
	fmt.Fprintln(&text, "controller", cluster.Controller().ID, "epoch", cluster.Controller().Epoch)
	fmt.Fprintln(&text, "admin znodes", len(cluster.Children(znode.AdminPath)))
	fmt.Fprintln(&text, "pending deletions", len(cluster.Children(znode.DeleteTopicsPath)))
	for topic := range cluster.View().Topics() {
		for n, partition := range topic.Partitions() {
			isr := slices.Sorted(slices.Values(partition.ISR()))
			fmt.Fprintln(&text, model.TP(topic.Name, n), *partition.Assignment, "leader", partition.Leader(), "isr", isr)
		}
	}
	return text.String()
}
