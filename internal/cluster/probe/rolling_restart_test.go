package probe

// In these tests, broker 0 has restarted and is alone in the ISR of t0-0. Its follower, broker 1, is
// out of sync. That is a routine rolling restart if the follower left after the restart, because it
// then has no records that the leader lacks. Otherwise the leader may have lost data.
// For newRestartedLeader, see restarted_leader_test.go.

import (
	"testing"

	"kstate/internal/cluster/state"
)

// Broker 0's registration.
const (
	restartMillis = 10_000
	restartZxid   = 50
)

// A follower that is down has no registration to show when it left. The only sign is the Pzxid of
// /brokers/ids, which is the zxid at which any broker last joined or left.
func TestRollingRestartIsDistinguishedFromDataLoss(t *testing.T) {
	const laterZxid = restartZxid + 10

	tests := []struct {
		name        string
		setup       func(*restartedLeader)
		wantRoutine bool
	}{
		{
			name:        "follower stopped after the restart",
			setup:       func(c *restartedLeader) { c.brokerLeftAt(laterZxid) },
			wantRoutine: true,
		},
		{
			name:        "follower was down at the restart",
			setup:       func(*restartedLeader) {},
			wantRoutine: false,
		},
		{
			// A write within a second of the restart is the leader's election, not the follower's exit.
			name: "state was last written at the restart",
			setup: func(c *restartedLeader) {
				c.brokerLeftAt(laterZxid)
				c.writeStateAt(restartMillis + 200)
			},
			wantRoutine: false,
		},
		{
			name:        "last change is another broker's registration",
			setup:       func(c *restartedLeader) { c.brokerJoinedDuringRound(laterZxid) },
			wantRoutine: false,
		},
		{
			name: "another replica is down too",
			setup: func(c *restartedLeader) {
				c.assign(0, 1, 2)
				c.brokerLeftAt(laterZxid)
			},
			wantRoutine: false,
		},
		{
			name: "kstate registered earlier",
			setup: func(c *restartedLeader) {
				c.kstateJoinedAt(restartZxid - 10)
				c.brokerLeftAt(laterZxid)
			},
			wantRoutine: true,
		},
		{
			name:        "last change is kstate's registration",
			setup:       func(c *restartedLeader) { c.kstateJoinedAt(laterZxid) },
			wantRoutine: false,
		},
		{
			name: "follower stopped last and has just returned",
			setup: func(c *restartedLeader) {
				c.brokerLeftBeforeRound(laterZxid)
				c.brokerJoinedDuringRound(laterZxid + 10)
			},
			wantRoutine: true,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			c := newRestartedLeader()
			tt.setup(c)

			checkEqual(t, "isRollingRestart", c.isRollingRestart(), tt.wantRoutine)
		})
	}
}

// A follower that is registered is harmless if its log is empty. If it refuses connections, it is
// stopping or starting, as brokers do in a rolling restart. One that hangs may have any records.
func TestRollingRestartDependsOnRegisteredFollowersResponse(t *testing.T) {
	tests := []struct {
		name        string
		contact     state.Contact
		logs        []state.Log
		wantRoutine bool
	}{
		{name: "follower has no records", contact: state.Answered, logs: []state.Log{{Bytes: 0}}, wantRoutine: true},
		{name: "follower has records", contact: state.Answered, logs: []state.Log{{Bytes: 100}}, wantRoutine: false},
		{name: "follower is stopping", contact: state.Unreachable, wantRoutine: true},
		{name: "follower hangs", contact: state.Silent, wantRoutine: false},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			c := newRestartedLeader()
			c.addFollower(state.BrokerAnswer{Contact: tt.contact, Logs: map[string][]state.Log{"t0": tt.logs}})

			checkEqual(t, "isRollingRestart", c.isRollingRestart(), tt.wantRoutine)
		})
	}
}
