package cli

import (
	"encoding/json"
	"path/filepath"
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
)

func TestWhy(t *testing.T) {
	for _, x := range []struct {
		args   string
		report string
		code   int
		out    string
		err    string
	}{
		{"topic orders", "01-delete-dead-replica-after-failover", exitFound, "Deletion of orders is stuck: broker 3 is down and still hosts 3 replicas\n  Fix: start broker 3\n", ""},
		{"topic clicks", "01-delete-dead-replica-after-failover", exitOK, "clicks is healthy as far as kstate can tell", ""},
		{"topic scratch", "04-delete-decommissioned-broker", exitOK, "Deletion of scratch has been requested, and nothing in ZooKeeper is blocking it", ""},
		{"topic ordrs", "01-delete-dead-replica-after-failover", exitError, "", "there is no topic ordrs; try orders"},
		{"partition payments-0", "20-isr-only-member-dead", exitFound, "Fix: start broker 2", ""},
		{"partition payments-1", "20-isr-only-member-dead", exitOK, "payments-1 is online, led by broker 3", ""},
		{"partition payments-7", "20-isr-only-member-dead", exitError, "", "there is no partition payments-7; try payments-0 to payments-2"},
		{"replica payments-0@2", "20-isr-only-member-dead", exitFound, "The payments-0 replica on broker 2 is offline: broker 2 is down", ""},
		{"replica payments-1@3", "20-isr-only-member-dead", exitOK, "The payments-1 replica on broker 3 is online and is the leader", ""},
		{"broker 2", "20-isr-only-member-dead", exitFound, "2 partitions that it could lead are offline: payments-0, payments-2", ""},
		{"broker 1", "01-delete-dead-replica-after-failover", exitOK, "Broker 1 hosts 4 replicas (3 as leader, 4 in sync)", ""},
		{"broker 44", "01-delete-dead-replica-after-failover", exitError, "", "there is no broker 44"},
		{"leadership", "35-auto-rebalance-imbalance", exitFound, "elects 3 of 4", ""},
		{"controller", "01-delete-dead-replica-after-failover", exitOK, "Broker 1 is the controller", ""},
		{"controller", "41-controller-znode-persistent", exitFound, "There is no controller, and a stale /controller is preventing the election of a new one", ""},
		{"topic", "01-delete-dead-replica-after-failover", exitUsage, "", "which topic? Pass one TOPIC"},
		{"topic a b", "01-delete-dead-replica-after-failover", exitUsage, "", "which topic? Pass one TOPIC"},
		{"partition orders", "01-delete-dead-replica-after-failover", exitUsage, "", `"orders" is not a partition`},
		{"replica orders-0", "01-delete-dead-replica-after-failover", exitUsage, "", "is not a replica"},
		{"broker x", "01-delete-dead-replica-after-failover", exitUsage, "", `"x" is not a broker id`},
		{"leadership x", "01-delete-dead-replica-after-failover", exitUsage, "", "takes no arguments"},
	} {
		args := append([]string{"why"}, strings.Fields(x.args)...)
		clitest.Kstate(t, append(args, "--tree", clitest.Reports+x.report+".json")...).Check(t, x.code, x.out, x.err)
	}
}

func TestWhyWithoutPermission(t *testing.T) {
	blind := `{"format": 1, "znodes": [{"path": "/brokers/ids", "error": "NoAuth"}, {"path": "/brokers/topics/t", "data": "{\"partitions\":{\"0\":[1]}}"}]}`
	clitest.KstateWith(t, blind, "why", "partition", "t-0", "--tree", "-").Check(t, exitUnknown, "", "no permission to read /brokers/ids")
	state := `{"format": 1, "znodes": [{"path": "/brokers/ids/1", "data": "{\"version\":1,\"host\":\"h\",\"port\":1}", "ephemeral": true},
		{"path": "/brokers/topics/t", "data": "{\"partitions\":{\"0\":[1]}}"}, {"path": "/brokers/topics/t/partitions/0/state", "error": "NoAuth"}]}`
	clitest.KstateWith(t, state, "why", "partition", "t-0", "--tree", "-").Check(t, exitUnknown, "Cannot tell whether t-0 is online", "NoAuth")
	clitest.KstateWith(t, state, "why", "topic", "nothing", "--tree", "-").Check(t, exitError, "", "there is no topic nothing")
}

// A broker that is the controller is registered, too. kstate is not, and says so in
// /controller.
func TestWhyRecognizesKstateAsController(t *testing.T) {
	for data, want := range map[string]clitest.Output{
		`{\"version\":1,\"brokerid\":1000}`:                   {Code: exitFound, Out: "The controller, broker 1000, is not registered"},
		`{\"version\":2,\"brokerid\":1000,\"by\":\"kstate\"}`: {Code: exitOK, Out: "Broker 1000 is the controller"},
	} {
		tree := `{"format": 1, "znodes": [{"path": "/controller", "data": "` + data + `", "ephemeral": true}, {"path": "/brokers/ids"}, {"path": "/brokers/topics"}]}`
		clitest.KstateWith(t, tree, "why", "controller", "--tree", "-").Check(t, want.Code, want.Out, "")
	}
}

// Explains every subject of each report's tree. Text and JSON must agree.
func TestWhyTextAndJSONAgreeOnEveryReportTree(t *testing.T) {
	t.Parallel()
	files, err := filepath.Glob(clitest.Reports + "*.json")
	if err != nil || len(files) < 40 {
		t.Fatalf("only %d report trees: %v", len(files), err)
	}
	for _, file := range files {
		for _, args := range [][]string{{"leadership"}, {"controller"}} {
			args = append([]string{"why"}, args...)
			text := clitest.Kstate(t, append(args, "--tree", file)...)
			o := clitest.Kstate(t, append(args, "--json", "--tree", file)...)
			var e struct{ Found, Undecided *bool }
			if err := json.Unmarshal([]byte(o.Out), &e); err != nil || e.Found == nil || o.Code != text.Code || (o.Code == exitFound) != (*e.Found && !*e.Undecided) || text.Out == "" {
				t.Errorf("%v --tree %s: exit codes %d and %d, %v", args, file, text.Code, o.Code, err)
			}
		}
	}
}
