package probe

import (
	"time"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// A new controller reads all partitions before it tells the brokers of itself. It gets this long for that.
const (
	takeoverGrace        = 5 * time.Second
	takeoverPerPartition = time.Millisecond
)

// noteController remembers the controller that a broker names to its clients, if ZooKeeper has another. A broker that
// names none has just started, or lacks all partitions too.
func (r *round) noteController(l *observation, named int32) {
	if elected := r.cluster.Controller(); elected.Status == model.ControllerActive && named >= 0 && named != elected.ID {
		l.otherController = &named
	}
}

// confirmController keeps what both looks have shown, if the same controller has had its time.
func (r *round) confirmController(now *state.Cluster) {
	before, _ := r.cluster.Znode(model.ControllerPath)
	after, exists := now.Znode(model.ControllerPath)
	grace := takeoverGrace + time.Duration(r.view.PartitionCount())*takeoverPerPartition
	if !exists || after.Stat.Czxid != before.Stat.Czxid || time.Since(time.UnixMilli(before.Stat.Ctime)) < grace {
		return
	}
	for _, b := range r.brokers {
		if b.Contact == state.Answered && b.first.otherController != nil {
			b.OtherController = b.observation.otherController
		}
	}
}
