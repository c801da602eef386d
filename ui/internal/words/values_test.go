package words

import (
	"testing"

	"kstate/model"
)

// texts are pairs of a result and what it should be.
type texts []struct{ got, want string }

func (all texts) check(t *testing.T) {
	t.Helper()
	for _, c := range all {
		if c.got != c.want {
			t.Errorf("got %q, want %q", c.got, c.want)
		}
	}
}

func TestTimesChangeTheirUnit(t *testing.T) {
	const minute = 60_000
	const hour = 60 * minute
	texts{
		{Duration(-5), "0ms"}, // clocks can go back
		{Duration(999), "999ms"},
		{Duration(3400), "3.4s"},
		{Duration(minute), "1m"},
		{Duration(hour), "1h"},
		{AgeText(-5000), "0s"},
		{AgeText(minute - 1), "59s"},
		{AgeText(minute), "1m"},
		{AgeText(47*hour + 3*minute), "47h03m"},
		{AgeText(48 * hour), "2d"},
	}.check(t)
}

func TestCounts(t *testing.T) {
	texts{
		{RoundedCount(9999), "9999"},
		{RoundedCount(999_999), "999k"},
		{RoundedCount(1_000_000), "1M"},
		{NumberIf(true, int32(0)), "0"},
		{NumberIf(false, int32(0)), "-"},
		{Bar("#", 0, 0, 4), ""},
		{Bar("#", 1, 1000, 4), "#"},
		{Bar("#", 1000, 1000, 4), "####"},
		{RefusingText(model.ServiceCounts{model.ServiceRefused: 1}), "rejects all writes"},
		{RefusingText(model.ServiceCounts{model.ServiceRefused: 1, model.ServiceNoAcksAll: 1}), "reject acks=all"},
	}.check(t)
}

func TestBrokersAreNamedOrCounted(t *testing.T) {
	texts{
		{BrokersText([]int32{0}), "broker 0"},
		{BrokersText([]int32{1, 2, 3}), "brokers 1, 2 and 3"},
		{BrokersText([]int32{1, 2, 3, 4, 5, 6, 7}), "7 brokers"},
		{BlockersText(nil), ""},
		{BlockersText(&model.Blockers{Other: "a reassignment"}), "a reassignment"},
		{BlockersText(&model.Blockers{Brokers: []int32{3}, Other: "a reassignment"}), "broker 3 and a reassignment"},
	}.check(t)
}

func TestPartitionValues(t *testing.T) {
	record := &model.LeaderIsrAndControllerEpoch{ControllerEpoch: 2}
	record.LeaderAndIsr = model.LeaderAndIsr{Leader: model.NoLeader, ISR: []int32{3}, LeaderEpoch: 5, PartitionEpoch: 7}
	moving := model.ReplicaAssignment{Replicas: []int32{4, 2, 1}, Adding: []int32{4}, Removing: []int32{1}}
	texts{
		{LeaderAndISRText(record), "leader none, ISR 3, leader epoch 5, partition epoch 7, controller epoch 2"},
		{AssignmentText(moving), "4,2,1 +4 -1"},
		{AssignmentText(model.ReplicaAssignment{}), "none"},
		{IDText(model.Uuid{}), "none"},
	}.check(t)
}

func TestSentenceHasACapitalAndOneFullStop(t *testing.T) {
	texts{
		{Sentence(""), ""},
		{Sentence("broker 1 is down"), "Broker 1 is down."},
		{Sentence("élan is gone."), "Élan is gone."},
	}.check(t)
}
