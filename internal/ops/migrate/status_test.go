package migrate

import (
	"maps"
	"reflect"
	"slices"
	"testing"

	"kstate/internal/diagnose/rules"
)

// These tests check what StatusOf concludes from an Observation. The recorded steps are those of
// real migrations; see recorded_helpers_test.go.

func TestStatusOfRecordedMigrations(t *testing.T) {
	steps := mustReadRecordedSteps(t)
	if len(steps) < 30 {
		t.Fatalf("got %d recorded steps, want at least 30", len(steps))
	}

	for _, step := range steps {
		t.Run(step.Step, func(t *testing.T) {
			want := step.Want

			got := StatusOf(step.observation())

			if !slices.Contains(got.Phases, want.Phase) {
				t.Errorf("Phases = %v, want them to include %s", got.Phases, want.Phase)
			}
			for _, phase := range got.Phases {
				if !slices.Contains(want.Phases, phase) {
					t.Errorf("Phases includes %s, want only phases among %v", phase, want.Phases)
				}
			}

			// ZooKeeper alone can't show that a rollback is safe if the migration may be finalized.
			brokersQueried := step.Nodes != nil
			wantBackUnknown := !brokersQueried && slices.Contains(want.Phases, Finalized)
			if !brokersQueried && got.Back.Unknown != wantBackUnknown {
				t.Errorf("Back.Unknown = %t, want %t: %s", got.Back.Unknown, wantBackUnknown, got.Back.Reason)
			}
			if !wantBackUnknown {
				checkVerdict(t, "Back", got.Back, want.Back)
			}
			if !brokersQueried {
				return
			}

			checkVerdict(t, "Finalize", got.Finalize, want.Finalize)
			if !maps.Equal(got.Modes, want.Modes) {
				t.Errorf("Modes = %v, want %v", got.Modes, want.Modes)
			}
			if !slices.Equal(got.Dangers, want.Dangers) {
				t.Errorf("Dangers = %v, want %v", got.Dangers, want.Dangers)
			}
		})
	}
}

func checkVerdict(t *testing.T, name string, got Verdict, wantSafe *bool) {
	t.Helper()
	if !reflect.DeepEqual(got.Safe, wantSafe) {
		t.Errorf("%s.Safe = %s, want %s: %s", name, formatOptional(got.Safe), formatOptional(wantSafe), got.Reason)
	}
}

// None of the recorded migrations ran into these dangers.
func TestStatusReportsDangers(t *testing.T) {
	// A KRaft controller with epoch 2 has taken over, and /migration has reached offset 178.
	znodes := map[string]string{
		"/controller":       `{"version":2,"brokerid":3000,"timestamp":"1","kraftControllerEpoch":2}`,
		"/controller_epoch": "7",
		"/migration":        `{"version":0,"kraft_controller_id":3000,"kraft_controller_epoch":2,"kraft_metadata_offset":178,"kraft_metadata_epoch":2}`,
	}
	tests := []struct {
		name          string
		controller    loneController
		lostTopics    int
		wantDanger    Danger
		wantDeletesIn *int64 // seconds until the topics are deleted
		wantBackSafe  bool
	}{
		{
			name:          "copy was skipped",
			controller:    loneController{Answers: true, Ready: true, Epoch: 2, Offset: 100, Copied: new(false)},
			wantDanger:    CopySkipped,
			wantDeletesIn: new(int64(39)),
			wantBackSafe:  true,
		},
		{
			name:          "copy was skipped by a quorum with a higher epoch",
			controller:    loneController{Answers: true, Ready: true, Epoch: 3, Offset: 100, Copied: new(false)},
			wantDanger:    CopySkipped,
			wantDeletesIn: new(int64(0)),
			wantBackSafe:  true,
		},
		{
			name:       "topics are gone and no controller responds",
			controller: loneController{Answers: false},
			lostTopics: 5,
			wantDanger: CopySkipped,
		},
		{
			name:       "finalized while a broker is in ZooKeeper mode",
			controller: loneController{Answers: true, Ready: false},
			wantDanger: CutOff,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			seen := observationOf(znodes)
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
			if onDashboard := Summary(seen, "").Dangers; rules.First(onDashboard, rules.Kind(tt.wantDanger)) == nil {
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
	seen := observationOf(znodes, ephemeralPath)
	seen.Nodes = map[int32]*Node{1: {Mode: HybridMode}, 2: {Mode: HybridMode}, 3: {Mode: ZooKeeperMode}}
	seen.Quorum = Quorum{
		Controllers: Controllers{{ID: 3001, Contact: Answered, Flag: new(false)}},
		Leader:      &Leader{Brokers: []int32{1}},
	}

	got := StatusOf(seen).WaitsFor

	want := []string{
		"controller 3001: restart it with the migration flag",
		"broker 3: restart it with the migration flag",
		"broker 2: it does not reach the KRaft controllers. Check controller.quorum.voters and the network",
		"broker 4: it is down",
		"broker 7: it never existed, but partitions are being reassigned to it. Cancel the reassignment",
	}
	if !slices.Equal(got, want) {
		t.Errorf("WaitsFor:\n got %q\nwant %q", got, want)
	}
}

// New controllers leave an old /migration as it is, and only brokers with the migration flag know
// their addresses. So a second attempt may be under way without any sign of it.
func TestStatusCannotRuleOutSecondAttempt(t *testing.T) {
	const oldMigration = `/migration {"version":0,"kraft_controller_id":3000,"kraft_controller_epoch":5,"kraft_metadata_offset":99,"kraft_metadata_epoch":5}`
	seen := observationWith(t, oldMigration)
	seen.Nodes = map[int32]*Node{1: {Mode: ZooKeeperMode}}

	got := StatusOf(seen)

	if got.Known() {
		t.Errorf("Known() = true with phases %v, want false", got.Phases)
	}
	if !slices.Contains(got.Dangers, LeftBehind) {
		t.Errorf("Dangers = %v, want them to include %s", got.Dangers, LeftBehind)
	}
}
