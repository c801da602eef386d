package replay

import (
	"strings"

	"kstate/internal/logs/kafkalog"
	"kstate/internal/logs/logtext"
	"kstate/internal/logs/triage"
	"kstate/model"
	"kstate/model/history"
)

// A logCluster reconstructs a cluster's state from the logs of Kafka 0.11 to 3.9, and emits an entry
// for each line of interest. It offers each line to three readers in turn:
//
//  1. readLeaderLine takes a leader's lines about ISR changes.
//  2. A triage.Reader takes failures and the lines about broker lifecycles. It also builds the summary.
//  3. lineRules takes the lines about states, elections, deletions and reassignments.
type logCluster struct {
	*partialCluster
	player  *Player
	triage  *triage.Reader
	extent  triage.Extent // the time that both the logs and the requested range cover
	authors authorCache

	// The line that is being read, and the template for any entries that it produces.
	line  *kafkalog.Line
	entry Entry

	// Which kinds of logs have been seen so far.
	hasStateChangeLog bool
	hasControllerLog  map[string]bool // by the controller's Entry.Who

	// What the partialCluster can't hold. Times are Unix milliseconds.
	isrProposals
	deleted        map[string]bool                // deleted topics, whose leader epochs may restart at 0
	changedAt      map[model.TopicPartition]int64 // when each partition's state last changed
	unreachedSince map[link]int64                 // when each failing connection first failed

	// isrOnly holds the state of partitions for which an ISR was logged, but no leader.
	isrOnly map[model.TopicPartition]*model.LeaderIsrAndControllerEpoch
}

func newLogCluster(p *Player, extent triage.Extent, confirming map[int32]bool) *logCluster {
	k := &logCluster{
		partialCluster:   newPartialCluster(),
		player:           p,
		extent:           extent,
		authors:          authorCache{},
		hasControllerLog: map[string]bool{},
		isrProposals:     isrProposals{confirming: confirming, unconfirmed: map[model.TopicPartition]*isrChange{}},
		deleted:          map[string]bool{},
		changedAt:        map[model.TopicPartition]int64{},
		unreachedSince:   map[link]int64{},
		isrOnly:          map[model.TopicPartition]*model.LeaderIsrAndControllerEpoch{},
	}
	k.triage = triage.NewReader(k, p.from)
	return k
}

// LoggedLeadership implements triage.Cluster.
func (k *logCluster) LoggedLeadership(tp model.TopicPartition) *model.LeaderIsrAndControllerEpoch {
	return k.leadership(tp)
}

// isGone reports whether topic has been deleted and not created again.
func (k *logCluster) isGone(topic string) bool { return k.deleted[topic] && !k.KnowsTopic(topic) }

// read processes the next log line. If an ISR change is assumed to succeed (see isrProposals), read
// applies it before any relevant line other than that change's own outcome.
func (k *logCluster) read(line *kafkalog.Line) {
	k.line = line
	k.entry = Entry{Record: history.Record{At: line.At}}
	if k.player.isPastEnd(line.At) {
		k.applyAssumedChange()
		k.player.emit(k.entry) // stops playback
		return
	}

	// kstate's own --state-change-log marks the lines that it has inferred.
	text, inferred := strings.CutSuffix(line.Text, " (inferred)")
	k.entry.Inferred = inferred

	if consumed := k.readLeaderLine(text); consumed {
		return
	}

	if author := k.authors.parse(text); author != nil {
		text = text[author.prefixLength:]
		k.entry.Who = author.who
		k.noteKindOfLog(author, text)
		k.noteControllerEpoch(author)
	}

	if reading, consumed := k.triage.Read(line, text); consumed {
		k.applyAssumedChange()
		k.emitReading(reading)
		return
	}

	if rule, m := lineRules.Match(text); rule != nil {
		k.applyAssumedChange()
		rule.Read(k, text, m)
	}
}

// noteKindOfLog records which of Kafka's logs a line is from, judging by its author.
func (k *logCluster) noteKindOfLog(a *author, message string) {
	switch {
	case a.isBroker || a.hasControllerEpoch():
		k.hasStateChangeLog = true
	case strings.HasPrefix(message, "targetBrokerId="):
		// The controller's network client logs this to server.log.
	case len(k.hasControllerLog) < maxAuthors:
		k.hasControllerLog[a.who] = true
	}
}

// noteControllerEpoch makes a line's author the current controller, unless a newer one is known.
func (k *logCluster) noteControllerEpoch(a *author) {
	if a.hasControllerEpoch() && a.controller.Epoch >= k.controller.Epoch {
		k.controller = a.controller
		k.triage.NoteEpoch(k.line, a.controller.Epoch)
	}
}

// emitReading emits a record for each remark that the triage package produced for the current log
// line. If the line reports a failure, it emits a record for that too.
func (k *logCluster) emitReading(reading triage.Reading) {
	for _, text := range reading.Remarks {
		k.remark(text)
	}

	failure := reading.Failure
	if failure == nil {
		return
	}
	if failure.Offline {
		k.ensurePartition(failure.Partition)
		k.PutPartitionState(failure.Partition, model.OfflinePartition)
	}
	k.noteUnreached(failure.Logged)

	k.entry.failure = failure
	k.playStep(&model.Log{Logger: "kafka", Level: failure.Level, Text: failure.What})
}

// playStep emits and applies a step for the current line. It ignores a nil step.
func (k *logCluster) playStep(step model.Step) {
	if step == nil {
		return
	}

	e := k.entry
	e.Step = step
	k.playAndTrackDeletions(k.player, e)
}

// remark emits text as a note for the current line, shortened and with any secrets masked.
func (k *logCluster) remark(text string) {
	e := k.entry
	e.Input = &model.Remarked{Text: logtext.Shown(text)}
	k.player.emit(e)
}
