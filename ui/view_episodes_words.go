package ui

import (
	"cmp"
	"slices"
	"strings"

	"kstate/model"
	"kstate/ui/internal/graph"
)

// episodeTitle says what has caused an episode.
func episodeTitle(e *model.Episode) string {
	text := "changes"
	switch {
	case e.Event != nil:
		text = eventTitle(e)
	case e.Input != nil:
		text = inputText(e)
	case e.Resigned:
		return controllerChange(e)
	}
	if e.Resigned && !isControllerChange(e.Event) {
		text += ", then the controller resigned"
	}
	return marked(text, e.Assumed)
}

// inputText is the remark of an episode, or its changes of znodes.
func inputText(e *model.Episode) string {
	text := e.Input.String()
	if w, ok := e.Input.(*model.Written); ok {
		text = strings.ReplaceAll(w.What, " -> ", " → ")
		if w.Who != "" && !strings.Contains(w.What, w.Who+" ") {
			text += " (by " + w.Who + ")"
		}
	}
	if e.Seen > 1 {
		text += ", and " + model.Plural(e.Seen-1, "more change")
	}
	return text
}

func isControllerChange(ev model.Event) bool {
	switch ev.(type) {
	case *model.Startup, *model.Reelect, *model.RegisterBrokerAndReelect, *model.ControllerChange, *model.OperatorTakeover, *model.Expire:
		return true
	}
	return false
}

// wasElected relies on the fact that only a winner connects to the brokers.
func wasElected(e *model.Episode) bool {
	return slices.ContainsFunc(e.Effects, func(x model.Effect) bool { _, link := x.Step.(*model.Link); return link })
}

// controllerChange says how an election has ended.
func controllerChange(e *model.Episode) string {
	elected := wasElected(e)
	switch {
	case elected && e.Resigned:
		return "controller elected, but it resigned"
	case elected:
		return "controller elected"
	case e.Resigned:
		return "controller resigned"
	}
	return "controller election"
}

func eventTitle(e *model.Episode) string {
	switch ev := e.Event.(type) {
	case *model.Startup, *model.Reelect, *model.RegisterBrokerAndReelect, *model.ControllerChange:
		return controllerChange(e)
	case *model.OperatorTakeover:
		if ev.From >= 0 && wasElected(e) && !e.Resigned {
			return "kstate took over from broker " + itoa(ev.From)
		}
		return controllerChange(e)
	case *model.ProtocolSettled:
		return "kstate connects to the brokers, with protocol " + ev.IBP.String()
	case *model.SettingsChange:
		return "kstate uses the configuration of broker " + itoa(ev.Broker)
	case *model.Expire:
		return "the controller's session expired"
	case *model.BrokerChange:
		return brokerChange(e)
	case *model.TopicChange:
		return topicChange(e)
	case *model.PartitionModifications:
		return "the partitions of " + ev.Topic + " changed"
	case *model.TopicDeletion:
		return deletionRequest(e)
	case *model.TopicDeletionStopReplicaResponseReceived:
		return deletionAnswer(ev)
	case *model.UpdateMetadataResponseReceived:
		return "broker " + itoa(ev.Broker) + " answered UpdateMetadata"
	case *model.LeaderAndIsrResponseReceived:
		return "broker " + itoa(ev.Broker) + " answered LeaderAndIsr"
	case *model.ControlledShutdownEvent:
		return "broker " + itoa(ev.Request.BrokerID) + " wants to shut down"
	case *model.IsrChangeNotification:
		return isrChanges(e)
	case *model.AlterPartitionReceived:
		if e.Folded > 0 {
			return isrChanges(e)
		}
		return "broker " + itoa(ev.Request.BrokerID) + " asked to change " + model.Plural(len(ev.Request.Partitions), "ISR")
	case *model.ApiPartitionReassignment, *model.ZkPartitionReassignment:
		return "reassignment requested"
	case *model.ReplicaLeaderElection:
		return "leader election requested"
	case *model.OperatorElection:
		return ev.Strategy.String() + " election"
	case *model.AutoPreferredReplicaLeaderElection:
		return "the balancer checked the leaders"
	case *model.LogDirEventNotification:
		return "a broker reported a failed log directory"
	}
	return e.Event.String()
}

func brokerChange(e *model.Episode) string {
	var parts []string
	for _, x := range e.Effects {
		if link, ok := x.Step.(*model.Link); ok {
			parts = append(parts, brokersText(x.Brokers)+map[bool]string{true: " came up", false: " went down"}[link.Up])
		}
	}
	return cmp.Or(strings.Join(parts, ", "), "the list of brokers changed")
}

func isrChanges(e *model.Episode) string {
	if e.Folded == 0 {
		return "ISR change"
	}
	return "ISR changes (" + model.Plural(e.Folded+1, "event") + ")"
}

func topicChange(e *model.Episode) string {
	for _, x := range e.Effects {
		if move, ok := x.Step.(*model.MovePartition); ok && move.To == model.NewPartition {
			if x.SeveralTopics {
				return "new topics"
			}
			return "new topic " + move.Topic
		}
	}
	return "the list of topics changed"
}

// deletionRequest names the topics that the event has queued. It also comes when a request is removed.
func deletionRequest(e *model.Episode) string {
	for _, x := range e.Effects {
		if mark, ok := x.Step.(*model.Mark); ok && mark.On && mark.Set == model.ToBeDeleted {
			if x.Count > 1 {
				return "deletion of " + model.Plural(x.Count, "topic") + " requested"
			}
			return "deletion of " + mark.Topic + " requested"
		}
	}
	return "the list of deletions changed"
}

// deletionAnswer counts as the controller does: an error of the whole request fails every replica.
func deletionAnswer(ev *model.TopicDeletionStopReplicaResponseReceived) string {
	failed := 0
	for _, p := range ev.Partitions {
		if ev.Error != model.ErrNone || p.Error != model.ErrNone {
			failed++
		}
	}
	if failed > 0 {
		return "broker " + itoa(ev.Broker) + " failed to delete " + model.Plural(failed, "replica")
	}
	return "broker " + itoa(ev.Broker) + " deleted " + model.Plural(len(ev.Partitions), "replica")
}

// effectLines has a line for each effect: what happened, then why it did to the first subject. Writes
// and requests share a line, and the changes from which an event was inferred come last.
func effectLines(e *model.Episode) (out []line) {
	var io []string
	for i := range e.Effects {
		x := &e.Effects[i]
		switch x.Step.(type) {
		case *model.Link:
		case *model.Call:
			io = slices.Insert(io, 0, model.Plural(x.Count, "write")+" to ZooKeeper")
		case *model.Send:
			io = append(io, marked(model.Plural(x.Count, "request")+" to "+brokersText(x.Brokers), x.Inferred))
		default:
			st := plain
			if e.Trouble && model.IsBadStep(x.Step) {
				st = warn
			}
			what, why := effectText(e, x)
			out = append(out, line{{st, marked(what, x.Inferred)}, {faint, "  " + why}})
		}
	}
	if io != nil {
		out = append(out, line{{faint, strings.Join(io, ", ")}})
	}
	if _, brokers := e.Event.(*model.BrokerChange); e.Event != nil && e.Input != nil && !(brokers && e.Seen == 1) { // that title says the same
		out = append(out, line{{faint, "seen: " + inputText(e)}})
	}
	return out
}

// effectText says in few words what has happened, and why it did to the first subject.
func effectText(e *model.Episode, x *model.Effect) (what, why string) {
	who := func(first string) string {
		if t, moves := graph.TransitionOf(x.Step); moves && x.Topics > 1 {
			return byTopic(x, t.To.Noun()) + " "
		} else if x.Topics > 1 {
			return byTopic(x, "partition") + " "
		}
		if x.Count > 1 {
			return first + " and " + itoa(x.Count-1) + " more "
		}
		return first + " "
	}
	switch s := x.Step.(type) {
	case *model.Elect:
		if s.Verdict.Leader == model.NoLeader {
			return who(s.TopicPartition.String()) + "found no leader", s.Verdict.Why
		}
		return electedText(e, s, x)
	case *model.Mark:
		if s.On {
			return who(s.Topic) + markWords[s.Set].on, s.Reason
		}
		return who(s.Topic) + markWords[s.Set].off, s.Reason
	case *model.Log:
		if x.Count > 1 {
			return model.Plural(x.Count, s.Level.String()+" line") + ", first: " + s.Text, ""
		}
		return s.Level.String() + " " + s.Text, ""
	}
	switch t, moves := graph.TransitionOf(x.Step); {
	case !moves:
		return x.Step.String(), ""
	case t.Refused:
		return who(graph.MemberName(t.Subject)) + "can't go " + graph.EdgeText(t.Edge), t.Reason
	case t.From == t.To && t.To.Replica == model.OnlineReplica:
		return model.Plural(x.Count, "replica") + " confirmed online", t.Reason
	default:
		return who(graph.MemberName(t.Subject)) + graph.EdgeText(t.Edge), t.Reason
	}
}

func byTopic(x *model.Effect, noun string) string {
	return model.Plural(x.Count, noun) + " of " + model.Plural(x.Topics, "topic")
}

// electedText words some elections. A choice counts only once it is written, and the partition is online.
func electedText(e *model.Episode, s *model.Elect, all *model.Effect) (what, why string) {
	name, n := s.TopicPartition.String(), all.Count
	verb := " was chosen to lead "
	if slices.ContainsFunc(e.Effects, func(x model.Effect) bool {
		move, ok := x.Step.(*model.MovePartition)
		return ok && move.From != model.NewPartition && move.To == model.OnlinePartition && x.Count >= n
	}) {
		verb = " now leads "
	}
	what = "broker " + itoa(s.Verdict.Leader) + verb + name
	if all.Topics > 1 {
		what = "leaders chosen for " + byTopic(all, "partition")
	} else if n > 1 {
		what, why = "leaders chosen for "+model.Plural(n, "partition"), what
	}
	if s.Verdict.Unclean {
		what = "UNCLEAN: " + what
	}
	return what, why
}

// markWords say that a topic enters or leaves one of the controller's sets.
var markWords = map[model.DeletionSet]struct{ on, off string }{
	model.ToBeDeleted:           {"queued for deletion", "removed from the deletion queue"},
	model.DeletionStarted:       {"being deleted", "no longer being deleted"},
	model.IneligibleForDeletion: {"blocked from deletion", "no longer blocked"},
}
