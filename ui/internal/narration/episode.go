package narration

import (
	"cmp"
	"net"
	"slices"
	"strings"

	"kstate/model"
	"kstate/ui/internal/words"
)

// EpisodeTitle returns an episode's title for the log, which describes its cause.
func EpisodeTitle(e *model.Episode) string {
	text := "changes"
	switch {
	case e.Event != nil:
		text = EventTitle(e)
	case e.ISRChanges != nil && e.Seen > 1 && e.Leaders() == 0:
		text = isrChanges(e)
	case e.Input != nil:
		text = inputText(e)
	case e.Resigned:
		return controllerChange(e)
	case len(e.Effects) == 1:
		if mark, ok := e.Effects[0].Step.(*model.Mark); ok && mark.Set == model.DeletionStarted { // an observer's doubt
			text = "deletion of " + mark.Topic + " is overdue"
		}
	}
	if e.Dropped {
		text += " (dropped)"
	}
	if e.Resigned && !isControllerChange(e.Event) {
		text += ", then the controller resigned"
	}
	text = words.Marked(text, e.Assumed)
	_, namesBrokers := e.Event.(*model.BrokerChange)
	_, fromLog := e.Input.(*model.Written) // its text names them
	if len(e.Gone) > 0 && !namesBrokers && (e.Event != nil || !fromLog) {
		return words.BrokersText(slices.Sorted(slices.Values(e.Gone))) + " went down; " + text
	}
	return text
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
	if remark, ok := e.Input.(*model.Remarked); ok && remark.Routine && e.Folded > 0 {
		return "a producer sent records " + itoa(e.Folded+1) + " times"
	}
	if e.Seen > 1 && e.Leaders() == 0 {
		text += ", and " + model.Plural(e.Seen-1, "more change")
	}
	return text
}

func isControllerChange(ev model.Event) bool {
	switch ev.(type) {
	case *model.Startup, *model.Reelect, *model.RegisterBrokerAndReelect, *model.ControllerChange, *model.OperatorTakeover, *model.NewTerm, *model.Expire:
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
		return "controller elected, then resigned"
	case elected:
		return "controller elected"
	case e.Resigned:
		return "controller resigned"
	}
	return "controller election"
}

func EventTitle(e *model.Episode) string {
	switch ev := e.Event.(type) {
	case *model.Startup, *model.Reelect, *model.RegisterBrokerAndReelect, *model.ControllerChange:
		return controllerChange(e)
	case *model.OperatorTakeover:
		if ev.From >= 0 && wasElected(e) && !e.Resigned {
			return "kstate took over from broker " + itoa(ev.From)
		}
		return controllerChange(e)
	case *model.NewTerm:
		if ev.Abandons != "" {
			return "dropped the pending step to abandon " + ev.Abandons // a remark follows with the outcome
		}
		return "dropped the pending step and reloaded the cluster state"
	case *model.ProtocolSettled:
		return "kstate is connecting to the brokers using protocol " + ev.IBP.String()
	case *model.SettingsChange:
		return "kstate is using the configuration from broker " + itoa(ev.Broker)
	case *model.Expire:
		return "the controller's session expired"
	case *model.BrokerChange:
		return brokerChange(e)
	case *model.TopicChange:
		return topicChange(e)
	case *model.PartitionModifications:
		return "partitions in " + ev.Topic + " changed"
	case *model.TopicDeletion:
		return deletionRequest(e)
	case *model.TopicDeletionStopReplicaResponseReceived:
		return deletionAnswer(ev)
	case *model.UpdateMetadataResponseReceived:
		return "broker " + itoa(ev.Broker) + " responded to UpdateMetadata"
	case *model.LeaderAndIsrResponseReceived:
		return "broker " + itoa(ev.Broker) + " responded to LeaderAndIsr"
	case *model.ControlledShutdownEvent:
		return "broker " + itoa(ev.Request.BrokerID) + " asked to shut down"
	case *model.AlterPartitionReceived:
		if e.Folded > 0 || e.ISRChanges != nil || endsMoves(e) {
			return isrChanges(e)
		}
		return "broker " + itoa(ev.Request.BrokerID) + " asked to change " + model.Plural(len(ev.Request.Partitions), "ISR")
	case *model.OperatorElection:
		return ev.Strategy.String() + " election"
	case *model.ReplicaLeaderElection:
		if ev.Request != nil && ev.Request.Type == model.PreferredElection {
			return "preferred election"
		}
	case *model.AutoPreferredReplicaLeaderElection:
		return "automatic leader balance check"
	case *model.LogDirEventNotification:
		return "a broker reported a failed log directory"
	case *model.BrokerModifications:
		return "registration for broker " + itoa(ev.Broker) + " changed"
	case *model.PartitionReassignmentIsrChange:
		return "the ISR of " + ev.TopicPartition.String() + " changed during its reassignment"
	case *model.ListPartitionReassignmentsEvent:
		return "a client listed reassignments"
	case *model.UpdateFeaturesEvent:
		return "a client asked to change features"
	case *model.AllocateProducerIDsEvent:
		return "a broker requested producer ids"
	case *model.ShutdownEventThread:
		return "controller shutdown"
	case *model.OperatorTransition:
		return ev.String()
	}
	// Of an event with a request, an observer's journal has only the name and the controller's state.
	switch e.Event.State() {
	case model.StateIsrChange:
		return isrChanges(e)
	case model.StateAlterPartitionReassignment:
		return "reassignment requested"
	case model.StateManualLeaderBalance:
		return "leader election requested"
	case model.StateControlledShutdown:
		return "a broker asked to shut down"
	case model.StateUncleanLeaderElectionEnable, model.StateTopicUncleanLeaderElectionEnable:
		return "unclean election was enabled"
	}
	return e.Event.String()
}

func brokerChange(e *model.Episode) string {
	var parts []string
	for _, x := range e.Effects {
		if link, ok := x.Step.(*model.Link); ok {
			parts = append(parts, words.BrokersText(x.Brokers)+map[bool]string{true: " came up", false: " went down"}[link.Up])
		}
	}
	return cmp.Or(strings.Join(parts, ", "), "the broker list changed") + newAddresses(e)
}

// newAddresses continues the text about brokers that came up.
func newAddresses(e *model.Episode) (text string) {
	for _, b := range e.Relocated {
		address := net.JoinHostPort(b.Endpoints[0].Host, itoa(b.Endpoints[0].Port))
		text += "; broker " + itoa(b.ID) + " has a new address, " + model.Printable(address)
	}
	return text
}

// isrChanges also names a change of another znode that came at the same time, which has no event of its own.
func isrChanges(e *model.Episode) string {
	if endsMoves(e) {
		return cmp.Or(isrChangesText(withoutRemovals(e)), "new replicas caught up")
	}
	text := cmp.Or(isrChangesText(e.ISRChanges), "leaders reported their ISRs")
	if e.Input != nil && !seenInISRs(e.Input) {
		return inputText(e) + "; " + text
	}
	return text
}

// withoutRemovals leaves out that old replicas have left their ISRs. The outcome counts them all, while an
// observer sees only some of those writes by themselves.
func withoutRemovals(e *model.Episode) []model.ISRChange {
	removed, _ := sumEffects(e, func(s *model.MoveReplica) bool { return s.To == model.ReplicaDeletionStarted })
	return slices.DeleteFunc(slices.Clone(e.ISRChanges), func(c model.ISRChange) bool {
		return c.Left && slices.Contains(removed.Brokers, c.Broker)
	})
}

// endsMoves is for an ISR change, which moves replicas only if it completes a reassignment.
func endsMoves(e *model.Episode) bool {
	moved, _ := sumEffects(e, func(*model.MoveReplica) bool { return true })
	return moved.Count > 0
}

// seenInISRs tells that an input is a change of the znodes that a new ISR changes.
func seenInISRs(in model.Input) bool {
	other := func(path string) bool {
		kind := model.ParsePath(path).Kind
		return kind != model.PartitionStateZnode && kind != model.IsrChangeZnode
	}
	switch in := in.(type) {
	case *model.ZnodeSeen:
		return !other(in.Path)
	case *model.Written:
		return !slices.ContainsFunc(in.Paths, other)
	}
	return false
}

func isrChangesText(changes []model.ISRChange) string {
	const named = 4
	var parts []string
	for _, c := range changes {
		verb := " rejoined "
		if c.Left {
			verb = " left "
		} else if c.Adding {
			verb = " joined "
		}
		parts = append(parts, "broker "+itoa(c.Broker)+verb+model.Plural(c.Count, "ISR"))
	}
	return model.FirstOf(parts, named, ", ")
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
	return "the topic list changed"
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
	return "the deletion requests changed"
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
