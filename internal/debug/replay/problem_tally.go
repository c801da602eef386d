package replay

import (
	"strings"
	"time"

	"kstate/internal/debug/kafkalog"
	"kstate/model"
)

// tallyKey tells apart the problems that can end on their own.
type tallyKey struct {
	kind      *problemKind
	writer    kafkalog.Writer
	peer      int32  // or unknown
	dir       string // may be empty
	topic     string // only for a problem of a whole topic
	exception string // its class, where that tells problems of one kind apart
}

// tally counts the lines of one problem. It grows with the partitions that they name, and not with their number.
// Times are ms since 1970.
type tally struct {
	tallyKey
	lines       int
	first, last int64
	firstRun    int64 // when the process began that logged the first line; 0 if that is not known
	atStart     bool  // its last line is from before the broker was ready
	began       int64 // the first line since the last pause
	longestGap  int64 // between two lines since then, in ms
	quietBefore int64 // the longest that an earlier run of the broker went on after the last line, in ms
	lastPause   int64 // the time between the last two spells, in ms
	returns     int   // how many spells in a row have each begun within recurrence of the one before
	relapsed    bool  // in this spell, the controller has connected to the peer, and then failed again

	partitions map[model.TopicPartition]int32 // with the leader epoch at the last line, or unknown
	details    map[string]string
	example    quotation
	fatal      bool  // the broker has exited by it
	behind     int64 // the largest lag of a follower, in offsets

	connection
	endsUnanswered bool // its last line is of a connection that was open
}

// connection is what the lines of failed connections show of their cause.
type connection struct {
	unanswered int  // lines of a connection that was open
	loopback   bool // another broker was dialled at a loopback address
}

func (t *tally) noteConnection(logged string) {
	t.endsUnanswered = strings.Contains(logged, "disconnected before the response was read")
	if t.endsUnanswered {
		t.unanswered++
	}
	t.loopback = t.loopback || t.peer != t.writer.Broker && (strings.Contains(logged, "127.0.0.1:") || strings.Contains(logged, " localhost:"))
}

// every is the time within which Kafka would log it again, while it lasts.
func (t *tally) every() time.Duration {
	if t.endsUnanswered {
		return max(t.kind.every, unansweredFor)
	}
	return t.kind.every
}

// problemLog has the warnings and errors of the span that is asked for.
type problemLog struct {
	tallies map[tallyKey]*tally
	inOrder []*tally // of their first lines

	failedLogins    int // at the brokers' listeners
	lastFailedLogin int64

	harmless    int
	unexplained struct {
		warnings, errors int
		example          string // the first error, or else the first warning
		at               int64
	}
}

// mostTallies is more than the pairs of brokers and the kinds of a real incident. Past it, lines are told apart
// only by their kind.
const mostTallies = 5000

// count takes the line that is being read, for a problem of the whole broker.
func (k *kafka) count(kind *problemKind) { k.countAbout(kind, subjects{}, "") }

// countAbout returns the tally of the line that is being read. The caller may add to it.
func (k *kafka) countAbout(kind *problemKind, s subjects, exception string) *tally {
	at := k.entry.At
	if at < k.p.from {
		return &tally{}
	}
	k.life().warned = at
	key := tallyKey{kind: kind, writer: k.line.Writer(), peer: unknown}
	if len(s.peers) > 0 {
		key.peer = s.peers[0]
	}
	if len(s.topics) > 0 {
		key.topic = s.topics[0]
	}
	if len(s.dirs) > 0 {
		key.dir = s.dirs[0]
	}
	if kind.quoted && kind.causes&(failedConnection|failedStorage) == 0 { // these are logged with several exceptions, or none
		class, _, _ := strings.Cut(exception, ":")
		key.exception = strings.Clone(class)
	}
	t := k.problems.find(key)
	if t.lines == 0 {
		t.first, t.details = at, s.details
	}
	if gap := at - t.last; gap > max(time.Minute, kind.every).Milliseconds() {
		t.beginSpell(at, gap)
	} else {
		t.longestGap = max(t.longestGap, gap)
		t.relapsed = t.relapsed || k.reachedAt[link{key.writer.Broker, key.peer}] >= t.last
	}
	if t.lines == 0 {
		t.firstRun = k.life().launched
	}
	t.atStart = k.life().started < k.life().launched
	t.lines++
	t.last = at
	t.quietBefore = 0
	for _, tp := range s.partitions {
		t.partitions[tp] = unknown
		if l := k.leadership(tp); l != nil {
			t.partitions[tp] = l.LeaderEpoch
		}
	}
	return t
}

// recurrence is the longest pause after which a problem counts as coming back, and not as a new one.
const recurrence = 15 * time.Minute

// beginSpell starts a new series of lines, after a pause of so many ms.
func (t *tally) beginSpell(at, pause int64) {
	t.began = at
	t.longestGap = 0
	t.relapsed = false
	t.lastPause = pause
	t.returns++
	if millis(pause) > recurrence {
		t.returns = 0
	}
}

func (p *problemLog) find(key tallyKey) *tally {
	if p.tallies[key] == nil && len(p.tallies) >= mostTallies {
		key = tallyKey{kind: key.kind, writer: kafkalog.Writer{Broker: unknown}, peer: unknown}
	}
	if p.tallies[key] == nil {
		t := &tally{tallyKey: key, partitions: map[model.TopicPartition]int32{}}
		p.tallies[key] = t
		p.inOrder = append(p.inOrder, t)
	}
	return p.tallies[key]
}

// countOther takes a warning or an error that is routine, or that kstate does not know.
func (k *kafka) countOther(kind *problemKind, level model.Level, text string) {
	u := &k.problems.unexplained
	switch {
	case k.entry.At < k.p.from:
	case kind != nil:
		k.problems.harmless++
	case level >= model.Error:
		if u.errors++; u.errors == 1 {
			u.example, u.at = strings.Clone(text), k.entry.At
		}
	default:
		if u.warnings++; u.example == "" {
			u.example, u.at = strings.Clone(text), k.entry.At
		}
	}
}

// countFailedLogin takes a listener's line at INFO. It is not listed as a problem, because it does not tell a broker
// from a client or a port scanner.
func (k *kafka) countFailedLogin(string, []string) {
	if k.entry.At >= k.p.from {
		k.problems.failedLogins++
		k.problems.lastFailedLogin = k.entry.At
	}
}
