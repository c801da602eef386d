package audit

import (
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/zk/znodes"
	"kstate/model"
)

func attentionAt(tree *znodes.Tree, f *model.Frame) *model.Attention {
	var m Monitor
	m.Check(&state.Snapshot{Znodes: tree.Fork(), Config: state.DefaultConfig()}, f)
	return m.Try()
}

// addTopic adds a topic of one partition, without its state.
func addTopic(tree *znodes.Tree, name string, replicas ...int32) {
	a := model.TopicAssignment{Version: 3, ID: model.Uuid{2, name[0]}, Partitions: []model.PartitionAssignment{{ReplicaAssignment: model.ReplicaAssignment{Replicas: replicas}}}}
	tree.Apply(&model.Znode{Path: model.TopicPath(name), Data: model.EncodeTopic(a), Stat: model.Stat{Czxid: 1, Mtime: 5}})
}

// addOffline adds a topic whose only replica went down at that time.
func addOffline(tree *znodes.Tree, name string, broker int32, at int64) {
	addTopic(tree, name, broker)
	l := model.LeaderIsrAndControllerEpoch{LeaderAndIsr: model.LeaderAndIsr{Leader: model.NoLeader, ISR: []int32{broker}}, ControllerEpoch: 1}
	tree.Apply(&model.Znode{Path: model.TopicPartitionStatePath(model.TP(name, 0)), Data: model.EncodePartitionState(l), Stat: model.Stat{Czxid: 1, Mtime: at}})
}

func ownFrame(id, epoch int32) *model.Frame {
	return &model.Frame{Mode: model.LabMode, Now: 100, Run: model.Running, View: model.NewCluster().Freeze(),
		Controller: model.ControllerStatus{Status: model.ControllerActive, ID: id, Epoch: epoch, Self: true}}
}

func TestWhatWaitsForAPausedControllerNeedsNoOtherRemedy(t *testing.T) {
	tree, _ := grid(1)
	f := ownFrame(1, 1)
	f.Run, f.QueueLen = model.Paused, 1
	if a := attentionAt(tree, f); len(a.Concerns) > 0 {
		t.Errorf("nothing waits, but:\n%s", concernsText(a.Concerns))
	}
	addTopic(tree, "x", 1)
	a := attentionAt(tree, f)
	c := a.Concerns[0]
	if a.Offline != 0 || len(a.Concerns) != 1 || c.Severity != model.SeverityInfo || c.Since != f.Now || len(c.Effects) != 1 || len(c.Fix) != 1 || c.Fix[0].Act[0] != (model.Continue{}) {
		t.Errorf("%d offline:\n%s", a.Offline, concernsText(a.Concerns))
	}
	f.QueueLen = 0
	if a := attentionAt(tree, f); a.Offline != 1 || a.Concerns[0].Severity != model.SeverityError {
		t.Errorf("a controller without work will not create it, but:\n%s", concernsText(a.Concerns))
	}
}

func TestAReplacedController(t *testing.T) {
	tree, _ := grid(1) // broker 1 is the controller, in epoch 1
	if text := concernsText(attentionAt(tree, ownFrame(1000, 0)).Concerns); !strings.Contains(text, "broker 1 has taken over") {
		t.Errorf("got:\n%s", text)
	}
	if a := attentionAt(tree, ownFrame(1000, 2)); len(a.Concerns) > 0 {
		t.Errorf("the znodes are only behind, but:\n%s", concernsText(a.Concerns))
	}
}

// A lab that was reset has topics of the same names with other ids. They were not deleted and created again.
func TestAResetForgetsTheClusterBefore(t *testing.T) {
	tree, _ := grid(1)
	addOffline(tree, "again", 1, 40) // without a state, its remedy would name its id
	var m Monitor
	look := func(resets int, id byte) string {
		a := model.TopicAssignment{Version: 3, ID: model.Uuid{3, id}, Partitions: []model.PartitionAssignment{{ReplicaAssignment: model.ReplicaAssignment{Replicas: []int32{1}}}}}
		tree.Apply(&model.Znode{Path: model.TopicPath("again"), Data: model.EncodeTopic(a), Stat: model.Stat{Czxid: int64(id)}})
		m.Check(&state.Snapshot{Znodes: tree.Fork(), Config: state.DefaultConfig()}, &model.Frame{Now: 100, Resets: resets})
		return concernsText(m.Try().Concerns)
	}
	first := look(0, 1)
	if again := look(0, 2); again == first {
		t.Fatalf("without a reset, the new topic is not noticed: %s", again)
	}
	if reset := look(1, 3); reset != first {
		t.Errorf("after a reset:\n%s\nwant:\n%s", reset, first)
	}
}

func TestARemedyAbandonsARequestThatItsTrialLeavesOut(t *testing.T) {
	tree, _ := grid(1)
	addOffline(tree, "x", 20, 40)
	f := ownFrame(1, 1)
	f.Run, f.QueueLen = model.Paused, 1
	var m Monitor
	for _, inMemory := range []bool{false, true, false} {
		f.Request = &model.HeldRequest{What: "the election", InMemory: inMemory}
		if early := m.Check(&state.Snapshot{Znodes: tree.Fork(), Config: state.DefaultConfig()}, f); early.Find("broker-down 20").Fix != nil {
			t.Errorf("before its trial, the remedy is still %s", early.Find("broker-down 20").Fix[0].Do)
		}
		fix := m.Adopt(tried(m.Fork())).Find("broker-down 20").Fix[0]
		if _, abandons := fix.Act[0].(model.DropStep); abandons != inMemory || !fix.Tested {
			t.Errorf("in memory: %v; the remedy is %+v", inMemory, fix.Remedy)
		}
	}
}

func tried(m *Monitor) *Monitor {
	m.Try()
	return m
}
