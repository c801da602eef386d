package rules

import (
	"fmt"
	"slices"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/finding"
)

// This file gives the causes that "kstate why" shows for a partition that has replicas outside its ISR.
// Such a replica is either offline, for example because its broker is down, or online but lagging.
//
// Each cause starts as a copy of a rule's finding. The methods named explain* are the rules' Explain hooks,
// which reword that copy and add evidence.

// explainUnderMinISR fills in the cause for a partition whose ISR is smaller than min.insync.replicas:
//
//	acks=all writes are being rejected: it has 1 replica in sync but needs 2, because broker 2 is down
func (e *explanationBuilder) explainUnderMinISR(tp model.TopicPartition, p *model.Partition, cause *finding.Cause) {
	problem := fmt.Sprintf("acks=all writes are being rejected: it has %s in sync but needs %d",
		text.Plural(len(p.ISR()), "replica"), e.minISR.Effective(tp.Topic, p))
	reasons, _ := e.outOfSyncReasons(tp, p)
	cause.Text = problem + becauseClause(reasons)

	cause.Evidence = []finding.Evidence{e.stateEvidence(tp), e.settingEvidence(tp.Topic, p.Leader(), config.MinISR)}
	e.addOutOfSyncEvidence(cause, tp, p)
}

// explainUnderReplicated fills in the cause for a partition with replicas outside its ISR:
//
//	it has only 2 of 3 replicas in sync, because broker 3 is down
func (e *explanationBuilder) explainUnderReplicated(tp model.TopicPartition, p *model.Partition, cause *finding.Cause) {
	cause.Evidence = []finding.Evidence{e.stateEvidence(tp)}
	e.addOutOfSyncEvidence(cause, tp, p)

	reasons, specific := e.outOfSyncReasons(tp, p)
	if !specific {
		return // there is nothing to add to the finding's text
	}
	if e.writeObstacle(tp, p) == state.TooFewInSync {
		return // explainUnderMinISR gives the reasons
	}

	inSync := slices.DeleteFunc(slices.Clone(p.ISR()), p.IsObserver)
	problem := fmt.Sprintf("it has only %d of %s in sync", len(inSync), text.Plural(len(p.SyncReplicas()), "replica"))
	cause.Text = problem + becauseClause(reasons)
	if progress := e.ReplicationProgress(tp, outOfSync(p)); progress != nil {
		cause.Text += fmt.Sprintf(" (%s)", progress) // such as "1.5 MB of 6.0 MB copied"
	}
}

// addOutOfSyncEvidence adds evidence to the cause for each of p's offline and lagging replicas, and
// lists what they are waiting for in cause.BlockedBy.
func (e *explanationBuilder) addOutOfSyncEvidence(cause *finding.Cause, tp model.TopicPartition, p *model.Partition) {
	blockedBy, evidence := e.offlineEvidence(tp, outOfSync(p))
	cause.BlockedBy = blockedBy
	cause.Evidence = append(cause.Evidence, evidence...)

	for _, id := range e.laggingReplicas(tp, p) {
		if lag, _ := e.lagCause(tp, p, id); lag != nil {
			cause.BlockedBy = append(cause.BlockedBy, lag.BlockedBy...)
			cause.Evidence = append(cause.Evidence, lag.Evidence...)
		}
	}
}

// outOfSyncReasons returns clauses that say why p's replicas are out of sync, starting with the offline
// ones. Replicas that lag for no known reason share a last clause, such as "broker 3 has not caught up".
// The result specific reports whether there is any clause other than that one.
func (e *explanationBuilder) outOfSyncReasons(
	tp model.TopicPartition, p *model.Partition,
) (reasons []string, specific bool) {
	reasons = e.whyReplicasOffline(tp, outOfSync(p))

	var unexplained []int32
	for _, id := range outOfSync(p) {
		if e.offlineReason(id, tp) != "" {
			continue // whyReplicasOffline has covered it
		}
		lag, _ := e.lagCause(tp, p, id)
		if lag == nil {
			unexplained = append(unexplained, id)
		} else if !slices.Contains(reasons, lag.Text) {
			reasons = append(reasons, lag.Text)
		}
	}
	specific = len(reasons) > 0

	if len(unexplained) > 0 {
		slices.Sort(unexplained)
		reasons = append(reasons, text.Pluralf(len(unexplained),
			"%s has not caught up", "%s have not caught up", model.NameBrokers(unexplained)))
	}
	return reasons, specific
}

// whyReplicasOffline returns clauses, such as "broker 2 is shutting down", that say why tp's replicas on the
// given brokers are offline. Unregistered brokers share the first clause. It skips replicas that are online.
func (e *explanationBuilder) whyReplicasOffline(tp model.TopicPartition, ids []int32) []string {
	var reasons []string
	var unregistered []int32
	for _, id := range slices.Sorted(slices.Values(model.Distinct(ids))) {
		kind := e.offlineReason(id, tp)
		if kind == "" || id < 0 { // the replica is online, or the ID can't be a broker's
			continue
		}
		if kind == BrokerNotRegistered && !e.hasUnparsableRegistration(id) {
			unregistered = append(unregistered, id)
		} else {
			reasons = append(reasons, e.offlineCause(kind, id).Text)
		}
	}

	if len(unregistered) > 0 {
		reasons = slices.Insert(reasons, 0, e.unregisteredReplicasClause(unregistered))
	}
	return reasons
}

// unregisteredReplicasClause returns a clause such as "brokers 2 and 3 are down" or, if one of them is
// known to be running, "brokers 2 and 3 are not registered".
func (e *explanationBuilder) unregisteredReplicasClause(ids []int32) string {
	brokers := model.NameBrokers(ids)
	if !e.view.ShowsWhoIsDown() {
		// KRaft brokers don't register in ZooKeeper, and pasted tool output may not list the live brokers.
		return text.Pluralf(len(ids),
			"%s is out of sync and may be down", "%s are out of sync and may be down", brokers)
	}
	return text.Pluralf(len(ids), "%s is %s", "%s are %s", brokers, e.describeAbsence(ids...))
}

// becauseClause returns ", because <reason>, and <reason>", or "" if there are no reasons.
func becauseClause(reasons []string) string {
	if len(reasons) == 0 {
		return ""
	}
	return ", because " + strings.Join(reasons, ", and ")
}
