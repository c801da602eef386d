package triage

import (
	"sort"
	"strings"
	"time"

	"kstate/internal/logs/kafkalog"
	"kstate/model"
)

// This file divides a broker's log into runs, one for each lifetime of its process. Times are Unix
// milliseconds. An event that the logs don't show has the time `never`.

// A broker holds the history of one broker, as recorded in its own log.
type broker struct {
	kafkalog.Writer
	runs    []*run // in chronological order; never empty
	lastRun *run

	// awaiting holds, for each kind of line, the set of problems that such a line would end.
	awaiting map[endLine]map[*tally]bool
	// resetLines holds the number of the last line at which each replica was reset, that is, set up
	// or removed at the controller's request.
	resetLines map[model.TopicPartition]int
	// truncations holds the offset to which each replica was truncated since the controller's last
	// request for it.
	truncations map[model.TopicPartition]int64
}

// beginRun starts a new run. The previous run may be in any phase, because a broker that is killed
// logs no shutdown.
func (b *broker) beginRun(at int64) {
	r := &run{broker: b, previous: b.lastRun, launchedAt: at, lastLineAt: at}
	b.lastRun.next = r
	b.lastRun.recovery = recovery{}
	b.lastRun = r
	b.runs = append(b.runs, r)
	clear(b.truncations)
}

// detectMissingStart is called with the time of a line that doesn't announce a start. If the last
// run's process must have exited by then, it begins a new run. A start can be missing because a
// rotated file wasn't given, or because the log was filtered.
func (b *broker) detectMissingStart(at int64) {
	r := b.lastRun

	// The process may go on logging for this long after it has entered its last phase.
	var timeToExit time.Duration
	switch {
	case r.phase == stopped, r.halted:
		timeToExit = 5 * time.Second
	case r.phase == failed:
		timeToExit = 5 * time.Minute
	case r.phase == stopping:
		timeToExit = time.Hour
	default:
		return
	}

	if elapsed(r.phaseBeganAt, at) > timeToExit {
		b.beginRun(at)
		b.lastRun.startIsMissing = true
	}
}

// launch begins a run at the line that announces a start. If the new process logged something else
// just before that line, detectMissingStart has already begun the run.
func (b *broker) launch(at int64) {
	const maxLeadMillis = 60_000
	r := b.lastRun
	alreadyBegun := r.startIsMissing && r.phase == unknownPhase && at-r.launchedAt < maxLeadMillis
	if alreadyBegun {
		r.startIsMissing = false
		return
	}
	b.beginRun(at)
}

// runAt returns the last run that was launched at or before the given time, or the initial run.
func (b *broker) runAt(at int64) *run {
	last := len(b.runs) - 1
	i := sort.Search(last, func(i int) bool { return b.runs[i+1].launchedAt > at })
	return b.runs[i]
}

// A phase is a stage in a broker's life cycle. The values are in chronological order, and the code
// compares them. A run may skip phases, and may fail in any of them.
// Kafka: KafkaServer.startup, KafkaServer.shutdown.
type phase uint8

const (
	unknownPhase phase = iota // no line has shown the phase
	starting                  // connecting to ZooKeeper
	loading                   // loading or recovering its logs
	loaded                    // done with its logs, but not serving yet
	running
	stopping
	stopped
	failed // exiting because of an error
)

// A run is the part of a broker's log that covers one process lifetime. It lasts from startup until
// a shutdown, a failure or the end of the log. Lines before the first logged startup belong to an
// initial run, which may be empty.
type run struct {
	broker         *broker
	previous, next *run

	phase        phase
	phaseBeganAt int64

	// How the run began.
	launchedAt     int64 // when the process started
	readyAt        int64 // when the broker finished starting
	startIsMissing bool  // the logs don't include this run's start (see detectMissingStart)
	recovery       recovery

	// What happened during the run.
	tallies     []*tally
	unexplained unexplained
	resignedAt  int64 // when the broker last resigned as controller
	lastLineAt  int64

	// How the run ended.
	stoppingAt int64 // when the broker began shutting down or failed
	halted     bool  // the broker failed and its process exited immediately
	forcedStop bool  // the broker shut down without handing off all its leaderships

	later laterRuns // set by analysis.summarizeLaterRuns
}

// laterRuns summarizes all runs of a broker that follow a given run.
type laterRuns struct {
	firstReadyAt  int64 // the earliest time at which one of them finished starting, or never
	longestUptime time.Duration
}

func (r *run) enter(p phase, at int64) {
	r.phase = p
	r.phaseBeganAt = at
	switch {
	case p == running:
		r.readyAt = at
	case p >= stopping && !r.beganToStop():
		r.stoppingAt = at
	}
}

func (r *run) isStarting() bool  { return r.phase >= starting && r.phase < running }
func (r *run) becameReady() bool { return r.readyAt != never }
func (r *run) beganToStop() bool { return r.stoppingAt != never }
func (r *run) isLatest() bool    { return r.next == nil }

// isOngoing reports whether the log shows neither a shutdown, nor a failure, nor a later start.
func (r *run) isOngoing() bool { return r.isLatest() && !r.beganToStop() }

// A recovery tracks a starting broker's progress in loading its logs.
// Kafka: LogManager.loadLogs, LogLoader.recoverLog.
type recovery struct {
	needed        bool // the broker has logs to recover
	noCleanMarker bool // no clean shutdown marker was found, which is also true on a first start

	dirs     map[string]loadProgress // by log directory; releases before 2.7 log neither directory nor total
	segments string                  // segment recovery progress for the latest log; empty if not logged
}

// A loadProgress counts the partition logs in one log directory.
type loadProgress struct{ done, total int }

func (r *recovery) setProgress(dir string, p loadProgress) {
	if r.dirs == nil {
		r.dirs = map[string]loadProgress{}
	}
	if _, known := r.dirs[dir]; known || len(r.dirs) < maxNames {
		r.dirs[strings.Clone(dir)] = p
	}
}
