package leaders

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// clusterOf has the topic t, and brokers 1 to 4 in the racks a, a, b, b. A partition is "replicas leader isr",
// with "+adding" after them if it is being moved; without a leader and an ISR, it has no state.
func clusterOf(t *testing.T, down []int32, partitions ...string) Cluster {
	t.Helper()
	s := state.NewCluster(state.Config{Inferred: state.Inferred{Release: model.Release{}.Since(model.LatestIBP)}})
	put := func(path string, data []byte) {
		s.Apply(model.Znode{Path: path, Data: data, Stat: model.Stat{Czxid: 1, EphemeralOwner: 1}})
	}
	ids := func(text string) []int32 {
		list, err := model.ParseIDs(text, ",")
		if err != nil {
			t.Fatal(err)
		}
		return list
	}
	put(model.ControllerEpochPath, []byte("1"))
	for _, id := range model.Without([]int32{1, 2, 3, 4}, down) {
		b := &model.Broker{ID: id, Rack: string("aabb"[id-1]), Endpoints: []model.Endpoint{{Listener: "PLAINTEXT", Protocol: "PLAINTEXT", Host: "h", Port: 1}}}
		put(model.BrokerIDPath(id), model.EncodeBroker(b, 5, -1, 1))
	}
	topic := model.TopicAssignment{Version: 3, ID: model.Uuid{15: 9}}
	for n, text := range partitions {
		words := strings.Fields(text)
		a := model.ReplicaAssignment{Replicas: ids(words[0])}
		if len(words) > 1 {
			put(model.TopicPartitionStatePath(model.TP("t", int32(n))), fmt.Appendf(nil, `{"controller_epoch":1,"leader":%s,"version":1,"leader_epoch":1,"isr":[%s]}`, words[1], words[2]))
		}
		if len(words) > 3 {
			a.Adding = ids(words[3][1:])
		}
		topic.Partitions = append(topic.Partitions, model.PartitionAssignment{Partition: int32(n), ReplicaAssignment: a})
	}
	put(model.TopicPath("t"), model.EncodeTopic(topic))
	return Of(s)
}

func textOf(p *model.LeaderPlan) string {
	if p.Refused != "" {
		return "refused: " + p.Refused
	}
	var lines []string
	for i := range p.Changes {
		lines = append(lines, p.Changes[i].String())
	}
	for i := range p.Skips {
		lines = append(lines, p.Skips[i].String())
	}
	return strings.Join(lines, "\n")
}

var (
	balance = model.MoveLeaders{Goal: model.BalanceLeaders}
	drain1  = model.MoveLeaders{Goal: model.DrainLeaders, Brokers: []int32{1}}
	leader2 = model.MoveLeaders{Goal: model.NamedLeader, Leader: 2, Unclean: true}
)

func TestPlans(t *testing.T) {
	const all1 = "1,2,3 1 1,2,3"
	for name, c := range map[string]struct {
		command    model.MoveLeaders
		down       []int32
		partitions []string
		want       string
	}{
		"balance": {balance, nil, []string{all1, all1, all1},
			"t-1: leader 1 -> 2, replicas 1,2,3 -> 2,1,3\nt-2: leader 1 -> 3, replicas 1,2,3 -> 3,1,2"},
		"balance elects the preferred replica where it can":   {balance, nil, []string{"1,2 1 1,2", "2,1 1 1,2"}, "t-1: leader 1 -> 2"},
		"balance makes a leader that stays the preferred one": {balance, nil, []string{"1,2 1 1", "1,2 2 1,2"}, "t-1: leader 2 stays, replicas 1,2 -> 2,1"},
		"balance leaves out": {balance, []int32{4}, []string{"4,1,2 1 1,2", "1,2,3 1 1,2 +3", "1,2", "1,4 -1 4"},
			"1 partition skipped (the first replica is on broker 4, which is down): t-0\n" +
				"1 partition skipped (being reassigned to other brokers): t-1\n" +
				"1 partition skipped (never had a leader): t-2\n" +
				"1 partition skipped (offline): t-3"},
		"balance passes over a broker that does not answer": {model.MoveLeaders{Goal: model.BalanceLeaders, Unfit: map[int32]string{2: "silent"}}, nil, []string{all1, all1},
			"t-1: leader 1 -> 3, replicas 1,2,3 -> 3,1,2"},
		"drain": {drain1, nil, []string{all1, "2,1 2 1,2", "1,2 2 1,2", "2,1 1 1,2"},
			"t-0: leader 1 -> 3, replicas 1,2,3 -> 3,2,1\nt-2: leader 2 stays, replicas 1,2 -> 2,1\nt-3: leader 1 -> 2"},
		"drain names what stays": {drain1, []int32{3}, []string{"1 1 1", "1,2,3 1 1"},
			"1 partition can't get a new leader (no other broker has a replica): t-0\n1 partition can't get a new leader (broker 2 is not in sync, broker 3 is down): t-1"},
		"drain a rack":                        {model.MoveLeaders{Goal: model.DrainLeaders, Rack: "a"}, nil, []string{all1}, "t-0: leader 1 -> 3, replicas 1,2,3 -> 3,1,2"},
		"drain no such rack":                  {model.MoveLeaders{Goal: model.DrainLeaders, Rack: "c"}, nil, []string{all1}, "refused: no live broker is in rack c; the racks are a, b"},
		"drain no such broker":                {model.MoveLeaders{Goal: model.DrainLeaders, Brokers: []int32{9}}, nil, []string{all1}, "refused: there is no broker 9"},
		"a named leader, with a dead replica": {leader2, []int32{3}, []string{"1,3,2 1 1,2"}, "t-0: leader 1 -> 2, replicas 1,3,2 -> 2,1,3"},
		"a named leader that is not in sync": {leader2, []int32{1}, []string{"1,3,2 -1 1"},
			"t-0: leader none -> 2, replicas 1,3,2 -> 2,1,3, UNCLEAN: any records it is missing will be lost"},
		"the same, if that is not allowed": {model.MoveLeaders{Goal: model.NamedLeader, Leader: 2}, []int32{1}, []string{"1,3,2 -1 1"},
			"refused: 1 partition can't get a new leader (broker 2 is not in sync, so it needs an unclean election): t-0"},
		"the same, while another leads": {leader2, nil, []string{"1,2 1 1"},
			"refused: 1 partition can't get a new leader (broker 2 is not in sync, and Kafka won't elect it while broker 1 is up and in sync): t-0"},
		"each reason is given": {leader2, nil, []string{"1,2,3 1 1,2 +3", "1,2"},
			"refused: 1 partition can't get a new leader (being reassigned to other brokers): t-0; 1 partition can't get a new leader (never had a leader): t-1"},
		"a named leader that is down":      {leader2, []int32{2}, []string{"1,2 1 1"}, "refused: 1 partition can't get a new leader (broker 2 is down): t-0"},
		"a named leader without a replica": {leader2, nil, []string{"1,3 1 1,3"}, "refused: broker 2 has no replica there; add one with kstate reassign, which copies data"},
	} {
		if have := textOf(Plan(clusterOf(t, c.down, c.partitions...), c.command)); have != c.want {
			t.Errorf("%s:\n%s\nwant\n%s", name, have, c.want)
		}
	}
}

func TestAnOldControllerGetsNoReorderThatWouldWait(t *testing.T) {
	c := clusterOf(t, nil, "1,2,3 1 1,2", "1,2 1 1,2")
	c.Release = model.Release{}.Until(model.IBP_2_3_IV1)
	if have := textOf(Plan(c, drain1)); !strings.HasPrefix(have, "t-1: leader 1 -> 2") || !strings.Contains(have, "would wait for it before Kafka 2.4; yours is 0.11.0 to 2.3): t-0") {
		t.Error(have)
	}
}

func TestRestoreSkipsWhatHasChanged(t *testing.T) {
	const was = "1,2 1 1,2"
	before := clusterOf(t, nil, was, was, was, was, "1,2,3 1 1,2", was)
	restore := model.MoveLeaders{Goal: model.RestoreLeaders, Order: Remember(before.View, Plan(before, drain1), nil)}
	now := clusterOf(t, nil, "2,1 2 1,2", was, "2,1 2 2", "2,3 2 2,3", "3,2,1 3 1,2,3")
	const want = "t-0: leader 2 -> 1, replicas 2,1 -> 1,2\n" +
		"t-2: leader 2 stays, replicas 2,1 -> 1,2\n" +
		"1 partition can't get a new leader (broker 1 is not in sync): t-2\n" +
		"1 partition skipped (since reassigned to other brokers): t-3\n" +
		"1 partition skipped (the order has since changed): t-4\n" +
		"1 partition skipped (deleted): t-5"
	if have := textOf(Plan(now, restore)); have != want {
		t.Errorf("%s\nwant\n%s", have, want)
	}
	restore.Order.Partitions[0].TopicID = model.Uuid{15: 8}
	if have := textOf(Plan(now, restore)); !strings.Contains(have, "recreated): t-0") {
		t.Error(have)
	}
}

// The first run has reordered t-0 and not elected it. The second chooses another leader, and never gets to it.
func TestASecondRunKeepsTheFirstOrder(t *testing.T) {
	first := clusterOf(t, nil, "1,2,3 1 1,2")
	saved := Remember(first.View, Plan(first, drain1), nil)
	second := clusterOf(t, nil, "2,3,1 1 1,3")
	saved = Remember(second.View, Plan(second, drain1), saved)
	for _, now := range []string{"2,3,1", "3,2,1"} {
		have := textOf(Plan(clusterOf(t, nil, now+" 1 1,2,3"), model.MoveLeaders{Goal: model.RestoreLeaders, Order: saved}))
		if want := "t-0: leader 1 stays, replicas " + now + " -> 1,2,3"; have != want {
			t.Errorf("%s, want %s", have, want)
		}
	}
}

func TestSkew(t *testing.T) {
	for name, c := range map[string]struct {
		partitions            []string
		reordering, placement bool
	}{
		"one broker is first everywhere": {slices.Repeat([]string{"1,2,3,4"}, 12), true, false},
		"a few small topics":             {[]string{"1,2,3,4", "1,2,3,4"}, false, false},
		"single replicas":                {slices.Repeat([]string{"1"}, 12), false, true},
		"even":                           {slices.Repeat([]string{"1,2", "2,3", "3,4", "4,1"}, 5), false, false},
	} {
		if s := SkewOf(clusterOf(t, nil, c.partitions...).View); s.Reordering != c.reordering || s.Placement != c.placement {
			t.Errorf("%s: %+v", name, s)
		}
	}
}
