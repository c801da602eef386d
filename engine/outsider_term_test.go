package engine_test

import (
	"reflect"
	"testing"

	"kstate/engine"
	"kstate/internal/zk/server"
	"kstate/model"
)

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

func TestAnOutsiderRegistersInARackOfTheBrokers(t *testing.T) {
	for _, row := range []struct{ given, ofBrokers string }{{"", "a"}, {"a", "a"}, {"z", "a"}, {"z", ""}} {
		change := func(cfg *engine.Config) {
			forOldBrokers(cfg)
			cfg.Self.Rack = row.given
		}
		brokersFirst := newOutsider(t, change, inRacks(row.ofBrokers))
		brokersLater := newOutsider(t, change, nil)
		inRacks(row.ofBrokers)(brokersLater)
		brokersLater.run()
		for _, c := range []*cluster{brokersFirst, brokersLater} {
			data, _, _ := c.store.Get(model.BrokerIDPath(1000))
			got, err := model.DecodeBroker(model.BrokerIDPath(1000), data)
			if err != nil || got.Rack != row.ofBrokers {
				t.Errorf("%+v: rack %q, %v", row, got.Rack, err)
			}
		}
	}
}

func TestTheRegistrationOfAnOutsiderEndsWithItsTerm(t *testing.T) {
	for name, end := range map[string]func(*cluster){
		"deposed": (*cluster).makeBroker1Controller,
		"stopped": func(c *cluster) { c.world.Push(&model.Stopping{}) },
		"expired": func(c *cluster) {
			c.world.Expire()
			c.run()
			c.makeBroker1Controller()
			c.world.Renew()
		},
	} {
		c := newOutsider(t, forOldBrokers, nil, 1)
		end(c)
		c.run()
		if _, code := c.store.Exists(model.BrokerIDPath(1000)); code != server.NoNode {
			t.Errorf("%s: the registration: %v", name, code)
		}
	}
}

func TestAnOutsiderRepairsAssignmentsOnlyWithTheRole(t *testing.T) {
	for deposed, want := range map[bool][][]int32{false: {{4, 1}}, true: {{1000, 1}}} {
		c := newOutsider(t, nil, inRacks("a", "a", "b", "b"))
		c.putZnode(model.TopicPath("broken"), []byte(`{"partitions":7}`))
		c.putTopic("t", []int32{1000, 1})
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

func TestAnOutsiderDoesNotRewriteAPartitionThatHasALeader(t *testing.T) {
	c := newOutsider(t, nil, func(c *cluster) {
		c.putTopic("t", []int32{1, 1000}, []int32{1, 1000})
		c.putZnode(model.TopicPartitionStatePath(model.TP("t", 0)), []byte(`{"controller_epoch":0,"leader":1,"version":1,"leader_epoch":0,"isr":[1]}`))
	}, 1, 2)
	c.world.Push(&model.Stopping{})
	c.run()
	if got, want := replicasOf(c.storedTopic("t")), [][]int32{{1, 1000}, {1, 2}}; !reflect.DeepEqual(got, want) {
		t.Errorf("replicas %v, want %v", got, want)
	}
}
