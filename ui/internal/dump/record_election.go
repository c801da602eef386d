package dump

import (
	"cmp"
	"fmt"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/ui/internal/words"
)

// electionLines formats an election step: its outcome, the candidates and what will be written.
func electionLines(step *model.Elect) []line {
	verdict := &step.Verdict
	title := line{
		{strong, "elect " + step.TopicPartition.String()},
		{faint, " using strategy "},
		{plain, verdict.Strategy.String()},
	}
	lines := []line{title, {electionOutcome(verdict)}}

	// Show the unclean election config if the controller read it, or else why it didn't have to.
	if configNote := cmp.Or(step.Setting, NoUncleanNeeded(verdict)); configNote != "" {
		lines = append(lines, line{{faint, configNote}})
	}
	lines = append(lines, CandidateLines(verdict)...)

	state := verdict.New
	if state == nil {
		return lines
	}
	written := fmt.Sprintf("leader %s  ISR %s  leader epoch %d",
		model.LeaderName(state.Leader), model.IDsOrNone(state.ISR), state.LeaderEpoch)
	lines = append(lines, line{{faint, "writes "}, {plain, written}})

	// A step that was read from a journal has no recipients.
	if verdict.Recipients != nil {
		lines = append(lines, line{{faint, "LeaderAndIsr goes to "}, {plain, model.IDsOrNone(verdict.Recipients)}})
	}
	return lines
}

// electionOutcome says which broker was elected, or why none was.
func electionOutcome(verdict *model.Verdict) span {
	if verdict.Leader == model.NoLeader {
		return span{bad, "no leader: " + words.OrNone(verdict.Why)}
	}

	elected := "broker " + text.Itoa(verdict.Leader) + " is elected"
	if verdict.Unclean {
		return span{bad, elected + ", UNCLEAN: records may be lost"}
	}
	return span{good, elected}
}

// CandidateLines lists an election's candidates in order. For each candidate that couldn't be
// elected, it gives the reason.
func CandidateLines(verdict *model.Verdict) []line {
	var lines []line
	for i := range verdict.Candidates {
		candidate := &verdict.Candidates[i]
		isElected := candidate.Broker == verdict.Leader

		marker := "  "
		if isElected {
			marker = "► "
		}

		rowStyle := plain
		switch {
		case isElected && verdict.Unclean:
			rowStyle = warn
		case isElected:
			rowStyle = good
		case !candidate.Electable():
			rowStyle = bad
		}
		lines = append(lines, line{{rowStyle, marker + candidate.String()}})
	}
	return lines
}

// NoUncleanNeeded returns a note explaining that the controller didn't need to read the unclean
// election config. The note applies only if the verdict chose an in-sync leader for an offline
// partition. Otherwise the result is "".
func NoUncleanNeeded(verdict *model.Verdict) string {
	if verdict.Strategy == model.OfflineStrategy && verdict.New != nil && !verdict.Unclean {
		return "its ISR has an online replica, so the unclean election config is not read"
	}
	return ""
}
