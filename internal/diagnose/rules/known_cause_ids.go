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

// firstOfflineCauseID returns the ID of a root cause for which tp's replica on one of the brokers is offline, or
// "" if there is none. It prefers a broker that is down, then a failed log directory, and then a broker that
// is registered but not working.
func (c *knownCluster) firstOfflineCauseID(tp model.TopicPartition, brokers []int32) string {
	if causeID := c.firstDownBrokerCauseID(brokers); causeID != "" {
		return causeID
	}
	for _, broker := range brokers {
		if c.view.OnOfflineDir(broker, tp) || c.mayBeOnFailedDir(broker, tp) {
			return failedLogDirCauseID(broker)
		}
	}
	return c.firstFaultRootCause(brokers...)
}
