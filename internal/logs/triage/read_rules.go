package triage

import (
	"fmt"
	"strings"

	"kstate/internal/logs/logtext"
)

var (
	rule    = logtext.NewRule[*Reader]
	anyText = logtext.Expression(`^`)
)

// rules lists the lines that have their own handler, at any log level. Each rule consists of a
// literal text to find, a pattern for what follows it, and the handler. The handler receives the
// line's text and the pattern's submatches. A warning or error that matches no rule is looked up in
// problemKinds instead.
var rules = logtext.NewRules([]logtext.Rule[*Reader]{
	// The broker's ZooKeeper session. Kafka: ZooKeeperClient; ZooKeeper: ClientCnxn.
	rule("have not heard from server in ", logtext.Expression(`^(\d+)ms`), (*Reader).readSilence),
	rule("Unable to reconnect to ZooKeeper service, session ", logtext.Expression(`^\w+ has expired`), (*Reader).readSessionExpiry),
	rule("zookeeper state changed ", logtext.Expression(`^\(Expired\)`), (*Reader).readSessionExpiry),
	rule("] Session expired", logtext.Expression(`^\.`), (*Reader).readSessionExpiry),
	rule("Session establishment complete on server", anyText, (*Reader).readReconnect),
	rule("re-registering broker info in ZK for broker ", logtext.Expression(`^(\d+)`), (*Reader).readReregistration),
	rule("Registered broker ", logtext.Expression(`^(\d+) at path`), (*Reader).readRegistration),

	// Loading and recovering logs at startup. The handlers in read_runs.go show example lines.
	rule("Loading logs", logtext.Expression(`^(?:\.$| from log dirs)`), (*Reader).readLoadingStart),
	rule("Skipping recovery of ", logtext.Expression(`^(\d+) logs from (.+) since `), (*Reader).readDirLogCount),
	rule("Recovering ", logtext.Expression(`^([1-9]\d*) logs from (.+) since no `), (*Reader).readUncleanDir),
	rule("Attempting recovery for all logs", anyText, (*Reader).readMissingCleanMarker),
	rule("Recovering unflushed segment ", logtext.Expression(`^\d+(?:\. (\d+)/(\d+) recovered for ([\w.-]+)\.)?`), (*Reader).readSegmentRecovery),
	rule("Completed load of ", logtext.Expression(`^[Ll]og(?:.* \((\d+)/(\d+) (?:completed|loaded) in (.+)\)$)?`), (*Reader).readLogLoaded),
	rule("Logs loading complete", anyText, (*Reader).readLoadingEnd),
	rule("Loaded ", logtext.Expression(`^\d+ logs in \d`), (*Reader).readLoadingEnd),

	// Changes to replicas and to the controller, which can end a problem. See also read_replicas.go.
	rule("Removed fetcher for partitions ", anyText, (*Reader).readFetcherRemoval),
	rule(" starts at ", logtext.Expression(`^[Ll]eader [Ee]poch (\d+)`), (*Reader).readNewRole),
	rule("Log for partition ", logtext.Format("%p is renamed to"), (*Reader).readLogReplacement),
	rule("replaced with the future replica for ", logtext.Format("%p"), (*Reader).readLogReplacement),
	rule("partitions from metadata cache in response to ", logtext.Format("UpdateMetadata request sent by controller %d epoch %d"), (*Reader).readMetadataUpdate),
	rule("[ControllerEventThread controllerId=", logtext.Format("%d] Starting"), (*Reader).readControllerStart),
	rule("] Shutdown completed", anyText, (*Reader).readThreadShutdown),
	rule("] Truncating to offset ", logtext.Format("%d"), (*Reader).readTruncation),
	rule("Current list of topics in the cluster: ", logtext.Expression(`^\w*\((.*)\)$`), (*Reader).readTopicList),

	// Failures that some releases log at INFO. See read_failures.go.
	rule("Socket error occurred: ", anyText, (*Reader).readFailure),
	rule("Unable to read additional data from server", anyText, (*Reader).readFailure),
	rule("] Failed authentication with ", anyText, (*Reader).readKnownFailure),
	rule("since delete topic is disabled", anyText, (*Reader).readDisabledDeletion),
	rule("Error processing create topic request", anyText, (*Reader).readKnownFailure),
	rule("Skipping reassignment of", anyText, (*Reader).readKnownFailure),
	rule("Stopping serving replicas in dir", anyText, (*Reader).readKnownFailure),
	rule("as the leader reported an error: ", logtext.Expression(`^(?:\w+_AUTHORIZATION_FAILED|KAFKA_STORAGE_ERROR)`), (*Reader).readKnownFailure),
	rule("Retrying controlled shutdown", anyText, (*Reader).readKnownFailure),
})

func (r *Reader) readSilence(_ string, m []string) {
	r.disconnected[r.line.Author] = true
	r.countProblem(r.line, silentZooKeeper, subjects{})

	seconds := float64(logtext.Number(m[1])) / 1000
	r.remarkOnce(fmt.Sprintf(
		"%s heard nothing from ZooKeeper for %.1f s: either it stalled (a garbage collection, for example), or ZooKeeper or the network did",
		r.line.Author, seconds))
}

func (r *Reader) readSessionExpiry(string, []string) {
	r.disconnected[r.line.Author] = true
	isNew := r.remarkOnce("the ZooKeeper session of " + r.line.Author + " expired, so the cluster counts it as down")
	if isNew {
		r.countProblem(r.line, expiredSession, subjects{})
	}
}

func (r *Reader) readReconnect(string, []string) {
	r.broker.endProblems(zooKeeperConnected, anyPeer, r.line.At)
	if r.disconnected[r.line.Author] {
		delete(r.disconnected, r.line.Author)
		r.remark(r.line.Author + " is connected to ZooKeeper again")
	}
}

func (r *Reader) readReregistration(_ string, m []string) {
	r.endSessionProblems()
	r.remark("broker " + m[1] + " registers again")
}

func (r *Reader) readRegistration(_ string, m []string) {
	r.endSessionProblems()
	r.remark("broker " + m[1] + " is registered")
}

// endSessionProblems ends the ZooKeeper problems of a broker that has registered. It also ends those
// of the file's unnamed writer: in a log of several brokers, the lines about a session have no ID.
func (r *Reader) endSessionProblems() {
	unnamed := r.history.brokers[r.line.UnnamedWriter()]
	for _, b := range []*broker{r.broker, unnamed} {
		if b != nil {
			b.endProblems(zooKeeperConnected, anyPeer, r.line.At)
			b.endProblems(brokerRegistered, anyPeer, r.line.At)
		}
	}
}

// readControllerStart treats the start of the controller's event thread as a resignation. No other
// line in controller.log shows that the broker's previous process was killed.
func (r *Reader) readControllerStart(string, []string) { r.NoteResignation(r.line) }

// readTopicList marks the watched topics that a new controller doesn't list as gone. This may be the
// only sign of that: the end of a deletion may be in another broker's log, and nothing is logged if
// ZooKeeper has lost its data.
// Kafka: KafkaController.onControllerFailover.
func (r *Reader) readTopicList(_ string, m []string) {
	listed := map[string]bool{}
	for topic := range strings.SplitSeq(m[1], ", ") {
		listed[topic] = true
	}

	for topic := range r.history.watched {
		if !listed[topic] {
			r.history.watched[topic] = watchedTopic{goneAt: r.line.At}
		}
	}
}

// duplicateMillis is how far apart different loggers may report the same event.
const duplicateMillis = 2_000

type timedRemark struct {
	text string
	at   int64
}

// remarkOnce adds a remark unless it duplicates the previous one. It reports whether it added it.
func (r *Reader) remarkOnce(text string) bool {
	isNew := text != r.lastRemark.text || r.line.At-r.lastRemark.at > duplicateMillis
	if isNew {
		r.remark(text)
	}
	r.lastRemark = timedRemark{text: text, at: r.line.At}
	return isNew
}
