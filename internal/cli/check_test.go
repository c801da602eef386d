package cli

import (
	"testing"

	"kstate/model/znode"
)

// These tests run kstate check on tree files, which fixtures_test.go names after their condition.
// The command exits with exitFound if it finds a problem, and with exitUnknown if it can't tell.

type checkCase struct {
	name, tree, flags string

	wantExit               int
	wantStdout, wantStderr string // phrases that the streams must contain
}

func runCheckCases(t *testing.T, tests []checkCase) {
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			got := runKstate(t, "check "+tt.flags+" --tree", tt.tree)
			got.wantExit(tt.wantExit).wantInStdout(tt.wantStdout).wantInStderr(tt.wantStderr)
		})
	}
}

func TestCheck(t *testing.T) {
	runCheckCases(t, []checkCase{
		{
			name: "healthy cluster", tree: healthyTree,
			wantExit:   exitOK,
			wantStdout: "healthy according to ZooKeeper; brokers were not queried (--ask-brokers)\n",
		},
		{
			name: "offline partitions", tree: offlinePartitionsTree,
			wantExit: exitFound, wantStdout: "broker 2 is down; 2 partitions are offline; ",
		},
		{
			name: "errors only, with one replica in sync", tree: underReplicatedTree, flags: "--severity error",
			wantExit: exitOK, wantStdout: "ZooKeeper, assuming min.insync.replicas is 1 (pass --properties);",
		},
		{
			name: "under-replicated partition", tree: underReplicatedTree,
			wantExit: exitFound, wantStdout: "t-9 has only 1 of 2 replicas in sync",
		},
		{
			name:     "errors only, with two replicas in sync",
			tree:     testTree("two-of-three-in-sync"),
			flags:    "--severity error",
			wantExit: exitOK, wantStdout: "ZooKeeper, assuming min.insync.replicas is at most 2",
		},
	})
}

func TestCheckIfDownPredictsEffectOfStop(t *testing.T) {
	runCheckCases(t, []checkCase{
		{
			name: "healthy cluster", tree: healthyTree, flags: "--if-down 2 --override min.insync.replicas=2",
			wantExit: exitOK, wantStdout: "safe to stop broker 2: every online partition will keep a leader",
		},
		{
			name: "last in-sync replica", tree: offlinePartitionsTree, flags: "--if-down 3",
			wantExit: exitFound, wantStdout: "do not stop broker 3: 1 partition would go offline: payments-1",
		},
		{
			name: "broker is already down", tree: offlinePartitionsTree, flags: "--if-down 2",
			wantExit: exitOK, wantStdout: "broker 2 is already down",
		},
		{
			name: "broker does not exist", tree: offlinePartitionsTree, flags: "--if-down 9",
			wantExit: exitError, wantStderr: "there is no broker 9",
		},
		{
			name: "no controller", tree: persistentControllerTree, flags: "--if-down 1",
			wantExit: exitFound, wantStdout: "no new leaders would be elected, because there is no controller",
		},
		{
			name: "stalled controller", tree: stalledControllerTree, flags: "--if-down 1",
			wantExit:   exitFound,
			wantStdout: "no new leaders would be elected, because the controller, broker 2, has stopped working",
		},
		{
			name: "broker znode has an old format", tree: oldBrokerZnodeTree, flags: "--if-down 7",
			wantExit: exitUnknown, wantStderr: "can't tell whether broker 7 is up",
		},
		{
			name: "harmful failover", tree: malformedTopicTree, flags: "--if-down 1",
			wantExit: exitFound, wantStdout: "the resulting controller failover would do harm",
		},
		{
			name: "KRaft controller", tree: testTree("kraft"), flags: "--if-down 2",
			wantExit: exitUnknown, wantStderr: "a KRaft controller owns the cluster",
		},
		{
			name: "last live broker", tree: testTree("last-broker"), flags: "--if-down 1",
			wantExit: exitFound, wantStdout: "no other broker is up",
		},
		{
			name: "broker 2 stays registered", tree: testTree("registration-stays"), flags: "--if-down 2",
			wantExit: exitFound, wantStdout: "the controller wouldn't notice",
		},
		{
			name: "broker 3 stays registered", tree: testTree("registration-stays"), flags: "--if-down 3",
			wantExit:   exitFound,
			wantStdout: "the controller wouldn't notice, because broker 3's registration is not tied to a session",
		},
		{
			name: "controller has lost its watch", tree: testTree("watch-lost"), flags: "--if-down 2",
			wantExit: exitFound, wantStdout: "won't notice brokers starting or stopping",
		},
		{
			name: "states from later epochs", tree: testTree("state-from-later-epochs"), flags: "--if-down 2",
			wantExit: exitFound, wantStdout: "4 partitions would reject acks=all writes",
		},
		{
			name: "min ISR is unknown", tree: testTree("two-of-three-in-sync"), flags: "--if-down 2",
			wantExit:   exitUnknown,
			wantStderr: "would be left with one replica in sync (t-0), and ZooKeeper does not show min.insync.replicas. Pass --ask-brokers, --properties",
		},
		{
			name:     "min ISR would be met",
			tree:     testTree("two-of-three-in-sync"),
			flags:    "--if-down 2 --override min.insync.replicas=1",
			wantExit: exitOK,
			wantStdout: "safe to stop broker 2: " +
				"every online partition will keep a leader and enough in-sync replicas; brokers were not queried",
		},
		{
			name:     "min ISR would be missed",
			tree:     testTree("two-of-three-in-sync"),
			flags:    "--if-down 2 --override min.insync.replicas=2",
			wantExit: exitFound, wantStdout: "1 partition would reject acks=all writes: t-0",
		},
		{
			name:     "min ISR is already missed",
			tree:     testTree("two-of-three-in-sync"),
			flags:    "--if-down 2 --override min.insync.replicas=3",
			wantExit: exitOK, wantStdout: "replicas, except for 1 partition already below the minimum",
		},
		{
			name:     "negative partition number",
			tree:     testTree("negative-partition"),
			flags:    "--if-down 2 --override min.insync.replicas=2",
			wantExit: exitOK, wantStdout: "safe to stop",
		},
		{
			name: "simulated controller would crash", tree: crashingControllerTree, flags: "--if-down 2",
			wantExit: exitUnknown, wantStderr: "the controller cannot be copied",
		},
	})
}

func TestCheckSupportsMachineReadableFormats(t *testing.T) {
	runCheckCases(t, []checkCase{
		{
			name: "Nagios without permission", tree: testTree("no-permission"), flags: "--format nagios",
			wantExit: exitUnknown, wantStdout: "KSTATE UNKNOWN - ",
		},
		{
			name: "Nagios verdict", tree: underMinISRTree, flags: "--format nagios",
			wantExit: exitFound, wantStdout: "KSTATE CRITICAL - broker 3 is down; ledger-0 is rejecting acks=all",
		},
		{
			name: "Nagios performance data", tree: underMinISRTree, flags: "--format nagios",
			wantExit:   exitFound,
			wantStdout: "| offline=0 under_replicated=2 under_min_isr=1 leader_not_preferred=0\n",
		},
		{
			name: "Nagios when healthy", tree: healthyTree, flags: "--format nagios",
			wantExit:   exitOK,
			wantStdout: "KSTATE OK - healthy according to ZooKeeper; brokers were not queried (--ask-brokers) |",
		},
		{
			name: "Prometheus health", tree: underMinISRTree, flags: "--format prometheus",
			wantExit: exitFound, wantStdout: "# TYPE kstate_healthy gauge\nkstate_healthy 0\n",
		},
		{
			name:     "Prometheus safe stop",
			tree:     healthyTree,
			flags:    "--format prometheus --if-down 1 --override min.insync.replicas=2",
			wantExit: exitOK, wantStdout: "kstate_may_stop_broker{broker=\"1\"} 1\n",
		},
		{
			name: "JSON", tree: offlinePartitionsTree, flags: "--if-down 3 --json",
			wantExit: exitFound, wantStdout: "\"offline\": [\n   \"payments-1\"\n  ]",
		},
	})
}

// --ignore takes a list of KIND or KIND:TOPIC.
func TestCheckIgnoresSelectedFindings(t *testing.T) {
	runCheckCases(t, []checkCase{
		{
			name: "matching topic", tree: underReplicatedTree, flags: "--ignore under-replicated:t,",
			wantExit: exitOK, wantStdout: "1 finding ignored",
		},
		{
			name:     "count as a metric",
			tree:     underReplicatedTree,
			flags:    "--ignore under-replicated --format prometheus",
			wantExit: exitOK, wantStdout: "kstate_ignored_findings 1\n",
		},
		{
			name: "other topic", tree: underReplicatedTree, flags: "--ignore under-replicated:other",
			wantExit: exitFound, wantStdout: "0 findings ignored",
		},
		{name: "empty topic", tree: underReplicatedTree, flags: "--ignore under-replicated:", wantExit: exitUsage},
		{name: "misspelled kind", tree: underReplicatedTree, flags: "--ignore under-replicate", wantExit: exitUsage},
		{
			name: "effects still count", tree: offlinePartitionsTree, flags: "--ignore broker-down",
			wantExit: exitFound, wantStdout: "2 partitions are offline",
		},
		{
			name:     "predicted outage",
			tree:     testTree("moved-to-the-only-copy"),
			flags:    "--if-down 2 --override unclean.leader.election.enable=false --ignore offline-partition:t",
			wantExit: exitOK, wantStdout: "apart from t-0",
		},
		{
			name:     "predicted data loss still counts",
			tree:     offlinePartitionsTree,
			flags:    "--if-down 3 --override unclean.leader.election.enable=true --ignore offline-partition",
			wantExit: exitFound, wantStdout: "lose records",
		},
		{
			name:     "predicted outage of another topic",
			tree:     offlinePartitionsTree,
			flags:    "--if-down 3 --ignore offline-partition:other",
			wantExit: exitFound, wantStdout: "would go offline",
		},
		{
			name:     "predicted ISR below the minimum",
			tree:     testTree("two-of-three-in-sync"),
			flags:    "--if-down 2 --override min.insync.replicas=2 --ignore under-min-isr:t",
			wantExit: exitOK, wantStdout: "1 finding ignored",
		},
		{
			name:     "missing controller still forbids a stop",
			tree:     persistentControllerTree,
			flags:    "--if-down 1 --ignore no-controller",
			wantExit: exitFound, wantStdout: "no new leaders would be elected",
		},
		{
			name:     "unreadable cluster stays unknown",
			tree:     testTree("no-permission"),
			flags:    "--ignore no-permission",
			wantExit: exitUnknown,
		},
	})
}

func TestCheckReadsBrokerProperties(t *testing.T) {
	const check = "check --if-down 2 --tree testdata/trees/two-of-three-in-sync.json --properties"

	// The last two settings would make kstate control refuse to start, but must not stop a check.
	properties := writeTempFile(t, "server.properties", "min.insync.replicas=2\n"+
		"authorizer.class.name=com.example.Authorizer\nzookeeper.metadata.migration.enable=true\n")
	runKstate(t, check, properties).wantExit(exitFound).wantInStdout("would reject acks=all writes")

	zookeeperConfig := runWithStdin(t, "clientPort=2181\n", check, "-")
	zookeeperConfig.wantExit(exitUnknown).wantInStderr("is not a broker's server.properties")
}

func TestPropertiesStandInForDeniedBrokerConfigs(t *testing.T) {
	tree := denyAccess(t, healthyTree, znode.ConfigBrokersPath)
	properties := writeTempFile(t, "server.properties", "broker.id=1\n")

	// Without the file, each command mentions the gap, and a stop can't be approved.
	runOnTreeText(t, tree, "check").wantExit(exitOK).wantInStdout("unknown: the contents of /config/brokers")
	runOnTreeText(t, tree, "state").wantExit(exitOK).wantInStdout("brokers up").wantInStderr("/config/brokers")
	runOnTreeText(t, tree, "audit").wantExit(exitOK).wantInStdout("no permission to read /config/brokers")
	runOnTreeText(t, tree, "check --if-down 2").wantExit(exitUnknown).wantInStderr("min.insync.replicas")

	// With the file, the cluster is healthy. But the hidden configs may override its min.insync.replicas.
	runOnTreeText(t, tree, "check --properties", properties).wantExit(exitOK).wantInStdout("healthy")
	runOnTreeText(t, tree, "check --if-down 2 --properties", properties).wantExit(exitUnknown).wantInStderr("--override")
}
