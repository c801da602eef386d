package engine_test

import (
	"testing"

	"kstate/internal/zk/server"
	"kstate/model"
)

// More facts, about timers, thresholds and watches.

// If a watched parent znode is deleted and created again, nobody watches it until
// the next failover.
func TestRecreatedParentZnodeIsUnwatchedUntilFailover(t *testing.T) {
	s := newSimulation(t, nil, 1, 2, 3)
	createOrders(s)
	s.apply(server.Delete(model.DeleteTopicsPath, server.AnyVersion))
	s.run()
	s.putZnode(model.DeleteTopicsPath, nil)
	s.markForDeletion("orders")
	s.run()

	wantEqual(t, "orders is queued for deletion", s.engine.View().IsQueued("orders"), false)
	s.wantZnode(model.TopicPath("orders"))

	s.failOver()
	s.wantNoZnode(model.TopicPath("orders"))
}
