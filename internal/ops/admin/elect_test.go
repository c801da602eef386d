package admin

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"kstate/model"
)

// A request that names a partition without a state keeps every controller from starting.
func TestElectionsLeaveOutPartitionsWithoutAState(t *testing.T) {
	for name, state := range map[string]string{"missing": absent, "empty": "", "not JSON": "{"} {
		f := world("/brokers/topics/u/partitions/0/state", state, "/brokers/ids/3", absent,
			"/brokers/topics/t/partitions/1/state", `{"controller_epoch":7,"leader":-1,"version":1,"leader_epoch":3,"isr":[3]}`)
		preferred, err := planner(f, Settings{}).Elect(model.PreferredStrategy, "", nil, "")
		if err != nil {
			t.Fatal(err)
		}
		if w := written(preferred); !strings.Contains(w, `"topic":"t"`) || strings.Contains(w, `"topic":"u"`) || !strings.Contains(strings.Join(preferred.Notes, "\n"), "u-0") {
			t.Errorf("%s: writes %s with the notes %q", name, w, preferred.Notes)
		}
		unclean, err := planner(f, Settings{}).Elect(model.OfflineUncleanStrategy, "", nil, "a broker")
		if err != nil || !slices.Equal(partitionsOfChanges(unclean.Leaders.Changes), []model.TopicPartition{model.TP("t", 1)}) {
			t.Errorf("%s: an unclean election for %v, %v; want only t-1", name, unclean.Request, err)
		}
		if meant, _ := planner(f, Settings{}).Elect(model.PreferredStrategy, "u", nil, ""); !strings.Contains(meant.Refused(), "u-0") {
			t.Errorf("%s: an election for u alone is not refused: %q", name, meant.Nothing)
		}
	}
}

func TestElectionPlanWarnsOfLessEvenLeaders(t *testing.T) {
	var znodes, lists []string
	for n := range int32(12) {
		lists = append(lists, fmt.Sprintf(`"%d":[1,2,3]`, n))
		znodes = append(znodes, model.TopicPartitionStatePath(model.TP("t", n)),
			fmt.Sprintf(`{"controller_epoch":7,"leader":%d,"version":1,"leader_epoch":3,"isr":[1,2,3]}`, n%3+1))
	}
	znodes = append(znodes, model.TopicPath("t"), `{"version":1,"partitions":{`+strings.Join(lists, ",")+`}}`)
	for name, c := range map[string]struct {
		topic      string
		partitions []int32
		warns      bool
	}{
		"all":                            {warns: true},
		"a topic":                        {topic: "t", warns: true},
		"the other leaders are not read": {topic: "t", partitions: []int32{1, 2, 4, 5, 7, 8}},
	} {
		plan, err := planner(world(znodes...), Settings{}).Elect(model.PreferredStrategy, c.topic, c.partitions, "")
		if err != nil {
			t.Fatal(err)
		}
		// The election dialog knows the warning by these words.
		warns := slices.ContainsFunc(plan.Warnings, func(text string) bool { return strings.HasPrefix(text, "leadership will be less balanced") })
		if warns != c.warns {
			t.Errorf("%s: %q", name, plan.Warnings)
		}
	}
}
