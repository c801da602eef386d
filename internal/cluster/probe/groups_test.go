package probe

// These tests cover Prober.Readers, which finds the consumer groups of a topic that is about to be
// deleted.

import (
	"context"
	"maps"
	"reflect"
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/znode"
)

// A fakeGroupCoordinator responds to requests about the groups that it maps by name.
type fakeGroupCoordinator map[string]fakeGroup

type fakeGroup struct {
	subscription  []byte // of its only member; nil if it has no member
	hasCommitted  bool
	describeError int16
}

func (c fakeGroupCoordinator) Request(_ context.Context, req kmsg.Request) (kmsg.Response, error) {
	response := req.ResponseKind()
	switch resp := response.(type) {
	case *kmsg.ListGroupsResponse:
		for _, name := range slices.Sorted(maps.Keys(c)) {
			resp.Groups = append(resp.Groups, kmsg.ListGroupsResponseGroup{Group: name, ProtocolType: "consumer"})
		}

	case *kmsg.DescribeGroupsResponse:
		for _, name := range req.(*kmsg.DescribeGroupsRequest).Groups {
			group := c[name]
			described := kmsg.DescribeGroupsResponseGroup{Group: name, ErrorCode: group.describeError}
			if group.subscription != nil {
				described.Members = []kmsg.DescribeGroupsResponseGroupMember{{ProtocolMetadata: group.subscription}}
			}
			resp.Groups = append(resp.Groups, described)
		}

	case *kmsg.OffsetFetchResponse:
		group := c[req.(*kmsg.OffsetFetchRequest).Group]
		commit := kmsg.OffsetFetchResponseTopicPartition{Offset: -1} // nothing is committed
		if group.hasCommitted {
			commit.Offset = 0
		}
		resp.Topics = []kmsg.OffsetFetchResponseTopic{{Partitions: []kmsg.OffsetFetchResponseTopicPartition{commit}}}
	}
	return response, nil
}

func subscriptionTo(topics ...string) []byte {
	metadata := kmsg.ConsumerMemberMetadata{Topics: topics}
	return metadata.AppendTo(nil)
}

func TestReadersAreFoundBySubscriptionOrCommit(t *testing.T) {
	coordinator := fakeGroupCoordinator{
		"reads":       {subscription: subscriptionTo("u", "t"), hasCommitted: true},
		"elsewhere":   {subscription: subscriptionTo("u")},
		"has read":    {hasCommitted: true},
		"hidden":      {describeError: groupAuthorizationFailed},
		"rebalancing": {subscription: []byte{}},
	}

	var got Readers
	if err := got.ask(t.Context(), coordinator, "t", []int32{0}); err != nil {
		t.Fatal(err)
	}

	want := Readers{
		Subscribed: []string{"reads"},
		Committed:  []string{"has read"},
		Gaps: []string{
			"kstate lacks Describe on some groups",
			"group rebalancing does not show what it subscribes to now",
		},
	}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("readers of t:\n got %+v\nwant %+v", got, want)
	}
}

// A hidingCoordinator denies the topic in each OffsetFetch request, and counts those requests.
type hidingCoordinator struct {
	fakeGroupCoordinator
	denials int
}

func (c *hidingCoordinator) Request(ctx context.Context, req kmsg.Request) (kmsg.Response, error) {
	response, err := c.fakeGroupCoordinator.Request(ctx, req)
	if resp, ok := response.(*kmsg.OffsetFetchResponse); ok {
		resp.Topics[0].Partitions[0].ErrorCode = int16(model.ErrTopicAuthorizationFailed)
		c.denials++
	}
	return response, err
}

func TestReadersOfAHiddenTopicCauseOneDenial(t *testing.T) {
	coordinator := &hidingCoordinator{fakeGroupCoordinator: fakeGroupCoordinator{"a": {}, "b": {}, "c": {}}}

	var got Readers
	if err := got.ask(t.Context(), coordinator, "t", []int32{0}); err != nil {
		t.Fatal(err)
	}

	checkEqual(t, "denials", coordinator.denials, 1)
	checkEqual(t, "gaps", len(got.Gaps), 1)
}

func TestReadersReportSilentBrokerAsGap(t *testing.T) {
	snap := state.NewSnapshot("")
	snap.Apply(model.Znode{Path: znode.BrokerIDPath(1), Data: znode.EncodeBroker(&model.Broker{}, 5, -1, 0)})
	snap.Brokers.Brokers = map[int32]*state.BrokerAnswer{1: {Contact: state.Silent}}

	got := new(Prober).Readers(t.Context(), state.ClusterOf(snap), "t")

	if want := []string{"broker 1 could not be queried"}; !slices.Equal(got.Gaps, want) {
		t.Errorf("got gaps %q, want %q", got.Gaps, want)
	}
}
