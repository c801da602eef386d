package ui

import (
	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/dump"
	"kstate/ui/internal/facts"
	"kstate/ui/internal/story"
	"kstate/ui/internal/words"
)

// narrator says what the last step has done, and what the next one will do. It is good for one frame.
type narrator struct {
	frame      *model.Frame
	following  *story.Following
	pace       *pace
	stepSize   model.Grain
	showsSteps bool           // the Step view is open
	request    *story.Request // the one that heads the Step view; may be nil
	shown      *shownSteps    // must be kept from one frame to the next, and reset when stepSize changes
}

func told(p *story.Phase, when tense) span { return span{phaseStyle(p), phaseSentence(p, when)} }

// lastPhase is what the last step has done in a story, by the size of a step: what the row Last names, and the graphs
// light.
func (n *narrator) lastPhase(s *story.Story) story.Phase {
	f := n.frame
	last, _ := s.Around(f)
	if other, _ := n.following.Cluster.Around(f); f.Past == nil && n.pace.held && other.First > last.Last && other.First >= s.From && s.Topic != "" { // the last key took this
		s, last = &n.following.Cluster, other
		last.Aside = true
	}
	all := &n.following.Cluster
	byLastKey := all.WasPaused(last.First) && !all.WasPaused(last.Last+1)
	switch r := n.request; {
	case !n.showsSteps && !n.pace.isStill(f):
	case n.stepSize == model.IOGrain:
		return s.Single(lastRecord(f))
	case n.stepSize == model.EventGrain:
		return n.lastEventPhase(s, last)
	case s.Topic == "" && !byLastKey && (wasOverBefore(&last, r) || n.hasOnlyRead(&last)):
		return story.Phase{}
	case n.stepSize == model.TransitionGrain && s.LastMember(f, &last) != nil:
		single := s.Single(s.LastMember(f, &last))
		single.Aside = last.Aside
		return single
	}
	return last
}

// hasOnlyRead reports whether the last key has begun an event after a phase, and stopped before its first effect.
func (n *narrator) hasOnlyRead(last *story.Phase) bool {
	f := n.frame
	event, runs := lastEvent(f)
	isLater := last.Last >= f.History.First && last.Exists() && f.History.Record(last.Last).EventSeq != event.Seq
	return f.Past == nil && n.pace.held && runs && isLater && n.following.Cluster.WasPaused(last.Last+1)
}

// wasOverBefore reports whether a phase was over before a request came, which may be nil.
func wasOverBefore(p *story.Phase, r *story.Request) bool {
	return r != nil && r.Kind != story.OtherWork && p.Last < r.First && (r.Queued == 0 || p.At <= r.Queued)
}

// lastEventPhase has the edges of the event that lastEvent names, up to the last phase.
func (n *narrator) lastEventPhase(s *story.Story, last story.Phase) (all story.Phase) {
	h := n.frame.History
	event, _ := lastEvent(n.frame)
	for _, p := range s.Between(&story.Phase{First: episodeOf(n.frame, event).First}, &last) {
		if p.First >= h.First && h.Record(p.First).EventSeq == event.Seq {
			all.AddEdges(p.Edges, 1)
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

// lastSentence says what the last step has done, or is empty.
func (n *narrator) lastSentence() span {
	f := n.frame
	switch record := lastRecord(f); {
	case n.stepSize == model.IOGrain && record.Step == nil && record.Input == nil:
		return span{}
	case n.stepSize == model.IOGrain:
		return n.recordSentence(record, didIt)
	case n.stepSize == model.EventGrain:
		return lastEventSentence(f)
	}
	if last := n.lastPhase(n.following.Story()); last.Exists() {
		return told(&last, didIt)
	}
	if e := n.following.Election(f); e != nil && e.Stage(f) == story.Chosen {
		return span{plain, words.Marked("Read the state of "+electorateText(e, e.Count())+", and looked for a leader", e.Inferred)}
	}
	if r := n.request; r != nil && r.What != "" && f.Mode.Beside() && f.Past == nil { // an observer can't follow its steps
		return span{plain, words.Capitalized(episodeTitle(episodeAt(f, r.First, nil)))}
	}
	if event, runs := lastEvent(f); runs {
		return span{plain, "Handling the event: " + eventTitle(episodeOf(f, event))}
	}
	if n.following.Cluster.WasPaused(0) {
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
	case runs && !isEnd(f.At):
		return span{plain, "Handling the event: " + eventTitle(episodeOf(f, event))}
	case runs:
		return span{plain, "Handled the event: " + eventTitle(episodeOf(f, event))}
	default:
		return span{plain, "Finished the event: " + eventTitle(episodeOf(f, event))}
	}
}

func isEnd(s model.Step) bool {
	_, ends := s.(*model.End)
	return ends
}

// episodeOf is that of the last event before the moment of a frame, or one without effects.
func episodeOf(f *model.Frame, ev model.QueuedEvent) *model.Episode {
	return episodeAt(f, f.Moment()-1, ev.Event)
}

// episodeAt is that of the event that has a record, or one without effects.
func episodeAt(f *model.Frame, record int, ev model.Event) *model.Episode {
	all := f.History.Episodes
	if i := all.Search(record+1) - 1; i >= 0 && all.At(i).Event == ev {
		return all.At(i)
	}
	return &model.Episode{Event: ev}
}

// nextRecord is the one that the screen is before. In the present it has only the step, if there is one.
func nextRecord(f *model.Frame) *model.Record {
	if f.Past != nil {
		return f.History.Record(f.Past.Record)
	}
	return &model.Record{Step: f.At}
}

// nextPhase is what → would do, by the size of a step. It does not exist if the next record is in no phase.
func (n *narrator) nextPhase() story.Phase { return n.nextPhaseOf(n.following.Story()) }

func (n *narrator) nextPhaseOf(followed *story.Story) story.Phase {
	r := nextRecord(n.frame)
	if !story.InPhase(r) {
		return story.Phase{}
	}
	next := func(s *story.Story) story.Phase {
		_, p := s.Around(n.frame)
		if n.stepsWholePhases() || p.Election != nil && !p.Rest { // no size can divide the write of an election
			return p
		}
		return s.Single(r)
	}
	p := next(followed)
	if !p.Exists() || p.First > n.frame.Moment() {
		p = next(&n.following.Cluster)
		p.Aside = followed.Topic != ""
	}
	return p
}

// nextSentence says what → would do, in w columns if it can. It is empty if there is no next step.
func (n *narrator) nextSentence(when tense, w int) span {
	if facts.MustDrop(n.frame) {
		return span{warn, "Drop the outdated step, and begin a new controller epoch"}
	}
	p := n.nextPhase()
	next := n.recordSentence(nextRecord(n.frame), when)
	if p.Exists() {
		next = told(&p, when)
	} else if n.beginsReorder() {
		next.Text = "Handle the event: reorder requested"
	}
	ending := func(long, short string) {
		if canvas.Width(next.Text+long) < w {
			short = long
		}
		next.Text += short
	}
	step := n.nextStep()
	_, beginsEvent := n.frame.At.(*model.Begin)
	hasOtherPhases := step.Phases > 1 || (step.Phases == 1 && !p.Exists())
	goesFurther := n.stepSize == model.EventGrain && !beginsEvent && hasOtherPhases
	if when == doIt && goesFurther {
		next.Text += ", and finish the event"
	}
	switch written := when == doIt && n.following.Cluster.Written(n.frame); {
	case when == doIt && (step.ErasesOffsets || erasesOffsets(n.frame)):
		next.Style = bad
		ending(": this erases the consumers' committed offsets", ": erases committed offsets")
	case goesFurther:
	case written && p.Writes && p.Member.To.Replica == model.OfflineReplica && len(p.Brokers) != 1:
		broker := itoa(p.Member.Subject.Broker)
		ending(" (already written to ZooKeeper for broker "+broker+")", " (already written for broker "+broker+")")
	case written:
		ending(" (already written to ZooKeeper)", " (already written)")
	case p.Election != nil && !p.Rest:
		ending(electionDetail(p.Election), "")
	case p.Count == 0 && !p.Exists():
		ending(stateDetail(nextRecord(n.frame).Step), "")
	case p.Moves() && !p.Member.Refused && n.request != nil:
		ending(whyWords[n.request.Kind][p.Member.To], "")
	}
	if step.unknown != "" && n.frame.Past == nil {
		ending("; the rest of the step is not known", "; rest unknown")
	}
	return next
}

// beginsReorder tells that the next step begins a reassignment with which a change of leaders only reorders replicas.
func (n *narrator) beginsReorder() bool {
	begin, ok := nextRecord(n.frame).Step.(*model.Begin)
	r := n.following.Request(n.frame)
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

func (n *narrator) recordSentence(r *model.Record, when tense) span {
	switch p := n.following.Cluster.Single(r); {
	case p.Count > 0:
		return told(&p, when)
	case r.Step != nil:
		return span{plain, words.Marked(stepSentence(r.Step, when), r.Inferred)}
	}
	return dump.RecordLine(r)
}

// goesOn tells that there is a next step, and that it is not about another topic than the followed one.
func (n *narrator) goesOn() bool { return n.frame.At != nil && !n.nextPhase().Aside }

// awaitedText says what the request on the screen needs to go on; empty if nothing.
func (n *narrator) awaitedText() string {
	r := n.request
	if r == nil {
		return ""
	}
	switch r.Awaited(n.frame) {
	case story.Copies:
		return "for the new replicas to catch up"
	case story.AwaitsExit:
		return "for the broker to stop"
	case story.ElectsLeaders:
		return "before the next batch"
	}
	return ""
}

// stepsWholePhases reports whether the step size is a phase or larger.
func (n *narrator) stepsWholePhases() bool {
	return n.stepSize == model.EffectGrain || n.stepSize == model.EventGrain
}
