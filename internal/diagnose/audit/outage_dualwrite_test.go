package audit

import (
	"errors"
	"testing"

	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/model/finding"
	"kstate/model/znode"
)

const kraftControllerZnode = `{"version":2,"brokerid":3000,"timestamp":"1","kraftControllerEpoch":2}`

// During a migration's dual-write phase, a KRaft controller is in charge but keeps ZooKeeper up to
// date. kstate check --if-down can't simulate that controller, so it judges by the ISRs alone.
//
// The test adds a topic k to healthyCluster (cluster_test.go), and asks about stopping its leader.
func TestIfDownInDualWrite(t *testing.T) {
	const leaderOfK = 1
	tests := []struct {
		name         string
		isr          []int32
		minISR       string // of topic k; unknown if empty
		phaseUnknown bool   // kstate doesn't know that the cluster is in dual-write
		wantVerdict  string
		wantReason   string
	}{
		{
			name: "all replicas are in sync", isr: []int32{1, 2, 3}, minISR: "2",
			wantVerdict: "safe", wantReason: "will keep a leader",
		},
		{
			name: "unknown min ISR may be 3", isr: []int32{1, 2, 3},
			wantVerdict: "unknown", wantReason: "2 replicas in sync (k-0)",
		},
		{
			name: "one replica is still behind", isr: []int32{1, 2}, minISR: "2",
			wantVerdict: "unsafe", wantReason: "reject acks=all writes: k-0",
		},
		{
			name: "leader is alone in the ISR", isr: []int32{1}, minISR: "1",
			wantVerdict: "unsafe", wantReason: "go offline: k-0",
		},
		{
			name: "unknown min ISR would decide", isr: []int32{1, 2},
			wantVerdict: "unknown", wantReason: "Pass --properties",
		},
		{
			name: "ZooKeeper may be outdated", isr: []int32{1, 2, 3}, minISR: "2", phaseUnknown: true,
			wantVerdict: "unknown", wantReason: "KRaft",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			c := clusterWith(withMinISR("t", "1"), withMinISR("u", "1"))
			c.put(znode.ControllerPath, kraftControllerZnode)
			c.Config.DualWrite = !tt.phaseUnknown
			c.setTopic("k", replicas(1, 2, 3), leader(leaderOfK), isr(tt.isr...))
			if tt.minISR != "" {
				c.setTopicConfig("k", "min.insync.replicas", tt.minISR)
			}

			outage, err := runRules(t, c.Snapshot).IfDown(t.Context(), leaderOfK)

			verdict := formatVerdict(outage, err)
			wantPrefix(t, verdict, tt.wantVerdict+": ")
			wantContains(t, verdict, tt.wantReason)
			if _, isUnknown := errors.AsType[*source.UnknownError](err); err != nil && !isUnknown {
				t.Errorf("got an error of type %T, want *source.UnknownError", err)
			}
		})
	}
}

// The copy in ZooKeeper still has broker 3 in every ISR.
func TestAbsentBrokerInDualWrite(t *testing.T) {
	for _, contact := range []state.Contact{state.Silent, state.Unreachable, state.Rejected} {
		t.Run(string(contact), func(t *testing.T) {
			c := clusterWith(withMinISR("t", "1"), withMinISR("u", "1"))
			c.put(znode.ControllerPath, kraftControllerZnode)
			c.Config.DualWrite = true
			roll := state.RollCall{
				1: {Contact: state.Answered},
				2: {Contact: state.Answered},
				3: {Contact: contact, Address: "kafka3:9092"},
			}
			result := runRules(t, c.WithAnswers(state.BrokerAnswers{RollCall: roll}))
			ifDown := func(id int32) string { return formatVerdict(result.IfDown(t.Context(), id)) }

			wantEqual(t, "healthy", result.Verdict(finding.SeverityWarning, nil).Healthy, state.No)
			wantPrefix(t, ifDown(1), "unsafe: ")
			wantContains(t, ifDown(1), "broker 3 is not responding at kafka3:9092")
			wantPrefix(t, ifDown(3), "safe: ")

			result.Ignore = IgnoreList{{Kind: rules.BrokerAbsent}}
			wantPrefix(t, ifDown(1), "safe: ")
		})
	}
}
