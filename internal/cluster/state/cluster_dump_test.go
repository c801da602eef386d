package state

import (
	"fmt"
	"io"
	"strings"

	"kstate/internal/util/cow"
	"kstate/model"
	"kstate/model/znode"
)

// dumpCluster prints a cluster's conclusions, one to a line, so that two clusters can be compared as text.
func dumpCluster(s *Cluster) string {
	var b strings.Builder
	dumpTotals(&b, s)
	for topic := range s.View().Entries() {
		dumpTopic(&b, s, topic)
	}
	dumpStrayZnodes(&b, s)
	dumpConfigsAndDeletions(&b, s)
	return b.String()
}

func dumpTotals(w io.Writer, s *Cluster) {
	view := s.View()
	unreadableTopics, unreadablePartitions := view.UnreadableCounts()

	fmt.Fprintln(w, "role:", s.Role())
	fmt.Fprintln(w, "brokers:", s.Brokers())
	fmt.Fprintln(w, "health:", s.Health())
	fmt.Fprintln(w, "znode errors:", s.ZnodeErrors())
	fmt.Fprintln(w, "partitions by state:", view.PartitionCounts)
	fmt.Fprintln(w, "replicas by state:", view.ReplicaCounts)
	fmt.Fprintln(w, "deletions queued:", view.TopicsToBeDeleted.Slice())
	fmt.Fprintln(w, "deletions started:", view.TopicsWithDeletionStarted.Slice())
	fmt.Fprintln(w, "offline partitions:", view.OfflinePartitionCount)
	fmt.Fprintln(w, "imbalance:", view.PreferredReplicaImbalanceCount)
	fmt.Fprintln(w, "reassigning:", view.ReassigningCount())
	fmt.Fprintln(w, "unreadable topics:", unreadableTopics)
	fmt.Fprintln(w, "unreadable partitions:", unreadablePartitions)
	fmt.Fprintln(w, "unreadable znodes:", s.unreadableCount)
}

func dumpTopic(w io.Writer, s *Cluster, topic *model.Topic) {
	fmt.Fprintln(w, "topic", topic.Name, "with ID", topic.ID)
	fmt.Fprintln(w, "  known:", topic.Known, "unreadable:", topic.Unreadable, "reassigning:", topic.Reassigning)
	fmt.Fprintln(w, "  partitions by state:", topic.PartitionCounts, "replicas by state:", topic.ReplicaCounts)

	for n, p := range topic.Entries() {
		fmt.Fprintln(w, "  partition", n, "in state", p.State)
		fmt.Fprintln(w, "    assignment:", p.Assignment, "leadership:", p.Leadership, "replicas:", p.Replicas)
		fmt.Fprintln(w, "    reassigning:", p.Reassigning, "unreadable:", p.Unreadable)
		if topic.Known && p.Assignment != nil {
			fmt.Fprintln(w, "    explanation:", s.Why(model.TP(topic.Name, n)))
		}
	}
}

// dumpStrayZnodes prints the partitions that no assignment lists, and the configs of missing topics.
func dumpStrayZnodes(w io.Writer, s *Cluster) {
	for _, topic := range cow.Keys(&s.topics) {
		for _, n := range s.findTopic(topic).partitionZnodes {
			partition := s.View().Partition(model.TP(topic, n))
			if partition == nil || partition.Assignment == nil {
				fmt.Fprintln(w, "unassigned partition:", topic, n)
			}
		}
	}
	for topic := range s.SettingsWithoutTopic() {
		z, _ := s.Znode(znode.TopicConfigPath(topic))
		fmt.Fprintln(w, "stray config:", z.Path, "data:", string(z.Data), "version:", z.Stat.Version, "error:", z.Err)
	}
}

func dumpConfigsAndDeletions(w io.Writer, s *Cluster) {
	for topic := range s.View().TopicsIneligibleForDeletion.All() {
		fmt.Fprintln(w, "ineligible for deletion:", topic, "because:", s.View().IneligibleReason(topic))
	}
	for topic := range s.Topics() {
		fmt.Fprintln(w, "topic summary:", topic)
		fmt.Fprintln(w, "  unclean election:", s.UncleanElectionEnabled(topic.Name), "configs:", s.Configs(topic.Name))
		if topic.Deleting {
			fmt.Fprintln(w, "  ineligible because:", s.IneligibleReasons(topic.Name), "blocked by:", s.BlockedBy(topic.Name))
		}
	}
}
