package admin

import (
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
)

func TestAPlanNeedsItsTopicsToHoldStill(t *testing.T) {
	for _, c := range []struct {
		changing string
		topics   []string
		takeover bool
		refused  bool
	}{
		{model.TopicPartitionPath(model.TP("t", 0)), []string{"t"}, false, true},
		{model.TopicPath("t"), nil, false, true},
		{model.BrokerIDsPath, []string{"t"}, false, true},
		{model.TopicPath("u"), []string{"t"}, false, false},
		{model.BrokerIDsPath, nil, true, false},
	} {
		snap := state.NewSnapshot("")
		snap.Changing = state.Changing{c.changing}
		p := &Plan{takeover: c.takeover}
		p.Topics = c.topics
		if err := heldStill(p, state.ClusterOf(snap)); (err != nil) != c.refused {
			t.Errorf("%+v: %v", c, err)
		}
	}
}
