package migrate

import (
	"maps"
	"reflect"
	"slices"
	"testing"

	"kstate/internal/diagnose/rules"
)

// These tests check what StatusOf concludes from an Observation: the possible phases of a migration to
// KRaft, its dangers, and whether it is safe to finalize it (Finalize) or to roll it back (Back).
// The recorded steps are those of real migrations; see recorded_helpers_test.go.

func TestStatusOfRecordedMigrations(t *testing.T) {
	steps := mustReadRecordedSteps(t)
	const minSteps = 30 // fewer would mean that the recording is incomplete
	if len(steps) < minSteps {
		t.Fatalf("got %d recorded steps, want at least %d", len(steps), minSteps)
	}

	for _, step := range steps {
		t.Run(step.Step, func(t *testing.T) {
			got := StatusOf(step.observation())

			checkPossiblePhases(t, got, step)
			if brokersQueried := step.Brokers != nil; brokersQueried {
				checkStatusWithBrokers(t, got, step)
			} else {
				checkStatusFromZooKeeperAlone(t, got, step)
			}
		})
	}
}

// checkPossiblePhases checks that the status lists the true phase, and otherwise only ones that look the same.
func checkPossiblePhases(t *testing.T, got *Status, step recordedStep) {
	t.Helper()
	if !slices.Contains(got.Phases, step.Want.Phase) {
		t.Errorf("Phases = %v, want them to include %s", got.Phases, step.Want.Phase)
	}
	for _, phase := range got.Phases {
		if !slices.Contains(step.Want.LookalikePhases, phase) {
			t.Errorf("Phases includes %s, want only phases among %v", phase, step.Want.LookalikePhases)
		}
	}
}

func checkStatusWithBrokers(t *testing.T, got *Status, step recordedStep) {
	t.Helper()
	want := step.Want
	checkVerdict(t, "Back", got.Back, want.RollbackIsSafe)
	checkVerdict(t, "Finalize", got.Finalize, want.FinalizeIsSafe)
	if !maps.Equal(got.Modes, want.Modes) {
		t.Errorf("Modes = %v, want %v", got.Modes, want.Modes)
	}
	if !slices.Equal(got.Dangers, want.Dangers) {
		t.Errorf("Dangers = %v, want %v", got.Dangers, want.Dangers)
	}
}

// ZooKeeper alone shows whether a rollback is safe, unless the migration may be finalized.
func checkStatusFromZooKeeperAlone(t *testing.T, got *Status, step recordedStep) {
	t.Helper()
	mayBeFinalized := slices.Contains(step.Want.LookalikePhases, Finalized)
	if got.Back.Unknown != mayBeFinalized {
		t.Errorf("Back.Unknown = %t, want %t: %s", got.Back.Unknown, mayBeFinalized, got.Back.Reason)
	}
	if !mayBeFinalized {
		checkVerdict(t, "Back", got.Back, step.Want.RollbackIsSafe)
	}
}

func checkVerdict(t *testing.T, name string, got Verdict, wantSafe *bool) {
	t.Helper()
	if !reflect.DeepEqual(got.Safe, wantSafe) {
		t.Errorf("%s.Safe = %s, want %s: %s", name, formatOptional(got.Safe), formatOptional(wantSafe), got.Reason)
	}
}

// None of the recorded migrations ran into these dangers.
//
// A controller skips the copy if it finds the /migration of an earlier attempt. It then deletes all topics
// once its metadata log passes the epoch or the offset in that znode.
func TestStatusReportsDangers(t *testing.T) {
	const (
		epoch, migrationOffset = 2, 178 // as in the znodes below
		logOffset              = 100    // where the controller's log ends
		recordsPerSecond       = 2      // how fast an idle log grows

		secondsUntilOffsetIsPassed int64 = (migrationOffset - logOffset) / recordsPerSecond
	)
	znodes := map[string]string{
		"/controller":       `{"version":2,"brokerid":3000,"timestamp":"1","kraftControllerEpoch":2}`,
		"/controller_epoch": "7",
		"/migration":        `{"version":0,"kraft_controller_id":3000,"kraft_controller_epoch":2,"kraft_metadata_offset":178,"kraft_metadata_epoch":2}`,
	}
	tests := []struct {
		name          string
		controller    loneController // the only KRaft controller
		lostTopics    int            // topics that brokers know, but ZooKeeper doesn't
		wantDanger    Danger
		wantDeletesIn *int64 // seconds until the topics are deleted
		wantBackSafe  bool
	}{
		{
			name:          "copy was skipped",
			controller:    controllerThatSkippedCopy(epoch, logOffset),
			wantDanger:    CopySkipped,
			wantDeletesIn: new(secondsUntilOffsetIsPassed),
			wantBackSafe:  true,
		},
		{
			name:          "copy was skipped by a quorum with a higher epoch",
			controller:    controllerThatSkippedCopy(epoch+1, logOffset),
			wantDanger:    CopySkipped,
			wantDeletesIn: new(int64(0)),
			wantBackSafe:  true,
		},
		{
			name:       "topics are gone and no controller responds",
			controller: loneController{Responds: false},
			lostTopics: 5,
			wantDanger: CopySkipped,
		},
		{
			name:       "finalized while a broker is in ZooKeeper mode",
			controller: loneController{Responds: true, HasFlag: false},
			wantDanger: BrokerCutOff, // no controller informs that broker anymore
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			seen := observationOfOnly(znodes)
			seen.Quorum = tt.controller.quorum()
			seen.LostTopics = tt.lostTopics
			seen.Nodes = map[int32]*Node{3: {ID: 3, Mode: HybridMode}}

			got := StatusOf(seen)

			if !slices.Equal(got.Dangers, []Danger{tt.wantDanger}) {
				t.Errorf("Dangers = %v, want only %s", got.Dangers, tt.wantDanger)
			}
			checkVerdict(t, "Back", got.Back, &tt.wantBackSafe)
			checkVerdict(t, "Finalize", got.Finalize, new(false))
			if !reflect.DeepEqual(got.DeletesInSeconds, tt.wantDeletesIn) {
				t.Errorf("DeletesInSeconds = %s, want %s",
					formatOptional(got.DeletesInSeconds), formatOptional(tt.wantDeletesIn))
			}

			onDashboard := Summary(seen, "").Dangers
			if rules.First(onDashboard, rules.Kind(tt.wantDanger)) == nil {
				t.Errorf("the dashboard's dangers = %+v, want them to include %s", onDashboard, tt.wantDanger)
			}
		})
	}
}

func TestStatusListsNodesThatMigrationWaitsFor(t *testing.T) {
	// Topic t has replicas on brokers 1, 2 and 4, and is being reassigned to broker 7.
	znodes := map[string]string{
		"/controller":       `{"version":2,"brokerid":1,"timestamp":"1","kraftControllerEpoch":-1}`,
		"/controller_epoch": "7",
		"/migration":        `{"version":0,"kraft_controller_id":-1,"kraft_controller_epoch":-1,"kraft_metadata_offset":-1,"kraft_metadata_epoch":-1}`,
		"/brokers/topics/t": `{"version":3,"partitions":{"0":[1,4],"1":[2,7]},"adding_replicas":{"1":[7]},"removing_replicas":{},"topic_id":"fkLVZOomBwqA2buCC5ZTsA"}`,
	}
	ephemeralPath := "/controller"
	seen := observationOfOnly(znodes, ephemeralPath)
	seen.Nodes = map[int32]*Node{1: {Mode: HybridMode}, 2: {Mode: HybridMode}, 3: {Mode: ZooKeeperMode}}
	seen.Quorum = Quorum{
		Controllers: Controllers{{ID: 3001, Contact: Answered, Flag: new(false)}},
		Leader:      &Leader{Brokers: []int32{1}}, // only broker 1 has reached the controllers
	}

	got := StatusOf(seen).WaitsFor

	want := []string{
		"controller 3001: it lacks the migration flag",
		"broker 3: it lacks the migration flag",
		"broker 2: it does not copy the controllers' metadata log",
		"broker 4: it is down",
		"broker 7: it never existed, but partitions are being reassigned to it",
	}
	if !slices.Equal(got, want) {
		t.Errorf("WaitsFor:\n got %q\nwant %q", got, want)
	}
}

// New controllers leave an old /migration as it is, and only brokers with the migration flag know
// their addresses. So a second attempt may be under way without any sign of it.
func TestStatusCannotRuleOutSecondAttempt(t *testing.T) {
	const oldMigration = `/migration {"version":0,"kraft_controller_id":3000,"kraft_controller_epoch":5,"kraft_metadata_offset":99,"kraft_metadata_epoch":5}`
	seen := observationWith(t, oldMigration) // an otherwise healthy cluster
	seen.Nodes = map[int32]*Node{1: {Mode: ZooKeeperMode}}

	got := StatusOf(seen)

	if got.Known() {
		t.Errorf("Known() = true with phases %v, want false", got.Phases)
	}
	if !slices.Contains(got.Dangers, MigrationLeftBehind) {
		t.Errorf("Dangers = %v, want them to include %s", got.Dangers, MigrationLeftBehind)
	}
}
