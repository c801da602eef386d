package migrate

import (
	"testing"
	"time"
)

// These tests check that the status tells progress from a stall after the copy, and gives
// the right next step. A moment (moment_test.go) is what ZooKeeper shows, how long ago that was written,
// and what brokers 1 and 2 and the KRaft controllers respond.

func TestStatusDetectsStallsInDualWrite(t *testing.T) {
	firstLeader := &Leader{ID: 3001, Epoch: 4, Brokers: []int32{1, 2}}
	nextLeader := &Leader{ID: 3002, Epoch: 5, Finalized: new(false)}

	runStallCases(t, []stallCase{
		{
			name: "brokers receive metadata",
			moment: moment{
				owner:        kraftLeader,
				migration:    migrationCopied,
				age:          100 * time.Second,
				dualWrite:    true,
				leader:       firstLeader,
				modes:        bothHybrid,
				metadataSync: SyncConfirmed,
				contact:      Answered,
			},
			want: []string{"Next: restart broker 1"},
		},
		{
			name: "no metadata has arrived yet",
			moment: moment{
				owner:        kraftLeader,
				migration:    migrationCopied,
				age:          10 * time.Second,
				dualWrite:    true,
				leader:       firstLeader,
				modes:        bothHybrid,
				metadataSync: SyncNeverStarted,
				contact:      Answered,
			},
			want: []string{"brokers 1, 2 do not hear", "Next: wait, and stop no broker"},
		},
		{
			name: "brokers lag briefly",
			moment: moment{
				owner:        kraftLeader,
				migration:    migrationCopied,
				age:          100 * time.Second,
				dualWrite:    true,
				leader:       firstLeader,
				modes:        bothHybrid,
				metadataSync: SyncLagging,
				contact:      Answered,
			},
			want: []string{"Next: wait, and stop no broker"},
		},
		{
			name: "nothing proves that brokers receive metadata",
			moment: moment{
				owner:        kraftLeader,
				migration:    migrationCopied,
				age:          100 * time.Second,
				dualWrite:    true,
				leader:       firstLeader,
				modes:        bothHybrid,
				metadataSync: SyncUnproven,
				contact:      Answered,
			},
			want: []string{
				"Next: before you restart a broker",
				"--create --topic migration-check-4",
				"--replication-factor 2",
			},
		},
		{
			name: "metadata query fails",
			moment: moment{
				owner:        kraftLeader,
				migration:    migrationCopied,
				age:          100 * time.Second,
				dualWrite:    true,
				leader:       firstLeader,
				modes:        bothHybrid,
				metadataSync: SyncQueryFailed,
				contact:      Answered,
			},
			want:       []string{"Not known: whether broker 1 hears"},
			wantAbsent: []string{"Next:"},
		},
		{
			name: "no metadata has ever arrived",
			moment: moment{
				owner:        kraftLeader,
				migration:    migrationCopied,
				age:          100 * time.Second,
				dualWrite:    true,
				leader:       firstLeader,
				modes:        bothHybrid,
				metadataSync: SyncNeverStarted,
				contact:      Answered,
			},
			wantDanger: MetadataUndelivered,
			want:       []string{"super.users", "Next: stop no broker"},
		},
		{
			name: "metadata no longer arrives",
			moment: moment{
				owner:        kraftLeader,
				migration:    migrationCopied,
				age:          100 * time.Second,
				dualWrite:    true,
				leader:       firstLeader,
				modes:        [2]Mode{HybridMode, KRaftMode},
				metadataSync: SyncOutdated,
				contact:      Answered,
			},
			wantDanger: MetadataUndelivered,
			want:       []string{"broker 1 does not hear", "Go back: no"},
		},
		{
			name: "recent failover",
			moment: moment{
				owner:     kraftLeader,
				migration: migrationCopied,
				age:       10 * time.Second,
				leader:    nextLeader,
				modes:     [2]Mode{HybridMode, KRaftMode},
				contact:   Answered,
			},
			want: []string{"Go back: no", "Next: wait"},
		},
		{
			name: "new leader does not take over ZooKeeper",
			moment: moment{
				owner:     kraftLeader,
				migration: migrationCopied,
				age:       30 * time.Second,
				leader:    nextLeader,
				modes:     bothHybrid,
				contact:   Answered,
			},
			wantDanger: Stalled,
			want:       []string{"ZooKeeper login", "Next: stop no broker"},
		},
		{
			name: "no writes to ZooKeeper, and controllers refuse kstate's login",
			moment: moment{
				owner:     kraftLeader,
				migration: migrationCopied,
				age:       100 * time.Second,
				modes:     bothHybrid,
				contact:   Refused,
			},
			wantDanger: Stalled,
			want:       []string{"ZooKeeper login", "Or none is active"},
		},
		{
			name: "migration may be finalized",
			moment: moment{
				owner:     kraftLeader,
				migration: migrationCopied,
				age:       100 * time.Second,
				modes:     [2]Mode{KRaftMode, KRaftMode},
				contact:   Refused,
			},
			want: []string{"Not known: what the KRaft controllers are doing"},
		},
		{
			name: "controllers' flags are unknown",
			moment: moment{
				owner:     kraftLeader,
				migration: migrationCopied,
				age:       100 * time.Second,
				dualWrite: true,
				modes:     [2]Mode{KRaftMode, KRaftMode},
				contact:   Refused,
			},
			want: []string{"first make sure that controllers 3002, 3003 have the migration flag"},
		},
	})
}
