package state

import (
	"testing"

	"kstate/model"
	"kstate/model/znode"
)

// When kstate is the controller, its ID may also have a registration. That must not count as a live
// broker, whichever of the two znodes arrives first.
func TestKstateAsControllerIsNotLiveBroker(t *testing.T) {
	const kstateID = 1000
	ephemeral := model.Stat{EphemeralOwner: 1}
	registration := func(id int32) model.Znode {
		const version, noJMXPort, timestamp = 4, -1, 0
		endpoint := model.Endpoint{Listener: "PLAINTEXT", Protocol: "PLAINTEXT", Host: "a", Port: id}
		data := znode.EncodeBroker(&model.Broker{Endpoints: []model.Endpoint{endpoint}}, version, noJMXPort, timestamp)
		return model.Znode{Path: znode.BrokerIDPath(id), Data: data, Stat: ephemeral}
	}
	controller := model.Znode{Path: znode.ControllerPath, Data: znode.EncodeBrokerless(kstateID, 1), Stat: ephemeral}

	orders := map[string][]model.Znode{
		"controller first": {controller, registration(1), registration(kstateID)},
		"controller last":  {registration(kstateID), registration(1), controller},
	}
	for name, znodes := range orders {
		t.Run(name, func(t *testing.T) {
			s := NewCluster(DefaultConfig())
			for _, z := range znodes {
				s.Apply(z)
			}

			checkEqual(t, "live brokers", s.View().Live(), []int32{1})
			checkEqual(t, "controller status", s.Controller().Status, model.ControllerActive)
		})
	}
}
