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
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/model/history"
	"kstate/model/znode"
)

// An inspection supplies the dashboard's state tree with the znodes before and after the controller's last
// step. It must not reveal secrets. In these tests, each secret contains "hunter".

// treeOf returns a tree with the given data, by path.
func treeOf(data map[string]string) znodes.Tree {
	tree := znodes.New()
	for path, text := range data {
		tree.Apply(&model.Znode{Path: path, Data: []byte(text), Stat: model.Stat{Czxid: 1, Mzxid: 1}})
	}
	return tree
}

// frameAfterStep returns the frame of a paused controller that has taken one step, described by record.
func frameAfterStep(mode frame.Mode, record history.Record, before, after znodes.Tree) *frame.Frame {
	record.Stop = true
	record.Before = &history.Moment{View: &model.View{}, Znodes: &before}
	h := history.New(1 << 20)
	h.Append(record)
	return &frame.Frame{Mode: mode, Run: frame.Paused, View: &model.View{}, History: h.Snapshot(), Znodes: &after}
}

func emptySnapshot() *analysis.Snapshot {
	return &analysis.Snapshot{Snapshot: *state.NewSnapshot("")}
}

// inspectTree inspects the state tree of a frame, and searches it for a text unless that is empty.
func inspectTree(f *frame.Frame, search string) *frame.Inspection {
	return analysis.Inspect(f, emptySnapshot(), command.Inspect{Tree: true, Find: search}, nil)
}

// shownZnodes returns the znodes as the state tree shows them.
func shownZnodes(data map[string]string) history.Znodes {
	f := frameAfterStep(frame.LabMode, history.Record{Step: &model.Log{}}, treeOf(data), treeOf(data))
	return inspectTree(f, "").Now.Znodes
}

func TestInspectionRevealsNoSecrets(t *testing.T) {
	for _, chroot := range []string{"", "/kafka", "/brokers/inner", "/a/config/b"} {
		t.Run(fmt.Sprintf("chroot %q", chroot), func(t *testing.T) {
			// The step changes nothing but the secrets.
			before := treeWithSecrets(chroot, "hunter1")
			after := treeWithSecrets(chroot, "hunter2")
			f := frameAfterStep(frame.LabMode, history.Record{Step: &model.Call{}}, before, after)

			inspection := inspectTree(f, "hunter")

			// Try to reach the token change directly too, in case the tree hides it from its parent.
			tree := statetree.New(f, inspection)
			text := dumpSubtree(tree, inspection, statetree.ZooKeeper) +
				dumpSubtree(tree, inspection, statetree.ID(chroot+tokenChangePath))
			if strings.Contains(text, "hunter") {
				t.Errorf("the tree shows a secret:\n%s", text)
			}
			for _, want := range []string{`"num.io.threads":"12"`, "/delegation_token 1 token"} {
				if !strings.Contains(text, want) {
					t.Errorf("the tree lacks %q:\n%s", want, text)
				}
			}
			if inspection.Matches > 0 {
				t.Errorf("searching for a secret found %v, want nothing", inspection.Found)
			}
			if tree.HasChangesBelow(statetree.ZooKeeper) {
				t.Errorf("the tree marks %v as changed, want changes to secrets hidden", inspection.Changed)
			}
		})
	}
}

const tokenChangePath = "/delegation_token/token_changes/token_change_0000000000"

func treeWithSecrets(chroot, secret string) znodes.Tree {
	return treeOf(map[string]string{
		chroot + "/config/brokers/1":         `{"version":1,"config":{"ssl.key.password":"` + secret + `","num.io.threads":"12"}}`,
		chroot + "/config/brokers/2":         `{"config":{"plugin.key":"` + secret, // malformed
		chroot + "/config/users/ann":         `{"version":1,"config":{"SCRAM-SHA-256":"salt=` + secret + `"}}`,
		chroot + "/config/users/brokers/ids": `{"version":1,"config":{"SCRAM-SHA-256":"` + secret + `"}}`,

		chroot + "/delegation_token/tokens/" + secret: secret,
		chroot + tokenChangePath:                      secret,
	})
}

// dumpSubtree returns a line for id and each of its descendants, with the data before and after the step.
func dumpSubtree(tree *statetree.Tree, inspection *frame.Inspection, id statetree.ID) string {
	before := inspection.Before.Znodes.Znode(string(id))
	after := inspection.Now.Znodes.Znode(string(id))
	text := fmt.Sprintf("%s %s %s\n", id, before.Data, after.Data)
	for child := range tree.Children(id) {
		text += dumpSubtree(tree, inspection, child)
	}
	return text
}

// The state tree and an exported snapshot must agree on which znodes are secret.
func TestInspectionAndExportHideSameData(t *testing.T) {
	data := map[string]string{}
	for _, chroot := range []string{"", "/kafka", "/secret/kafka"} {
		data[chroot+"/brokers/topics/tokens"] = `{"partitions":{"0":[1]}}`
		data[chroot+"/brokers/topics/tokens/partitions/0/state"] = `{"leader":1}`
		data[chroot+znode.TopicDeletionFlagPath] = "false"
		data[chroot+"/kafka-manager/prod"] = `{"jmxPass":"hunter2"}`
		data[chroot+"/app/pwd"] = "hunter2"
		data[chroot+"/config/cluster-links/a"] = `{"version":1,"config":{"sasl.jaas.config":"hunter2"}}`
	}

	shown := shownZnodes(data)
	exported, _ := state.SnapshotOf(treeOf(data), nil).WithoutSecrets()

	check := func(where, path string, got []byte) {
		if strings.Contains(string(got), "hunter2") {
			t.Errorf("%s in the %s: got %q, want the secret hidden", path, where, got)
		}
		if original := data[path]; !strings.Contains(original, "hunter2") && string(got) != original {
			t.Errorf("%s in the %s: got %q, want %q", path, where, got, original)
		}
	}
	for path := range data {
		check("inspection", path, shown.Znode(path).Data)

		// An export has only one of the clusters.
		if !znode.IsForeignRoot("/" + strings.Split(path, "/")[1]) {
			check("export", path, exported.Znodes.Znode(path).Data)
		}
	}
}

func TestInspectionHidesDataOfOtherApplications(t *testing.T) {
	data := map[string]string{
		"/kafka/brokers/ids/1": "{}", // makes /kafka a Kafka chroot
		"/kafka":               "hunter2",
		"/kafka/app":           "hunter2",
		"/solr/live/1":         "hunter2",
	}

	shown := shownZnodes(data)

	for path := range data {
		node := shown.Znode(path)
		if node.Missing {
			t.Errorf("%s is missing, want it listed", path)
		}
		if strings.Contains(string(node.Data), "hunter2") {
			t.Errorf("%s: got %q, want the data hidden", path, node.Data)
		}
	}
}

// kstate's mirror of ZooKeeper learns of a write only through a watch, so it may lag behind the controller.
func TestInspectionShowsWriteThatMirrorStillLacks(t *testing.T) {
	mirror := treeOf(map[string]string{"/controller_epoch": "1"})
	write := history.Record{
		Step:   &model.Call{Ops: []model.Op{{Kind: model.OpSet, Path: "/controller_epoch", Data: []byte("2")}}},
		Result: &model.Result{Ops: []model.OpResult{{Stat: model.Stat{Czxid: 1, Mzxid: 2, Version: 1}}}},
	}
	f := frameAfterStep(frame.ControlMode, write, mirror.Fork(), mirror.Fork())

	node := statetree.New(f, inspectTree(f, "")).Znode("/controller_epoch")

	checkEqual(t, "data after the step", string(node.Data), "2")
	checkEqual(t, "data before the step", string(node.Former.Data), "1")
}

func TestInspectionOfSubjectHasNoTree(t *testing.T) {
	f := frameAfterStep(frame.LabMode, history.Record{Step: &model.Call{}}, znodes.New(), znodes.New())

	inspection := analysis.Inspect(f, emptySnapshot(), command.Inspect{Subject: brokerOne}, nil)

	checkEqual(t, "znodes of the broker", len(inspection.Znodes), 1)
	checkEqual(t, "Now", inspection.Now, nil)
	checkEqual(t, "Before", inspection.Before, nil)
	if inspection.Changed != nil {
		t.Errorf("Changed: got %v, want nil", inspection.Changed)
	}
}

// An inspection from while a call was in flight must not be reused once the call has returned.
func TestInspectionDuringCallIsNotReusedForItsResult(t *testing.T) {
	f := frameAfterStep(frame.LabMode, history.Record{Step: &model.Call{}}, znodes.New(), znodes.New())

	f.Run = frame.Waiting
	duringCall := inspectTree(f, "")
	f.Run = frame.Paused
	afterCall := analysis.Inspect(f, emptySnapshot(), command.Inspect{Tree: true}, duringCall)

	if duringCall.Record == f.NextRecord() {
		t.Errorf("the inspection during the call is for record %d, want it to differ from the result's", duringCall.Record)
	}
	checkEqual(t, "record of the inspection after the call", afterCall.Record, f.NextRecord())
}

// Each snapshot has a root of its own, because it leaves out ZooKeeper's znodes.
func TestInspectionIsKeptUntilZnodesChange(t *testing.T) {
	tree := treeOf(map[string]string{"/zookeeper/quota": "", "/controller_epoch": "1"})
	f := frameAfterStep(frame.LabMode, history.Record{Step: &model.Log{}}, tree.Fork(), tree.Fork())
	f.Znodes = nil
	inspect := func(previous *frame.Inspection) *frame.Inspection {
		snap := &analysis.Snapshot{Snapshot: *state.SnapshotOf(tree.Fork(), nil)}
		return analysis.Inspect(f, snap, command.Inspect{Tree: true}, previous)
	}

	first := inspect(nil)
	checkEqual(t, "kept without a change", inspect(first) == first, true)
	tree.Edit("/controller_epoch").Data = []byte("2")
	checkEqual(t, "kept after a change", inspect(first) == first, false)
}
