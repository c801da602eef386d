package migrate

import (
	"slices"
	"testing"
	"time"
)

// These tests check that the status tells progress from a stall early in a migration, and gives
// the right next step. A moment (moment_test.go) is what ZooKeeper shows, how long ago that was written,
// and what brokers 1 and 2 and the KRaft controllers respond.

func TestStatusDetectsStalls(t *testing.T) {
	firstLeader := &Leader{ID: 3001, Epoch: 4, Brokers: []int32{1, 2}}
	leaderWithOldLog := &Leader{ID: 3001, Epoch: 9, Brokers: []int32{1, 2}, Copied: new(true)}

	runStallCases(t, []stallCase{
		{
			name: "all nodes have just become ready",
			moment: moment{
				owner:     zkController,
				migration: migrationInitial,
				age:       10 * time.Second,
				leader:    firstLeader,
				modes:     bothHybrid,
				contact:   Answered,
			},
			want: []string{"Next: wait"},
		},
		{
			name: "all nodes are ready but nothing happens",
			moment: moment{
				owner:     zkController,
				migration: migrationInitial,
				age:       100 * time.Second,
				leader:    firstLeader,
				modes:     bothHybrid,
				contact:   Answered,
			},
			wantDanger: Stalled,
			want:       []string{"does not advance", "NoAuth", "server.log"},
		},
		{
			name: "one broker lacks the flag",
			moment: moment{
				owner:     zkController,
				migration: migrationInitial,
				age:       100 * time.Second,
				leader:    firstLeader,
				modes:     [2]Mode{HybridMode, ZooKeeperMode},
				contact:   Answered,
			},
			want: []string{"Waits for broker 2"},
		},
		{
			name: "controllers have the log of an earlier migration",
			moment: moment{
				owner:     zkController,
				migration: migrationInitial,
				age:       10 * time.Second,
				leader:    leaderWithOldLog,
				modes:     bothHybrid,
				contact:   Answered,
			},
			wantDanger: Stalled,
			want: []string{
				"earlier migration",
				"Next: check",
				"Finish the steps below",
				"if the controllers serve no other cluster, stop controllers",
				"then wait 51 s",
				"then restart brokers 1 and 2",
				"meta.properties",
				"format them",
				"then start controllers",
			},
		},
		{
			name: "controllers have not created /migration",
			moment: moment{
				owner:   zkController,
				age:     10 * time.Second,
				leader:  firstLeader,
				modes:   bothHybrid,
				contact: Answered,
			},
			wantDanger: Stalled,
			want:       []string{"have not created /migration", "Next: check", "then restart controllers"},
			wantAbsent: []string{"format"},
		},
		{
			name: "controllers refuse kstate's login before the takeover",
			moment: moment{
				owner:     zkController,
				migration: migrationInitial,
				age:       10 * time.Second,
				modes:     [2]Mode{ZooKeeperMode, ZooKeeperMode},
				contact:   Refused,
			},
			want: []string{"Not known: whether the KRaft controllers have a leader"},
		},
		{
			name: "controllers' addresses are unknown",
			moment: moment{
				owner:     zkController,
				migration: migrationInitial,
				age:       10 * time.Second,
				modes:     [2]Mode{ZooKeeperMode, ZooKeeperMode},
			},
			want: []string{"Next: before you restart a broker", "--properties"},
		},
		{
			name: "copy has just begun",
			moment: moment{
				owner:     kraftLeader,
				migration: migrationCopying,
				age:       10 * time.Second,
				leader:    firstLeader,
				modes:     bothHybrid,
				contact:   Answered,
			},
			want: []string{"Next: wait"},
		},
		{
			name: "copy does not advance",
			moment: moment{
				owner:     kraftLeader,
				migration: migrationCopying,
				age:       100 * time.Second,
				leader:    firstLeader,
				modes:     bothHybrid,
				contact:   Answered,
			},
			wantDanger: Stalled,
			want:       []string{"The copy has not advanced"},
		},
	})
}

// A danger counts as suspected only since the start of its current, unbroken series of checks. Here the
// second check doesn't suspect MetadataUndelivered, so its series starts again with the third.
func TestSuspicionRestartsAfterCheckWithoutIt(t *testing.T) {
	start := time.Unix(0, 0)
	s := suspicions{}
	s.update([]Danger{Stalled, MetadataUndelivered}, start)
	s.update([]Danger{Stalled}, start.Add(time.Second))
	s.update([]Danger{Stalled, MetadataUndelivered}, start.Add(2*time.Second))

	got := s.suspectedBy(start.Add(time.Second))

	if want := []Danger{Stalled}; !slices.Equal(got, want) {
		t.Errorf("suspectedBy(1s) = %v, want %v", got, want)
	}
}
