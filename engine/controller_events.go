package engine

import (
	"errors"

	"kstate/model"
)

// process processes one event. It returns the error that Kafka would log for the event.
// Kafka: KafkaController.process.
func (kc *controller) process(ev model.Event) error {
	err := kc.dispatch(ev)
	switch {
	case err == nil:
		return nil
	case isControllerMoved(err):
		kc.logf(controllerLogger, model.Info, "controller moved to another broker when processing %s", ev)
		if resignErr := kc.maybeResign(); resignErr != nil {
			return resignErr
		}
	default:
		kc.logf(controllerLogger, model.Error, "error processing event %s: %v", ev, err)
		if _, taken := errors.AsType[*idTaken](err); taken && kc.disqualified == nil {
			if barErr := kc.bar(err); barErr != nil {
				return barErr
			}
		}
	}
	return err
}

func (kc *controller) dispatch(ev model.Event) error {
	switch ev := ev.(type) {
	case *model.Startup:
		return kc.processStartup()
	case *model.ControllerChange:
		return kc.maybeResign()
	case *model.Reelect:
		return kc.processReelect()
	case *model.RegisterBrokerAndReelect:
		return kc.processRegisterBrokerAndReelect()
	case *model.Expire:
		kc.clients.answerPreempted()
		kc.restoration = restoration{}
		return kc.processExpire()
	case *model.ShutdownEventThread:
		kc.clients.answerPreempted()
		err := errors.Join(kc.restoreBeforeResigning(), kc.repairAssignments())
		kc.onControllerResignation()
		return err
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
	case *model.ProtocolSettled:
		return kc.processProtocolSettled(ev.IBP)
	case *model.SettingsChange:
		return kc.processSettingsChange(ev.Settings)
	case *model.OperatorTakeover:
		return kc.processOperatorTakeover()
	case *model.NewTerm:
		return kc.processNewTerm(ev)
	case *model.AllocateProducerIDsEvent:
		return kc.processAllocateProducerIds(ev)
	}
	if !kc.isActive() {
		return nil // all other events are only for the active controller
	}
	return kc.processActive(ev)
}

func (kc *controller) processActive(ev model.Event) error {
	switch ev := ev.(type) {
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
	case *model.TopicDeletionStopReplicaResponseReceived:
		return kc.processTopicDeletionStopReplicaResponseReceived(ev)
	case *model.ZkPartitionReassignment:
		_, err := kc.processZkPartitionReassignment()
		return err
	case *model.PartitionReassignmentIsrChange:
		if !kc.ctx.IsBeingReassigned(ev.TopicPartition) {
			return nil
		}
		return kc.maybeCompleteReassignment(ev.TopicPartition)
	case *model.AutoPreferredReplicaLeaderElection:
		return kc.processAutoPreferredReplicaLeaderElection()
	case *model.UncleanLeaderElectionEnable:
		kc.logf(controllerLogger, model.Info, "unclean leader election has been enabled by default")
		_, err := kc.partitions.triggerOnlinePartitionStateChange("unclean election enabled by default")
		return err
	case *model.TopicUncleanLeaderElectionEnable:
		kc.logf(controllerLogger, model.Info, "unclean leader election has been enabled for topic %s", ev.Topic)
		return kc.partitions.triggerOnlineForTopic(ev.Topic)
	case *model.LeaderAndIsrResponseReceived:
		return kc.processLeaderAndIsrResponseReceived(ev)
	case *model.UpdateMetadataResponseReceived:
		if ev.Response.Error != model.ErrNone {
			kc.logf(stateChangeLogger, model.Error, "received error %s in UpdateMetadata response from broker %d", ev.Response.Error, ev.Broker)
		}
		return nil
	case *model.LogDirEventNotification:
		return kc.processLogDirEventNotification()
	case *model.IsrChangeNotification:
		return kc.processIsrChangeNotification()
	case *model.OperatorTransition:
		return kc.processOperatorTransition(ev)
	case *model.OperatorElection:
		return kc.processOperatorElection(ev)
	}
	return illegalf("no handler for event %s", ev)
}
