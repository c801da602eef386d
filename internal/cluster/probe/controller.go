package probe

import (
	"time"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/znode"
)

// A new controller reads all partition states before it announces itself to the brokers. It is
// allowed a fixed time for that, plus some time for each partition.
const (
	takeoverGrace        = 5 * time.Second
	takeoverPerPartition = time.Millisecond
)

// recordController records the controller ID from a broker's metadata if it differs from the one in
// ZooKeeper. It ignores metadata that has no controller ID. A broker that sends such metadata
// either has just started or lacks all partition metadata as well.
func (r *round) recordController(o *observation, reportedID int32) {
	elected := r.cluster.Controller()
	if elected.Status == model.ControllerActive && reportedID >= 0 && reportedID != elected.ID {
		o.otherController = &reportedID
	}
}

// confirmController flags the brokers that reported the wrong controller both initially and when
// rechecked. It does nothing if the controller has changed or was elected too recently to have
// notified them. fresh holds the znodes as they were reread after the recheck.
func (r *round) confirmController(fresh *state.Cluster) {
	before, _ := r.cluster.Znode(znode.ControllerPath)
	after, exists := fresh.Znode(znode.ControllerPath)
	if !exists || after.Stat.Czxid != before.Stat.Czxid {
		return
	}

	electedAt := time.UnixMilli(before.Stat.Ctime)
	grace := takeoverGrace + time.Duration(r.view.PartitionCount())*takeoverPerPartition
	if time.Since(electedAt) < grace {
		return
	}

	for _, b := range r.brokers {
		if b.Contact == state.Answered && b.first.otherController != nil {
			b.OtherController = b.current.otherController
		}
	}
}
