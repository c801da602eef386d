package triage

import (
	"regexp"
	"slices"
	"strings"

	"kstate/internal/logs/logtext"
)

// This file reads the lines in server.log that show a broker starting, loading its logs and shutting
// down. They divide the log into runs, one per process lifetime, and set the phase of each. A log
// may be an excerpt, so a line from the middle of a start can also begin a run.

// A serverEvent is a startup or shutdown message logged by KafkaServer.
type serverEvent string

const (
	noServerEvent      serverEvent = ""
	serverStarting     serverEvent = "starting"
	serverStarted      serverEvent = "started"
	serverHandingOver  serverEvent = "Starting controlled shutdown"
	serverShuttingDown serverEvent = "shutting down"
	serverStopped      serverEvent = "shut down completed"
)

// serverLine matches "[KafkaServer id=3] started", "[Kafka Server 3], shutting down" and the like.
var serverLine = regexp.MustCompile(`^\[(?:Kafka ?|Broker)Server (?:id=)?-?\d+\],? (starting|started|Starting controlled shutdown|shutting down|shut down completed)$`)

// serverEventIn returns the startup or shutdown event that text announces, or noServerEvent.
func serverEventIn(text string) serverEvent {
	// The first line of a start has no prefix, because the broker doesn't know its ID yet.
	if text == string(serverStarting) {
		return serverStarting
	}
	// A broker logs this once it has been migrated to KRaft.
	if strings.HasPrefix(text, "[KafkaRaftServer ") && strings.HasSuffix(text, "Kafka Server started") {
		return serverStarted
	}

	// Avoid the cost of the regular expression for most lines.
	if !strings.HasPrefix(text, "[Kafka") && !strings.HasPrefix(text, "[BrokerServer ") {
		return noServerEvent
	}
	if m := serverLine.FindStringSubmatch(text); m != nil {
		return serverEvent(m[1])
	}
	return noServerEvent
}

func (r *Reader) readServerEvent(event serverEvent) {
	phase := r.broker.lastRun.phase
	switch event {
	case serverStarting:
		r.broker.launch(r.line.At)
		r.enterPhase(starting, "is starting")
	case serverStarted:
		if phase >= running { // the first lines of this start are missing, or have no broker ID
			r.broker.beginRun(r.line.At)
		}
		r.enterPhase(running, "has started")
	case serverHandingOver, serverShuttingDown:
		if phase < stopping {
			r.enterPhase(stopping, "is shutting down")
		}
	case serverStopped:
		if phase < stopped {
			r.enterPhase(stopped, "has shut down")
		}
	}
	r.updateUnnamedWriter(event)
}

// updateUnnamedWriter handles a file that mixes the lines of several brokers. There, the lines
// without a broker ID are attributed to an unnamed writer, and a broker's event also affects it.
func (r *Reader) updateUnnamedWriter(event serverEvent) {
	unnamed := r.history.brokers[r.line.UnnamedWriter()]
	if unnamed == nil || unnamed == r.broker {
		return
	}

	// The first lines of a start have no ID. Assume that they belonged to this broker.
	if unnamed.lastRun.isStarting() {
		unnamed.lastRun.phase = unknownPhase
	}

	// A failure without an ID could be any broker's, so it is over only once no broker is down.
	if event == serverStarted && !r.history.isAnyDown() {
		unnamed.beginRun(r.line.At)
		unnamed.lastRun.readyAt = r.line.At
	}
}

// enterPhase moves the current run to phase p, and adds a remark made of the broker's name and description.
func (r *Reader) enterPhase(p phase, description string) {
	r.broker.lastRun.enter(p, r.line.At)
	r.remark(r.broker.name() + " " + description)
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
	r.enterPhase(loading, "is loading its logs")
}

// ensureLoading puts the broker in the loading phase and returns its recovery. It is called for
// lines that only a starting broker writes, since an excerpt may begin with one. After a failure or
// shutdown it does nothing and returns nil, because the recovery threads go on logging for a while.
func (r *Reader) ensureLoading() *recovery {
	phase := r.broker.lastRun.phase
	if phase >= stopping {
		return nil
	}
	if phase != loading {
		r.readLoadingStart("", nil)
	}
	return &r.broker.lastRun.recovery
}

// readDirLogCount reads the number of logs in a directory, as in "Skipping recovery of 8 logs from
// /data since ...".
func (r *Reader) readDirLogCount(_ string, m []string) {
	total := int(logtext.Number(m[1]))
	dir := m[2]
	if recovery := r.ensureLoading(); recovery != nil {
		recovery.setProgress(dir, loadProgress{total: total})
	}
}

// readUncleanDir reads "Recovering 8 logs from /data since no clean shutdown file was found".
func (r *Reader) readUncleanDir(text string, m []string) {
	r.readDirLogCount(text, m)
	r.recordRecovery()
}

// readMissingCleanMarker reads "Attempting recovery for all logs ...". A broker also logs this at
// its first start, so it shows an unclean shutdown only if the broker is known to have run before.
func (r *Reader) readMissingCleanMarker(string, []string) {
	recovery := r.ensureLoading()
	if recovery == nil {
		return
	}
	recovery.noCleanMarker = true
	if r.broker.lastRun.previous.phase == running {
		r.countUncleanStop()
	}
}

// metadataLog is KRaft's log, which a broker also has during a migration. Kafka recovers it at every start.
// Kafka: KafkaMetadataLog.apply.
const metadataLog = "__cluster_metadata-0"

// readSegmentRecovery reads "Recovering unflushed segment 0. 1/5 recovered for a-0.". Older releases
// omit the second sentence.
func (r *Reader) readSegmentRecovery(_ string, m []string) {
	done := m[1]
	total := m[2]
	partition := m[3]

	// A running broker also logs this when a replica is created or has moved.
	if partition == metadataLog || r.broker.lastRun.phase == running {
		return
	}

	r.recordRecovery()
	if done != "" {
		r.broker.lastRun.recovery.segments = done + " of " + total + " segments of " + partition
	}
}

// recordRecovery records, once per run, that the broker has logs to recover.
func (r *Reader) recordRecovery() {
	recovery := r.ensureLoading()
	if recovery == nil || recovery.needed {
		return
	}
	recovery.needed = true
	r.remark(r.broker.name() + " is recovering its logs after an unclean shutdown")
	r.countUncleanStop()
}

// countUncleanStop records that the previous run ended uncleanly, unless that is already known.
func (r *Reader) countUncleanStop() {
	previous := r.broker.lastRun.previous
	alreadyCounted := slices.ContainsFunc(previous.tallies, func(t *tally) bool { return t.kind == uncleanStop })
	if previous.phase == failed || alreadyCounted {
		return
	}
	t := r.history.addToTally(previous, r.line.At, uncleanStop, subjects{}, "")
	t.fatal = true
}

// readLogLoaded reads "Completed load of Log(...) ... (3/8 completed in /data)". Older releases omit
// the progress in parentheses, and also log the line for each new replica of a running broker.
func (r *Reader) readLogLoaded(_ string, m []string) {
	done := m[1]
	total := m[2]
	dir := m[3]

	hasProgress := done != ""
	if !hasProgress && r.broker.lastRun.phase != loading {
		return
	}
	recovery := r.ensureLoading()
	if recovery == nil {
		return
	}

	doneBefore := recovery.dirs[dir].done
	if !hasProgress { // dir is empty too, so all directories share one count
		recovery.setProgress(dir, loadProgress{done: doneBefore + 1})
		return
	}
	recovery.setProgress(dir, loadProgress{
		done:  max(doneBefore, int(logtext.Number(done))),
		total: int(logtext.Number(total)),
	})
	recovery.segments = ""
}

func (r *Reader) readLoadingEnd(string, []string) {
	if r.broker.lastRun.phase < running {
		r.enterPhase(loaded, "has loaded its logs")
	}
}
