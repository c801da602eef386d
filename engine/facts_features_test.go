package engine_test

import (
	"fmt"
	"testing"

	"kstate/engine"
	"kstate/model"
	"kstate/model/znode"
)

// These tests pin down how Kafka's controller handles versioned features, bugs included, in situations
// that no case in testdata covers. They run on a simulation (see simulation_test.go), an in-memory cluster.
// An action such as killBroker takes effect when run lets the controller react.

// newFeatureSimulation returns a cluster without brokers, in which feature f is finalized at level 2. Its
// controller, which has yet to start, supports the levels 1 to 5 of the features f and g.
func newFeatureSimulation(t *testing.T) *simulation {
	s := newEmptySimulation(t, func(cfg *engine.Config) {
		cfg.Features = map[string]model.VersionRange{"f": {Min: 1, Max: 5}, "g": {Min: 1, Max: 5}}
	})
	s.createRootZnodes()
	finalized := znode.FinalizedFeatures{Version: 2, Status: znode.FeaturesEnabled, Features: map[string]int16{"f": 2}}
	s.putZnode(znode.FeaturePath, znode.EncodeFeatures(finalized))
	return s
}

// updateFeatures sends the updates in one request, runs the controller, and returns its response.
func (s *simulation) updateFeatures(updates ...model.FeatureUpdate) *model.UpdateFeaturesResponse {
	id := s.send(&model.UpdateFeatures{Updates: updates})
	s.run()
	return s.responses[id].(*model.UpdateFeaturesResponse)
}

// storedLevel returns a feature's finalized level in ZooKeeper.
func (s *simulation) storedLevel(feature string) int16 {
	data, _, _ := s.readZnode(znode.FeaturePath)
	finalized, err := znode.DecodeFeatures(znode.FeaturePath, data)
	if err != nil {
		s.t.Fatalf("decoding %s: %v", znode.FeaturePath, err)
	}
	return finalized.Features[feature]
}

// If a broker does not support a finalized feature, the controller opens a channel to it, but never counts
// it as live. So the broker is new again at each restart, and its channel stays open when it is gone.
func TestIncompatibleBrokerAlwaysLooksNew(t *testing.T) {
	s := newFeatureSimulation(t)
	s.startController()

	for range 2 {
		s.forgetSteps()
		s.bounceBroker(1) // it supports no features
		s.run()

		wantEqual(t, "broker 1 in memory", s.engine.View().Broker(1), nil)
		s.wantSteps("newly added brokers: [1]")
	}

	s.killBroker(1)
	s.run()

	wantEqual(t, "the channel to broker 1 is open", s.world.Links[1], true)
}

// The invalid updates of a request are rejected one by one, and don't keep a valid one from being written.
func TestFeatureUpdates(t *testing.T) {
	s := newFeatureSimulation(t)
	s.startBrokerAs(model.Broker{
		ID:        1,
		Endpoints: []model.Endpoint{localEndpoint(1)},
		Features:  map[string]model.VersionRange{"f": {Min: 1, Max: 3}},
	})
	s.startController()

	// Feature f is at level 2. Level 0 deletes a feature.
	invalid := []struct {
		feature     string
		level       int16
		kind        model.FeatureUpgradeType
		wantMessage string
	}{
		// The update is malformed.
		{"", 1, model.Upgrade, "feature name can not be empty"},
		{"f", 3, model.UpgradeUnknown, "unknown upgrade type"},
		{"f", 0, model.UpgradeUnknown, "unknown upgrade type"},

		// The deletion is impossible.
		{"g", 0, model.SafeDowngrade, "can not delete non-existing finalized feature g"},
		{"f", 0, model.Upgrade, "less than 1 without a downgrade"},

		// The kind of update doesn't match the direction.
		{"f", 2, model.Upgrade, "to the same level 2"},
		{"f", 1, model.Upgrade, "from 2 to 1 without a safe downgrade"},
		{"f", 1, model.UnsafeDowngrade, "from 2 to 1 without a safe downgrade"},
		{"f", 3, model.SafeDowngrade, "from 2 to 3 as a downgrade"},
		{"f", 3, model.UnsafeDowngrade, "from 2 to 3 as a downgrade"},

		// The level isn't supported.
		{"h", 1, model.Upgrade, "the controller does not support feature h"},
		{"f", 9, model.Upgrade, "outside the supported range 1 to 5"},
		{"f", 4, model.Upgrade, "broker 1 does not support level 4 of feature f"},
		{"g", 1, model.Upgrade, "broker 1 does not support level 1 of feature g"},
	}
	var updates []model.FeatureUpdate
	for _, tt := range invalid {
		updates = append(updates, model.FeatureUpdate{Feature: tt.feature, MaxLevel: tt.level, Type: tt.kind})
	}
	valid := model.FeatureUpdate{Feature: "f", MaxLevel: 3, Type: model.Upgrade}

	results := s.updateFeatures(append(updates, valid)...).Features

	for i, tt := range invalid {
		wantEqual(t, fmt.Sprintf("error for %+v", updates[i]), results[i].Error, model.ErrInvalidRequest)
		wantContains(t, fmt.Sprintf("message for %+v", updates[i]), results[i].Message, tt.wantMessage)
	}
	wantEqual(t, "error for the valid update", results[len(invalid)].Error, model.ErrNone)
	wantEqual(t, "stored level", s.storedLevel("f"), 3)
}

func TestFeatureUpdateReportsFailedWrite(t *testing.T) {
	s := newFeatureSimulation(t)
	s.startController()
	s.failNextCall("write_feature", model.CodeNoAuth)

	response := s.updateFeatures(model.FeatureUpdate{Feature: "f", MaxLevel: 0, Type: model.SafeDowngrade})

	wantEqual(t, "error", response.Features[0].Error, model.ErrFeatureUpdateFailed)
	wantEqual(t, "stored level", s.storedLevel("f"), 2)
}
