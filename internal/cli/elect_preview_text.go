package cli

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/leaders"
	"kstate/internal/diagnose/whatif"
	"kstate/internal/util/term"
	"kstate/model"
)

// terminalLimit is the default length of each list in a preview on a terminal. A pipe gets everything.
const terminalLimit = 10

// A previewPrinter prints the results of kstate elect preview as text. The output begins with the
// overall outcome. It then lists the leader counts by broker, the partitions that get a new leader,
// and those that don't, and ends with the caveats.
type previewPrinter struct {
	*term.Printer
	cluster *state.Cluster // as it is before the elections
	limit   int            // the maximum length of each list, or noLimit

	// results[i] is the effect of elections[i]. Both are in natural order of their partitions.
	elections []whatif.Election
	results   []model.PreviewResult
	summary   model.ElectionPreview
}

// write prints the whole preview. risky lists the assumptions that could hide a loss of data.
func (p *previewPrinter) write(strategy model.Strategy, risky []whatif.RiskyAssumption) error {
	p.printOutcome(risky)
	p.Line(term.Faint.Sprintf("Preview: %s election, %s. Nothing was changed.", strategy, model.Plural(len(p.elections), "partition")))
	if strategy == model.PreferredStrategy {
		p.suggestReordering()
	}

	p.printLeaderCounts()
	p.printChanges()
	p.printUnchanged(model.CannotChange, term.Warn, "cannot change")
	p.printUnchanged(model.ElectsAgain, term.Plain, "same leader re-elected")
	p.printUnchanged(model.NotNeeded, term.Plain, "no election needed")

	// For a single partition, there is room to explain each replica even if nothing changes.
	if len(p.elections) == 1 && p.summary.Tally.Changes() == 0 {
		p.Section("replicas:")
		for _, candidate := range p.elections[0].Candidates {
			p.Line(term.Plain.Of("  " + candidate.String()))
		}
	}

	p.printCaveats()
	return p.Flush()
}

// newPreviewPrinter sorts the elections in place, and works out their effects.
func newPreviewPrinter(inv *invocation, elections []whatif.Election, cluster *state.Cluster) *previewPrinter {
	slices.SortFunc(elections, func(a, b whatif.Election) int {
		if a.Partition.Topic == b.Partition.Topic {
			return a.Partition.Compare(b.Partition)
		}
		return term.NaturalOrder(a.Partition.Topic, b.Partition.Topic)
	})

	p := &previewPrinter{
		Printer:   term.NewPrinter(inv.console.out),
		cluster:   cluster,
		limit:     inv.listLimit(terminalLimit, noLimit),
		elections: elections,
		results:   make([]model.PreviewResult, len(elections)),
	}
	for i := range elections {
		p.results[i] = previewResult(&elections[i], cluster.View())
	}
	p.summary.Summarize(cluster.View(), p.results)
	return p
}

// previewResult compares an election on the copy with the real cluster. A partition also counts as
// changed if it already got its leader when the copy's controller took over.
func previewResult(e *whatif.Election, view *model.View) model.PreviewResult {
	r := model.PreviewResult{TopicPartition: e.Partition, OldLeader: model.NoLeader}
	if partition := view.Partition(e.Partition); partition != nil {
		r.OldLeader = partition.Leader()
	}
	r.Verdict.Unclean = e.Unclean || (e.Pending != nil && e.Pending.LosesRecords)

	switch {
	case e.Leader != nil:
		r.Verdict.Leader = *e.Leader
	case e.Pending != nil:
		r.Verdict.Leader = e.Pending.Leader
	case *e.Error == model.ErrElectionNotNeeded.String():
		r.Error = model.ErrElectionNotNeeded
	default:
		r.Error = model.ErrUnknownServerError // all other errors have the same effect
		r.Why = describeObstacles(e)
	}
	return r
}

// describeObstacles says why an election has failed. Partitions that fail for the same reason get
// the same text, so that they can be grouped by it.
func describeObstacles(e *whatif.Election) string {
	text := e.Reason
	if *e.Error == model.ErrEligibleLeadersNotAvailable.String() {
		for _, candidate := range e.Candidates {
			if obstacle := candidate.Obstacle(); !strings.Contains(text, obstacle) {
				text += "; " + obstacle
			}
		}
	}

	text = strings.TrimPrefix(text, "; ")
	return strings.TrimSpace(text + " (" + *e.Error + ")")
}

// printOutcome prints how many leaders change and whether that is safe, followed by the assumptions
// on which the safety depends.
func (p *previewPrinter) printOutcome(risky []whatif.RiskyAssumption) {
	notAdvised := 0
	for i := range p.elections {
		e := &p.elections[i]
		if e.NotAdvised != "" || (e.Pending != nil && e.Pending.NotAdvised != "") {
			notAdvised++
		}
	}
	var unclean []model.TopicPartition
	for _, i := range p.indexesWith(model.ChangesUncleanly) {
		unclean = append(unclean, p.results[i].TopicPartition)
	}

	tally := p.summary.Tally
	style := term.Good
	switch {
	case len(unclean) > 0 || notAdvised > 0:
		style = term.Bad
	case tally[model.CannotChange] > 0:
		style = term.Warn
	}

	// Without unclean elections, lossText promises that no data is lost. It is omitted if in doubt.
	line := term.Strong.Each(tally.String() + " ")
	lossText := model.LossText(unclean, len(unclean)) + " "
	switch {
	case len(unclean) > 0:
		line = append(line, term.Bad.Of(lossText))
	case tally.Changes() > 0 && notAdvised == 0 && risky == nil:
		line = append(line, term.Good.Of(lossText))
	}
	if notAdvised > 0 {
		line = append(line, term.Bad.Sprintf("NOT ADVISED for %s.", model.Plural(notAdvised, "partition")))
	}
	p.Verdict(style, line...)

	for _, r := range risky {
		p.Line(term.Warn.Sprintf("Assuming %s. Otherwise, the controller's next election will lose records from %s.",
			r.Assumption, model.FirstOf(r.Lost, terminalLimit, ", ")))
	}
}

// suggestReordering warns if a preferred election would spread the leaders less evenly. It also
// names the first topic whose preferred leaders are all on one broker.
func (p *previewPrinter) suggestReordering() {
	view := p.cluster.View()
	if warning := leaders.LessEven(view, p.summary.Leaders); warning != "" {
		p.Line(term.Warn.Of("Warning: "+warning+". To even it out instead, run "), term.Command.Of("kstate elect balance"))
	}

	for i := range p.elections {
		// Examine each topic once, at its first partition, provided that its assignment is known.
		tp := p.elections[i].Partition
		if tp.Partition != 0 || p.cluster.CheckTopicFacts(tp.Topic, state.Assignments) != nil {
			continue
		}
		if id, found := leaders.FirstInEveryList(view, tp.Topic); found {
			p.Line(term.Plain.Sprintf("Broker %d is first in every replica list for %s. To spread its leaders: ", id, tp.Topic),
				term.Command.Of("kstate elect balance --topic "+model.QuoteTopic(tp.Topic)))
			return
		}
	}
}

// printLeaderCounts lists the brokers that gain or lose leaders, starting with the largest gain.
func (p *previewPrinter) printLeaderCounts() {
	isUnaffected := func(c model.LeaderCount) bool { return c.Gains+c.Loses == 0 }
	counts := slices.DeleteFunc(slices.Clone(p.summary.Leaders), isUnaffected)
	if len(counts) == 0 {
		return
	}
	netGain := func(c model.LeaderCount) int { return c.Gains - c.Loses }
	slices.SortStableFunc(counts, func(a, b model.LeaderCount) int { return cmp.Compare(netGain(b), netGain(a)) })

	shown := term.First(counts, p.limit)
	table := term.NewTable("broker", "leads now", "after", "change")
	for _, c := range shown {
		table.Row(
			term.Plain.Sprintf("%d", c.Broker),
			term.Plain.Sprintf("%d", c.Before),
			term.Plain.Sprintf("%d", c.After()),
			term.Strong.Sprintf("%+d", netGain(c)))
	}

	p.Section("leaders by broker:")
	p.Table(table)
	p.More(len(counts) - len(shown))
}

// printChanges lists the partitions that get another leader, starting with the harmful changes.
func (p *previewPrinter) printChanges() {
	changed := slices.Concat(p.indexesWith(model.ChangesUncleanly), p.indexesWith(model.ChangesLeader))
	if len(changed) == 0 {
		return
	}
	isHarmless := func(i int) bool { return !p.results[i].Verdict.Unclean && p.elections[i].NotAdvised == "" }
	slices.SortStableFunc(changed, func(a, b int) int { return term.TrueLast(isHarmless(a), isHarmless(b)) })

	shown := term.First(changed, p.limit)
	table := term.NewTable("partition", "leader", "isr", "why")
	for _, i := range shown {
		result := &p.results[i]
		election := &p.elections[i]

		style := term.Plain
		if !isHarmless(i) {
			style = term.Removed
		}
		isr := "-"
		if election.ISR != nil {
			isr = model.JoinIDs(election.ISR)
		}
		table.Row(
			term.Plain.Of(result.String()),
			style.Sprintf("%s %s %d", model.LeaderName(result.OldLeader), p.Arrow(), result.Verdict.Leader),
			term.Plain.Of(isr),
			style.Of(changeText(election)))
	}

	p.Section("will change: %d", len(changed))
	p.Table(table)
	p.More(len(changed) - len(shown))
}

// changeText describes the data that a change of leader would lose, and the candidates for leader.
func changeText(e *whatif.Election) string {
	var text string
	candidates := e.Candidates
	notAdvised := e.NotAdvised
	if pending := e.Pending; pending != nil {
		candidates = pending.Candidates
		notAdvised = pending.NotAdvised

		text = fmt.Sprintf("currently leaderless. The controller's next election will pick broker %d", pending.Leader)
		if pending.LosesRecords {
			text += ", which is not in sync, so any records it is missing will be LOST"
		}
		text += pending.Prospect.Text()
	} else if e.Unclean {
		text = "unclean: any records it is missing will be lost"
	}
	text += e.Prospect.Text()

	for _, candidate := range candidates {
		if candidate.Unfit == notAdvised { // the text already gives this reason
			candidate.Unfit = ""
		}
		text += "; " + candidate.String()
	}
	return strings.TrimPrefix(text, "; ")
}

// printUnchanged lists the partitions with an effect that keeps their leader, grouped by reason.
func (p *previewPrinter) printUnchanged(effect model.ElectionEffect, style term.Style, title string) {
	hasOtherEffect := func(g model.PreviewGroup) bool { return g.Effect != effect }
	groups := slices.DeleteFunc(slices.Clone(p.summary.Groups), hasOtherEffect)
	if len(groups) == 0 {
		return
	}
	partitionsByReason := map[string][]model.TopicPartition{}
	for _, i := range p.indexesWith(effect) {
		r := &p.results[i]
		partitionsByReason[r.Why] = append(partitionsByReason[r.Why], r.TopicPartition)
	}

	// The limit applies both to the number of groups and to the names in each group.
	p.Section("%s: %d", title, p.summary.Tally[effect])
	shown := term.First(groups, p.limit)
	namesOmitted := false
	for _, group := range shown {
		indent := "  "
		if group.Why != "" {
			p.Line(style.Sprintf("  %s: ", model.Plural(group.Count, "partition")), term.Plain.Of(group.Why))
			indent = "    "
		}

		maxNames := p.limit
		if maxNames == noLimit {
			maxNames = group.Count
		}
		p.Item(term.Plain.Of(indent), term.Faint.Of(model.FirstOf(partitionsByReason[group.Why], maxNames, ", ")))
		if maxNames < group.Count {
			namesOmitted = true
		}
	}

	// Say once how to see the rest.
	if groupsOmitted := len(groups) - len(shown); groupsOmitted > 0 {
		p.More(groupsOmitted)
	} else if namesOmitted {
		p.Line(term.Faint.Of("  " + term.ShowsAll))
	}
}

// printCaveats prints what the preview had to assume or could not find out.
func (p *previewPrinter) printCaveats() {
	view := p.cluster.View()
	switch {
	case p.cluster.Pasted():
		p.Line()
		if absent := model.Without(view.Assigned(), view.Live()); view.Unlisted && len(absent) > 0 {
			p.Line(term.Faint.Of("Assuming " + state.NameBrokers(absent) + " cannot lead."))
		}
	case p.summary.Tally.Changes() > 0 && !p.cluster.BrokerAnswers().Asked():
		p.Line()
		p.Line(term.Faint.Of("ZooKeeper does not show whether the new leaders can lead; " + state.NotAsked + "."))
	}

	for _, unknown := range previewUnknowns(p.cluster) {
		p.Item(term.Warn.Of("Unknown: "), term.Plain.Of(unknown+"."))
	}
}

// indexesWith returns the indexes of the results that have the given effect.
func (p *previewPrinter) indexesWith(effect model.ElectionEffect) []int {
	var indexes []int
	for i := range p.results {
		if p.results[i].Effect() == effect {
			indexes = append(indexes, i)
		}
	}
	return indexes
}
