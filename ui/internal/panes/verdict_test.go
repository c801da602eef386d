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
		{on, model.Attention{Brokers: all}, good, "✓ Nothing is wrong."},
		{on, model.Attention{Brokers: all, Assumed: "x is 1"}, good, "✓ Nothing is wrong. Assuming that x is 1."},
		{on, model.Attention{Brokers: all, Gaps: []string{"disks", "ACLs"}}, warn, "Nothing was found. Not known: disks; ACLs."},
		{on, model.Attention{Brokers: map[int32]model.BrokerReport{1: {}}}, faint, "ZooKeeper shows nothing wrong; asking the brokers …"},
		{on, model.Attention{Unknown: "no znodes"}, warn, "Not known: no znodes."},
		{&model.Asking{On: true, Problem: "no listener fits"}, model.Attention{}, warn, "ZooKeeper shows nothing wrong, but no listener fits."},
		{&model.Asking{}, model.Attention{}, good, "✓ ZooKeeper shows nothing wrong; the brokers were not asked: press a to ask them."},
		{nil, model.Attention{}, good, "✓ ZooKeeper shows nothing wrong; the brokers were not asked."},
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
		"Nothing was wrong when the connection was lost.":              {Mode: model.ObserveMode},
		"✓ ZooKeeper shows nothing wrong; the brokers were not asked.": {Mode: model.ReplayMode, Connection: connected},
	} {
		f.Attention = &model.Attention{}
		_, got := AllClear(f)
		checkPicture(t, "the verdict", got, want)
	}
}
