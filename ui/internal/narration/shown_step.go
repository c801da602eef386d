package narration

import (
	"kstate/model"
	"kstate/model/frame"
	"kstate/model/history"
	"kstate/ui/internal/story"
)

// A ShownStep summarizes one debugger step for the three panes that show its call stack, ZooKeeper writes and broker
// requests. A debugger step is the range of records that one press of the step key (→) executes. The summary
// describes either the last step or the next one.
//
// A step can have thousands of records, so its summary is cached between frames. See StepCache.
type ShownStep struct {
	story.StepIO          // the step's writes and requests
	story.StepTransitions // its transitions and any data loss; set only for the next step

	Source        StepSource
	Strategy      model.Strategy // the strategy of the step's election; 0 if there is no election
	StopReason    string         // why the controller paused before the step, such as a breakpoint; may be empty
	WhyIncomplete string         // why the summary may be incomplete; empty if it is complete

	// firstUnread is the number of the first history record that the summary doesn't include yet.
	firstUnread int

	writeTexts
}

// writeTexts caches text about a step's ZooKeeper writes. It is cleared whenever the step may gain a write.
type writeTexts struct {
	offlineWritesCache string // the result of offlineWritesText; empty until it is needed
	WriteRows          []line // the rows of the Writes pane, which fills them in; nil until it is drawn
	WritePaneSize      [2]int // the pane's width and height when it made WriteRows
}

// A StepSource identifies the step that a ShownStep was built from, and serves as its cache key.
type StepSource struct {
	Tense         Tense // PastTense for the last step, and Imperative for the next
	kind          sourceKind
	followedTopic string // the topic that the StepTransitions counts separately; set only for the next step

	firstRecord int             // set for fromHistory
	forecast    *frame.Forecast // set for fromForecast
	pendingStep model.Step      // set for fromPendingStep
}

// A sourceKind says where the records of a ShownStep come from.
type sourceKind uint8

const (
	noStep          sourceKind = iota // there is no step to summarize
	fromHistory                       // the step has already been executed
	fromForecast                      // the step has been simulated on a copy of the paused controller
	fromPendingStep                   // the forecast isn't ready, so only the step's first action is known
	droppedStep                       // the step is outdated, and will be dropped instead of executed
)

// readHistory adds the history's records from s.firstUnread up to, but not including, end.
func (s *ShownStep) readHistory(records history.View, end int) {
	// The history discards its oldest records when it is full.
	if s.firstUnread < end && s.firstUnread < records.First {
		s.firstUnread = records.First
		s.WhyIncomplete = "the start of the step is no longer in the history"
	}

	for ; s.firstUnread < end; s.firstUnread++ {
		record := records.Record(s.firstUnread)
		if _, callsZooKeeper := record.Step.(*model.Call); callsZooKeeper {
			// A call at the end of the last step may still fail, so leave it for a frame that has its result.
			endsLastStep := !s.isNextStep() && s.firstUnread == end-1
			if endsLastStep && awaitsResult(record) {
				return
			}
			s.writeTexts = writeTexts{}
		}
		s.addRecord(record, 0)
	}
}

// awaitsResult reports whether call is a ZooKeeper call by kstate's own controller that has no result yet.
func awaitsResult(call *history.Record) bool {
	// Records that kstate has inferred by observing another controller have no digest.
	byOwnController := call.Digest != 0
	return byOwnController && call.Result == nil
}

// addRecord adds r to the summary. A long forecast keeps only one record for a run of similar transitions, and
// omitted is the number of others that r stands for.
func (s *ShownStep) addRecord(r *history.Record, omitted int) {
	s.StepIO.Add(r)
	s.StepIO.Total += omitted
	if s.isNextStep() {
		s.StepTransitions.Count(r, 1+omitted)
	}
}

// isNextStep reports whether s describes the step after the displayed frame, rather than the one before it.
func (s *ShownStep) isNextStep() bool { return s.Source.Tense == Imperative }
