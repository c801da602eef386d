package triage

import (
	"maps"
	"slices"
	"strings"
	"time"

	"kstate/model"
)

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
	run             *run
	lines           int
	firstAt, lastAt int64
	endedAt         int64 // when a later line first showed that the problem was resolved
	burst           burst
	next            *tally // the tally for the next burst; may be nil

	partitions map[model.TopicPartition]partitionTally
	resolved   map[model.TopicPartition]partitionTally // partitions for which the problem is over (see history.retire)
	clients    []string
	details    map[string]string
	example    quotation
	fatal      bool  // the problem ended the run
	maxLag     int64 // the largest follower lag, in offsets

	connection
	endsUnanswered bool // the last line is about a request that got no response on an open connection
}

// A burst describes the most recent uninterrupted series of log lines about a problem.
type burst struct {
	number     int // counts from 0
	beganAt    int64
	pause      time.Duration // the gap before this burst
	longestGap time.Duration // the longest gap between its lines
	relapses   int           // how often the problem continued after appearing resolved
}

// A connection holds clues to the cause of a connection failure, taken from its log lines.
type connection struct {
	unanswered int  // number of lines in which an open connection gave no response
	loopback   bool // another broker was dialled at a loopback address
}

// A quotation is the most informative part of a log line: its exception if it has one, or else its message.
type quotation struct {
	text        string
	isException bool
}

// keepBetter keeps the better example of a problem: the first, unless only a later one is an exception.
func (q *quotation) keepBetter(other quotation) {
	if q.text == "" || (other.isException && !q.isException) {
		*q = other
	}
}

// unexplained counts the warnings and errors that kstate doesn't recognize.
type unexplained struct {
	warnings, errors int
	example          string // the first error, or else the first warning
	at               int64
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

// maxTallies is more than the pairs of brokers and the kinds of many real incidents. Past it, a line joins the
// newest tally of its problem, also if that is of an earlier run, and new problems are told apart only by their kind.
const maxTallies = 20_000

// count returns the tally of a line, to which the caller may add.
func (h *history) count(r *run, at int64, kind *problemKind, s subjects, exception string) *tally {
	t := h.tallyFor(keyOf(r.broker, kind, s, exception), r, at)
	if t.lines > 0 {
		t = h.continueAt(t, at, s)
	}
	if t.lines == 0 {
		t.firstAt = at
		t.burst.beganAt = at
		t.details = s.details
	}
	if kind.until != "" && (t.lines == 0 || t.endedAt != 0) {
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
	hasManyExceptions := kind.causes&(failedConnection|failedStorage) != 0 || kind.until == zooKeeperConnected
	if kind.quoted && !hasManyExceptions {
		key.exception, _, _ = strings.Cut(exception, ":")
	}
	return key
}

func (h *history) tallyFor(key tallyKey, r *run, at int64) *tally {
	isFull := len(h.tallies) >= maxTallies
	if isFull && h.latest[key] == nil {
		key = tallyKey{kind: key.kind, broker: key.broker, peer: unknown}
	}
	t := h.latest[key]
	goesOn := t != nil && t.run == r && millis(at-t.lastAt) <= key.kind.longestPause()
	if t == nil || (!goesOn && !isFull) {
		return h.newTally(key, r)
	}
	if t.run != r {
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

// continueAt returns the tally of another line. If Kafka had stopped repeating the problem, that is a new one: it may
// have another cause.
func (h *history) continueAt(t *tally, at int64, s subjects) *tally {
	const shortestPause = time.Minute
	gap := millis(at - t.lastAt)
	hadStopped := t.repeatsWithin() > 0 && gap > t.repeatsWithin()
	next := burst{number: t.burst.number + 1, beganAt: at, pause: gap}
	switch {
	case hadStopped && t.isNewOccasion(s):
		next.number = 0
	case hadStopped && h.showsRecovery(t), gap > max(shortestPause, 2*t.repeatsWithin()):
	default:
		t.burst.longestGap = max(t.burst.longestGap, gap)
		if t.endedAt != 0 {
			t.burst.relapses++
		}
		return t
	}
	hasRoom := len(h.tallies) < maxTallies/2 // the rest is for new problems
	if t.kind.repeatsWithin > 0 && next.number <= manyBursts && hasRoom {
		t.next = h.newTally(t.tallyKey, t.run)
		t = t.next
	}
	t.burst = next
	return t
}

// isNewOccasion reports whether a line is about another partition, or about a new state of one. Healthy brokers log
// some problems for a moment at each such change.
func (t *tally) isNewOccasion(s subjects) bool {
	if t.kind.course != transient || t.kind.repeatsWithin > retryInterval || len(s.partitions) == 0 {
		return false
	}
	m, isNamed := t.partitions[s.partitions[0]]
	return !isNamed || t.broker.resetLines[s.partitions[0]] >= m.lastLine
}

func (h *history) showsRecovery(t *tally) bool {
	peer := h.memberships[t.peer]
	return t.endedAt != 0 || (peer != nil && peer.joinedISRAt > t.lastAt)
}

// restrictedTo returns the tally of some of its partitions.
func (t *tally) restrictedTo(partitions map[model.TopicPartition]partitionTally) *tally {
	part := *t
	part.partitions = partitions
	part.resolved = nil
	part.lines = 0
	part.firstAt = t.lastAt
	part.lastAt = t.firstAt
	for _, m := range partitions {
		part.lines += m.lines
		part.firstAt = min(part.firstAt, m.firstAt)
		part.lastAt = max(part.lastAt, m.lastAt)
	}
	return &part
}

func (t *tally) addConnectionClues(c connection) {
	t.endsUnanswered = c.unanswered > 0
	t.unanswered += c.unanswered
	t.loopback = t.loopback || (c.loopback && t.peer != t.broker.Broker)
}

// isToItself reports whether a controller has failed to reach its own broker.
func (t *tally) isToItself() bool {
	return t.kind == unreachedBroker && t.peer != unknown && t.peer == t.broker.Broker
}

// repeatsWithin is the time within which Kafka would log it again, while it lasts.
func (t *tally) repeatsWithin() time.Duration {
	if t.endsUnanswered {
		return max(t.kind.repeatsWithin, responseTimeout)
	}
	return t.kind.repeatsWithin
}

func (t *tally) subjects() subjects {
	s := subjects{partitions: slices.Collect(maps.Keys(t.partitions)), clients: t.clients, details: t.details}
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

func millis(n int64) time.Duration { return time.Duration(n) * time.Millisecond }
