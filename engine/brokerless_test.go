package engine_test

import (
	"fmt"
	"testing"
	"time"

	"kstate/engine"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

// A brokerless controller isn't a broker, but it lists itself among the live brokers, under engineID, so
// that they can find it. These tests cover how it takes the role and learns the brokers' protocol.
// They use a cluster (see cluster_test.go), in which run lets the controller react to a change.

// withUnknownProtocol makes the controller ask the brokers for their inter-broker protocol. The tests supply
// the answer as model.ProtocolLearned.
func withUnknownProtocol(cfg *engine.Config) { cfg.IBP = model.NoIBP }

// withRegistration lets the controller create /brokers/ids/<engineID> if the brokers are old enough
// to need it.
func withRegistration(cfg *engine.Config) { cfg.RegisterForOldBrokers = true }

const protocolQuery = "ask brokers [1,2] what they speak"

// A brokerless controller that starts before the brokers asks the first ones for their protocol.
func TestBrokerlessLearnsProtocolFromBrokers(t *testing.T) {
	c := newClusterWithoutController(t)
	c.startBrokerless(withUnknownProtocol, withRegistration)
	c.wantActive()
	c.wantNoZnode(znode.FeaturePath) // whether it is needed depends on the protocol

	// Until the brokers have answered, they get no requests.
	c.startBroker(1)
	c.startBroker(2)
	c.putTopic("t", []int32{1, 2})
	c.run()
	queries := c.stepsStartingWith("ask brokers")
	if len(queries) == 0 || queries[len(queries)-1] != protocolQuery {
		t.Errorf("got the queries %q, want the last one to be %q", queries, protocolQuery)
	}
	c.wantRequestsSent(0)

	// They speak the protocol of Kafka 2.4.
	c.world.Push(&model.ProtocolLearned{IBP: model.IBP_2_4_IV1})
	c.run()
	c.wantOnlinePartitions(1)
	for _, sent := range c.world.Sent {
		if request, ok := sent.Request.(*model.LeaderAndIsrRequest); ok {
			wantEqual(t, "version of LeaderAndIsr", request.Version, 4)
		}
	}
}

// newClusterOfOldBrokers returns a cluster whose controller has learned that brokers 1 and 2 speak the
// protocol of Kafka 2.4.
func newClusterOfOldBrokers(t *testing.T) *cluster {
	c := newClusterWithoutController(t)
	c.startBrokerless(withUnknownProtocol, withRegistration)
	c.startBroker(1)
	c.startBroker(2)
	c.run()
	c.world.Push(&model.ProtocolLearned{IBP: model.IBP_2_4_IV1})
	c.run()
	return c
}

func TestBrokerlessKeepsFirstProtocol(t *testing.T) {
	c := newClusterOfOldBrokers(t)

	c.world.Push(&model.ProtocolLearned{IBP: model.IBP_3_9_IV0})
	c.run()

	wantEqual(t, "protocol", c.engine.Config().IBP, model.IBP_2_4_IV1)

	// So in a new session, it still registers for the old brokers.
	c.expireControllerSession()
	c.run()
	c.renewControllerSession()
	c.run()

	_, owner := c.brokerlessRegistration()
	wantEqual(t, "owner of the new registration", owner, c.world.Session)
}

// Old brokers look for the controller in /brokers/ids. It doesn't count its own znode there as a broker.
func TestBrokerlessRegistersForOldBrokersInEachSession(t *testing.T) {
	c := newClusterOfOldBrokers(t)

	registration, owner := c.brokerlessRegistration()
	wantEqual(t, "owner of the registration", owner, c.world.Session)
	wantEqual(t, "registration version", registration.Version, 4)
	wantEqual(t, "registered port", registration.Endpoints[0].Port, brokerlessPort)
	wantEqual(t, "live brokers", c.engine.View().LiveOrShuttingDown(), []int32{1, 2})

	c.expireControllerSession()
	c.run()
	c.renewControllerSession()
	c.run()

	_, owner = c.brokerlessRegistration()
	wantEqual(t, "owner of the new registration", owner, c.world.Session)
	c.wantActive()
}

// If there are brokers already, the controller waits for their protocol before it tries to get elected.
// Otherwise it would act as if they were down, and take their partitions offline.
func TestBrokerlessDoesNotTakeOverWithoutProtocol(t *testing.T) {
	c := newClusterWithoutController(t, 1, 2)

	c.startBrokerless(withUnknownProtocol)

	c.wantInactive()
	wantEqual(t, "queries", c.stepsStartingWith("ask brokers"), []string{protocolQuery})

	c.world.Push(&model.ProtocolLearned{IBP: model.IBP_2_8_IV1})
	c.run()

	c.wantActive()
	wantEqual(t, "the new controller sent requests", len(c.world.Sent) > 0, true)
}

func TestBrokerlessResignsIfBrokerTakesItsID(t *testing.T) {
	c := newBrokerlessCluster(t, 1)

	c.startBroker(engineID)
	c.run()

	c.wantInactive()
	c.wantNoZnode(znode.ControllerPath)
	wantContains(t, "Disqualified()", fmt.Sprint(c.engine.Disqualified()), "a broker with id 1000 has registered")
}

// A brokerless controller replaces a running one only with Config.TakeOver, and never a KRaft controller.
func TestBrokerlessTakeOver(t *testing.T) {
	withTakeOver := func(cfg *engine.Config) { cfg.TakeOver = true }

	t.Run("waits by default", func(t *testing.T) {
		c := newClusterInEpoch7(t, engine.ControllerZnode(1))

		c.startBrokerless()

		c.wantInactive()
		wantEqual(t, "active controller", c.engine.ActiveController(), 1)
	})

	t.Run("replaces a broker", func(t *testing.T) {
		c := newClusterInEpoch7(t, engine.ControllerZnode(1))

		c.startBrokerless(withTakeOver)

		c.wantActive()
		c.wantEpoch(8)
		data, stat, _ := c.store.Get(znode.ControllerPath)
		id, _, err := znode.DecodeController(znode.ControllerPath, data)
		wantEqual(t, "error from decoding /controller", err, nil)
		wantEqual(t, "ID in /controller", id, engineID)
		wantEqual(t, "owner of /controller", stat.EphemeralOwner, c.world.Session)
	})

	t.Run("leaves a KRaft controller", func(t *testing.T) {
		const version, nodeID, timestamp, kraftEpoch = 2, 3000, 1, 5
		c := newClusterInEpoch7(t, znode.EncodeController(version, nodeID, timestamp, kraftEpoch))

		c.startBrokerless(withTakeOver)

		c.wantInactive()
	})
}

// newClusterInEpoch7 returns a cluster with broker 1, in which another session holds /controller.
func newClusterInEpoch7(t *testing.T, controllerZnode []byte) *cluster {
	c := newClusterWithoutController(t, 1)
	c.putZnode(znode.ControllerEpochPath, []byte("7"))
	session, _ := c.store.CreateSession(time.Hour)
	c.store.Apply(session, server.Create(znode.ControllerPath, controllerZnode, server.Ephemeral))
	return c
}
