package cli

import (
	"fmt"
	"slices"
	"strings"

	"kstate/internal/diagnose/whatif"
	"kstate/internal/util/term"
	"kstate/model"
)

// kstate elect preview holds its elections on an in-memory copy of the cluster. This file compares
// their results with the real cluster, to find out what would change.

// A previewedElection is one partition's election on the copy, and its effect on the real cluster.
type previewedElection struct {
	election *whatif.Election
	result   model.PreviewResult
}

// isHarmless reports whether the election loses no data and is not advised against.
func (e previewedElection) isHarmless() bool {
	return !e.result.Verdict.Unclean && !e.election.IsNotAdvised()
}

// compareWithCluster returns the effect of each election, and a summary. It first sorts the
// elections in place, in natural order of their partitions.
func compareWithCluster(elections []whatif.Election, view *model.View) ([]previewedElection, model.ElectionPreview) {
	slices.SortFunc(elections, func(a, b whatif.Election) int {
		if a.Partition.Topic == b.Partition.Topic {
			return a.Partition.Compare(b.Partition)
		}
		return term.NaturalOrder(a.Partition.Topic, b.Partition.Topic)
	})

	previews := make([]previewedElection, len(elections))
	results := make([]model.PreviewResult, len(elections))
	for i := range elections {
		results[i] = previewResult(&elections[i], view)
		previews[i] = previewedElection{election: &elections[i], result: results[i]}
	}

	var summary model.ElectionPreview
	summary.Summarize(view, results)
	return previews, summary
}

// previewResult compares an election on the copy with the real cluster. A partition also counts as
// changed if it already got its leader when the copy's controller took over. That earlier election
// is e.Pending, because the real controller has yet to hold it.
func previewResult(e *whatif.Election, view *model.View) model.PreviewResult {
	r := model.PreviewResult{TopicPartition: e.Partition, OldLeader: model.NoLeader}
	if partition := view.Partition(e.Partition); partition != nil {
		r.OldLeader = partition.Leader()
	}
	r.Verdict.Unclean = e.Unclean || (e.Pending != nil && e.Pending.Unclean)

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

// changeText describes the data that a change of leader would lose, and the candidates for leader.
func changeText(e *whatif.Election) string {
	var text string
	candidates := e.Candidates
	notAdvised := e.NotAdvised
	if pending := e.Pending; pending != nil {
		candidates = pending.Candidates
		notAdvised = pending.NotAdvised

		text = fmt.Sprintf("currently leaderless. The controller's next election will pick broker %d", pending.Leader)
		if pending.Unclean {
			text += ", which is not in sync, so any records it is missing will be LOST"
		}
		text += pending.ElectionWarnings.Text()
	} else if e.Unclean {
		text = "unclean: any records it is missing will be lost"
	}
	text += e.ElectionWarnings.Text()

	for _, candidate := range candidates {
		if candidate.Unfit == notAdvised { // the text already gives this reason
			candidate.Unfit = ""
		}
		text += "; " + candidate.String()
	}
	return strings.TrimPrefix(text, "; ")
}
