package cli

import (
	"cmp"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/leaders"
	"kstate/internal/diagnose/whatif"
	"kstate/internal/util/term"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/finding"
)

// maxNamesInCaveat limits the partitions or znodes that one sentence names, whatever --limit says.
const maxNamesInCaveat = 10

// A previewPrinter prints the results of kstate elect preview as text. The output begins with the
// overall outcome. It then lists the leader counts by broker, the partitions that get a new leader,
// and those that don't, and ends with the caveats.
type previewPrinter struct {
	*term.Printer
	cluster *state.Cluster // as it is before the elections
	limit   int            // the maximum length of each list, or noLimit

	previews []previewedElection // in natural order of their partitions
	summary  model.ElectionPreview
}

func newPreviewPrinter(inv *invocation, elections []whatif.Election, cluster *state.Cluster) *previewPrinter {
	previews, summary := compareWithCluster(elections, cluster.View())
	return &previewPrinter{
		Printer:  term.NewPrinter(inv.console.out),
		cluster:  cluster,
		limit:    inv.get(previewLimitFlag),
		previews: previews,
		summary:  summary,
	}
}

// write prints the whole preview. risky lists the assumptions that could hide a loss of data.
func (p *previewPrinter) write(strategy model.Strategy, risky []whatif.RiskyAssumption) error {
	p.printOutcome(risky)
	partitions := text.Plural(len(p.previews), "partition")
	p.Line(term.Faint.Sprintf("Preview: %s election, %s. Nothing was changed.", strategy, partitions))
	if strategy == model.PreferredStrategy {
		p.suggestReordering()
	}

	p.printLeaderCounts()
	p.printChanges()
	p.printUnchanged(model.CannotChange, term.Warn, "cannot change")
	p.printUnchanged(model.ElectsAgain, term.Plain, "same leader re-elected")
	p.printUnchanged(model.NotNeeded, term.Plain, "no election needed")

	// For a single partition, there is room to explain each replica even if nothing changes.
	if len(p.previews) == 1 && p.summary.Tally.Changes() == 0 {
		p.Section("replicas:")
		for _, candidate := range p.previews[0].election.Candidates {
			p.Line(term.Plain.Of("  " + candidate.String()))
		}
	}

	p.printCaveats()
	return p.Flush()
}

// printOutcome prints how many leaders change and whether that is safe, followed by the assumptions
// on which the safety depends.
func (p *previewPrinter) printOutcome(risky []whatif.RiskyAssumption) {
	notAdvised := 0
	for _, preview := range p.previews {
		if preview.election.IsNotAdvised() {
			notAdvised++
		}
	}
	var unclean []model.TopicPartition
	for _, preview := range p.withEffect(model.ChangesUncleanly) {
		unclean = append(unclean, preview.result.TopicPartition)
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
		line = append(line, term.Bad.Sprintf("NOT ADVISED for %s.", text.Plural(notAdvised, "partition")))
	}
	p.Verdict(style, line...)

	for _, r := range risky {
		p.Line(term.Warn.Sprintf("Assuming %s. Otherwise, the controller's next election will lose records from %s.",
			r.Assumption, text.FirstOf(r.Lost, maxNamesInCaveat, ", ")))
	}
}

// suggestReordering warns if a preferred election would spread the leaders less evenly. It also
// names the first topic whose preferred leaders are all on one broker.
func (p *previewPrinter) suggestReordering() {
	view := p.cluster.View()
	if warning := leaders.LessEven(view, p.summary.Leaders); warning != "" {
		p.Line(term.Warn.Of("Warning: "+warning+". To even it out instead, run "), term.Command.Of("kstate elect balance"))
	}

	for _, preview := range p.previews {
		// Examine each topic once, at its first partition, provided that its assignment is known.
		tp := preview.election.Partition
		if tp.Partition != 0 || p.cluster.CheckTopicFacts(tp.Topic, state.Assignments) != nil {
			continue
		}
		if id, found := leaders.FirstInEveryList(view, tp.Topic); found {
			p.Line(term.Plain.Sprintf("Broker %d is first in every replica list for %s. To spread its leaders: ", id, tp.Topic),
				term.Command.Of("kstate elect balance --topic "+finding.QuoteTopic(tp.Topic)))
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
	changed := slices.Concat(p.withEffect(model.ChangesUncleanly), p.withEffect(model.ChangesLeader))
	if len(changed) == 0 {
		return
	}
	slices.SortStableFunc(changed, func(a, b previewedElection) int {
		return finding.TrueLast(a.isHarmless(), b.isHarmless())
	})

	shown := term.First(changed, p.limit)
	table := term.NewTable("partition", "leader", "isr", "why")
	for _, preview := range shown {
		result := &preview.result
		election := preview.election

		style := term.Plain
		if !preview.isHarmless() {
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

// printUnchanged lists the partitions with an effect that keeps their leader, grouped by reason.
func (p *previewPrinter) printUnchanged(effect model.ElectionEffect, style term.Style, title string) {
	hasOtherEffect := func(g model.PreviewGroup) bool { return g.Effect != effect }
	groups := slices.DeleteFunc(slices.Clone(p.summary.Groups), hasOtherEffect)
	if len(groups) == 0 {
		return
	}
	partitionsByReason := map[string][]model.TopicPartition{}
	for _, preview := range p.withEffect(effect) {
		r := &preview.result
		partitionsByReason[r.Why] = append(partitionsByReason[r.Why], r.TopicPartition)
	}

	// The limit applies both to the number of groups and to the names in each group.
	p.Section("%s: %d", title, p.summary.Tally[effect])
	shown := term.First(groups, p.limit)
	namesOmitted := false
	for _, group := range shown {
		indent := "  "
		if group.Why != "" {
			p.Line(style.Sprintf("  %s: ", text.Plural(group.Count, "partition")), term.Plain.Of(group.Why))
			indent = "    "
		}

		maxNames := p.limit
		if maxNames == noLimit {
			maxNames = group.Count
		}
		p.Item(term.Plain.Of(indent), term.Faint.Of(text.FirstOf(partitionsByReason[group.Why], maxNames, ", ")))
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
	case p.cluster.Pasted(): // the input is another tool's output, which may not list the live brokers
		p.Line()
		notSeenLive := model.Without(view.Assigned(), view.Live())
		if view.BrokersUnknown && len(notSeenLive) > 0 {
			p.Line(term.Faint.Of("Assuming " + model.NameBrokers(notSeenLive) + " cannot lead."))
		}
	case p.summary.Tally.Changes() > 0 && !p.cluster.BrokerAnswers().Asked():
		p.Line()
		p.Line(term.Faint.Of("ZooKeeper does not show whether the new leaders can lead; " + state.NotAsked + "."))
	}

	for _, unknown := range previewUnknowns(p.cluster) {
		p.Item(term.Warn.Of("Unknown: "), term.Plain.Of(unknown+"."))
	}
}

// withEffect returns the elections that have the given effect.
func (p *previewPrinter) withEffect(effect model.ElectionEffect) []previewedElection {
	var matching []previewedElection
	for _, preview := range p.previews {
		if preview.result.Effect() == effect {
			matching = append(matching, preview)
		}
	}
	return matching
}
