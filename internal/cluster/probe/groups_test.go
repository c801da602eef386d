package probe

import (
	"context"
	"maps"
	"reflect"
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// group is what a coordinator knows of a group.
type group struct {
	member    []byte // the subscription of its member; nil if it has none
	committed bool
	code      int16 // of DescribeGroups
}

// coordinator answers the requests about groups.
type coordinator map[string]group

func (c coordinator) Request(_ context.Context, q kmsg.Request) (kmsg.Response, error) {
	response := q.ResponseKind()
	switch a := response.(type) {
	case *kmsg.ListGroupsResponse:
		for _, name := range slices.Sorted(maps.Keys(c)) {
			a.Groups = append(a.Groups, kmsg.ListGroupsResponseGroup{Group: name, ProtocolType: "consumer"})
		}
	case *kmsg.DescribeGroupsResponse:
		for _, name := range q.(*kmsg.DescribeGroupsRequest).Groups {
			g := kmsg.DescribeGroupsResponseGroup{Group: name, ErrorCode: c[name].code}
			if c[name].member != nil {
				g.Members = []kmsg.DescribeGroupsResponseGroupMember{{ProtocolMetadata: c[name].member}}
			}
			a.Groups = append(a.Groups, g)
		}
	case *kmsg.OffsetFetchResponse:
		p := kmsg.OffsetFetchResponseTopicPartition{Offset: -1}
		if c[q.(*kmsg.OffsetFetchRequest).Group].committed {
			p.Offset = 0
		}
		a.Topics = []kmsg.OffsetFetchResponseTopic{{Partitions: []kmsg.OffsetFetchResponseTopicPartition{p}}}
	}
	return response, nil
}

func TestWhichGroupsReadATopic(t *testing.T) {
	subscribed := func(topics ...string) []byte { return (&kmsg.ConsumerMemberMetadata{Topics: topics}).AppendTo(nil) }
	var got Readers
	err := got.ask(t.Context(), coordinator{
		"reads":       {member: subscribed("u", "t"), committed: true},
		"elsewhere":   {member: subscribed("u")},
		"has read":    {committed: true},
		"hidden":      {code: groupAuthorizationFailed},
		"rebalancing": {member: []byte{}},
	}, "t", []int32{0})
	want := Readers{Subscribed: []string{"reads"}, Committed: []string{"has read"},
		Gaps: []string{"kstate lacks Describe on some groups", "group rebalancing does not show what it subscribes to now"}}
	if err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("%+v, %v", got, err)
	}
}

func TestTheGroupsOfASilentBrokerAreNotKnown(t *testing.T) {
	snap := state.NewSnapshot("")
	snap.Apply(model.Znode{Path: model.BrokerIDPath(1), Data: model.EncodeBroker(&model.Broker{}, 5, -1, 0)})
	snap.Brokers.Brokers = map[int32]*state.BrokerAnswer{1: {Contact: state.Silent}}
	if got := new(Prober).Readers(t.Context(), state.ClusterOf(snap), "t"); !slices.Equal(got.Gaps, []string{"broker 1 could not be queried"}) {
		t.Errorf("%+v", got)
	}
}
