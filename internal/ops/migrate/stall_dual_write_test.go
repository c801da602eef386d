package migrate

import (
	"testing"
	"time"
)

// These tests check that the status tells progress from a stall once the metadata has been copied, and
// gives the right next step. A moment (moment_test.go) describes a migration with brokers 1 and 2 and
// KRaft controllers 3001 to 3003. Its age is the time since the last write to ZooKeeper: 100 s by default.
// A hybrid broker runs in ZooKeeper mode with the migration flag, and needs metadata from the KRaft controller.

func TestStatusDetectsStallsInDualWrite(t *testing.T) {
	// The controller has 45 s to reach the brokers.
	runStallCases(t, []stallCase{
		{
			name:   "brokers receive metadata",
			moment: healthyDualWrite(),
			want:   []string{"Next: restart broker 1 in KRaft mode"},
		},
		{
			name:   "no metadata has arrived yet",
			moment: healthyDualWrite().withMetadataSync(SyncNeverStarted).withAge(10 * time.Second),
			want:   []string{"brokers 1 and 2 do not hear from the KRaft controller", "Next: wait, and stop no broker"},
		},
		{
			name:   "brokers lag briefly",
			moment: healthyDualWrite().withMetadataSync(SyncLagging),
			want:   []string{"Next: wait, and stop no broker"},
		},
		{
			name:   "nothing proves that brokers receive metadata",
			moment: healthyDualWrite().withMetadataSync(SyncUnconfirmed),
			want: []string{
				"Next: before you restart a broker, create a topic",
				"--create --topic migration-check-4", // named after the KRaft epoch
				"--replication-factor 2",
			},
		},
		{
			name:   "metadata query fails",
			moment: healthyDualWrite().withMetadataSync(SyncQueryFailed),
			want:   []string{"Not known: whether broker 1 hears from the KRaft controller", "Next: stop nothing"},
		},
		{
			name:       "no metadata has ever arrived",
			moment:     healthyDualWrite().withMetadataSync(SyncNeverStarted),
			wantDanger: MetadataUndelivered,
			want:       []string{"The controllers' user may lack super.users", "Next: stop no broker"},
		},
		{
			name:       "metadata no longer arrives",
			moment:     healthyDualWrite().withMetadataSync(SyncOutdated).withBrokerModes(HybridMode, KRaftMode),
			wantDanger: MetadataUndelivered,
			want:       []string{"broker 1 does not hear from the KRaft controller", "Go back: no"},
		},
	})
}

// A new KRaft leader has 20 s to take over ZooKeeper.
func TestStatusDetectsStallAfterFailover(t *testing.T) {
	// Controller 3002 has succeeded 3001, and its log shows that the migration isn't finalized.
	failover := afterLastWrite(Answered)
	failover.leader = &Leader{ID: 3002, Epoch: 5, Finalized: new(false)}

	runStallCases(t, []stallCase{
		{
			name:   "recent failover",
			moment: failover.withAge(10*time.Second).withBrokerModes(HybridMode, KRaftMode),
			want:   []string{"Go back: no", "Next: wait"},
		},
		{
			name:       "new leader does not take over ZooKeeper",
			moment:     failover.withAge(30 * time.Second),
			wantDanger: Stalled,
			want:       []string{"The active one may lack the brokers' ZooKeeper login", "Next: stop no broker"},
		},
	})
}

// If the controllers refuse kstate's login, only their writes to ZooKeeper show that one is active.
func TestStatusIfControllersRefuseLogin(t *testing.T) {
	notWriting := afterLastWrite(Refused)
	writing := notWriting
	writing.dualWrite = true

	runStallCases(t, []stallCase{
		{
			name:       "no writes to ZooKeeper, although the brokers need them",
			moment:     notWriting,
			wantDanger: Stalled,
			want: []string{
				"The active one may lack the brokers' ZooKeeper login",
				"Or none is active, or the migration was finalized",
			},
		},
		{
			name:   "migration may be finalized",
			moment: notWriting.withBrokerModes(KRaftMode, KRaftMode),
			want:   []string{"Not known: what the KRaft controllers are doing"},
		},
		{
			// Controller 3001 writes to ZooKeeper, so it must have the flag.
			name:   "controllers' flags are unknown",
			moment: writing.withBrokerModes(KRaftMode, KRaftMode),
			want:   []string{"make sure that the migration flag is set on controllers 3002, 3003"},
		},
	})
}
