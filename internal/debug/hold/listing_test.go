package hold_test

import (
	"testing"

	"kstate/internal/debug/hold"
	"kstate/model"
)

var listAll = &model.ListPartitionReassignments{All: true}

func TestListingHasAReassignmentUntilItsLastEventEnds(t *testing.T) {
	r := newRig(t)
	r.move(1, 1, 2, 4)
	r.run()
	l := r.engine.View().Leadership(t0)
	r.ask(2, &model.AlterPartition{BrokerID: 1, BrokerEpoch: r.engine.View().Broker(1).Epoch, Partitions: []model.AlterPartitionEntry{
		{TopicPartition: t0, ISR: []int32{1, 2, 3, 4}, LeaderEpoch: l.LeaderEpoch, PartitionEpoch: l.PartitionEpoch}}})
	for _, next := range []string{"begin AlterPartition", "send to broker 3 StopReplica", "end AlterPartition"} {
		r.holdAt(next)
		if answer := r.ListReassignments(listAll); answer == nil || len(answer.Partitions) != 1 {
			t.Errorf("before %s, the answer is %+v", next, answer)
		}
	}
	r.run()
	if answer := r.ListReassignments(listAll); answer == nil || answer.Partitions != nil {
		t.Errorf("afterwards, the answer is %+v", answer)
	}
}

func TestListingWaitsIfItMightLackAReassignment(t *testing.T) {
	for name, prepare := range map[string]func(*rig){
		"no pause":         func(r *rig) { r.held = false },
		"a queued request": func(r *rig) { r.move(1, 4) },
		"a held request": func(r *rig) {
			r.move(1, 4)
			r.holdAt("end ApiPartitionReassignment")
		},
		"a request by znode": func(r *rig) {
			r.put(model.ReassignPartitionsPath, []byte(`{"version":1,"partitions":[{"topic":"t","partition":0,"replicas":[4]}]}`))
		},
		"a failover": func(r *rig) {
			r.remove(model.ControllerPath)
			r.holdAt("move replica")
		},
		"a drop that is due": func(r *rig) {
			r.OperatorWrites([]string{model.DeleteTopicPath("t")}, true)
			r.Release(hold.Unattended)
		},
	} {
		r := newRig(t)
		r.held = true
		prepare(r)
		r.notice()
		if answer := r.ListReassignments(listAll); answer != nil {
			t.Errorf("with %s, the answer is %+v", name, answer)
		}
	}
}

// A change of settings reports the same controller state as a failover, but loads no reassignments.
func TestListingDoesNotWaitForAChangeOfSettings(t *testing.T) {
	r := newRig(t)
	r.held = true

	r.accept(&model.SettingsLearned{})

	wantEqual(t, "pending events", len(r.Events()), 1)
	wantEqual(t, "answered", r.ListReassignments(listAll) != nil, true)
}

func TestListingWaitsIfTheStateBeforeTheEventIsUnknown(t *testing.T) {
	r := newRig(t)
	killLeader(r)
	r.holdAt("move partition")

	r.Adopt(nil, nil)

	wantEqual(t, "the answer", r.ListReassignments(listAll), nil)
	r.wantNoRequest()
}
