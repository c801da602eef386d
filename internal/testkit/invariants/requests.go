package invariants

import "kstate/model"

// checkRequest checks a request that the controller sends to a broker.
func (c *Checker) checkRequest(send *model.Send) {
	view := c.engine.View()

	// The request kinds are numbered in the order in which a batch must send them.
	kind := send.Request.Kind()
	if kind < c.batch.sending {
		c.report(invRequestOrder, "%s after a %s", send, c.batch.sending)
	}
	c.batch.sending = kind

	var header model.RequestHeader
	switch request := send.Request.(type) {
	case *model.LeaderAndIsrRequest:
		header = request.RequestHeader
		c.checkLeaderAndIsr(send, request)
	case *model.UpdateMetadataRequest:
		header = request.RequestHeader
		c.checkUpdateMetadata(view, send, request)
	case *model.StopReplicaRequest:
		header = request.RequestHeader
		c.checkStopReplica(view, send, request)
	}

	if broker := view.Broker(send.Broker); broker == nil || broker.Epoch != header.BrokerEpoch {
		c.report(invRequestEpochs, "%s with broker epoch %d", send, header.BrokerEpoch)
	}
	if header.ControllerEpoch != view.Epoch {
		c.report(invRequestEpochs, "%s with controller epoch %d", send, header.ControllerEpoch)
	}
}

// checkLeaderAndIsr checks that the request has only partition states that were stored in ZooKeeper.
func (c *Checker) checkLeaderAndIsr(send *model.Send, request *model.LeaderAndIsrRequest) {
	for _, entry := range request.Entries {
		if !c.stateZnodes.everHad(entry.TopicPartition, entry.Leadership.LeaderAndIsr) {
			c.report(invSentStateIsStored, "%s: %s is in no znode that was read or written", send, entry.Leadership)
		}
	}
}

// checkUpdateMetadata checks that the request announces the deletion of exactly the queued topics.
func (c *Checker) checkUpdateMetadata(view *model.View, send *model.Send, request *model.UpdateMetadataRequest) {
	for _, entry := range request.Entries {
		announcesDeletion := entry.Leadership.Leader == model.LeaderDuringDelete
		if announcesDeletion != view.IsQueued(entry.Topic) {
			c.report(invDeletionIsAnnounced, "%s: %s has leader %d",
				send, entry.TopicPartition, entry.Leadership.Leader)
		}
	}
}

// checkStopReplica checks that the request announces the deletion of exactly the queued topics, and
// that it deletes only replicas whose deletion has started.
func (c *Checker) checkStopReplica(view *model.View, send *model.Send, request *model.StopReplicaRequest) {
	for _, entry := range request.Entries {
		announcesDeletion := entry.LeaderEpoch == model.EpochDuringDelete
		if announcesDeletion != view.IsQueued(entry.Topic) {
			c.report(invDeletionIsAnnounced, "%s: %s has leader epoch %d",
				send, entry.TopicPartition, entry.LeaderEpoch)
		}

		replica := model.Replica{TopicPartition: entry.TopicPartition, Broker: send.Broker}
		if entry.Delete && !c.batch.deletionStarted[replica] {
			c.report(invDeleteOnlyStarted, "%s: %s to be deleted", send, entry.TopicPartition)
		}
	}
}
