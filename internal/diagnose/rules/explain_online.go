package rules

import (
	"fmt"
	"slices"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/model"
)

// addOnlinePartitionCauses adds causes for any problems with a partition that is still available.
func (e *explainer) addOnlinePartitionCauses(tp model.TopicPartition, p *model.Partition) {
	if e.view.IsQueued(tp.Topic) {
		e.Causes = append(e.Causes, e.topicDeletingCause(tp.Topic))
	}
	if leader := p.Leader(); !e.view.IsReplicaOnline(leader, tp, false) {
		e.Causes = append(e.Causes, model.Cause{What: state.LeaderNotLive, Evidence: e.offlineReplicas(tp, []int32{leader}),
			Subject: fmt.Sprintf("its leader, broker %d, is offline, and the controller has not replaced it yet", leader)})
	}
	found := e.Problems
	if e.view.IsQueued(tp.Topic) { // audit says nothing of it, but whoever asks wants to know
		found = e.ofDoomed(tp, p)
	}
	e.addCausesOf(found, UnderMinISR, LeaderRecovering) // refused and lost records come first
	e.addCausesOf(found)
}

// whyBehind returns the blockers and evidence that explain why a partition's replicas are out of sync.
func (e *explainer) whyBehind(tp model.TopicPartition, p *model.Partition) (blockedBy []string, evidence []model.Evidence) {
	blockedBy, evidence = e.outages(tp, outOfSync(p))
	for _, id := range e.catchingUp(tp, p) {
		if why, _ := e.lagCause(tp, p, id); why != nil {
			blockedBy, evidence = append(blockedBy, why.BlockedBy...), append(evidence, why.Evidence...)
		}
	}
	return blockedBy, evidence
}

// outageReasons describes why tp's replicas on the given brokers are offline. It skips replicas
// that are online.
func (e *explainer) outageReasons(tp model.TopicPartition, ids []int32) (reasons []string) {
	var absent []int32
	for _, id := range slices.Sorted(slices.Values(model.Distinct(ids))) {
		switch outage := e.outage(id, tp); {
		case outage == "", id < 0:
		case outage == BrokerNotRegistered && !e.hasUnparsableRegistration(id):
			absent = append(absent, id)
		default:
			reasons = append(reasons, e.offline(outage, id).Subject)
		}
	}
	if absent == nil {
		return reasons
	}
	absence := e.absence(absent...)
	if !e.view.ShowsWhoIsDown() {
		absence = "out of sync and may be down"
	}
	return slices.Insert(reasons, 0, fmt.Sprintf("%s %s %s", brokers(absent), is(len(absent)), absence))
}

// outOfSyncReasons describes why a partition's replicas are out of sync. Replicas that lag for no
// known reason are named together in the last entry. The boolean result reports whether at least
// one specific reason was found.
func (e *explainer) outOfSyncReasons(tp model.TopicPartition, p *model.Partition) (reasons []string, explained bool) {
	reasons = e.outageReasons(tp, outOfSync(p))
	var lagging []int32
	for _, id := range outOfSync(p) {
		if e.outage(id, tp) != "" {
			continue
		}
		if why, _ := e.lagCause(tp, p, id); why == nil {
			lagging = append(lagging, id)
		} else if !slices.Contains(reasons, why.Subject) {
			reasons = append(reasons, why.Subject)
		}
	}
	explained = reasons != nil
	if lagging != nil {
		slices.Sort(lagging)
		reasons = append(reasons, fmt.Sprintf("%s %s not caught up", brokers(lagging), byNumber(lagging, "has", "have")))
	}
	return reasons, explained
}

// becauseClause joins reasons into a ", because ..." clause. It returns "" if there are none.
func becauseClause(reasons []string) string {
	if len(reasons) == 0 {
		return ""
	}
	return ", because " + strings.Join(reasons, ", and ")
}

// tooFewInSync returns a phrase such as "has 1 replica in sync but needs 2", followed by any
// reasons, for a partition that is rejecting acks=all writes.
func (e *explainer) tooFewInSync(tp model.TopicPartition, p *model.Partition) string {
	reasons, _ := e.outOfSyncReasons(tp, p)
	return fmt.Sprintf("has %s in sync but needs %d", model.Plural(len(p.ISR()), "replica"), e.minISR.Effective(tp.Topic, p)) + becauseClause(reasons)
}

func (e *explainer) explainUnderMinISR(tp model.TopicPartition, p *model.Partition, x *model.Cause) {
	x.Subject = "acks=all writes are being rejected: it " + e.tooFewInSync(tp, p)
	var outages []model.Evidence
	x.BlockedBy, outages = e.whyBehind(tp, p)
	x.Evidence = append([]model.Evidence{e.stateEvidence(tp), e.settingEvidence(tp.Topic, p.Leader(), config.MinISR)}, outages...)
}

func (e *explainer) explainUnderReplicated(tp model.TopicPartition, p *model.Partition, x *model.Cause) {
	var outages []model.Evidence
	x.BlockedBy, outages = e.whyBehind(tp, p)
	x.Evidence = append([]model.Evidence{e.stateEvidence(tp)}, outages...)
	reasons, explained := e.outOfSyncReasons(tp, p)
	if !explained || e.obstacle(tp, p) == state.TooFewInSync { // the refusal has the reasons
		return
	}
	x.Subject = "it " + someInSync(p) + becauseClause(reasons)
	if progress := e.Progress(tp, outOfSync(p)); progress != nil {
		x.Subject += " (" + progress.String() + ")"
	}
}

// someInSync returns a phrase such as "has only 2 of 3 replicas in sync" for an under-replicated partition.
func someInSync(p *model.Partition) string {
	inSync := slices.DeleteFunc(slices.Clone(p.ISR()), p.IsObserver)
	return fmt.Sprintf("has only %d of %s in sync", len(inSync), model.Plural(len(p.SyncReplicas()), "replica"))
}

func (e *explainer) explainNotPreferred(tp model.TopicPartition, p *model.Partition, x *model.Cause) {
	head := p.Assignment.Replicas[0]
	x.Subject = fmt.Sprintf("broker %d is preferred", head)
	if why := e.notElectable(tp); why != "" {
		x.Subject += " but cannot be elected: " + why
		x.Resumes = advise(fmt.Sprintf("run a preferred election once broker %d is in sync", head))
		if e.brokerFault(head) != "" || e.flapRoot(tp, head) != "" {
			x.Resumes = e.hints(seeBroker(head))
		}
	} else {
		switch auto := e.balancer(); {
		case e.electionSkews(), e.concentratedTopics()[tp.Topic]:
			x.Subject += butElectionSkews
		case auto.paused || auto.perhapsPaused:
			x.Subject += "; " + e.pausedBalancer(auto).Subject
		case auto.on:
			x.Resumes = e.hints(wait("wait for automatic balancing"))
		}
	}
}

// addLagCause adds evidence to x showing why the broker is lagging. It examines only the first few
// of the given partitions and uses the first reason it finds.
func (e *explainer) addLagCause(x *model.Cause, id int32, lagging []model.TopicPartition) {
	if first, _, _ := e.firstLagCause(id, lagging); first != nil {
		x.Evidence = append(x.Evidence, first.Evidence...)
	}
}

// explainMove fills in x with a description of tp's reassignment. The description depends only on
// the reassignment's stage, so all findings about that reassignment share the same cause.
func (e *explainer) explainMove(tp model.TopicPartition, p *model.Partition, x *model.Cause) {
	x.What, x.Subject = string(ReassignmentInProgress), "its reassignment to "+brokers(p.Assignment.Target())
	x.Evidence = []model.Evidence{e.assignmentEvidence(tp, p), e.stateEvidence(tp)}
	switch m := e.moveOf(tp, p); m.stage {
	case toNobody:
		x.Subject = "it is being removed from all its brokers"
	case withoutLeader:
		x.Subject += " is waiting for the partition to get a leader"
	case targetsOffline:
		blockedBy, outages := e.outages(tp, m.offline)
		x.What, x.BlockedBy = string(ReassignmentTargetMissing), blockedBy
		x.Subject += " is blocked by " + brokers(m.offline)
		x.Evidence = append(x.Evidence, outages...)
	case copying:
		x.Subject += " is waiting for " + brokers(m.lagging) + " to catch up"
		if progress := e.Progress(tp, m.lagging); progress != nil {
			x.Subject += " (" + progress.String() + ")"
		}
		if limits := e.throttle(tp, p); limits != nil {
			x.What = string(ReassignmentThrottled)
			x.Subject += ", and replication is throttled"
			x.Evidence = append(x.Evidence, limits...)
		}
	case copied:
		x.What = string(ReassignmentCompleteInISR)
		x.Subject = "the controller has not noticed that " + x.Subject + " is done"
	}
}
