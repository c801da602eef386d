package panes

import (
	"cmp"
	"slices"

	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/facts"
	"kstate/ui/internal/words"
)

// This file draws the panes that show a replica grid, with a row for each partition and a column
// for each broker. The panes can't be scrolled, so they put the unhealthy partitions first:
//
//	─ By broker ─  1  2  3 ─────────────────────────
//	 orders-1      ◌  ✗  ◌
//	 clicks-0      ●  ✗  ○
//	 and 3 more  ✗ down  ◌ out of sync  ● leader

const (
	// GridTitle is the title of a grid pane.
	GridTitle = "By broker"

	// MinGridHeight is the height that a grid pane should get at least: a header and three partitions.
	MinGridHeight = 4
)

// drawGridPane draws as many of the rows as fit. They are the first of total partitions.
func drawGridPane(a area, f *model.Frame, rows []GridRow, total int,
	brokers []model.BrokerStatus, labels rowLabeling) {
	grid := FitGrid(a.W, preferredNameWidth(rows, total, labels), brokers)
	grid.rowLabels = labels

	// If only some brokers fit, prefer the unhealthy ones.
	omitsBrokers := len(grid.Brokers) < len(brokers)
	if omitsBrokers {
		grid.Brokers = facts.WorstBrokers(f, brokers, len(grid.Brokers))
		slices.SortFunc(grid.Brokers, func(a, b model.BrokerStatus) int { return cmp.Compare(a.ID, b.ID) })
	}

	header := a.Take(titleRows)
	header.Title(GridTitle, false, "")
	grid.DrawHeader(header)

	// The last row becomes a footer if there are omissions to count or symbols to explain.
	shown := min(len(rows), a.H)
	omitsPartitions := shown < total
	isShort := titleRows+a.H < MinGridHeight
	needsLegend := !grid.isWide && a.H > 1
	if omitsPartitions && isShort && !omitsBrokers && grid.isWide {
		// A footer would take half of the rows, so the count replaces the title instead.
		title := header.Sub(0, 0, len(GridTitle)+frameWidth, 1)
		title.Title(itoa(shown)+" of "+words.RoundedCount(total), false, "")
	} else if omitsPartitions || omitsBrokers || needsLegend {
		shown = max(0, min(shown, a.H-1))
	}

	for y, row := range rows[:shown] {
		grid.DrawRow(a, y, f, row)
		a.Sub(0, y, a.W, 1).AddTarget(model.PartitionAsSubject(row.Name))
	}

	footer := omissionsLine(shown, total, len(grid.Brokers), len(brokers))
	if !grid.isWide {
		slices.SortStableFunc(grid.drawnSigns, mostStrikingFirst)
		footer = append(footer, SignsLegend(grid.drawnSigns, a.W-canvas.Width(footer.Text()))...)
	}
	a.PutLine(shown, footer)
}

// preferredNameWidth returns the width that the grid's first column needs for its title and row labels.
func preferredNameWidth(rows []GridRow, total int, labels rowLabeling) int {
	if labels == labelByNumber {
		return len("partition " + itoa(total))
	}

	width := len(GridTitle) + frameWidth - canvas.Margin
	for _, row := range rows {
		width = max(width, canvas.Width(row.Name.String()))
	}
	return width
}

// omissionsLine says how many partitions and brokers a grid leaves out. It returns nil if the grid is complete.
func omissionsLine(shownPartitions, partitions, shownBrokers, brokers int) line {
	if shownPartitions == 0 && partitions > 0 {
		return line{{faint, " no room for " + model.Plural(partitions, "partition") + " "}}
	}

	var row line
	if shownPartitions < partitions {
		row = append(row, span{faint, " and " + itoa(partitions-shownPartitions) + " more "})
	}
	if shownBrokers < brokers {
		row = append(row, span{faint, " " + itoa(shownBrokers) + " of " + itoa(brokers) + " brokers "})
	}
	return row
}

// mostStrikingFirst orders the signs of a legend. It relies on the order of canvas's styles, in
// which bad comes after warn, good and plain.
func mostStrikingFirst(a, b ReplicaSign) int { return cmp.Compare(b.style, a.style) }

// DrawTopicGrid draws the replica grid for a topic, with unhealthy partitions first. It marks the replicas whose
// transition has failed.
func DrawTopicGrid(a area, f *model.Frame, topic *model.Topic, failed ...model.Replica) {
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
	drawGridPane(a, f, rows, topic.PartitionCount(), scan.brokers, labels)
}

// A topicScan is the result of looking through a topic's partitions.
type topicScan struct {
	withBadReplica []model.TopicPartition // the first partitions with a replica whose sign is in the bad style
	others         []model.TopicPartition // the first partitions without one
	brokers        []model.BrokerStatus   // the brokers that may have a replica of the topic
}

// scanTopic divides a topic's partitions into two lists of at most limit entries, and finds their
// brokers. It stops early in a very large topic, because it runs for each frame.
func scanTopic(f *model.Frame, topic *model.Topic, limit int, rowOf func(model.TopicPartition) GridRow) topicScan {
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
		list := &scan.others
		for _, broker := range p.Assignment.Replicas {
			hasReplica[broker] = true
			if row.sign(f, broker).style == bad {
				list = &scan.withBadReplica
			}
		}
		if len(*list) < limit {
			*list = append(*list, tp)
		}

		scanned++
		if scanned == facts.MaxPartitionsSearched {
			break
		}
	}

	// Only a complete scan can rule a broker out.
	scan.brokers = slices.Clone(f.Brokers)
	if scanned == topic.PartitionCount() {
		scan.brokers = slices.DeleteFunc(scan.brokers, func(b model.BrokerStatus) bool { return !hasReplica[b.ID] })
	}
	return scan
}

// DrawWorstPartitions draws a replica grid that lists the partitions with the most severe problems
// first. If the cluster has more than MaxDots partitions, it lists unhealthy topics instead,
// because a few rows wouldn't be representative.
func DrawWorstPartitions(a area, f *model.Frame, failed ...model.Replica) {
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
	drawGridPane(a, f, rows, f.Cluster().PartitionCount(), f.Brokers, labelByName)
}

// anyTopic makes reportedPartitions return the partitions of all topics.
const anyTopic = ""

// reportedPartitions returns the topic's partitions that appear in the "Needs attention" list. Those
// with errors come first, then those with warnings. It takes at most limit from each entry of the list.
func reportedPartitions(attention *model.Attention, topic string, limit int) []model.TopicPartition {
	beforeTopic := model.TP(topic, -1) // sorts just before the topic's first partition

	var reported []model.TopicPartition
	for _, severity := range []model.Severity{model.SeverityError, model.SeverityWarning} {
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

// drawProblemTopics lists the worst topics, each with a note on its most urgent problem. In a
// narrow pane, the note goes below the name.
func drawProblemTopics(a area, f *model.Frame) {
	const (
		minNoteWidth      = len(" 100 under-replicated")
		minOneRowWidth    = 2*minNoteWidth + words.MaxShortNameWidth/2
		stackedNoteIndent = 3
	)
	isStacked := a.W < minOneRowWidth
	rowsPerTopic := 1
	if isStacked {
		rowsPerTopic = 2
	}

	names := facts.WorstFirst(f).Troubled()
	shown := min(len(names), (a.H-titleRows)/rowsPerTopic)
	info := itoa(len(names))
	if shown < len(names) {
		info = itoa(shown) + " of " + info
	}
	a = a.Title("Problem topics", false, info)

	for _, name := range names[:max(0, shown)] {
		if !f.View.KnowsTopic(name) {
			continue
		}

		topic := facts.TopicRowOf(f, name)
		entry := a.Take(rowsPerTopic)
		nameWidth := a.W - canvas.Margin
		if isStacked {
			entry.Put(stackedNoteIndent, 1, TopicStyle(topic), topic.WorstNote())
		} else {
			nameWidth -= max(minNoteWidth, a.W/3)
			entry.Put(canvas.Margin+nameWidth+1, 0, TopicStyle(topic), topic.WorstNote())
		}
		entry.Put(canvas.Margin, 0, plain, words.ShortName(f.View, name, nameWidth))
		entry.AddTarget(words.TopicSubject(name))
	}
}
