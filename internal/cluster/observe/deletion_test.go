package observe

import (
	"fmt"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// deletionTree is the cluster of the stage, as a survey.
func deletionTree(t *testing.T) *state.Cluster {
	t.Helper()
	s := state.NewCluster(state.DefaultConfig())
	for path, data := range cluster {
		s.Apply(model.Znode{Path: path, Data: []byte(data)})
	}
	s.Apply(model.Znode{Path: "/controller", Data: []byte(`{"version":1,"brokerid":1,"timestamp":"1"}`), Stat: model.Stat{Ctime: 1, EphemeralOwner: 1}})
	return s
}

func put(s *state.Cluster, path, data string) { s.Apply(model.Znode{Path: path, Data: []byte(data)}) }
func drop(s *state.Cluster, path string)      { s.Apply(model.Znode{Path: path, Missing: true}) }

const (
	marker     = "/admin/delete_topics/t"
	broker2    = "/brokers/ids/2"
	leaderless = `{"controller_epoch":3,"leader":-1,"version":1,"leader_epoch":1,"isr":[2]}`
)

// Each row is a course of events and the states that must be seen, in order.
func TestADeletionIsFollowedToItsEnd(t *testing.T) {
	stopLeading := func(s *state.Cluster) {
		for n := range 2 {
			put(s, fmt.Sprintf("/brokers/topics/t/partitions/%d/state", n), leaderless)
		}
	}
	type act struct {
		at int64
		do func(*state.Cluster)
	}
	for name, c := range map[string]struct {
		topic string
		acts  []act
		want  []string
	}{
		"done": {"t", []act{{10, stopLeading}, {20, func(s *state.Cluster) { drop(s, "/brokers/topics/t") }}, {30, func(s *state.Cluster) { drop(s, marker) }}},
			[]string{"queued", "running", "running", "done"}},
		"its states go before it": {"t", []act{{10, stopLeading}, {20, func(s *state.Cluster) {
			drop(s, "/brokers/topics/t/partitions/0/state")
			drop(s, "/brokers/topics/t/partitions/1/state")
		}}, {30, func(s *state.Cluster) { drop(s, "/brokers/topics/t") }}, {40, func(s *state.Cluster) { drop(s, marker) }}},
			[]string{"queued", "running", "running", "done"}},
		"waiting for a broker": {"t", []act{{10, func(s *state.Cluster) { drop(s, broker2) }}, {20, stopLeading}, {30_000, func(*state.Cluster) {}}, {30_010, func(s *state.Cluster) { put(s, broker2, cluster[broker2]) }},
			{30_020, func(s *state.Cluster) { drop(s, "/brokers/topics/t") }}, {30_030, func(s *state.Cluster) { drop(s, marker) }}},
			[]string{"queued", "waiting", "retrying", "running", "done"}},
		"unknown topic":                  {"nope", []act{{10, func(s *state.Cluster) { drop(s, "/admin/delete_topics/nope") }}}, []string{"queued", "refused"}},
		"deletion is off, or withdrawn":  {"t", []act{{10, func(s *state.Cluster) { drop(s, marker) }}}, []string{"queued", "dropped"}},
		"withdrawn without a controller": {"t", []act{{10, func(s *state.Cluster) { drop(s, "/controller"); drop(s, marker) }}}, []string{"queued", "withdrawn"}},
		"withdrawn while nobody answers": {"t", []act{{60_000, func(s *state.Cluster) { drop(s, marker) }}}, []string{"queued", "withdrawn"}},
		"withdrawn while it waits":       {"t", []act{{1, func(s *state.Cluster) { drop(s, broker2) }}, {60_000, func(s *state.Cluster) { drop(s, marker) }}}, []string{"queued", "waiting", "withdrawn"}},
		"a new controller finds it":      {"t", []act{{60_000, func(s *state.Cluster) { put(s, "/controller_epoch", "4"); drop(s, marker) }}}, []string{"queued", "dropped"}},
		"dropped while it waits":         {"t", []act{{1, func(s *state.Cluster) { drop(s, broker2) }}, {10, func(s *state.Cluster) { drop(s, marker) }}}, []string{"queued", "waiting", "dropped"}},
		"a broker does not confirm": {"t", []act{{10, stopLeading}, {15_009, func(*state.Cluster) {}}, {15_010, func(*state.Cluster) {}}},
			[]string{"queued", "running", "waiting"}},
		"a broker confirms late": {"t", []act{{10, stopLeading}, {15_010, func(*state.Cluster) {}}, {20_000, func(s *state.Cluster) { drop(s, "/brokers/topics/t") }}, {20_010, func(s *state.Cluster) { drop(s, marker) }}},
			[]string{"queued", "running", "waiting", "running", "done"}},
		"created again at once": {"t", []act{{10, func(s *state.Cluster) { drop(s, "/brokers/topics/t") }}, {20, func(s *state.Cluster) { put(s, "/brokers/topics/t", cluster["/brokers/topics/t"]) }},
			{30, func(s *state.Cluster) { drop(s, marker) }}}, []string{"queued", "running", "done"}},
	} {
		t.Run(name, func(t *testing.T) {
			s := deletionTree(t)
			put(s, "/admin/delete_topics/"+c.topic, "")
			d := FollowDeletion(c.topic, 0, s, 0)
			got := []string{string(d.Status().State)}
			for _, a := range c.acts {
				a.do(s)
				if st, changed := d.Poll(s, a.at); changed {
					got = append(got, string(st.State))
				}
			}
			if fmt.Sprint(got) != fmt.Sprint(c.want) {
				t.Errorf("states %v, want %v; last: %s", got, c.want, d.Status().Text())
			}
			last := d.Status()
			if _, changed := d.Poll(deletionTree(t), 90_000); changed && last.State.Over() {
				t.Error("something comes after the end")
			}
		})
	}
}

// The time that a deletion waited does not count against the brokers.
func TestADeletionThatWaitedLongIsTriedAgain(t *testing.T) {
	s := deletionTree(t)
	put(s, marker, "")
	put(s, "/brokers/topics/t/partitions/0/state", leaderless)
	drop(s, broker2)
	d := FollowDeletion("t", 0, s, 0)
	put(s, broker2, cluster[broker2])
	if st, _ := d.Poll(s, 60_000); st.State != DeletionRetrying || st.Why != "nothing is blocking it any more" {
		t.Errorf("%s", st.Text())
	}
	if st, _ := d.Poll(s, 75_000); !strings.Contains(st.Why, "a broker has not deleted its replica") {
		t.Errorf("15 s later: %s", st.Text())
	}
}

func TestEditedReplicaListsUnblockADeletionOnlyAfterAFailover(t *testing.T) {
	s := deletionTree(t)
	put(s, marker, "")
	drop(s, broker2)
	d := FollowDeletion("t", 0, s, 0)

	put(s, "/brokers/topics/t", `{"version":1,"partitions":{"0":[1],"1":[1]}}`)
	if st, _ := d.Poll(s, 60_000); st.State != DeletionWaiting || !strings.Contains(st.Why, "only a new controller") {
		t.Errorf("after the edit: got %q, want it to wait for a new controller", st.Text())
	}

	put(s, "/controller_epoch", "4")
	if st, _ := d.Poll(s, 61_000); st.State != DeletionRetrying {
		t.Errorf("after the failover: got %q, want a retry", st.Text())
	}
}

func TestAWaitingDeletionNamesWhatBlocksIt(t *testing.T) {
	s := deletionTree(t)
	put(s, marker, "")
	drop(s, broker2)
	st := FollowDeletion("t", 0, s, 0).Status()
	if st.State != DeletionWaiting || fmt.Sprint(st.BlockedBy) != "[broker:2]" || st.Reasons[0] != model.OfflineReplicas || st.Text() != "deletion of t is waiting: broker 2 is down" {
		t.Errorf("%+v: %s", st, st.Text())
	}
}

// A controller with delete.topic.enable=false removes every request at once. So it was not the
// controller if an older request is still there, or if the same controller deletes topics.
func TestWhoRemovedARequest(t *testing.T) {
	const other = "/admin/delete_topics/other"
	for name, c := range map[string]struct {
		before       func(s *state.Cluster)
		enabledEpoch int32
		want         DeletionState
	}{
		"nothing tells":                       {func(*state.Cluster) {}, 0, DeletionDropped},
		"an older request is there":           {func(s *state.Cluster) { s.Apply(model.Znode{Path: other, Stat: model.Stat{Ctime: 40_000}}) }, 0, DeletionWithdrawn},
		"another request came with it":        {func(s *state.Cluster) { s.Apply(model.Znode{Path: other, Stat: model.Stat{Ctime: 49_999}}) }, 0, DeletionDropped},
		"this controller has deleted a topic": {func(*state.Cluster) {}, 3, DeletionWithdrawn},
		"an earlier one has deleted one":      {func(*state.Cluster) {}, 2, DeletionDropped},
	} {
		t.Run(name, func(t *testing.T) {
			s := deletionTree(t)
			c.before(s)
			s.Apply(model.Znode{Path: marker, Stat: model.Stat{Ctime: 50_000}})
			d := FollowDeletion("t", 0, s, 0)
			d.deletionEnabledEpoch = max(d.deletionEnabledEpoch, c.enabledEpoch)
			drop(s, marker)
			if st, _ := d.Poll(s, 100); st.State != c.want {
				t.Errorf("%s, want %s", st.Text(), c.want)
			}
		})
	}
}
