package audit

import (
	"fmt"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/testkit/cost"
	"kstate/internal/zk/znodes"
	"kstate/model"
)

// disasters are done to each topic of a grid.
var oldDisasters = map[string]func(t *znodes.Tree, topic string){
	"a broker is down": func(t *znodes.Tree, _ string) { t.Remove(model.BrokerIDPath(7)) },
	"only the controller is up": func(t *znodes.Tree, _ string) {
		for id := int32(2); id < 12; id++ {
			t.Remove(model.BrokerIDPath(id))
		}
	},
	"the states are gone": func(t *znodes.Tree, topic string) {
		for n := range int32(100) {
			t.Remove(model.TopicPartitionStatePath(model.TP(topic, n)))
		}
	},
	"the partitions are gone": func(t *znodes.Tree, topic string) { t.Remove(model.TopicPartitionsPath(topic)) },
	"the epoch was reset":     func(t *znodes.Tree, _ string) { t.Make(model.ControllerEpochPath).Data = []byte("0") },
	"deletions wait": func(t *znodes.Tree, topic string) {
		t.Remove(model.BrokerIDPath(7))
		t.Make(model.DeleteTopicPath(topic))
	},
}

func gridAfter(disaster string, topics int) *state.Snapshot {
	tree, _ := grid(topics)
	for i := range topics {
		oldDisasters[disaster](tree, fmt.Sprint("t", i))
	}
	return &state.Snapshot{Znodes: tree.Fork(), Config: state.DefaultConfig()}
}

func TestFindingsGrowLikeTheClusterInEveryDisaster(t *testing.T) {
	measuresGrowth(t)
	for disaster := range oldDisasters {
		allocated := func(topics int) (objects, bytes int) {
			a := auditOf(t, gridAfter(disaster, topics))
			return cost.Allocations(func() { a.Check() })
		}
		const topics = 12
		few, _ := allocated(topics / 4)
		objects, bytes := allocated(topics)
		t.Logf("%s: %d objects and %d bytes for each partition", disaster, objects/topics/100, bytes/topics/100)
		if objects > 5*few || objects > 100*100*topics || bytes > 8000*100*topics {
			t.Errorf("%s: %d objects and %d bytes; in a quarter of the cluster %d objects", disaster, objects, bytes, few)
		}
	}
}

// The list of findings is made once. Each of them has 300 bytes.
func TestFindingsAreNotCopied(t *testing.T) {
	measuresGrowth(t)
	const topics = 20
	tree, setISR := grid(topics)
	for i := range topics {
		for n := range int32(100) {
			setISR(model.TP(fmt.Sprint("t", i), n), (n+1)%12)
		}
	}
	a := auditOf(t, &state.Snapshot{Znodes: tree.Fork(), Config: state.DefaultConfig()})
	var list []model.Finding
	if _, bytes := cost.Allocations(func() { list = a.Check() }); bytes > 800*len(list) {
		t.Errorf("%d bytes for each of %d findings", bytes/len(list), len(list))
	}
}
