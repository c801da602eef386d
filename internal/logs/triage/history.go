package triage

import (
	"sort"
	"strings"
	"time"

	"kstate/internal/logs/kafkalog"
	"kstate/model"
)

// A history accumulates everything learned from the lines read so far. All times in this package
// are Unix milliseconds, or 0 if unknown.
type history struct {
	cluster    Cluster
	from       int64 // earlier problems are reported only if they still need action
	lineNumber int   // current line number; timestamps are too coarse to order one request's lines
	brokers    map[kafkalog.Writer]*broker

	tallies       []*tally            // ordered by first line
	latest        map[tallyKey]*tally // the newest tally of each problem
	harmlessLines int                 // number of warnings and errors that healthy brokers also log

	memberships    map[int32]*membership // by broker ID
	firstListingAt int64                 // when a controller first listed the live brokers
	// topicGoneAt has a key for each topic named in a problem. The value is the last time the topic was
	// known not to exist.
	topicGoneAt    map[string]int64
	roles          map[model.TopicPartition]role   // only for the topics in gone
	offlineTallies map[model.TopicPartition]*tally // each offline partition's latest tally (see carryOver)
	term           controllerTerm

	deletions map[string]*Work
	moves     map[model.TopicPartition]*Work
}

// A broker holds the history of one broker, as recorded in its own log.
type broker struct {
	kafkalog.Writer
	runs    []*run // in chronological order
	lastRun *run

	awaiting    map[endLine]map[*tally]bool
	resetLines  map[model.TopicPartition]int   // the last line at which the controller set up or removed each replica
	truncations map[model.TopicPartition]int64 // truncation offsets since the controller's last request for each partition
}

// A membership records when a broker joined and left the cluster, according to other brokers' logs.
type membership struct {
	registeredAt, lostAt int64 // when the controller last saw the broker join and leave
	live                 bool
	// lostBy is the run of the controller that lost the broker without a controlled shutdown. It is
	// cleared when that controller resigns.
	lostBy             *run
	controlledShutdown bool  // the broker has requested a controlled shutdown
	joinedISRAt        int64 // when the broker last joined an ISR
}

// A phase is a stage in a broker's life cycle, from startup to exit. Kafka: KafkaServer.startup,
// KafkaServer.shutdown.
type phase uint8

const (
	unknownPhase phase = iota // no line has told
	starting
	loading
	loaded
	running
	stopping
	stopped
	failed
)

// A run is the part of a broker's log that covers one process lifetime. It lasts from startup until
// a shutdown, a failure or the end of the log. Lines before the first logged startup belong to an
// initial run, which may be empty.
type run struct {
	broker         *broker
	previous, next *run

	phase          phase
	phaseBeganAt   int64 // when the phase began
	launchedAt     int64 // when the process started
	readyAt        int64 // when the broker became ready
	stoppingAt     int64 // when the broker began shutting down or failed
	lastLineAt     int64
	resignedAt     int64 // when the broker last resigned as controller
	halted         bool  // the broker failed and its process exited immediately
	startIsMissing bool  // the logs don't include this run's start (see detectMissingStart)
	forcedStop     bool  // the broker shut down without handing off all its leaderships

	recovery    recovery
	tallies     []*tally
	unexplained unexplained

	// These fields summarize the broker's later runs. They are set by judge.summarizeLaterRuns.
	nextReadyAt        int64
	longestLaterUptime time.Duration
}

// A recovery tracks a starting broker's progress in loading its logs. Kafka: LogManager.loadLogs,
// LogLoader.recoverLog.
type recovery struct {
	needed        bool                    // the broker has logs to recover
	noCleanMarker bool                    // no clean shutdown marker was found, which is also true on a first start
	dirs          map[string]loadProgress // by log directory; releases before 2.7 log neither directory nor total
	segments      string                  // segment recovery progress for the latest log; empty if not logged
}

type loadProgress struct{ done, total int }

// maxNames bounds the brokers, directories and clients that are remembered. No real log has as many.
const maxNames = 1000

func newHistory(cluster Cluster, from int64) *history {
	return &history{cluster: cluster, from: from, brokers: map[kafkalog.Writer]*broker{}, latest: map[tallyKey]*tally{},
		memberships: map[int32]*membership{}, topicGoneAt: map[string]int64{}, roles: map[model.TopicPartition]role{},
		deletions: map[string]*Work{}, moves: map[model.TopicPartition]*Work{}, offlineTallies: map[model.TopicPartition]*tally{}}
}

func (h *history) ensureBroker(w kafkalog.Writer) *broker {
	if b := h.brokers[w]; b != nil {
		return b
	}
	if w.Broker != unknown && len(h.brokers) >= maxNames {
		return h.ensureBroker(kafkalog.Writer{Broker: unknown})
	}
	b := &broker{Writer: w, awaiting: map[endLine]map[*tally]bool{}, resetLines: map[model.TopicPartition]int{},
		truncations: map[model.TopicPartition]int64{}}
	b.lastRun = &run{broker: b}
	b.runs = []*run{b.lastRun}
	h.brokers[w] = b
	return b
}

func (h *history) ensureMembership(id int32) *membership {
	m := h.memberships[id]
	if m == nil {
		m = &membership{}
		if len(h.memberships) < maxNames {
			h.memberships[id] = m
		}
	}
	return m
}

func (h *history) watches(topic string) bool {
	_, named := h.topicGoneAt[topic]
	return named
}

func (h *history) watchTopic(topic string) {
	if !h.watches(topic) {
		h.topicGoneAt[topic] = 0
	}
}

// isAnyDown reports whether the last run of a broker with a known id has ended.
func (h *history) isAnyDown() bool {
	for _, b := range h.brokers {
		if b.Broker != unknown && b.lastRun.phase >= stopping {
			return true
		}
	}
	return false
}

// beginRun ends the last run, in whatever phase it is: a broker that is killed logs no shutdown.
func (b *broker) beginRun(at int64) {
	r := &run{broker: b, previous: b.lastRun, launchedAt: at, lastLineAt: at}
	b.lastRun.next = r
	b.lastRun.recovery = recovery{}
	b.lastRun = r
	b.runs = append(b.runs, r)
	clear(b.truncations)
}

// detectMissingStart takes the time of a line that is not the first of a start. If the process must be gone by then, it shows that
// a start is missing, as with a rotated file that was not given, or a log that was filtered.
func (b *broker) detectMissingStart(at int64) {
	const longestShutdown = time.Hour
	var lingers time.Duration
	switch r := b.lastRun; {
	case r.phase == stopped, r.halted:
		lingers = millis(momentMillis)
	case r.phase == failed:
		lingers = shortRun
	case r.phase == stopping:
		lingers = longestShutdown
	default:
		return
	}
	if millis(at-b.lastRun.phaseBeganAt) > lingers {
		b.beginRun(at)
		b.lastRun.startIsMissing = true
	}
}

// launch begins a run at the line with which a start does, unless the new process has logged another one first.
func (b *broker) launch(at int64) {
	if r := b.lastRun; r.startIsMissing && r.phase == unknownPhase && at-r.launchedAt < sameIncidentMillis {
		r.startIsMissing = false
		return
	}
	b.beginRun(at)
}

// runAt returns the run to which a line of that time belongs.
func (b *broker) runAt(at int64) *run {
	later := b.runs[1:]
	return b.runs[sort.Search(len(later), func(i int) bool { return later[i].launchedAt > at })]
}

func (r *run) enter(p phase, at int64) {
	r.phase = p
	r.phaseBeganAt = at
	switch {
	case p == running:
		r.readyAt = at
	case p >= stopping && r.stoppingAt == 0:
		r.stoppingAt = at
	}
}

func (r *run) isStarting() bool { return r.phase >= starting && r.phase < running }

func (r *recovery) setProgress(dir string, p loadProgress) {
	if r.dirs == nil {
		r.dirs = map[string]loadProgress{}
	}
	if _, known := r.dirs[dir]; known || len(r.dirs) < maxNames {
		r.dirs[strings.Clone(dir)] = p
	}
}
