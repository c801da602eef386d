package panes

import (
	"testing"

	"kstate/model"
	"kstate/ui/internal/sample"
)

func TestAssumptionLines(t *testing.T) {
	wrong := []model.Concern{{}}
	for _, c := range []struct {
		what   string
		asking *model.Asking
		found  model.Attention
		want   string
	}{
		{"nothing is wrong", nil, model.Attention{Assumed: "x is 1"}, ""},
		{"nothing is assumed", nil, model.Attention{Concerns: wrong}, ""},
		{"no key asks", nil, model.Attention{Concerns: wrong, Assumed: "x is 1 (--flag)"}, " Assuming x is 1 (--flag)"},
		{"a key asks", &model.Asking{}, model.Attention{Concerns: wrong, Assumed: "x is 1 (--flag)"},
			" Assuming x is 1; brokers not queried (press a to query)"},
		{"asking fails", &model.Asking{On: true, Problem: "no listener fits"}, model.Attention{Concerns: wrong}, " No listener fits"},
		{"a gap", &model.Asking{On: true}, model.Attention{Concerns: wrong, Gaps: []string{"disks"}}, " Unknown: disks"},
	} {
		f := &model.Frame{Mode: model.ObserveMode, Asking: c.asking, Attention: &c.found}
		checkPicture(t, c.what, pictureOfLines(AssumptionLines(f, 80)), c.want)
	}
}

func TestNoKafkaLinesOfferALabOnlyOnAnEmptyServer(t *testing.T) {
	f := &model.Frame{Mode: model.ObserveMode, Source: "zk:2181/kafka", Attention: &model.Attention{View: model.NewCluster().Freeze()}}
	checkPicture(t, "empty", pictureOfLines(NoKafkaLines(f, 80)), `
 If you had a cluster here, restore ZooKeeper's data before any broker restarts.
 No brokers or topics found. To simulate a cluster on this server, run:
 kstate lab --zookeeper zk:2181`)
	f.Attention.View = sample.Cluster().Freeze()
	checkPicture(t, "with a cluster", pictureOfLines(NoKafkaLines(f, 80)), "")
}

func TestWithAskKeyLeavesCommandsAlone(t *testing.T) {
	f := &model.Frame{Asking: &model.Asking{}}
	for text, want := range map[string]string{
		"not queried (--ask-brokers)":  "not queried (press a to query them)",
		"Pass --ask-brokers or a file": "Press a, or pass a file",
		"kstate audit --ask-brokers":   "kstate audit --ask-brokers",
	} {
		checkPicture(t, text, WithAskKey(f, text, "press a"), want)
	}
}
