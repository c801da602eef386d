package rules

import (
	"slices"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// A closed tunnel refuses connections, too.
func TestServersAreOutOnlyIfOneIsReached(t *testing.T) {
	for other, blamed := range map[model.ServerState]bool{model.ServerRefusing: false, model.ServerServing: true} {
		f := &model.Frame{Mode: model.ObserveMode, View: &model.View{}}
		f.Connection.Ensemble = &model.Ensemble{Servers: []model.EnsembleServer{{Address: "a:1", State: model.ServerRefusing}, {Address: "b:1", State: other}}}
		found := OfCluster(state.NewCluster(state.DefaultConfig())).OfFrame(f)
		if slices.ContainsFunc(found, func(x model.Finding) bool { return KindOf(&x) == ZooKeeperServerOut }) != blamed {
			t.Errorf("if the other server %s: %+v", other, found)
		}
	}
}
