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

// A forecast is a preview of a leadership change, formatted for the election dialog.
type forecast struct {
	of       *model.ElectionPreview // nil if replicas are reordered
	what     string                 // of such a change
	outcome  line
	risk     line
	warnings []string
	groups   []forecastGroup
	leaders  []model.LeaderCount

	run  model.Command // nil if there is nothing to do
	verb string        // what that does
	harm string        // what it loses or breaks; empty if nothing

	unadvised      int // new leaders to which there is an objection
	firstUnadvised model.TopicPartition
	objection      string // to the leader of that one

	atRisk []model.TopicPartition // a few of those that lose records
	better *model.PreviewResult   // the first for which another replica would lose less; may be nil
}

// A forecastGroup is a set of partitions in a forecast that have the same outcome.
type forecastGroup struct {
	effect   model.ElectionEffect
	title    string // if not that of the effect
	reason   string // with the count; only for those that cannot change
	waitsFor int32  // the broker that is in the way, or NoBroker
	count    int
	rows     numbers
	byTopic  bool // each row is a topic
	unlisted int  // partitions that are in no row
	row      func(f *model.Frame, i int) forecastRow
}

func (g *forecastGroup) heading() string { return cmp.Or(g.title, effectNames[g.effect]) }

// A forecastRow describes the predicted leader change for one partition, or for a whole topic if
// the rows are grouped by topic.
type forecastRow struct {
	model.TopicPartition
	from, to int32
	detail   string
	warning  string
	why      []line

	partitions int // of a row that is a topic; the other fields are about the first of them
}

func (r *forecastRow) name(v *model.View, w int) string {
	if r.partitions > 0 {
		return words.ShortName(v, r.Topic, w)
	}
	return words.ShortPartition(v, r.TopicPartition, w)
}

// add adds a group, whose rows are sorted partitions. Many of several topics get a row for each topic instead,
// Kafka's own last.
func (c *forecast) add(g forecastGroup, topicOf func(row int) string) {
	const few = 12
	g.unlisted = g.count - g.rows.to
	var topics []numbers
	for i := range g.rows.to {
		if i == 0 || topicOf(i) != topicOf(i-1) {
			topics = append(topics, numbers{from: i})
		}
		topics[len(topics)-1].to = i + 1
	}
	if len(topics) > 1 && (g.count > few || model.IsInternalTopic(topicOf(0))) {
		if g.unlisted > 0 { // the last topic may have more
			last := len(topics) - 1
			g.unlisted, topics = g.count-topics[last].from, topics[:last]
		}
		slices.SortStableFunc(topics, func(a, b numbers) int { return model.InternalLast(topicOf(a.from), topicOf(b.from)) })
		partition := g.row
		g.byTopic, g.rows.to = true, len(topics)
		g.row = func(f *model.Frame, i int) forecastRow {
			row := partition(f, topics[i].from)
			row.partitions, row.detail = topics[i].to-topics[i].from, ""
			return row
		}
	}
	c.groups = append(c.groups, g)
}

// lessEven begins the warning of a preview, and also that of a plan.
const lessEven = "leadership will be less balanced"

func forecastOf(f *model.Frame, p *model.ElectionPreview) *forecast {
	if p.Stop != nil {
		return forecastOfStop(f, p)
	}
	c := &forecast{of: p, leaders: p.Leaders, outcome: line{{strong, p.Tally.String() + " "}}}
	for _, g := range p.Groups {
		group := forecastGroup{effect: g.Effect, waitsFor: model.NoBroker, count: g.Count, rows: numbers{0, len(g.Shown)},
			row: func(f *model.Frame, i int) forecastRow { return resultRow(f, p, &p.Results[g.Shown[i]]) }}
		if g.Effect == model.CannotChange {
			group.reason, group.waitsFor = blockedText(&p.Results[g.Shown[0]], g.Count)
		}
		c.add(group, func(i int) string { return p.Results[g.Shown[i]].Topic })
	}
	offline := offlineIn(f.Cluster(), p.Scope.Subject)
	if text := offline.warning(f.Cluster()); text != "" {
		c.warnings = append(c.warnings, text)
	}
	if text := offline.uncleanWarning(); text != "" && p.Strategy != model.OfflineUncleanStrategy && p.Tally[model.ChangesUncleanly] == 0 {
		c.warnings = append(c.warnings, text)
	}
	changes, again := p.Tally.Changes(), p.Tally[model.ElectsAgain]
	if changes == 0 {
		return c
	}
	if p.Uneven {
		c.warnings = append(c.warnings, words.Capitalized(lessEven)+". To even it out, choose balance instead")
	}
	c.verb = "elect " + model.Plural(changes, "leader")
	if again > 0 {
		c.outcome = append(c.outcome, span{plain, "The leader epoch will be bumped for " + itoa(again) + " of them. "})
	}
	run := model.RunElection{Strategy: p.Strategy, Scope: p.Scope}
	c.compareLogs(f, p)
	if changes+again == 1 && len(c.atRisk) == 1 { // it is confirmed by its name, and no other may join it
		run.Scope = model.Scope{Subject: model.PartitionAsSubject(c.atRisk[0])}
	}
	c.run = run
	for i := range p.Results {
		if r := &p.Results[i]; r.Effect() == model.ChangesLeader {
			c.checkLeader(f, r.TopicPartition, r.Verdict.Leader)
		}
	}
	c.judge(f)
	return c
}

// checkLeader notes an objection to a new leader.
func (c *forecast) checkLeader(f *model.Frame, tp model.TopicPartition, broker int32) {
	why := objectionToReplica(f, tp, broker)
	if c.of != nil {
		why = cmp.Or(c.of.PossibleLosses[tp], why)
	}
	if why == "" {
		return
	}
	if c.unadvised++; c.unadvised == 1 {
		c.firstUnadvised, c.objection = tp, why
	}
}

// judge says what the change costs.
func (c *forecast) judge(f *model.Frame) {
	add := func(text string) {
		c.risk = append(c.risk, span{bad, text + " "})
		c.harm += text + " "
	}
	switch {
	case c.unadvised == 1:
		add(fmt.Sprintf("Not advised for %s: %s.", c.firstUnadvised, c.objection))
	case c.unadvised > 1:
		add(fmt.Sprintf("Not advised for %d partitions, such as %s: %s.", c.unadvised, c.firstUnadvised, c.objection))
	}
	if g := &c.groups[0]; g.effect == model.ChangesUncleanly {
		add(model.LossText([]model.TopicPartition{g.row(f, 0).TopicPartition}, g.count))
	}
	for _, b := range c.leaders {
		if why := facts.ReportOf(f, b.Broker).Unfit; why != "" && b.Gains > 0 {
			add("Not advised: writes to " + model.Plural(b.Gains, "partition") + " would fail because " + why + ".")
		}
	}
	if c.harm == "" {
		c.risk = append(c.risk, span{good, model.LossText(nil, 0)})
	}
}

// blockedText says why n partitions like this one keep their leaders, and which broker is in the way.
func blockedText(r *model.PreviewResult, n int) (text string, broker int32) {
	if r.Error != model.ErrPreferredLeaderNotAvailable || len(r.Verdict.Candidates) == 0 || r.Verdict.Candidates[0].Electable() {
		return model.Plural(n, "partition") + ": " + r.Why, model.NoBroker
	}
	first, verb, but := &r.Verdict.Candidates[0], "prefer", "which is not in sync"
	if n == 1 {
		verb = "prefers"
	}
	switch {
	case !first.Registered:
		but = "which is down"
	case first.OfflineDir:
		but = "whose log directory has failed"
	case first.ShuttingDown:
		but = "which is shutting down"
	}
	return fmt.Sprintf("%d %s broker %d, %s", n, verb, first.Broker, but), first.Broker
}

// resultRow shows the result for one partition, and explains it.
func resultRow(f *model.Frame, p *model.ElectionPreview, r *model.PreviewResult) forecastRow {
	v := &r.Verdict
	row := forecastRow{TopicPartition: r.TopicPartition, from: r.OldLeader, to: r.OldLeader}
	row.why = askedCandidates(f, r.TopicPartition, v, p.Logs[r.TopicPartition])
	if r.Error != model.ErrNone {
		row.why = append(row.why, line{{faint, r.Error.String() + ": " + r.Why}})
	}
	if setting := settingOf(f, p, r); setting != "" {
		row.why = append(row.why, line{{faint, setting}})
	}
	if v.New == nil {
		return row
	}
	row.to, row.detail = v.Leader, "ISR "+model.JoinIDs(v.New.ISR)
	row.why = append(row.why, line{{faint, fmt.Sprintf("Leader epoch %d. LeaderAndIsr recipients: %s.", v.New.LeaderEpoch, model.IDsOrNone(v.Recipients))}})
	if why := cmp.Or(p.PossibleLosses[r.TopicPartition], objectionTo(f, r.TopicPartition, v.Leader)); why != "" {
		row.warning = "not advised: " + why
	}
	return row
}

// objectionTo says why a replica must not be made the leader; empty if nothing speaks against it.
func objectionTo(f *model.Frame, tp model.TopicPartition, broker int32) string {
	return cmp.Or(objectionToReplica(f, tp, broker), facts.ReportOf(f, broker).Unfit)
}

// objectionToReplica is objectionTo without what keeps a whole broker from serving.
func objectionToReplica(f *model.Frame, tp model.TopicPartition, broker int32) string {
	why := facts.ReportOf(f, broker).UnfitFor[tp]
	if why == "" && f.Attention != nil && f.Attention.Flapping[model.Replica{TopicPartition: tp, Broker: broker}] {
		return "broker " + itoa(broker) + " is flapping"
	}
	return why
}

// settingOf says whether a partition may be elected uncleanly, if the strategy asks for that.
func settingOf(f *model.Frame, p *model.ElectionPreview, r *model.PreviewResult) string {
	setting := p.Settings[r.Topic]
	if f.Mode.Beside() && p.ByDefault[r.Topic] { // ZooKeeper does not show that file
		setting = model.UncleanSetting + "=false, unless set in server.properties"
	}
	return cmp.Or(dump.NoUncleanNeeded(&r.Verdict), setting)
}

// askedCandidates lists the candidates, with what their brokers have said.
func askedCandidates(f *model.Frame, tp model.TopicPartition, v *model.Verdict, logs model.LogEnds) []line {
	lines := dump.CandidateLines(v)
	for i, c := range v.Candidates {
		if end, known := logs.ByBroker[c.Broker]; known {
			lines[i] = append(lines[i], span{plain, "; its log ends at " + itoa(end)})
		}
		if why := objectionTo(f, tp, c.Broker); why != "" {
			lines[i] = append(lines[i], span{bad, ", but " + why})
		}
	}
	if logs.Loss != "" {
		lines = slices.Insert(lines, 0, line{{bad, logs.Loss}, {faint, words.AskedAgo(f)}})
	}
	return lines
}
