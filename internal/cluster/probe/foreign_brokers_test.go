package probe

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/cluster/state"
	"kstate/model"
)

func TestOnlyAMissingBrokerIsAForeigner(t *testing.T) {
	s := state.NewCluster(state.Config{})
	s.Apply(model.Znode{Path: model.BrokerIDPath(1), Data: []byte(`{"version":1,"jmx_port":-1,"host":"a","port":1}`)})
	s.Apply(model.Znode{Path: model.TopicPath("t"), Data: []byte(`{"version":1,"partitions":{"0":[1,2]}}`)})
	r := &round{cluster: s, view: s.View()}
	other := &kmsg.MetadataResponse{ClusterID: new("other"), Brokers: []kmsg.MetadataResponseBroker{{NodeID: 2}, {NodeID: 7}}}
	if found := r.foreignBrokersIn(other); len(found) != 1 || found[0].Broker != 2 {
		t.Errorf("found %v", found)
	}
	other.Brokers[1].NodeID = 1
	if found := r.foreignBrokersIn(other); found != nil {
		t.Errorf("found %v in a cluster with the same ids", found)
	}
}
