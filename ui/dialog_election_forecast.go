package ui

import (
	"cmp"
	"fmt"
	"slices"

	"kstate/model"
	"kstate/ui/internal/dump"
	"kstate/ui/internal/facts"
	"kstate/ui/internal/words"
)

// A forecast is a preview of a leadership change, formatted for the election dialog. It is built
// from the preview of an election (this file), of a reordering of replicas
// (dialog_election_reorder.go) or of a broker's failure or shutdown (dialog_election_stop.go).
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
	harmful bool          // run would lose records or elect a leader that is not advised

	// The new leaders that are not advised, for example because their broker is flapping.
	objectionCount int
	firstObjection struct {
		partition model.TopicPartition
		why       string
	}

	// The unclean elections.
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

// lessEvenPrefix begins the warning that an election worsens the balance, both in a forecast and in a plan.
const lessEvenPrefix = "leadership will be less balanced"

// forecastOfElection formats the preview of one of Kafka's election strategies.
func forecastOfElection(f *model.Frame, p *model.ElectionPreview) *forecast {
	if p.Stop != nil {
		return forecastOfStop(f, p)
	}

	fc := &forecast{preview: p, leaders: p.Leaders, outcome: line{{strong, p.Tally.String() + " "}}}
	for _, group := range p.Groups {
		fc.addPreviewGroup(p, group)
	}
	fc.warnOfOfflinePartitions(f.Cluster(), p)

	changes := p.Tally.Changes()
	if changes == 0 {
		return fc
	}

	reelected := p.Tally[model.ElectsAgain]
	if reelected > 0 {
		text := "The leader epoch will be bumped for " + itoa(reelected) + " of them. "
		fc.outcome = append(fc.outcome, span{plain, text})
	}
	if p.Uneven {
		fc.warnings = append(fc.warnings, words.Capitalized(lessEvenPrefix)+". To even it out, choose balance instead")
	}

	fc.checkUncleanElections(f, p)
	for i := range p.Results {
		if result := &p.Results[i]; result.Effect() == model.ChangesLeader {
			fc.checkNewLeader(f, result.TopicPartition, result.Verdict.Leader)
		}
	}
	fc.assessRisk(f)

	// The operator confirms a single lossy election by typing the partition's name. Narrow the scope,
	// so that no other partition can join that election later.
	command := model.RunElection{Strategy: p.Strategy, Scope: p.Scope}
	if changes+reelected == 1 && len(fc.atRisk) == 1 {
		command.Scope = model.Scope{Subject: model.PartitionAsSubject(fc.atRisk[0])}
	}
	fc.command = command
	fc.verb = "elect " + model.Plural(changes, "leader")
	return fc
}

// addPreviewGroup adds the group for source, which is one of p.Groups.
func (fc *forecast) addPreviewGroup(p *model.ElectionPreview, source model.PreviewGroup) {
	result := func(index int) *model.PreviewResult { return &p.Results[source.Shown[index]] }
	group := forecastGroup{
		effect:    source.Effect,
		count:     source.Count,
		blockedBy: model.NoBroker,
		rows:      intRangeSource{to: len(source.Shown)},
		row:       func(f *model.Frame, index int) forecastRow { return electionResultRow(f, p, result(index)) },
	}
	if source.Effect == model.CannotChange {
		group.reason, group.blockedBy = whyLeaderStays(result(0), source.Count)
	}
	fc.addGroup(group, func(index int) string { return result(index).Topic })
}

// warnOfOfflinePartitions warns of the partitions in p's scope that the election leaves offline.
func (fc *forecast) warnOfOfflinePartitions(v *model.View, p *model.ElectionPreview) {
	offline := findUnelectable(v, p.Scope.Subject)
	if text := offline.noReplicaWarning(v); text != "" {
		fc.warnings = append(fc.warnings, text)
	}

	isUnclean := p.Strategy == model.OfflineUncleanStrategy || p.Tally[model.ChangesUncleanly] > 0
	if text := offline.uncleanWarning(); text != "" && !isUnclean {
		fc.warnings = append(fc.warnings, text)
	}
}

// checkNewLeader records any objection to making broker the leader of tp. Objections to a whole
// broker are left to assessRisk.
func (fc *forecast) checkNewLeader(f *model.Frame, tp model.TopicPartition, broker int32) {
	why := objectionToReplica(f, tp, broker)
	if !fc.isReordering() {
		why = cmp.Or(fc.preview.PossibleLosses[tp], why)
	}
	if why == "" {
		return
	}

	if fc.objectionCount == 0 {
		fc.firstObjection.partition = tp
		fc.firstObjection.why = why
	}
	fc.objectionCount++
}

// assessRisk sets fc.risk and fc.harmful, once the groups and objections are complete.
func (fc *forecast) assessRisk(f *model.Frame) {
	addHarm := func(text string) {
		fc.risk = append(fc.risk, span{bad, text + " "})
		fc.harmful = true
	}

	first := fc.firstObjection
	switch {
	case fc.objectionCount == 1:
		addHarm(fmt.Sprintf("Not advised for %s: %s.", first.partition, first.why))
	case fc.objectionCount > 1:
		addHarm(fmt.Sprintf("Not advised for %d partitions, such as %s: %s.",
			fc.objectionCount, first.partition, first.why))
	}

	// Unclean elections, if there are any, are the first group.
	if group := &fc.groups[0]; group.effect == model.ChangesUncleanly {
		example := group.row(f, 0).TopicPartition
		addHarm(model.LossText([]model.TopicPartition{example}, group.count))
	}

	for _, count := range fc.leaders {
		if why := facts.ReportOf(f, count.Broker).Unfit; why != "" && count.Gains > 0 {
			partitions := model.Plural(count.Gains, "partition")
			addHarm("Not advised: writes to " + partitions + " would fail because " + why + ".")
		}
	}

	if !fc.harmful {
		fc.risk = append(fc.risk, span{good, model.LossText(nil, 0)})
	}
}

// whyLeaderStays says why count partitions with results like r keep their leaders. If their preferred
// replica can't be elected, it also returns that broker. Otherwise blockedBy is model.NoBroker.
func whyLeaderStays(r *model.PreviewResult, count int) (reason string, blockedBy int32) {
	candidates := r.Verdict.Candidates
	if r.Error != model.ErrPreferredLeaderNotAvailable || len(candidates) == 0 || candidates[0].Electable() {
		return model.Plural(count, "partition") + ": " + r.Why, model.NoBroker
	}

	preferred := &candidates[0]
	var obstacle string
	switch {
	case !preferred.Registered:
		obstacle = "which is down"
	case preferred.OfflineDir:
		obstacle = "whose log directory has failed"
	case preferred.ShuttingDown:
		obstacle = "which is shutting down"
	default:
		obstacle = "which is not in sync"
	}

	verb := "prefer"
	if count == 1 {
		verb = "prefers"
	}
	return fmt.Sprintf("%d %s broker %d, %s", count, verb, preferred.Broker, obstacle), preferred.Broker
}

// electionResultRow returns the row that shows and explains r, which is one of p's results.
func electionResultRow(f *model.Frame, p *model.ElectionPreview, r *model.PreviewResult) forecastRow {
	tp := r.TopicPartition
	verdict := &r.Verdict
	row := forecastRow{TopicPartition: tp, oldLeader: r.OldLeader, newLeader: r.OldLeader}

	row.why = describeCandidates(f, tp, verdict, p.Logs[tp])
	if r.Error != model.ErrNone {
		row.why = append(row.why, line{{faint, r.Error.String() + ": " + r.Why}})
	}
	if note := uncleanConfigNote(f, p, r); note != "" {
		row.why = append(row.why, line{{faint, note}})
	}
	if verdict.New == nil {
		return row // the election would write nothing
	}

	row.newLeader = verdict.Leader
	row.detail = "ISR " + model.JoinIDs(verdict.New.ISR)
	requestText := fmt.Sprintf("Leader epoch %d. LeaderAndIsr recipients: %s.",
		verdict.New.LeaderEpoch, model.IDsOrNone(verdict.Recipients))
	row.why = append(row.why, line{{faint, requestText}})
	if why := cmp.Or(p.PossibleLosses[tp], objectionTo(f, tp, verdict.Leader)); why != "" {
		row.warning = "not advised: " + why
	}
	return row
}

// objectionTo returns why broker must not be made the leader of tp, or "" if nothing speaks against it.
func objectionTo(f *model.Frame, tp model.TopicPartition, broker int32) string {
	return cmp.Or(objectionToReplica(f, tp, broker), facts.ReportOf(f, broker).Unfit)
}

// objectionToReplica is like objectionTo, but ignores problems that affect the whole broker.
func objectionToReplica(f *model.Frame, tp model.TopicPartition, broker int32) string {
	if why := facts.ReportOf(f, broker).UnfitFor[tp]; why != "" {
		return why
	}
	if f.Attention != nil && f.Attention.Flapping[model.Replica{TopicPartition: tp, Broker: broker}] {
		return "broker " + itoa(broker) + " is flapping"
	}
	return ""
}

// uncleanConfigNote says whether the config allows an unclean election of r's partition, or why the
// config isn't read. It returns "" if the strategy has nothing to do with that config.
func uncleanConfigNote(f *model.Frame, p *model.ElectionPreview, r *model.PreviewResult) string {
	setting := p.Settings[r.Topic]

	// If kstate is not the controller, it can't see the default in the controller's server.properties.
	if f.Mode.Beside() && p.ByDefault[r.Topic] {
		setting = model.UncleanSetting + "=false, unless set in server.properties"
	}
	return cmp.Or(dump.NoUncleanNeeded(&r.Verdict), setting)
}

// describeCandidates returns a line for each replica that an election considers, with what its
// broker has reported. If the loss from an unclean election is known, a line about that comes first.
func describeCandidates(f *model.Frame, tp model.TopicPartition, verdict *model.Verdict, logs model.LogEnds) []line {
	lines := dump.CandidateLines(verdict)
	for i, candidate := range verdict.Candidates {
		if end, known := logs.ByBroker[candidate.Broker]; known {
			lines[i] = append(lines[i], span{plain, "; its log ends at " + itoa(end)})
		}
		if why := objectionTo(f, tp, candidate.Broker); why != "" {
			lines[i] = append(lines[i], span{bad, ", but " + why})
		}
	}

	if logs.Loss != "" {
		lines = slices.Insert(lines, 0, line{{bad, logs.Loss}, {faint, words.AskedAgo(f)}})
	}
	return lines
}
