package rules

import (
	"strconv"

	"kstate/model"
)

// This file names a broker as the root cause of a finding. A finding refers to its root cause by an ID, such
// as "broker:2", which it stores in Finding.Because. A report then lists it under that cause.

// downBrokerCauseID returns the ID of the root cause "the broker is down".
func downBrokerCauseID(broker int32) string { return "broker:" + strconv.Itoa(int(broker)) }

// firstDownBrokerCauseID returns the root cause ID for the first of the brokers that is down, or "" if
// none is known to be down.
func (c *knownCluster) firstDownBrokerCauseID(brokers []int32) string {
	if c.view.KRaft {
		return "" // brokers in KRaft mode don't register in ZooKeeper
	}

	for _, broker := range brokers {
		isValidID := broker >= 0
		if isValidID && !c.view.IsLiveOrShuttingDown(broker) {
			return downBrokerCauseID(broker)
		}
	}
	return ""
}

// firstOfflineCauseID returns the root cause ID that explains why tp's replica on one of the brokers is offline,
// or "" if there is none. It prefers a broker that is down, then a failed log directory, and then a broker
// that is registered but not working.
func (c *knownCluster) firstOfflineCauseID(tp model.TopicPartition, brokers []int32) string {
	if causeID := c.firstDownBrokerCauseID(brokers); causeID != "" {
		return causeID
	}
	for _, broker := range brokers {
		if c.view.OnOfflineDir(broker, tp) || c.mayBeOnFailedDir(broker, tp) {
			return failedLogDirCauseID(broker)
		}
	}
	return c.firstFaultCauseID(brokers...)
}

// firstFaultCauseID returns the root cause ID for the first of the brokers that is registered but not
// working, or "" if there is none.
func (c *knownCluster) firstFaultCauseID(brokers ...int32) string {
	for _, broker := range brokers {
		fault := c.brokerFault(broker)
		if fault == BrokerMetadataStale {
			return c.causeIDOfStaleMetadata(broker)
		}
		if fault != "" {
			return brokerProblemCauseID(fault, broker)
		}
	}
	return ""
}

// causeIDOfStaleMetadata blames the controller for a broker's stale metadata if it has missed the broker's
// restart. Otherwise it blames the finding about the stale metadata, which may cover several brokers.
func (c *knownCluster) causeIDOfStaleMetadata(broker int32) string {
	if causeID := c.missedRestartCauseID(broker); causeID != "" {
		return causeID
	}
	return brokerProblemCauseID(BrokerMetadataStale, c.staleFindingSubject(broker))
}
