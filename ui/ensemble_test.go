package ui

import (
	"testing"
	"time"

	"kstate/model"
)

func TestTheEnsembleIsShownBelowTheBrokers(t *testing.T) {
	f := labFrame()
	lonely := model.EnsembleServer{Address: "zk2:2181", State: model.ServerNotServing}
	f.Connection.Ensemble = &model.Ensemble{Servers: []model.EnsembleServer{
		{Address: "zk1:2181", State: model.ServerServing, Role: "follower", Latency: time.Millisecond / 2, MaxLatency: time.Second}, lonely}}
	checkContains(t, "the brokers", newScreen(f, 80, 24).pressKeys(">Brokers").text(), "zk1:2181", "follower", "0.5 / 1000 ms", "is not serving requests")

	f.Connection = model.Connection{Ensemble: &model.Ensemble{Servers: []model.EnsembleServer{lonely}}}
	checkContains(t, "the status", newScreen(f, 80, 24).text(), "ZooKeeper has no quorum")
}
