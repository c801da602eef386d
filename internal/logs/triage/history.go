package triage

import (
	"sort"
	"strings"
	"time"

	"kstate/internal/logs/kafkalog"
	"kstate/model"
)

// history is what the logs have shown so far. All times in this package are ms since 1970, or 0 if they are not known.
type history struct {
	cluster Cluster
	from    int64 // of earlier lines, only the problems that still need action are reported
	line    int   // the number of the last one; times are too coarse to order the lines of one request
	brokers map[kafkalog.Writer]*broker

	tallies  []*tally            // in the order of their first lines
	latest   map[tallyKey]*tally // the newest tally of each problem
	harmless int                 // lines that healthy brokers log too

	memberships  map[int32]*membership           // by broker id
	firstListing int64                           // of the live brokers, by a controller
	gone         map[string]int64                // has the topics that problems name, with the last time at which one did not exist
	roles        map[model.TopicPartition]role   // only of those topics
	offline      map[model.TopicPartition]*tally // see carryOver
	term         controllerTerm

	deletions map[string]*Work
	moves     map[model.TopicPartition]*Work
}

// broker is the writer of a log.
type broker struct {
	kafkalog.Writer
	runs []*run // in the order of time
	last *run

	awaiting    map[endLine]map[*tally]bool
	resets      map[model.TopicPartition]int   // the last line by which the controller has set up or removed the replica
	truncations map[model.TopicPartition]int64 // the offset, since the controller's last request for the partition
}

// membership is what the logs of other brokers show of one.
type membership struct {
	registered, lost int64 // when the controller last saw it come, and go
	live             bool
	lostBy           *run  // of the controller that has lost it without a controlled shutdown, while that stays in charge
	stopping         bool  // it has asked for a controlled shutdown
	joined           int64 // when it last entered an ISR
}

// phase is where a broker is between its start and its exit. Kafka: KafkaServer.startup, KafkaServer.shutdown.
type phase uint8

const (
	noPhase phase = iota // no line has told
	starting
	loading
	loaded
	running
	stopping
	stopped
	failed
)

// run is a part of a broker's log, from a start to a stop, a failure or the end of the log. The first one is whatever
// precedes the first start, and may be empty.
type run struct {
	broker         *broker
	previous, next *run

	phase          phase
	since          int64 // when the phase began
	launched       int64 // when the process began
	started        int64 // when the broker became ready
	left           int64 // when it began to stop, or failed
	lastLine       int64
	resigned       int64 // when it last stopped being the controller
	halted         bool  // it has failed, and its process has ended at once
	startIsMissing bool  // see noteAlive
	forced         bool  // it stops without having handed over all leaders

	recovery    recovery
	tallies     []*tally
	unexplained unexplained

	// Of the later runs, see judge.findStarts.
	nextStart     int64
	longestUptime time.Duration
}

// recovery is how far a broker is with loading its logs. Kafka: LogManager.loadLogs, LogLoader.recoverLog.
type recovery struct {
	needed   bool                    // it has logs to recover
	unmarked bool                    // it found no mark of a clean shutdown, as is also so at its first start
	dirs     map[string]loadProgress // by log directory; releases before 2.7 name none, and no total
	segments string                  // how far the recovery of the last log is; empty if that is not logged
}

type loadProgress struct{ done, total int }

// maxNames bounds the brokers, directories and clients that are remembered. No real log has as many.
const maxNames = 1000

func newHistory(cluster Cluster, from int64) *history {
	return &history{cluster: cluster, from: from, brokers: map[kafkalog.Writer]*broker{}, latest: map[tallyKey]*tally{},
		memberships: map[int32]*membership{}, gone: map[string]int64{}, roles: map[model.TopicPartition]role{},
		deletions: map[string]*Work{}, moves: map[model.TopicPartition]*Work{}, offline: map[model.TopicPartition]*tally{}}
}

func (h *history) broker(w kafkalog.Writer) *broker {
	if b := h.brokers[w]; b != nil {
		return b
	}
	if w.Broker != unknown && len(h.brokers) >= maxNames {
		return h.broker(kafkalog.Writer{Broker: unknown})
	}
	b := &broker{Writer: w, awaiting: map[endLine]map[*tally]bool{}, resets: map[model.TopicPartition]int{},
		truncations: map[model.TopicPartition]int64{}}
	b.last = &run{broker: b}
	b.runs = []*run{b.last}
	h.brokers[w] = b
	return b
}

func (h *history) membership(id int32) *membership {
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
	_, named := h.gone[topic]
	return named
}

func (h *history) watchTopic(topic string) {
	if !h.watches(topic) {
		h.gone[topic] = 0
	}
}

// isAnyDown reports whether the last run of a broker with a known id has ended.
func (h *history) isAnyDown() bool {
	for _, b := range h.brokers {
		if b.Broker != unknown && b.last.phase >= stopping {
			return true
		}
	}
	return false
}

// beginRun ends the last run, in whatever phase it is: a broker that is killed logs no shutdown.
func (b *broker) beginRun(at int64) {
	r := &run{broker: b, previous: b.last, launched: at, lastLine: at}
	b.last.next = r
	b.last.recovery = recovery{}
	b.last = r
	b.runs = append(b.runs, r)
	clear(b.truncations)
}

// noteAlive takes the time of a line that is not the first of a start. If the process must be gone by then, it shows that
// a start is missing, as with a rotated file that was not given, or a log that was filtered.
func (b *broker) noteAlive(at int64) {
	const longestShutdown = time.Hour
	var lingers time.Duration
	switch r := b.last; {
	case r.phase == stopped, r.halted:
		lingers = millis(aMoment)
	case r.phase == failed:
		lingers = shortRun
	case r.phase == stopping:
		lingers = longestShutdown
	default:
		return
	}
	if millis(at-b.last.since) > lingers {
		b.beginRun(at)
		b.last.startIsMissing = true
	}
}

// launch begins a run at the line with which a start does, unless the new process has logged another one first.
func (b *broker) launch(at int64) {
	if r := b.last; r.startIsMissing && r.phase == noPhase && at-r.launched < sameTime {
		r.startIsMissing = false
		return
	}
	b.beginRun(at)
}

// runAt returns the run to which a line of that time belongs.
func (b *broker) runAt(at int64) *run {
	later := b.runs[1:]
	return b.runs[sort.Search(len(later), func(i int) bool { return later[i].launched > at })]
}

func (r *run) enter(p phase, at int64) {
	r.phase = p
	r.since = at
	switch {
	case p == running:
		r.started = at
	case p >= stopping && r.left == 0:
		r.left = at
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
