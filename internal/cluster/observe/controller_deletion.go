package observe

import (
	"time"

	"kstate/model/znode"
	"kstate/zkwatch"
)

// A delayedChange is a deletion of /controller that has not been applied yet. A new KRaft controller
// replaces that znode in one transaction, but kstate sees the deletion first. Applying the deletion
// alone would make all KRaft-mode brokers appear dead.
// Kafka: KafkaZkClient.tryRegisterKRaftControllerAsActiveController.
type delayedChange struct {
	change zkwatch.Change
	since  time.Time
}

// mustDelay reports whether c deletes a KRaft controller's /controller while the znodes are up to
// date. It returns false while a deletion is already delayed, so that this one can be applied when
// its time is up.
func (o *Observer) mustDelay(c *zkwatch.Change) bool {
	deletesController := c.Path == znode.ControllerPath && c.Deleted
	return deletesController && o.conn.isCurrent() && o.cluster.View().KRaft && o.delayedControllerDeletion == nil
}

// applyOverdueControllerDeletion applies the delayed deletion of /controller, if there is one and
// no new KRaft controller has replaced the znode in time.
func (o *Observer) applyOverdueControllerDeletion(now time.Time) {
	delayed := o.delayedControllerDeletion
	if delayed != nil && now.Sub(delayed.since) > dualWriteTimeout {
		o.apply([]zkwatch.Change{delayed.change})
	}
}
