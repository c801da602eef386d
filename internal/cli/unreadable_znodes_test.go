package cli

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/testkit/labtest"
	"kstate/model/znode"
)

// These tests check that kstate draws no conclusion from a znode that it couldn't read. denyAccess
// returns a copy of a tree file in which reading one znode has failed with NoAuth.

// Each case names a phrase that would appear if kstate took the denied znode to be missing, corrupt
// or at its default.
func TestDeniedZnodeIsTreatedAsUnknown(t *testing.T) {
	properties := writeTempFile(t, "server.properties", "broker.id=1\n")
	const orders, payments = "/brokers/topics/orders", "/brokers/topics/payments"
	tests := []struct {
		name             string
		tree, deny, line string
		wantExit         int
		want, wantAbsent string // phrases on stdout
	}{
		{
			name:       "topic is not called corrupt",
			tree:       stuckDeletionTree,
			deny:       orders,
			line:       "why topic orders",
			wantExit:   exitUnknown,
			want:       "authenticate",
			wantAbsent: "write the znode",
		},
		{
			name:       "log directory is not blamed",
			tree:       offlineLogDirTree,
			deny:       znode.BrokerIDsPath,
			line:       "audit",
			wantExit:   exitFound,
			want:       "do not restart it without",
			wantAbsent: "log.dirs",
		},
		{
			name:       "config is not called corrupt",
			tree:       offlinePartitionsTree,
			deny:       "/config/topics/payments",
			line:       "audit",
			wantExit:   exitFound,
			want:       "start broker 2",
			wantAbsent: "write the settings",
		},
		{
			name:       "registration is not called unparsable",
			tree:       oldBrokerZnodeTree,
			deny:       znode.BrokerIDPath(7),
			line:       "state --json",
			wantExit:   exitOK,
			want:       `"unknown"`,
			wantAbsent: "unparsable",
		},
		{
			name:       "topic is not called empty",
			tree:       offlinePartitionsTree,
			deny:       payments,
			line:       "audit",
			wantExit:   exitUnknown,
			want:       payments,
			wantAbsent: "has no replicas",
		},
		{
			name:       "Prometheus gets no offline count",
			tree:       offlinePartitionsTree,
			deny:       payments,
			line:       "check --format prometheus",
			wantExit:   exitUnknown,
			want:       "kstate_up 0",
			wantAbsent: "offline",
		},
		{
			name:       "Nagios gets no offline count",
			tree:       offlinePartitionsTree,
			deny:       payments,
			line:       "check --format nagios",
			wantExit:   exitUnknown,
			want:       "UNKNOWN",
			wantAbsent: "offline=0",
		},
		{
			name:       "no partition counts",
			tree:       offlinePartitionsTree,
			deny:       payments + "/partitions",
			line:       "check --format prometheus",
			wantExit:   exitFound,
			want:       "kstate_check_complete 0",
			wantAbsent: "kstate_partitions{",
		},
		{
			name:       "no error count of zero",
			tree:       offlinePartitionsTree,
			deny:       payments + "/partitions",
			line:       "check --format prometheus",
			wantExit:   exitFound,
			want:       "kstate_check_complete 0",
			wantAbsent: `"error"} 0`,
		},
		{
			name:       "Nagios gets undetermined counts",
			tree:       offlinePartitionsTree,
			deny:       payments + "/partitions",
			line:       "check --format nagios",
			wantExit:   int(nagiosWarning),
			want:       "offline=U",
			wantAbsent: "=0",
		},
		{
			name:       "no fix is promised",
			tree:       offlinePartitionsTree,
			deny:       znode.ControllerPath,
			line:       "why partition payments-0",
			wantExit:   exitFound,
			want:       "start broker 2",
			wantAbsent: "Fix:",
		},
		{
			name:       "controller epoch is not blamed",
			tree:       offlinePartitionsTree,
			deny:       znode.ControllerEpochPath,
			line:       "why partition payments-0",
			wantExit:   exitFound,
			want:       "start broker 2",
			wantAbsent: "cannot change",
		},
		{
			name:       "controller is not called unparsable",
			tree:       offlinePartitionsTree,
			deny:       znode.ControllerPath,
			line:       "state --json",
			wantExit:   exitOK,
			want:       "unknown",
			wantAbsent: "unparsable",
		},
		{
			name:       "broker is not called down",
			tree:       offlinePartitionsTree,
			deny:       znode.BrokerIDsPath,
			line:       "why broker 1",
			wantExit:   exitUnknown,
			want:       "unknown",
			wantAbsent: "is down",
		},
		{
			name:       "failover is not predicted to fail",
			tree:       offlinePartitionsTree,
			deny:       znode.DeleteTopicsPath,
			line:       "failover",
			wantExit:   exitUnknown,
			wantAbsent: "no controller",
		},
		{
			name:       "failover names its assumption",
			tree:       uncleanDefaultTree,
			deny:       znode.ConfigBrokersPath,
			line:       "failover",
			wantExit:   exitOK,
			want:       "assuming unclean.leader.election.enable is false (no permission to read /config/brokers",
			wantAbsent: "--properties",
		},
		{
			name:       "controller is not called stalled",
			tree:       leftoverElectionTree,
			deny:       "/brokers/topics/doomed",
			line:       "audit",
			wantExit:   exitFound,
			want:       "election",
			wantAbsent: "stopped working",
		},
		{
			name:       "pending election is kept",
			tree:       leftoverElectionTree,
			deny:       "/brokers/topics/doomed/partitions",
			line:       "audit",
			wantExit:   exitFound,
			want:       "election",
			wantAbsent: "delete /admin",
		},
		{
			name:       "user configs don't affect health",
			tree:       healthyTree,
			deny:       znode.ConfigUsersPath,
			line:       "check",
			wantExit:   exitOK,
			want:       "healthy",
			wantAbsent: "unknown",
		},
		{
			name:       "two stops are not called safe",
			tree:       healthyTree,
			deny:       znode.ConfigBrokersPath,
			line:       "check --if-down 1,2 --properties " + properties,
			wantExit:   exitUnknown,
			wantAbsent: "safe to stop",
		},
		{
			name:       "nor is one stop",
			tree:       healthyTree,
			deny:       znode.ConfigBrokersPath,
			line:       "check --if-down 2 --format prometheus --properties " + properties,
			wantExit:   exitUnknown,
			want:       "kstate_may_stop_broker{broker=\"2\"} 0\n",
			wantAbsent: "kstate_assumptions 1",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			got := runOnTreeText(t, denyAccess(t, tt.tree, tt.deny), tt.line)
			got.wantExit(tt.wantExit).wantInStdout(tt.want).wantNotInStdout(tt.wantAbsent)
		})
	}
}

// --severity error hides the warning about an unreadable znode, but that znode may conceal an outage.
func TestUnreadablePartitionStateIsNotHealthy(t *testing.T) {
	for _, readError := range []string{"NoAuth", "ConnectionLoss"} {
		file := labtest.LoadTree(t, healthyTree)
		i := slices.IndexFunc(file.Znodes, func(z state.Znode) bool { return strings.HasSuffix(z.Path, "/state") })
		statePath := file.Znodes[i].Path
		file.Znodes[i] = state.Znode{Path: statePath, Error: readError}
		tree := encodeTree(t, file)

		const check = "check --severity error"
		runOnTreeText(t, tree, check).wantExit(exitUnknown).wantInStderr(statePath)
		runOnTreeText(t, tree, check+" --format nagios").wantExit(exitUnknown).wantInStdout("KSTATE UNKNOWN - ")
		runOnTreeText(t, tree, check+" --format prometheus").wantExit(exitUnknown).wantInStdout("kstate_healthy 0\n")
	}
}

func TestCheckIfDownIsUnknownIfNeededZnodeIsDenied(t *testing.T) {
	neededPaths := []string{
		znode.BrokerDefaultConfigPath(), znode.BrokerConfigPath(1), "/config", znode.ConfigTopicsPath,
		znode.ControllerPath, znode.ControllerEpochPath, znode.DeleteTopicsPath,
	}
	for _, path := range neededPaths {
		got := runOnTreeText(t, denyAccess(t, healthyTree, path), "check --if-down 2 --override min.insync.replicas=1")
		got.wantExit(exitUnknown).wantInStderr(path)
	}
}

// An export has more znodes than a controller needs, and Kafka itself restricts access to some of them.
func TestCheckPassesIfUnrelatedZnodeIsDenied(t *testing.T) {
	unrelatedPaths := []string{
		znode.ConfigUsersPath, znode.DelegationTokensPath, znode.BrokerSequenceIDPath, "/hbase", "/controllers",
	}
	for _, path := range unrelatedPaths {
		t.Run(path, func(t *testing.T) {
			tree := denyAccess(t, healthyTree, path)
			runOnTreeText(t, tree, "check --severity error").wantExit(exitOK).wantInStdout("healthy")

			stop := runOnTreeText(t, tree, "check --if-down 2 --override min.insync.replicas=1")
			stop.wantExit(exitOK).wantInStdout("safe to stop")
		})
	}
}

// If kstate can't list the brokers or topics, the exit code is exitUnknown unless a problem is certain.
func TestCertainProblemOutranksDeniedListing(t *testing.T) {
	const treeFormat = `{"format": 1, "znodes": [{"path": %q, "error": "NoAuth"}, {"path": "/controller_epoch", "data": %q},
				{"path": "/brokers/ids/1", "data": "{\"version\":1,\"host\":\"h\",\"port\":1,\"jmx_port\":-1}", "ephemeral": true},
				{"path": "/controller", "data": "{\"version\":1,\"brokerid\":1}", "ephemeral": true}]}`
	tests := []struct {
		name, deny, epoch string
		wantExit          int
	}{
		{"brokers denied", "/brokers/ids", "1", exitUnknown},
		{"topics denied", "/brokers/topics", "1", exitUnknown},
		{"brokers denied and epoch corrupt", "/brokers/ids", "x", exitFound},
		{"topics denied and epoch corrupt", "/brokers/topics", "x", exitFound},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			tree := fmt.Sprintf(treeFormat, tt.deny, tt.epoch)
			for _, command := range []string{"audit", "check", "why controller"} {
				runOnTreeText(t, tree, command).wantExit(tt.wantExit).wantInOutput(tt.deny)
			}
		})
	}
}

// An export may include a znode whose read failed for a reason other than NoAuth.
func TestFailedReadIsNotBlamedOnPermissions(t *testing.T) {
	const file = `{"format":1,"znodes":[{"path":"/brokers/ids"},{"path":"/controller_epoch","data":"1"},{"path":"/brokers/topics/a","error":"CODE(-127)"}]}`

	// check and audit find that there is no controller, which is certain whatever the znode holds.
	wantExits := map[string]int{"check": exitFound, "audit": exitFound, "topics list": exitUnknown, "state": exitUnknown}
	for command, wantExit := range wantExits {
		got := runOnTreeText(t, file, command).wantExit(wantExit)
		got.wantInOutput("/brokers/topics/a cannot be read: CODE(-127)").wantNotInOutput("permission")
	}
}
