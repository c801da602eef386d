package history

import (
	"slices"

	"kstate/model"
)

const (
	// episodesKept is the number of episodes that a history keeps even if it has dropped their
	// records. It also limits the number of notes that can wait for an event to end.
	episodesKept = 500

	// burstMillis is how long after the start of an episode a record can still join it, if the
	// episode is not a controller event.
	burstMillis = 1000
)

// An episodeBuilder groups a history's records into episodes as they are appended. An episode holds
// one of three things:
//
//   - a controller event, from its Begin step to its End step
//   - a burst of znode changes, or of steps, that occur outside any event
//   - a note, which is a Remarked input
//
// An episode is open while it collects records. It then becomes recent, and the following episodes
// may still be merged into it (see Episode.join). After that it is final.
//
// Snapshots share the episodes' slices, so these must be copied before they are modified. The
// exception is the open episode's Effects, which snapshot copies.
type episodeBuilder struct {
	// The episodes, from oldest to newest.
	dropped int       // number of final episodes that have been discarded
	final   []Episode // the elements are never modified, because snapshots share them
	recent  []Episode
	open    Episode // may be empty

	// pendingNotes holds the notes that were made during the open event. They are normally listed
	// after that event, so they wait for it to end.
	pendingNotes []Episode

	outcome   outcomeTracker // for the open episode
	addresses brokerAddresses
}

// episodeStartingAt returns a new episode that starts with r, which is record number n.
func episodeStartingAt(r *Record, n int) Episode {
	e := Episode{First: n, Last: n, At: r.At, Input: r.Input, Inferred: r.Inferred, Assumed: r.Inferred}
	if begin, ok := r.Step.(*model.Begin); ok {
		e.Event = begin.Event.Event
	}
	return e
}

// inEvent reports whether the open episode is a controller event.
func (b *episodeBuilder) inEvent() bool { return b.open.Event != nil }

// add adds r, which is record number n, to the episode that it belongs to, if any.
func (b *episodeBuilder) add(r *Record, n int) {
	if r.Before != nil && !b.inEvent() {
		b.outcome.viewBefore = r.Before.View
		b.initAddresses(r.Before.View)
	}

	change, isChange := r.Input.(*model.ZnodeSeen)
	note, isNote := r.Input.(*model.Remarked)
	_, beginsEvent := r.Step.(*model.Begin)

	switch {
	case isChange && change.Missed:
		// The changes that kstate missed while it was disconnected follow a note that sums them up.
		b.extendLastNote(n)
	case beginsEvent:
		b.startEpisode(r, n)
	case isNote && note.Background:
		// Only the detailed log lists it.
	case isNote:
		b.addNote(episodeStartingAt(r, n))
	case b.inEvent():
		b.addToEvent(r, n)
	default:
		b.addToBurst(r, n)
	}
}

// startEpisode closes the open episode and opens one that starts with r, which is record number n.
func (b *episodeBuilder) startEpisode(r *Record, n int) {
	b.closeOpen()
	b.open = episodeStartingAt(r, n)
}

// addToEvent adds a record of the open event, and closes the episode if the event ends.
func (b *episodeBuilder) addToEvent(r *Record, n int) {
	b.addToOpen(r, n)
	if _, ok := r.Step.(*model.End); ok {
		b.closeOpen()
	}
}

// addToBurst adds a record from outside any event. It ignores one that changes nothing.
func (b *episodeBuilder) addToBurst(r *Record, n int) {
	if effectKindOf(r.Step).class == noEffect && !r.ChangesZnodes() {
		return
	}
	if !b.continuesBurst(r) {
		b.startEpisode(r, n)
	}
	b.addToOpen(r, n)
}

// continuesBurst reports whether r belongs to the open episode, which must not be an event. A burst
// consists of either znode changes or steps, not both.
func (b *episodeBuilder) continuesBurst(r *Record) bool {
	isZnodeBurst := b.open.Input != nil
	return !b.open.isEmpty() && r.ChangesZnodes() == isZnodeBurst && r.At-b.open.At <= burstMillis
}

// addToOpen adds r, which is record number n, to the open episode.
func (b *episodeBuilder) addToOpen(r *Record, n int) {
	kind := effectKindOf(r.Step)

	// If the controller was paused between an election's decisions and its write, the notes made in
	// the meantime came before the election took effect. List them first.
	if len(b.pendingNotes) > 0 && kind.class == writeEffect && b.open.hasOnlyChosenLeaders() {
		b.flushNotes()
		b.open.First = n
		b.open.At = r.At
	}
	b.open.Last = n

	if r.ChangesZnodes() && !b.inEvent() {
		b.open.addZnodeChange(r)
	}
	if kind.class != noEffect && !isStaleMetadataResponse(b.open.Event) {
		b.open.addStep(r, kind)
		b.open.Inferred = b.open.Inferred || r.Inferred
	}
	if link, ok := r.Step.(*model.Link); ok && link.Up {
		b.updateAddress(link.Broker)
	}
	b.outcome.add(&b.open, r)
}

// hasOnlyChosenLeaders reports whether e is an event that has decided elections, but has done
// nothing else so far.
func (e *Episode) hasOnlyChosenLeaders() bool {
	return e.Event != nil && len(e.Effects) > 0 && e.hasOnlyEffects(electEffect)
}

// isStaleMetadataResponse reports whether ev is a broker's rejection of metadata that was sent
// before the broker restarted. Kafka logs this as an error, but it is harmless, because the broker
// gets all the metadata again.
func isStaleMetadataResponse(ev model.Event) bool {
	received, ok := ev.(*model.UpdateMetadataResponseReceived)
	return ok && received.Response.Error == model.ErrStaleBrokerEpoch
}

// closeOpen moves the open episode and any pending notes to the recent episodes. It leaves the open
// episode empty.
func (b *episodeBuilder) closeOpen() {
	if !b.open.isEmpty() {
		b.recent = joinLast(append(b.recent, b.open))
	}
	b.flushNotes()

	// Finalize the episodes that are now too far back for anything to be merged into them.
	if excess := len(b.recent) - maxJoinDepth; excess > 0 {
		for _, e := range b.recent[:excess] {
			b.final = append(b.final, e.finalized())
		}
		b.recent = slices.Delete(b.recent, 0, excess)
	}

	b.open = Episode{}
	b.outcome = outcomeTracker{viewBefore: b.outcome.viewBefore}
}

// addNote adds a note's episode. During an event the note waits, unless too many are waiting already.
func (b *episodeBuilder) addNote(note Episode) {
	b.pendingNotes = append(b.pendingNotes, note)
	if !b.inEvent() || len(b.pendingNotes) > episodesKept {
		b.closeOpen()
	}
}

// flushNotes moves the pending notes to the recent episodes.
func (b *episodeBuilder) flushNotes() {
	for _, note := range b.pendingNotes {
		b.recent = joinLast(append(b.recent, note))
	}
	b.pendingNotes = nil
}

// extendLastNote makes record number n a part of the note that precedes it.
func (b *episodeBuilder) extendLastNote(n int) {
	list := b.pendingNotes
	if len(list) == 0 {
		list = b.recent
	}
	if len(list) > 0 {
		list[len(list)-1].Last = n
	}
}

// dropBefore discards the episodes that end before the given record number, but keeps the newest
// episodesKept final episodes.
func (b *episodeBuilder) dropBefore(record int) {
	for len(b.final) > episodesKept && b.final[0].Last < record {
		b.final = b.final[1:]
		b.dropped++
	}
}

// snapshot returns an immutable list of the episodes so far, including the open one.
func (b *episodeBuilder) snapshot() Episodes {
	recent := slices.Clone(b.recent)

	if !b.open.isEmpty() {
		open := b.open
		open.Effects = slices.Clone(open.Effects)

		// Don't merge the open episode into an earlier event yet. Only its end will show whether it
		// is routine.
		reason := noJoin
		last := len(recent) - 1
		if last >= 0 && recent[last].Event == nil {
			reason = recent[last].reasonToJoin(&open)
		}

		if reason == noJoin {
			recent = append(recent, open)
		} else {
			recent[last].join(&open, reason)
		}
	}

	recent = append(recent, b.pendingNotes...)
	return Episodes{Dropped: b.dropped, final: b.final, recent: recent}
}
