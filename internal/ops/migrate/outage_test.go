package migrate

import (
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"testing"

	"kstate/internal/cluster/report"
	"kstate/internal/cluster/state"
	"kstate/model"
)

// A migration is no outage. Each step is looked at twice: as a live cluster, where kstate sees
// whether the KRaft controller is at work, and as a saved tree, which does not show that.
func TestAMigrationIsNoOutage(t *testing.T) {
	data, err := os.ReadFile("testdata/migrations.json")
	if err != nil {
		t.Fatal(err)
	}
	var steps []recordedStep
	if err := json.Unmarshal(data, &steps); err != nil {
		t.Fatal(err)
	}
	for i, s := range steps {
		if i == len(outages) || outages[i].step != s.Step {
			t.Fatalf("step %q is not in the table", s.Step)
		}
		survey := s.observation().Cluster
		live := summary(survey)
		for path := range s.Znodes { // in any order
			survey.Apply(model.Znode{Path: path, Missing: true})
			survey.Apply(s.znode(path))
		}
		if again := summary(survey); again != live {
			t.Errorf("%s: after each znode was gone for a moment: %s", s.Step, again)
		}
		survey.SetDualWrite(false)
		saved := summary(survey)
		want := outages[i]
		if want.saved == "" {
			want.saved = want.live
		}
		if live != want.live || saved != want.saved {
			t.Errorf("%s:\nlive  %s\nwant  %s\nsaved %s\nwant  %s", s.Step, live, want.live, saved, want.saved)
		}
		for _, b := range survey.Brokers() {
			if mode := s.Want.Modes[fmt.Sprint(b.ID)]; b.State == "dead" && mode != Down && mode != "" || b.State == "live" && mode == Down {
				t.Errorf("%s: broker %d is %s, and kstate says %s", s.Step, b.ID, mode, b.State)
			}
		}
	}
}

// summary is the state of each broker, and how many partitions are in each state.
func summary(s *state.Cluster) string {
	st := report.BuildState(s, "", "")
	var out []string
	for _, b := range st.Brokers {
		out = append(out, fmt.Sprintf("%d %s", b.ID, b.State))
	}
	p := st.Counts.Partitions
	text := strings.Join(out, ", ") + fmt.Sprintf("; %d online", p.Online)
	if p.Offline > 0 {
		text += fmt.Sprintf(", %d offline", p.Offline)
	}
	if p.Unknown > 0 {
		text += fmt.Sprintf(", %d unknown", p.Unknown)
	}
	if s.Outdated() != "" {
		text += "; may be old"
	}
	return text
}

// outages is what kstate has to say at each step. saved is empty if a saved tree shows the same.
var outages = []struct{ step, live, saved string }{
	{"forward: before", "1 live, 2 live, 3 live; 5 online", ""},
	{"forward: controller provisioned", "1 live, 2 live, 3 live; 5 online", ""},
	{"forward: broker 1 in hybrid mode", "1 live, 2 live, 3 live; 5 online", ""},
	{"forward: broker 3 down", "1 live, 2 live, 3 dead; 5 online", ""},
	{"forward: about to claim", "1 live, 2 live, 3 live; 5 online", ""},
	{"forward: claimed", "1 live, 2 live, 3 live; 5 online", ""},
	{"forward: copying", "1 live, 2 live, 3 live; 5 online", ""},
	{"forward: dualWrite back", "1 live, 2 live, 3 live; 5 online", ""},
	{"forward: dual write", "1 live, 2 live, 3 live; 5 online", ""},
	{"forward: a topic made in dual write", "1 live, 2 live, 3 live; 6 online", ""},
	{"forward: broker 1 in KRaft mode", "1 live, 2 live, 3 live; 6 online", "1 unknown, 2 live, 3 live; 6 online; may be old"},
	{"forward: broker 2 in KRaft mode", "1 live, 2 live, 3 live; 6 online", "1 unknown, 2 unknown, 3 live; 4 online, 2 unknown; may be old"},
	{"forward: broker 3 in KRaft mode", "1 live, 2 live, 3 live; 6 online", "1 unknown, 2 unknown, 3 unknown; 0 online, 6 unknown; may be old"},
	{"forward: controller down in dual write", "1 unknown, 2 unknown, 3 unknown; 0 online, 6 unknown; may be old", ""},
	{"forward: controller back in dual write", "1 live, 2 live, 3 live; 6 online", "1 unknown, 2 unknown, 3 unknown; 0 online, 6 unknown; may be old"},
	{"forward: finalized", "1 unknown, 2 unknown, 3 unknown; 0 online, 6 unknown; may be old", ""},
	{"forward: a topic made after finalizing", "1 unknown, 2 unknown, 3 unknown; 0 online, 6 unknown; may be old", ""},
	{"missing-broker: before", "1 live, 2 live, 3 live; 7 online", ""},
	{"missing-broker: a partition assigned to broker 7", "1 live, 2 live, 3 live, 7 dead; 7 online", ""},
	{"missing-broker: waits for broker 7", "1 live, 2 live, 3 live, 7 dead; 7 online", ""},
	{"missing-broker: ledger-0 back on brokers 1 and 2", "1 live, 2 live, 3 live; 7 online", ""},
	{"missing-broker: dual write", "1 live, 2 live, 3 live; 7 online", ""},
	{"back: before", "1 live, 2 live, 3 live; 5 online", ""},
	{"back: dual write", "1 live, 2 live, 3 live; 5 online", ""},
	{"back: broker 2 bounced", "1 live, 2 live, 3 live; 5 online", ""},
	{"back: KRaft controller stopped", "1 live, 2 live, 3 live; 5 online", ""},
	{"back: znodes deleted", "1 live, 2 live, 3 live; 5 online", ""},
	{"back: broker 1 back in ZooKeeper mode", "1 live, 2 live, 3 live; 5 online", ""},
	{"back: broker 2 back in ZooKeeper mode", "1 live, 2 live, 3 live; 5 online", ""},
	{"back: broker 3 back in ZooKeeper mode", "1 live, 2 live, 3 live; 5 online", ""},
	{"back: broker 2 died", "1 live, 2 dead, 3 live; 5 online", ""},
	{"back: epoch raised", "1 live, 2 dead, 3 live; 5 online", ""},
	{"back: broker 2 back", "1 live, 2 live, 3 live; 5 online", ""},
	{"brokers-die: before", "1 live, 2 live, 3 live; 5 online", ""},
	{"brokers-die: all in KRaft mode", "1 live, 2 live, 3 live; 5 online", "1 unknown, 2 unknown, 3 unknown; 0 online, 5 unknown; may be old"},
	{"brokers-die: brokers 1 and 2 died", "1 unknown, 2 unknown, 3 live; 4 online, 1 offline", "1 unknown, 2 unknown, 3 unknown; 0 online, 5 unknown; may be old"},
	{"brokers-die: broker 2 back", "1 unknown, 2 live, 3 live; 4 online, 1 offline", "1 unknown, 2 unknown, 3 unknown; 0 online, 5 unknown; may be old"},
}
