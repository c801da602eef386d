package migrate

import (
	"encoding/json"
	"maps"
	"os"
	"reflect"
	"slices"
	"testing"

	"kstate/internal/diagnose/rules"
)

func TestRecordedMigrations(t *testing.T) {
	data, err := os.ReadFile("testdata/migrations.json")
	if err != nil {
		t.Fatal(err)
	}
	var steps []recordedStep
	if err := json.Unmarshal(data, &steps); err != nil {
		t.Fatal(err)
	}
	if len(steps) < 30 {
		t.Fatalf("only %d steps", len(steps))
	}
	for _, s := range steps {
		t.Run(s.Step, func(t *testing.T) {
			have, w := StatusOf(s.observation()), s.Want
			if !slices.Contains(have.Phases, w.Phase) {
				t.Errorf("phases %v, but it is %s", have.Phases, w.Phase)
			}
			for _, p := range have.Phases {
				if !slices.Contains(w.Phases, p) {
					t.Errorf("%s can be ruled out: it is one of %v", p, w.Phases)
				}
			}
			unproven := s.Nodes == nil && slices.Contains(w.Phases, Finalized)
			if unproven != have.Back.Unknown && s.Nodes == nil || !unproven && !reflect.DeepEqual(have.Back.Safe, w.Back) {
				t.Errorf("back %v, want %v", have.Back, w.Back)
			}
			if s.Nodes == nil {
				return // it passed too fast to ask anybody
			}
			if !maps.Equal(have.Modes, w.Modes) {
				t.Errorf("modes %v, want %v", have.Modes, w.Modes)
			}
			if !reflect.DeepEqual(have.Finalize.Safe, w.Finalize) {
				t.Errorf("finalize %v, want %v", have.Finalize, w.Finalize)
			}
			if !slices.Equal(have.Dangers, w.Dangers) {
				t.Errorf("dangers %v, want %v", have.Dangers, w.Dangers)
			}
		})
	}
}

// Dangers that none of the recorded migrations ran into.
func TestDangers(t *testing.T) {
	no := false
	znodes := map[string][2]any{
		"/controller":       {`{"version":2,"brokerid":3000,"timestamp":"1","kraftControllerEpoch":2}`, nil},
		"/controller_epoch": {"7", nil},
		"/migration":        {`{"version":0,"kraft_controller_id":3000,"kraft_controller_epoch":2,"kraft_metadata_offset":178,"kraft_metadata_epoch":2}`, nil},
	}
	late := Node{ID: 3, Mode: HybridMode}
	for _, c := range []struct {
		name   string
		quorum loneController
		lost   int
		want   Danger
		left   int64 // seconds until topics are deleted; -1 if that does not apply
		back   bool
	}{
		{"the copy was skipped", loneController{Answers: true, Ready: true, Epoch: 2, Offset: 100, Copied: &no}, 0, CopySkipped, 39, true},
		{"a new quorum has a higher epoch", loneController{Answers: true, Ready: true, Epoch: 3, Offset: 100, Copied: &no}, 0, CopySkipped, 0, true},
		{"the topics are gone, and no controller answers", loneController{}, 5, CopySkipped, -1, false},
		{"finalized too early", loneController{Answers: true}, 0, CutOff, -1, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			seen := (&recordedStep{Znodes: znodes}).observation()
			seen.Quorum, seen.LostTopics, seen.Nodes = c.quorum.quorum(), c.lost, map[int32]*Node{3: &late}
			st := StatusOf(seen)
			if !slices.Equal(st.Dangers, []Danger{c.want}) || *st.Back.Safe != c.back || *st.Finalize.Safe {
				t.Errorf("%+v", st)
			}
			if rules.First(Summary(seen, "").Dangers, rules.Kind(c.want)) == nil {
				t.Errorf("the screen does not show %s", c.want)
			}
			if (st.DeletesInSeconds == nil) != (c.left < 0) || st.DeletesInSeconds != nil && *st.DeletesInSeconds != c.left {
				t.Errorf("topics are deleted in %v s, want %d", st.DeletesInSeconds, c.left)
			}
		})
	}
}

func TestWhomAMigrationWaitsFor(t *testing.T) {
	s := recordedStep{Znodes: map[string][2]any{
		"/controller":       {`{"version":2,"brokerid":1,"timestamp":"1","kraftControllerEpoch":-1}`, true},
		"/controller_epoch": {"7", nil},
		"/migration":        {`{"version":0,"kraft_controller_id":-1,"kraft_controller_epoch":-1,"kraft_metadata_offset":-1,"kraft_metadata_epoch":-1}`, nil},
		"/brokers/topics/t": {`{"version":3,"partitions":{"0":[1,4],"1":[2,7]},"adding_replicas":{"1":[7]},"removing_replicas":{},"topic_id":"fkLVZOomBwqA2buCC5ZTsA"}`, nil},
	}}
	seen := s.observation()
	seen.Nodes = map[int32]*Node{1: {Mode: HybridMode}, 2: {Mode: HybridMode}, 3: {Mode: ZooKeeperMode}}
	seen.Quorum = Quorum{Controllers: Controllers{{ID: 3001, Contact: Answered, Flag: new(false)}}, Leader: &Leader{Brokers: []int32{1}}}
	want := []string{
		"controller 3001: restart it with the migration flag",
		"broker 3: restart it with the migration flag",
		"broker 2: it does not reach the KRaft controllers. Check controller.quorum.voters and the network",
		"broker 4: it is down",
		"broker 7: it never existed, but partitions are being reassigned to it. Cancel the reassignment",
	}
	if st := StatusOf(seen); !slices.Equal(st.WaitsFor, want) {
		t.Errorf("%q", st.WaitsFor)
	}
}

// New controllers leave an old /migration as it is, and only brokers with the flag know where they are.
func TestASecondTryCannotBeRuledOut(t *testing.T) {
	seen := watched(t, `/migration {"version":0,"kraft_controller_id":3000,"kraft_controller_epoch":5,"kraft_metadata_offset":99,"kraft_metadata_epoch":5}`)
	seen.Nodes = map[int32]*Node{1: {Mode: ZooKeeperMode}}
	if st := StatusOf(seen); st.Known() || !slices.Contains(st.Dangers, LeftBehind) {
		t.Errorf("%+v", st)
	}
}
