package replay

import (
	"cmp"
	"strings"

	"kstate/internal/logs/kafkalog"
	"kstate/internal/logs/logtext"
	"kstate/internal/logs/triage"
	"kstate/model"
	"kstate/model/history"
)

// A logCluster reconstructs a cluster's state from the logs of Kafka 0.11 to 3.9, and emits an Entry
// to its player for each line of interest. It offers each line to three readers in turn:
//
//  1. readLeaderLine takes a leader's lines about ISR changes.
//  2. A triage.Reader takes failures and the lines about broker lifecycles. It also builds the summary.
//  3. lineRules takes the lines about states, elections, deletions and reassignments.
type logCluster struct {
	*partialCluster // the state that the logs have shown so far

	player  *Player
	triage  *triage.Reader
	extent  triage.Extent // the time span that both the logs and the requested range cover
	authors authorCache   // parses prefixes such as "[Controller id=1 epoch=3] "

	// The line that is being read, and the template for any entries that it produces.
	line  *kafkalog.Line
	entry Entry

	// Which kinds of logs have been seen so far.
	hasStateChangeLog bool
	hasControllerLog  map[string]bool // by author, such as "controller 1"

	// State that the cluster model has no place for. Times are Unix milliseconds.
	proposals     isrProposals                   // the ISR changes whose outcome isn't known yet
	deletedTopics map[string]bool                // deleted topics, whose leader epochs may restart at 0
	changedAt     map[model.TopicPartition]int64 // when each partition's leader and ISR were last set
	failingSince  map[link]int64                 // when a controller first failed to reach a broker

	// isrsWithUnnamedLeader holds the state of partitions for which an ISR was logged, but no leader.
	isrsWithUnnamedLeader map[model.TopicPartition]*model.LeaderIsrAndControllerEpoch
}

// newLogCluster returns an empty cluster that emits to p. The confirming set holds the brokers that
// log the outcome of their ISR changes.
func newLogCluster(p *Player, extent triage.Extent, confirming map[int32]bool) *logCluster {
	c := &logCluster{
		partialCluster:        newPartialCluster(),
		player:                p,
		extent:                extent,
		authors:               authorCache{},
		hasControllerLog:      map[string]bool{},
		proposals:             isrProposals{confirming: confirming, unconfirmed: map[model.TopicPartition]*isrChange{}},
		deletedTopics:         map[string]bool{},
		changedAt:             map[model.TopicPartition]int64{},
		failingSince:          map[link]int64{},
		isrsWithUnnamedLeader: map[model.TopicPartition]*model.LeaderIsrAndControllerEpoch{},
	}
	c.triage = triage.NewReader(c, p.from)
	return c
}

// read processes the next log line.
//
// Some leaders log the outcome of an ISR change only if it fails. Such a change is held back until
// the next recognized line, which is why read calls applyAssumedProposal before it acts on one.
func (c *logCluster) read(line *kafkalog.Line) {
	c.line = line
	c.entry = Entry{Record: history.Record{At: line.At}}
	if c.player.isPastEnd(line.At) {
		c.applyAssumedProposal()
		c.player.emit(c.entry) // An entry past the end stops playback.
		return
	}

	// kstate's own --state-change-log marks the lines that it has inferred.
	text, inferred := strings.CutSuffix(line.Text, " (inferred)")
	c.entry.Inferred = inferred

	if consumed := c.readLeaderLine(text); consumed {
		return
	}

	if author := c.authors.parse(text); author != nil {
		text = text[author.prefixLength:]
		c.entry.Who = author.who
		c.recordKindOfLog(author, text)
		c.updateController(author)
	}

	if result, consumed := c.triage.Read(line, text); consumed {
		c.applyAssumedProposal()
		c.emitTriageResult(result)
		return
	}

	if rule, submatches := lineRules.Match(text); rule != nil {
		c.applyAssumedProposal()
		rule.Read(c, text, submatches)
	}
}

// recordKindOfLog records which of Kafka's logs a line is from, judging by its prefix. The prefixes
// in state-change.log name a broker, or a controller and its epoch. Those in controller.log have no epoch.
func (c *logCluster) recordKindOfLog(a *author, message string) {
	if a.isBroker || a.hasControllerEpoch() {
		c.hasStateChangeLog = true
		return
	}

	// The controller's network client uses a controller's prefix too, but writes to server.log.
	isFromServerLog := strings.HasPrefix(message, "targetBrokerId=")
	if !isFromServerLog && len(c.hasControllerLog) < maxAuthors {
		c.hasControllerLog[a.who] = true
	}
}

// updateController makes a line's author the current controller, if the line gives its controller
// epoch and no later epoch is known.
func (c *logCluster) updateController(a *author) {
	if a.hasControllerEpoch() && a.controller.Epoch >= c.controller.Epoch {
		c.controller = a.controller
		c.triage.NoteEpoch(c.line, a.controller.Epoch)
	}
}

// emitTriageResult emits the remarks and the failure, if any, that triage found in the current line.
func (c *logCluster) emitTriageResult(result triage.Reading) {
	for _, text := range result.Remarks {
		c.remark(text)
	}

	failure := result.Failure
	if failure == nil {
		return
	}
	if failure.Offline {
		c.ensurePartition(failure.Partition)
		c.PutPartitionState(failure.Partition, model.OfflinePartition)
	}
	c.trackFailingLink(failure.Logged)

	c.entry.failure = failure
	c.playStep(&model.Log{Logger: "kafka", Level: failure.Level, Text: failure.What})
}

// playStep emits an entry for step, such as a state transition, and applies the step to the
// cluster. It ignores a nil step.
func (c *logCluster) playStep(step model.Step) {
	if step == nil {
		return
	}

	e := c.entry
	e.Step = step
	c.playAndTrackDeletions(c.player, e)
}

// remark emits an entry that only shows text, shortened and with any secrets masked.
func (c *logCluster) remark(text string) {
	e := c.entry
	e.Input = &model.Remarked{Text: logtext.Shown(text)}
	c.player.emit(e)
}

// LoggedLeadership returns tp's leader and ISR, or nil if the logs haven't shown them. Unlike
// Leadership, it also returns an ISR whose leader wasn't logged. It implements triage.Cluster.
func (c *logCluster) LoggedLeadership(tp model.TopicPartition) *model.LeaderIsrAndControllerEpoch {
	return cmp.Or(c.Leadership(tp), c.isrsWithUnnamedLeader[tp])
}

// leadership implements clusterState.
func (c *logCluster) leadership(tp model.TopicPartition) *model.LeaderIsrAndControllerEpoch {
	return c.LoggedLeadership(tp)
}

// isGone reports whether topic has been deleted and not created again.
func (c *logCluster) isGone(topic string) bool { return c.deletedTopics[topic] && !c.KnowsTopic(topic) }
