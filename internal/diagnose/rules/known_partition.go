package rules

import (
	"fmt"
	"slices"
	"strings"

	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/model"
)

// rootFirst sorts the words of why: first what explains the others.
var rootFirst = []string{state.TopicDeleting, state.StateZnodeUnparsable, state.AssignmentEmpty, state.NewerControllerEpoch, state.ElectableNow, state.NoLiveIsrMember,
	state.IsrEmpty, state.LiveIsrNotAssigned, state.NoLiveReplica, state.NoStateZnode, state.UncleanElectionDisabled, state.LeaderNone, state.LeaderNotLive}

// why returns keywords that explain why tp isn't online, as computed by state.Why. It omits any
// keyword that may just be the result of an unreadable znode.
func (c *knownCluster) why(tp model.TopicPartition) []string {
	return slices.DeleteFunc(state.Why(c.view, tp, c.unclean), func(word string) bool {
		return word == state.NewerControllerEpoch && c.noEpoch() || c.znodes.CannotTell(word, tp.Topic)
	})
}

// rootWord returns the keyword for the most fundamental reason that tp isn't online. It returns ""
// if there is none, which can happen between two controller steps.
func (c *knownCluster) rootWord(tp model.TopicPartition) string {
	why := c.why(tp)
	if i := slices.IndexFunc(rootFirst, func(word string) bool { return slices.Contains(why, word) }); i >= 0 {
		return rootFirst[i]
	}
	return ""
}

// whyNotOnline briefly describes the main reason that a partition isn't online. The last argument
// is the keyword that rootWord returned for the partition.
func (c *knownCluster) whyNotOnline(tp model.TopicPartition, p *model.Partition, word string) string {
	switch word { // these can hit all partitions at once, and their evidence is dear
	case "":
		return "the controller has not determined its state"
	case state.NoStateZnode:
		return c.whyNotCreated(tp)
	case state.NoLiveIsrMember:
		if len(c.halfDeleted()) == 0 {
			return c.lostISR(p.Leadership.ISR)
		}
	}
	return c.notOnline(tp, p, word).Subject
}

// stateEvidence returns evidence of tp's leader and ISR, taken from its state znode or from the
// controller's in-memory state.
func (c *knownCluster) stateEvidence(tp model.TopicPartition) model.Evidence {
	path := model.TopicPartitionStatePath(tp)
	p := c.view.Partition(tp)
	if p == nil || p.Leadership == nil {
		says := "the partition's state"
		if p != nil && p.Unreadable != "" {
			says = c.unreadable(path, p.Unreadable)
		}
		return c.at(path, says, "the partition never had a leader, or its state was deleted")
	}
	l := p.Leadership
	if c.pasted() {
		return inPaste("%s has leader %s, ISR %s", tp, model.LeaderName(l.Leader), model.IDsOrNone(l.ISR))
	}
	says := fmt.Sprintf("leader %d, leader epoch %d, ISR %s, controller epoch %d", l.Leader, l.LeaderEpoch, model.IDsOrNone(l.ISR), l.ControllerEpoch)
	if l.Recovery == model.Recovering {
		says += ", recovering from an unclean election"
	}
	ev := c.at(path, says, "in memory "+says)
	if ev.Version != nil && *ev.Version != l.PartitionEpoch {
		ev.Says = fmt.Sprintf("changed since the controller read version %d: %s", l.PartitionEpoch, says)
	}
	return ev
}

func (c *knownCluster) assignmentEvidence(tp model.TopicPartition, p *model.Partition) model.Evidence {
	a := p.Assignment
	says := fmt.Sprintf("partition %d has replicas %s", tp.Partition, model.IDsOrNone(a.Replicas))
	if a.IsBeingReassigned() {
		says += fmt.Sprintf(", adding %s, removing %s", model.IDsOrNone(a.Adding), model.IDsOrNone(a.Removing))
	}
	return c.atTopic(tp.Topic, says, "there is no such topic, but the controller remembers it")
}

// epochEvidence returns evidence of the controller epoch in /controller_epoch. It also mentions the
// in-memory epoch if that differs, as it does once another broker has become the controller.
func (c *knownCluster) epochEvidence() model.Evidence {
	ev := c.at(model.ControllerEpochPath, fmt.Sprintf("controller epoch %d", c.view.Epoch), "treated as 0")
	z, ok := c.data(model.ControllerEpochPath)
	if !c.knows(state.ControllerMemory) || !ok {
		return ev
	}
	switch epoch, err := model.DecodeControllerEpoch(z.Path, z.Data); {
	case err != nil:
		ev.Says = fmt.Sprintf("cannot be read; in memory controller epoch %d", c.view.Epoch)
	case epoch != c.view.Epoch:
		ev.Says = fmt.Sprintf("controller epoch %d; in memory %d", epoch, c.view.Epoch)
	}
	return ev
}

// preview returns the result that an election with strategy s would have for tp.
func (c *knownCluster) preview(tp model.TopicPartition, s model.Strategy) *model.PreviewResult {
	return &engine.Preview(c.view, c.protocol(), s, []model.TopicPartition{tp}, func(topic string) (bool, error) { return c.unclean(topic), nil })[0]
}

// elected returns the outcome of an election with strategy s for tp, or nil if no leader would be elected.
func (c *knownCluster) elected(tp model.TopicPartition, s model.Strategy) *model.Verdict {
	if r := c.preview(tp, s); r.Verdict.New != nil {
		return &r.Verdict
	}
	return nil
}

// notOnline returns a cause, with evidence, that explains why a partition isn't online. The last
// argument selects the reason and is one of the keywords from state.Why.
func (c *knownCluster) notOnline(tp model.TopicPartition, p *model.Partition, word string) model.Cause {
	x := model.Cause{What: word, Holds: true, Evidence: []model.Evidence{c.stateEvidence(tp)}}
	switch word {
	case state.NoStateZnode:
		c.notCreated(&x, tp)
	case state.StateZnodeUnparsable:
		x.Subject = "its state znode cannot be read"
	case state.AssignmentEmpty:
		x.Subject = "no broker has a replica of it"
		x.Evidence = []model.Evidence{c.assignmentEvidence(tp, p)}
	case state.NoLiveReplica:
		x.Subject = "all its replicas are offline"
		x.Evidence = append([]model.Evidence{c.assignmentEvidence(tp, p)}, c.offlineReplicas(tp, p.Assignment.Replicas)...)
		x.BlockedBy, _ = c.outages(tp, c.returning(p))
	case state.LeaderNone:
		x.Subject = "it has no leader"
	case state.LeaderNotLive:
		x.Subject = fmt.Sprintf("its last leader, broker %d, is offline", p.Leadership.Leader)
		x.Evidence = append(x.Evidence, c.offlineReplicas(tp, []int32{p.Leadership.Leader})...)
	case state.IsrEmpty:
		x.Subject = "no replica is in sync"
	case state.NoLiveIsrMember:
		x.Subject = c.lostISR(p.Leadership.ISR)
		c.blameHalfDeletion(&x, tp)
		x.Evidence = append(x.Evidence, c.offlineReplicas(tp, p.Leadership.ISR)...)
		x.BlockedBy, _ = c.outages(tp, c.returning(p))
	case state.LiveIsrNotAssigned:
		x.Subject = "its ISR lists only brokers that are not in its assignment"
		x.Evidence = append(x.Evidence, c.assignmentEvidence(tp, p))
		x.BlockedBy, _ = c.outages(tp, c.returning(p))
	case state.NewerControllerEpoch:
		c.newerEpoch(&x, p)
	case state.ElectableNow:
		c.electable(&x, tp)
		c.blameHalfDeletion(&x, tp)
	case state.UncleanElectionDisabled:
		c.uncleanOff(&x, tp)
	case state.TopicDeleting:
		x.Subject, x.Evidence = topicIsMarked, []model.Evidence{c.markerEvidence(tp.Topic)}
	}
	return x
}

const topicIsMarked = "its topic is marked for deletion"

// lostISR describes why none of a partition's in-sync replicas is available to lead it.
func (c *knownCluster) lostISR(isr []int32) string {
	switch offline := c.isrIsOnlyOffline(isr); {
	case offline && len(isr) == 1:
		return fmt.Sprintf("its only in-sync replica, on broker %d, is offline", isr[0])
	case offline:
		return fmt.Sprintf("its in-sync replicas, on %s, are all offline", brokers(isr))
	case slices.ContainsFunc(isr, c.hasUnparsableRegistration):
		return fmt.Sprintf("its in-sync replicas are on %s, and their registrations cannot be read", brokers(isr))
	case len(isr) == 1:
		return fmt.Sprintf("its only in-sync replica is on broker %d, which is %s", isr[0], c.absence(isr[0]))
	}
	return fmt.Sprintf("its in-sync replicas are on %s, which are all %s", brokers(isr), c.absence(isr...))
}

// isrIsOnlyOffline reports whether at least one broker in isr is registered and none has an unparsable
// registration. In that case, dead brokers can't be the only reason that the ISR is unavailable.
func (c *knownCluster) isrIsOnlyOffline(isr []int32) bool {
	return slices.ContainsFunc(isr, c.view.IsLiveOrShuttingDown) && !slices.ContainsFunc(isr, c.hasUnparsableRegistration)
}

// whyNotCreated describes why a partition has no state znode. The controller normally creates the
// znode when it first sees the topic and retries whenever a broker starts or stops.
func (c *knownCluster) whyNotCreated(tp model.TopicPartition) string {
	const missing = "its state znode does not exist"
	switch {
	case c.view.IsQueued(tp.Topic):
		return missing + ", and nothing will create it while the topic is marked for deletion"
	case c.znodes.IsAdded(tp):
		return "it was added to its topic, and the controller has not created its state znode yet"
	case c.leftover(tp) == state.LostState && c.znodes.ReplacesRemovedTopic(tp.Topic):
		return "its topic was removed by hand and recreated, and the controller probably still remembers the old one"
	case c.leftover(tp) == state.LostState && c.mayBeNew(tp):
		return missing + ", nor do those of the topic's other partitions. Either the controller never wrote them or they were removed by hand"
	case c.leftover(tp) == state.LostState:
		return missing + "; if it was removed by hand, the brokers still remember the old leader epoch and would ignore a new " +
			"controller that resets it to 0"
	case c.leftover(tp) == state.EarlierTopic:
		return missing + ", probably because the controller remembers an earlier topic with this name that was removed by hand; " + earlierTopicHarm
	case c.missedState(tp):
		return "the controller doesn't know about its state znode and keeps failing to create it"
	}
	return missing
}

// missedState reports whether the controller is trying to create tp's state znode, unaware that it
// already exists.
func (c *knownCluster) missedState(tp model.TopicPartition) bool {
	return c.knows(state.ControllerMemory) && c.elected(tp, model.OfflineStrategy) != nil && c.lookup(model.TopicPartitionStatePath(tp)).Exists
}

func (c *knownCluster) notCreated(x *model.Cause, tp model.TopicPartition) {
	x.Subject = c.whyNotCreated(tp)
	if c.missedState(tp) {
		x.Evidence = append(x.Evidence, remembers("partition %s is %s, without a leader", tp, c.view.PartitionState(tp)))
	}
}

// offlineReplicas returns evidence of why tp's replicas on the given brokers are offline.
func (c *knownCluster) offlineReplicas(tp model.TopicPartition, list []int32) []model.Evidence {
	_, evidence := c.outages(tp, list)
	return evidence
}

// returning returns the brokers that could lead p after a clean election if they were up. These are
// its in-sync replicas, or all its replicas if it has never had a leader.
func (c *knownCluster) returning(p *model.Partition) []int32 {
	var out []int32
	for _, id := range p.Assignment.Replicas {
		if !slices.Contains(out, id) && (p.Leadership == nil || slices.Contains(p.Leadership.ISR, id)) {
			out = append(out, id)
		}
	}
	return out
}

func (c *knownCluster) newerEpoch(x *model.Cause, p *model.Partition) {
	x.Subject = fmt.Sprintf("its state was written in controller epoch %d, "+
		"so a controller in epoch %d cannot change it", p.Leadership.ControllerEpoch, c.view.Epoch)
	x.Evidence = append(x.Evidence, c.epochEvidence())
}

func (c *knownCluster) electable(x *model.Cause, tp model.TopicPartition) {
	x.Subject = "a leader could be elected, but the controller has not elected one"
	x.Evidence = append(x.Evidence, c.controllerEvidence())
	if v := c.elected(tp, model.OfflineStrategy); v != nil {
		x.Subject = fmt.Sprintf("broker %d could lead it but has not been elected", v.Leader)
	}
	path := model.TopicPartitionStatePath(tp)
	if writers := c.znodes.Writers(path); writers != nil {
		x.Subject = fmt.Sprintf("the controller has no permission to write its state (only %s can)", strings.Join(writers, ", "))
		x.Evidence = append(x.Evidence, c.at(path, "its ACL lets only "+strings.Join(writers, ", ")+" write", ""))
		return
	}
	if writers := model.Printable(strings.Join(c.doubtfulWriters(tp), ", ")); writers != "" {
		x.Subject = "only " + writers + " may write its state; unless the brokers authenticate as that identity, the controller cannot elect a leader"
		x.Evidence = append(x.Evidence, c.at(path, "its ACL lets only "+writers+" write", ""))
		return
	}
	if other, err := c.failing(); err != nil {
		config := model.TopicConfigPath(other.Topic)
		x.Subject = fmt.Sprintf("the controller elects leaders for all offline partitions in one batch, which fails because of a setting "+
			"on %s", other.Topic)
		x.Evidence = append(x.Evidence, c.at(config, err.Error(), ""), c.stateEvidence(other))
	}
}

func (c *knownCluster) failingElection() (model.TopicPartition, error) {
	return state.FailingElection(c.view, c.data)
}

func (c *knownCluster) uncleanOff(x *model.Cause, tp model.TopicPartition) {
	from := c.settingEvidence(tp.Topic, c.status().ID, model.UncleanSetting)
	x.Subject = "its other replicas are not in sync, and unclean election is off"
	if c.mayBeUnclean(tp.Topic) {
		x.Subject += " by default (kstate can't see the actual setting)"
	}
	x.Evidence = append(x.Evidence, from)
}

// doubtfulWriters returns the identities that may write tp's state znode. It returns them only if
// the partition is offline and kstate can't tell whether the brokers have write access. Otherwise
// it returns nil.
func (c *knownCluster) doubtfulWriters(tp model.TopicPartition) []string {
	if c.view.PartitionState(tp) != model.OfflinePartition {
		return nil
	}
	writers := c.facts.Snapshot.Granted(model.TopicPartitionStatePath(tp), "w")
	if writers == nil || slices.Contains(writers, "world:anyone") || c.facts.Snapshot.ACLs() != nil {
		return nil
	}
	return writers
}

func (c *knownCluster) leftover(tp model.TopicPartition) state.Leftover {
	return c.znodes.Leftover(tp)
}

// mayBeNew reports whether tp may never have been initialized. It returns true if the topic has no
// partition znodes and no live replica is known to have a log.
func (c *knownCluster) mayBeNew(tp model.TopicPartition) bool {
	hasLog := func(id int32) bool {
		_, found := c.answers().Log(id, tp)
		return found
	}
	if c.facts.Snapshot == nil || c.facts.Snapshot.Znodes.Find(model.TopicPartitionsPath(tp.Topic)) != nil {
		return false
	}
	return !slices.ContainsFunc(c.liveReplicas(tp), hasLog)
}

func (c *knownCluster) liveReplicas(tp model.TopicPartition) []int32 {
	return slices.DeleteFunc(model.Distinct(c.view.Assignment(tp).Replicas), func(id int32) bool { return !c.view.IsLive(id) })
}

// obstacle returns the reason, if any, that a partition can't accept acks=all writes.
func (c *knownCluster) obstacle(tp model.TopicPartition, p *model.Partition) state.Obstacle {
	return c.minISR.TakesWrites(c.view, tp, p).Obstacle
}

// fromLaterEpoch reports whether p's state was written in a later controller epoch, which prevents
// the current controller from changing it.
func (c *knownCluster) fromLaterEpoch(p *model.Partition) bool {
	return p.Leadership != nil && p.Leadership.ControllerEpoch > c.view.Epoch && !c.noEpoch()
}
