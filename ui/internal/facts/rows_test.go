package facts

import (
	"testing"
	"time"

	"kstate/model"
)

func TestPartitionRows(t *testing.T) {
	f := incident()
	for tp, want := range map[model.TopicPartition][2]string{
		model.TP("orders", 0): {"yes", ""},
		model.TP("orders", 1): {"yes", "under-replicated"},
		model.TP("orders", 2): {"no", ""},
		model.TP("ledger", 1): {"no acks=all", "under-replicated"},
		model.TP("clicks", 1): {"yes", "not preferred"},
		model.TP("old", 0):    {"?", "being deleted"},
	} {
		row := PartitionRowOf(f, tp)
		if got := [2]string{ServiceText(row), PartitionNotes(row)}; got != want {
			t.Errorf("%s: got %q, want %q", tp, got, want)
		}
	}
}

func TestTopicNotesAreWorstFirst(t *testing.T) {
	f := incident()
	for topic, want := range map[string]string{
		"orders": "1 offline, 1 under-replicated",
		"ledger": "1 rejects acks=all, 2 under-replicated",
		"old":    "being deleted",
		"clicks": "",
	} {
		if got := TopicRowOf(f, topic).Notes(); got != want {
			t.Errorf("%s: got %q, want %q", topic, got, want)
		}
	}
}

func TestTopicFactorLeavesOutReplicasThatAreBeingRemoved(t *testing.T) {
	for want, second := range map[string]model.ReplicaAssignment{
		"2-3": {Replicas: []int32{1, 2, 3}},
		"2":   {Replicas: []int32{3, 2, 1}, Adding: []int32{3}, Removing: []int32{1}},
	} {
		c := model.NewCluster()
		c.AddTopic("orders")
		well.addTo(c, model.TP("orders", 0))
		c.UpdateAssignment(model.TP("orders", 1), second)
		if got := TopicRowOf(&model.Frame{View: c.Freeze()}, "orders").ReplicationFactorText(); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestTopicMinISRIsItsOwnOrALeadersOrUnknown(t *testing.T) {
	f := incident()
	f.Attention.MinISR = &model.MinISR{Topics: map[string]int{"ledger": 2}, Brokers: map[int32]int{2: 1}}
	for topic, want := range map[string]string{"ledger": "2", "clicks": "1", "old": "unknown"} {
		if got := TopicRowOf(f, topic).MinISRText(); got != want {
			t.Errorf("%s: got %s, want %s", topic, got, want)
		}
	}
}

func TestBrokerRows(t *testing.T) {
	at := time.Date(2024, 5, 1, 6, 37, 22, 0, time.UTC)
	f := frameOf(nil)
	f.Controller = model.ControllerStatus{Status: model.ControllerActive, ID: 0}
	for id := range int32(4) {
		f.Brokers = append(f.Brokers, model.BrokerStatus{ID: id, State: model.BrokerLive})
	}
	f.Brokers = append(f.Brokers, model.BrokerStatus{ID: 4, State: model.BrokerDead})
	f.Attention.Brokers = map[int32]model.BrokerReport{
		1: {Disks: []model.Disk{{Total: 200, Usable: 50}, {Failed: true}, {}}},
		2: {Stopped: true, Unfit: "it takes no connections"},
	}
	f.Attention.Drained = map[int32]model.Drain{3: {Since: at}}
	f.Attention.Departed = map[int32]model.Departure{4: {At: at}}
	type cells struct {
		state, disks string
		isBad        bool
	}
	for id, want := range map[int32]cells{
		0: {"up, controller", "-", false},
		1: {"up", "75% failed up", true},
		2: {"probably dead", "-", true},
		3: {"up, drained", "-", true},
		4: {"down since 06:37:22", "-", true},
	} {
		row := BrokerRowOf(f, id)
		got := cells{row.StateAndRole(), DisksText(row), row.IsBad()}
		if got != want {
			t.Errorf("broker %d: got %v, want %v", id, got, want)
		}
	}
	if worst := WorstBrokers(f, f.Brokers, 1); worst[0].ID != 1 {
		t.Errorf("the worst broker is %d", worst[0].ID)
	}
}
