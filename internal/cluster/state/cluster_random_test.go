package state

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"kstate/internal/testkit/property"
	"kstate/internal/util/cow"
	"kstate/model"
)

// A Cluster updates its conclusions incrementally, one znode at a time. They must depend only on the
// resulting znodes, and not on the history. The test applies random changes to one cluster, and only
// the final znodes, in random order, to another.
func TestClusterDependsOnlyOnFinalZnodes(t *testing.T) {
	property.Check(t, func(t *rapid.T) {
		s := NewCluster(DefaultConfig())
		finalZnodes := map[string]model.Znode{}
		var frozenViews []frozenView
		for range rapid.IntRange(1, 80).Draw(t, "changes") {
			z := drawZnode(t)
			s.Apply(z)
			if z.Missing {
				delete(finalZnodes, z.Path)
			} else {
				finalZnodes[z.Path] = z
			}

			if rapid.IntRange(0, 9).Draw(t, "freeze") == 0 {
				view := s.Freeze()
				frozenViews = append(frozenViews, frozenView{view: view, asFrozen: *view})
			}
			checkStateCounts(t, s.View())
		}
		paths := slices.Sorted(maps.Keys(finalZnodes))

		fresh := NewCluster(DefaultConfig())
		for _, path := range rapid.Permutation(paths).Draw(t, "order") {
			fresh.Apply(finalZnodes[path])
		}
		if got, want := dumpCluster(s), dumpCluster(fresh); got != want {
			t.Fatalf("change by change, got:\n%s\nwant, as from the final znodes:\n%s", got, want)
		}

		// Later changes must not have affected the frozen views.
		for _, frozen := range frozenViews {
			frozen.checkUnchanged(t)
		}

		// Removing every znode must leave nothing behind.
		for _, path := range paths {
			s.Apply(model.Znode{Path: path, Missing: true})
		}
		checkClusterIsEmpty(t, s)
	})
}

// A frozenView is a result of Cluster.Freeze, with a shallow copy that keeps its original counts.
type frozenView struct {
	view     *model.View
	asFrozen model.View
}

func (f frozenView) checkUnchanged(t *rapid.T) {
	if got, want := f.view.PartitionCounts, f.asFrozen.PartitionCounts; got != want {
		t.Fatalf("partition counts of a frozen view: got %v, want %v", got, want)
	}
	if got, want := f.view.ReplicaCounts, f.asFrozen.ReplicaCounts; got != want {
		t.Fatalf("replica counts of a frozen view: got %v, want %v", got, want)
	}
	checkStateCounts(t, f.view)
}

// checkStateCounts compares a view's running totals for each state with a recount.
func checkStateCounts(t *rapid.T, view *model.View) {
	var recount model.View
	for topic := range view.Topics() {
		for _, p := range topic.Partitions() {
			recount.PartitionCounts[p.State]++
			for _, replica := range p.Replicas {
				recount.ReplicaCounts[replica.State]++
			}
		}
	}

	if view.PartitionCounts != recount.PartitionCounts {
		t.Fatalf("partition counts: got %v, want %v", view.PartitionCounts, recount.PartitionCounts)
	}
	if view.ReplicaCounts != recount.ReplicaCounts {
		t.Fatalf("replica counts: got %v, want %v", view.ReplicaCounts, recount.ReplicaCounts)
	}
}

func checkClusterIsEmpty(t *rapid.T, s *Cluster) {
	leftovers := map[string]int{
		"topics in the view": s.View().TopicCount,
		"topic entries":      cow.Len(&s.topics),
		"hosts or leaders":   len(s.View().HostsOrLeaders()),
		"serving brokers":    len(s.serving),
		"raw znodes":         cow.Len(&s.rawZnodes),
		"znode errors":       len(s.znodeErrors),
		"unreadable znodes":  s.unreadableCount,
	}
	for what, n := range leftovers {
		if n != 0 {
			t.Fatalf("after removing all znodes: got %d %s, want none", n, what)
		}
	}
}

// dumpCluster prints a cluster's conclusions, so that two clusters can be compared as text.
func dumpCluster(s *Cluster) string {
	var b strings.Builder
	view := s.View()
	unreadableTopics, unreadablePartitions := view.UnreadableCounts()
	fmt.Fprintln(&b, s.Role(), s.Brokers(), s.Health(), s.ZnodeErrors())
	fmt.Fprintln(&b, "states", view.PartitionCounts, view.ReplicaCounts)
	fmt.Fprintln(&b, "deletions", view.TopicsToBeDeleted.Slice(), view.TopicsWithDeletionStarted.Slice())
	fmt.Fprintln(&b, "offline", view.OfflinePartitionCount, "imbalance", view.PreferredReplicaImbalanceCount)
	fmt.Fprintln(&b, "reassigning", view.ReassigningCount())
	fmt.Fprintln(&b, "unreadable", unreadableTopics, unreadablePartitions, s.unreadableCount)

	for topic := range view.Entries() {
		dumpTopic(&b, s, topic)
	}
	for _, name := range cow.Keys(&s.topics) {
		for _, n := range s.findTopic(name).partitionZnodes {
			if p := view.Partition(model.TP(name, n)); p == nil || p.Assignment == nil {
				fmt.Fprintln(&b, "unassigned partition", name, n)
			}
		}
	}
	for topic := range view.TopicsIneligibleForDeletion.All() {
		fmt.Fprintln(&b, "ineligible", topic, view.IneligibleReason(topic))
	}
	for topic := range s.SettingsWithoutTopic() {
		z, _ := s.Znode(model.TopicConfigPath(topic))
		fmt.Fprintln(&b, "config without a topic", z.Path, string(z.Data), z.Stat.Version, z.Err)
	}
	for topic := range s.Topics() {
		fmt.Fprintln(&b, topic, s.UncleanElectionEnabled(topic.Name), s.Configs(topic.Name))
		if topic.Deleting {
			fmt.Fprintln(&b, s.IneligibleReasons(topic.Name), s.BlockedBy(topic.Name))
		}
	}
	return b.String()
}

func dumpTopic(w io.Writer, s *Cluster, topic *model.Topic) {
	fmt.Fprintln(w, topic.Name, topic.ID, topic.Known, topic.Unreadable)
	fmt.Fprintln(w, topic.PartitionCounts, topic.ReplicaCounts, topic.Reassigning)
	for n, p := range topic.Entries() {
		fmt.Fprintln(w, n, p.Assignment, p.Leadership, p.State, p.Reassigning, p.Unreadable, p.Replicas)
		if topic.Known && p.Assignment != nil {
			fmt.Fprintln(w, s.Why(model.TP(topic.Name, n)))
		}
	}
}

// drawZnode returns a random change. Six in ten delete the znode, damage it or make it unreadable.
func drawZnode(t *rapid.T) model.Znode {
	z := drawValidZnode(t)
	z.Stat.Version = rapid.Int32Range(0, 3).Draw(t, "version")

	switch rapid.IntRange(0, 9).Draw(t, "damage") {
	case 0, 1, 2:
		return model.Znode{Path: z.Path, Missing: true}
	case 3:
		z.Data = []byte("{not json")
	case 4:
		z.Data = []byte("{}")
	case 5:
		return model.Znode{Path: z.Path, Err: "NOAUTH"}
	}
	return z
}

// drawValidZnode returns a znode of a topic or a broker. There are only two topics and three brokers,
// so that the znodes affect each other. Replica lists may also name broker 4, which never registers.
func drawValidZnode(t *rapid.T) model.Znode {
	topic := rapid.SampledFrom([]string{"a", "b"}).Draw(t, "topic")
	tp := model.TP(topic, rapid.Int32Range(0, 2).Draw(t, "partition"))
	broker := rapid.Int32Range(1, 3).Draw(t, "broker")
	brokerLists := rapid.SliceOfN(rapid.Int32Range(1, 4), 0, 3)

	switch rapid.IntRange(0, 8).Draw(t, "kind") {
	case 0, 1:
		return model.Znode{Path: model.TopicPath(topic), Data: model.EncodeTopic(drawAssignment(t, brokerLists))}
	case 2, 3:
		var leadership model.LeaderIsrAndControllerEpoch
		leadership.Leader = rapid.Int32Range(model.NoLeader, 4).Draw(t, "leader")
		leadership.ISR = brokerLists.Draw(t, "isr")
		return model.Znode{Path: model.TopicPartitionStatePath(tp), Data: model.EncodePartitionState(leadership)}
	case 4:
		return model.Znode{Path: model.BrokerIDPath(broker), Data: encodeRegistration("h", broker)}
	case 5:
		return model.Znode{Path: model.DeleteTopicPath(topic)}
	case 6:
		return model.Znode{Path: model.TopicPartitionPath(tp)}
	case 7:
		return model.Znode{Path: model.TopicPartitionsPath(topic)}
	default:
		unclean := rapid.SampledFrom([]string{"true", "false"}).Draw(t, "unclean")
		config := model.EncodeConfig(map[string]string{model.UncleanSetting: unclean})
		return model.Znode{Path: model.TopicConfigPath(topic), Data: config}
	}
}

// drawAssignment returns a topic with some of the partitions 0 to 2, a few of them being reassigned.
func drawAssignment(t *rapid.T, brokerLists *rapid.Generator[[]int32]) model.TopicAssignment {
	topic := model.TopicAssignment{ID: model.Uuid{rapid.Byte().Draw(t, "id")}}
	for n := range int32(3) {
		if !rapid.Bool().Draw(t, "listed") {
			continue
		}
		partition := model.PartitionAssignment{Partition: n}
		partition.Replicas = brokerLists.Draw(t, "replicas")
		if rapid.IntRange(0, 3).Draw(t, "moving") == 0 {
			partition.Adding = brokerLists.Draw(t, "adding")
		}
		topic.Partitions = append(topic.Partitions, partition)
	}
	return topic
}
