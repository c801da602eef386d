package rules

import (
	"fmt"
	"slices"
	"strings"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/finding"
)

// This file keeps the report of a large outage short. Normally each dead broker gets a paragraph,
// which lists its effects and remedies. With dozens of dead brokers, that would fill many pages.

// asOneOutage merges the paragraphs about dead brokers into a single paragraph if their number exceeds
// FewLines. Merging is possible because startBrokers proposes the same remedy for every dead broker.
// The report must be sorted by severity, and is modified in place.
func asOneOutage(report []*paragraph) []*paragraph {
	var deadBrokers []int32
	var effects [][]*finding.Finding
	anyRuns := false
	for _, p := range report {
		if p.isAboutDeadBroker() {
			deadBrokers = append(deadBrokers, *p.cause.Broker)
			effects = append(effects, p.effects)
			anyRuns = anyRuns || p.cause.RunsUnregistered
		}
	}
	if len(deadBrokers) <= FewLines {
		return report
	}
	slices.Sort(deadBrokers)

	// The merged paragraph takes the place of the first one, which is the most severe.
	first := slices.IndexFunc(report, (*paragraph).isAboutDeadBroker)
	cause := *report[first].cause
	cause.Text = fmt.Sprintf("%d brokers are %s", len(deadBrokers), model.Absence(anyRuns))
	appendDetails(&cause, ": %s", text.FirstOf(deadBrokers, len(deadBrokers), ", "))
	merged := &paragraph{
		severity:    report[first].severity,
		cause:       &cause,
		effects:     slices.Concat(effects...),
		deadBrokers: deadBrokers,
	}

	report = slices.DeleteFunc(report, (*paragraph).isAboutDeadBroker)
	return slices.Insert(report, first, merged)
}

// maxStages limits the number of lines that list the order in which to start brokers. A stage is a
// group of brokers that are started together.
const maxStages = 30

// withStagesJoined returns a copy of r that takes fewer lines to print. If r starts brokers in very
// many stages, the copy lists several stages per line.
func withStagesJoined(r finding.Remedy) *finding.Remedy {
	// Find the first run of consecutive stages.
	isStart := func(a finding.Action) bool { return a.Kind == finding.ActionStart }
	first := max(slices.IndexFunc(r.Order, isStart), 0)
	last := first
	for last+1 < len(r.Order) && isStart(r.Order[last+1]) {
		last++
	}

	// The last stage keeps its own line, because it may wait for something other than its brokers.
	joinable := r.Order[first:last]
	if len(joinable) < maxStages {
		return &r
	}

	var joined []finding.Action
	stagesPerLine := len(joinable)/maxStages + 1
	for stages := range slices.Chunk(joinable, stagesPerLine) {
		var groups []string
		for _, stage := range stages {
			groups = append(groups, model.NameBrokers(stage.Brokers))
		}
		instruction := "start " + strings.Join(groups, ", then ") + ", waiting for each group to come up"
		joined = append(joined, finding.Action{Do: instruction})
	}
	r.Order = slices.Concat(r.Order[:first], joined, r.Order[last:])
	return &r
}

// maxRemedyLines leaves room for the findings, so that the report of an outage fits on one page.
const maxRemedyLines = 42

// withoutLostDiskSteps shortens a remedy for starting dead brokers if it is longer than maxRemedyLines.
// It removes the steps for recovering from lost disks, which are in r.Else, and substitutes a command
// that prints them.
func withoutLostDiskSteps(r *finding.Remedy) *finding.Remedy {
	lines := new(finding.RemedyWriter).Lines(r.Label(), r)
	if r.Else == nil || len(lines) <= maxRemedyLines {
		return r
	}

	seeFullAudit := inspectionStep("don't start any brokers yet; run kstate audit --limit 0 for the steps to recover from lost disks")
	shortened := *r
	shortened.Else = new(seeFullAudit.Remedy(Target{}))
	return &shortened
}
