package migrate

import (
	"testing"
	"time"
)

// These tests check that the status tells progress from a stall during a rollback, and gives
// the right next step. A moment (moment_test.go) is what ZooKeeper shows, how long ago that was written,
// and what brokers 1 and 2 and the KRaft controllers respond.

func TestStatusGuidesRollback(t *testing.T) {
	firstLeader := &Leader{ID: 3001, Epoch: 4, Brokers: []int32{1, 2}}

	runStallCases(t, []stallCase{
		{
			name: "controllers are stopped",
			moment: moment{
				owner:     kraftLeader,
				migration: migrationCopied,
				age:       100 * time.Second,
				modes:     bothHybrid,
				contact:   NoAnswer,
			},
			want: []string{"No KRaft controller answers", "Next: kstate migrate back, "},
		},
		{
			name: "znodes are rolled back but brokers still have the flag",
			moment: moment{
				owner:   zkController,
				age:     100 * time.Second,
				modes:   bothHybrid,
				contact: NoAnswer,
			},
			want: []string{"you are back", "Next: restart broker 1 without the migration flag"},
		},
		{
			name: "znodes are rolled back and a broker is down",
			moment: moment{
				owner:   zkController,
				age:     100 * time.Second,
				modes:   [2]Mode{Down, HybridMode},
				contact: NoAnswer,
			},
			want: []string{"Next: start broker 1 without", "controller.listener.names"},
		},
		{
			name: "broker is down in dual write",
			moment: moment{
				owner:        kraftLeader,
				migration:    migrationCopied,
				age:          100 * time.Second,
				dualWrite:    true,
				leader:       firstLeader,
				modes:        [2]Mode{Down, HybridMode},
				metadataSync: SyncConfirmed,
				contact:      Answered,
			},
			want: []string{"Go back: yes, but first start broker 1"},
		},
		{
			name: "no controller responds and no broker has the flag",
			moment: moment{
				owner:   zkController,
				age:     100 * time.Second,
				modes:   [2]Mode{ZooKeeperMode, ZooKeeperMode},
				contact: NoAnswer,
			},
			want: []string{"none answers: their server.log"},
		},
		{
			name: "rollback is complete",
			moment: moment{
				owner: zkController,
				age:   100 * time.Second,
				modes: [2]Mode{ZooKeeperMode, ZooKeeperMode},
			},
			want: []string{"delete the log directories", "meta.properties"},
		},
	})
}

// Without a login, kstate can't roll back the znodes. It must say so before it advises stopping anything.
func TestRollbackNeedsZooKeeperLogin(t *testing.T) {
	seen := moment{
		owner:        kraftLeader,
		migration:    migrationCopied,
		age:          time.Hour,
		dualWrite:    true,
		leader:       &Leader{ID: 3001, Epoch: 4},
		modes:        bothHybrid,
		metadataSync: SyncConfirmed,
		contact:      Answered,
	}.observation()
	seen.LacksLogin = true

	reason := StatusOf(seen).Back.Reason

	checkInOrder(t, reason, "--jaas")
	checkAbsent(t, reason, "stop")
}
