package narration

import (
	"slices"

	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/dump"
	"kstate/ui/internal/story"
	"kstate/ui/internal/words"
)

// A Narrator describes what the last step did and what the next one will do. It is valid for a single frame.
type Narrator struct {
	Frame      *model.Frame
	Following  *story.Following
	Pace       *Pace
	StepSize   model.Grain
	ShowsSteps bool           // Step or Inspect is open
	SumsUp     bool           // the last step is the request's main event, as in Step at full speed
	Request    *story.Request // the one that heads the Step view; may be nil
	Shown      *ShownSteps    // must be kept from one frame to the next, and reset when stepSize changes
}

// LastPhase returns the part of story s that the most recent step executed. The result depends on
// the current step size. The dashboard describes this phase in its "Last" row and highlights it in
// the state diagrams.
func (n *Narrator) LastPhase(s *story.Story) story.Phase {
	f := n.Frame
	if n.SumsUp {
		if event, ok := n.Following.MainEvent(f, n.Request); ok {
			return event
		}
	}
	last, _ := s.Around(f)
	if other, _ := n.Following.Cluster.Around(f); f.Past == nil && n.Pace.Held && other.First > last.Last && other.First >= s.From && s.Topic != "" { // the last key took this
		s, last = &n.Following.Cluster, other
		last.Aside = true
	}
	all := &n.Following.Cluster
	byLastKey := all.WasPaused(last.First) && !all.WasPaused(last.Last+1)
	switch r := n.Request; {
	case !n.ShowsSteps && !n.Pace.IsStill(f):
	case f.Mode.Beside() && f.Past == nil && s.IsOfEarlierTerm(&last):
		return story.Phase{}
	case n.StepSize == model.IOGrain:
		return s.Single(lastRecord(f))
	case n.StepSize == model.EventGrain:
		return n.lastEventPhase(s, last)
	case s.Topic == "" && !byLastKey && (wasOverBefore(&last, r) || n.hasOnlyRead(&last)):
		return story.Phase{}
	case n.StepSize == model.TransitionGrain && s.LastMember(f, &last) != nil:
		single := s.Single(s.LastMember(f, &last))
		single.Aside = last.Aside
		return single
	}
	return last
}

// FailedReplicas returns the replicas and partitions whose transition has failed in the last step. Kafka records such
// a failure only after the write that caused it, so if the last step was that write, they come from the next one.
func (n *Narrator) FailedReplicas() []model.Replica {
	last := n.LastPhase(n.Following.Story())
	if last.Count == 0 && last.Failure != model.CodeOK {
		return slices.Concat(n.NextStep().Moves.Refused, n.Retries("").Refused)
	}
	return last.Refused
}

// Retries returns the transitions of a topic, or of all topics if it is "", that the controller is about to retry
// because their write has just failed. They are the refusals of the result.
func (n *Narrator) Retries(topic string) story.Phase {
	return n.Following.Cluster.Retries(n.Frame, topic)
}

// hasOnlyRead reports whether the last key has begun an event after a phase, and stopped before its first effect.
func (n *Narrator) hasOnlyRead(last *story.Phase) bool {
	f := n.Frame
	event, runs := lastEvent(f)
	isLater := last.Last >= f.History.First && last.Exists() && f.History.Record(last.Last).EventSeq != event.Seq
	return f.Past == nil && n.Pace.Held && runs && isLater && n.Following.Cluster.WasPaused(last.Last+1)
}

// wasOverBefore reports whether a phase was over before a request came, which may be nil.
func wasOverBefore(p *story.Phase, r *story.Request) bool {
	return r != nil && r.Kind != story.OtherWork && p.Last < r.First && (r.Queued == 0 || p.At <= r.Queued)
}

// lastEventPhase has the edges of the event that lastEvent names, up to the last phase.
func (n *Narrator) lastEventPhase(s *story.Story, last story.Phase) (all story.Phase) {
	h := n.Frame.History
	event, _ := lastEvent(n.Frame)
	for _, p := range s.Between(&story.Phase{First: episodeOf(n.Frame, event).First}, &last) {
		if p.First >= h.First && h.Record(p.First).EventSeq == event.Seq {
			all.Include(&p)
		}
	}
	return all
}

// lastRecord is that of the last step of any size, or an empty one.
func lastRecord(f *model.Frame) *model.Record {
	for n := f.Moment() - 1; n >= f.History.First; n-- {
		if r := f.History.Record(n); r.Step != nil || f.Mode.Beside() { // the controller's own inputs are no steps
			return r
		}
	}
	return &model.Record{}
}

// LastSentence describes what the last step did. It returns an empty span if there is nothing to report.
func (n *Narrator) LastSentence() span {
	f := n.Frame
	switch record := lastRecord(f); {
	case n.StepSize == model.IOGrain && record.Step == nil && record.Input == nil:
		return span{}
	case n.StepSize == model.IOGrain:
		return n.recordSentence(record, DidIt)
	case n.StepSize == model.EventGrain:
		return lastEventSentence(f)
	}
	if last := n.LastPhase(n.Following.Story()); last.Exists() {
		return styledPhaseSentence(&last, DidIt)
	}
	if e := n.Following.Election(f); e != nil && e.Stage(f) == story.Chosen {
		return span{plain, words.Marked("Read the state of "+ElectorateText(e, e.Count())+" and looked for a leader", e.Inferred)}
	}
	if r := n.Request; r != nil && r.What != "" && f.Mode.Beside() && f.Past == nil { // an observer can't follow its steps
		return span{plain, words.Capitalized(EpisodeTitle(EpisodeAt(f, r.First, nil)))}
	}
	if event, runs := lastEvent(f); runs {
		return span{plain, "Handling event: " + EventTitle(episodeOf(f, event))}
	}
	if n.Following.Cluster.WasPaused(0) {
		return lastEventSentence(f)
	}
	return span{}
}

// lastEvent is the event that runs, or else the one that has just ended; zero if there is none.
func lastEvent(f *model.Frame) (event model.QueuedEvent, runs bool) {
	const inputsBetween = 64 // records that are looked through
	h := f.History
	if _, begins := f.At.(*model.Begin); f.Event != nil && !begins {
		return *f.Event, true
	}
	for n := f.Moment() - 1; n >= max(h.First, f.Moment()-inputsBetween); n-- {
		if end, ok := h.Record(n).Step.(*model.End); ok {
			return end.Event, false
		}
	}
	return event, false
}

func lastEventSentence(f *model.Frame) span {
	switch event, runs := lastEvent(f); {
	case event.Event == nil:
		return span{}
	case runs && !IsEnd(f.At):
		return span{plain, "Handling event: " + EventTitle(episodeOf(f, event))}
	case runs:
		return span{plain, "Handled event: " + EventTitle(episodeOf(f, event))}
	default:
		return span{plain, "Finished event: " + EventTitle(episodeOf(f, event))}
	}
}

func IsEnd(s model.Step) bool {
	_, ends := s.(*model.End)
	return ends
}

// episodeOf is that of the last event before the moment of a frame, or one without effects.
func episodeOf(f *model.Frame, ev model.QueuedEvent) *model.Episode {
	return EpisodeAt(f, f.Moment()-1, ev.Event)
}

// EpisodeAt returns the episode for event ev that contains the given record number. If the history
// has no such episode, EpisodeAt returns one with only its Event field set.
func EpisodeAt(f *model.Frame, record int, ev model.Event) *model.Episode {
	all := f.History.Episodes
	if i := all.Search(record+1) - 1; i >= 0 && all.At(i).Event == ev {
		return all.At(i)
	}
	return &model.Episode{Event: ev}
}

// NextRecord returns the record that comes next after frame f. If f shows the present, the record
// contains only the pending step, which may be nil.
func NextRecord(f *model.Frame) *model.Record {
	if f.Past != nil {
		return f.History.Record(f.Past.Record)
	}
	return &model.Record{Step: f.At}
}

// NextPhase returns the phase that the step key (→) would execute at the current step size. It
// returns the zero Phase if the next record isn't part of a phase.
func (n *Narrator) NextPhase() story.Phase { return n.NextPhaseOf(n.Following.Story()) }

func (n *Narrator) NextPhaseOf(followed *story.Story) story.Phase {
	r := NextRecord(n.Frame)
	if !story.InPhase(r) {
		return story.Phase{}
	}
	next := func(s *story.Story) story.Phase {
		_, p := s.Around(n.Frame)
		if n.StepsWholePhases() || (p.Election != nil && !p.Rest) { // no size can divide the write of an election
			return p
		}
		return s.Single(r)
	}
	p := next(followed)
	if !p.Exists() || p.First > n.Frame.Moment() {
		p = next(&n.Following.Cluster)
		p.Aside = followed.Topic != ""
	}
	return p
}

// NextSentence describes what the step key (→) would do. It omits optional details if that helps
// the text fit in w columns. It returns an empty span if there is no next step.
func (n *Narrator) NextSentence(when Tense, w int) span {
	if story.MustDrop(n.Frame) {
		return span{warn, "Drop the outdated step and start a new controller epoch"}
	}
	p := n.NextPhase()
	next := n.recordSentence(NextRecord(n.Frame), when)
	if p.Exists() {
		next = styledPhaseSentence(&p, when)
	} else if n.beginsReorder() {
		next.Text = "Handle event: reorder requested"
	}
	step := n.NextStep()
	caveat := "" // comes last, so an ending has to leave room for it
	if step.Unknown != "" && n.Frame.Past == nil {
		caveat = "; rest unknown"
	}
	ending := func(long, short string) {
		if canvas.Width(next.Text+long+caveat) < w {
			short = long
		}
		next.Text += short
	}
	further := ""
	if when == DoIt {
		further = n.furtherPhases(step, &p)
	}
	next.Text += further
	switch written := when == DoIt && n.Following.Cluster.Written(n.Frame); {
	case when == DoIt && (step.ErasesOffsets || erasesOffsets(n.Frame)):
		next.Style = bad
		if n.StepsWholePhases() {
			ending(": this erases the consumers' committed offsets", ": erases committed offsets")
		} else {
			ending(": this phase erases the consumers' committed offsets", ": this phase erases offsets")
		}
	case further != "":
	case written && p.Writes && p.Member.To.Replica == model.OfflineReplica && len(p.Brokers) != 1:
		broker := itoa(p.Member.Subject.Broker)
		ending(" (already written to ZooKeeper for broker "+broker+")", " (already written for broker "+broker+")")
	case written:
		ending(" (already written to ZooKeeper)", " (already written)")
	case p.Election != nil && !p.Rest:
		ending(electionDetail(p.Election), "")
	case p.Moves() && n.Retries("").Refusals != nil:
		ending(", retrying the write", " on retry")
	case p.Count == 0 && !p.Exists():
		ending(stateDetail(NextRecord(n.Frame).Step), "")
	case p.Moves() && !p.Member.Refused && n.Request != nil:
		ending(transitionCauses[n.Request.Kind][p.Member.To], "")
	}
	const longCaveat = "; the rest of the step is unknown"
	if caveat != "" && canvas.Width(next.Text+longCaveat) < w {
		caveat = longCaveat
	}
	next.Text += caveat
	return next
}

// furtherPhases continues the sentence of a step that goes beyond its first phase, which may not exist.
func (n *Narrator) furtherPhases(step *ShownStep, first *story.Phase) string {
	more := step.Phases
	if NextRecord(n.Frame).IsEffect() {
		more--
	}
	_, beginsEvent := n.Frame.At.(*model.Begin)
	switch {
	case more <= 0, beginsEvent && n.StepSize == model.EventGrain:
		return ""
	case n.StepSize == model.EventGrain:
		return ", then " + model.Plural(more, "more phase")
	case step.Elects && first.Election == nil:
		return ", then elect leaders"
	}
	return ", then begin the next phase"
}

// beginsReorder tells that the next step begins a reassignment with which a change of leaders only reorders replicas.
func (n *Narrator) beginsReorder() bool {
	begin, ok := NextRecord(n.Frame).Step.(*model.Begin)
	r := n.Following.Request(n.Frame)
	return ok && begin.Event.Event.State() == model.StateAlterPartitionReassignment && r != nil && r.Kind == story.MovesLeaders
}

// stateDetail says what a step writes, if that is the state of one partition.
func stateDetail(s model.Step) string {
	call, ok := s.(*model.Call)
	if !ok || len(call.Ops) != 1 || call.Ops[0].Kind != model.OpSet || model.ParsePath(call.Ops[0].Path).Kind != model.PartitionStateZnode {
		return ""
	}
	l, present, err := model.DecodePartitionState(call.Ops[0].Path, call.Ops[0].Data)
	if err != nil || !present {
		return ""
	}
	return ": leader " + model.LeaderName(l.Leader) + ", ISR " + model.IDsOrNone(l.ISR) + ", leader epoch " + itoa(l.LeaderEpoch)
}

func (n *Narrator) recordSentence(r *model.Record, when Tense) span {
	switch p := n.Following.Cluster.Single(r); {
	case p.Count > 0:
		return styledPhaseSentence(&p, when)
	case r.Step != nil:
		return span{plain, words.Marked(stepSentence(r.Step, when), r.Inferred)}
	}
	return dump.RecordLine(r)
}

// AwaitedText describes what the displayed request is waiting for, such as "for the broker to
// stop". It returns "" if the request isn't waiting.
func (n *Narrator) AwaitedText() string {
	r := n.Request
	if r == nil {
		return ""
	}
	switch r.Awaited(n.Frame) {
	case story.Copies:
		return "for the new replicas to catch up"
	case story.AwaitsExit:
		return "for the broker to stop"
	case story.ElectsLeaders:
		return "before the next batch"
	}
	return ""
}

// StepsWholePhases reports whether the step size is a phase or larger.
func (n *Narrator) StepsWholePhases() bool {
	return n.StepSize == model.EffectGrain || n.StepSize == model.EventGrain
}
