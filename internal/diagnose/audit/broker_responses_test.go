package audit

import (
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/model"
)

// These tests check what kstate concludes from querying the brokers. They start from healthyCluster
// (cluster_test.go), where broker 1 is the controller and leads t-0, and broker 2 leads u-0.
// c.response(id) edits a broker's response, and damage[kind] is a change that causes that finding.

// The znodes may change after the brokers were queried. The old responses then say nothing about the
// new state.
func TestOutdatedResponsesCauseNoFindings(t *testing.T) {
	newStateOfT0 := func(c *cluster) { c.Znodes.Edit(statePath("t-0")).Version++ }
	laterChanges := map[rules.Kind]func(*cluster){
		rules.BrokerSilent:        withRestartOf(2),
		rules.ListenerUnreachable: withRestartOf(2),
		rules.LogDirOffline:       withRestartOf(3),
		rules.BrokerMetadataStale: newStateOfT0,
		rules.LeaderNotServing:    newStateOfT0,
		rules.HighWatermarkStuck:  newStateOfT0,
		rules.StateDiffers:        withZnode("/controller_epoch", "2"),
		rules.StrayReplica:        withReplicas("old", replicas(2)),
	}
	for kind, laterChange := range laterChanges {
		t.Run(string(kind), func(t *testing.T) {
			c := clusterWith(damage[kind], laterChange)
			wantNoFinding(t, runRules(t, c.Snapshot).Findings, kind)
		})
	}
}

// saveAndReload writes snap as a snapshot file, and returns the file and what is read back from it.
func saveAndReload(t *testing.T, snap *state.Snapshot) (file string, reloaded *state.Snapshot) {
	t.Helper()
	var content strings.Builder
	if err := state.Write(&content, snap.File()); err != nil {
		t.Fatal(err)
	}
	reloaded, err := state.ReadSnapshot(strings.NewReader(content.String()))
	if err != nil {
		t.Fatal(err)
	}
	return content.String(), reloaded
}

func TestSnapshotFileKeepsBrokerResponses(t *testing.T) {
	for kind := range damage {
		snap := damagedCluster(kind).Snapshot
		if !snap.Brokers.Asked() {
			continue
		}
		t.Run(string(kind), func(t *testing.T) {
			_, reloaded := saveAndReload(t, snap)

			want := mustFind(t, runRules(t, snap).Findings, kind)
			got := mustFind(t, runRules(t, reloaded).Findings, kind)
			wantEqual(t, "finding after reloading", got.Text, want.Text)
		})
	}
}

func TestSnapshotFileKeepsControllerReportedByBroker(t *testing.T) {
	file, reloaded := saveAndReload(t, clusterWith(withWrongControllerOn(2)).Snapshot)

	wantPrefix(t, file, `{"format": 7,`)
	mustFind(t, runRules(t, reloaded).Findings, rules.BrokerMetadataStale)
}

func TestNoBrokerIsBlamedIfNoneCanBeReached(t *testing.T) {
	c := healthyCluster()
	for id := int32(1); id <= 3; id++ {
		c.response(id).Contact = state.Unreachable
	}

	wantCleanAudit(t, c.Snapshot)
	note := c.Brokers.Unasked()
	wantPrefix(t, note, "brokers 1, 2 and 3 could not be queried")
	wantInOrder(t, note, "can't reach them", "advertised.listeners")
}

func TestConnectTimeoutOfAllBrokersIsNoFinding(t *testing.T) {
	c := healthyCluster()
	c.firewallBrokers(1, 2, 3)
	c.Brokers.Bootstrapped = true // the bootstrap address works, as it would through a tunnel

	wantCleanAudit(t, c.Snapshot)
	if c.Brokers.Unasked() == "" {
		t.Error("got no note that the brokers could not be queried")
	}
}

// A timeout doesn't show whether the broker is hung or only hidden from kstate.
func TestConnectTimeoutOfOneBrokerIsAWarning(t *testing.T) {
	c := clusterWith(withStaticMinISR(1))
	c.firewallBrokers(2)

	wantInOrder(t, commandText(t, c.Snapshot, "audit"),
		"warning  broker 2 is hung or behind a firewall", "1. run ss -ltn on broker 2's host")
	wantNotSafeToStop(t, runRules(t, c.Snapshot), 3)
	wantEqual(t, "availability of u-0", runWhy(t, c.Snapshot, "partition u-0").Availability, "unknown")

	// Even if it also lags as a follower, that is too little evidence to stop it.
	damage[rules.HighWatermarkStuck](c)
	for _, remedy := range remediesFor(t, c.Snapshot) {
		wantAbsent(t, remedy.Do, "stop broker", "restart")
	}
}

func TestUnreachableBrokerFindingMentionsControllerRole(t *testing.T) {
	findingText := func(unreachable int32) string {
		c := healthyCluster()
		c.response(unreachable).Contact = state.Unreachable
		return mustFind(t, runRules(t, c.Snapshot).Findings, rules.ListenerUnreachable).Text
	}

	wantContains(t, findingText(1), "it is the controller")
	wantAbsent(t, findingText(2), "it is the controller")
}

func TestPartitionIsUnavailableIfLeaderDoesNotServeIt(t *testing.T) {
	affected := map[rules.Kind]string{
		rules.LeaderNotServing:    "partition t-0",
		rules.BrokerSilent:        "partition u-0",
		rules.ListenerUnreachable: "partition u-0",
	}
	for kind, partition := range affected {
		t.Run(string(kind), func(t *testing.T) {
			explanation := runWhy(t, damagedCluster(kind).Snapshot, partition)
			wantEqual(t, "Found", explanation.Found, true)
			wantEqual(t, "Availability", explanation.Availability, "unavailable")
		})
	}
}

func TestWhyTopicReportsUnresponsiveLeader(t *testing.T) {
	c := clusterWith(withSilentBroker(2)) // it leads u-0, but only follows t-0

	wantContains(t, whyText(t, c.Snapshot, "topic u"),
		"has a leader for every partition, but broker 2 accepts connections but is not responding")
	wantAbsent(t, whyText(t, c.Snapshot, "topic t"), "is not responding")
}

func TestNoBrokerMayStopWhileAnotherIsInTrouble(t *testing.T) {
	kinds := []rules.Kind{rules.BrokerSilent, rules.BrokerMetadataStale, rules.HighWatermarkStuck, rules.StateDiffers}
	for _, kind := range kinds {
		t.Run(string(kind), func(t *testing.T) {
			result := runRules(t, damagedCluster(kind).Snapshot)
			wantPrefix(t, stopVerdict(t, result, 3), "unsafe: ")
		})
	}
}

func TestFindingsOfOneKindKeepTheirOwnSeverity(t *testing.T) {
	c := healthyCluster()
	c.response(1).Dirs[0].Usable = 1   // full
	c.response(2).Dirs[0].Usable = 4e7 // 4% free

	text := resultText(t, runRules(t, c.Snapshot), noLimit)

	wantContains(t, text, "error    a disk on broker 1", "warning  a disk on broker 2")
}

// The metadata lists a live broker's replicas as offline both after a disk failure and during a
// controlled shutdown.
func TestOfflineReplicasAreBlamedOnDiskOnlyWithEvidence(t *testing.T) {
	diskIsFine := withBroker3ReplicasOffline(state.Answered, state.LogDir{Path: "/a"})
	tests := []struct {
		name           string
		change         func(*cluster)
		wantText       string
		wantDiskBlamed bool // otherwise the advice is to wait
	}{
		{
			name:     "broker is unreachable",
			change:   withBroker3ReplicasOffline(state.Unreachable),
			wantText: "broker 3 may be shutting down",
		},
		{name: "disk is fine", change: diskIsFine, wantText: "broker 3 is shutting down"},
		{
			name:     "broker is the last in-sync replica",
			change:   allOf(diskIsFine, withState("u-0", leader(3), isr(3))),
			wantText: "but the controller won't approve it",
		},
		{
			name:           "disk has failed",
			change:         withBroker3ReplicasOffline(state.Answered, state.LogDir{Path: "/a", Failed: true}),
			wantText:       "log directory /a on broker 3 has failed",
			wantDiskBlamed: true,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			findings := runAudit(t, clusterWith(tt.change).Snapshot).Findings

			wantContains(t, rules.Concerns(findings)[0].Text, tt.wantText)
			wantFindingIf(t, tt.wantDiskBlamed, findings, rules.LogDirOffline)
			firstStep := rules.Advice(findings)[0].Order[0]
			wantEqual(t, "first step is to wait", firstStep.Kind == model.ActionWait, !tt.wantDiskBlamed)
		})
	}
}

func TestReplicaInFailedLogDirIsNotAwaited(t *testing.T) {
	c := damagedCluster(rules.LogDirOffline)
	c.removeTopic("u")

	wantAbsent(t, auditText(t, c.Snapshot), "catch up")
}

func TestUnservedLogDisqualifiesOnlyAssignedReplica(t *testing.T) {
	const assigned, notAssigned = 2, 3
	c := clusterWith(withTopic("t", replicas(1, assigned), leader(1), isr(1, assigned)))
	c.response(assigned).Logs["t"] = unservedLog(1000)
	c.response(notAssigned).Logs["t"] = unservedLog(1000)

	decoded := state.ClusterOf(c.Snapshot)

	if got := decoded.ReplicaMayLead(model.TP("t", 0), assigned); got.Verdict != state.No {
		t.Errorf("assigned broker: got %+v, want it ruled out as leader", got)
	}
	if got := decoded.ReplicaMayLead(model.TP("t", 0), notAssigned); got.Verdict == state.No {
		t.Errorf("unassigned broker: got %+v, want it not ruled out", got)
	}
}
