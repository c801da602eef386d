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

// This file explains why a partition's replicas are out of sync. A replica either has an outage, meaning
// that it is offline, or is online but lagging. The methods named explain* refine the cause that was made
// from a finding; see Rule.Explain.

// explainUnderMinISR fills in the cause for a partition whose ISR is smaller than min.insync.replicas.
func (e *explanationBuilder) explainUnderMinISR(tp model.TopicPartition, p *model.Partition, cause *finding.Cause) {
	cause.Text = "acks=all writes are being rejected: it " + e.tooFewInSync(tp, p)

	blockedBy, evidence := e.outOfSyncEvidence(tp, p)
	cause.BlockedBy = blockedBy
	cause.Evidence = []finding.Evidence{e.stateEvidence(tp), e.settingEvidence(tp.Topic, p.Leader(), config.MinISR)}
	cause.Evidence = append(cause.Evidence, evidence...)
}

// tooFewInSync returns a phrase such as "has 1 replica in sync but needs 2", followed by any
// reasons, for a partition that is rejecting acks=all writes.
func (e *explanationBuilder) tooFewInSync(tp model.TopicPartition, p *model.Partition) string {
	reasons, _ := e.outOfSyncReasons(tp, p)
	inSync := text.Plural(len(p.ISR()), "replica")
	return fmt.Sprintf("has %s in sync but needs %d", inSync, e.minISR.Effective(tp.Topic, p)) + becauseClause(reasons)
}

// explainUnderReplicated fills in the cause for a partition with replicas outside its ISR.
func (e *explanationBuilder) explainUnderReplicated(tp model.TopicPartition, p *model.Partition, cause *finding.Cause) {
	blockedBy, evidence := e.outOfSyncEvidence(tp, p)
	cause.BlockedBy = blockedBy
	cause.Evidence = append([]finding.Evidence{e.stateEvidence(tp)}, evidence...)

	// Keep the finding's text if no reason is known, or if explainUnderMinISR already gives the reasons.
	reasons, explained := e.outOfSyncReasons(tp, p)
	if !explained || e.writeObstacle(tp, p) == state.TooFewInSync {
		return
	}
	cause.Text = "it " + inSyncCountPhrase(p) + becauseClause(reasons)
	if progress := e.Progress(tp, outOfSync(p)); progress != nil {
		cause.Text += " (" + progress.String() + ")"
	}
}

// inSyncCountPhrase returns a phrase such as "has only 2 of 3 replicas in sync" for an under-replicated partition.
func inSyncCountPhrase(p *model.Partition) string {
	inSync := slices.DeleteFunc(slices.Clone(p.ISR()), p.IsObserver)
	return fmt.Sprintf("has only %d of %s in sync", len(inSync), text.Plural(len(p.SyncReplicas()), "replica"))
}

// outOfSyncReasons describes why a partition's replicas are out of sync. Replicas that lag for no
// known reason are named together in the last entry. The boolean result reports whether at least
// one specific reason was found.
func (e *explanationBuilder) outOfSyncReasons(tp model.TopicPartition, p *model.Partition) (reasons []string, explained bool) {
	reasons = e.outageReasons(tp, outOfSync(p))

	var unexplained []int32
	for _, id := range outOfSync(p) {
		if e.offlineReason(id, tp) != "" {
			continue // outageReasons has covered it
		}
		lag, _ := e.lagCause(tp, p, id)
		if lag == nil {
			unexplained = append(unexplained, id)
		} else if !slices.Contains(reasons, lag.Text) {
			reasons = append(reasons, lag.Text)
		}
	}
	explained = reasons != nil

	if unexplained != nil {
		slices.Sort(unexplained)
		verb := singularOrPlural(unexplained, "has", "have")
		reasons = append(reasons, fmt.Sprintf("%s %s not caught up", model.NameBrokers(unexplained), verb))
	}
	return reasons, explained
}

// outageReasons describes why tp's replicas on the given brokers are offline. It skips replicas
// that are online.
func (e *explanationBuilder) outageReasons(tp model.TopicPartition, ids []int32) (reasons []string) {
	var unregistered []int32
	for _, id := range slices.Sorted(slices.Values(model.Distinct(ids))) {
		outage := e.offlineReason(id, tp)
		if outage == "" || id < 0 {
			continue
		}
		if outage == BrokerNotRegistered && !e.hasUnparsableRegistration(id) {
			unregistered = append(unregistered, id)
		} else {
			reasons = append(reasons, e.offlineCause(outage, id).Text)
		}
	}
	if unregistered == nil {
		return reasons
	}

	// The unregistered brokers share one reason, which comes first.
	condition := e.describeAbsence(unregistered...)
	if !e.view.ShowsWhoIsDown() {
		condition = "out of sync and may be down"
	}
	shared := fmt.Sprintf("%s %s %s", model.NameBrokers(unregistered), isOrAre(len(unregistered)), condition)
	return slices.Insert(reasons, 0, shared)
}

// becauseClause joins reasons into a ", because ..." clause. It returns "" if there are none.
func becauseClause(reasons []string) string {
	if len(reasons) == 0 {
		return ""
	}
	return ", because " + strings.Join(reasons, ", and ")
}

// outOfSyncEvidence returns the blockers and evidence that explain why a partition's replicas are out of sync.
func (e *explanationBuilder) outOfSyncEvidence(tp model.TopicPartition, p *model.Partition) ([]string, []finding.Evidence) {
	blockedBy, evidence := e.offlineEvidence(tp, outOfSync(p))
	for _, id := range e.catchingUp(tp, p) {
		if lag, _ := e.lagCause(tp, p, id); lag != nil {
			blockedBy = append(blockedBy, lag.BlockedBy...)
			evidence = append(evidence, lag.Evidence...)
		}
	}
	return blockedBy, evidence
}

// addLagEvidence adds evidence to the cause, showing why the broker is lagging. It examines only the
// first few of the given partitions and uses the first reason it finds.
func (e *explanationBuilder) addLagEvidence(cause *finding.Cause, id int32, lagging []model.TopicPartition) {
	if lag, _, _ := e.firstLagCause(id, lagging); lag != nil {
		cause.Evidence = append(cause.Evidence, lag.Evidence...)
	}
}
