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

// recordController records the controller ID from a broker's metadata if it differs from the one in
// ZooKeeper. It ignores metadata that has no controller ID. A broker that sends such metadata
// either has just started or lacks all partition metadata as well.
func (r *round) recordController(l *observation, named int32) {
	if elected := r.cluster.Controller(); elected.Status == model.ControllerActive && named >= 0 && named != elected.ID {
		l.otherController = &named
	}
}

// confirmController flags the brokers that reported the wrong controller both initially and when
// rechecked. It does nothing if the controller has changed or was elected too recently to have
// notified them.
func (r *round) confirmController(now *state.Cluster) {
	before, _ := r.cluster.Znode(model.ControllerPath)
	after, exists := now.Znode(model.ControllerPath)
	grace := takeoverGrace + time.Duration(r.view.PartitionCount())*takeoverPerPartition
	if !exists || after.Stat.Czxid != before.Stat.Czxid || time.Since(time.UnixMilli(before.Stat.Ctime)) < grace {
		return
	}
	for _, b := range r.brokers {
		if b.Contact == state.Answered && b.first.otherController != nil {
			b.OtherController = b.current.otherController
		}
	}
}
