package narration

import (
	"slices"

	"kstate/model"
	"kstate/ui/internal/graph"
	"kstate/ui/internal/words"
)

// OutcomesOf summarizes what an episode changed, covering partitions first, then topics, then
// replicas. It omits the intermediate steps, which are in the episode's records.
func OutcomesOf(e *model.Episode) []span {
	if e.Leaders() != 0 { // its remark sums it up
		return nil
	}
	o := &outcomes{Episode: e}
	o.addLeaders()
	o.addTopics()
	o.addFailures()
	o.addReplicas()
	o.addJoins()
	return o.list
}

// outcomes accumulates the phrases that OutcomesOf returns for one episode.
type outcomes struct {
	*model.Episode
	list []span
}

// add leaves out what has happened to nobody.
func (o *outcomes) add(x model.Effect, st style, what string) {
	if x.Count > 0 {
		o.list = append(o.list, span{st, words.Marked(what, x.Inferred && !o.Assumed)})
	}
}

// sumEffects adds up the effects of an episode whose first step is a wanted S. first is nil if there is none.
func sumEffects[S model.Step](e *model.Episode, wanted func(S) bool) (sum model.Effect, first S) {
	for _, x := range e.Effects {
		s, ok := x.Step.(S)
		if !ok || !wanted(s) {
			continue
		}
		if sum.Count == 0 {
			first = s
		}
		sum.Count += x.Count
		sum.Brokers = append(sum.Brokers, x.Brokers...)
		sum.Inferred = sum.Inferred || x.Inferred
	}
	slices.Sort(sum.Brokers)
	sum.Brokers = slices.Compact(sum.Brokers)
	return sum, first
}

func (o *outcomes) onlineFrom(from model.PartitionState) model.Effect {
	x, _ := sumEffects(o.Episode, func(s *model.MovePartition) bool { return s.From == from && s.To == model.OnlinePartition })
	return x
}

// addLeaders counts transitions, because a choice counts only once it is written.
func (o *outcomes) addLeaders() {
	created := o.onlineFrom(model.NewPartition)
	o.add(created, plain, model.Plural(created.Count, "new partition")+" online")

	moved := o.onlineFrom(model.OnlinePartition)
	back := o.onlineFrom(model.OfflinePartition)
	elected, first := sumEffects(o.Episode, func(s *model.Elect) bool { return s.Verdict.Leader != model.NoLeader })
	unclean, _ := sumEffects(o.Episode, func(s *model.Elect) bool { return s.Verdict.Unclean })
	if moved.Count+back.Count > 0 {
		o.add(unclean, bad, model.Plural(unclean.Count, "UNCLEAN election"))
	}
	if elected.Count == 1 && moved.Count+back.Count == 1 {
		o.add(elected, plain, "broker "+itoa(first.Verdict.Leader)+" now leads "+first.TopicPartition.String())
	} else {
		moved.Count += o.Failovers
		moved.Inferred = moved.Inferred || back.Inferred
		back.Count -= o.Failovers
		o.add(moved, plain, model.Plural(moved.Count, "leader")+o.movedVerb())
		o.add(back, plain, model.Plural(back.Count, "partition")+" back online")
	}

	offline, _ := sumEffects(o.Episode, func(s *model.MovePartition) bool { return s.To == model.OfflinePartition })
	offline.Count = o.Offline
	o.add(offline, bad, model.Plural(offline.Count, "partition")+" offline")
	if offline.Count == 0 {
		o.addFailedElections()
	}
}

// addFailedElections says that a partition keeps its leader, unless the election was for an offline one.
func (o *outcomes) addFailedElections() {
	failed, first := sumEffects(o.Episode, func(s *model.Elect) bool { return s.Verdict.Leader == model.NoLeader })
	if failed.Count == 0 {
		return
	}
	switch first.Verdict.Strategy {
	case model.OfflineStrategy, model.OfflineUncleanStrategy:
		o.add(failed, warn, model.Plural(failed.Count, "election")+" found no leader")
	case model.PreferredStrategy:
		o.add(failed, warn, model.Plural(failed.Count, "leader")+" unchanged: the preferred replica is down or out of sync")
	default:
		o.add(failed, warn, model.Plural(failed.Count, "leader")+" unchanged: no other replica can take over")
	}
}

// movedVerb allows for the strategies that elect the same leader again, if the operator runs them.
func (o *outcomes) movedVerb() string {
	if ev, ok := o.Event.(*model.OperatorElection); ok && ev.Strategy != model.PreferredStrategy {
		return " elected"
	}
	return " moved"
}

func (o *outcomes) addTopics() {
	_, isRequest := o.Event.(*model.TopicDeletion)
	queued, first := sumEffects(o.Episode, func(s *model.Mark) bool { return s.Set == model.ToBeDeleted && s.On })
	for _, x := range o.Effects {
		mark, ok := x.Step.(*model.Mark)
		if !ok {
			continue
		}
		who := mark.Topic
		if x.Count > 1 {
			who = model.Plural(x.Count, "topic")
		}
		isInTitle := queued.Count == 1 && x.Count == 1 && first.Topic == mark.Topic && isRequest
		switch blocks := mark.Set == model.IneligibleForDeletion && mark.On; {
		case mark.Set == model.ToBeDeleted && !mark.On && isInTitle:
			o.add(x, plain, "topic gone")
		case mark.Set == model.ToBeDeleted && !mark.On:
			o.add(x, plain, who+" gone")
		case blocks && isInTitle:
			o.add(x, warn, "blocked")
		case blocks:
			o.add(x, warn, "deletion of "+who+" blocked")
		}
	}
}

// addFailures leaves out the transitions that fail with an election, which addLeaders has counted.
func (o *outcomes) addFailures() {
	for _, x := range o.Effects {
		if t, _ := graph.TransitionOf(x.Step); t.Refused && t.NoLeader == "" {
			o.add(x, warn, refusalText(t, x.Count))
		}
		switch s, logged := x.Step.(*model.Log); {
		case logged && x.Count > 1:
			o.add(x, warn, model.Plural(x.Count, s.Level.String()+" line")+", first: "+s.Text)
		case logged:
			o.add(x, warn, s.Level.String()+" "+s.Text)
		}
	}
}

// refusalText describes n refused transitions, of which t is the first. Kafka refuses an illegal transition without
// trying it. A legal one has failed for some other reason, such as a rejected write, which the text names.
func refusalText(t graph.Transition, n int) string {
	members := model.Plural(n, t.To.Noun())
	if t.Illegal {
		return members + " can't transition " + graph.EdgeText(t.Edge)
	}

	text := "could not move " + members + " to " + t.To.Short()
	if t.From == t.To && t.To.Partition == model.OnlinePartition {
		text = model.Plural(n, "election") + " failed"
	}
	if t.Reason == "" {
		return text
	}
	return text + " (" + rootCause(t.Reason) + ")"
}

func (o *outcomes) addReplicas() {
	add := func(what string, wanted func(*model.MoveReplica) bool) {
		x, _ := sumEffects(o.Episode, wanted)
		who := model.Plural(x.Count, "replica")
		if _, named := o.Event.(*model.BrokerChange); !named {
			who += " on " + words.BrokersText(x.Brokers)
		}
		o.add(x, plain, who+what)
	}
	deleted := func(s *model.MoveReplica) bool { return s.To == model.ReplicaDeletionStarted }
	if o.onlineFrom(model.NewPartition).Count == 0 {
		add(" added", func(s *model.MoveReplica) bool { return s.To == model.NewReplica })
	}
	asked, _ := sumEffects(o.Episode, deleted) // they go offline on their way
	done, _ := sumEffects(o.Episode, func(s *model.MoveReplica) bool { return s.To == model.ReplicaDeletionSuccessful })
	marks, _ := sumEffects(o.Episode, func(*model.Mark) bool { return true })
	isAnswered := asked.Count > 0 && done.Count > 0 && marks.Count > 0 // a reassignment awaits no answer
	switch {
	case isAnswered && done.Count >= asked.Count:
		o.add(done, plain, model.Plural(done.Count, "replica")+" deleted")
	case isAnswered:
		o.add(done, plain, itoa(done.Count)+" of "+model.Plural(asked.Count, "replica")+" deleted")
	case asked.Count > 0:
		add(" to be deleted", deleted)
	default:
		add(" went offline", func(s *model.MoveReplica) bool { return s.From == model.OnlineReplica && s.To == model.OfflineReplica })
	}
	add(" back online", func(s *model.MoveReplica) bool { return s.From == model.OfflineReplica && s.To == model.OnlineReplica })
}

// addJoins is for an observer, who may see ISRs grow together with the cause of another event.
func (o *outcomes) addJoins() {
	switch o.Event.(type) {
	case nil, *model.AlterPartitionReceived, *model.IsrChangeNotification: // the title has them
		return
	}
	if unclean, _ := sumEffects(o.Episode, func(s *model.Elect) bool { return s.Verdict.Unclean }); unclean.Count > 0 {
		return // its leader enters the ISR without having caught up
	}
	joins := slices.DeleteFunc(slices.Clone(o.ISRChanges), func(c model.ISRChange) bool { return c.Left })
	o.add(model.Effect{Count: len(joins)}, plain, isrChangesText(joins))
}
