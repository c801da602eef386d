package replay

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"kstate/internal/debug/kafkalog"
	"kstate/internal/debug/logtext"
	"kstate/model"
)

// How a broker starts and stops, as its server.log tells. Kafka: KafkaServer, LogManager.loadLogs, LogLoader.recoverLog.

// phase is where a broker is between its start and its exit.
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

// life is what is known of a broker's last run. Times are ms since 1970, or 0.
type life struct {
	phase    phase
	since    int64 // when the phase began
	launched int64 // when its process last began
	started  int64 // when the broker last became ready
	left     int64 // when it last began to stop, or failed
	ends     int64 // the end of its log
	warned   int64 // when it last logged a problem

	starts     int   // in a row, each after a short run that no error has ended
	firstStart int64 // of those

	expired, connected, registered int64 // when that last happened to its session with ZooKeeper

	recovers bool                    // it has logs to recover
	unmarked bool                    // it found no mark of a clean shutdown, as is also so at its first start
	dirs     map[string]loadProgress // by log directory; releases before 2.7 name none, and no total
	segments string                  // how far the recovery of the last log is; empty if that is not logged
	forced   bool                    // it stops without having handed over all leaders
}

type loadProgress struct{ done, total int }

// serverLine is one of KafkaServer's own. The first has no head, because the id is not known yet.
var serverLine = regexp.MustCompile(`^\[(?:Kafka ?|Broker)Server (?:id=)?-?\d+\],? (starting|started|Starting controlled shutdown|shutting down|shut down completed)$`)

// exitPhrases are logged by a broker that exits because of an error.
var exitPhrases = []string{
	"Fatal error during KafkaServer", "Exiting Kafka", "Halting Kafka", "Shutdown broker because", "Halting broker because",
	"Halting due to", "because log truncation is not allowed", "Disk error while replicating data", "Error writing to highwatermark file",
	"Error deleting the log for partition",
	"Terminating due to java.", "Aborting due to java.", "by the Java Runtime Environment", "for the Java Runtime Environment",
}

// serverEvent is empty unless a line says that the broker starts or stops.
func serverEvent(text string) string {
	if text == "starting" {
		return text
	}
	if strings.HasPrefix(text, "[KafkaRaftServer ") && strings.HasSuffix(text, "Kafka Server started") { // after a migration
		return "started"
	}
	if !strings.HasPrefix(text, "[Kafka") && !strings.HasPrefix(text, "[BrokerServer ") {
		return ""
	}
	if m := serverLine.FindStringSubmatch(text); m != nil {
		return m[1]
	}
	return ""
}

// life is that of the broker whose line is being read.
func (k *kafka) life() *life {
	writer := k.line.Writer()
	l := k.lives[writer]
	if l == nil {
		l = &life{}
		if len(k.lives) < mostAuthors {
			k.lives[writer] = l
		}
	}
	l.ends = max(l.ends, k.line.LogEnds())
	return l
}

// enter lists the change of a phase, in words that follow the broker's name.
func (k *kafka) enter(l *life, p phase, what string) {
	l.phase, l.since = p, k.entry.At
	k.remark(nameOf(k.line.Writer())+" "+what, nil)
}

func nameOf(w kafkalog.Writer) string {
	if w.Broker == unknown {
		return "the broker"
	}
	return brokersText([]int32{w.Broker}, "")
}

// readServerLine is false for any other line.
func (k *kafka) readServerLine(text string) bool {
	event := serverEvent(text)
	if event == "" {
		return false
	}
	k.settleProposal()
	l := k.life()
	switch event {
	case "starting":
		k.closeRun(l)
		k.countStart(l)
		l.launched = k.entry.At
		l.forced = false
		k.enter(l, starting, "is starting")
	case "started":
		l.started, l.forced = k.entry.At, false
		k.enter(l, running, "has started")
	case "shut down completed":
		if l.phase != failed && l.phase != stopped {
			k.enter(l, stopped, "has shut down")
		}
	default:
		if l.phase < stopping {
			l.left = k.entry.At
			k.enter(l, stopping, "is shutting down")
		}
	}
	if unnamed := k.line.UnnamedWriter(); unnamed != k.line.Writer() {
		delete(k.lives, unnamed) // in a log of several brokers, the lines of a start do not say whose they are
	}
	return true
}

// closeRun notes, at a broker's start, for how long the run before had gone on without each problem.
func (k *kafka) closeRun(l *life) {
	if l.phase < stopping { // it was killed, which no line records
		l.left = l.warned
	}
	writer := k.line.Writer()
	for _, t := range k.problems.inOrder {
		if t.writer == writer {
			t.quietBefore = max(t.quietBefore, l.left-max(t.last, l.started))
		}
	}
}

// A broker is in a loop once so many starts have each come within shortRun of the one before.
const (
	startsOfALoop = 4
	shortRun      = 5 * time.Minute
)

// countStart is called before the life has the new start. If an error has ended the run before, that is the problem.
func (k *kafka) countStart(l *life) {
	if l.phase == failed || millis(k.entry.At-l.launched) > shortRun || l.launched < k.p.from {
		l.starts, l.firstStart = 0, k.entry.At
	}
	l.starts++
	if l.starts >= startsOfALoop {
		t := k.countAbout(startLoop, subjects{}, "")
		t.lines, t.first = max(t.lines, l.starts), min(t.first, l.firstStart)
	}
}

// noteExit takes any warning or error, and tells whether the broker exits by it.
func (k *kafka) noteExit(text string) bool {
	if strings.Contains(text, "Proceeding to do an unclean shutdown") {
		k.life().forced = true
	}
	if !slices.ContainsFunc(exitPhrases, func(phrase string) bool { return strings.Contains(text, phrase) }) {
		return false
	}
	l := k.life()
	l.phase, l.since, l.left = failed, k.entry.At, k.entry.At
	return true
}

func (k *kafka) loadingBegins(string, []string) {
	l := k.life()
	l.recovers, l.unmarked = false, false
	l.dirs, l.segments = nil, ""
	k.enter(l, loading, "is loading its logs")
}

// whileLoading is for the lines that only a starting broker writes, with which an excerpt may begin.
func (k *kafka) whileLoading() *life {
	l := k.life()
	if l.phase != loading {
		k.loadingBegins("", nil)
	}
	return l
}

func (l *life) setProgress(dir string, p loadProgress) {
	if l.dirs == nil {
		l.dirs = map[string]loadProgress{}
	}
	if _, known := l.dirs[dir]; known || len(l.dirs) < mostAuthors {
		l.dirs[strings.Clone(dir)] = p
	}
}

func (k *kafka) cleanDirFound(_ string, m []string) {
	k.whileLoading().setProgress(m[2], loadProgress{total: int(logtext.Number(m[1]))})
}

func (k *kafka) uncleanDirFound(who string, m []string) {
	k.cleanDirFound(who, m)
	k.noteRecovery(k.life())
}

func (k *kafka) unmarkedDirFound(string, []string) { k.whileLoading().unmarked = true }

// metadataLog is KRaft's, which a broker also has during a migration. Kafka recovers it at every start.
// Kafka: KafkaMetadataLog.apply.
const metadataLog = "__cluster_metadata-0"

func (k *kafka) segmentRecovered(_ string, m []string) {
	if m[3] == metadataLog {
		return
	}
	if k.life().phase == running { // a replica that was created anew, or has moved
		return
	}
	l := k.whileLoading()
	k.noteRecovery(l)
	if m[1] != "" {
		l.segments = m[1] + " of " + m[2] + " segments of " + m[3]
	}
}

func (k *kafka) noteRecovery(l *life) {
	if !l.recovers {
		l.recovers = true
		k.remark(nameOf(k.line.Writer())+" is recovering its logs after an unclean shutdown", nil)
		k.count(uncleanStop)
	}
}

// logLoaded is also logged for each new replica of a running broker, by releases that do not count.
func (k *kafka) logLoaded(_ string, m []string) {
	switch l := k.life(); {
	case m[1] != "":
		l = k.whileLoading()
		l.segments = ""
		l.setProgress(m[3], loadProgress{done: max(l.dirs[m[3]].done, int(logtext.Number(m[1]))), total: int(logtext.Number(m[2]))})
	case l.phase == loading:
		l.setProgress("", loadProgress{done: l.dirs[""].done + 1})
	}
}

func (k *kafka) loadingDone(string, []string) {
	k.enter(k.life(), loaded, "has loaded its logs")
}

// fetcherKey is a follower's replica.
type fetcherKey struct {
	writer kafkalog.Writer
	model.TopicPartition
}

// fetchersReset reads the line that a broker logs for each new state from the controller. That ends a failure.
// Kafka: AbstractFetcherManager.removeFetcherForPartitions.
func (k *kafka) fetchersReset(_ string, m []string) {
	if len(k.stoppedFetchers) == 0 {
		return
	}
	writer := k.line.Writer()
	for name := range strings.FieldsFuncSeq(m[1], func(r rune) bool { return strings.ContainsRune("(), ", r) }) {
		if logtext.LeadingPartition(name) == name {
			delete(k.stoppedFetchers, fetcherKey{writer, logtext.Partition(name)})
		}
	}
}
