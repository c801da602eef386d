package facts

import (
	"testing"
	"time"

	"kstate/model"
	"kstate/model/finding"
	"kstate/model/history"
)

// These tests check the cells of the partition and broker tables. The frames come from fixtures_test.go.

func TestPartitionRows(t *testing.T) {
	frame := newIncidentFrame()
	tests := []struct {
		name                   string
		partition              model.TopicPartition
		wantService, wantNotes string
	}{
		{"healthy", model.TP("orders", 0), "yes", ""},
		{"under-replicated", model.TP("orders", 1), "yes", "under-replicated"},
		{"offline", model.TP("orders", 2), "no", ""},
		{"below min ISR", model.TP("ledger", 1), "no acks=all", "under-replicated"},
		{"leader not preferred", model.TP("clicks", 1), "yes", "not preferred"},
		{"queued for deletion", model.TP("old", 0), "?", "being deleted"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			row := PartitionRowOf(frame, tt.partition)
			if got := ServiceText(row); got != tt.wantService {
				t.Errorf("ServiceText(%s) = %q, want %q", tt.partition, got, tt.wantService)
			}
			if got := PartitionNotes(row); got != tt.wantNotes {
				t.Errorf("PartitionNotes(%s) = %q, want %q", tt.partition, got, tt.wantNotes)
			}
		})
	}
}

func TestBrokerRows(t *testing.T) {
	// Broker 0 is a healthy controller. Each of the other five has a different problem.
	since := time.Date(2024, 5, 1, 6, 37, 22, 0, time.UTC)
	frame := newFrame(nil)
	frame.Controller = model.ControllerStatus{Status: model.ControllerActive, ID: 0}
	for id := range int32(4) {
		frame.Brokers = append(frame.Brokers, history.BrokerStatus{ID: id, State: history.BrokerLive})
	}
	frame.Brokers = append(frame.Brokers, history.BrokerStatus{ID: 4, State: history.BrokerDead})
	frame.Brokers = append(frame.Brokers, history.BrokerStatus{ID: 5, State: history.BrokerLive})
	frame.Brokers = append(frame.Brokers, history.BrokerStatus{ID: 6, State: history.BrokerDead})
	frame.Attention.Brokers = map[int32]finding.BrokerReport{
		1: {Disks: []finding.Disk{{Total: 200, Usable: 50}, {Failed: true}, {}}},
		2: {Stopped: true, Unfit: "it takes no connections"},
	}
	frame.Attention.Drained = map[int32]finding.Drain{3: {Since: since}, 5: {Since: since, Unelected: 2}}
	frame.Attention.Departed = map[int32]finding.Departure{4: {At: since}, 6: {At: since, Running: true}}

	type cells struct {
		state, disks string
		isBad        bool
	}
	wantByBroker := map[int32]cells{
		0: {state: "up, controller", disks: "-"},
		1: {state: "up", disks: "75% failed up", isBad: true},
		2: {state: "probably dead", disks: "-", isBad: true},
		3: {state: "up, drained", disks: "-", isBad: true},
		4: {state: "down since 06:37:22", disks: "-", isBad: true},
		5: {state: "up, partly drained", disks: "-", isBad: true},
		6: {state: "unregistered", disks: "-", isBad: true},
	}
	for id, want := range wantByBroker {
		row := BrokerRowOf(frame, id)
		got := cells{state: row.StateAndRole(), disks: DisksText(row), isBad: row.IsBad()}
		if got != want {
			t.Errorf("broker %d: got %+v, want %+v", id, got, want)
		}
	}

	if got := WorstBrokers(frame, frame.Brokers, 1)[0].ID; got != 1 {
		t.Errorf("WorstBrokers starts with broker %d, want 1, the first unhealthy one", got)
	}
}
