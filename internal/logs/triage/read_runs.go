package triage

import (
	"regexp"
	"slices"
	"strings"

	"kstate/internal/logs/logtext"
)

// How a broker starts and stops, as its server.log tells.

// A serverEvent is a startup or shutdown message logged by KafkaServer.
type serverEvent string

const (
	serverStarting serverEvent = "starting"
	serverStarted  serverEvent = "started"
	serverStopped  serverEvent = "shut down completed"
)

var serverLine = regexp.MustCompile(`^\[(?:Kafka ?|Broker)Server (?:id=)?-?\d+\],? (starting|started|Starting controlled shutdown|shutting down|shut down completed)$`)

// serverEventIn returns "" unless a line says that the broker starts or stops.
func serverEventIn(text string) serverEvent {
	if text == string(serverStarting) { // it has no head, because the id is not known yet
		return serverStarting
	}
	if strings.HasPrefix(text, "[KafkaRaftServer ") && strings.HasSuffix(text, "Kafka Server started") { // after a migration
		return serverStarted
	}
	if !strings.HasPrefix(text, "[Kafka") && !strings.HasPrefix(text, "[BrokerServer ") {
		return ""
	}
	if m := serverLine.FindStringSubmatch(text); m != nil {
		return serverEvent(m[1])
	}
	return ""
}

func (r *Reader) readServerEvent(event serverEvent) {
	phase := r.broker.lastRun.phase
	switch event {
	case serverStarting:
		r.broker.launch(r.line.At)
		r.enter(starting, "is starting")
	case serverStarted:
		if phase >= running { // the beginning of this start is missing, or shows no id
			r.broker.beginRun(r.line.At)
		}
		r.enter(running, "has started")
	case serverStopped:
		if phase < stopped {
			r.enter(stopped, "has shut down")
		}
	default:
		if phase < stopping {
			r.enter(stopping, "is shutting down")
		}
	}
	r.claimUnnamedStart(event)
}

// claimUnnamedStart is for a log of several brokers, where the first lines of a start do not say whose they are. Nor
// does a failure, so that is over only once no broker is down.
func (r *Reader) claimUnnamedStart(event serverEvent) {
	unnamed := r.history.brokers[r.line.UnnamedWriter()]
	if unnamed == nil || unnamed == r.broker {
		return
	}
	if unnamed.lastRun.isStarting() {
		unnamed.lastRun.phase = unknownPhase
	}
	if event == serverStarted && !r.history.isAnyDown() {
		unnamed.beginRun(r.line.At)
		unnamed.lastRun.readyAt = r.line.At
	}
}

// enter lists the change of a phase, in words that follow the broker's name.
func (r *Reader) enter(p phase, what string) {
	r.broker.lastRun.enter(p, r.line.At)
	r.remark(r.broker.name() + " " + what)
}

func (b *broker) name() string {
	if b.Broker == unknown {
		return "the broker"
	}
	return brokersText([]int32{b.Broker}, "")
}

func (r *Reader) readLoadingStart(string, []string) {
	if r.broker.lastRun.phase != starting {
		r.broker.beginRun(r.line.At)
	}
	r.enter(loading, "is loading its logs")
}

// whileLoading is for the lines that only a starting broker writes, with which an excerpt may begin. It returns nil
// after a failure or a stop, which the threads that recover logs outlive.
func (r *Reader) whileLoading() *recovery {
	switch phase := r.broker.lastRun.phase; {
	case phase >= stopping:
		return nil
	case phase != loading:
		r.readLoadingStart("", nil)
	}
	return &r.broker.lastRun.recovery
}

func (r *Reader) readDirLogCount(_ string, m []string) {
	if recovery := r.whileLoading(); recovery != nil {
		recovery.setProgress(m[2], loadProgress{total: int(logtext.Number(m[1]))})
	}
}

func (r *Reader) readUncleanDir(text string, m []string) {
	r.readDirLogCount(text, m)
	r.noteRecovery()
}

func (r *Reader) readMissingCleanMarker(string, []string) {
	recovery := r.whileLoading()
	if recovery == nil {
		return
	}
	recovery.noCleanMarker = true
	if r.broker.lastRun.previous.phase == running { // so this is not its first start
		r.countUncleanStop()
	}
}

// metadataLog is KRaft's, which a broker also has during a migration. Kafka recovers it at every start.
// Kafka: KafkaMetadataLog.apply.
const metadataLog = "__cluster_metadata-0"

func (r *Reader) readSegmentRecovery(_ string, m []string) {
	isNewReplica := r.broker.lastRun.phase == running // it was created anew, or has moved
	if m[3] == metadataLog || isNewReplica {
		return
	}
	r.noteRecovery()
	if m[1] != "" {
		r.broker.lastRun.recovery.segments = m[1] + " of " + m[2] + " segments of " + m[3]
	}
}

// noteRecovery learns how the run before has ended, unless an error has told that.
func (r *Reader) noteRecovery() {
	recovery := r.whileLoading()
	if recovery == nil || recovery.needed {
		return
	}
	recovery.needed = true
	r.remark(r.broker.name() + " is recovering its logs after an unclean shutdown")
	r.countUncleanStop()
}

func (r *Reader) countUncleanStop() {
	before := r.broker.lastRun.previous
	isKnown := before.phase == failed || slices.ContainsFunc(before.tallies, func(t *tally) bool { return t.kind == uncleanStop })
	if !isKnown {
		r.history.count(before, r.line.At, uncleanStop, subjects{}, "").fatal = true
	}
}

// readLogLoaded is also logged for each new replica of a running broker, by releases that do not count.
func (r *Reader) readLogLoaded(_ string, m []string) {
	isCounted := m[1] != ""
	if !isCounted && r.broker.lastRun.phase != loading {
		return
	}
	recovery := r.whileLoading()
	switch {
	case recovery == nil:
	case isCounted:
		done := max(recovery.dirs[m[3]].done, int(logtext.Number(m[1])))
		recovery.setProgress(m[3], loadProgress{done: done, total: int(logtext.Number(m[2]))})
		recovery.segments = ""
	default:
		recovery.setProgress("", loadProgress{done: recovery.dirs[""].done + 1})
	}
}

func (r *Reader) readLoadingEnd(string, []string) {
	if r.broker.lastRun.phase < running {
		r.enter(loaded, "has loaded its logs")
	}
}
