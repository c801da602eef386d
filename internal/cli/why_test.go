package cli

import (
	"fmt"
	"testing"
)

// kstate why explains one subject. It exits with exitFound if that subject has a problem.
func TestWhy(t *testing.T) {
	tests := []struct {
		args, tree             string
		wantExit               int
		wantStdout, wantStderr string
	}{
		// Topics.
		{
			args: "topic orders", tree: stuckDeletionTree,
			wantExit:   exitFound,
			wantStdout: "Deletion of orders is stuck: broker 3 is down and still hosts 3 replicas\n  Fix: start broker 3\n",
		},
		{
			args: "topic clicks", tree: stuckDeletionTree,
			wantExit: exitOK, wantStdout: "clicks is healthy as far as kstate can tell",
		},
		{
			args: "topic scratch", tree: decommissionedBrokerTree,
			wantExit:   exitOK,
			wantStdout: "Deletion of scratch has been requested, and nothing in ZooKeeper is blocking it",
		},
		{
			args: "topic ordrs", tree: stuckDeletionTree,
			wantExit: exitError, wantStderr: "there is no topic ordrs; try orders",
		},

		// Partitions and replicas.
		{
			args: "partition payments-0", tree: offlinePartitionsTree,
			wantExit: exitFound, wantStdout: "Fix: start broker 2",
		},
		{
			args: "partition payments-1", tree: offlinePartitionsTree,
			wantExit: exitOK, wantStdout: "payments-1 is online, led by broker 3",
		},
		{
			args: "partition payments-7", tree: offlinePartitionsTree,
			wantExit: exitError, wantStderr: "there is no partition payments-7; try payments-0 to payments-2",
		},
		{
			args: "replica payments-0@2", tree: offlinePartitionsTree,
			wantExit: exitFound, wantStdout: "The payments-0 replica on broker 2 is offline: broker 2 is down",
		},
		{
			args: "replica payments-1@3", tree: offlinePartitionsTree,
			wantExit: exitOK, wantStdout: "The payments-1 replica on broker 3 is online and is the leader",
		},

		// Brokers, leadership and the controller.
		{
			args: "broker 2", tree: offlinePartitionsTree,
			wantExit: exitFound, wantStdout: "2 partitions that it could lead are offline: payments-0, payments-2",
		},
		{
			args: "broker 1", tree: stuckDeletionTree,
			wantExit: exitOK, wantStdout: "Broker 1 hosts 4 replicas (3 as leader, 4 in sync)",
		},
		{args: "broker 44", tree: stuckDeletionTree, wantExit: exitError, wantStderr: "there is no broker 44"},
		{args: "leadership", tree: underReplicatedTree, wantExit: exitFound, wantStdout: "elects 3 of 4"},
		{args: "controller", tree: stuckDeletionTree, wantExit: exitOK, wantStdout: "Broker 1 is the controller"},
		{
			args: "controller", tree: persistentControllerTree,
			wantExit:   exitFound,
			wantStdout: "There is no controller, and a stale /controller is preventing the election of a new one",
		},

		// Invalid arguments.
		{args: "topic", tree: stuckDeletionTree, wantExit: exitUsage, wantStderr: "which topic? Pass one TOPIC"},
		{args: "topic a b", tree: stuckDeletionTree, wantExit: exitUsage, wantStderr: "which topic? Pass one TOPIC"},
		{
			args: "partition orders", tree: stuckDeletionTree,
			wantExit: exitUsage, wantStderr: `"orders" is not a partition`,
		},
		{args: "replica orders-0", tree: stuckDeletionTree, wantExit: exitUsage, wantStderr: "is not a replica"},
		{args: "broker x", tree: stuckDeletionTree, wantExit: exitUsage, wantStderr: `"x" is not a broker id`},
		{args: "leadership x", tree: stuckDeletionTree, wantExit: exitUsage, wantStderr: "takes no arguments"},
	}
	for _, tt := range tests {
		t.Run(tt.args, func(t *testing.T) {
			got := runKstate(t, "why "+tt.args+" --tree", tt.tree)
			got.wantExit(tt.wantExit).wantInStdout(tt.wantStdout).wantInStderr(tt.wantStderr)
		})
	}
}

func TestWhyWithoutPermission(t *testing.T) {
	const brokersDenied = `{"format": 1, "znodes": [
		{"path": "/brokers/ids", "error": "NoAuth"},
		{"path": "/brokers/topics/t", "data": "{\"partitions\":{\"0\":[1]}}"}]}`
	got := runOnTreeText(t, brokersDenied, "why partition t-0")
	got.wantExit(exitUnknown).wantInStderr("no permission to read /brokers/ids")

	const stateDenied = `{"format": 1, "znodes": [
		{"path": "/brokers/ids/1", "data": "{\"version\":1,\"host\":\"h\",\"port\":1}", "ephemeral": true},
		{"path": "/brokers/topics/t", "data": "{\"partitions\":{\"0\":[1]}}"},
		{"path": "/brokers/topics/t/partitions/0/state", "error": "NoAuth"}]}`
	got = runOnTreeText(t, stateDenied, "why partition t-0")
	got.wantExit(exitUnknown).wantInStdout("Cannot tell whether t-0 is online").wantInStderr("NoAuth")
	runOnTreeText(t, stateDenied, "why topic nothing").wantExit(exitError).wantInStderr("there is no topic nothing")
}

// A controller is normally a registered broker. kstate isn't one, and marks that in /controller.
func TestWhyRecognizesKstateAsController(t *testing.T) {
	const treeFormat = `{"format": 1, "znodes": [
		{"path": "/controller", "data": %q, "ephemeral": true}, {"path": "/brokers/ids"}, {"path": "/brokers/topics"}]}`

	unmarked := runOnTreeText(t, fmt.Sprintf(treeFormat, `{"version":1,"brokerid":1000}`), "why controller")
	unmarked.wantExit(exitFound).wantInStdout("The controller, broker 1000, is not registered")

	marked := runOnTreeText(t, fmt.Sprintf(treeFormat, `{"version":2,"brokerid":1000,"by":"kstate"}`), "why controller")
	marked.wantExit(exitOK).wantInStdout("Broker 1000 is the controller")
}

func TestWhyTextAndJSONAgreeOnEveryReportTree(t *testing.T) {
	t.Parallel()
	for _, tree := range allReportTrees(t) {
		for _, line := range []string{"why leadership", "why controller"} {
			text := runKstate(t, line+" --tree", tree)
			if text.stdout == "" {
				text.errorf("got no explanation")
			}

			asJSON := runKstate(t, line+" --json --tree", tree).wantExit(text.code)
			var got struct{ Found, Undecided *bool }
			asJSON.mustDecodeJSON(&got)
			switch {
			case got.Found == nil:
				asJSON.errorf(`got no field "found"`)
			case *got.Found && !*got.Undecided:
				asJSON.wantExit(exitFound)
			default:
				asJSON.wantExitOtherThan(exitFound)
			}
		}
	}
}
