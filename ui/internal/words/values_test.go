package words

import (
	"testing"

	"kstate/model"
	"kstate/model/finding"
)

func checkText(t *testing.T, got, want string) {
	t.Helper()
	if got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestDurationAndAgeChooseUnit(t *testing.T) {
	// Both functions take milliseconds. A value can be negative, because clocks can go back.
	const (
		minute = 60_000
		hour   = 60 * minute
	)

	checkText(t, Duration(-5), "0ms")
	checkText(t, Duration(999), "999ms")
	checkText(t, Duration(3400), "3.4s")
	checkText(t, Duration(minute), "1m")
	checkText(t, Duration(hour), "1h")

	checkText(t, AgeText(-5000), "0s")
	checkText(t, AgeText(minute-1), "59s")
	checkText(t, AgeText(minute), "1m")
	checkText(t, AgeText(47*hour+3*minute), "47h03m")
	checkText(t, AgeText(48*hour), "2d")
}

func TestRoundedCount(t *testing.T) {
	checkText(t, RoundedCount(9999), "9999")
	checkText(t, RoundedCount(999_999), "999k")
	checkText(t, RoundedCount(1_000_000), "1M")
}

func TestNumberIfDistinguishesZeroFromUnknown(t *testing.T) {
	checkText(t, NumberIf(true, int32(0)), "0")
	checkText(t, NumberIf(false, int32(0)), "-")
}

func TestBar(t *testing.T) {
	const width = 4
	tests := []struct {
		value, maximum int
		want           string
	}{
		{0, 0, ""},
		{1, 1000, "#"}, // rounded up, so that it is visible
		{1000, 1000, "####"},
	}
	for _, tt := range tests {
		if got := Bar("#", tt.value, tt.maximum, width); got != tt.want {
			t.Errorf("bar for %d of %d = %q, want %q", tt.value, tt.maximum, got, tt.want)
		}
	}
}

func TestRefusingText(t *testing.T) {
	onePartition := finding.ServiceCounts{finding.ServiceRefused: 1}
	checkText(t, RefusingText(onePartition), "rejects all writes")

	mixed := finding.ServiceCounts{finding.ServiceRefused: 1, finding.ServiceNoAcksAll: 1}
	checkText(t, RefusingText(mixed), "reject acks=all")
}

func TestBrokersAreNamedOrCounted(t *testing.T) {
	checkText(t, BrokersText([]int32{0}), "broker 0")
	checkText(t, BrokersText([]int32{1, 2, 3}), "brokers 1, 2 and 3")
	checkText(t, BrokersText([]int32{1, 2, 3, 4, 5, 6, 7}), "7 brokers")
}

func TestBlockersText(t *testing.T) {
	checkText(t, BlockersText(nil), "")
	checkText(t, BlockersText(&finding.Blockers{Other: "a reassignment"}), "a reassignment")

	both := &finding.Blockers{Brokers: []int32{3}, Other: "a reassignment"}
	checkText(t, BlockersText(both), "broker 3 and a reassignment")
}

func TestPartitionValues(t *testing.T) {
	leaderless := &model.LeaderIsrAndControllerEpoch{
		LeaderAndIsr:    model.LeaderAndIsr{Leader: model.NoLeader, ISR: []int32{3}, LeaderEpoch: 5, PartitionEpoch: 7},
		ControllerEpoch: 2,
	}
	checkText(t, LeaderAndISRText(leaderless), "leader none, ISR 3, leader epoch 5, partition epoch 7, controller epoch 2")

	reassigning := model.ReplicaAssignment{Replicas: []int32{4, 2, 1}, Adding: []int32{4}, Removing: []int32{1}}
	checkText(t, AssignmentText(reassigning), "4,2,1 +4 -1")

	checkText(t, AssignmentText(model.ReplicaAssignment{}), "none")
	checkText(t, IDText(model.Uuid{}), "none")
}

func TestSentenceHasCapitalAndOneFullStop(t *testing.T) {
	checkText(t, Sentence(""), "")
	checkText(t, Sentence("broker 1 is down"), "Broker 1 is down.")
	checkText(t, Sentence("élan is gone."), "Élan is gone.")
}
