package state

import (
	"testing"

	"kstate/internal/zk/znodes"
	"kstate/model"
)

func TestUncleanElectionIsNotAnAbandonedDeletion(t *testing.T) {
	state := func(version int32, fields string) *model.Znode {
		data := `{"version":1,` + fields + `}`
		return &model.Znode{Path: model.TopicPartitionStatePath(model.TP("orders", 0)), Data: []byte(data), Stat: model.Stat{Version: version}}
	}
	tree := znodes.New()
	tree.Apply(&model.Znode{Path: model.TopicPath("orders"), Data: []byte(`{"version":1,"partitions":{"0":[1,2,3]}}`)})
	tree.Apply(state(3, `"leader":-1,"leader_epoch":3,"isr":[3],"controller_epoch":1`))
	cluster := ClusterOf(SnapshotOf(tree, nil))
	for _, c := range []struct {
		name, fields string
		unclean      bool
	}{
		{"an election by a new controller", `"isr":[1],"controller_epoch":2`, true},
		{"an ISR that is replaced by hand", `"isr":[1,2],"controller_epoch":1`, true},
		{"a restored ISR", `"isr":[1,2,3],"controller_epoch":2`, false},
		{"a restored ISR without a broker that has died", `"isr":[1,2],"controller_epoch":2`, false},
	} {
		if _, proven := cluster.UncleanElection(state(4, `"leader":1,"leader_epoch":4,`+c.fields)); proven != c.unclean {
			t.Errorf("%s counts as an unclean election: %t", c.name, proven)
		}
	}
}
