package probe

import (
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/model"
)

func TestAnotherControllerCountsOnlyIfItLasts(t *testing.T) {
	elected := func(czxid int64, ago time.Duration) model.Znode {
		return model.Znode{Path: model.ControllerPath, Data: model.EncodeController(2, 1, 1, -1),
			Stat: model.Stat{Czxid: czxid, Ctime: time.Now().Add(-ago).UnixMilli(), EphemeralOwner: 1}}
	}
	for name, c := range map[string]struct {
		first, second int32
		ago           time.Duration
		czxidNow      int64
		want          bool
	}{
		"at both looks":           {0, 0, time.Hour, 5, true},
		"only at the first":       {0, 1, time.Hour, 5, false},
		"only at the second":      {1, 0, time.Hour, 5, false},
		"it names none":           {-1, -1, time.Hour, 5, false},
		"the controller is new":   {0, 0, -time.Hour, 5, false},
		"another one was elected": {0, 0, time.Hour, 6, false},
	} {
		r, _ := roundOf(&Prober{}, 2, 1)
		r.cluster.Apply(elected(5, c.ago))
		b := r.brokers[0]
		b.Contact = state.Answered
		b.first = newObservation()
		b.current = newObservation()
		r.recordController(b.first, c.first)
		r.recordController(b.current, c.second)
		now := state.NewCluster(r.cluster.Config())
		now.Apply(elected(c.czxidNow, c.ago))
		if r.confirmController(now); (b.OtherController != nil) != c.want {
			t.Errorf("%s: %v", name, b.OtherController)
		}
	}
}
