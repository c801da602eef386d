package rules

import (
	"fmt"
	"slices"
	"strings"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/finding"
)

// This file keeps the report of a large outage short. Normally each dead broker gets a paragraph, which
// lists its effects and remedies. With dozens of dead brokers, that would fill many pages. So their
// paragraphs are merged, and the remedy that starts the brokers is abridged.

// mergeDeadBrokers merges the paragraphs about dead brokers into one if there are more than ShortListLen. That is
// possible because every dead broker has the same remedy; see startBrokers. The report must be sorted by
// severity, and is modified in place.
func mergeDeadBrokers(report []*paragraph) []*paragraph {
	var outage []*paragraph
	for _, p := range report {
		if p.isAboutDeadBroker() {
			outage = append(outage, p)
		}
	}
	if len(outage) <= ShortListLen {
		return report
	}

	// The merged paragraph takes the place of the first one, which is the most severe.
	position := slices.Index(report, outage[0])
	report = slices.DeleteFunc(report, (*paragraph).isAboutDeadBroker)
	return slices.Insert(report, position, mergedOutageParagraph(outage))
}

// mergedOutageParagraph combines paragraphs about one dead broker each, the most severe first. The result
// has all their effects, under a cause such as "4 brokers are down: 1, 2, 5, 8".
func mergedOutageParagraph(outage []*paragraph) *paragraph {
	var brokers []int32
	var effects [][]*finding.Finding
	anyStillRunning := false
	for _, p := range outage {
		brokers = append(brokers, *p.cause.Broker)
		effects = append(effects, p.members)
		if p.cause.RunsUnregistered {
			anyStillRunning = true
		}
	}
	slices.Sort(brokers)

	cause := *outage[0].cause
	if anyStillRunning {
		// Calling a running broker down would invite the operator to start it.
		cause.Headline = fmt.Sprintf("%d brokers are not registered", len(brokers))
	} else {
		cause.Headline = fmt.Sprintf("%d brokers are down", len(brokers))
	}
	cause.Text = cause.Headline + ": " + text.FirstOf(brokers, len(brokers), ", ")

	return &paragraph{
		severity:    outage[0].severity,
		cause:       &cause,
		members:     slices.Concat(effects...),
		deadBrokers: brokers,
	}
}

// maxStages limits the number of lines that list the order in which to start brokers. A stage is a step
// of a remedy that starts a group of brokers together.
const maxStages = 30

// withStagesJoined returns a copy of r that takes fewer lines to print. If r starts brokers in very
// many stages, the copy lists several stages per line.
func withStagesJoined(r finding.Remedy) *finding.Remedy {
	steps := r.Order

	// Find the first run of consecutive stages.
	isStage := func(step finding.Action) bool { return step.Kind == finding.ActionStart }
	first := slices.IndexFunc(steps, isStage)
	if first < 0 {
		return &r
	}
	last := first
	for last+1 < len(steps) && isStage(steps[last+1]) {
		last++
	}

	// The last stage keeps its own line, because it may wait for something other than its brokers.
	joinable := steps[first:last]
	if len(joinable) < maxStages {
		return &r
	}

	var joined []finding.Action
	stagesPerLine := len(joinable)/maxStages + 1
	for stages := range slices.Chunk(joinable, stagesPerLine) {
		joined = append(joined, joinStartStages(stages))
	}
	r.Order = slices.Concat(steps[:first], joined, steps[last:])
	return &r
}

// joinStartStages returns a single step that stands for the given stages:
//
//	start broker 4, then brokers 1 and 2, waiting for each group to come up
func joinStartStages(stages []finding.Action) finding.Action {
	groups := make([]string, len(stages))
	for i, stage := range stages {
		groups[i] = model.NameBrokers(stage.Brokers)
	}
	order := strings.Join(groups, ", then ")
	return finding.Action{Do: fmt.Sprintf("start %s, waiting for each group to come up", order)}
}

// maxRemedyLines leaves room for the findings, so that the report of an outage fits on one page.
const maxRemedyLines = 42

// withoutLostDiskSteps shortens a remedy for starting dead brokers if it is longer than maxRemedyLines.
// The remedy's alternative, r.Else, has the steps for recovering from lost disks. In the result, it only
// names the command that prints those steps.
func withoutLostDiskSteps(r *finding.Remedy) *finding.Remedy {
	lines := new(finding.RemedyWriter).Lines(r.Label(), r)
	if r.Else == nil || len(lines) <= maxRemedyLines {
		return r
	}

	const advice = "don't start any brokers yet; run kstate audit --limit 0 for the steps to recover from lost disks"
	seeFullAudit := inspectionStep(advice).Remedy(Target{}) // plain text needs no cluster address

	shortened := *r
	shortened.Else = &seeFullAudit
	return &shortened
}
