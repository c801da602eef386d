package narration

import (
	"slices"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/history"
	"kstate/ui/internal/graph"
	"kstate/ui/internal/words"
)

// LogLines says how an episode's summary reports the lines that the controller has logged.
type LogLines uint8

const (
	QuoteLogLines LogLines = iota
	CountLogLines
)

// OutcomesOf summarizes what an episode changed, in phrases such as "2 leaders moved" and "1 partition offline". An
// episode is one entry in the dashboard's log, typically a controller event with its effects.
//
// The phrases cover partitions first, then topics, then replicas. They omit the intermediate steps, which are in the
// episode's records.
func OutcomesOf(e *history.Episode, logLines LogLines) []span {
	// The title of a change of leaders already sums it up.
	if isLeaderChange(e) {
		return nil
	}

	o := &outcomes{episode: e, logLines: logLines}
	o.addLeaders()
	o.addTopicDeletions()
	o.addFailures()
	o.addReplicas()
	o.addISRJoins()
	return o.phrases
}

// outcomes accumulates the phrases that OutcomesOf returns for one episode.
type outcomes struct {
	episode  *history.Episode
	logLines LogLines
	phrases  []span
}

// add appends a phrase that describes effect, unless the effect's count is zero.
func (o *outcomes) add(effect history.Effect, textStyle style, message string) {
	if effect.Count <= 0 {
		return
	}

	// If the episode's cause is inferred, its title has the mark for that, and the phrases don't repeat it.
	needsMark := effect.Inferred && !o.episode.Assumed
	o.phrases = append(o.phrases, span{textStyle, words.MarkInferred(message, needsMark)})
}

// sumEffects adds up the matching effects of e. Each history.Effect counts a group of similar steps, and keeps the
// first of them. It matches if that step has type S and satisfies the predicate.
//
// The second result is the step of the first matching effect, or nil if there is none.
func sumEffects[S model.Step](e *history.Episode, matches func(S) bool) (sum history.Effect, first S) {
	for _, effect := range e.Effects {
		step, ok := effect.Step.(S)
		if !ok || !matches(step) {
			continue
		}

		if sum.Count == 0 {
			first = step
		}
		sum.Count += effect.Count
		sum.Brokers = append(sum.Brokers, effect.Brokers...)
		sum.Inferred = sum.Inferred || effect.Inferred
	}

	slices.Sort(sum.Brokers)
	sum.Brokers = slices.Compact(sum.Brokers)
	return sum, first
}

// partitionsOnlineFrom adds up e's transitions from the given state to OnlinePartition.
func partitionsOnlineFrom(e *history.Episode, from model.PartitionState) history.Effect {
	sum, _ := sumEffects(e, func(s *model.MovePartition) bool {
		return s.From == from && s.To == model.OnlinePartition
	})
	return sum
}

// replicasMovedTo adds up e's replica transitions from any state to the given one.
func replicasMovedTo(e *history.Episode, to model.ReplicaState) history.Effect {
	sum, _ := sumEffects(e, func(s *model.MoveReplica) bool { return s.To == to })
	return sum
}

// replicasMovedBetween adds up e's replica transitions from one given state to another.
func replicasMovedBetween(e *history.Episode, from, to model.ReplicaState) history.Effect {
	sum, _ := sumEffects(e, func(s *model.MoveReplica) bool { return s.From == from && s.To == to })
	return sum
}

// uncleanElections adds up the decisions in e that chose a leader from outside the ISR.
func uncleanElections(e *history.Episode) history.Effect {
	sum, _ := sumEffects(e, func(s *model.Elect) bool { return s.Verdict.Unclean })
	return sum
}

// addLeaders describes the partitions that have gained, changed or lost a leader.
func (o *outcomes) addLeaders() {
	e := o.episode
	created := partitionsOnlineFrom(e, model.NewPartition)
	o.add(created, plain, text.Plural(created.Count, "new partition")+" online")

	o.addElectedLeaders()

	// Many partitions go offline only briefly, so count those that were still offline at the end.
	offline, _ := sumEffects(e, func(s *model.MovePartition) bool { return s.To == model.OfflinePartition })
	offline.Count = e.Offline
	if offline.Count > 0 {
		o.add(offline, bad, text.Plural(offline.Count, "partition")+" offline")
	} else {
		o.addFailedElections()
	}
}

// addElectedLeaders describes the successful elections for existing partitions. It counts transitions rather than
// decisions, because a decision takes effect only once it is written to ZooKeeper.
func (o *outcomes) addElectedLeaders() {
	e := o.episode
	moved := partitionsOnlineFrom(e, model.OnlinePartition)
	backOnline := partitionsOnlineFrom(e, model.OfflinePartition)
	newLeaders := moved.Count + backOnline.Count

	if newLeaders > 0 {
		unclean := uncleanElections(e)
		o.add(unclean, bad, text.Plural(unclean.Count, "UNCLEAN election"))
	}

	elected, first := sumEffects(e, func(s *model.Elect) bool { return s.Verdict.Leader != model.NoLeader })
	if elected.Count == 1 && newLeaders == 1 {
		o.add(elected, plain, "broker "+text.Itoa(first.Verdict.Leader)+" now leads "+first.TopicPartition.String())
		return
	}

	// In a failover, a partition goes offline and back online within the episode. Report that as a moved leader.
	moved.Count += e.Failovers
	moved.Inferred = moved.Inferred || backOnline.Inferred
	backOnline.Count -= e.Failovers

	// The operator can also run strategies that may elect the same leader again.
	verb := " moved"
	if event, ok := e.Event.(*model.OperatorElection); ok && event.Strategy != model.PreferredStrategy {
		verb = " elected"
	}

	o.add(moved, plain, text.Plural(moved.Count, "leader")+verb)
	o.add(backOnline, plain, text.Plural(backOnline.Count, "partition")+" back online")
}

// addFailedElections describes the elections that found no eligible leader. Unless it was offline, a partition then
// keeps its leader.
func (o *outcomes) addFailedElections() {
	failed, first := sumEffects(o.episode, func(s *model.Elect) bool { return s.Verdict.Leader == model.NoLeader })
	if failed.Count == 0 {
		return
	}

	var outcome string
	switch first.Verdict.Strategy {
	case model.OfflineStrategy, model.OfflineUncleanStrategy:
		outcome = text.Plural(failed.Count, "election") + " found no leader"
	case model.PreferredStrategy:
		outcome = text.Plural(failed.Count, "leader") + " unchanged: the preferred replica is down or out of sync"
	default:
		outcome = text.Plural(failed.Count, "leader") + " unchanged: no other replica can take over"
	}
	o.add(failed, warn, outcome)
}

// addTopicDeletions describes the topic deletions that have finished or become blocked.
func (o *outcomes) addTopicDeletions() {
	// The title of a request to delete a single topic names it, so the phrases needn't.
	_, isDeletionRequest := o.episode.Event.(*model.TopicDeletion)
	queued, firstQueued := sumEffects(o.episode, queuesDeletion)
	titleNamesTopic := isDeletionRequest && queued.Count == 1

	for _, effect := range o.episode.Effects {
		mark, ok := effect.Step.(*model.Mark)
		if !ok {
			continue
		}

		topics := mark.Topic
		if effect.Count > 1 {
			topics = text.Plural(effect.Count, "topic")
		}
		isInTitle := titleNamesTopic && effect.Count == 1 && mark.Topic == firstQueued.Topic
		finished := mark.Set == model.ToBeDeleted && !mark.On
		blocked := mark.Set == model.IneligibleForDeletion && mark.On

		switch {
		case finished && isInTitle:
			o.add(effect, plain, "topic gone")
		case finished:
			o.add(effect, plain, topics+" gone")
		case blocked && isInTitle:
			o.add(effect, warn, "blocked")
		case blocked:
			o.add(effect, warn, "deletion of "+topics+" blocked")
		}
	}
}

// addFailures describes failed transitions and the controller's log lines.
func (o *outcomes) addFailures() {
	for _, effect := range o.episode.Effects {
		// Skip the transitions that failed for lack of an eligible leader, which addLeaders covers.
		transition, _ := graph.TransitionOf(effect.Step)
		if transition.Refused && transition.NoLeader == "" {
			o.add(effect, warn, failedTransitionsText(transition, effect.Count))
		}

		log, isLog := effect.Step.(*model.Log)
		switch {
		case isLog && o.logLines == QuoteLogLines:
			o.add(effect, warn, logLinesText(log, effect.Count))
		case isLog && log.Level >= model.Error:
			o.add(effect, warn, text.Plural(effect.Count, "error")+" in the Log")
		case isLog && !isControllerChange(o.episode.Event): // a takeover always warns of itself
			o.add(effect, warn, text.Plural(effect.Count, "warning")+" in the Log")
		}
	}
}

// failedTransitionsText describes count failed transitions, given the first. Kafka refuses an illegal transition
// without trying it. A legal one has failed for some other reason, such as a rejected write, which the text names.
func failedTransitionsText(first graph.Transition, count int) string {
	members := text.Plural(count, first.To.Noun())
	if first.Illegal {
		return members + " can't transition " + graph.EdgeText(first.Edge)
	}

	outcome := "could not move " + members + " to " + first.To.Short()
	isReelection := first.From == first.To && first.To.Partition == model.OnlinePartition
	if isReelection {
		outcome = text.Plural(count, "election") + " failed"
	}

	if first.Reason == "" {
		return outcome
	}
	return outcome + " (" + rootCause(first.Reason) + ")"
}

// logLinesText describes count log lines of the same level, given the first.
func logLinesText(first *model.Log, count int) string {
	if count > 1 {
		return text.Plural(count, first.Level.String()+" line") + ", first: " + first.Text
	}
	return first.Level.String() + " " + first.Text
}

// addReplicas describes the replicas that were added, deleted, taken offline or brought back online.
func (o *outcomes) addReplicas() {
	e := o.episode

	// It goes without saying that new partitions come with new replicas.
	if partitionsOnlineFrom(e, model.NewPartition).Count == 0 {
		o.addReplicaPhrase(replicasMovedTo(e, model.NewReplica), " added")
	}

	// Replicas go offline on their way to being deleted, so report only the deletion in that case.
	if started := replicasMovedTo(e, model.ReplicaDeletionStarted); started.Count > 0 {
		o.addReplicaDeletions(started)
	} else {
		o.addReplicaPhrase(replicasMovedBetween(e, model.OnlineReplica, model.OfflineReplica), " went offline")
	}

	o.addReplicaPhrase(replicasMovedBetween(e, model.OfflineReplica, model.OnlineReplica), " back online")
}

// addReplicaDeletions describes the progress of the replica deletions that the episode has started.
func (o *outcomes) addReplicaDeletions(started history.Effect) {
	// A reassignment counts its old replicas as deleted without waiting for the brokers' responses. Only a topic
	// deletion waits for them, and it can be recognized by its changes to the controller's sets of topics.
	deleted := replicasMovedTo(o.episode, model.ReplicaDeletionSuccessful)
	marks, _ := sumEffects(o.episode, func(*model.Mark) bool { return true })
	brokersResponded := deleted.Count > 0 && marks.Count > 0

	switch {
	case !brokersResponded:
		o.addReplicaPhrase(started, " to be deleted")
	case deleted.Count >= started.Count:
		o.add(deleted, plain, text.Plural(deleted.Count, "replica")+" deleted")
	default:
		o.add(deleted, plain, text.Itoa(deleted.Count)+" of "+text.Plural(started.Count, "replica")+" deleted")
	}
}

// addReplicaPhrase adds a phrase such as "3 replicas on broker 2 went offline", which ends in suffix.
func (o *outcomes) addReplicaPhrase(transitions history.Effect, suffix string) {
	replicas := text.Plural(transitions.Count, "replica")
	if _, titleNamesBrokers := o.episode.Event.(*model.BrokerChange); !titleNamesBrokers {
		replicas += " on " + words.BrokersText(transitions.Brokers)
	}
	o.add(transitions, plain, replicas+suffix)
}

// addISRJoins describes the brokers that have joined ISRs during an event that is about something else. This happens
// when kstate observes another controller, and sees both changes at once.
func (o *outcomes) addISRJoins() {
	switch o.episode.Event.(type) {
	case nil, *model.AlterPartitionReceived, *model.IsrChangeNotification:
		return // the title covers the ISR changes
	}

	// An unclean leader enters the ISR without having caught up, so it would be wrong to say that it has rejoined.
	if uncleanElections(o.episode).Count > 0 {
		return
	}

	joins := slices.DeleteFunc(slices.Clone(o.episode.ISRChanges), func(c model.ISRChange) bool { return c.Left })
	o.add(history.Effect{Count: len(joins)}, plain, isrChangesText(joins))
}
