package whatif

import (
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
)

const reports = "../../cluster/state/testdata/reports/"

func loadFile(t testing.TB, file string) *state.Snapshot {
	t.Helper()
	in, err := os.Open(file)
	if err != nil {
		t.Fatal(err)
	}
	defer in.Close()
	f, err := state.ReadSnapshot(in)
	if err != nil {
		t.Fatal(err)
	}
	return f
}

// The present controller remembers what the tree shows, and changes nothing.
func TestNowIsWhatTheTreeShows(t *testing.T) {
	files, _ := filepath.Glob(reports + "*.json")
	copied := 0
	for _, file := range files {
		f := loadFile(t, file)
		c, err := Adopt(f, state.ClusterOf(f))
		if err != nil {
			t.Logf("%s: %v", filepath.Base(file), err)
			continue
		}
		copied++
		s := state.ClusterOf(f)
		v := c.engine.View()
		for topic := range s.View().Topics() {
			for n, p := range topic.Partitions() {
				tp := model.TP(topic.Name, n)
				if s.View().IsQueued(topic.Name) {
					continue
				}
				q := v.Partition(tp)
				same := (q.Leadership == nil) == (p.Leadership == nil) && (p.Leadership == nil || reflect.DeepEqual(q.Leadership.LeaderAndIsr, p.Leadership.LeaderAndIsr))
				if q.State != p.State || !same {
					t.Errorf("%s: %s is %v %v, want %v %v", filepath.Base(file), tp, q.State, q.Leadership, p.State, p.Leadership)
				}
			}
		}
		if z := c.changedZnodes(); len(z.Created)+len(z.Deleted)+len(z.Changed) > 0 {
			t.Errorf("%s: changed %+v", filepath.Base(file), z)
		}
		c.Close()
	}
	if copied < 38 {
		t.Errorf("only %d of %d controllers could be copied", copied, len(files))
	}
}

// What helps, and what does not: the outcomes were worked out by hand for these trees.
func TestWhatWouldHelp(t *testing.T) {
	up := func(ids ...int32) (out []model.Change) {
		for _, id := range ids {
			out = append(out, model.Change{Do: "broker_up", Broker: id})
		}
		return out
	}
	for _, c := range []struct {
		tree  string
		steps []model.Change
		want  string
	}{
		{"01", up(3), "gone [orders]"},
		{"06", nil, ""}, // it waits for a replica that has not caught up
		{"15", up(11), ""},
		{"15", up(11, 12, 13, 14, 15), "gone [replicaserror]"},
		{"19", up(1001), "online [__consumer_offsets-0 __consumer_offsets-1 __consumer_offsets-2 __consumer_offsets-3 ingest-metrics-0]"},
		{"20", up(2), "online [payments-0 payments-2]"},
		{"20", []model.Change{{Do: "delete", Path: model.ControllerPath}}, "online [payments-2]"},
		{"21", up(2), "online [events-0 safe-0]"},
		{"21", []model.Change{{Do: "delete", Path: model.ControllerPath}}, "online [events-0] lost [events-0]"},
		{"20", []model.Change{{Do: "broker_down", Broker: 3}}, "offline [payments-1] online [payments-2]"}, // a broker that goes makes the controller elect again
		{"69", up(4), ""},
	} {
		files, _ := filepath.Glob(reports + c.tree + "-*.json")
		snap := loadFile(t, files[0])
		now, err := Adopt(snap, state.ClusterOf(snap))
		if err != nil {
			t.Fatal(err)
		}
		after := now.Fork()
		if err := after.Change(c.steps...); err != nil {
			t.Errorf("%s: %v", c.tree, err)
			continue
		}
		if got := text(Compare(now, after)); got != c.want {
			t.Errorf("%s after %+v: %s, want %s", c.tree, c.steps, got, c.want)
		}
		if idle := text(Compare(now, now.Fork())); idle != "" {
			t.Errorf("%s has changed by itself: %s", c.tree, idle)
		}
	}
}

// text lists what has changed. It is empty if nothing has.
func text(d *Difference) string {
	var out []string
	say := func(what string, n int, list any) {
		if n > 0 {
			out = append(out, fmt.Sprintf("%s %v", what, list))
		}
	}
	say("offline", len(d.Offline), d.Offline)
	say("online", len(d.Online), d.Online)
	say("refusing", len(d.Refusing), d.Refusing)
	say("lost", len(d.Lost), d.Lost)
	say("gone", len(d.Gone), d.Gone)
	if d.NoController != nil {
		out = append(out, "no controller: "+d.NoController.Error())
	}
	return strings.Join(out, " ")
}
