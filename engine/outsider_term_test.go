package engine_test

import (
	"reflect"
	"testing"

	"kstate/engine"
	"kstate/internal/zk/server"
	"kstate/model"
)

// An outsider is a controller that isn't a broker. It lists itself among the live brokers, under engineID, so
// that they can find it. These tests cover its registration for old brokers, and how its term ends.
// newOutsider (see cluster_test.go) takes a change to the config, a set-up function and the brokers' IDs.

func forOldBrokers(cfg *engine.Config) {
	cfg.IBP = model.IBP_2_8_IV1
	cfg.RegisterForOldBrokers = true
}

// inRacks registers a broker for each rack, with ids from 1.
func inRacks(racks ...string) func(*cluster) {
	return func(c *cluster) {
		for i, rack := range racks {
			id := int32(i + 1)
			c.putZnode(model.BrokerIDPath(id), brokerRegistration(id, localEndpoint(id), rack, nil))
		}
	}
}

// makeBroker1Controller makes broker 1 the controller.
func (c *cluster) makeBroker1Controller() {
	c.store.Apply(0, server.Delete(model.ControllerPath, server.AnyVersion))
	c.putZnode(model.ControllerPath, model.EncodeController(1, 1, 1, -1))
	c.store.Apply(0, server.Set(model.ControllerEpochPath, []byte("2"), server.AnyVersion))
}

func TestOutsiderRegistersInBrokersRack(t *testing.T) {
	tests := []struct{ configuredRack, brokerRack string }{{"", "a"}, {"a", "a"}, {"z", "a"}, {"z", ""}}
	for _, tt := range tests {
		change := func(cfg *engine.Config) {
			forOldBrokers(cfg)
			cfg.Self.Rack = tt.configuredRack
		}
		brokersFirst := newOutsider(t, change, inRacks(tt.brokerRack))
		brokersLater := newOutsider(t, change, nil)
		inRacks(tt.brokerRack)(brokersLater)
		brokersLater.run()
		for _, c := range []*cluster{brokersFirst, brokersLater} {
			data, _, _ := c.store.Get(model.BrokerIDPath(engineID))
			got, err := model.DecodeBroker(model.BrokerIDPath(engineID), data)
			if err != nil || got.Rack != tt.brokerRack {
				t.Errorf("%+v: got rack %q and error %v, want the rack of the broker", tt, got.Rack, err)
			}
		}
	}
}

func TestOutsiderRegistrationEndsWithItsTerm(t *testing.T) {
	endings := map[string]func(*cluster){
		"deposed": (*cluster).makeBroker1Controller,
		"stopped": func(c *cluster) { c.world.Push(&model.Stopping{}) },
		"expired": func(c *cluster) {
			c.world.Expire()
			c.run()
			c.makeBroker1Controller()
			c.world.Renew()
		},
	}

	for name, end := range endings {
		c := newOutsider(t, forOldBrokers, nil, 1)
		end(c)
		c.run()
		wantEqual(t, name+": the registration exists", c.exists(model.BrokerIDPath(engineID)), false)
	}
}

// When it stops, an outsider removes itself from the assignments that it hasn't handled yet.
func TestOutsiderRepairsAssignmentsOnlyWhileController(t *testing.T) {
	wantIfDeposed := map[bool][][]int32{false: {{4, 1}}, true: {{engineID, 1}}}
	for deposed, want := range wantIfDeposed {
		c := newOutsider(t, nil, inRacks("a", "a", "b", "b"))
		c.putZnode(model.TopicPath("broken"), []byte(`{"partitions":7}`))
		c.putTopic("t", []int32{engineID, 1})
		c.store.Apply(0, server.Delete(model.BrokerIDPath(3), server.AnyVersion))
		if deposed {
			c.makeBroker1Controller()
		}
		c.world.Push(&model.Stopping{})
		c.run()
		if got := replicasOf(c.storedTopic("t")); !reflect.DeepEqual(got, want) {
			t.Errorf("deposed %v: replicas %v, want %v", deposed, got, want)
		}
	}
}

func TestOutsiderDoesNotRewritePartitionWithLeader(t *testing.T) {
	c := newOutsider(t, nil, func(c *cluster) {
		c.putTopic("t", []int32{1, engineID}, []int32{1, engineID})
		c.putZnode(model.TopicPartitionStatePath(model.TP("t", 0)), []byte(`{"controller_epoch":0,"leader":1,"version":1,"leader_epoch":0,"isr":[1]}`))
	}, 1, 2)
	c.world.Push(&model.Stopping{})
	c.run()
	if got, want := replicasOf(c.storedTopic("t")), [][]int32{{1, engineID}, {1, 2}}; !reflect.DeepEqual(got, want) {
		t.Errorf("replicas %v, want %v", got, want)
	}
}
