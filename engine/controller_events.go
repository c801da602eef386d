package engine

import (
	"errors"

	"kstate/model"
)

// process handles one event. If the event fails, process logs the error, reacts to it if necessary,
// and returns it. Most errors only end the event, and the controller goes on to the next one.
// Kafka: KafkaController.process.
func (kc *controller) process(ev model.Event) error {
	err := kc.dispatch(ev)
	if err == nil {
		return nil
	}

	if isControllerMoved(err) {
		kc.logf(controllerLogger, model.Info, "controller moved to another broker when processing %s", ev)
		if resignErr := kc.maybeResign(); resignErr != nil {
			return resignErr
		}
		return err
	}

	kc.logf(controllerLogger, model.Error, "error processing event %s: %v", ev, err)

	// A controller that is not a broker must resign for good once a broker registers with its ID.
	_, brokerHasOurID := errors.AsType[*idTaken](err)
	if brokerHasOurID && kc.disqualified == nil {
		if resignErr := kc.disqualify(err); resignErr != nil {
			return resignErr
		}
	}
	return err
}

// dispatch calls the handler for an event. The events listed here are handled whether or not this
// process is the active controller. All others are ignored unless it is.
func (kc *controller) dispatch(ev model.Event) error {
	switch ev := ev.(type) {
	// These events concern the controller's election and its ZooKeeper session.
	case *model.Startup:
		return kc.processStartup()
	case *model.ControllerChange:
		return kc.maybeResign()
	case *model.Reelect:
		return kc.processReelect()
	case *model.RegisterBrokerAndReelect:
		return kc.processRegisterBrokerAndReelect()
	case *model.Expire:
		// This event has cleared the queue, so it responds to the requests that were in it. The
		// corrections for a step that the operator has dropped can't be written any more.
		kc.clients.sendStoredResponses()
		kc.restoration = restoration{}
		return kc.processExpire()
	case *model.ShutdownEventThread:
		// This event has cleared the queue too, but it still has a session for the last writes.
		kc.clients.sendStoredResponses()
		restoreErr := kc.restoreBeforeResigning()
		repairErr := kc.repairAssignments()
		kc.onControllerResignation()
		return errors.Join(restoreErr, repairErr)

	// These events can carry a request, which needs a response even from an inactive controller.
	case *model.ReplicaLeaderElection:
		return kc.processReplicaLeaderElection(ev)
	case *model.ControlledShutdownEvent:
		return kc.processControlledShutdown(ev)
	case *model.AlterPartitionReceived:
		return kc.processAlterPartition(ev)
	case *model.ApiPartitionReassignment:
		return kc.processApiPartitionReassignment(ev)
	case *model.ListPartitionReassignmentsEvent:
		kc.processListPartitionReassignments(ev)
		return nil
	case *model.UpdateFeaturesEvent:
		return kc.processFeatureUpdates(ev)
	case *model.AllocateProducerIDsEvent:
		return kc.processAllocateProducerIds(ev)

	// These events have no counterpart in Kafka.
	case *model.ProtocolSettled:
		return kc.processProtocolSettled(ev.IBP)
	case *model.SettingsChange:
		return kc.processSettingsChange(ev.Settings)
	case *model.OperatorTakeover:
		return kc.processOperatorTakeover()
	case *model.NewTerm:
		return kc.processNewTerm(ev)
	}

	if !kc.isActive() {
		return nil
	}
	return kc.dispatchWhileActive(ev)
}

// dispatchWhileActive calls the handler for an event that concerns only the active controller.
func (kc *controller) dispatchWhileActive(ev model.Event) error {
	switch ev := ev.(type) {
	// A ZooKeeper watch has fired.
	case *model.BrokerChange:
		return kc.processBrokerChange()
	case *model.BrokerModifications:
		return kc.processBrokerModification(ev.Broker)
	case *model.TopicChange:
		return kc.processTopicChange()
	case *model.PartitionModifications:
		return kc.processPartitionModifications(ev.Topic)
	case *model.TopicDeletion:
		return kc.processTopicDeletion()
	case *model.LogDirEventNotification:
		return kc.processLogDirEventNotification()
	case *model.IsrChangeNotification:
		return kc.processIsrChangeNotification()
	case *model.ZkPartitionReassignment:
		_, err := kc.processZkPartitionReassignment()
		return err
	case *model.PartitionReassignmentIsrChange:
		if !kc.ctx.IsBeingReassigned(ev.TopicPartition) {
			return nil
		}
		return kc.maybeCompleteReassignment(ev.TopicPartition)

	// A broker has responded to one of the controller's requests.
	case *model.TopicDeletionStopReplicaResponseReceived:
		return kc.processTopicDeletionStopReplicaResponseReceived(ev)
	case *model.LeaderAndIsrResponseReceived:
		return kc.processLeaderAndIsrResponseReceived(ev)
	case *model.UpdateMetadataResponseReceived:
		if ev.Response.Error != model.ErrNone {
			kc.logf(stateChangeLogger, model.Error,
				"received error %s in UpdateMetadata response from broker %d", ev.Response.Error, ev.Broker)
		}
		return nil

	// A timer or a config change calls for leader elections.
	case *model.AutoPreferredReplicaLeaderElection:
		return kc.processAutoPreferredReplicaLeaderElection()
	case *model.UncleanLeaderElectionEnable:
		kc.logf(controllerLogger, model.Info, "unclean leader election has been enabled by default")
		_, err := kc.partitions.triggerOnlinePartitionStateChange("unclean election enabled by default")
		return err
	case *model.TopicUncleanLeaderElectionEnable:
		kc.logf(controllerLogger, model.Info, "unclean leader election has been enabled for topic %s", ev.Topic)
		return kc.partitions.triggerOnlineForTopic(ev.Topic)

	// The operator has asked for something. These events have no counterpart in Kafka.
	case *model.OperatorTransition:
		return kc.processOperatorTransition(ev)
	case *model.OperatorElection:
		return kc.processOperatorElection(ev)
	}
	return illegalStatef("no handler for event %s", ev)
}
