package narration

import (
	"cmp"
	"fmt"
	"net"
	"slices"
	"strings"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/history"
	"kstate/ui/internal/words"
)

// This file makes the titles in the dashboard's log. Each entry there is an episode, which summarizes one cause and
// its effects. The cause is usually a controller event. It can also be an input from outside the controller, such
// as a znode change that kstate has observed or a note about something that the operator did.

// EpisodeTitle returns an episode's title for the log, which describes its cause.
func EpisodeTitle(e *history.Episode) string {
	title := "changes"
	switch {
	case e.Event != nil:
		title = EventTitle(e)
	case e.ISRChanges != nil && groupsZnodeChanges(e):
		title = isrChangeTitle(e)
	case e.Input != nil:
		title = inputTitle(e)
	case e.Resigned:
		return controllerChangeTitle(e)
	case len(e.Effects) == 1:
		// When kstate observes another controller, it records this mark alone if a deletion takes too long.
		if mark, ok := e.Effects[0].Step.(*model.Mark); ok && mark.Set == model.DeletionStarted {
			title = "deletion of " + mark.Topic + " is overdue"
		}
	}

	if e.Dropped {
		title += " (dropped)"
	}
	if e.Resigned && !isControllerChange(e.Event) {
		title += ", then the controller resigned"
	}
	title = words.MarkInferred(title, e.Assumed)

	if len(e.Gone) > 0 && !titleNamesGoneBrokers(e) {
		gone := slices.Sorted(slices.Values(e.Gone))
		return words.BrokersText(gone) + " went down; " + title
	}
	return title
}

// titleNamesGoneBrokers reports whether the description of e's cause already names the brokers that went down.
func titleNamesGoneBrokers(e *history.Episode) bool {
	if e.Event != nil {
		_, isBrokerChange := e.Event.(*model.BrokerChange)
		return isBrokerChange
	}
	_, isReplayedTransaction := e.Input.(*history.Written)
	return isReplayedTransaction
}

// isLeaderChange reports whether e is a change of leaders, such as a drain, whether finished or not. Such an episode
// has a note that sums it up.
func isLeaderChange(e *history.Episode) bool { return e.Leaders() != 0 }

// groupsZnodeChanges reports whether e has several observed znode changes, and no note that sums them up.
func groupsZnodeChanges(e *history.Episode) bool { return e.Seen > 1 && !isLeaderChange(e) }

// inputTitle describes the note or the znode changes that started e.
func inputTitle(e *history.Episode) string {
	// Routine notes report a producer's records, and consecutive ones are merged into one episode.
	if note, ok := e.Input.(*model.Remarked); ok && note.Routine && e.Folded > 0 {
		return "a producer sent records " + text.Itoa(e.Folded+1) + " times"
	}

	title := e.Input.String()
	if transaction, ok := e.Input.(*history.Written); ok {
		title = strings.ReplaceAll(transaction.What, " -> ", " → ")
		if transaction.Who != "" && !strings.Contains(transaction.What, transaction.Who+" ") {
			title += " (by " + transaction.Who + ")"
		}
	}

	if groupsZnodeChanges(e) {
		title += ", and " + text.Plural(e.Seen-1, "more change")
	}
	return title
}

// isControllerChange reports whether event is about gaining or losing the controller role.
func isControllerChange(event model.Event) bool {
	switch event.(type) {
	case *model.Startup, *model.Reelect, *model.RegisterBrokerAndReelect, *model.ControllerChange,
		*model.OperatorTakeover, *model.NewTerm, *model.Expire:
		return true
	}
	return false
}

// wasElected reports whether the controller election in e was won. Only a winner connects to the brokers.
func wasElected(e *history.Episode) bool {
	return slices.ContainsFunc(e.Effects, func(effect history.Effect) bool {
		_, isConnection := effect.Step.(*model.Link)
		return isConnection
	})
}

// controllerChangeTitle says whether the controller was elected or resigned in e, or both.
func controllerChangeTitle(e *history.Episode) string {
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

// EventTitle describes e.Event, which must not be nil. Many events carry no details, so the title takes those from
// the episode's effects, if it has any.
func EventTitle(e *history.Episode) string {
	switch event := e.Event.(type) {
	// The controller's life cycle.
	case *model.Startup, *model.Reelect, *model.RegisterBrokerAndReelect, *model.ControllerChange:
		return controllerChangeTitle(e)
	case *model.OperatorTakeover:
		if event.From >= 0 && wasElected(e) && !e.Resigned {
			return "kstate took over from broker " + text.Itoa(event.From)
		}
		return controllerChangeTitle(e)
	case *model.NewTerm:
		if event.Abandons != "" {
			// A separate note in the log reports the outcome.
			return "dropped the pending step, abandoning " + event.Abandons
		}
		return "dropped the pending step and reloaded the cluster state"
	case *model.ProtocolSettled:
		return "kstate is connecting to the brokers using protocol " + event.IBP.String()
	case *model.SettingsChange:
		return "kstate is using the configuration from broker " + text.Itoa(event.Broker)
	case *model.Expire:
		return "the controller's session expired"
	case *model.ShutdownEventThread:
		return "controller shutdown"

	// Brokers.
	case *model.BrokerChange:
		return brokerChangeTitle(e)
	case *model.BrokerModifications:
		return "registration for broker " + text.Itoa(event.Broker) + " changed"
	case *model.ControlledShutdownEvent:
		return "broker " + text.Itoa(event.Request.BrokerID) + " asked to shut down"
	case *model.LogDirEventNotification:
		return "a broker reported a failed log directory"
	case *model.UpdateMetadataResponseReceived:
		return "broker " + text.Itoa(event.Broker) + " responded to UpdateMetadata"
	case *model.LeaderAndIsrResponseReceived:
		return "broker " + text.Itoa(event.Broker) + " responded to LeaderAndIsr"

	// Topics.
	case *model.TopicChange:
		return topicChangeTitle(e)
	case *model.PartitionModifications:
		return "partitions in " + event.Topic + " changed"
	case *model.TopicDeletion:
		return deletionRequestTitle(e)
	case *model.TopicDeletionStopReplicaResponseReceived:
		return deletionResponseTitle(event)

	// ISRs and leaders.
	case *model.AlterPartitionReceived:
		if e.Folded > 0 || e.ISRChanges != nil || completesReassignment(e) {
			return isrChangeTitle(e)
		}
		request := event.Request
		isrs := text.Plural(len(request.Partitions), "ISR")
		return fmt.Sprintf("broker %d asked to change %s", request.BrokerID, isrs)
	case *model.PartitionReassignmentIsrChange:
		return "the ISR of " + event.TopicPartition.String() + " changed during its reassignment"
	case *model.OperatorElection:
		return event.Strategy.String() + " election"
	case *model.ReplicaLeaderElection:
		if event.Request != nil && event.Request.Type == model.PreferredElection {
			return "preferred election"
		}
	case *model.AutoPreferredReplicaLeaderElection:
		return "automatic leader balance check"

	// Other requests.
	case *model.ListPartitionReassignmentsEvent:
		return "a client listed reassignments"
	case *model.UpdateFeaturesEvent:
		return "a client asked to change features"
	case *model.AllocateProducerIDsEvent:
		return "a broker requested producer ids"
	case *model.OperatorTransition:
		return event.String()
	}
	return titleByControllerState(e)
}

// titleByControllerState describes e.Event by the state that Kafka's controller reports while handling it. This
// also works for an event with a request in an observer's journal, which stores only the event's name and that state.
func titleByControllerState(e *history.Episode) string {
	switch e.Event.State() {
	case model.StateIsrChange:
		return isrChangeTitle(e)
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

// brokerChangeTitle names the brokers that came up or went down in e, and any that have a new address.
func brokerChangeTitle(e *history.Episode) string {
	// The controller opens its link to a broker that came up, and closes it to one that went down.
	var changes []string
	for _, effect := range e.Effects {
		link, ok := effect.Step.(*model.Link)
		if !ok {
			continue
		}
		verb := " went down"
		if link.Up {
			verb = " came up"
		}
		changes = append(changes, words.BrokersText(effect.Brokers)+verb)
	}
	title := cmp.Or(strings.Join(changes, ", "), "the broker list changed")

	for _, broker := range e.Relocated {
		endpoint := broker.Endpoints[0]
		address := net.JoinHostPort(endpoint.Host, text.Itoa(endpoint.Port))
		title += "; broker " + text.Itoa(broker.ID) + " has a new address, " + text.Printable(address)
	}
	return title
}

// topicChangeTitle names the topic that e has created, if any.
func topicChangeTitle(e *history.Episode) string {
	for _, effect := range e.Effects {
		if move, ok := effect.Step.(*model.MovePartition); ok && move.To == model.NewPartition {
			if effect.SeveralTopics {
				return "new topics"
			}
			return "new topic " + move.Topic
		}
	}
	return "the topic list changed"
}

// deletionRequestTitle names the topics that e has queued for deletion. There may be none, because the event also
// fires when a request is removed.
func deletionRequestTitle(e *history.Episode) string {
	for _, effect := range e.Effects {
		if mark, ok := effect.Step.(*model.Mark); ok && queuesDeletion(mark) {
			if effect.Count > 1 {
				return "deletion of " + text.Plural(effect.Count, "topic") + " requested"
			}
			return "deletion of " + mark.Topic + " requested"
		}
	}
	return "the deletion requests changed"
}

// queuesDeletion reports whether mark adds its topic to the controller's deletion queue.
func queuesDeletion(mark *model.Mark) bool { return mark.Set == model.ToBeDeleted && mark.On }

// deletionResponseTitle says how many replicas a broker has deleted or has failed to delete.
func deletionResponseTitle(response *model.TopicDeletionStopReplicaResponseReceived) string {
	// Count as the controller does: an error for the whole request fails every replica.
	failed := 0
	for _, partition := range response.Partitions {
		if response.Error != model.ErrNone || partition.Error != model.ErrNone {
			failed++
		}
	}

	if failed > 0 {
		return "broker " + text.Itoa(response.Broker) + " failed to delete " + text.Plural(failed, "replica")
	}
	return "broker " + text.Itoa(response.Broker) + " deleted " + text.Plural(len(response.Partitions), "replica")
}
