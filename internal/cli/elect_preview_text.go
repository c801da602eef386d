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

// terminalLimit is how many entries of a list a terminal gets, where a pipe gets all.
const terminalLimit = 10

// previewPrinter prints the results of kstate elect preview as text.
type previewPrinter struct {
	*term.Printer
	elections []whatif.Election     // in natural order
	results   []model.PreviewResult // one for each
	summary   model.ElectionPreview
	limit     int // 0 for all
}

// writePreview sorts the elections.
func writePreview(inv *invocation, strategy model.Strategy, elections []whatif.Election, risky []whatif.RiskyAssumption, now *state.Cluster) error {
	t := &previewPrinter{Printer: term.NewPrinter(inv.console.out), elections: elections, limit: inv.limit(terminalLimit, 0)}
	slices.SortFunc(elections, func(a, b whatif.Election) int {
		if a.Partition.Topic == b.Partition.Topic {
			return a.Partition.Compare(b.Partition)
		}
		return term.NaturalOrder(a.Partition.Topic, b.Partition.Topic)
	})
	t.results = make([]model.PreviewResult, len(elections))
	for i := range elections {
		t.results[i] = previewResult(&elections[i], now.View())
	}
	t.summary.Summarize(now.View(), t.results)

	t.outcome(risky)
	t.Line(term.Faint.Sprintf("Preview: %s election, %s. Nothing was changed.", strategy, model.Plural(len(elections), "partition")))
	if strategy == model.PreferredStrategy {
		t.suggestReordering(now)
	}
	t.leaders()
	t.changes()
	t.others(model.CannotChange, term.Warn, "cannot change")
	t.others(model.ElectsAgain, term.Plain, "same leader re-elected")
	t.others(model.NotNeeded, term.Plain, "no election needed")
	if len(elections) == 1 && t.summary.Tally.Changes() == 0 {
		t.Section("replicas:")
		for _, c := range elections[0].Candidates {
			t.Line(term.Plain.Of("  " + c.String()))
		}
	}
	if now.Pasted() {
		t.Line()
		if absent := model.Without(now.View().Assigned(), now.View().Live()); now.View().Unlisted && len(absent) > 0 {
			t.Line(term.Faint.Of("Assuming " + state.NameBrokers(absent) + " cannot lead."))
		}
	} else if t.summary.Tally.Changes() > 0 && !now.BrokerAnswers().Asked() {
		t.Line()
		t.Line(term.Faint.Of("ZooKeeper does not show whether the new leaders can lead; " + state.NotAsked + "."))
	}
	for _, line := range previewUnknowns(now) {
		t.Item(term.Warn.Of("Unknown: "), term.Plain.Of(line+"."))
	}
	return t.Flush()
}

// suggestReordering warns if a preferred election skews the leaders, and names the first topic whose leaders it leaves
// on one broker.
func (t *previewPrinter) suggestReordering(now *state.Cluster) {
	if warning := leaders.LessEven(now.View(), t.summary.Leaders); warning != "" {
		t.Line(term.Warn.Of("Warning: "+warning+". To even it out instead, run "), term.Command.Of("kstate elect balance"))
	}
	for i := range t.elections {
		tp := t.elections[i].Partition
		if tp.Partition != 0 || now.CheckTopicFacts(tp.Topic, state.Assignments) != nil {
			continue
		}
		if id, found := leaders.FirstInEveryList(now.View(), tp.Topic); found {
			t.Line(term.Plain.Sprintf("Broker %d is first in every replica list for %s. To spread its leaders: ", id, tp.Topic),
				term.Command.Of("kstate elect balance --topic "+model.QuoteTopic(tp.Topic)))
			return
		}
	}
}

// previewResult is an election on the copy, seen from the cluster as it is now: a partition that has got a
// leader in the takeover of the copy changes too.
func previewResult(e *whatif.Election, now *model.View) model.PreviewResult {
	r := model.PreviewResult{TopicPartition: e.Partition, OldLeader: model.NoLeader}
	if p := now.Partition(e.Partition); p != nil {
		r.OldLeader = p.Leader()
	}
	r.Verdict.Unclean = e.Unclean || e.Pending != nil && e.Pending.LosesRecords
	switch {
	case e.Leader != nil:
		r.Verdict.Leader = *e.Leader
	case e.Pending != nil:
		r.Verdict.Leader = e.Pending.Leader
	case *e.Error == model.ErrElectionNotNeeded.String():
		r.Error = model.ErrElectionNotNeeded
	default:
		r.Error, r.Why = model.ErrUnknownServerError, describeObstacles(e) // the effect is the same for every error
	}
	return r
}

// describeObstacles says why a partition gets no leader, in words that are the same for all of its kind.
func describeObstacles(e *whatif.Election) string {
	text := e.Reason
	for _, c := range e.Candidates {
		if why := c.Obstacle(); *e.Error == model.ErrEligibleLeadersNotAvailable.String() && !strings.Contains(text, why) {
			text += "; " + why
		}
	}
	return strings.TrimSpace(strings.TrimPrefix(text, "; ") + " (" + *e.Error + ")")
}

func (t *previewPrinter) outcome(risky []whatif.RiskyAssumption) {
	tally, notAdvised := t.summary.Tally, 0
	for i := range t.elections {
		if e := &t.elections[i]; e.NotAdvised != "" || e.Pending != nil && e.Pending.NotAdvised != "" {
			notAdvised++
		}
	}
	style, line := term.Good, term.Strong.Each(tally.String()+" ")
	if tally[model.CannotChange] > 0 {
		style = term.Warn
	}
	var lossy []model.TopicPartition
	for _, i := range t.with(model.ChangesUncleanly) {
		lossy = append(lossy, t.results[i].TopicPartition)
	}
	switch loss := model.LossText(lossy, len(lossy)) + " "; {
	case len(lossy) > 0:
		style, line = term.Bad, append(line, term.Bad.Of(loss))
	case tally.Changes() > 0 && notAdvised == 0 && risky == nil:
		line = append(line, term.Good.Of(loss))
	}
	if notAdvised > 0 {
		style, line = term.Bad, append(line, term.Bad.Sprintf("NOT ADVISED for %s.", model.Plural(notAdvised, "partition")))
	}
	t.Verdict(style, line...)
	for _, p := range risky {
		t.Line(term.Warn.Sprintf("Assuming %s. Otherwise, "+
			"the controller's next election will lose records from %s.", p.Assumption, model.FirstOf(p.Lost, terminalLimit, ", ")))
	}
}

// leaders lists the brokers that gain or lose leaders, those that gain most first.
func (t *previewPrinter) leaders() {
	list := slices.DeleteFunc(slices.Clone(t.summary.Leaders), func(c model.LeaderCount) bool { return c.Gains+c.Loses == 0 })
	if len(list) == 0 {
		return
	}
	slices.SortStableFunc(list, func(a, b model.LeaderCount) int { return cmp.Compare(b.Gains-b.Loses, a.Gains-a.Loses) })
	table, shown := term.NewTable("broker", "leads now", "after", "change"), term.First(list, t.limit)
	for _, c := range shown {
		table.Row(term.Plain.Sprintf("%d", c.Broker), term.Plain.Sprintf("%d", c.Before), term.Plain.Sprintf("%d", c.After()), term.Strong.Sprintf("%+d", c.Gains-c.Loses))
	}
	t.Section("leaders by broker:")
	t.Table(table)
	t.More(len(list) - len(shown))
}

// changes lists the partitions that get another leader, first those where that does harm.
func (t *previewPrinter) changes() {
	list := slices.Concat(t.with(model.ChangesUncleanly), t.with(model.ChangesLeader))
	if len(list) == 0 {
		return
	}
	harmless := func(i int) bool { return !t.results[i].Verdict.Unclean && t.elections[i].NotAdvised == "" }
	slices.SortStableFunc(list, func(a, b int) int { return term.TrueLast(harmless(a), harmless(b)) })
	table, shown := term.NewTable("partition", "leader", "isr", "why"), term.First(list, t.limit)
	for _, i := range shown {
		r, e, style, isr := &t.results[i], &t.elections[i], term.Plain, "-"
		if !harmless(i) {
			style = term.Removed
		}
		if e.ISR != nil {
			isr = model.JoinIDs(e.ISR)
		}
		table.Row(term.Plain.Of(r.String()), style.Sprintf("%s %s %d", model.LeaderName(r.OldLeader), t.Arrow(), r.Verdict.Leader), term.Plain.Of(isr), style.Of(changeText(e)))
	}
	t.Section("will change: %d", len(list))
	t.Table(table)
	t.More(len(list) - len(shown))
}

// changeText says what a change costs, and which replicas could lead.
func changeText(e *whatif.Election) string {
	text, candidates, notAdvised := "", e.Candidates, e.NotAdvised
	if p := e.Pending; p != nil {
		text, candidates = fmt.Sprintf("currently leaderless. The controller's next election will pick broker %d", p.Leader), p.Candidates
		if p.LosesRecords {
			text += ", which is not in sync, so any records it is missing will be LOST"
		}
		text, notAdvised = text+p.Prospect.Text(), p.NotAdvised
	} else if e.Unclean {
		text = "unclean: any records it is missing will be lost"
	}
	text += e.Prospect.Text()
	for _, c := range candidates {
		if c.Unfit == notAdvised { // it has been said
			c.Unfit = ""
		}
		text += "; " + c.String()
	}
	return strings.TrimPrefix(text, "; ")
}

// others lists the partitions that keep their leaders, by reason.
func (t *previewPrinter) others(effect model.ElectionEffect, style term.Style, title string) {
	names := map[string][]model.TopicPartition{}
	for _, i := range t.with(effect) {
		r := &t.results[i]
		names[r.Why] = append(names[r.Why], r.TopicPartition)
	}
	groups := slices.DeleteFunc(slices.Clone(t.summary.Groups), func(g model.PreviewGroup) bool { return g.Effect != effect })
	if len(groups) == 0 {
		return
	}
	t.Section("%s: %d", title, t.summary.Tally[effect])
	shown, cut := term.First(groups, t.limit), false
	for _, g := range shown {
		indent, n := "  ", cmp.Or(t.limit, g.Count)
		if g.Why != "" {
			t.Line(style.Sprintf("  %s: ", model.Plural(g.Count, "partition")), term.Plain.Of(g.Why))
			indent = "    "
		}
		t.Item(term.Plain.Of(indent), term.Faint.Of(model.FirstOf(names[g.Why], n, ", ")))
		cut = cut || n < g.Count
	}
	if t.More(len(groups) - len(shown)); cut && len(shown) == len(groups) {
		t.Line(term.Faint.Of("  " + term.ShowsAll))
	}
}

// with lists the places of the results that have an effect.
func (t *previewPrinter) with(effect model.ElectionEffect) (list []int) {
	for i := range t.results {
		if t.results[i].Effect() == effect {
			list = append(list, i)
		}
	}
	return list
}
