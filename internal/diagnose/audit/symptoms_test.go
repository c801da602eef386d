package audit

import (
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/model"
)

// These tests check the advice for symptoms that only the brokers' responses show. No simulation can
// confirm it, so it has to start with finding the cause and must keep every copy of the records.
// damage[kind] (damage_test.go) causes each symptom in a cluster of three brokers with topics t and u.

func TestFirstStepForSymptomNamesLikelyCausesAndLogFile(t *testing.T) {
	const (
		connection     = "the network connection, TLS, authentication or a missing ClusterAction ACL"
		controllerLogs = "broker 1's controller.log and state-change.log"
	)
	rejectsKstate := func(c *cluster) { c.response(2).Contact = state.Rejected }

	tests := []struct {
		name       string
		change     func(*cluster)
		wantCauses string
		wantLog    string
	}{
		// Followers
		{
			name: "follower fetches nothing", change: damage[rules.FollowerNotFetching],
			wantCauses: connection, wantLog: "broker 3's server.log",
		},
		{
			name: "one log is stalled", change: damage[rules.LogNotReplicating],
			wantCauses: "or a changed topic id", wantLog: "broker 3's server.log",
		},
		{
			name: "follower stays out of the ISR", change: damage[rules.ISRNotExpanding],
			wantCauses: connection, wantLog: "broker 2's server.log",
		},
		{
			name: "in-sync follower is stalled", change: damage[rules.HighWatermarkStuck],
			wantCauses: connection, wantLog: "broker 2's server.log",
		},

		// The brokers' metadata
		{
			name: "one broker has stale metadata", change: damage[rules.BrokerMetadataStale],
			wantCauses: connection, wantLog: controllerLogs,
		},
		{
			name: "one broker names another controller", change: withWrongControllerOn(2),
			wantCauses: connection, wantLog: controllerLogs,
		},
		{
			name: "all name another controller", change: withWrongControllerOn(1, 2, 3),
			wantCauses: "a higher controller epoch", wantLog: controllerLogs,
		},
		{
			name: "all lack a partition", change: withT0UnknownToBrokers,
			wantCauses: "a higher controller epoch", wantLog: controllerLogs,
		},

		// A broker's process and disks
		{
			name: "broker is unresponsive", change: damage[rules.BrokerSilent],
			wantCauses: "a stalled disk", wantLog: "broker 2's server.log",
		},
		{
			name: "broker is unreachable", change: damage[rules.ListenerUnreachable],
			wantCauses: "check broker 2's process", wantLog: "server.log",
		},
		{
			name: "broker rejects kstate", change: rejectsKstate,
			wantCauses: "the certificate", wantLog: "broker 2's server.log",
		},
		{
			name: "log directory has failed", change: damage[rules.LogDirOffline],
			wantCauses: "full disk, its permissions, or too many open files", wantLog: "broker 3's server.log",
		},

		// Leaders
		{
			name: "leader rejects requests", change: damage[rules.LeaderNotServing],
			wantCauses: "a changed topic id", wantLog: "broker 1's state-change.log",
		},
		{
			name: "leader has an unserved log", change: withUnservedLeaderLog,
			wantCauses: "a changed topic id", wantLog: "broker 1's state-change.log",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			remedy := firstRemedy(t, clusterWith(withStaticMinISR(1), tt.change).Snapshot)

			firstStep := remedy.Order[0]
			wantEqual(t, "kind of first step", firstStep.Kind, model.ActionLook)
			wantContains(t, firstStep.Do, tt.wantCauses, tt.wantLog)

			// The step has a command that reads the log, which is not the command of the whole remedy.
			command := firstStep.CommandLine(zkTarget.Flags)
			wantPrefix(t, command, "kstate replay ")
			wantSuffix(t, command, ".log*")
			if remedy.Command == command {
				t.Errorf("got %q as the remedy's command, want it only in the first step", command)
			}
			wantEqual(t, "Tested", remedy.Tested, false)
		})
	}
}

func TestSymptomsGetUntestedFixes(t *testing.T) {
	tests := []struct {
		kind        rules.Kind
		wantActions string   // in the first remedy; "repair-network [3 2]" is a step on brokers 3 and 2
		dontWant    []string // anywhere in the output
	}{
		{rules.FollowerNotFetching, "repair-network [3 2]", []string{"wait"}},
		{rules.ISRNotExpanding, "repair-network [2 1]", []string{"wait"}},
		{rules.LogNotReplicating, "kstate elect run --leader 1 --topic u", []string{"wait"}},
		{rules.ZombieBroker, "stop [3]; repair-network [3]; start [3]", []string{"is down"}},
		{rules.LeaderStartedEmpty, "save-logs [3]; start [3]", []string{"no data loss"}},
		{rules.OffsetBeyondLogEnd, "save-logs [3]; ", []string{"no data loss"}},
		{rules.HangingTransaction, "abort --topic t --partition 0 --start-offset 4", []string{"no data loss"}},
		{rules.ZooKeeperRolledBack, `"leader_epoch":8`, []string{"is offline", "move the controller", "start broker"}},
		{
			rules.TopicOnlyOnBrokers,
			"create /brokers/topics/newer/partitions/0/state <NEW_VALUE>; kstate controller move; restart [1 2 3]",
			[]string{"Fix:"},
		},
	}
	for _, tt := range tests {
		t.Run(string(tt.kind), func(t *testing.T) {
			result := runAudit(t, damagedCluster(tt.kind).Snapshot)

			wantContains(t, actionsOf(&rules.Advice(result.Findings)[0]), tt.wantActions)
			wantAbsent(t, resultText(t, result, noLimit), tt.dontWant...)

			fixes := mustFind(t, result.Findings, tt.kind).Fix
			if len(fixes) == 0 {
				t.Error("got no fix, want at least one")
			}
			for _, fix := range fixes {
				if fix.Tested {
					t.Errorf("%q is marked as tested, but no simulation can show this symptom", fix.Do)
				}
			}
		})
	}
}

func TestNoLogIsMovedBeforeTheTopicIDsAreCompared(t *testing.T) {
	compareIDs := "compare the topic id in ZooKeeper, " + topicID("t").String() +
		", with t-0/partition.metadata on brokers 1, 2 and 3"

	t.Run("leader has an unserved log", func(t *testing.T) {
		wantInOrder(t, auditText(t, clusterWith(withUnservedLeaderLog).Snapshot),
			"or the topic id in ZooKeeper has changed",
			compareIDs, "move /data/t-0",
			"If all replicas agree on a different topic id", "write /brokers/topics/t again", "kstate controller move")
	})

	t.Run("leader only rejects requests", func(t *testing.T) {
		wantInOrder(t, auditText(t, clusterWith(withLeaderRejectingT0).Snapshot),
			compareIDs, "restart broker 1 if the ids are the same",
			"If all replicas agree on a different topic id", "write /brokers/topics/t again", "kstate controller move")
	})

	t.Run("topics have no IDs", func(t *testing.T) {
		c := clusterWith(withLeaderRejectingT0)
		c.put(model.TopicPath("t"), `{"version":1,"partitions":{"0":[1,2,3]}}`)
		c.removeTopic("u")

		wantAbsent(t, auditText(t, c.Snapshot), "topic id")
	})
}

// Once the leader starts serving, broker 3 truncates its longer log.
func TestLongerFollowerLogIsSavedBeforeLeaderRestarts(t *testing.T) {
	c := healthyCluster()
	c.Brokers = responsesWithLogs(map[int32]logsByTopic{
		1: {"t": {{End: 10}}},
		2: {"t": {{End: 10}}},
		3: {"t": {{End: 30}}},
	})
	c.response(1).Refusals = []state.Refusal{{Observed: observedT0, Code: model.ErrFencedLeaderEpoch}}

	wantInOrder(t, auditText(t, c.Snapshot), "1. save a copy of the logs for t-0 on broker 3", "restart brokers")
}

// A working controller would confirm the empty broker as leader, and its followers would truncate.
func TestEmptyLeaderIsStoppedBeforeControllerMoves(t *testing.T) {
	const stopFirst = "stop broker 2 before anything else, then move"
	records := logsByTopic{"u": {{Bytes: 400, End: 5}}}
	dirs := []state.LogDir{{Path: "/a"}}
	rejectsU0 := []state.Refusal{{Observed: observedU0, Code: model.ErrUnknownTopicOrPartition}}

	// The controller is hung. Broker 2 should lead u-0, but has no log for it.
	c := healthyCluster()
	c.Brokers = state.BrokerAnswers{ControllerEpoch: 1, Brokers: map[int32]*state.BrokerAnswer{
		1: {Epoch: 1, Contact: state.Silent},
		2: {Epoch: 1, Contact: state.Answered, Dirs: dirs, Refusals: rejectsU0},
		3: {Epoch: 1, Contact: state.Answered, Dirs: dirs, Logs: records},
	}}
	wantPrefix(t, firstRemedy(t, c.Snapshot).Do, stopFirst)

	// If it has its log, it may stay up.
	c.response(2).Logs = records
	wantAbsent(t, firstRemedy(t, c.Snapshot).Do, stopFirst)
}

// A consumer can commit any offset, so one beyond the log end doesn't prove that records were lost.
func TestOffsetBeyondLogEndIsErrorOnlyWithMoreEvidence(t *testing.T) {
	leaderStartedEmpty := func(c *cluster) { c.symptoms().EmptyStarts = []state.Observed{observedT0} }
	followerHasMore := func(c *cluster) {
		c.setState("t-0", leader(1), isr(1, 2))
		c.response(3).Logs["t"][0].End = 500
	}
	tests := []struct {
		name   string
		change func(*cluster)
		want   model.Severity
	}{
		{"no other evidence", noChange, model.SeverityWarning},
		{"a replica is down", withBroker3Down, model.SeverityWarning},
		{"leader started empty", leaderStartedEmpty, model.SeverityError},
		{"follower has a longer log", followerHasMore, model.SeverityError},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			c := healthyCluster()
			c.symptoms().Overruns = []state.Overrun{{Observed: observedT0, Group: "billing", Committed: 500, End: 10}}
			tt.change(c)

			finding := mustFind(t, runRules(t, c.Snapshot).Findings, rules.OffsetBeyondLogEnd)

			wantEqual(t, "severity", finding.Severity, tt.want)
			wantContainsIf(t, tt.want == model.SeverityError, finding.Text, "lost")
		})
	}
}

// kstate's own user may be allowed to see too little to tell whether a transaction is really hanging.
func TestHangingTransactionCommandsAskForAdminCredentials(t *testing.T) {
	a := mustAudit(t, damagedCluster(rules.HangingTransaction).Snapshot)
	a.Target.CommandConfig = "monitor.properties"

	remedy := rules.Advice(findWithRemedies(a).Findings)[0]

	wantInOrder(t, remedy.Text(""), "<ADMIN_PROPERTIES>", "find-hanging", "<ADMIN_PROPERTIES>", "abort")
}
