package panes

import (
	"strings"
	"testing"
	"time"

	"kstate/model"
)

// DrawEnsemble puts the table of ZooKeeper servers at the bottom, and returns the area above it.
func TestEnsemble(t *testing.T) {
	ensemble := &model.Ensemble{Servers: []model.EnsembleServer{
		{
			Address:    "zk1:2181",
			State:      model.ServerServing,
			Role:       "leader",
			Latency:    time.Millisecond / 2,
			MaxLatency: time.Second,
		},
		{Address: "zk2:2181", State: model.ServerServing},
		{Address: "zk3:2181", State: model.ServerNotServing},
	}}

	got := render(60, 10, func(a area) {
		rest := DrawEnsemble(a, ensemble)
		rest.Put(0, rest.H-1, plain, "(the last row of the rest)")
	})

	checkScreen(t, strings.TrimLeft(got, "\n"), `
(the last row of the rest)
─ ZooKeeper ─ 2 of 3 known to be serving ───────────────────
 SERVER    ROLE                       LATENCY AVG / MAX
 zk1:2181  leader                     0.5 / 1000 ms
 zk2:2181  is serving                 -
 zk3:2181  is not serving requests    -`)
}
