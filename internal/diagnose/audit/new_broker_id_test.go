package audit

import (
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/model"
	"kstate/model/frame"
	"kstate/model/znode"
)

// A broker that loses its meta.properties or gets a wrong broker.id comes back under a new ID. It
// looks like one dead broker and one without replicas. These tests check that kstate connects the two,
// and doesn't treat the old logs as garbage. Most start from healthyCluster (cluster_test.go).

// A new broker can be the dead one only if it registered after the death. ZooKeeper doesn't record deaths,
// so kstate takes the time at which the controller rewrote the dead broker's partitions. It allows for
// a rewrite that is 30 seconds late if the controller is newer than the registration, or if Kafka
// generated the new ID, since such a broker can register before its old session expires.
func TestNewIDIsSuspectedUnlessTheStatesDateTheDeathLater(t *testing.T) {
	const day = 24 * time.Hour
	const configuredID, generatedID = 4, 1002 // Kafka generates IDs above 1000
	shrunk := []stateField{leader(1), isr(1, 2)}
	offline := []stateField{noLeader, isr(3)}
	unchanged := []stateField{leader(3), isr(3)}

	// Broker 3 is dead. The times are relative to the registration of the new broker.
	tests := []struct {
		name              string
		newID             int32
		state             []stateField // of both partitions
		controllerElected time.Duration
		statesWritten     time.Duration
		wantSuspected     bool
	}{
		{
			name:              "died before the new broker came",
			newID:             configuredID,
			state:             shrunk,
			controllerElected: -day,
			statesWritten:     -time.Minute,
			wantSuspected:     true,
		},

		// These rewrites come after the registration, but within the 30 seconds.
		{
			name:              "new controller rewrote offline states",
			newID:             configuredID,
			state:             offline,
			controllerElected: time.Second,
			statesWritten:     2 * time.Second,
			wantSuspected:     true,
		},
		{
			name:              "new controller shrank the ISRs",
			newID:             configuredID,
			state:             shrunk,
			controllerElected: time.Second,
			statesWritten:     2 * time.Second,
			wantSuspected:     true,
		},
		{
			name:              "back with a generated ID before the old session expired",
			newID:             generatedID,
			state:             shrunk,
			controllerElected: -day,
			statesWritten:     15 * time.Second,
			wantSuspected:     true,
		},

		// These states don't date the death: each new controller rewrites an offline one, or none does.
		{
			name:              "a much later controller rewrote offline states",
			newID:             configuredID,
			state:             offline,
			controllerElected: day,
			statesWritten:     day,
			wantSuspected:     true,
		},
		{
			name:              "states never rewritten, as before Kafka 2.3",
			newID:             configuredID,
			state:             unchanged,
			controllerElected: time.Second,
			statesWritten:     -day,
			wantSuspected:     true,
		},

		// These show that broker 3 was still up when the new broker registered.
		{
			name:              "configured ID, which gets no allowance",
			newID:             configuredID,
			state:             shrunk,
			controllerElected: -day,
			statesWritten:     15 * time.Second,
			wantSuspected:     false,
		},
		{
			name:              "added a day before the death",
			newID:             generatedID,
			state:             offline,
			controllerElected: -day,
			statesWritten:     day,
			wantSuspected:     false,
		},
		{
			name:              "died as the controller a day later",
			newID:             generatedID,
			state:             shrunk,
			controllerElected: day,
			statesWritten:     day,
			wantSuspected:     false,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			c := healthyCluster()
			c.removeBrokers(3)
			c.addBroker(tt.newID)
			c.setState("t-0", tt.state...)
			c.setState("u-0", tt.state...)
			snap := c.snapshotAfter(2 * day)
			setZnodeTimes(snap, znode.ControllerPath, tt.controllerElected, tt.controllerElected)
			setZnodeTimes(snap, statePath("t-0"), -2*day, tt.statesWritten)
			setZnodeTimes(snap, statePath("u-0"), -2*day, tt.statesWritten)

			wantFindingIf(t, tt.wantSuspected, runRules(t, snap).Findings, rules.BrokerWithoutReplicas)
		})
	}
}

// setZnodeTimes dates a znode relative to the others in a snapshot from cluster.snapshotAfter.
func setZnodeTimes(snap *state.Snapshot, path string, created, modified time.Duration) {
	node := snap.Znodes.Znode(path)
	node.Stat.Ctime = writtenAt + created.Milliseconds()
	node.Stat.Mtime = writtenAt + modified.Milliseconds()
	snap.Apply(node)
}

func TestDashboardSuspectsOnlyBrokerThatRegisteredAfterDeath(t *testing.T) {
	const deadBroker, newBroker = 20, 21
	const diedAt = 40
	tests := []struct {
		name          string
		registeredAt  int64
		wantSuspected bool
	}{
		{"registered before", diedAt - 10, false},
		{"registered after", diedAt + 10, true},
		{"time is unknown", 0, true},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			c := gridCluster(1)
			c.addOfflineTopic("x", deadBroker, diedAt)
			c.Apply(model.Znode{
				Path: znode.BrokerIDPath(newBroker),
				Data: []byte(registration(newBroker)),
				Stat: model.Stat{Czxid: 1, Ctime: tt.registeredAt, EphemeralOwner: 1},
			})

			text := concernsText(monitorOnce(c.Snapshot, &frame.Frame{Now: 100}).Concerns)

			wantContainsIf(t, tt.wantSuspected, text, "an old broker may have restarted")
		})
	}
}

func TestBrokersWithNewIDsKeepTheirLogs(t *testing.T) {
	// All replicas are on brokers 8 and 9, which may have come back as two of brokers 1 to 3.
	oldIDs := allOf(withTopic("t", replicas(8), noLeader, isr(8)), withTopic("u", replicas(9), noLeader, isr(9)))
	// Broker 2 reports a log for t-0, although it is not assigned to it.
	broker2HasT0 := func(c *cluster) { c.response(2).Strays = map[string][]int32{"t": {0}} }
	const removeLog = "remove /data"

	runOutputTests(t, []outputTest{
		{
			name:    "brokers were not queried",
			change:  oldIDs,
			command: "why broker 2",
			want:    []string{"find each new broker's old id"},
		},
		{
			name:     "logs match broker 8",
			change:   allOf(oldIDs, broker2HasT0),
			command:  "why replica t-0@2",
			want:     []string{"broker.id=8"},
			dontWant: []string{removeLog},
		},
		{
			name:    "audit",
			change:  allOf(oldIDs, broker2HasT0),
			command: "audit",
			want:    []string{"broker 8 is down or came back with another id"},
		},
		{
			name:     "broker 8 had more logs",
			change:   allOf(oldIDs, broker2HasT0, withReplicas("u", replicas(9, 8))),
			command:  "why broker 2",
			dontWant: []string{"broker.id=8"},
		},
		{
			name:     "stray log of an offline partition",
			change:   allOf(withTopic("t", replicas(9), noLeader, isr(9)), broker2HasT0),
			command:  "why replica t-0@2",
			want:     []string{"keep this log"},
			dontWant: []string{removeLog},
		},
		{
			name:    "stray log of an online partition",
			change:  allOf(withTopic("t", replicas(1), leader(1), isr(1)), broker2HasT0),
			command: "why replica t-0@2",
			want:    []string{removeLog},
		},
	})
}
