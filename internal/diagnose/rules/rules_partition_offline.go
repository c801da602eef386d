package rules

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/frame"
)

// This file checks for partitions that have lost their leader, and warns if the election that brings one
// back online will lose records.

var offlinePartitionRule = Rule{
	Kind:           OfflinePartition,
	Severity:       finding.SeverityError,
	Needs:          state.States,
	Description:    "a partition has no live leader",
	Summary:        "%d partitions are offline",
	Label:          "offline",
	CheckPartition: findOfflinePartition,
	CheckLogs:      findOfflinePartitionInLogs,
	DatedBy:        znodesDatingOutage,
	PendingTask:    offlinePartitionTask,
	MayBeTornRead:  offlinePartitionMayBeTorn,
	CoveredBy:      anyBlockingCause,
	Remedies: []Proposer{
		perPartition((*remedyPlanner).repairPartitionZnodes),
		startBrokers,
		moveControllerElsewhere,
		startReplicasBeforeElection,
		proposeUncleanElections,
		perPartition((*remedyPlanner).forceElection),
	},
	IsFixed: fixedWhenPartitionIsOnline,
}

// findOfflinePartition reports a partition that has no live leader, with the main reason:
//
//	orders-0 is offline: it has no leader, and only broker 2 could lead it without losing records
func findOfflinePartition(pass *checkPass, tp model.TopicPartition, p *model.Partition) {
	if !pass.shouldCheckInState(tp, p, model.OfflinePartition) {
		return
	}
	if pass.isServedDespiteZnode(tp) {
		return // the brokers have a leader for it, whatever its state znode says
	}
	if pass.znodes.MayBeServedWithoutZooKeeper(tp) {
		return // an unregistered broker still acts as its leader; the ZombieBroker finding names the partition
	}

	f := aboutPartition(tp)
	f.Headline = fmt.Sprintf("%s is offline", tp)
	f.Text = f.Headline + ": " + pass.whyPartitionIsOffline(tp, p)
	f.Because = pass.offlinePartitionCauseID(tp, p)
	pass.report(f)
}

// whyPartitionIsOffline returns a clause that gives the main reason why p is offline.
func (pass *checkPass) whyPartitionIsOffline(tp model.TopicPartition, p *model.Partition) string {
	if pass.knowsOnlyLeaderAndISR() {
		return pass.leaderlessCause(tp, p).Text
	}
	mainReason := pass.mainOfflineKeyword(tp)
	return pass.whyNotOnline(tp, p, mainReason)
}

// offlinePartitionCauseID returns the ID of the root cause of p's outage, such as a broker that is down, or ""
// if it is unknown.
func (pass *checkPass) offlinePartitionCauseID(tp model.TopicPartition, p *model.Partition) string {
	if !pass.knowsOnlyLeaderAndISR() {
		return pass.firstOfflineCauseID(tp, lastLeaderThenISR(p))
	}
	if pass.topicsWithoutISRs()[tp.Topic] {
		return topicWithoutISRsCauseID(tp.Topic)
	}
	return pass.firstDownBrokerCauseID(awaitedReplicas(p))
}

// lastLeaderThenISR returns the brokers that could have kept p online, in the order in which to blame them.
func lastLeaderThenISR(p *model.Partition) []int32 { return append([]int32{p.Leader()}, p.ISR()...) }

// findOfflinePartitionInLogs is the check for a cluster whose state was rebuilt from Kafka's log files.
func findOfflinePartitionInLogs(pass *checkPass, _ *frame.Frame) {
	for tp, p := range partitionsNotBeingDeleted(pass.view) {
		if p.State == model.OfflinePartition {
			pass.reportf(aboutPartition(tp), "%s is offline", tp)
		}
	}
}

// znodesDatingOutage returns the znodes whose last write tells when the outage began. There are none if the
// state znode still names the dead leader, because a broker's registration vanishes without leaving a timestamp.
func znodesDatingOutage(c *knownCluster, f *finding.Finding) (paths []string) {
	if c.view.Partition(partitionOf(f)).Leader() != model.NoLeader {
		return nil
	}
	return datedByPartitionState(c, f)
}

// offlinePartitionTask returns the controller's task of replacing the dead leader, provided that an
// in-sync replica is up to take over. There is no progress text, because the outage already affects
// clients and must be reported however recent it is.
func offlinePartitionTask(c *knownCluster, f *finding.Finding) (task state.TaskID, progressText string) {
	tp := partitionOf(f)
	leader := c.view.Partition(tp).Leader()
	if c.hasOnlineCleanCandidate(tp) && leader >= 0 {
		return state.TaskID{Kind: state.ReplaceBroker, Broker: leader}, ""
	}
	return state.TaskID{}, ""
}

// offlinePartitionMayBeTorn reports whether the outage may be only the result of a torn read, that
// is, of reading znodes while they were changing.
func offlinePartitionMayBeTorn(c *knownCluster, f *finding.Finding) bool {
	tp := partitionOf(f)
	p := c.view.Partition(tp)
	if !slices.ContainsFunc(p.ISR(), c.view.IsLive) {
		return false // no in-sync replica is live, so none can have taken over
	}
	if p.Leader() == model.NoLeader && !c.znodes.UnstablePaths().Topic(tp.Topic) {
		return false // the state znode itself names no leader, and the topic didn't change during the read
	}
	return partitionKeptChanging(c, f)
}

var uncleanElectionImminentRule = Rule{
	Kind:     UncleanElectionImminent,
	Severity: finding.SeverityError,
	Needs:    state.ZooKeeperMode | state.States | state.TopicSettings | state.Deletions,
	Description: "the next election will lose records, " +
		"because only out-of-sync replicas are up and unclean election is enabled",
	Summary:        "%d partitions will lose records in the next election",
	CheckPartition: findUncleanElectionImminent,
	Explain:        withFindingPartition(explainUncleanElectionImminent),
	Remedies:       []Proposer{startBrokers, perFinding(fixUncleanElectionImminent)},
}

func findUncleanElectionImminent(pass *checkPass, tp model.TopicPartition, p *model.Partition) {
	if !pass.shouldCheckInState(tp, p, model.OfflinePartition) || len(pass.onlineReplicas(tp)) == 0 {
		return
	}

	// Work out the election that the controller would hold, with the topic's current settings.
	election := pass.successfulElection(tp, model.OfflineStrategy)
	if election == nil || !election.Unclean {
		return
	}

	f := aboutPartition(tp)
	f.Because = pass.firstOfflineCauseID(tp, lastLeaderThenISR(p))
	warning := fmt.Sprintf("the next election will make broker %d the leader of %s and lose records",
		election.Leader, tp)
	if pass.isPastedOutput() {
		f.Headline = warning
		f.Text = warning + ": unclean election is enabled but doesn't seem to be in effect. " +
			"The controller may not have been restarted since it was enabled"
	} else {
		f.Text = warning
	}
	pass.report(f)
}

func explainUncleanElectionImminent(
	e *explanationBuilder, tp model.TopicPartition, p *model.Partition, cause *finding.Cause,
) {
	cause.Text = describeImminentLoss(e.successfulElection(tp, model.OfflineUncleanStrategy), p)
	cause.Blocking = true
	cause.Evidence = []finding.Evidence{
		e.stateEvidence(tp),
		e.settingEvidence(tp.Topic, e.controllerStatus().ID, model.UncleanSetting),
	}
}

// describeImminentLoss says which records an unclean election of p would lose. election is nil if no
// replica could be elected.
func describeImminentLoss(election *model.Verdict, p *model.Partition) string {
	const headline = "the next election will lose records"
	switch {
	case election == nil:
		return headline
	case len(p.Leadership.ISR) == 0:
		return fmt.Sprintf("%s: broker %d would become the leader, and any records it is missing would be lost",
			headline, election.Leader)
	default:
		return fmt.Sprintf("%s: broker %d would become the leader, and records that exist only on %s would be lost",
			headline, election.Leader, model.NameBrokers(p.Leadership.ISR))
	}
}

func fixUncleanElectionImminent(rp *remedyPlanner, f *finding.Finding) []Plan {
	return []Plan{rp.disableUncleanBeforeAnyElection(partitionOf(f).Topic)}
}
