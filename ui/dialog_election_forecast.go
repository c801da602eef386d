package ui

import (
	"cmp"
	"slices"

	"kstate/model"
	"kstate/ui/internal/words"
)

// A forecast is a preview of a leadership change, formatted for the election dialog. It is built
// from the preview of an election (dialog_election_strategy.go), of a reordering of replicas
// (dialog_election_reorder_plan.go) or of a broker's failure or shutdown (dialog_election_stop.go).
type forecast struct {
	preview     *model.ElectionPreview // the preview that it formats; nil for a reordering
	description string                 // of a reordering, such as "drain broker 1"

	// What the dialog shows.
	outcome  line // how many leaders change
	risk     line // what could be lost or break
	warnings []string
	groups   []forecastGroup
	leaders  []model.LeaderCount // for each broker, before and after

	// What y does.
	command model.Command // nil if there is nothing to do
	verb    string        // the key's label, such as "elect 3 leaders"
	harmful bool          // the command would lose records or elect a leader that is not advised

	// What speaks against it.
	objections    leaderObjections
	atRisk        []model.TopicPartition // a few of the partitions that would lose records
	betterReplica *model.PreviewResult   // the first result for which another replica would lose less, or nil
}

func (fc *forecast) isReordering() bool { return fc.preview == nil }

func (fc *forecast) canRun() bool { return fc.command != nil }

// A forecastGroup is a set of partitions in a forecast that have the same outcome.
type forecastGroup struct {
	effect model.ElectionEffect
	title  string // replaces the effect's usual title, if set
	count  int    // the number of partitions

	// For partitions whose leader cannot change.
	reason    string // includes the count, as in "3 prefer broker 4, which is down"
	blockedBy int32  // the broker that is in the way, or model.NoBroker

	// The rows are built on demand, because there can be very many.
	rows     intRangeSource // their indexes, from 0
	row      func(f *model.Frame, index int) forecastRow
	byTopic  bool // each row is a topic instead of a partition
	unlisted int  // the number of partitions that no row covers
}

var electionEffectTitles = [...]string{
	model.ChangesUncleanly: "Unclean elections",
	model.ChangesLeader:    "Will change",
	model.CannotChange:     "Cannot change",
	model.ElectsAgain:      "Same leader, new leader epoch",
	model.NotNeeded:        "Unchanged",
}

func (g *forecastGroup) heading() string { return cmp.Or(g.title, electionEffectTitles[g.effect]) }

func (g *forecastGroup) rowCount() int { return g.rows.to }

// A forecastRow describes the predicted leader change for one partition, or for a whole topic if
// the rows are grouped by topic.
type forecastRow struct {
	model.TopicPartition
	oldLeader, newLeader int32
	detail               string // such as the new ISR
	warning              string
	why                  []line // explains the result while the row is selected

	// partitions is the number of partitions in the row of a topic, and 0 in any other row. The other
	// fields then describe the first of those partitions.
	partitions int
}

func (r *forecastRow) isTopic() bool { return r.partitions > 0 }

// name returns the row's topic or partition, shortened to the given width.
func (r *forecastRow) name(v *model.View, width int) string {
	if r.isTopic() {
		return words.ShortName(v, r.Topic, width)
	}
	return words.ShortPartition(v, r.TopicPartition, width)
}

// addGroup adds a group whose rows are sorted partitions. topicOf returns the topic of a row. If the
// partitions belong to several topics and would be tedious to read, each topic gets one row instead.
func (fc *forecast) addGroup(group forecastGroup, topicOf func(index int) string) {
	const maxPartitionRows = 12

	group.unlisted = group.count - group.rowCount()

	// Find the range of rows that belongs to each topic.
	var topics []intRangeSource
	for i := range group.rowCount() {
		if i == 0 || topicOf(i) != topicOf(i-1) {
			topics = append(topics, intRangeSource{from: i})
		}
		topics[len(topics)-1].to = i + 1
	}

	// Also summarize if one of Kafka's internal topics would come before the operator's own.
	if len(topics) > 1 && (group.count > maxPartitionRows || model.IsInternalTopic(topicOf(0))) {
		group.summarizeByTopic(topics, topicOf)
	}
	fc.groups = append(fc.groups, group)
}

// summarizeByTopic replaces the group's rows with one for each topic, with Kafka's internal topics
// last. Each element of topics is the range of the present rows that belongs to one topic.
func (g *forecastGroup) summarizeByTopic(topics []intRangeSource, topicOf func(index int) string) {
	// If the list was cut short, its last topic may be incomplete, so leave that out too.
	if g.unlisted > 0 {
		last := len(topics) - 1
		g.unlisted = g.count - topics[last].from
		topics = topics[:last]
	}
	slices.SortStableFunc(topics, func(a, b intRangeSource) int {
		return model.InternalLast(topicOf(a.from), topicOf(b.from))
	})

	partitionRow := g.row
	g.byTopic = true
	g.rows.to = len(topics)
	g.row = func(f *model.Frame, index int) forecastRow {
		topic := topics[index]
		row := partitionRow(f, topic.from)
		row.partitions = topic.to - topic.from
		row.detail = ""
		return row
	}
}
