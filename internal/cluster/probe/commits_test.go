package probe

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/model"
)

// A countingCoordinator is a fake group coordinator that counts what OffsetFetch asks for. All its
// groups have committed offsets in topic t, and each group's are higher than the previous group's.
type countingCoordinator struct {
	offsetsPerGroup int32

	requests int
	groups   int
}

func (c *countingCoordinator) Request(_ context.Context, req kmsg.Request) (kmsg.Response, error) {
	c.requests++
	resp := kmsg.NewPtrOffsetFetchResponse()
	for _, group := range req.(*kmsg.OffsetFetchRequest).Groups {
		c.groups++
		topic := kmsg.OffsetFetchResponseGroupTopic{Topic: "t"}
		for n := range c.offsetsPerGroup {
			commit := kmsg.OffsetFetchResponseGroupTopicPartition{Partition: n, Offset: int64(c.groups)}
			topic.Partitions = append(topic.Partitions, commit)
		}
		resp.Groups = append(resp.Groups, kmsg.OffsetFetchResponseGroup{
			Group:  group.Group,
			Topics: []kmsg.OffsetFetchResponseGroupTopic{topic},
		})
	}
	return resp, nil
}

// As one of five coordinators, a broker gets a fifth of the limits: 200 groups or 20,000 offsets.
// The groups that are skipped must be reported as a gap.
func TestFetchCommitsStaysWithinLimits(t *testing.T) {
	const coordinators = 5
	var groups []string
	for i := range 2000 {
		groups = append(groups, fmt.Sprint("g", i))
	}

	tests := []struct {
		name            string
		version         int16 // of OffsetFetch
		offsetsPerGroup int32
		everything      bool // Prober.Everything
		wantRequests    int
		wantGroups      int
	}{
		{
			name:    "small groups reach the limit on groups",
			version: firstMultiGroupVersion, offsetsPerGroup: 1,
			wantRequests: 10, wantGroups: 200,
		},
		{
			name:    "large groups reach the limit on offsets",
			version: firstMultiGroupVersion, offsetsPerGroup: 500,
			wantRequests: 2, wantGroups: 40,
		},
		{
			name:    "old broker takes one group per request",
			version: firstMultiGroupVersion - 1, offsetsPerGroup: 1,
			wantRequests: 200, wantGroups: 200,
		},
		{
			name:    "Everything lifts the limits",
			version: firstMultiGroupVersion, offsetsPerGroup: 1, everything: true,
			wantRequests: 100, wantGroups: 2000,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			r := &round{Prober: &Prober{Everything: tt.everything}}
			b := newTestBroker(0)
			b.versions = []kmsg.ApiVersionsResponseApiKey{{ApiKey: kmsg.OffsetFetch.Int16(), MaxVersion: tt.version}}
			coordinator := &countingCoordinator{offsetsPerGroup: tt.offsetsPerGroup}

			if err := r.fetchCommits(t.Context(), b, coordinator, groups, coordinators); err != nil {
				t.Fatal(err)
			}

			checkEqual(t, "requests", coordinator.requests, tt.wantRequests)
			checkEqual(t, "groups fetched", coordinator.groups, tt.wantGroups)
			highest := b.current.commits[model.TP("t", 0)]
			checkEqual(t, "group with the highest offset", highest.group, groups[tt.wantGroups-1])

			gap := fmt.Sprintf("%d of 2000 groups", tt.wantGroups)
			checkEqual(t, "has a gap that says "+gap, strings.Contains(fmt.Sprint(b.Gaps), gap), !tt.everything)
		})
	}
}
