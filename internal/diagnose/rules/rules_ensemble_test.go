package rules

import (
	"slices"
	"strings"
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

func TestLostQuorumIsOneErrorThatStartsTheDeadServers(t *testing.T) {
	f := &model.Frame{Mode: model.ObserveMode, View: &model.View{}}
	f.Connection.Ensemble = &model.Ensemble{Servers: []model.EnsembleServer{
		{Address: "a:1", State: model.ServerNotServing},
		{Address: "b:1", State: model.ServerRefusing},
		{Address: "c:1", State: model.ServerRefusing},
	}}

	found := OfCluster(state.NewCluster(state.DefaultConfig())).OfFrame(f)
	found = slices.DeleteFunc(found, func(x model.Finding) bool { return !x.Is(ZooKeeperServerOut) })

	if len(found) != 1 || found[0].Severity != model.SeverityError || found[0].Headline != "ZooKeeper has no quorum" {
		t.Fatalf("got %+v, want one error about the quorum", found)
	}
	if got, want := found[0].Try[0].Do, "start ZooKeeper at b:1 and c:1,"; !strings.HasPrefix(got, want) {
		t.Errorf("the fix is %q, want it to begin with %q", got, want)
	}
}
