package migrate

import (
	"testing"
	"time"
)

// A rollback stops the KRaft controllers, resets the znodes with "kstate migrate back", and restarts the
// brokers without the migration flag. These tests check that the status gives the right next step at each
// point. A moment (moment_test.go) describes a migration with brokers 1 and 2, and what its KRaft controllers
// respond. A hybrid broker runs in ZooKeeper mode, and still has the flag.

// controllersUnknown means that kstate has no address for the KRaft controllers, so it can't query them.
const controllersUnknown Contact = ""

// rolledBack returns a moment at which a broker is the controller again, and /migration is gone.
func rolledBack(controllers Contact) moment {
	return moment{owner: zkController, age: pastAllTimeouts, contact: controllers}
}

func TestStatusGuidesRollback(t *testing.T) {
	runStallCases(t, []stallCase{
		{
			name:   "broker is down in dual write",
			moment: healthyDualWrite().withBrokerModes(Down, HybridMode),
			want:   []string{"Go back: yes, start broker 1"},
		},
		{
			name:   "controllers are stopped",
			moment: afterLastWrite(NoAnswer),
			want: []string{
				"No KRaft controller answers",
				"Next: if you are rolling back and no controller ever ran without the migration flag, run kstate migrate back",
				"if you are migrating and the controllers were not formatted again, start controllers",
			},
		},
		{
			name:   "znodes are rolled back but brokers still have the flag",
			moment: rolledBack(NoAnswer).withBrokerModes(HybridMode, HybridMode),
			want: []string{
				"a broker is the controller, but the migration flag is on brokers 1 and 2",
				"Next: if you are rolling back, restart broker 1 without the migration flag",
			},
		},
		{
			name:   "znodes are rolled back and a broker is down",
			moment: rolledBack(NoAnswer).withBrokerModes(Down, HybridMode),
			want: []string{
				"Next: if you are rolling back, start broker 1 without the migration flag",
			},
		},
		{
			// This looks the same as a new migration whose controllers have failed to start.
			name:   "no controller responds and no broker has the flag",
			moment: rolledBack(NoAnswer).withBrokerModes(ZooKeeperMode, ZooKeeperMode),
			want:   []string{"if you are migrating, start controllers", "their server.log says why"},
		},
		{
			name:   "rollback is complete",
			moment: rolledBack(controllersUnknown).withBrokerModes(ZooKeeperMode, ZooKeeperMode),
			want:   []string{"delete the log directories of the KRaft controllers whose meta.properties"},
		},
	})
}

// Without a login, kstate can't roll back the znodes. It must say so before it advises stopping anything.
func TestRollbackNeedsZooKeeperLogin(t *testing.T) {
	seen := healthyDualWrite().withAge(time.Hour).observation()
	seen.LacksZooKeeperLogin = true

	rollbackAdvice := StatusOf(seen).Back.Reason

	checkContains(t, rollbackAdvice, "pass --jaas")
	checkAbsent(t, rollbackAdvice, "stop")
}
