package triage

import (
	"fmt"
	"strings"

	"kstate/internal/logs/logtext"
)

var rule = logtext.NewRule[*Reader]

// rules are for lines of any level. Other warnings and errors are looked up in the table of problems.
var rules = logtext.NewRules([]logtext.Rule[*Reader]{
	rule("have not heard from server in ", logtext.Expression(`^(\d+)ms`), (*Reader).readSilence),
	rule("Unable to reconnect to ZooKeeper service, session ", logtext.Expression(`^\w+ has expired`), (*Reader).readSessionExpiry),
	rule("zookeeper state changed ", logtext.Expression(`^\(Expired\)`), (*Reader).readSessionExpiry),
	rule("] Session expired", logtext.Expression(`^\.`), (*Reader).readSessionExpiry),
	rule("Session establishment complete on server", logtext.Expression(`^`), (*Reader).readReconnect),
	rule("re-registering broker info in ZK for broker ", logtext.Expression(`^(\d+)`), (*Reader).readReregistration),
	rule("Registered broker ", logtext.Expression(`^(\d+) at path`), (*Reader).readRegistration),

	rule("Loading logs", logtext.Expression(`^(?:\.$| from log dirs)`), (*Reader).readLoadingStart),
	rule("Skipping recovery of ", logtext.Expression(`^(\d+) logs from (.+) since `), (*Reader).readDirLogCount),
	rule("Recovering ", logtext.Expression(`^([1-9]\d*) logs from (.+) since no `), (*Reader).readUncleanDir),
	rule("Attempting recovery for all logs", logtext.Expression(`^`), (*Reader).readMissingCleanMarker),
	rule("Recovering unflushed segment ", logtext.Expression(`^\d+(?:\. (\d+)/(\d+) recovered for ([\w.-]+)\.)?`), (*Reader).readSegmentRecovery),
	rule("Completed load of ", logtext.Expression(`^[Ll]og(?:.* \((\d+)/(\d+) (?:completed|loaded) in (.+)\)$)?`), (*Reader).readLogLoaded),
	rule("Logs loading complete", logtext.Expression(`^`), (*Reader).readLoadingEnd),
	rule("Loaded ", logtext.Expression(`^\d+ logs in \d`), (*Reader).readLoadingEnd),

	rule("Removed fetcher for partitions ", logtext.Expression(`^`), (*Reader).readFetcherRemoval),
	rule(" starts at ", logtext.Expression(`^[Ll]eader [Ee]poch (\d+)`), (*Reader).readNewRole),
	rule("Log for partition ", logtext.Format("%p is renamed to"), (*Reader).readLogReplacement),
	rule("replaced with the future replica for ", logtext.Format("%p"), (*Reader).readLogReplacement),
	rule("partitions from metadata cache in response to ", logtext.Format("UpdateMetadata request sent by controller %d epoch %d"), (*Reader).readMetadataUpdate),
	rule("[ControllerEventThread controllerId=", logtext.Format("%d] Starting"), (*Reader).readControllerStart),
	rule("] Shutdown completed", logtext.Expression(`^`), (*Reader).readThreadShutdown),
	rule("] Truncating to offset ", logtext.Format("%d"), (*Reader).readTruncation),
	rule("Current list of topics in the cluster: ", logtext.Expression(`^\w*\((.*)\)$`), (*Reader).readTopicList),

	// Failures that some releases log at INFO.
	rule("Socket error occurred: ", logtext.Expression(`^`), (*Reader).readFailure),
	rule("Unable to read additional data from server", logtext.Expression(`^`), (*Reader).readFailure),
	rule("] Failed authentication with ", logtext.Expression(`^`), (*Reader).readKnownFailure),
	rule("since delete topic is disabled", logtext.Expression(`^`), (*Reader).readDisabledDeletion),
	rule("Error processing create topic request", logtext.Expression(`^`), (*Reader).readKnownFailure),
	rule("Skipping reassignment of", logtext.Expression(`^`), (*Reader).readKnownFailure),
	rule("Stopping serving replicas in dir", logtext.Expression(`^`), (*Reader).readKnownFailure),
	rule("as the leader reported an error: ", logtext.Expression(`^(?:\w+_AUTHORIZATION_FAILED|KAFKA_STORAGE_ERROR)`), (*Reader).readKnownFailure),
	rule("Retrying controlled shutdown", logtext.Expression(`^`), (*Reader).readKnownFailure),
})

// A broker's session with ZooKeeper. Kafka: ZooKeeperClient; ZooKeeper: ClientCnxn.

// sameEvent is for how many ms several loggers go on to report one event.
const sameEvent = 2_000

// remarkOnce leaves out what was said a moment ago. It reports whether the remark is new.
func (r *Reader) remarkOnce(text string) bool {
	isNew := text != r.lastRemark.text || r.line.At-r.lastRemark.at > sameEvent
	if isNew {
		r.remark(text)
	}
	r.lastRemark.text = text
	r.lastRemark.at = r.line.At
	return isNew
}

func (r *Reader) readSilence(_ string, m []string) {
	r.disconnected[r.line.Author] = true
	r.count(r.line, silentZooKeeper, subjects{})
	r.remarkOnce(fmt.Sprintf("%s heard nothing from ZooKeeper for %.1f s: either it stalled (a garbage collection, for example), or ZooKeeper or the network did",
		r.line.Author, float64(logtext.Number(m[1]))/1000))
}

func (r *Reader) readSessionExpiry(string, []string) {
	r.disconnected[r.line.Author] = true
	if r.remarkOnce("the ZooKeeper session of " + r.line.Author + " expired, so the cluster counts it as down") {
		r.count(r.line, expiredSession, subjects{})
	}
}

func (r *Reader) readReconnect(string, []string) {
	r.broker.endProblems(zooKeeperConnected, unknown, r.line.At)
	if r.disconnected[r.line.Author] {
		delete(r.disconnected, r.line.Author)
		r.remark(r.line.Author + " is connected to ZooKeeper again")
	}
}

func (r *Reader) readReregistration(_ string, m []string) {
	r.noteRegistration()
	r.remark("broker " + m[1] + " registers again")
}

func (r *Reader) readRegistration(_ string, m []string) {
	r.noteRegistration()
	r.remark("broker " + m[1] + " is registered")
}

// noteRegistration also looks at the unnamed lines: in a log of several brokers, those of a session show no id.
func (r *Reader) noteRegistration() {
	for _, b := range []*broker{r.broker, r.history.brokers[r.line.UnnamedWriter()]} {
		if b != nil {
			b.endProblems(zooKeeperConnected, unknown, r.line.At)
			b.endProblems(brokerRegistered, unknown, r.line.At)
		}
	}
}

// readControllerStart reads the only line of controller.log which shows that a broker was killed.
func (r *Reader) readControllerStart(string, []string) { r.NoteResignation(r.line) }

// readTopicList reads a new controller's line. It may be the only sign that a topic is gone: the end of a deletion may
// be in another broker's log, and a ZooKeeper that has lost its data logs none. Kafka: KafkaController.onControllerFailover.
func (r *Reader) readTopicList(_ string, m []string) {
	listed := map[string]bool{}
	for topic := range strings.SplitSeq(m[1], ", ") {
		listed[topic] = true
	}
	for topic := range r.history.topicGoneAt {
		if !listed[topic] {
			r.history.topicGoneAt[topic] = r.line.At
		}
	}
}
