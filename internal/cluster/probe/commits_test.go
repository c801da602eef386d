package probe

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/model"
)

// busyCoordinator has, for any group, offsets of so many partitions.
type busyCoordinator struct{ partitions, requests, groups int }

func (c *busyCoordinator) Request(_ context.Context, q kmsg.Request) (kmsg.Response, error) {
	c.requests++
	a := kmsg.NewPtrOffsetFetchResponse()
	for _, g := range q.(*kmsg.OffsetFetchRequest).Groups {
		c.groups++
		t := kmsg.OffsetFetchResponseGroupTopic{Topic: "t"}
		for n := range int32(c.partitions) {
			t.Partitions = append(t.Partitions, kmsg.OffsetFetchResponseGroupTopicPartition{Partition: n, Offset: int64(c.groups)})
		}
		a.Groups = append(a.Groups, kmsg.OffsetFetchResponseGroup{Group: g.Group, Topics: []kmsg.OffsetFetchResponseGroupTopic{t}})
	}
	return a, nil
}

func TestTheQuestionsAboutGroupsAreBounded(t *testing.T) {
	const coordinators = 5
	var groups []string
	for i := range 10_000 / coordinators {
		groups = append(groups, fmt.Sprint("g", i))
	}
	for name, test := range map[string]struct {
		version    int16
		everything bool
		want       busyCoordinator
	}{
		"small groups": {firstMultiGroupVersion, false, busyCoordinator{1, 10, 200}},
		"large groups": {firstMultiGroupVersion, false, busyCoordinator{500, 2, 40}},
		"one by one":   {firstMultiGroupVersion - 1, false, busyCoordinator{1, 200, 200}},
		"everything":   {firstMultiGroupVersion, true, busyCoordinator{1, 100, 2000}},
	} {
		r := &round{Prober: &Prober{Everything: test.everything}}
		b := &broker{current: newObservation(), versions: []kmsg.ApiVersionsResponseApiKey{{ApiKey: kmsg.OffsetFetch.Int16(), MaxVersion: test.version}}}
		node := busyCoordinator{partitions: test.want.partitions}
		if err := r.fetchCommits(t.Context(), b, &node, groups, coordinators); err != nil || node != test.want {
			t.Errorf("%s: %+v, %v", name, node, err)
		}
		if said := strings.Contains(fmt.Sprint(b.Gaps), fmt.Sprintf("%d of 2000 groups", node.groups)); said == test.everything {
			t.Errorf("%s: the gaps are %v", name, b.Gaps)
		}
		if highest := b.current.commits[model.TP("t", 0)]; highest.group != groups[node.groups-1] {
			t.Errorf("%s: the highest commit is %+v", name, highest)
		}
	}
}
