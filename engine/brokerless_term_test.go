package engine_test

import (
	"testing"

	"kstate/engine"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

// A brokerless controller isn't a broker, but it lists itself among the live brokers, under engineID, so
// that they can find it. These tests cover its registration for old brokers, and how its term as controller
// ends. They use a cluster (see cluster_test.go), in which run lets the controller react to a change.

// forOldBrokers makes the controller create /brokers/ids/<engineID>, where old brokers look for it.
func forOldBrokers(cfg *engine.Config) {
	cfg.IBP = model.IBP_2_8_IV1
	cfg.RegisterForOldBrokers = true
}

func (c *cluster) registerBrokerInRack(id int32, rack string) {
	broker := model.Broker{ID: id, Endpoints: []model.Endpoint{localEndpoint(id)}, Rack: rack}
	c.putZnode(znode.BrokerIDPath(id), engine.BrokerZnode(broker))
}

// brokerlessRegistration returns the content of the controller's broker znode, and the session that owns it.
func (c *cluster) brokerlessRegistration() (znode.BrokerRegistration, int64) {
	c.t.Helper()
	path := znode.BrokerIDPath(engineID)
	data, stat, code := c.store.Get(path)
	registration, err := znode.DecodeBroker(path, data)
	if code != server.OK || err != nil {
		c.t.Fatalf("reading %s: code %v, error %v", path, code, err)
	}
	return registration, stat.EphemeralOwner
}

// oldControllerZnode returns the data that a broker from before KRaft writes to /controller.
func oldControllerZnode(broker int32) []byte {
	const version, timestamp, noKRaftEpoch = 1, 1, -1
	return znode.EncodeController(version, broker, timestamp, noKRaftEpoch)
}

// electBroker1 writes the znodes that broker 1 writes when it becomes the controller in epoch 2.
func (c *cluster) electBroker1() {
	c.deleteZnode(znode.ControllerPath)
	c.putZnode(znode.ControllerPath, oldControllerZnode(1))
	c.setZnode(znode.ControllerEpochPath, []byte("2"))
}

func (c *cluster) stopController() { c.world.Push(&model.Stopping{}) }

// The controller's registration takes the brokers' rack, whatever is configured, and whichever of
// them starts first.
func TestBrokerlessRegistersInBrokersRack(t *testing.T) {
	tests := []struct{ name, configuredRack, brokerRack string }{
		{name: "no rack configured", configuredRack: "", brokerRack: "a"},
		{name: "same rack", configuredRack: "a", brokerRack: "a"},
		{name: "another rack", configuredRack: "z", brokerRack: "a"},
		{name: "broker without a rack", configuredRack: "z", brokerRack: ""},
	}
	for _, tt := range tests {
		withRack := func(cfg *engine.Config) { cfg.Self.Rack = tt.configuredRack }

		t.Run(tt.name+", broker starts first", func(t *testing.T) {
			c := newClusterWithoutController(t)
			c.registerBrokerInRack(1, tt.brokerRack)

			c.startBrokerless(forOldBrokers, withRack)

			registration, _ := c.brokerlessRegistration()
			wantEqual(t, "rack", registration.Rack, tt.brokerRack)
		})
		t.Run(tt.name+", controller starts first", func(t *testing.T) {
			c := newClusterWithoutController(t)
			c.startBrokerless(forOldBrokers, withRack)

			c.registerBrokerInRack(1, tt.brokerRack)
			c.run()

			registration, _ := c.brokerlessRegistration()
			wantEqual(t, "rack", registration.Rack, tt.brokerRack)
		})
	}
}

func TestBrokerlessRegistrationEndsWithItsTerm(t *testing.T) {
	tests := []struct {
		name    string
		endTerm func(*cluster)
	}{
		{"a broker is elected", (*cluster).electBroker1},
		{"the controller stops", (*cluster).stopController},
		{"a broker is elected between two sessions", func(c *cluster) {
			c.expireControllerSession()
			c.run()
			c.electBroker1()
			c.renewControllerSession()
		}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			c := newClusterWithoutController(t, 1)
			c.startBrokerless(forOldBrokers)

			tt.endTerm(c)
			c.run()

			c.wantNoZnode(znode.BrokerIDPath(engineID))
		})
	}
}

// When it stops, a brokerless controller removes itself from the assignments that it hasn't handled yet.
func TestBrokerlessRepairsAssignmentsOnlyWhileController(t *testing.T) {
	t.Run("still the controller", func(t *testing.T) {
		c := newClusterWithUnhandledChanges(t)

		c.stopController()
		c.run()

		// Broker 4 is the only live broker outside the rack of broker 1.
		wantEqual(t, "replicas", replicasOf(c.storedTopic("t")), [][]int32{{4, 1}})
	})

	t.Run("no longer the controller", func(t *testing.T) {
		c := newClusterWithUnhandledChanges(t)
		c.electBroker1()

		c.stopController()
		c.run()

		wantEqual(t, "replicas", replicasOf(c.storedTopic("t")), [][]int32{{engineID, 1}})
	})
}

// newClusterWithUnhandledChanges returns a cluster whose controller hasn't yet noticed that topic t has a
// replica on it, and that broker 3 is gone.
func newClusterWithUnhandledChanges(t *testing.T) *cluster {
	c := newClusterWithoutController(t)
	c.registerBrokerInRack(1, "a")
	c.registerBrokerInRack(2, "a")
	c.registerBrokerInRack(3, "b")
	c.registerBrokerInRack(4, "b")
	c.startBrokerless()

	// An unreadable topic must not prevent the repair of the others.
	c.putZnode(znode.TopicPath("broken"), []byte(`{"partitions":7}`))
	c.putTopic("t", []int32{engineID, 1})
	c.deleteZnode(znode.BrokerIDPath(3))
	return c
}

// A partition that has had a leader, here t-0, can only be moved by a proper reassignment.
func TestBrokerlessDoesNotRewritePartitionWithLeader(t *testing.T) {
	c := newClusterWithoutController(t, 1, 2)
	c.putTopic("t", []int32{1, engineID}, []int32{1, engineID})
	const ledByBroker1 = `{"controller_epoch":0,"leader":1,"version":1,"leader_epoch":0,"isr":[1]}`
	c.putZnode(znode.TopicPartitionStatePath(model.TP("t", 0)), []byte(ledByBroker1))

	c.startBrokerless()
	c.stopController()
	c.run()

	wantEqual(t, "replicas", replicasOf(c.storedTopic("t")), [][]int32{{1, engineID}, {1, 2}})
}
