package audit

import (
	"slices"

	"kstate/internal/cluster/state"
)

// ask gives the cluster the answers of brokers that have nothing to report, and returns that of one.
func (c *cluster) ask(id int32) *state.BrokerAnswer {
	if !c.Brokers.Asked() {
		c.Brokers = state.BrokerAnswers{ControllerEpoch: 1, Brokers: map[int32]*state.BrokerAnswer{}}
		for id := int32(1); id <= 3; id++ {
			log := []state.Log{{Bytes: 1000, End: 10}}
			c.Brokers.Brokers[id] = &state.BrokerAnswer{Epoch: 1, Listener: "PLAINTEXT", Address: "a:1", Contact: state.Answered,
				Dirs: []state.LogDir{{Path: "/data", Total: 1e9, Usable: 5e8}}, Logs: map[string][]state.Log{"t": log, "u": slices.Clone(log)}}
		}
	}
	return c.Brokers.Brokers[id]
}
