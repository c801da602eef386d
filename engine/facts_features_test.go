package engine_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"kstate/engine"
	"kstate/internal/zk/server"
	"kstate/model"
)

// These tests pin down how Kafka's controller handles versioned features, in situations that no case in
// testdata covers. Where Kafka has a bug, the engine has it too. They run on a simulation (see
// simulation_test.go): newSimulation takes a change to the config and the brokers' IDs. orders0 is orders-0.

// If a broker does not support a finalized feature, the controller opens a channel
// to it, but never counts it as live. So the broker is new again at each change, and its
// channel stays open when it is gone.
func TestIncompatibleBrokerAlwaysLooksNew(t *testing.T) {
	s := newEmptySimulation(t, func(cfg *engine.Config) { cfg.Features = map[string]model.VersionRange{"f": {Min: 1, Max: 3}} })
	s.createRootZnodes()
	finalized := model.FinalizedFeatures{Version: 2, Status: model.FeaturesEnabled, Features: map[string]int16{"f": 2}}
	s.putZnode(model.FeaturePath, model.EncodeFeatures(finalized))
	s.startController()
	for range 2 {
		s.forgetSteps()

		s.bounceBroker(1) // it has no features
		s.run()

		wantEqual(t, "broker 1 in memory", s.engine.View().Broker(1), nil)
		s.wantSteps("newly added brokers: [1]")
	}
	s.killBroker(1)
	s.run()

	wantEqual(t, "the channel to broker 1 is open", s.world.Links[1], true)
}

// Invalid updates are refused, and valid ones are written together.
func TestFeatureUpdates(t *testing.T) {
	s := newEmptySimulation(t, func(c *engine.Config) {
		c.Features = map[string]model.VersionRange{"f": {Min: 1, Max: 5}, "g": {Min: 1, Max: 5}}
	})
	s.createRootZnodes()
	finalized := model.FinalizedFeatures{Version: 2, Status: model.FeaturesEnabled, Features: map[string]int16{"f": 2}}
	s.putZnode(model.FeaturePath, model.EncodeFeatures(finalized))
	session, _ := s.store.CreateSession(time.Hour)
	registration := brokerRegistration(1, localEndpoint(1), "", map[string]model.VersionRange{"f": {Min: 1, Max: 3}})
	s.store.Apply(session, server.Create(model.BrokerIDPath(1), registration, server.Ephemeral))
	s.startController()

	// Feature f is at level 2. Send these invalid updates in one request, followed by a valid one.
	refused := []model.FeatureUpdate{
		{Feature: "", MaxLevel: 1, Type: model.Upgrade},
		{Feature: "f", MaxLevel: 3, Type: model.UpgradeUnknown},
		{Feature: "g", MaxLevel: 0, Type: model.SafeDowngrade}, // not finalized
		{Feature: "f", MaxLevel: 0, Type: model.Upgrade},
		{Feature: "f", MaxLevel: 2, Type: model.Upgrade},         // the same
		{Feature: "f", MaxLevel: 1, Type: model.Upgrade},         // lower
		{Feature: "f", MaxLevel: 3, Type: model.SafeDowngrade},   // higher
		{Feature: "h", MaxLevel: 1, Type: model.Upgrade},         // the controller does not support it
		{Feature: "f", MaxLevel: 9, Type: model.Upgrade},         // out of range
		{Feature: "f", MaxLevel: 4, Type: model.Upgrade},         // broker 1 does not support the level
		{Feature: "g", MaxLevel: 1, Type: model.Upgrade},         // broker 1 does not support it
		{Feature: "f", MaxLevel: 1, Type: model.UnsafeDowngrade}, // not safe
		{Feature: "f", MaxLevel: 3, Type: model.UnsafeDowngrade}, // higher
		{Feature: "f", MaxLevel: 0, Type: model.UpgradeUnknown},  // no deletion
	}

	valid := model.FeatureUpdate{Feature: "f", MaxLevel: 3, Type: model.Upgrade}
	id := s.send(&model.UpdateFeatures{Updates: append(slices.Clone(refused), valid)})
	s.run()
	response := s.responses[id].(*model.UpdateFeaturesResponse)
	for i, update := range refused {
		wantEqual(t, fmt.Sprintf("error for %+v", update), response.Features[i].Error, model.ErrInvalidRequest)
		wantEqual(t, fmt.Sprintf("%+v has a message", update), response.Features[i].Message != "", true)

		if update.MaxLevel < 1 && update.Type == model.Upgrade {
			wantContains(t, "message", response.Features[i].Message, "less than 1 without a downgrade")
		}
	}
	wantEqual(t, "error for the valid update", response.Features[len(refused)].Error, model.ErrNone)

	level := func() int16 {
		data, _, _ := s.readZnode(model.FeaturePath)
		f, err := model.DecodeFeatures(model.FeaturePath, data)
		if err != nil {
			t.Fatal(err)
		}

		return f.Features["f"]
	}
	wantEqual(t, "stored level", level(), 3)

	s.setFault(&callFault{purpose: "write_feature", act: failWith(model.CodeNoAuth)})
	id = s.send(&model.UpdateFeatures{Updates: []model.FeatureUpdate{{Feature: "f", MaxLevel: 0, Type: model.SafeDowngrade}}})
	s.run()
	response = s.responses[id].(*model.UpdateFeaturesResponse)
	wantEqual(t, "error if the write fails", response.Features[0].Error, model.ErrFeatureUpdateFailed)
	wantEqual(t, "stored level after the failed write", level(), 3)
}
