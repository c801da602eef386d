package audit

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/internal/testkit/cost"
	"kstate/internal/testkit/rounds"
	"kstate/model"
)

// growth is how many times as large the second cluster of a comparison is.
const growth = 4

// checkGrowth leaves room for lists and maps, which grow in steps. A square would be a factor of 16.
func checkGrowth(t *testing.T, name string, small, large *state.Snapshot) {
	t.Helper()
	fewObjects, fewBytes := cost.Allocations(func() { fullAudit(t, small) })
	objects, bytes := cost.Allocations(func() { fullAudit(t, large) })
	if objects > (growth+1)*fewObjects || bytes > (growth+2)*fewBytes {
		t.Errorf("%s: %d times the cluster takes %.1f times the objects and %.1f times the bytes",
			name, growth, float64(objects)/float64(fewObjects), float64(bytes)/float64(fewBytes))
	}
}

// Each kind of remedy of each rule is measured on the smallest cluster that has it. The quick tier takes each kind
// of action only once, whatever its rule.
func TestNoRemedyGrowsFasterThanItsCluster(t *testing.T) {
	measuresGrowth(t)
	const times = 21 // up to 20 findings of a kind get a trial each
	all := troubledClusters(t)
	size := map[string]int{}
	for name, snap := range all {
		size[name] = state.ClusterOf(snap).View().PartitionCount()
	}
	advised, measured := map[rules.Kind]bool{}, map[string]bool{}
	for _, name := range slices.SortedFunc(maps.Keys(all), func(a, b string) int { return cmp.Or(size[a]-size[b], cmp.Compare(a, b)) }) {
		snap, isNew := all[name], false
		list, _ := fullAudit(t, snap)
		for _, f := range list {
			for _, advice := range f.Advice {
				advised[rules.KindOf(&f)] = true
				kinds := strings.Split(string(advice.Kind), "+")
				if rounds.All() {
					kinds = []string{f.Kind + " " + string(advice.Kind)}
				}
				for _, kind := range kinds {
					isNew = isNew || !measured[kind]
					measured[kind] = true
				}
			}
		}
		if isNew {
			t.Run(name, func(t *testing.T) {
				checkGrowth(t, "by topics", withMoreTopics(snap, times), withMoreTopics(snap, growth*times))
				checkGrowth(t, "by partitions", withMorePartitions(snap, times), withMorePartitions(snap, growth*times))
			})
		}
	}
	for _, rule := range rules.All() {
		if rule.Remedies != nil && !advised[rule.Kind] && beyondTheZnodes[rule.Kind] == "" {
			t.Errorf("no cluster has a remedy for %s", rule.Kind)
		}
	}
}

// The topic is on the copy because a broker is down, and all its partitions prefer the same broker.
func TestBalancingAVeryLargeTopicIsTested(t *testing.T) {
	measuresGrowth(t)
	c := healthy()
	c.running(model.LatestIBP, model.LatestIBP)
	c.Znodes.Remove(model.BrokerIDPath(3))
	c.Znodes.Remove(model.TopicPath("u"))
	c.lead("t", 1, 1, "1,2")
	allocated := func(partitions int) int {
		snap := withMorePartitions(c.Snapshot, partitions)
		_, bytes := cost.Allocations(func() {
			list, text := fullAudit(t, snap)
			advice := rules.First(list, rules.PreferredReplicasUneven).Advice
			if !slices.ContainsFunc(advice, func(a model.Advice) bool { return a.Kind == rules.BalanceLeaders && a.Tested }) {
				t.Errorf("no tested advice to balance the leaders:\n%s", text)
			}
		})
		return bytes
	}
	if few, many := allocated(1000), allocated(1000*growth); many > (growth+2)*few {
		t.Errorf("%d bytes, and %d for %d times the partitions", few, many, growth)
	}
}

// All partitions of a topic are being moved to a broker that is down, as kafka-reassign-partitions --zookeeper asks for it.
func TestALargeReassignmentGrowsLikeItsTopic(t *testing.T) {
	measuresGrowth(t)
	c := healthy()
	c.Znodes.Remove(model.BrokerIDPath(3))
	moving := model.ReplicaAssignment{Replicas: []int32{1, 2}}.ReassignTo([]int32{1, 3})
	c.put(model.TopicPath("t"), string(model.EncodeTopic(model.TopicAssignment{Version: 3, ID: model.Uuid{9},
		Partitions: []model.PartitionAssignment{{ReplicaAssignment: moving}}})))
	c.lead("t", 1, 1, "1,2")
	requested := func(partitions int) *state.Snapshot {
		var moves []model.PartitionReassignment
		for n := range int32(partitions) {
			moves = append(moves, model.PartitionReassignment{TopicPartition: model.TP("t", n), Replicas: moving.Target()})
		}
		large := &cluster{withMorePartitions(c.Snapshot, partitions)}
		large.put(model.ReassignPartitionsPath, string(model.EncodeReassignPartitions(moves)))
		return large.Snapshot
	}
	checkGrowth(t, "by partitions", requested(200), requested(200*growth))
}

// withMoreTopics has each topic so many times, with its configuration and its deletion marker.
func withMoreTopics(snap *state.Snapshot, times int) *state.Snapshot {
	out := snap.Fork()
	for z := range snap.All {
		ref := model.ParsePath(z.Path)
		for i := 1; i < times && ref.Topic != ""; i++ {
			twin, names := z, strings.Split(z.Path, "/")
			names[3] = fmt.Sprint(ref.Topic, "_", i)
			twin.Path = strings.Join(names, "/")
			if topic, ok := assignmentIn(z); ok && !topic.ID.IsZero() {
				topic.ID[14] ^= byte(i >> 8)
				topic.ID[13] ^= byte(i)
				twin.Data = model.EncodeTopic(topic)
			}
			out.Apply(twin)
		}
	}
	return out
}

// withMorePartitions has each partition so many times in its topic.
func withMorePartitions(snap *state.Snapshot, times int) *state.Snapshot {
	out := snap.Fork()
	for z := range snap.All {
		topic, ok := assignmentIn(z)
		if !ok || len(topic.Partitions) == 0 {
			continue
		}
		name, originals := model.ChildName(z.Path), topic.Partitions
		step := originals[len(originals)-1].Partition + 1
		for i := 1; i < times; i++ {
			for _, p := range originals {
				twin := snap.Znodes.Znode(model.TopicPartitionStatePath(model.TP(name, p.Partition)))
				p.Partition += int32(i) * step
				twin.Path = model.TopicPartitionStatePath(model.TP(name, p.Partition))
				topic.Partitions = append(topic.Partitions, p)
				out.Apply(twin)
			}
		}
		z.Data = model.EncodeTopic(topic)
		out.Apply(z)
	}
	return out
}
