package state

import (
	"strings"
	"testing"

	"kstate/model"
)

func TestFlapsLeaveOutCleanRestarts(t *testing.T) {
	for events, want := range map[string]int{
		"removed down up rejoins": 0, // a controlled shutdown
		"down removed up rejoins": 3, // a crash
		"down up removed rejoins": 3, // it is back before the controller notices
		"down up removed":         3, // and dies again before it is in sync
		"lags down up rejoins":    3,
	} {
		s := NewCluster(DefaultConfig())
		var tracker FlapTracker
		var zxid int64
		var epoch int32
		apply := func(z model.Znode) {
			zxid++
			if !z.Missing {
				z.Stat = model.Stat{Czxid: zxid, Mzxid: zxid, EphemeralOwner: 1}
			}
			tracker.NoteZnode(s, &z, zxid)
			s.Apply(z)
		}
		setISR := func(isr ...int32) {
			l := model.LeaderIsrAndControllerEpoch{LeaderAndIsr: model.LeaderAndIsr{Leader: 2, LeaderEpoch: epoch, ISR: isr}}
			apply(model.Znode{Path: model.TopicPartitionStatePath(model.TP("t", 0)), Data: model.EncodePartitionState(l)})
		}
		play := func(events string) {
			for event := range strings.FieldsSeq(events) {
				switch event {
				case "up":
					apply(model.Znode{Path: model.BrokerIDPath(1), Data: []byte(`{"version":2,"host":"h","port":1,"jmx_port":-1,"timestamp":"1","endpoints":["PLAINTEXT://h:1"]}`)})
				case "down":
					apply(model.Znode{Path: model.BrokerIDPath(1), Missing: true})
				case "removed":
					epoch++
					setISR(2)
				case "lags":
					setISR(2)
				case "rejoins":
					setISR(2, 1)
				}
			}
			tracker.Update(s, zxid)
		}
		apply(model.Znode{Path: model.TopicPath("t"), Data: []byte(`{"partitions":{"0":[2,1]}}`)})
		play("up rejoins")
		for range flapLimit {
			play(events)
		}
		if got := s.Flaps().Registrations[1]; got != want {
			t.Errorf("%s: %d registrations count, want %d", events, got, want)
		}
	}
}
