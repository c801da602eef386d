package triage

import (
	"cmp"
	"slices"

	"kstate/internal/logs/kafkalog"
	"kstate/model"
)

// Cluster is what the lines so far have shown of the partitions.
type Cluster interface {
	// LoggedLeadership returns nil if no line has given it.
	LoggedLeadership(model.TopicPartition) *model.LeaderIsrAndControllerEpoch
	Assignment(model.TopicPartition) model.ReplicaAssignment
	Topic(name string) *model.Topic
}

// unknown stands for a broker or an epoch that no line has given.
const unknown = -1

// Reader takes the lines of brokers in the order of time.
type Reader struct {
	history *history

	line    *kafkalog.Line // that is being read
	broker  *broker        // who has written it
	reading Reading

	meanings map[message]*meaning
	cutOff   map[string]bool // the authors that have lost contact with ZooKeeper
	lastSaid struct {        // see remarkOnce
		text string
		at   int64
	}
}

// Reading is what a line adds to the list of events.
type Reading struct {
	Remarks []string
	Failure *Failure // nil unless the line is a warning or an error
}

// NewReader returns a reader that leaves out what was over before from, in ms since 1970.
func NewReader(cluster Cluster, from int64) *Reader {
	return &Reader{history: newHistory(cluster, from), meanings: map[message]*meaning{}, cutOff: map[string]bool{}}
}

// Matters reports whether Read may do anything with a line.
func Matters(level model.Level, text string) bool {
	return level >= model.Warn || rules.Mention(text) || serverEventIn(text) != ""
}

// Read takes a line, whose text is given without the controller or broker that it begins with. It reports whether
// the line is about a broker's start, stop, session or failure.
func (r *Reader) Read(l *kafkalog.Line, text string) (reading Reading, taken bool) {
	r.line = l
	r.history.line++
	r.broker = r.history.broker(l.Writer())
	r.reading = Reading{}
	rule, m := rules.Match(text)
	event := serverEventIn(text)
	if event != serverStarting && event != serverStarted {
		r.broker.noteAlive(l.At)
	}
	switch {
	case rule != nil:
		rule.Read(r, text, m)
	case event != "":
		r.readServerEvent(event)
	case l.Level >= model.Warn:
		r.readFailure(text, nil)
	}
	r.broker.last.lastLine = l.At
	return r.reading, rule != nil || event != "" || l.Level >= model.Warn
}

func (r *Reader) remark(text string) { r.reading.Remarks = append(r.reading.Remarks, text) }

// count takes a line that need not be the one that is being read.
func (r *Reader) count(l *kafkalog.Line, kind *problemKind, s subjects) *tally {
	t := r.history.count(r.history.broker(l.Writer()).runAt(l.At), l.At, kind, s, l.Exception)
	for _, topic := range s.topics {
		r.history.watchTopic(topic)
	}
	for _, tp := range s.partitions {
		r.history.watchTopic(tp.Topic)
		r.history.retire(t, tp)
		if kind == offlinePartition {
			r.history.carryOver(t, tp)
		}
		before := t.partitions[tp]
		t.partitions[tp] = mention{lines: before.lines + 1, first: cmp.Or(before.first, l.At), last: l.At, line: r.history.line,
			known: r.history.cluster.LoggedLeadership(tp), needed: s.needed}
	}
	return t
}

// What follows from the states of partitions is told by the caller, who keeps them.

func about(tp model.TopicPartition) subjects { return subjects{partitions: []model.TopicPartition{tp}} }

// NoteUncleanElection takes a line with a leader that was not in sync.
func (r *Reader) NoteUncleanElection(l *kafkalog.Line, tp model.TopicPartition) {
	r.count(l, uncleanElection, about(tp))
}

// NoteOffline takes a controller's line by which a partition has no leader.
func (r *Reader) NoteOffline(l *kafkalog.Line, tp model.TopicPartition) {
	r.count(l, offlinePartition, about(tp))
}

// NoteStaleVersion takes a line of a leader whose write ZooKeeper has refused.
func (r *Reader) NoteStaleVersion(l *kafkalog.Line, tp model.TopicPartition) {
	r.count(l, staleZnodeVersion, about(tp))
}

// NoteDeletion takes a line by which a topic is gone.
func (r *Reader) NoteDeletion(l *kafkalog.Line, topic string) {
	if r.history.watches(topic) {
		r.history.gone[topic] = l.At
	}
}

// NoteISRChange takes a leader's change. behind has the lag of the followers that it drops, in offsets, if it is logged.
func (r *Reader) NoteISRChange(l *kafkalog.Line, tp model.TopicPartition, from, to []int32, behind map[int32]int64) {
	r.history.line++
	for _, id := range model.Without(from, to) {
		s := about(tp)
		s.peers = []int32{id}
		t := r.count(l, droppedFollower, s)
		t.behind = max(t.behind, behind[id])
	}
	for _, id := range model.Without(to, from) {
		r.history.membership(id).joined = l.At
	}
}

// NoteReached takes a line in which a controller has connected to a broker.
func (r *Reader) NoteReached(l *kafkalog.Line, broker int32) {
	r.history.broker(l.Writer()).noteEnd(peerReached, broker, l.At)
}

// NoteControlledShutdown takes a line in which a controller begins to move a broker's leaders.
func (r *Reader) NoteControlledShutdown(broker int32) { r.history.membership(broker).stopping = true }

// NoteResignation takes a line after which a controller no longer sees brokers come back.
func (r *Reader) NoteResignation(l *kafkalog.Line) {
	r.history.broker(l.Writer()).last.resigned = l.At
	for _, m := range r.history.memberships {
		if m.lostBy != nil && m.lostBy.broker.Writer == l.Writer() {
			m.lostBy = nil
		}
	}
}

// NoteLiveBrokers takes a line in which a controller lists all brokers that are up.
func (r *Reader) NoteLiveBrokers(l *kafkalog.Line, live []int32) {
	r.history.firstListing = cmp.Or(r.history.firstListing, l.At)
	for id, m := range r.history.memberships {
		if m.live && !slices.Contains(live, id) {
			m.live = false
			m.lost = l.At
			if !m.stopping {
				m.lostBy = r.history.broker(l.Writer()).last
			}
		}
	}
	for _, id := range live {
		if m := r.history.membership(id); !m.live {
			*m = membership{registered: l.At, lost: m.lost, live: true, joined: m.joined}
		}
	}
}
