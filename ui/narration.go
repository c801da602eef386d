package ui

import (
	"slices"
	"strings"

	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/story"
)

// narrationHeight is a row each for the last step, the next one, and what comes of it.
const narrationHeight = 3

func told(p *story.Phase, when tense) span { return span{phaseStyle(p), phaseSentence(p, when)} }

// lastPhase is what the last step has done in a story, by the size of a step: what the row Last names, and the graphs
// light.
func (d *dashboard) lastPhase(s *story.Story) story.Phase {
	f := d.frame
	last, _ := s.Around(f)
	if other, _ := d.following.Cluster.Around(f); f.Past == nil && d.pace.held && other.First > last.Last && other.First >= s.From && s.Topic != "" { // the last key took this
		s, last = &d.following.Cluster, other
		last.Aside = true
	}
	all := &d.following.Cluster
	byLastKey := all.WasPaused(last.First) && !all.WasPaused(last.Last+1)
	switch r := d.request(); {
	case !d.showsSteps() && !d.pace.isStill(f):
	case d.stepSize == model.IOGrain:
		return s.Single(lastRecord(f))
	case d.stepSize == model.EventGrain:
		return d.lastEventPhase(s, last)
	case s.Topic == "" && !byLastKey && (wasOverBefore(&last, r) || d.hasOnlyRead(&last)):
		return story.Phase{}
	case d.stepSize == model.TransitionGrain && s.LastMember(f, &last) != nil:
		single := s.Single(s.LastMember(f, &last))
		single.Aside = last.Aside
		return single
	}
	return last
}

// hasOnlyRead reports whether the last key has begun an event after a phase, and stopped before its first effect.
func (d *dashboard) hasOnlyRead(last *story.Phase) bool {
	f := d.frame
	event, runs := lastEvent(f)
	isLater := last.Last >= f.History.First && last.Exists() && f.History.Record(last.Last).EventSeq != event.Seq
	return f.Past == nil && d.pace.held && runs && isLater && d.following.Cluster.WasPaused(last.Last+1)
}

// wasOverBefore reports whether a phase was over before a request came, which may be nil.
func wasOverBefore(p *story.Phase, r *story.Request) bool {
	return r != nil && r.Kind != story.OtherWork && p.Last < r.First && (r.Queued == 0 || p.At <= r.Queued)
}

// lastEventPhase has the edges of the event that lastEvent names, up to the last phase.
func (d *dashboard) lastEventPhase(s *story.Story, last story.Phase) (all story.Phase) {
	h := d.frame.History
	event, _ := lastEvent(d.frame)
	for _, p := range s.Between(&story.Phase{First: episodeOf(d.frame, event).First}, &last) {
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
func (d *dashboard) lastSentence() span {
	f := d.frame
	switch record := lastRecord(f); {
	case d.stepSize == model.IOGrain && record.Step == nil && record.Input == nil:
		return span{}
	case d.stepSize == model.IOGrain:
		return d.recordSentence(record, didIt)
	case d.stepSize == model.EventGrain:
		return lastEventSentence(f)
	}
	if last := d.lastPhase(d.following.Story()); last.Exists() {
		return told(&last, didIt)
	}
	if e := d.election(); e != nil && e.Stage(f) == story.Chosen {
		return span{plain, marked("Read the state of "+electorateText(e, e.Count())+", and looked for a leader", e.Inferred)}
	}
	if r := d.request(); r != nil && r.What != "" && f.Mode.Beside() && f.Past == nil { // an observer can't follow its steps
		return span{plain, capitalized(episodeTitle(episodeAt(f, r.First, nil)))}
	}
	if event, runs := lastEvent(f); runs {
		return span{plain, "Handling the event: " + eventTitle(episodeOf(f, event))}
	}
	if d.following.Cluster.WasPaused(0) {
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
func (d *dashboard) nextPhase() story.Phase { return d.nextPhaseOf(d.following.Story()) }

func (d *dashboard) nextPhaseOf(followed *story.Story) story.Phase {
	r := nextRecord(d.frame)
	if !story.InPhase(r) {
		return story.Phase{}
	}
	next := func(s *story.Story) story.Phase {
		_, p := s.Around(d.frame)
		if d.stepsWholePhases() || p.Election != nil && !p.Rest { // no size can divide the write of an election
			return p
		}
		return s.Single(r)
	}
	p := next(followed)
	if !p.Exists() || p.First > d.frame.Moment() {
		p = next(&d.following.Cluster)
		p.Aside = followed.Topic != ""
	}
	return p
}

// nextSentence says what → would do, in w columns if it can. It is empty if there is no next step.
func (d *dashboard) nextSentence(when tense, w int) span {
	if mustDrop(d.frame) {
		return span{warn, "Drop the outdated step, and begin a new controller epoch"}
	}
	p := d.nextPhase()
	next := d.recordSentence(nextRecord(d.frame), when)
	if p.Exists() {
		next = told(&p, when)
	} else if d.beginsReorder() {
		next.Text = "Handle the event: reorder requested"
	}
	ending := func(long, short string) {
		if canvas.Width(next.Text+long) < w {
			short = long
		}
		next.Text += short
	}
	step := d.nextStep()
	_, beginsEvent := d.frame.At.(*model.Begin)
	hasOtherPhases := step.Phases > 1 || (step.Phases == 1 && !p.Exists())
	goesFurther := d.stepSize == model.EventGrain && !beginsEvent && hasOtherPhases
	if when == doIt && goesFurther {
		next.Text += ", and finish the event"
	}
	switch written := when == doIt && d.following.Cluster.Written(d.frame); {
	case when == doIt && (step.ErasesOffsets || erasesOffsets(d.frame)):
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
		ending(stateDetail(nextRecord(d.frame).Step), "")
	case p.Moves() && !p.Member.Refused && d.request() != nil:
		ending(whyWords[d.request().Kind][p.Member.To], "")
	}
	if step.unknown != "" && d.frame.Past == nil {
		ending("; the rest of the step is not known", "; rest unknown")
	}
	return next
}

// beginsReorder tells that the next step begins a reassignment with which a change of leaders only reorders replicas.
func (d *dashboard) beginsReorder() bool {
	begin, ok := nextRecord(d.frame).Step.(*model.Begin)
	r := d.following.Request(d.frame)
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

func (d *dashboard) recordSentence(r *model.Record, when tense) span {
	switch p := d.following.Cluster.Single(r); {
	case p.Count > 0:
		return told(&p, when)
	case r.Step != nil:
		return span{plain, marked(stepSentence(r.Step, when), r.Inferred)}
	}
	return recordLine(r)
}

// goesOn tells that there is a next step, and that it is not about another topic than the followed one.
func (d *dashboard) goesOn() bool { return d.frame.At != nil && !d.nextPhase().Aside }

// deletionOutcome says how the followed deletion has ended, or what it waits for. It is empty while it goes on.
func (d *dashboard) deletionOutcome() line {
	f := d.frame
	x, ok := d.following.Deletion(f, d.following.Topic())
	name := x.Topic
	switch {
	case !ok && d.following.Vanished(f):
		return line{{good, d.following.Topic() + " is deleted"}}
	case !ok && d.following.Topic() != "" && f.View != nil && !f.Unaware() && !f.View.KnowsTopic(d.following.Topic()):
		return line{{plain, "there is no topic " + d.following.Topic() + " at this moment"}}
	case !ok:
		return nil
	case x.Stage == story.Deleted:
		return line{{good, name + " is deleted"}}
	case x.Waits == nil:
		return nil
	}
	text := name + " waits for " + blockersText(x.Waits)
	if d.goesOn() {
		text = name + " will wait for " + blockersText(x.Waits)
	}
	isStepped := f.Stepped != nil && slices.Contains(f.Stepped.Withdrawal.Deletions, x.Topic)
	if f.Mode == model.ControlMode && f.Past == nil && !isStepped {
		text += ", and is then deleted without a key"
	}
	return append(line{{warn, text}}, fixHint(d, x.Topic)...)
}

// fixHint says what f offers for a topic.
func fixHint(d *dashboard, topic string) line {
	x := bestFix(d.frame, topic)
	if x == nil {
		return nil
	}
	starts := len(x.Act) > 0 && cannotAct(d, x.Act) == ""
	for _, c := range x.Act {
		_, start := c.(model.StartBroker)
		starts = starts && start
	}
	words := " shows the fix"
	if starts && len(x.Act) > 1 {
		words = " starts them"
	} else if starts && len(d.frame.Attention.Deletions[topic].Waits.Brokers) == 1 {
		words = " starts it"
	}
	return line{{plain, "; "}, {keyName, "f"}, {plain, words}}
}

// wayBack says where to see what Kafka's own controller did. Its steps are not inferred for a change of leaders.
func (d *dashboard) wayBack() string {
	if last := d.lastPhase(d.following.Story()); !last.Exists() && last.Edges == nil {
		return "5 lists what has happened"
	}
	return d.canvas.KeyNames("←") + " goes back through what the controller did"
}

// awaitedText says what the request on the screen needs to go on; empty if nothing.
func (d *dashboard) awaitedText() string {
	r := d.request()
	if r == nil {
		return ""
	}
	switch r.Awaited(d.frame) {
	case story.Copies:
		return "for the new replicas to catch up"
	case story.AwaitsExit:
		return "for the broker to stop"
	case story.ElectsLeaders:
		return "before the next batch"
	}
	return ""
}

// drawNarration says the steps in sentences. A selected state or edge takes the place of what comes of them.
func (d *dashboard) drawNarration(a area) {
	margin := canvas.Width(" Last ━  ")
	row := func(y int, st style, label string, l line) {
		a.Put(1, y, st, label)
		rest := a.Sub(margin, y, a.W, 1)
		rest.PutLine(0, fitNames(d.frame.Cluster(), withoutTopic(l, d.following.Topic(), rest.W), rest.W))
	}
	sentence := func(s span, otherwise string) line {
		if s.Text == "" {
			return line{{faint, otherwise}}
		}
		return line{s, {s.Style, "."}}
	}
	next, then, loss := d.nextSentence(doIt, a.W-margin), d.consequence(), d.loss()
	idle := "Nothing: the controller is idle."
	switch f := d.frame; {
	case d.howToStep() != "":
		idle = "Nothing yet. " + d.howToStep()
	case f.Mode.Beside():
		idle = "Not known yet. " + d.wayBack() + "."
	case f.OnStandby():
		idle = standbyText(f) + "."
	case d.awaitedText() != "":
		idle = "Nothing yet: the controller waits " + d.awaitedText() + "."
	}
	row(0, lastEdge, "Last ━", sentence(d.lastSentence(), "No step yet."))
	row(1, nextEdge, "Next ═", sentence(next, idle))
	switch ending := d.deletionOutcome(); {
	case loss != "":
		if margin+canvas.Width(noReturn+" "+loss+".") > a.W {
			loss = loss[:strings.IndexAny(loss+":", ":;")]
		}
		row(2, strong, "Effect", line{{alarm, noReturn}, {bad, " " + loss + "."}})
	case d.view == &d.graphs && d.graphs.hasSelection():
		if ending != nil && next.Text == "" { // that says more than "idle"
			a.Sub(0, 1, a.W, 1).Clear()
			row(1, strong, "Now", append(ending, span{plain, "."}))
		}
		a.Sub(1, 2, a.W, 1).PutLine(0, d.graphs.selected.meaning())
	case then != "":
		row(2, strong, "Effect", line{{plain, then + "."}})
	case ending != nil && !d.goesOn():
		row(2, strong, "Now", append(ending, span{plain, "."}))
	case ending != nil:
		row(2, strong, "Later", append(ending, span{plain, "."}))
	}
	offerKeys(a.Sub(0, 2, a.W, 1))
}
