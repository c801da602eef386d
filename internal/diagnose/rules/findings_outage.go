package rules

import (
	"fmt"
	"slices"
	"strings"

	"kstate/model"
)

// This file keeps the text of a large outage short.

// asOneOutage merges the paragraphs about dead brokers into a single paragraph if their number exceeds
// FewLines. Merging is possible because startBrokers proposes the same remedy for every dead broker.
func asOneOutage(all []*paragraph) []*paragraph {
	isDown := func(p *paragraph) bool { return p.cause != nil && p.cause.Is(BrokerDown) }
	var ids []int32
	var effects [][]*model.Finding
	for _, p := range all {
		if isDown(p) {
			ids = append(ids, *p.cause.Broker)
			effects = append(effects, p.effects)
		}
	}
	if len(ids) <= FewLines {
		return all
	}
	slices.Sort(ids)
	first := slices.IndexFunc(all, isDown) // it is the worst of them
	cause := *all[first].cause
	cause.Text = fmt.Sprintf("%d brokers are down", len(ids))
	detailed(&cause, ": %s", model.FirstOf(ids, len(ids), ", "))
	outage := &paragraph{severity: all[first].severity, cause: &cause, deadBrokers: ids, effects: slices.Concat(effects...)}
	return slices.Insert(slices.DeleteFunc(all, isDown), first, outage)
}

// maxStages is how many lines a text has for the order in which to start brokers.
const maxStages = 30

// withStagesJoined returns a copy of r that takes fewer lines to print. If r starts brokers in very
// many stages, the copy lists several stages per line.
func withStagesJoined(r model.Remedy) *model.Remedy {
	isStart := func(a model.Action) bool { return a.Kind == model.ActionStart }
	first := max(slices.IndexFunc(r.Order, isStart), 0)
	last := first // it keeps its line, because it may wait for something else
	for last+1 < len(r.Order) && isStart(r.Order[last+1]) {
		last++
	}
	if last-first < maxStages {
		return &r
	}
	var joined []model.Action
	for stages := range slices.Chunk(r.Order[first:last], (last-first)/maxStages+1) {
		var names []string
		for _, stage := range stages {
			names = append(names, brokers(stage.Brokers))
		}
		joined = append(joined, model.Action{Do: "start " + strings.Join(names, ", then ") + ", waiting for each group to come up"})
	}
	r.Order = slices.Concat(r.Order[:first], joined, r.Order[last:])
	return &r
}

// maxRemedyLines leaves room for the findings, so that the text of an outage fits on one page.
const maxRemedyLines = 42

// withoutLostDiskSteps shortens a remedy for starting dead brokers if it is longer than maxRemedyLines.
// It removes the steps for recovering from lost disks and substitutes a command that prints them.
func withoutLostDiskSteps(r *model.Remedy) *model.Remedy {
	lines := new(model.RemedyWriter).Lines(r.Label(), r)
	if r.Else == nil || len(lines) <= maxRemedyLines {
		return r
	}
	folded := *r
	folded.Else = new(look("don't start any brokers yet; run kstate audit --limit 0 for the steps to recover from lost disks").Remedy(Target{}))
	return &folded
}
