package rules

import (
	"fmt"
	"slices"
	"strings"

	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/model"
)

// This file explains why a partition isn't online. state.Why returns a keyword, such as
// state.NoLiveIsrMember, for each reason that applies. rootKeyword picks the most fundamental one, and
// notOnlineCause turns a keyword into a model.Cause, which is a sentence (Subject) with its evidence.

// rootFirst orders the keywords of state.Why so that causes come before their consequences.
var rootFirst = []string{
	state.TopicDeleting,
	state.StateZnodeUnparsable,
	state.AssignmentEmpty,
	state.NewerControllerEpoch,
	state.ElectableNow,
	state.NoLiveIsrMember,
	state.IsrEmpty,
	state.LiveIsrNotAssigned,
	state.NoLiveReplica,
	state.NoStateZnode,
	state.UncleanElectionDisabled,
	state.LeaderNone,
	state.LeaderNotLive,
}

// offlineKeywords returns keywords that explain why tp isn't online, as computed by state.Why. It omits any
// keyword that may just be the result of an unreadable znode.
func (c *knownCluster) offlineKeywords(tp model.TopicPartition) []string {
	return slices.DeleteFunc(state.Why(c.view, tp, c.allowsUnclean), func(keyword string) bool {
		needsUnknownEpoch := keyword == state.NewerControllerEpoch && c.epochUnknown()
		return needsUnknownEpoch || c.znodes.CannotTell(keyword, tp.Topic)
	})
}

// rootKeyword returns the keyword for the most fundamental reason that tp isn't online. It returns ""
// if there is none, which can happen between two controller steps.
func (c *knownCluster) rootKeyword(tp model.TopicPartition) string {
	keywords := c.offlineKeywords(tp)
	for _, keyword := range rootFirst {
		if slices.Contains(keywords, keyword) {
			return keyword
		}
	}
	return ""
}

// whyNotOnline briefly describes the main reason that a partition isn't online, given the keyword
// that rootKeyword returned for it.
func (c *knownCluster) whyNotOnline(tp model.TopicPartition, p *model.Partition, keyword string) string {
	// These reasons can affect all partitions at once, so avoid the cost of collecting their evidence.
	switch keyword {
	case "":
		return "the controller has not determined its state"
	case state.NoStateZnode:
		return c.whyNotCreated(tp)
	case state.NoLiveIsrMember:
		if len(c.halfDeleted()) == 0 {
			return c.describeLostISR(p.Leadership.ISR)
		}
	}
	return c.notOnlineCause(tp, p, keyword).Subject
}

// stateEvidence returns evidence of tp's leader and ISR, taken from its state znode or from the
// controller's in-memory state.
func (c *knownCluster) stateEvidence(tp model.TopicPartition) model.Evidence {
	path := model.TopicPartitionStatePath(tp)
	p := c.view.Partition(tp)
	if p == nil || p.Leadership == nil {
		text := "the partition's state"
		if p != nil && p.Unreadable != "" {
			text = c.describeUnreadable(path, p.Unreadable)
		}
		return c.citeZnode(path, text, "the partition never had a leader, or its state was deleted")
	}

	l := p.Leadership
	if c.pasted() {
		return pasteEvidence("%s has leader %s, ISR %s", tp, model.LeaderName(l.Leader), model.IDsOrNone(l.ISR))
	}
	text := fmt.Sprintf("leader %d, leader epoch %d, ISR %s, controller epoch %d",
		l.Leader, l.LeaderEpoch, model.IDsOrNone(l.ISR), l.ControllerEpoch)
	if l.Recovery == model.Recovering {
		text += ", recovering from an unclean election"
	}

	// The partition epoch is the version of the state znode that the controller last saw.
	evidence := c.citeZnode(path, text, "in memory "+text)
	if evidence.Version != nil && *evidence.Version != l.PartitionEpoch {
		evidence.Says = fmt.Sprintf("changed since the controller read version %d: %s", l.PartitionEpoch, text)
	}
	return evidence
}

// assignmentEvidence returns evidence of p's replicas, including any reassignment.
func (c *knownCluster) assignmentEvidence(tp model.TopicPartition, p *model.Partition) model.Evidence {
	a := p.Assignment
	text := fmt.Sprintf("partition %d has replicas %s", tp.Partition, model.IDsOrNone(a.Replicas))
	if a.IsBeingReassigned() {
		text += fmt.Sprintf(", adding %s, removing %s", model.IDsOrNone(a.Adding), model.IDsOrNone(a.Removing))
	}
	return c.citeTopic(tp.Topic, text, "there is no such topic, but the controller remembers it")
}

// epochEvidence returns evidence of the controller epoch in /controller_epoch. It also mentions the
// in-memory epoch if that differs, as it does once another broker has become the controller.
func (c *knownCluster) epochEvidence() model.Evidence {
	evidence := c.citeZnode(model.ControllerEpochPath, fmt.Sprintf("controller epoch %d", c.view.Epoch), "treated as 0")
	z, ok := c.readZnode(model.ControllerEpochPath)
	if !c.knows(state.ControllerMemory) || !ok {
		return evidence
	}

	storedEpoch, err := model.DecodeControllerEpoch(z.Path, z.Data)
	switch {
	case err != nil:
		evidence.Says = fmt.Sprintf("cannot be read; in memory controller epoch %d", c.view.Epoch)
	case storedEpoch != c.view.Epoch:
		evidence.Says = fmt.Sprintf("controller epoch %d; in memory %d", storedEpoch, c.view.Epoch)
	}
	return evidence
}

// preview returns the result that an election with the given strategy would have for tp.
func (c *knownCluster) preview(tp model.TopicPartition, strategy model.Strategy) *model.PreviewResult {
	allowsUnclean := func(topic string) (bool, error) { return c.allowsUnclean(topic), nil }
	results := engine.Preview(c.view, c.protocol(), strategy, []model.TopicPartition{tp}, allowsUnclean)
	return &results[0]
}

// elected returns the outcome of an election for tp, or nil if no leader would be elected.
func (c *knownCluster) elected(tp model.TopicPartition, strategy model.Strategy) *model.Verdict {
	if result := c.preview(tp, strategy); result.Verdict.New != nil {
		return &result.Verdict
	}
	return nil
}

// notOnlineCause returns a cause, with evidence, that explains why a partition isn't online. The keyword
// selects the reason and is one of those from state.Why.
func (c *knownCluster) notOnlineCause(tp model.TopicPartition, p *model.Partition, keyword string) model.Cause {
	cause := model.Cause{What: keyword, Holds: true, Evidence: []model.Evidence{c.stateEvidence(tp)}}

	switch keyword {
	case state.NoStateZnode:
		cause.Subject = c.whyNotCreated(tp)
		if c.overlooksStateZnode(tp) {
			inMemory := memoryEvidence("partition %s is %s, without a leader", tp, c.view.PartitionState(tp))
			cause.Evidence = append(cause.Evidence, inMemory)
		}

	case state.StateZnodeUnparsable:
		cause.Subject = "its state znode cannot be read"

	case state.AssignmentEmpty:
		cause.Subject = "no broker has a replica of it"
		cause.Evidence = []model.Evidence{c.assignmentEvidence(tp, p)}

	case state.NoLiveReplica:
		cause.Subject = "all its replicas are offline"
		cause.Evidence = []model.Evidence{c.assignmentEvidence(tp, p)}
		cause.Evidence = append(cause.Evidence, c.offlineReplicaEvidence(tp, p.Assignment.Replicas)...)
		cause.BlockedBy, _ = c.outages(tp, c.cleanCandidates(p))

	case state.LeaderNone:
		cause.Subject = "it has no leader"

	case state.LeaderNotLive:
		cause.Subject = fmt.Sprintf("its last leader, broker %d, is offline", p.Leadership.Leader)
		cause.Evidence = append(cause.Evidence, c.offlineReplicaEvidence(tp, []int32{p.Leadership.Leader})...)

	case state.IsrEmpty:
		cause.Subject = "no replica is in sync"

	case state.NoLiveIsrMember:
		cause.Subject = c.describeLostISR(p.Leadership.ISR)
		c.blameHalfDeletion(&cause, tp)
		cause.Evidence = append(cause.Evidence, c.offlineReplicaEvidence(tp, p.Leadership.ISR)...)
		cause.BlockedBy, _ = c.outages(tp, c.cleanCandidates(p))

	case state.LiveIsrNotAssigned:
		cause.Subject = "its ISR lists only brokers that are not in its assignment"
		cause.Evidence = append(cause.Evidence, c.assignmentEvidence(tp, p))
		cause.BlockedBy, _ = c.outages(tp, c.cleanCandidates(p))

	case state.NewerControllerEpoch:
		c.blameNewerEpoch(&cause, p)

	case state.ElectableNow:
		c.blameMissingElection(&cause, tp)
		c.blameHalfDeletion(&cause, tp)

	case state.UncleanElectionDisabled:
		c.blameUncleanSetting(&cause, tp)

	case state.TopicDeleting:
		cause.Subject = topicIsMarked
		cause.Evidence = []model.Evidence{c.markerEvidence(tp.Topic)}
	}
	return cause
}

const topicIsMarked = "its topic is marked for deletion"

// describeLostISR describes why none of a partition's in-sync replicas is available to lead it.
func (c *knownCluster) describeLostISR(isr []int32) string {
	onlyOffline := c.isrIsOnlyOffline(isr)
	switch {
	case onlyOffline && len(isr) == 1:
		return fmt.Sprintf("its only in-sync replica, on broker %d, is offline", isr[0])
	case onlyOffline:
		return fmt.Sprintf("its in-sync replicas, on %s, are all offline", nameBrokers(isr))
	case slices.ContainsFunc(isr, c.hasUnparsableRegistration):
		return fmt.Sprintf("its in-sync replicas are on %s, and their registrations cannot be read", nameBrokers(isr))
	case len(isr) == 1:
		return fmt.Sprintf("its only in-sync replica is on broker %d, which is %s", isr[0], c.describeAbsence(isr[0]))
	}
	return fmt.Sprintf("its in-sync replicas are on %s, which are all %s", nameBrokers(isr), c.describeAbsence(isr...))
}

// isrIsOnlyOffline reports whether at least one broker in isr is registered and none has an unparsable
// registration. In that case, dead brokers can't be the only reason that the ISR is unavailable.
func (c *knownCluster) isrIsOnlyOffline(isr []int32) bool {
	return slices.ContainsFunc(isr, c.view.IsLiveOrShuttingDown) &&
		!slices.ContainsFunc(isr, c.hasUnparsableRegistration)
}

// whyNotCreated describes why a partition has no state znode. The controller normally creates the
// znode when it first sees the topic and retries whenever a broker starts or stops.
func (c *knownCluster) whyNotCreated(tp model.TopicPartition) string {
	const missing = "its state znode does not exist"
	if c.view.IsQueued(tp.Topic) {
		return missing + ", and nothing will create it while the topic is marked for deletion"
	}
	if c.znodes.IsAdded(tp) {
		return "it was added to its topic, and the controller has not created its state znode yet"
	}

	leftover := c.leftover(tp)
	switch {
	case leftover == state.LostState && c.znodes.ReplacesRemovedTopic(tp.Topic):
		return "its topic was removed by hand and recreated, and the controller probably still remembers the old one"
	case leftover == state.LostState && c.mayBeNew(tp):
		return missing + ", nor do those of the topic's other partitions. " +
			"Either the controller never wrote them or they were removed by hand"
	case leftover == state.LostState:
		return missing + "; if it was removed by hand, the brokers still remember the old leader epoch " +
			"and would ignore a new controller that resets it to 0"
	case leftover == state.EarlierTopic:
		return missing + ", probably because the controller remembers an earlier topic with this name " +
			"that was removed by hand; " + earlierTopicHarm
	case c.overlooksStateZnode(tp):
		return "the controller doesn't know about its state znode and keeps failing to create it"
	}
	return missing
}

// overlooksStateZnode reports whether the controller is trying to create tp's state znode, unaware
// that it already exists.
func (c *knownCluster) overlooksStateZnode(tp model.TopicPartition) bool {
	return c.knows(state.ControllerMemory) &&
		c.elected(tp, model.OfflineStrategy) != nil &&
		c.lookup(model.TopicPartitionStatePath(tp)).Exists
}

// offlineReplicaEvidence returns evidence of why tp's replicas on the given brokers are offline.
func (c *knownCluster) offlineReplicaEvidence(tp model.TopicPartition, ids []int32) []model.Evidence {
	_, evidence := c.outages(tp, ids)
	return evidence
}

// cleanCandidates returns the brokers that could lead p after a clean election if they were up. These are
// its in-sync replicas, or all its replicas if it has never had a leader.
func (c *knownCluster) cleanCandidates(p *model.Partition) (ids []int32) {
	for _, id := range p.Assignment.Replicas {
		isEligible := p.Leadership == nil || slices.Contains(p.Leadership.ISR, id)
		if isEligible && !slices.Contains(ids, id) {
			ids = append(ids, id)
		}
	}
	return ids
}

// blameNewerEpoch fills in the cause for a partition whose state was written in a later controller epoch.
func (c *knownCluster) blameNewerEpoch(cause *model.Cause, p *model.Partition) {
	cause.Subject = fmt.Sprintf("its state was written in controller epoch %d, so a controller in epoch %d cannot change it",
		p.Leadership.ControllerEpoch, c.view.Epoch)
	cause.Evidence = append(cause.Evidence, c.epochEvidence())
}

// blameMissingElection fills in the cause for a partition that could have a leader but doesn't. It names the
// obstacle to the election if one is known.
func (c *knownCluster) blameMissingElection(cause *model.Cause, tp model.TopicPartition) {
	cause.Subject = "a leader could be elected, but the controller has not elected one"
	cause.Evidence = append(cause.Evidence, c.controllerEvidence())
	if verdict := c.elected(tp, model.OfflineStrategy); verdict != nil {
		cause.Subject = fmt.Sprintf("broker %d could lead it but has not been elected", verdict.Leader)
	}

	// An ACL on the state znode keeps the controller out, or may do so.
	path := model.TopicPartitionStatePath(tp)
	if identities := c.znodes.Writers(path); identities != nil {
		writers := strings.Join(identities, ", ")
		cause.Subject = fmt.Sprintf("the controller has no permission to write its state (only %s can)", writers)
		cause.Evidence = append(cause.Evidence, c.citeZnode(path, "its ACL lets only "+writers+" write", ""))
		return
	}
	if writers := model.Printable(strings.Join(c.doubtfulWriters(tp), ", ")); writers != "" {
		cause.Subject = "only " + writers + " may write its state; " +
			"unless the brokers authenticate as that identity, the controller cannot elect a leader"
		cause.Evidence = append(cause.Evidence, c.citeZnode(path, "its ACL lets only "+writers+" write", ""))
		return
	}

	// An invalid config, possibly on another topic, makes the election fail.
	if culprit, err := c.electionFailure(); err != nil {
		cause.Subject = "the controller elects leaders for all offline partitions in one batch, " +
			"which fails because of a setting on " + culprit.Topic
		configEvidence := c.citeZnode(model.TopicConfigPath(culprit.Topic), err.Error(), "")
		cause.Evidence = append(cause.Evidence, configEvidence, c.stateEvidence(culprit))
	}
}

// failingElection returns a partition whose topic config makes the election of all offline
// partitions fail, and the resulting error. The error is nil if there is no such partition.
func (c *knownCluster) failingElection() (model.TopicPartition, error) {
	return state.FailingElection(c.view, c.readZnode)
}

// blameUncleanSetting fills in the cause for a partition that only an unclean election could bring online.
func (c *knownCluster) blameUncleanSetting(cause *model.Cause, tp model.TopicPartition) {
	cause.Evidence = append(cause.Evidence, c.settingEvidence(tp.Topic, c.controllerStatus().ID, model.UncleanSetting))
	cause.Subject = "its other replicas are not in sync, and unclean election is off"
	if c.mayBeUnclean(tp.Topic) {
		cause.Subject += " by default (kstate can't see the actual setting)"
	}
}

// doubtfulWriters returns the identities that may write tp's state znode. It returns them only if
// the partition is offline and kstate can't tell whether the brokers have write access. Otherwise
// it returns nil.
func (c *knownCluster) doubtfulWriters(tp model.TopicPartition) []string {
	if c.view.PartitionState(tp) != model.OfflinePartition {
		return nil
	}

	writers := c.facts.Snapshot.Granted(model.TopicPartitionStatePath(tp), "w")
	if writers == nil || slices.Contains(writers, "world:anyone") {
		return nil
	}
	if c.facts.Snapshot.ACLs() != nil {
		return nil // the controller's identity is known, so there is no doubt
	}
	return writers
}

// leftover classifies the data that brokers still hold for a partition with no usable state znode.
func (c *knownCluster) leftover(tp model.TopicPartition) state.Leftover {
	return c.znodes.Leftover(tp)
}

// mayBeNew reports whether tp may never have been initialized. It returns true if the topic has no
// partition znodes and no live replica is known to have a log.
func (c *knownCluster) mayBeNew(tp model.TopicPartition) bool {
	if c.facts.Snapshot == nil || c.facts.Snapshot.Znodes.Find(model.TopicPartitionsPath(tp.Topic)) != nil {
		return false
	}

	for _, id := range c.liveReplicas(tp) {
		if _, hasLog := c.answers().Log(id, tp); hasLog {
			return false
		}
	}
	return true
}

// liveReplicas returns tp's replicas whose brokers are live, without duplicates.
func (c *knownCluster) liveReplicas(tp model.TopicPartition) []int32 {
	replicas := model.Distinct(c.view.Assignment(tp).Replicas)
	return slices.DeleteFunc(replicas, func(id int32) bool { return !c.view.IsLive(id) })
}

// writeObstacle returns the reason, if any, that a partition can't accept acks=all writes.
func (c *knownCluster) writeObstacle(tp model.TopicPartition, p *model.Partition) state.Obstacle {
	return c.minISR.TakesWrites(c.view, tp, p).Obstacle
}

// fromLaterEpoch reports whether p's state was written in a later controller epoch, which prevents
// the current controller from changing it.
func (c *knownCluster) fromLaterEpoch(p *model.Partition) bool {
	return p.Leadership != nil && p.Leadership.ControllerEpoch > c.view.Epoch && !c.epochUnknown()
}
