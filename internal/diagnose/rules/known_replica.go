package rules

import (
	"fmt"
	"slices"

	"kstate/model"
	"kstate/model/finding"
)

// This file tells whether a replica is online and, if it isn't, why. A replica is offline if its broker
// is down or shutting down, or if its log directory has failed.

// offlineReason returns why the broker's replica of tp is offline, as a value for Cause.Kind. It
// returns "" if the replica is online.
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

// onlineReplicas returns tp's replicas that are online, without duplicates.
func (c *knownCluster) onlineReplicas(tp model.TopicPartition) []int32 {
	replicas := model.Distinct(c.view.Assignment(tp).Replicas)
	return slices.DeleteFunc(replicas, func(id int32) bool { return c.offlineReason(id, tp) != "" })
}

// hasOnlineCleanCandidate reports whether tp has an online replica that could lead without losing records. If it
// does, kstate never advises an unclean election.
func (c *knownCluster) hasOnlineCleanCandidate(tp model.TopicPartition) bool {
	candidates := c.cleanElectionCandidates(c.view.Partition(tp))
	return slices.ContainsFunc(candidates, func(id int32) bool { return c.offlineReason(id, tp) == "" })
}

// whyUnfitToLead returns the reason that the broker must not become tp's leader, or "" if there is none.
func (c *knownCluster) whyUnfitToLead(tp model.TopicPartition, id int32) string {
	return c.znodes.ReplicaMayLead(tp, id).Objection()
}

// mayAllowUncleanElection reports whether unclean leader election is enabled for the topic, or may be.
func (c *knownCluster) mayAllowUncleanElection(topic string) bool {
	setting := c.znodes.Setting(model.UncleanSetting, topic, c.controllerStatus().ID)
	isUnknown := setting.Missing != nil
	return model.IsOn(setting.Value) || isUnknown
}

// downBrokersAmong returns the brokers in ids that are down, sorted and without duplicates. It skips negative
// IDs, which can't be a broker's.
func (c *knownCluster) downBrokersAmong(ids []int32) []int32 {
	down := slices.DeleteFunc(model.Distinct(ids), func(id int32) bool {
		return id < 0 || c.view.IsLiveOrShuttingDown(id)
	})
	slices.Sort(down)
	return down
}

// offlineCause explains why a broker's replicas are offline, given a reason from offlineReason. The
// cause's evidence is never empty, and its last item shows the reason itself.
//
// Its BlockedBy field holds the ID of the root cause, which is the broker or its log directory.
func (c *knownCluster) offlineCause(reason string, id int32) finding.Cause {
	switch reason {
	case OfflineLogDir:
		return finding.Cause{
			Kind:      reason,
			Text:      fmt.Sprintf("broker %d has a failed log directory", id),
			Blocking:  true,
			BlockedBy: []string{failedLogDirCauseID(id)},
			Evidence:  []finding.Evidence{c.brokerEvidence(id), c.logDirEvidence(id)},
		}

	case BrokerShuttingDown:
		request := memoryEvidence("broker %d requested a controlled shutdown", id)
		return finding.Cause{
			Kind:      reason,
			Text:      fmt.Sprintf("broker %d is shutting down", id),
			Blocking:  true,
			BlockedBy: []string{downBrokerCauseID(id)},
			Evidence:  []finding.Evidence{c.brokerEvidence(id), request},
		}

	default:
		evidence := c.brokerEvidence(id)
		if reason == BrokerNotRegistered && c.hasUnparsableRegistration(id) {
			evidence = c.registrationEvidence(id, nil)
		}
		return finding.Cause{
			Kind:      reason,
			Text:      c.describeDown(id),
			Blocking:  true,
			BlockedBy: []string{downBrokerCauseID(id)},
			Evidence:  []finding.Evidence{evidence},
		}
	}
}

// offlineEvidence returns the root cause and one item of evidence for each of the given brokers whose
// replica of tp is offline.
func (c *knownCluster) offlineEvidence(
	tp model.TopicPartition, ids []int32,
) (blockedBy []string, evidence []finding.Evidence) {
	for i, id := range ids {
		reason := c.offlineReason(id, tp)
		isDuplicate := slices.Contains(ids[:i], id)
		if reason == "" || isDuplicate {
			continue
		}

		cause := c.offlineCause(reason, id)
		blockedBy = append(blockedBy, cause.BlockedBy...)
		evidenceOfReason := cause.Evidence[len(cause.Evidence)-1]
		evidence = append(evidence, evidenceOfReason)
	}
	return blockedBy, evidence
}
