package analysis_test

import (
	"fmt"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/debug/analysis"
	"kstate/internal/statetree"
	"kstate/internal/zk/znodes"
	"kstate/model"
)

func treeOf(data map[string]string) znodes.Tree {
	tree := znodes.New()
	for path, text := range data {
		tree.Apply(&model.Znode{Path: path, Data: []byte(text), Stat: model.Stat{Czxid: 1, Mzxid: 1}})
	}
	return tree
}

// afterStep is a frame of a controller that has taken one step since it was paused.
func afterStep(mode model.Mode, r model.Record, before, now znodes.Tree) *model.Frame {
	h := model.NewHistory(1 << 20)
	r.Stop = true
	r.Before = &model.Moment{View: &model.View{}, Znodes: &before}
	h.Append(r)
	return &model.Frame{Mode: mode, Run: model.Paused, View: &model.View{}, History: h.Snapshot(), Znodes: &now}
}

func inspectTree(f *model.Frame, find string) *model.Inspection {
	return analysis.Inspect(f, &analysis.Snapshot{Snapshot: *state.NewSnapshot("")}, model.Inspect{Tree: true, Find: find}, nil)
}

func TestInspectionHasNoSecrets(t *testing.T) {
	for _, chroot := range []string{"", "/kafka", "/brokers/inner", "/a/config/b"} {
		with := func(secret string) znodes.Tree {
			return treeOf(map[string]string{
				chroot + "/config/brokers/1":                                       `{"version":1,"config":{"ssl.key.password":"` + secret + `","num.io.threads":"12"}}`,
				chroot + "/config/brokers/2":                                       `{"config":{"plugin.key":"` + secret,
				chroot + "/config/users/ann":                                       `{"version":1,"config":{"SCRAM-SHA-256":"salt=` + secret + `"}}`,
				chroot + "/config/users/brokers/ids":                               `{"version":1,"config":{"SCRAM-SHA-256":"` + secret + `"}}`,
				chroot + "/delegation_token/tokens/" + secret:                      secret,
				chroot + "/delegation_token/token_changes/token_change_0000000000": secret,
			})
		}
		f := afterStep(model.LabMode, model.Record{Step: &model.Call{}}, with("hunter1"), with("hunter2"))
		in := inspectTree(f, "hunter")
		tree := statetree.New(f, in)
		var seen strings.Builder
		var visit func(id statetree.ID)
		visit = func(id statetree.ID) {
			fmt.Fprintf(&seen, "%s %s %s\n", id, in.Before.Znodes.Znode(string(id)).Data, in.Now.Znodes.Znode(string(id)).Data)
			for child := range tree.Children(id) {
				visit(child)
			}
		}
		visit(statetree.ZooKeeper)
		visit(statetree.ID(chroot + "/delegation_token/token_changes/token_change_0000000000"))
		text := seen.String()
		if strings.Contains(text, "hunter") || !strings.Contains(text, `"num.io.threads":"12"`) || !strings.Contains(text, "/delegation_token 1 token") {
			t.Errorf("below %q, the tree has\n%s", chroot, text)
		}
		if in.Matches > 0 || tree.HasChangesBelow(statetree.ZooKeeper) {
			t.Errorf("below %q, secrets were searched or compared: %v, %v", chroot, in.Found, in.Changed)
		}
	}
}

func TestInspectionHasAWriteThatTheMirrorStillLacks(t *testing.T) {
	mirror := treeOf(map[string]string{"/controller_epoch": "1"})
	write := model.Record{
		Step:   &model.Call{Ops: []model.Op{{Kind: model.OpSet, Path: "/controller_epoch", Data: []byte("2")}}},
		Result: &model.Result{Ops: []model.OpResult{{Stat: model.Stat{Czxid: 1, Mzxid: 2, Version: 1}}}},
	}
	f := afterStep(model.ControlMode, write, mirror.Fork(), mirror.Fork())
	z := statetree.New(f, inspectTree(f, "")).Znode("/controller_epoch")
	if string(z.Data) != "2" || string(z.Former.Data) != "1" {
		t.Errorf("it has %q, and had %q", z.Data, z.Former.Data)
	}
}

func TestInspectionOfASubjectHasNoTree(t *testing.T) {
	f := afterStep(model.LabMode, model.Record{Step: &model.Call{}}, znodes.New(), znodes.New())
	in := analysis.Inspect(f, &analysis.Snapshot{Snapshot: *state.NewSnapshot("")}, model.Inspect{Subject: brokerOne}, nil)
	if len(in.Znodes) != 1 || in.Now != nil || in.Before != nil || in.Changed != nil {
		t.Errorf("%+v", in)
	}
}

func TestInspectionMasksWhatAnExportDrops(t *testing.T) {
	data := map[string]string{}
	for _, chroot := range []string{"", "/kafka", "/secret/kafka"} {
		data[chroot+"/brokers/topics/tokens"] = `{"partitions":{"0":[1]}}`
		data[chroot+"/brokers/topics/tokens/partitions/0/state"] = `{"leader":1}`
		data[chroot+model.TopicDeletionFlagPath] = "false"
		data[chroot+"/kafka-manager/prod"] = `{"jmxPass":"hunter2"}`
		data[chroot+"/app/pwd"] = "hunter2"
		data[chroot+"/config/cluster-links/a"] = `{"version":1,"config":{"sasl.jaas.config":"hunter2"}}`
	}
	shown := inspectTree(afterStep(model.LabMode, model.Record{Step: &model.Log{}}, treeOf(data), treeOf(data)), "").Now.Znodes
	exported, _ := state.SnapshotOf(treeOf(data), nil).WithoutSecrets()
	for path, original := range data {
		isSecret := strings.Contains(original, "hunter2")
		for _, got := range []string{string(shown.Znode(path).Data), string(exported.Znodes.Znode(path).Data)} {
			if strings.Contains(got, "hunter2") || (!isSecret && got != original) {
				t.Errorf("%s has %q", path, got)
			}
		}
	}
}

func TestInspectionHidesAllDataOfOtherApplications(t *testing.T) {
	data := map[string]string{"/kafka": "hunter2", "/kafka/app": "hunter2", "/solr/live/1": "hunter2", "/kafka/brokers/ids/1": "{}"}
	shown := inspectTree(afterStep(model.LabMode, model.Record{Step: &model.Log{}}, treeOf(data), treeOf(data)), "").Now.Znodes
	for path := range data {
		if z := shown.Znode(path); z.Missing || strings.Contains(string(z.Data), "hunter2") {
			t.Errorf("%s has %q; missing: %t", path, z.Data, z.Missing)
		}
	}
}

func TestInspectionOfAStepInFlightIsNotTakenForItsResult(t *testing.T) {
	f := afterStep(model.LabMode, model.Record{Step: &model.Call{}}, znodes.New(), znodes.New())
	f.Run = model.Waiting
	inFlight := inspectTree(f, "")
	f.Run = model.Paused
	result := analysis.Inspect(f, &analysis.Snapshot{Snapshot: *state.NewSnapshot("")}, model.Inspect{Tree: true}, inFlight)
	if inFlight.Record == f.Moment() || result.Record != f.Moment() {
		t.Errorf("at %d, they are for the records %d and %d", f.Moment(), inFlight.Record, result.Record)
	}
}
