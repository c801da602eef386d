package ui

import (
	"kstate/model"
	"kstate/ui/internal/story"
)

// narrationHeight is a row each for the last step, the next one, and what comes of it.
const narrationHeight = 3

func told(p *story.Phase, when tense) span { return span{phaseStyle(p), phaseSentence(p, when)} }

// lastSentence says what the last step has done, or is empty.
func (d *dashboard) lastSentence() span {
	f, s, size := d.frame, d.following.Story(), d.stepSize
	last, _ := s.Around(f)
	if n := f.Moment() - 1; size == model.IOGrain {
		for ; n >= f.History.First && f.History.Record(n).Step == nil && !f.Mode.Beside(); n-- { // inputs are no steps
		}
		if n < f.History.First {
			return span{}
		}
		return d.recordSentence(f.History.Record(n), didIt)
	}
	if size == model.EventGrain {
		return lastEvent(f)
	}
	if other, _ := d.following.Cluster.Around(f); f.Past == nil && d.pace.held && other.First > last.Last && other.First >= s.From && s.Topic != "" { // the last key took this
		s, last = &d.following.Cluster, other
		last.Aside = true
	}
	if r := s.LastMember(f, &last); size == model.TransitionGrain && r != nil {
		last = s.Single(r)
	}
	if e := lastLeaderChange(f); e != nil && f.Mode.Beside() && s.Topic == "" && f.Past == nil && e.Last >= last.Last {
		return span{plain, capitalized(episodeTitle(e))}
	}
	if e := d.election(); e != nil && last.Last < e.EventFirst && e.Stage(f) == story.Chosen {
		return span{plain, marked("Read the state of "+electorateText(e, e.Count())+", and looked for a leader", e.Inferred)}
	}
	if !last.Exists() {
		return span{}
	}
	return told(&last, didIt)
}

// lastLeaderChange is nil unless one of the last events is a change of leaders. An observer can't follow its steps.
func lastLeaderChange(f *model.Frame) *model.Episode {
	const searched = 8
	all := f.History.Episodes
	for i := all.Len() - 1; i >= max(0, all.Len()-searched); i-- {
		if e := all.At(i); e.Leaders() != 0 {
			return e
		}
	}
	return nil
}

// lastEvent names the event that runs, or else the one that has just ended.
func lastEvent(f *model.Frame) span {
	const inputsBetween = 64 // records that are looked through
	h := f.History
	if _, begins := f.At.(*model.Begin); f.Event != nil && !begins {
		return span{plain, "Handled the event: " + eventTitle(episodeOf(f, f.Event.Event))}
	}
	for n := f.Moment() - 1; n >= max(h.First, f.Moment()-inputsBetween); n-- {
		if end, ok := h.Record(n).Step.(*model.End); ok {
			return span{plain, "Finished the event: " + eventTitle(episodeOf(f, end.Event.Event))}
		}
	}
	return span{}
}

// episodeOf is that of the last event before the moment of a frame, or one without effects.
func episodeOf(f *model.Frame, ev model.Event) *model.Episode { return episodeAt(f, f.Moment()-1, ev) }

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
func (d *dashboard) nextPhase() story.Phase {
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
	p := next(d.following.Story())
	if !p.Exists() || p.First > d.frame.Moment() {
		p = next(&d.following.Cluster)
		p.Aside = d.following.Topic() != ""
	}
	return p
}

// nextSentence says what → would do, in w columns if it can. It is empty if there is no next step.
func (d *dashboard) nextSentence(when tense, w int) span {
	if mustDrop(d.frame) {
		return span{warn, "Drop the outdated step, and begin a new term"}
	}
	p := d.nextPhase()
	next := d.recordSentence(nextRecord(d.frame), when)
	if p.Exists() {
		next = told(&p, when)
	}
	ending := func(long, short string) {
		if width(next.text+long) < w {
			short = long
		}
		next.text += short
	}
	switch written := when == doIt && d.following.Cluster.Written(d.frame); {
	case when == doIt && erasesOffsets(d.frame, &p):
		next.st = bad
		ending(": this erases the consumers' committed offsets", ": erases committed offsets")
	case written && p.Writes && p.Member.To.Replica == model.OfflineReplica && len(p.Brokers) != 1:
		broker := itoa(p.Member.Subject.Broker)
		ending(" (already written to ZooKeeper for broker "+broker+")", " (already written for broker "+broker+")")
	case written:
		ending(" (already written to ZooKeeper)", " (already written)")
	case p.Election != nil && !p.Rest:
		ending(electionDetail(p.Election), "")
	case p.Count == 0:
		ending(stateDetail(nextRecord(d.frame).Step), "")
	}
	return next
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
	case d.goesOn():
		return append(line{{warn, name + " will wait for " + blockersText(x.Waits)}}, fixHint(d, x.Topic)...)
	}
	return append(line{{warn, name + " waits for " + blockersText(x.Waits)}}, fixHint(d, x.Topic)...)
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

// drawNarration says the steps in sentences. A selected state or edge takes the place of what comes of them.
func (d *dashboard) drawNarration(a area) {
	margin := width(" Last ━  ")
	row := func(y int, st style, label string, l line) {
		a.put(1, y, st, label)
		rest := a.sub(margin, y, a.w, 1)
		rest.putLine(0, fitNames(d.frame.Cluster(), withoutTopic(l, d.following.Topic(), rest.w), rest.w))
	}
	sentence := func(s span, otherwise string) line {
		if s.text == "" {
			return line{{faint, otherwise}}
		}
		return line{s, {s.st, "."}}
	}
	next, then, loss := d.nextSentence(doIt, a.w-margin), d.consequence(), d.loss()
	idle := "Nothing: the controller is idle."
	if d.frame.Mode.Beside() {
		idle = "Not known yet. ← goes back through what the controller did."
	} else if d.frame.OnStandby() {
		idle = standbyText(d.frame) + "."
	}
	row(0, lastEdge, "Last ━", sentence(d.lastSentence(), "No step yet."))
	row(1, nextEdge, "Next ═", sentence(next, idle))
	switch ending := d.deletionOutcome(); {
	case loss != "":
		row(2, strong, "Then", line{{alarm, noReturn}, {bad, " " + loss + "."}})
	case d.view == &d.graphs && d.graphs.hasSelection():
		if ending != nil && next.text == "" { // that says more than "idle"
			a.sub(0, 1, a.w, 1).clear()
			row(1, strong, "Now", append(ending, span{plain, "."}))
		}
		a.sub(1, 2, a.w, 1).putLine(0, d.graphs.selected.meaning())
	case then != "" && !d.stepsWholePhases() && d.nextPhase().Effect == nil: // the rest of the phase takes more keys
		row(2, strong, "Later", line{{plain, then + "."}})
	case then != "":
		row(2, strong, "Then", line{{plain, then + "."}})
	case ending != nil && !d.goesOn():
		row(2, strong, "Now", append(ending, span{plain, "."}))
	case ending != nil:
		row(2, strong, "Then", append(ending, span{plain, "."}))
	}
	a.sub(0, 2, a.w, 1).offerKeys()
}
