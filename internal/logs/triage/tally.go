package triage

import (
	"maps"
	"slices"
	"strings"

	"kstate/model"
)

// Kafka repeats most warnings many times, so the lines are counted rather than stored. Each line is
// added to the tally for its problem and run. A run is one lifetime of a broker's process.

// A tallyKey identifies a problem for counting. Problems that can be resolved independently have
// different keys.
type tallyKey struct {
	kind      *problemKind
	broker    *broker
	peer      int32  // the other broker's ID, or unknown
	dir       string // the log directory; may be empty
	topic     string // set only for problems that affect a whole topic
	exception string // the exception class, if it distinguishes problems of this kind
}

// A tally counts the log lines that report one problem during one lifetime of a broker process. If
// the problem recurs after a long pause, it gets a new tally.
type tally struct {
	tallyKey
	run *run

	lines           int
	firstAt, lastAt int64
	endLineAt       int64 // when a later line first showed that the problem was resolved
	burst           burst
	nextBurst       *tally // the tally for the next burst; may be nil

	partitions map[model.TopicPartition]partitionTally // where the problem may still exist
	resolved   map[model.TopicPartition]partitionTally // where it is over (see history.resolveIfEnded)
	clients    []string

	lineContents
}

// lineContents holds what a tally keeps of the text of its lines.
type lineContents struct {
	details map[string]string // the named values in the first line
	example quotation
	fatal   bool  // the problem ended the run
	maxLag  int64 // the largest follower lag, in offsets

	connectionClues
	lastWasUnanswered bool // the last line is about a request that got no response on an open connection
}

// connectionClues holds clues to the cause of a connection failure, taken from its log lines.
type connectionClues struct {
	unanswered int  // number of lines in which an open connection gave no response
	loopback   bool // another broker was dialled at a loopback address
}

// maxTallies limits memory use. It exceeds the number of broker pairs and problem kinds of many real
// incidents. Once it is reached, a line joins the newest tally of its problem, even one of an
// earlier run, and a broker's new problems are told apart only by their kind.
const maxTallies = 20_000

// addToTally adds a line that r logged to its tally. It returns the tally, to which the caller may add
// more information.
func (h *history) addToTally(r *run, at int64, kind *problemKind, s subjects, exception string) *tally {
	t := h.ensureTally(keyOf(r.broker, kind, s, exception), r, at)
	if t.lines > 0 {
		t = h.advanceBurst(t, at, s)
	}

	isFirstLine := t.lines == 0
	if isFirstLine {
		t.firstAt = at
		t.burst.beganAt = at
		t.details = s.details
	}
	if kind.end.line != "" && (isFirstLine || t.sawEndLine()) {
		r.broker.awaitEndLine(t)
	}

	t.lines++
	t.lastAt = at
	for _, client := range s.clients {
		if len(t.clients) < maxNames && !slices.Contains(t.clients, client) {
			t.clients = append(t.clients, client)
		}
	}
	return t
}

func keyOf(b *broker, kind *problemKind, s subjects, exception string) tallyKey {
	key := tallyKey{kind: kind, broker: b, peer: unknown}
	if len(s.peers) > 0 {
		key.peer = s.peers[0]
	}
	if len(s.topics) > 0 {
		key.topic = s.topics[0]
	}
	if len(s.dirs) > 0 {
		key.dir = s.dirs[0]
	}

	// If the summary quotes Kafka, each exception class gets its own entry. That excludes failures
	// of connections and storage, where one problem raises many different exceptions.
	hasManyExceptions := kind.links.leadsTo&(failedConnection|failedStorage) != 0 || kind.end.line == zooKeeperConnected
	if kind.quoted && !hasManyExceptions {
		key.exception, _, _ = strings.Cut(exception, ":")
	}
	return key
}

// ensureTally returns the tally that a line of r continues, or else a new one.
func (h *history) ensureTally(key tallyKey, r *run, at int64) *tally {
	isFull := len(h.tallies) >= maxTallies
	if isFull && h.latest[key] == nil {
		key = tallyKey{kind: key.kind, broker: key.broker, peer: unknown}
	}

	t := h.latest[key]
	if t == nil {
		return h.newTally(key, r)
	}
	continues := t.run == r && elapsed(t.lastAt, at) <= key.kind.longestPause()
	if !continues && !isFull {
		return h.newTally(key, r)
	}

	if t.run != r { // there is no room for another tally, so this one moves to r
		t.run = r
		r.tallies = append(r.tallies, t)
	}
	return t
}

func (h *history) newTally(key tallyKey, r *run) *tally {
	t := &tally{tallyKey: key, run: r, partitions: map[model.TopicPartition]partitionTally{}}
	h.latest[key] = t
	h.tallies = append(h.tallies, t)
	r.tallies = append(r.tallies, t)
	return t
}

// sawEndLine reports whether the line given by t.kind.end.line has followed t's last line.
func (t *tally) sawEndLine() bool { return t.endLineAt != never }

// wasResetSince reports whether the broker's replica of tp was reset after the lines counted in pt.
func (t *tally) wasResetSince(tp model.TopicPartition, pt partitionTally) bool {
	return t.broker.resetLines[tp] >= pt.lastLine
}

// isToOwnBroker reports whether a controller has failed to reach its own broker.
func (t *tally) isToOwnBroker() bool {
	return t.kind == unreachedBroker && t.peer != unknown && t.peer == t.broker.Broker
}

func (t *tally) addConnectionClues(c connectionClues) {
	t.lastWasUnanswered = c.unanswered > 0
	t.unanswered += c.unanswered
	if c.loopback && t.peer != t.broker.Broker {
		t.loopback = true
	}
}

// restrictedTo returns a copy of t that counts only the given partitions.
func (t *tally) restrictedTo(partitions map[model.TopicPartition]partitionTally) *tally {
	part := *t
	part.partitions = partitions
	part.resolved = nil
	part.lines = 0

	// Start with t's time range reversed, so that the partitions alone determine the new range.
	part.firstAt = t.lastAt
	part.lastAt = t.firstAt
	for _, pt := range partitions {
		part.lines += pt.lines
		part.firstAt = min(part.firstAt, pt.firstAt)
		part.lastAt = max(part.lastAt, pt.lastAt)
	}
	return &part
}

// subjects returns the names that t's lines mention, including its resolved partitions.
func (t *tally) subjects() subjects {
	s := subjects{clients: t.clients, details: t.details}
	s.partitions = slices.Collect(maps.Keys(t.partitions))
	s.partitions = slices.AppendSeq(s.partitions, maps.Keys(t.resolved))
	if t.broker.Broker != unknown {
		s.brokers = []int32{t.broker.Broker}
	}
	if t.peer != unknown {
		s.peers = []int32{t.peer}
	}
	if t.topic != "" {
		s.topics = []string{t.topic}
	}
	if t.dir != "" {
		s.dirs = []string{t.dir}
	}
	return s
}

// A quotation is the most informative part of a log line: its exception if it has one, or else its message.
type quotation struct {
	text        string
	isException bool
}

// keepBetter replaces q with a later example if q is empty, or if only the later one is an exception.
func (q *quotation) keepBetter(later quotation) {
	if q.text == "" || (later.isException && !q.isException) {
		*q = later
	}
}

// unexplained counts the warnings and errors that kstate doesn't recognize.
type unexplained struct {
	warnings, errors int
	example          string // the first error, or else the first warning
	at               int64  // when the example was logged
}

func (u *unexplained) add(other unexplained) {
	if u.example == "" || (u.errors == 0 && other.errors > 0) {
		u.example = strings.Clone(other.example)
		u.at = other.at
	}
	u.warnings += other.warnings
	u.errors += other.errors
}

func (u *unexplained) lines() int { return u.warnings + u.errors }
