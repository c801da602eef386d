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

// noteController records the controller ID from a broker's metadata if it differs from the one in
// ZooKeeper. Metadata that names no controller is ignored. Such a broker has either just started or
// is also missing all its partition metadata.
func (r *round) noteController(l *observation, named int32) {
	if elected := r.cluster.Controller(); elected.Status == model.ControllerActive && named >= 0 && named != elected.ID {
		l.otherController = &named
	}
}

// confirmController flags the brokers that named the wrong controller in both observations. It does
// nothing if the controller has changed or was elected too recently to have notified them.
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
