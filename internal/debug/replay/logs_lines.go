package replay

import (
	"regexp"
	"slices"
	"strings"

	"kstate/internal/debug/journal"
	"kstate/internal/logs/kafkalog"
	"kstate/internal/logs/logtext"
	"kstate/internal/logs/triage"
	"kstate/model"
)

// A logCluster reconstructs a cluster's state from the logs of Kafka 0.11 to 3.9. It delegates
// lines about failures and broker lifecycles to a triage.Reader.
type logCluster struct {
	*partialCluster
	player  *Player
	triage  *triage.Reader
	extent  triage.Extent      // of the logs, as far as they are asked for
	line    *kafkalog.Line     // that is being read
	entry   Entry              // of the line that is being read
	authors map[string]*author // by the heads of lines
	deleted map[string]bool    // topics whose leader epochs may begin at 0 again

	unreachedSince    map[link]int64  // since when, in ms since 1970
	hasStateChangeLog bool            // some line is of state.change.logger
	hasControllerLog  map[string]bool // the controllers of whose controller.log there is a line, as Entry.Who

	confirming  map[int32]bool                      // see noteConfirming
	unconfirmed map[model.TopicPartition]*isrChange // what those leaders have proposed

	assumed   *isrChange                                                  // see readLeaderLine
	isrOnly   map[model.TopicPartition]*model.LeaderIsrAndControllerEpoch // see unnamedLeader
	changedAt map[model.TopicPartition]int64                              // when each state was first logged
}

func newLogCluster(p *Player, confirming map[int32]bool) *logCluster {
	k := &logCluster{
		partialCluster: newPartialCluster(), player: p, authors: map[string]*author{}, deleted: map[string]bool{},
		unreachedSince: map[link]int64{}, confirming: confirming, unconfirmed: map[model.TopicPartition]*isrChange{},
		hasControllerLog: map[string]bool{}, isrOnly: map[model.TopicPartition]*model.LeaderIsrAndControllerEpoch{},
		changedAt: map[model.TopicPartition]int64{},
	}
	k.triage = triage.NewReader(k, p.from)
	return k
}

// LoggedLeadership implements triage.Cluster.
func (k *logCluster) LoggedLeadership(tp model.TopicPartition) *model.LeaderIsrAndControllerEpoch {
	return k.leadership(tp)
}

func (k *logCluster) isGone(topic string) bool { return k.deleted[topic] && !k.KnowsTopic(topic) }

var rule = logtext.NewRule[*logCluster]

var lineRules = logtext.NewRules([]logtext.Rule[*logCluster]{
	rule("hanged state of replica ", logtext.Format("%d for partition %p from %w to %w"), (*logCluster).replicaMoved),
	rule("hanged partition ", logtext.Format("%p from %w to %w"), (*logCluster).partitionMoved),
	rule("hanged partition ", logtext.Format("%p state from %w to %w"), (*logCluster).partitionMoved),
	rule("all live brokers: ", logtext.Expression(`^([\d,]*)`), (*logCluster).brokersListed),
	rule("Currently active brokers in the cluster: ", logtext.Expression(`^\w*\(([\d, ]*)`), (*logCluster).brokersListed),
	rule("successfully elected as the controller", logtext.Expression(`^(?:. Epoch incremented to (\d+))?`), (*logCluster).elected),
	rule("Starting topic deletion for topics ", logtext.Expression(`^([\w.,-]+)`), (*logCluster).deletionsRequested),
	rule("List of topics to be deleted:", logtext.Expression(`^ ?([\w.,-]*)`), (*logCluster).deletionsInherited),
	rule("List of topics ineligible for deletion:", logtext.Expression(`^ ?([\w.,-]*)`), (*logCluster).ineligibleListed),
	rule("Handling deletion for topics ", logtext.Expression(`^([\w.,-]+)`), (*logCluster).deletionsHandled),
	rule("Halted deletion of topics ", logtext.Expression(`^([\w.,-]+)(?: due to (\w+))?`), (*logCluster).deletionsHalted),
	rule("Not retrying deletion of topic ", logtext.Expression(`^([\w.-]+)`), (*logCluster).deletionPostponed),
	rule("Started replica state machine with initial state", logtext.Expression(`^`), (*logCluster).replicaStatesListed),
	rule("Dead Replicas (", logtext.Expression(`^`), (*logCluster).replicasNotDeleted),
	rule("Deletion failed for replicas ", logtext.Expression(`^`), (*logCluster).replicasNotDeleted),
	rule("Retrying delet", logtext.Expression(`^(?:e topic for|ion of) topic`), (*logCluster).deletionRetried),
	rule("Deletion for replicas ", logtext.Expression(`^([\d,]+) for partition \S+ of topic ([\w.-]+) in progress`), (*logCluster).deletionInProgress),
	rule("Deletion of topic ", logtext.Expression(`^([\w.-]+) \(re\)started`), (*logCluster).deletionResumed),
	rule("Deletion of topic ", logtext.Expression(`^([\w.-]+) successfully completed`), (*logCluster).deletionDone),
	rule("eleted partition ", logtext.Format("%p from metadata cache"), (*logCluster).removedFromCache),
	rule("Shutting down broker ", logtext.Expression(`^\d+`), (*logCluster).shutdownBegun),
	rule("New topics: ", logtext.Expression(`^\[\w*\(([^)]+)`), func(k *logCluster, _ string, m []string) { k.remark("New topics: " + m[1]) }),
	rule("replica leader election ", logtext.Expression(`^(?:\(\w+\) )?for partitions [\w[]`), (*logCluster).showLine),
	rule("updated assignment of partition ", logtext.Expression(`^`+logtext.PartitionName), (*logCluster).reassigned),
	rule("Handling reassignment of partition ", logtext.Expression(`^`+logtext.PartitionName+` to new replicas ([\d,]+)`), (*logCluster).oldReassignmentBegun),
	rule("Waiting for new replicas ", logtext.Expression(`^([\d,]+) for partition `+logtext.PartitionName), (*logCluster).oldReassignmentWaits),
	rule("caught up with the leader for partition ", logtext.Expression(`^`+logtext.PartitionName+`.*Replica\(s\) ([\d,]+)`), (*logCluster).oldReassignmentLags),
	rule("Partitions being reassigned: ", logtext.Expression(`^\w*Map\((.*)`), (*logCluster).oldReassignmentsInherited),
	rule(" from the list of reassigned partitions", logtext.Expression(`^`), (*logCluster).oldReassignmentsEnded),
	rule("Topics not in preferred replica for broker ", logtext.Expression(`^\d+ \w*\((.+)`), (*logCluster).replicasListed),
	rule("ISR for partition ", logtext.Expression(`^`+logtext.PartitionName+` updated to \[([\d,]+)\] and zkVersion updated to \[(\d+)`), (*logCluster).isrUpdated),
	rule(" for sending state change requests", logtext.Expression(`^`), (*logCluster).brokerReached),
	rule("esigned", logtext.Expression(`^(?: as the controller)?$`), (*logCluster).resigned),
	rule("Partition ", logtext.Format("%p state changed to"), (*logCluster).leadershipLogged),
	rule("for partition ", logtext.Format("%p"), (*logCluster).leadershipLogged),
	rule("for partition ", logtext.Format("being reassigned %p"), (*logCluster).reassignmentAnnounced),
})

func (k *logCluster) read(l *kafkalog.Line) {
	k.line, k.entry = l, Entry{Record: model.Record{At: l.At}}
	if k.player.to != 0 && l.At > k.player.to {
		k.applyAssumedChange()
		k.player.emit(k.entry)
		return
	}
	text, inferred := strings.CutSuffix(l.Text, " (inferred)") // kstate's own --state-change-log has that
	k.entry.Inferred = inferred
	if k.readLeaderLine(text) {
		return
	}
	if a := k.authorOf(text); a != nil {
		text, k.entry.Who = text[a.length:], a.who
		if a.controller.Status == model.ControllerActive || strings.HasPrefix(a.who, seenByBroker) {
			k.hasStateChangeLog = true
		} else if !strings.HasPrefix(text, "targetBrokerId=") && len(k.hasControllerLog) < maxAuthors { // that one is in server.log
			k.hasControllerLog[a.who] = true
		}
		if a.controller.Status == model.ControllerActive && a.controller.Epoch >= k.controller.Epoch {
			k.controller = a.controller
			k.triage.NoteEpoch(l, a.controller.Epoch)
		}
	}
	if reading, taken := k.triage.Read(l, text); taken {
		k.applyAssumedChange()
		k.list(reading)
		return
	}
	if rule, m := lineRules.Match(text); rule != nil {
		k.applyAssumedChange()
		rule.Read(k, text, m)
	}
}

// list emits a record for each remark that the triage package produced for the current log line. If
// the line reports a failure, list emits a record for that too.
func (k *logCluster) list(reading triage.Reading) {
	for _, text := range reading.Remarks {
		k.remark(text)
	}
	f := reading.Failure
	if f == nil {
		return
	}
	if f.Offline {
		k.ensurePartition(f.Partition)
		k.PutPartitionState(f.Partition, model.OfflinePartition)
	}
	k.noteUnreached(f.Logged)
	k.entry.failure = f
	k.playStep(&model.Log{Logger: "kafka", Level: f.Level, Text: f.What})
}

func (k *logCluster) playStep(s model.Step) {
	if e := k.entry; s != nil {
		e.Step = s
		k.playAndTrackDeletions(k.player, e)
	}
}

func (k *logCluster) showLine(text string, _ []string) { k.remark(text) }

func (k *logCluster) remark(text string) {
	e := k.entry
	e.Input = &model.Remarked{Text: logtext.Shown(text)}
	k.player.emit(e)
}

func (k *logCluster) replicaMoved(_ string, m []string) {
	tp := logtext.Partition(m[2])
	known := k.KnowsTopic(tp.Topic)
	if k.playStep(journal.Transition(tp.String()+"@"+m[1], m[3], m[4], "")); !known && m[4] == model.NonExistentReplica.String() && k.deleted[tp.Topic] {
		k.DropTopic(tp.Topic) // the other log was quicker to say that the deletion is complete
	}
	k.followReplicaDeletion(tp.Topic, logtext.Number(m[1]), m[4])
}

func (k *logCluster) partitionMoved(text string, m []string) {
	tp := logtext.Partition(m[1])
	move, ok := journal.Transition(tp.String(), m[2], m[3], "").(*model.MovePartition)
	if !ok {
		return
	}
	if move.To == model.NewPartition && k.IsQueued(tp.Topic) {
		k.DropTopic(tp.Topic) // the end of its deletion was not logged
	}
	f := fieldsIn(text)
	move.Leadership = f.leadership()
	before := k.Leadership(tp)
	k.playStep(move)
	k.assign(tp, f.replicas())
	k.noteUnclean(tp, before, move.Leadership)
	switch {
	case move.To == model.NonExistentPartition:
		k.triage.NoteDeletion(k.line, tp.Topic)
		k.deleted[tp.Topic] = true
	case move.To == model.NewPartition:
		k.triage.EndDeletion(tp.Topic)
		delete(k.deleted, tp.Topic)
		k.PutLeadership(tp, nil)
		delete(k.isrOnly, tp)
	case move.Leadership != nil && isNewer(move.Leadership, k.Leadership(tp)):
		k.ensurePartition(tp, move.Leadership.ISR...)
		k.PutLeadership(tp, move.Leadership)
	}
}

func (k *logCluster) assign(tp model.TopicPartition, replicas []int32) {
	if replicas != nil && !slices.Equal(replicas, k.Assignment(tp).Replicas) {
		k.ensurePartition(tp)
		k.UpdateAssignment(tp, model.ReplicaAssignment{Replicas: replicas})
	}
}

// listedReplicas is an entry of a map from partitions to their replicas, such as orders-0 -> List(1, 2).
var listedReplicas = regexp.MustCompile(logtext.PartitionName + ` -> \w+\((?:replicas=)?([\d, ]*\d)(?:\)|, adding)`)

// replicasListed handles the "Topics not in preferred replica" log line, which may be the only one
// that lists an offline partition's replicas.
func (k *logCluster) replicasListed(_ string, m []string) {
	for _, entry := range listedReplicas.FindAllStringSubmatch(m[1], -1) {
		if tp := logtext.Partition(entry[1]); k.PartitionState(tp) == model.OfflinePartition && !k.IsQueued(tp.Topic) {
			k.assign(tp, logtext.Numbers(entry[2]))
		}
	}
}

// noteUnclean records an unclean election for tp if its old and new states show that one took
// place. Either state may be nil.
func (k *logCluster) noteUnclean(tp model.TopicPartition, was, is *model.LeaderIsrAndControllerEpoch) {
	if isUnclean(was, is) && was.PartitionEpoch != notLogged {
		k.triage.NoteUncleanElection(k.line, tp)
	}
}

// isNewer reports whether l is more recent than the last known partition state, which may be nil.
// The check is needed because each state is logged many times, and some brokers log it late.
func isNewer(l, known *model.LeaderIsrAndControllerEpoch) bool {
	switch {
	case known == nil || l.LeaderEpoch != known.LeaderEpoch:
		return known == nil || l.LeaderEpoch > known.LeaderEpoch
	case l.PartitionEpoch >= 0 && known.PartitionEpoch >= 0:
		return l.PartitionEpoch > known.PartitionEpoch
	}
	return !slices.Equal(l.ISR, known.ISR)
}

func (k *logCluster) leadershipLogged(text string, m []string) {
	tp, f := logtext.Partition(m[1]), fieldsIn(text)
	l := f.leadership()
	switch {
	case l == nil:
		return
	case l.Leader < model.NoLeader: // that tells brokers of a deletion
		k.deleted[tp.Topic] = true
		return
	case k.deleted[tp.Topic] && l.LeaderEpoch == 0 && !k.IsQueued(tp.Topic): // it was created again
		delete(k.deleted, tp.Topic)
		k.DropTopic(tp.Topic)
	case k.isGone(tp.Topic):
		return
	}
	known := k.Leadership(tp)
	if known != nil && k.wasRecreated(tp, l, known) {
		known = nil
	}
	if isNewer(l, known) {
		if known != nil && l.LeaderEpoch == known.LeaderEpoch && strings.HasPrefix(k.entry.Who, "controller") && !strings.HasPrefix(text, "ISR for") {
			k.entry.Who = "seen by " + k.entry.Who // the leader may have written it long before
		}
		k.playStep(&model.Log{Logger: "kafka", Level: model.Info, Text: tp.String() + ": " + describeLeadershipChange(known, l)})
		k.noteUnclean(tp, known, l)
		k.ensurePartition(tp, l.ISR...)
		k.PutLeadership(tp, l)
		switch { // the transition may be in a log that is missing, or not logged at this level
		case k.IsQueued(tp.Topic):
		case l.Leader >= 0:
			k.PutPartitionState(tp, model.OnlinePartition)
		case k.PartitionState(tp) != model.OfflinePartition: // it may as well be deleted
			k.PutPartitionState(tp, model.NoPartitionState)
		}
	}
	if (known == nil || !isNewer(known, l)) && !k.IsQueued(tp.Topic) {
		k.assign(tp, f.replicas())
	}
}

func (k *logCluster) brokersListed(text string, m []string) {
	k.remark(text)
	for _, id := range k.LiveOrShuttingDown() {
		k.RemoveBroker(id)
	}
	for _, id := range logtext.Numbers(m[1]) {
		k.PutBroker(model.Broker{ID: id})
	}
	k.brokersKnown = true
	live := k.LiveOrShuttingDown()
	k.triage.NoteLiveBrokers(k.line, live)
	k.forgetUnreached(func(l link) bool { return !slices.Contains(live, l.broker) })
}

func (k *logCluster) elected(text string, m []string) {
	k.remark(text)
	k.controller = model.ControllerStatus{Status: model.ControllerActive, ID: logtext.Number(strings.Fields(text)[0]), Epoch: logtext.Number(m[1])}
	k.triage.NoteElection(k.line, k.controller.Epoch)
	k.forgetUnreached(func(l link) bool { return l.controller != k.controller.ID })
}

func (k *logCluster) shutdownBegun(text string, m []string) {
	k.remark(text)
	k.triage.NoteControlledShutdown(logtext.Number(m[0]))
}

// resigned handles the "Resigned" log line. Brokers that weren't the controller also log it when
// they stop or lose their session.
func (k *logCluster) resigned(text string, _ []string) {
	k.triage.NoteResignation(k.line)
	switch id := logtext.Number(strings.TrimPrefix(k.entry.Who, "controller ")); {
	case k.controller.Status != model.ControllerActive:
		k.remark(text)
	case k.controller.ID == id:
		k.remark(text)
		k.controller = model.ControllerStatus{Status: model.ControllerAbsent, ID: model.NoLeader, Epoch: k.controller.Epoch}
	}
}
