package rules

import (
	"fmt"
	"slices"

	"kstate/model"
	"kstate/model/finding"
)

// onlineReplicas returns tp's replicas that are online, without duplicates.
func (c *knownCluster) onlineReplicas(tp model.TopicPartition) []int32 {
	replicas := model.Distinct(c.view.Assignment(tp).Replicas)
	return slices.DeleteFunc(replicas, func(id int32) bool { return !c.view.IsReplicaOnline(id, tp, false) })
}

// inSyncIsUp reports whether tp has an online replica that could lead without losing records. If it
// does, kstate never advises an unclean election.
func (c *knownCluster) inSyncIsUp(tp model.TopicPartition) bool {
	candidates := c.cleanCandidates(c.view.Partition(tp))
	return slices.ContainsFunc(candidates, func(id int32) bool { return c.view.IsReplicaOnline(id, tp, false) })
}

// mayBeUnclean reports whether unclean election is enabled for the topic or its setting is unknown.
func (c *knownCluster) mayBeUnclean(topic string) bool {
	setting := c.znodes.Setting(model.UncleanSetting, topic, c.controllerStatus().ID)
	return model.IsOn(setting.Value) || setting.Missing != nil
}

// downOf returns the brokers in ids that are down, sorted and without duplicates.
func (c *knownCluster) downOf(ids []int32) []int32 {
	down := slices.DeleteFunc(model.Distinct(ids), func(id int32) bool {
		return id < 0 || c.view.IsLiveOrShuttingDown(id)
	})
	slices.Sort(down)
	return down
}

// offlineReason returns the Cause.Kind value that explains why the broker's replica of tp is offline, or
// "" if it is online.
func (c *knownCluster) offlineReason(id int32, tp model.TopicPartition) string {
	switch {
	case !c.view.IsLiveOrShuttingDown(id):
		return BrokerNotRegistered
	case c.view.OnOfflineDir(id, tp):
		return OfflineLogDir
	case !c.view.IsLive(id):
		return BrokerShuttingDown
	}
	return ""
}

// offlineCause returns the cause for a broker's offline replicas, given the kind of outage. The last
// item in its evidence shows the outage itself.
func (c *knownCluster) offlineCause(outage string, id int32) finding.Cause {
	cause := finding.Cause{
		Kind:      outage,
		Text:      c.describeDown(id),
		Blocking:  true,
		BlockedBy: []string{downBrokerRoot(id)},
		Evidence:  []finding.Evidence{c.brokerEvidence(id)},
	}

	switch outage {
	case BrokerNotRegistered:
		if c.hasUnparsableRegistration(id) {
			cause.Evidence = []finding.Evidence{c.registrationEvidence(id, nil)}
		}
	case OfflineLogDir:
		cause.Text = fmt.Sprintf("broker %d has a failed log directory", id)
		cause.BlockedBy = []string{logDirRoot(id)}
		cause.Evidence = append(cause.Evidence, c.logDirEvidence(id))
	case BrokerShuttingDown:
		cause.Text = fmt.Sprintf("broker %d is shutting down", id)
		cause.Evidence = append(cause.Evidence, memoryEvidence("broker %d requested a controlled shutdown", id))
	}
	return cause
}

// offlineEvidence returns the blockers and evidence for tp's offline replicas on the given brokers. It
// skips replicas that are online.
func (c *knownCluster) offlineEvidence(tp model.TopicPartition, ids []int32) (blockedBy []string, evidence []finding.Evidence) {
	for i, id := range ids {
		outage := c.offlineReason(id, tp)
		isDuplicate := slices.Contains(ids[:i], id)
		if outage == "" || isDuplicate {
			continue
		}

		cause := c.offlineCause(outage, id)
		blockedBy = append(blockedBy, cause.BlockedBy...)
		evidence = append(evidence, cause.Evidence[len(cause.Evidence)-1])
	}
	return blockedBy, evidence
}
