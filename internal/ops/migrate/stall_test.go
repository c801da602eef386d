package migrate

import (
	"slices"
	"testing"
	"time"
)

// These tests check that the status tells a migration that advances from one that has stalled, and
// gives the right next step. A moment (see moment_test.go) holds the owner of /controller, the data of
// /migration, the age of those znodes, and the responses of two brokers and three controllers.

func TestStatusDetectsStalls(t *testing.T) {
	const (
		recent = 10 * time.Second
		old    = 100 * time.Second
	)
	var (
		firstLeader      = &Leader{ID: 3001, Epoch: 4, Brokers: []int32{1, 2}}
		nextLeader       = &Leader{ID: 3002, Epoch: 5, Finalized: new(false)}
		leaderWithOldLog = &Leader{ID: 3001, Epoch: 9, Brokers: []int32{1, 2}, Copied: new(true)}
	)
	tests := []struct {
		name       string
		moment     moment
		wantDanger Danger   // empty if all is well
		want       []string // phrases of the status, in order
		wantAbsent []string
	}{
		// Before the takeover.
		{
			name: "all nodes have just become ready",
			moment: moment{
				owner: zkController, migration: migrationInitial, age: recent,
				leader: firstLeader, modes: bothHybrid, contact: Answered,
			},
			want: []string{"Next: wait"},
		},
		{
			name: "all nodes are ready but nothing happens",
			moment: moment{
				owner: zkController, migration: migrationInitial, age: old,
				leader: firstLeader, modes: bothHybrid, contact: Answered,
			},
			wantDanger: Stalled,
			want:       []string{"does not advance", "NoAuth", "server.log"},
		},
		{
			name: "one broker lacks the flag",
			moment: moment{
				owner: zkController, migration: migrationInitial, age: old,
				leader: firstLeader, modes: [2]Mode{HybridMode, ZooKeeperMode}, contact: Answered,
			},
			want: []string{"Waits for broker 2"},
		},
		{
			name: "controllers have the log of an earlier migration",
			moment: moment{
				owner: zkController, migration: migrationInitial, age: recent,
				leader: leaderWithOldLog, modes: bothHybrid, contact: Answered,
			},
			wantDanger: Stalled,
			want: []string{
				"earlier migration",
				"Next: check",
				"Only then",
				"meta.properties",
				"format them again",
			},
		},
		{
			name: "controllers have not created /migration",
			moment: moment{
				owner: zkController, age: recent,
				leader: firstLeader, modes: bothHybrid, contact: Answered,
			},
			wantDanger: Stalled,
			want:       []string{"have not created /migration", "Next: check", "format", "meta.properties"},
		},
		{
			name: "controllers refuse kstate's login before the takeover",
			moment: moment{
				owner: zkController, migration: migrationInitial, age: recent,
				modes: [2]Mode{ZooKeeperMode, ZooKeeperMode}, contact: Refused,
			},
			want: []string{"Not known: whether the KRaft controllers have a leader"},
		},
		{
			name: "controllers' addresses are unknown",
			moment: moment{
				owner: zkController, migration: migrationInitial, age: recent,
				modes: [2]Mode{ZooKeeperMode, ZooKeeperMode},
			},
			want: []string{"Next: before you restart a broker", "--properties"},
		},

		// During the copy.
		{
			name: "copy has just begun",
			moment: moment{
				owner: kraftLeader, migration: migrationCopying, age: recent,
				leader: firstLeader, modes: bothHybrid, contact: Answered,
			},
			want: []string{"Next: wait"},
		},
		{
			name: "copy does not advance",
			moment: moment{
				owner: kraftLeader, migration: migrationCopying, age: old,
				leader: firstLeader, modes: bothHybrid, contact: Answered,
			},
			wantDanger: Stalled,
			want:       []string{"The copy has not advanced"},
		},

		// In dual write.
		{
			name: "brokers receive metadata",
			moment: moment{
				owner: kraftLeader, migration: migrationCopied, age: old, dualWrite: true,
				leader: firstLeader, modes: bothHybrid, metadataSync: SyncConfirmed, contact: Answered,
			},
			want: []string{"Next: restart broker 1"},
		},
		{
			name: "no metadata has arrived yet",
			moment: moment{
				owner: kraftLeader, migration: migrationCopied, age: recent, dualWrite: true,
				leader: firstLeader, modes: bothHybrid, metadataSync: SyncNeverStarted, contact: Answered,
			},
			want: []string{"brokers 1, 2 do not hear", "Next: wait, and stop no broker"},
		},
		{
			name: "brokers lag briefly",
			moment: moment{
				owner: kraftLeader, migration: migrationCopied, age: old, dualWrite: true,
				leader: firstLeader, modes: bothHybrid, metadataSync: SyncLagging, contact: Answered,
			},
			want: []string{"Next: wait, and stop no broker"},
		},
		{
			name: "nothing proves that brokers receive metadata",
			moment: moment{
				owner: kraftLeader, migration: migrationCopied, age: old, dualWrite: true,
				leader: firstLeader, modes: bothHybrid, metadataSync: SyncUnproven, contact: Answered,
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
				owner: kraftLeader, migration: migrationCopied, age: old, dualWrite: true,
				leader: firstLeader, modes: bothHybrid, metadataSync: SyncQueryFailed, contact: Answered,
			},
			want:       []string{"Not known: whether broker 1 hears"},
			wantAbsent: []string{"Next:"},
		},
		{
			name: "no metadata has ever arrived",
			moment: moment{
				owner: kraftLeader, migration: migrationCopied, age: old, dualWrite: true,
				leader: firstLeader, modes: bothHybrid, metadataSync: SyncNeverStarted, contact: Answered,
			},
			wantDanger: MetadataUndelivered,
			want:       []string{"super.users", "Next: stop no broker"},
		},
		{
			name: "metadata no longer arrives",
			moment: moment{
				owner: kraftLeader, migration: migrationCopied, age: old, dualWrite: true,
				leader: firstLeader, modes: [2]Mode{HybridMode, KRaftMode}, metadataSync: SyncOutdated, contact: Answered,
			},
			wantDanger: MetadataUndelivered,
			want:       []string{"broker 1 does not hear", "Go back: no"},
		},
		{
			name: "recent failover",
			moment: moment{
				owner: kraftLeader, migration: migrationCopied, age: recent,
				leader: nextLeader, modes: [2]Mode{HybridMode, KRaftMode}, contact: Answered,
			},
			want: []string{"Go back: no", "Next: wait"},
		},
		{
			name: "new leader does not take over ZooKeeper",
			moment: moment{
				owner: kraftLeader, migration: migrationCopied, age: 30 * time.Second,
				leader: nextLeader, modes: bothHybrid, contact: Answered,
			},
			wantDanger: Stalled,
			want:       []string{"ZooKeeper login", "Next: stop no broker"},
		},
		{
			name: "no writes to ZooKeeper, and controllers refuse kstate's login",
			moment: moment{
				owner: kraftLeader, migration: migrationCopied, age: old,
				modes: bothHybrid, contact: Refused,
			},
			wantDanger: Stalled,
			want:       []string{"ZooKeeper login", "Or none is active"},
		},
		{
			name: "migration may be finalized",
			moment: moment{
				owner: kraftLeader, migration: migrationCopied, age: old,
				modes: [2]Mode{KRaftMode, KRaftMode}, contact: Refused,
			},
			want: []string{"Not known: what the KRaft controllers are doing"},
		},
		{
			name: "controllers' flags are unknown",
			moment: moment{
				owner: kraftLeader, migration: migrationCopied, age: old, dualWrite: true,
				modes: [2]Mode{KRaftMode, KRaftMode}, contact: Refused,
			},
			want: []string{"first make sure that controllers 3002, 3003 have the migration flag"},
		},

		// During and after a rollback.
		{
			name: "controllers are stopped",
			moment: moment{
				owner: kraftLeader, migration: migrationCopied, age: old,
				modes: bothHybrid, contact: NoAnswer,
			},
			want: []string{"No KRaft controller answers", "Next: kstate migrate back, "},
		},
		{
			name: "znodes are rolled back but brokers still have the flag",
			moment: moment{
				owner: zkController, age: old,
				modes: bothHybrid, contact: NoAnswer,
			},
			want: []string{"you are back", "Next: restart broker 1 without the migration flag"},
		},
		{
			name: "znodes are rolled back and a broker is down",
			moment: moment{
				owner: zkController, age: old,
				modes: [2]Mode{Down, HybridMode}, contact: NoAnswer,
			},
			want: []string{"Next: start broker 1 without", "controller.listener.names"},
		},
		{
			name: "broker is down in dual write",
			moment: moment{
				owner: kraftLeader, migration: migrationCopied, age: old, dualWrite: true,
				leader: firstLeader, modes: [2]Mode{Down, HybridMode}, metadataSync: SyncConfirmed, contact: Answered,
			},
			want: []string{"Go back: yes, but first start broker 1"},
		},
		{
			name: "no controller responds and no broker has the flag",
			moment: moment{
				owner: zkController, age: old,
				modes: [2]Mode{ZooKeeperMode, ZooKeeperMode}, contact: NoAnswer,
			},
			want: []string{"none answers: their server.log"},
		},
		{
			name: "rollback is complete",
			moment: moment{
				owner: zkController, age: old,
				modes: [2]Mode{ZooKeeperMode, ZooKeeperMode},
			},
			want: []string{"delete the log directories", "meta.properties"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			// A danger counts only once a second check confirms it.
			seen := tt.moment.observation()
			firstCheck := StatusOf(seen)
			if len(firstCheck.Dangers) > 0 {
				t.Errorf("Dangers = %v after one check, want none", firstCheck.Dangers)
			}
			seen.SuspectedEarlier = firstCheck.suspectedNow
			status := StatusOf(seen)

			var wantProblems []Danger
			if tt.wantDanger != "" {
				wantProblems = []Danger{tt.wantDanger}
				if got := status.summary("").Next; got != status.Next() {
					t.Errorf("next step on the dashboard = %q, want %q", got, status.Next())
				}
			}
			if got := status.Problems(); !slices.Equal(got, wantProblems) {
				t.Errorf("Problems() = %v, want %v", got, wantProblems)
			}
			text := statusOnOneLine(t, status)
			checkInOrder(t, text, tt.want...)
			checkAbsent(t, text, tt.wantAbsent...)
		})
	}
}

// Without a login, kstate can't roll back the znodes. It must say so before it advises stopping anything.
func TestRollbackNeedsZooKeeperLogin(t *testing.T) {
	seen := moment{
		owner: kraftLeader, migration: migrationCopied, age: time.Hour, dualWrite: true,
		leader: &Leader{ID: 3001, Epoch: 4}, modes: bothHybrid, metadataSync: SyncConfirmed, contact: Answered,
	}.observation()
	seen.LacksLogin = true

	reason := StatusOf(seen).Back.Reason

	checkInOrder(t, reason, "--jaas")
	checkAbsent(t, reason, "stop")
}

// A danger counts as suspected only since the start of its current, unbroken series of checks. Here the
// second check doesn't suspect MetadataUndelivered, so its series starts again with the third.
func TestSuspicionRestartsAfterCheckWithoutIt(t *testing.T) {
	start := time.Unix(0, 0)
	s := suspicions{}
	s.update([]Danger{Stalled, MetadataUndelivered}, start)
	s.update([]Danger{Stalled}, start.Add(time.Second))
	s.update([]Danger{Stalled, MetadataUndelivered}, start.Add(2*time.Second))

	got := s.suspectedSince(start.Add(time.Second))

	if want := []Danger{Stalled}; !slices.Equal(got, want) {
		t.Errorf("suspectedSince(1s) = %v, want %v", got, want)
	}
}
