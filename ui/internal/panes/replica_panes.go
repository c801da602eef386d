package panes

import (
	"slices"

	"kstate/model"
	"kstate/model/finding"
	"kstate/model/frame"
	"kstate/model/history"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/facts"
	"kstate/ui/internal/words"
)

// This file chooses the partitions for the replica grids of a topic and of the whole cluster. A
// gridPane can't be scrolled, so the partitions in the "Needs attention" list come first, and other
// unhealthy ones next.

// DrawTopicGrid draws the replica grid for a topic, with unhealthy partitions first. It marks the
// replicas whose transition has failed.
func DrawTopicGrid(a area, f *frame.Frame, topic *model.Topic, failed ...model.Replica) {
	isQueued := f.Cluster().IsQueued(topic.Name)
	rowOf := func(tp model.TopicPartition) GridRow {
		row := GridRowOf(f, facts.PartitionRow(f, tp, topic.Partition(tp.Partition), isQueued))
		row.failed = failed
		return row
	}
	scan := scanTopic(f, topic, a.H, rowOf)

	var rows []GridRow
	reported := reportedPartitions(f.Attention, topic.Name, a.H)
	for _, tp := range firstDistinct(a.H, reported, scan.withBadReplica, scan.others) {
		if p := topic.Partition(tp.Partition); p != nil && p.Assignment != nil {
			rows = append(rows, rowOf(tp))
		}
	}

	labels := labelByName
	if canvas.Width(topic.Name) > words.MaxShortNameWidth {
		labels = labelByNumber
	}
	pane := gridPane{rows: rows, total: topic.PartitionCount(), brokers: scan.brokers, labels: labels}
	pane.draw(a, f)
}

// A topicScan is the result of looking through a topic's partitions.
type topicScan struct {
	withBadReplica []model.TopicPartition // the first partitions with a replica whose sign is in the bad style
	others         []model.TopicPartition // the first partitions without one
	brokers        []history.BrokerStatus // the brokers that may have a replica of the topic
}

// scanTopic divides a topic's partitions into two lists of at most limit entries, and finds their
// brokers. It stops early in a very large topic, because it runs for each frame.
func scanTopic(f *frame.Frame, topic *model.Topic, limit int, rowOf func(model.TopicPartition) GridRow) topicScan {
	var scan topicScan
	hasReplica := map[int32]bool{}
	scanned := 0
	for number, p := range topic.Partitions() {
		// A removed replica leaves the assignment one step before the controller forgets its state.
		for _, replica := range p.Replicas {
			hasReplica[replica.Broker] = true
		}

		tp := model.TP(topic.Name, number)
		row := rowOf(tp)
		isBad := false
		for _, broker := range p.Assignment.Replicas {
			hasReplica[broker] = true
			isBad = isBad || row.sign(f, broker).style == bad
		}

		if isBad && len(scan.withBadReplica) < limit {
			scan.withBadReplica = append(scan.withBadReplica, tp)
		}
		if !isBad && len(scan.others) < limit {
			scan.others = append(scan.others, tp)
		}

		scanned++
		if scanned == facts.MaxPartitionsSearched {
			break
		}
	}

	// Only a complete scan can rule a broker out.
	scan.brokers = slices.Clone(f.Brokers)
	if scanned == topic.PartitionCount() {
		scan.brokers = slices.DeleteFunc(scan.brokers, func(b history.BrokerStatus) bool { return !hasReplica[b.ID] })
	}
	return scan
}

// DrawWorstPartitions draws a replica grid that lists the partitions with the most severe problems
// first. If the cluster has more than MaxDots partitions, it lists unhealthy topics instead,
// because a few rows wouldn't be representative.
func DrawWorstPartitions(a area, f *frame.Frame, failed ...model.Replica) {
	if f.Cluster().PartitionCount() > MaxDots {
		drawProblemTopics(a, f)
		return
	}

	ranking := facts.PartitionSource{View: f.Cluster(), Ranking: facts.RankPartitions(f)}
	var topRanked []model.TopicPartition
	for tp, ok := ranking.First(); ok && len(topRanked) < a.H; tp, ok = ranking.After(tp) {
		topRanked = append(topRanked, tp)
	}

	// The findings can lag behind the frame, so a reported partition may no longer exist.
	var rows []GridRow
	reported := reportedPartitions(f.Attention, anyTopic, a.H)
	for _, tp := range firstDistinct(a.H, reported, topRanked) {
		if ranking.Has(tp) {
			row := GridRowOf(f, facts.PartitionRowOf(f, tp))
			row.failed = failed
			rows = append(rows, row)
		}
	}
	pane := gridPane{rows: rows, total: f.Cluster().PartitionCount(), brokers: f.Brokers, labels: labelByName}
	pane.draw(a, f)
}

// anyTopic makes reportedPartitions return the partitions of all topics.
const anyTopic = ""

// reportedPartitions returns the topic's partitions that appear in the "Needs attention" list. Those
// with errors come first, then those with warnings. It takes at most limit from each entry of the list.
func reportedPartitions(attention *finding.Attention, topic string, limit int) []model.TopicPartition {
	beforeTopic := model.TP(topic, -1) // sorts just before the topic's first partition

	var reported []model.TopicPartition
	for _, severity := range []finding.Severity{finding.SeverityError, finding.SeverityWarning} {
		for concern := range attention.All {
			if concern.Severity != severity {
				continue
			}

			start, _ := slices.BinarySearchFunc(concern.Partitions, beforeTopic, model.TopicPartition.Compare)
			end := min(start+limit, len(concern.Partitions))
			for _, tp := range concern.Partitions[start:end] {
				if topic == anyTopic || tp.Topic == topic {
					reported = append(reported, tp)
				}
			}
		}
	}
	return reported
}

// firstDistinct returns the first n distinct partitions in the concatenation of the lists.
func firstDistinct(n int, lists ...[]model.TopicPartition) []model.TopicPartition {
	var distinct []model.TopicPartition
	for _, tp := range slices.Concat(lists...) {
		if len(distinct) < n && !slices.Contains(distinct, tp) {
			distinct = append(distinct, tp)
		}
	}
	return distinct
}
