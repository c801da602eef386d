package replay

import (
	"strings"

	"kstate/internal/logs/kafkalog"
	"kstate/internal/logs/logtext"
	"kstate/internal/logs/triage"
	"kstate/model"
	"kstate/model/history"
)

// read processes the next log line. It offers the line to three readers in turn:
//
//  1. readLeaderLine takes a leader's lines about ISR changes.
//  2. c.triage takes failures and the lines about broker lifecycles.
//  3. lineRules takes the lines about states, elections, deletions and reassignments.
//
// Some leaders log the outcome of an ISR change only if it fails, so the change is held back. Any
// other recognized line, or the end of the time range, means that it is assumed to have succeeded.
func (c *logCluster) read(line *kafkalog.Line) {
	c.line = line
	c.entry = Entry{Record: history.Record{At: line.At}}
	if c.player.isPastEnd(line.At) {
		c.applyAssumedISRChange()
		c.player.stopEarly()
		return
	}

	// kstate's own --state-change-log marks the lines that it has inferred.
	text, inferred := strings.CutSuffix(line.Text, " (inferred)")
	c.entry.Inferred = inferred

	if consumed := c.readLeaderLine(text); consumed {
		return
	}

	message := c.readAuthor(text)
	if result, consumed := c.triage.Read(line, message); consumed {
		c.applyAssumedISRChange()
		c.emitTriageResult(result)
	} else if rule, submatches := lineRules.Match(message); rule != nil {
		c.applyAssumedISRChange()
		rule.Read(c, message, submatches)
	}
}

// emitTriageResult emits the remarks and the failure, if any, that triage found in the current line.
func (c *logCluster) emitTriageResult(result triage.Reading) {
	for _, text := range result.Remarks {
		c.emitRemark(text)
	}

	failure := result.Failure
	if failure == nil {
		return
	}
	if failure.Offline {
		c.ensurePartition(failure.Partition)
		c.PutPartitionState(failure.Partition, model.OfflinePartition)
	}
	c.trackFailingLink(failure.Logged) // Kafka's own message

	c.entry.failure = failure
	c.playStep(&model.Log{Logger: "kafka", Level: failure.Level, Text: failure.What})
}

// playStep emits an entry for a step that the current line shows, such as a state transition, and
// applies the step to the cluster. It ignores a nil step.
func (c *logCluster) playStep(step model.Step) {
	if step == nil {
		return
	}

	e := c.entry
	e.Step = step
	c.playAndTrackDeletions(c.player, e)
}

// emitRemark emits an entry for the current line that only shows text, shortened and with any secrets masked.
func (c *logCluster) emitRemark(text string) {
	e := c.entry
	e.Input = &model.Remarked{Text: logtext.Shown(text)}
	c.player.emit(e)
}
