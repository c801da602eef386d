package panes

import (
	"testing"

	"kstate/model"
	"kstate/ui/internal/sample"
)

func TestAllClearSaysWhatWasLookedAt(t *testing.T) {
	all := map[int32]model.BrokerReport{1: {}, 2: {}, 3: {}}
	on := &model.Asking{On: true}
	for _, c := range []struct {
		asking *model.Asking
		found  model.Attention
		style  style
		want   string
	}{
		{on, model.Attention{Brokers: all}, good, "✓ No problems found."},
		{on, model.Attention{Brokers: all, Assumed: "x is 1"}, good, "✓ No problems found. Assuming x is 1."},
		{on, model.Attention{Brokers: all, Gaps: []string{"disks", "ACLs"}}, warn, "No problems found. Unknown: disks; ACLs."},
		{on, model.Attention{Brokers: map[int32]model.BrokerReport{1: {}}}, faint, "ZooKeeper shows no problems; querying brokers …"},
		{on, model.Attention{Unknown: "no znodes"}, warn, "Unknown: no znodes."},
		{&model.Asking{On: true, Problem: "no listener fits"}, model.Attention{}, warn, "ZooKeeper shows no problems, but no listener fits."},
		{&model.Asking{}, model.Attention{}, good, "✓ ZooKeeper shows no problems; brokers were not queried (press a to query)."},
		{nil, model.Attention{}, good, "✓ ZooKeeper shows no problems; brokers were not queried."},
	} {
		f := sample.LabFrame()
		f.Asking = c.asking
		f.Attention = &c.found
		f.Attention.View = f.View
		if st, got := AllClear(f); got != c.want || st != c.style {
			t.Errorf("got %q in style %d, want %q in %d", got, st, c.want, c.style)
		}
	}
}

func TestAllClearOfAnotherTime(t *testing.T) {
	connected := model.Connection{Connected: true}
	for want, f := range map[string]*model.Frame{
		"No problems had been found when the connection was lost.": {Mode: model.ObserveMode},
		"✓ ZooKeeper shows no problems; brokers were not queried.": {Mode: model.ReplayMode, Connection: connected},
	} {
		f.Attention = &model.Attention{}
		_, got := AllClear(f)
		checkPicture(t, "the verdict", got, want)
	}
}
