package broker

import (
	"slices"
	"testing"
)

func (l *lab) expectStored(id int32, want ...Range) {
	l.t.Helper()
	if got := l.broker(id).Stored(t0); !slices.Equal(got, want) {
		l.t.Errorf("broker %d has %v, want %v", id, got, want)
	}
}

func TestAWriteNeedsTheWholeISR(t *testing.T) {
	l := newLab(t, oldLabOptions{clock: newHandClock()})
	l.metadata(1, 2, 3)
	l.tell(state{leader: 1, epoch: 4, isr: []int32{1, 2, 3}}, 1, 2, 3)
	leader := l.broker(1)
	l.broker(2).CutFromLeader(3, true)
	if got, err := leader.Write(t0, 10, 100); err != nil || got != (Range{4, 0, 10}) || leader.ExpectsISRChange() {
		t.Fatalf("with a cut to another broker: %v, %v", got, err)
	}
	l.broker(2).CutFromLeader(1, true)
	if _, err := leader.Write(t0, 5, 100); err == nil || !leader.ExpectsISRChange() {
		t.Errorf("the leader does not miss broker 2: %v", err)
	}
	if got, err := leader.Read(t0); !slices.Equal(got, []Range{{4, 0, 10}}) {
		t.Errorf("a consumer gets %v, %v", got, err)
	}
	l.tell(state{leader: 2, epoch: 5, partitionEpoch: 1, isr: []int32{1, 2, 3}}, 1, 2, 3)
	l.produce(2)
	l.expectStored(1, Range{4, 0, 10}, Range{5, 10, 12})
}

func TestAFailedDirectoryKeepsItsRecordsUntilItIsErased(t *testing.T) {
	const dir = "/lab/broker-1/0"
	l := newLab(t, oldLabOptions{brokers: []int32{1}, set: Settings{LogDirs: 2}})
	l.metadata(1)
	l.tell(state{leader: 1, isr: []int32{1}}, 1)
	l.produce(10)
	if l.broker(1).EraseLogDir(dir) == nil {
		t.Error("a directory in use is erased")
	}
	if err := l.broker(1).FailLogDir(dir); err != nil {
		t.Fatal(err)
	}
	l.expectStored(1, Range{0, 0, 10})
	if err := l.broker(1).EraseLogDir(dir); err != nil {
		t.Fatal(err)
	}
	l.expectStored(1)
}
