package state

import (
	"slices"
	"testing"

	"kstate/model"
)

func TestKstatesOwnControllerIsNoBroker(t *testing.T) {
	registration := func(id int32) model.Znode {
		b := &model.Broker{Endpoints: []model.Endpoint{{Listener: "PLAINTEXT", Protocol: "PLAINTEXT", Host: "a", Port: id}}}
		return model.Znode{Path: model.BrokerIDPath(id), Data: model.EncodeBroker(b, 4, -1, 0), Stat: model.Stat{EphemeralOwner: 1}}
	}
	role := model.Znode{Path: model.ControllerPath, Data: model.EncodeOutsider(1000, 1), Stat: model.Stat{EphemeralOwner: 1}}
	for _, order := range [][]model.Znode{{role, registration(1), registration(1000)}, {registration(1000), registration(1), role}} {
		s := NewCluster(DefaultConfig())
		for _, z := range order {
			s.Apply(z)
		}
		if live := s.View().Live(); !slices.Equal(live, []int32{1}) || s.Controller().Status != model.ControllerActive {
			t.Errorf("brokers %v, controller %+v", live, s.Controller())
		}
	}
}
