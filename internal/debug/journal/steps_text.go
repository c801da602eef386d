package journal

import (
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"kstate/model"
)

// stepFromText parses a step that is recorded only as the output of its String method. It returns
// nil if the text doesn't match. The caller must check that the step reproduces the text.
//
// The patterns in this file are part of the journal format. If a String method in model changes,
// they must still accept the old text.
func (rec *Record) stepFromText() model.Step {
	switch rec.Step {
	case "Begin":
		return rec.parseBegin()
	case "End":
		return rec.parseEnd()
	case "OpenBatch":
		return parseOpenBatch(rec.Text)
	case "CloseBatch":
		return parseCloseBatch(rec.Text)
	case "Elect":
		return parseElect(rec.Text)
	case "Mark":
		return parseMark(rec.Text)
	case "Log":
		return parseLog(rec.Text)
	case "Watch":
		return parseWatch(rec.Text)
	}
	return nil
}

// beginText matches "begin EVENT".
var beginText = regexp.MustCompile(`(?s)^begin (.*)$`)

func (rec *Record) parseBegin() model.Step {
	match := beginText.FindStringSubmatch(rec.Text)
	if match == nil {
		return nil
	}
	return &model.Begin{Event: model.QueuedEvent{
		Seq:        rec.Event,
		Event:      ParseEvent(match[1]),
		EnqueuedAt: rec.raw.EnqueuedAt,
		Cause:      rec.raw.Cause,
	}}
}

// endText matches "end EVENT[: ERROR]".
var endText = regexp.MustCompile(`(?s)^end (.*?)(?:: (.*))?$`)

func (rec *Record) parseEnd() model.Step {
	match := endText.FindStringSubmatch(rec.Text)
	if match == nil {
		return nil
	}
	event, failure := match[1], match[2]

	end := &model.End{Event: model.QueuedEvent{Seq: rec.Event, Event: ParseEvent(event)}}
	if failure != "" {
		end.Err = errors.New(failure)
	}
	return end
}

// openBatchText matches "open batch MACHINE[ -> STATE (COUNT)]".
var openBatchText = regexp.MustCompile(`^open batch (\w+)(?: -> (\w+) \((\d+)\))?$`)

func parseOpenBatch(text string) model.Step {
	match := openBatchText.FindStringSubmatch(text)
	if match == nil {
		return nil
	}
	return &model.OpenBatch{
		Machine:  parseMachine(match[1]),
		Target:   match[2],
		Subjects: intOrZero(match[3]),
	}
}

var closeBatchText = regexp.MustCompile(
	`^close batch (\w+): LeaderAndIsr to (\d+), UpdateMetadata to (\d+), StopReplica to (\d+) brokers$`)

func parseCloseBatch(text string) model.Step {
	match := closeBatchText.FindStringSubmatch(text)
	if match == nil {
		return nil
	}
	return &model.CloseBatch{
		Machine:        parseMachine(match[1]),
		LeaderAndIsr:   intOrZero(match[2]),
		UpdateMetadata: intOrZero(match[3]),
		StopReplica:    intOrZero(match[4]),
	}
}

var electText = regexp.MustCompile(`(?s)^` +
	`elect (\S+) (\S+): ` + // the partition and the strategy
	`(?:no leader|leader (\d+)( UNCLEAN)?)` + // the result
	`(?: isr (\S*) epoch (-?\d+))?` + // the partition's new state, if any
	`(?: \((.*)\))?$`) // an explanation, if any

func parseElect(text string) model.Step {
	match := electText.FindStringSubmatch(text)
	if match == nil {
		return nil
	}
	partition, strategy := match[1], match[2]
	leader, unclean := match[3], match[4]
	isr, leaderEpoch := match[5], match[6]
	why := match[7]

	tp, err := model.ParseTopicPartition(partition)
	if err != nil {
		return nil
	}

	verdict := model.Verdict{
		Strategy: findByString(strategy, model.Strategies...),
		Leader:   model.NoLeader,
		Unclean:  unclean != "",
		Why:      why,
	}
	if leader != "" {
		verdict.Leader = int32(intOrZero(leader))
	}
	if leaderEpoch != "" {
		verdict.New = &model.LeaderAndIsr{Leader: verdict.Leader, LeaderEpoch: int32(intOrZero(leaderEpoch))}
		for id := range strings.SplitSeq(isr, ",") {
			verdict.New.ISR = append(verdict.New.ISR, int32(intOrZero(id)))
		}
	}
	return &model.Elect{TopicPartition: tp, Verdict: verdict}
}

// markText matches "mark TOPIC +SET (REASON)", which adds a topic to one of the controller's sets
// for topic deletion. With a minus sign, it removes the topic.
var markText = regexp.MustCompile(`(?s)^mark (.*?) ([+-])(\w+) \((.*)\)$`)

func parseMark(text string) model.Step {
	match := markText.FindStringSubmatch(text)
	if match == nil {
		return nil
	}
	return &model.Mark{
		Topic:  match[1],
		On:     match[2] == "+",
		Set:    findByString(match[3], model.ToBeDeleted, model.DeletionStarted, model.IneligibleForDeletion),
		Reason: match[4],
	}
}

// logText matches "log LOGGER LEVEL MESSAGE".
var logText = regexp.MustCompile(`(?s)^log (\S+) (\w+) (.*)$`)

func parseLog(text string) model.Step {
	match := logText.FindStringSubmatch(text)
	if match == nil {
		return nil
	}
	return &model.Log{
		Logger: match[1],
		Level:  findByString(match[2], model.Trace, model.Debug, model.Info, model.Warn, model.Error),
		Text:   match[3],
	}
}

var watchText = regexp.MustCompile(`(?s)^(watch|unwatch) (node|children) (.*)$`)

func parseWatch(text string) model.Step {
	match := watchText.FindStringSubmatch(text)
	if match == nil {
		return nil
	}
	return &model.Watch{
		On:    match[1] == "watch",
		Child: match[2] == "children",
		Path:  match[3],
	}
}

func parseMachine(name string) model.Machine {
	return findByString(name, model.PartitionStateMachine, model.ReplicaStateMachine, model.ControllerItself)
}

// findByString returns the first candidate whose String method returns text, or the zero value if
// none does.
func findByString[T fmt.Stringer](text string, candidates ...T) T {
	for _, candidate := range candidates {
		if candidate.String() == text {
			return candidate
		}
	}
	var zero T
	return zero
}

// intOrZero parses text as a decimal integer, returning 0 if it isn't one.
func intOrZero(text string) int {
	n, _ := strconv.Atoi(text)
	return n
}
