package ui

import (
	"testing"
	"time"

	"kstate/model"
	"kstate/model/frame"
)

func TestZooKeeperEnsembleIsShown(t *testing.T) {
	follower := model.EnsembleServer{
		Address:    "zk1:2181",
		State:      model.ServerServing,
		Role:       "follower",
		Latency:    time.Millisecond / 2,
		MaxLatency: time.Second,
	}
	notServing := model.EnsembleServer{Address: "zk2:2181", State: model.ServerNotServing}

	t.Run("servers are listed with the brokers", func(t *testing.T) {
		f := labFrame()
		f.Connection.Ensemble = &model.Ensemble{Servers: []model.EnsembleServer{follower, notServing}}

		s := newScreen(f, 80, 24).openPage("Brokers")

		checkContains(t, "the Brokers view", s.text(),
			"zk1:2181", "follower", "0.5 / 1000 ms", "is not serving requests")
	})

	t.Run("a lost quorum explains the lost connection", func(t *testing.T) {
		f := labFrame()
		f.Connection = frame.Connection{Ensemble: &model.Ensemble{Servers: []model.EnsembleServer{notServing}}}

		s := newScreen(f, 80, 24)

		checkContains(t, "the Home view", s.text(), "ZooKeeper has no quorum")
	})
}
