package rules

import (
	"fmt"
	"slices"
	"strings"

	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/model"
)

// Words of availability and leadership.
const (
	available    = "available"
	unavailable  = "unavailable"
	preferred    = "preferred"
	notPreferred = "not-preferred"
	noLeader     = "none"
	notKnown     = "unknown"
)

// partition explains why a partition is unavailable, or what else is wrong with it.
func (e *explainer) partition(tp model.TopicPartition) opening {
	p := e.view.Partition(tp)
	if p == nil || p.Assignment == nil {
		return e.unassigned(tp)
	}
	e.State = state.PartitionStateName(p)
	e.Availability, e.Leadership = e.verdict(p)
	e.Facts = append(e.Facts, e.stateEvidence(tp), e.assignmentEvidence(tp, p))
	e.addBackground(e.epochEvidence(), e.controllerEvidence())
	if why := e.whyUnseen(tp, p); why != "" {
		e.Availability, e.Leadership = notKnown, notKnown
		return undecided("It is not known whether %s is online: %s", tp, why)
	}
	e.Replicas = e.candidates(tp, p)
	if p.State != model.OnlinePartition && len(e.why(tp)) == 0 { // a takeover or a new topic, between two steps
		e.Availability, e.Leadership = notKnown, notKnown
		return undecided("It is not known yet whether %s is online: the controller has not decided its state", tp)
	}
	if !e.knows(state.ControllerMemory) {
		e.NotKnown = append(e.NotKnown, "whether a broker is shutting down: ZooKeeper does not show that")
		e.unlessAsked("whether its brokers serve it, and whether a replica is on a failed log directory")
		if p.State == model.NewPartition {
			e.NotKnown = append(e.NotKnown, "whether the controller still tries to create the state znode: it does not if it remembers the partition as online")
		}
	}
	if e.Availability != available {
		return e.unavailable(tp, p)
	}
	e.remarks(tp, p)
	for _, x := range e.blockersIn(tp.Topic) {
		x.Holds = false // here: the partition itself is available
		e.Causes = append(e.Causes, x)
	}
	return well("%s is online, led by broker %d", tp, p.Leader())
}

// rootFirst sorts the words of why: first what explains the others.
var rootFirst = []string{state.TopicDeleting, state.StateZnodeUnparsable, state.AssignmentEmpty, state.NewerControllerEpoch, state.ElectableNow, state.NoLiveIsrMember,
	state.IsrEmpty, state.LiveIsrNotAssigned, state.NoLiveReplica, state.NoStateZnode, state.UncleanElectionDisabled, state.LeaderNone, state.LeaderNotLive}

// why is state.Why, without what only seems so because a znode can't be read.
func (c *knownCluster) why(tp model.TopicPartition) []string {
	return slices.DeleteFunc(state.Why(c.view, tp, c.unclean), func(word string) bool {
		return word == state.NewerControllerEpoch && c.noEpoch() || c.znodes.CannotTell(word, tp.Topic)
	})
}

// rootWord is the word of why that explains the others. It is empty between two steps of a controller.
func (c *knownCluster) rootWord(tp model.TopicPartition) string {
	why := c.why(tp)
	if i := slices.IndexFunc(rootFirst, func(word string) bool { return slices.Contains(why, word) }); i >= 0 {
		return rootFirst[i]
	}
	return ""
}

// whyNotOnline is the root cause in a few words.
func (c *knownCluster) whyNotOnline(tp model.TopicPartition, p *model.Partition) string {
	word := c.rootWord(tp)
	switch word { // these can hit all partitions at once, and their evidence is dear
	case "":
		return "the controller has not decided its state"
	case state.NoStateZnode:
		return c.whyNotCreated(tp)
	case state.NoLiveIsrMember:
		return c.lostISR(p.Leadership.ISR)
	}
	return c.notOnline(tp, p, word).Subject
}

// withOutages continues the root cause of a partition if that only calls replicas offline, and does not say why.
func (e *explainer) withOutages(cause string, tp model.TopicPartition, p *model.Partition) string {
	if !strings.HasSuffix(cause, " offline") {
		return cause
	}
	return cause + becauseOf(e.outageReasons(tp, e.returning(p)))
}

func (e *explainer) unavailable(tp model.TopicPartition, p *model.Partition) opening {
	e.Why = e.why(tp)
	for _, word := range rootFirst {
		if slices.Contains(e.Why, word) {
			x := e.explainNotOnline(tp, p, word)
			x.Implied = len(e.Causes) > 0 && implied(word, p, e.Why)
			e.Causes = append(e.Causes, x)
		}
	}
	if p.State == model.OnlinePartition { // but without a leader, or it would be available
		e.Why = append(e.Why, state.NoStateZnode)
		e.Causes = append(e.Causes, e.rememberedOnline(tp))
	}
	if f := First(e.Problems, UncleanElectionImminent); f != nil {
		e.Causes = slices.Insert(e.Causes, 1, e.causeOf(f))
	}
	e.Causes = slices.Concat(e.Causes, e.coordinatorCause(tp), e.controllerCauses())
	e.Causes[0].Subject = e.withOutages(e.Causes[0].Subject, tp, p)
	if p.State == model.NewPartition {
		return unwell("%s has no leader: %s", tp, e.Causes[0].Subject)
	}
	return unwell("%s is offline: %s", tp, e.Causes[0].Subject)
}

// unassigned explains a partition that its topic does not list.
func (e *explainer) unassigned(tp model.TopicPartition) opening {
	if why := e.unreadableTopic(tp.Topic); why != "" {
		e.State, e.Availability, e.Leadership = notKnown, notKnown, notKnown
		return e.brokenTopic(tp.Topic, why)
	}
	path := model.TopicPartitionStatePath(tp)
	if lack := e.znodes.LackAt(path); lack != nil {
		return e.unread(lack)
	}
	if !e.znodes.Lookup(path).Exists {
		return noSuchSubject
	}
	e.State, e.Availability, e.Leadership = "orphan", unavailable, noLeader
	e.Causes = append(e.Causes, e.orphan(tp, path))
	return unwell("%s has a znode, but no broker serves it: %s", tp, e.Causes[0].Subject)
}

// orphan is the cause that there is a znode at path for a partition that its topic does not list.
func (e *explainer) orphan(tp model.TopicPartition, path string) model.Cause {
	return model.Cause{What: string(OrphanPartitionZnode), Subject: "its topic does not list it", Holds: true,
		Evidence: []model.Evidence{e.at(path, "a znode of the partition", ""), e.at(model.TopicPath(tp.Topic), "does not list the partition", "there is no such topic")}}
}

// verdict is the availability and the leadership of a partition, a word each.
func (e *explainer) verdict(p *model.Partition) (availability, leadership string) {
	switch {
	case p.State != model.OnlinePartition && p.Leadership == nil && p.Unreadable != "":
		return unavailable, notKnown
	case p.State != model.OnlinePartition || p.Leadership == nil:
		return unavailable, noLeader
	case len(p.Assignment.Replicas) > 0 && model.HasPreferredLeader(p.Assignment, p.Leadership):
		return available, preferred
	}
	return available, notPreferred
}

// candidates tells of each replica whether it could be elected now.
func (e *explainer) candidates(tp model.TopicPartition, p *model.Partition) []model.ReplicaVerdict {
	inSync := p.Leadership != nil && slices.ContainsFunc(p.Leadership.ISR, func(id int32) bool { return e.view.IsReplicaOnline(id, tp, false) })
	out := make([]model.ReplicaVerdict, 0, len(p.Assignment.Replicas))
	for _, x := range e.preview(tp, model.OfflineStrategy).Verdict.Candidates {
		r, _ := p.Replica(x.Broker)
		v := model.ReplicaVerdict{Broker: x.Broker, Live: e.view.IsLive(x.Broker), InISR: x.InISR && p.Leadership != nil, Clean: x.Electable(), Unclean: x.Online && !inSync,
			Leader: p.Leader() == x.Broker, Adding: slices.Contains(p.Assignment.Adding, x.Broker),
			Removing: slices.Contains(p.Assignment.Removing, x.Broker), Observer: p.IsObserver(x.Broker), State: r.State.String()}
		if e.knows(state.ControllerMemory) {
			v.ShuttingDown, v.OfflineDir = new(x.ShuttingDown), new(x.OfflineDir)
		} else if !v.Live {
			v.ShuttingDown = new(false) // it has gone
		} else if x.OfflineDir || e.answers().Knows(x.Broker, state.AboutLeaders) {
			v.OfflineDir = new(x.OfflineDir)
		}
		if !x.Registered && !x.OfflineDir { // nobody has seen its disks
			v.OfflineDir = nil
		}
		out = append(out, v)
	}
	return out
}

// stateEvidence is the state znode as it was read, or as the controller remembers it.
func (c *knownCluster) stateEvidence(tp model.TopicPartition) model.Evidence {
	path := model.TopicPartitionStatePath(tp)
	p := c.view.Partition(tp)
	if p == nil || p.Leadership == nil {
		says := "the state of the partition"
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
	says := fmt.Sprintf("partition %d has the replicas %s", tp.Partition, model.IDsOrNone(a.Replicas))
	if a.IsBeingReassigned() {
		says += fmt.Sprintf(", adding %s, removing %s", model.IDsOrNone(a.Adding), model.IDsOrNone(a.Removing))
	}
	return c.at(model.TopicPath(tp.Topic), says, "there is no such topic, but the controller remembers it")
}

// epochEvidence is the controller epoch in its znode. The one in memory differs if
// another broker has become the controller since.
func (c *knownCluster) epochEvidence() model.Evidence {
	ev := c.at(model.ControllerEpochPath, fmt.Sprintf("controller epoch %d", c.view.Epoch), "it counts as 0")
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

// preview is what an election of a partition would give.
func (c *knownCluster) preview(tp model.TopicPartition, s model.Strategy) *model.PreviewResult {
	return &engine.Preview(c.view, c.protocol(), s, []model.TopicPartition{tp}, func(topic string) (bool, error) { return c.unclean(topic), nil })[0]
}

// elected is whom an election would make the leader; nil if nobody.
func (c *knownCluster) elected(tp model.TopicPartition, s model.Strategy) *model.Verdict {
	if r := c.preview(tp, s); r.Verdict.New != nil {
		return &r.Verdict
	}
	return nil
}

// notOnline is the cause for one word of why.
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
	case state.UncleanElectionDisabled:
		c.uncleanOff(&x, tp)
	case state.TopicDeleting:
		x.Subject, x.Evidence = topicIsMarked, []model.Evidence{c.markerEvidence(tp.Topic)}
	}
	return x
}

const topicIsMarked = "its topic is marked for deletion"

// explainNotOnline is notOnline with its advice.
func (e *explainer) explainNotOnline(tp model.TopicPartition, p *model.Partition, word string) model.Cause {
	x := e.notOnline(tp, p, word)
	if word == state.TopicDeleting {
		x.Resumes = seeTopic(tp.Topic)
	}
	return x
}

// lostISR says where the replicas are that could lead without losing records.
func (c *knownCluster) lostISR(isr []int32) string {
	down := !slices.ContainsFunc(isr, c.view.IsLiveOrShuttingDown)
	switch {
	case slices.ContainsFunc(isr, c.illegible):
		return fmt.Sprintf("its in-sync replicas are on %s, and their registrations cannot be read", brokers(isr))
	case len(isr) == 1 && down:
		return fmt.Sprintf("its only in-sync replica is on broker %d, which is %s", isr[0], c.absence(isr[0]))
	case len(isr) == 1:
		return fmt.Sprintf("its only in-sync replica, on broker %d, is offline", isr[0])
	case down:
		return fmt.Sprintf("its in-sync replicas are on %s, which are all %s", brokers(isr), c.absence(isr...))
	}
	return fmt.Sprintf("its in-sync replicas, on %s, are all offline", brokers(isr))
}

// whyNotCreated: a controller creates the state znode when it sees the topic, and tries
// again when a broker starts or goes away.
func (c *knownCluster) whyNotCreated(tp model.TopicPartition) string {
	const missing = "its state znode does not exist"
	switch {
	case c.view.IsQueued(tp.Topic):
		return missing + ", and nothing will create it while the topic is marked for deletion"
	case c.znodes.IsAdded(tp):
		return "it was added to its topic, and the controller has not created its state znode yet"
	case c.leftover(tp) == state.LostState && c.mayBeNew(tp):
		return missing + ", nor does any other of its topic: the controller may never have written them, or they were removed by hand"
	case c.leftover(tp) == state.LostState:
		return missing + "; if it was removed by hand, the brokers remember its leader epoch, and would ignore a new controller that begins at 0 again"
	case c.leftover(tp) == state.EarlierTopic:
		return missing + ", probably because the controller remembers an earlier topic of this name that was removed by hand; " + earlierTopicHarm
	case c.missedState(tp):
		return "the controller does not know its state znode, and fails to create it"
	}
	return missing
}

// missedState tells that a controller tries to create a state znode which is there.
func (c *knownCluster) missedState(tp model.TopicPartition) bool {
	return c.knows(state.ControllerMemory) && c.elected(tp, model.OfflineStrategy) != nil && c.lookup(model.TopicPartitionStatePath(tp)).Exists
}

func (c *knownCluster) notCreated(x *model.Cause, tp model.TopicPartition) {
	x.Subject = c.whyNotCreated(tp)
	if c.missedState(tp) {
		x.Evidence = append(x.Evidence, remembers("partition %s is %s, without a leader", tp, c.view.PartitionState(tp)))
	}
}

// rememberedOnline: a topic was deleted behind the controller's back and created
// again. The partition is still online in memory, so the controller elects nobody.
func (e *explainer) rememberedOnline(tp model.TopicPartition) model.Cause {
	return model.Cause{What: state.NoStateZnode, Subject: "the controller still remembers it as online, from an earlier topic of this name that was deleted behind its back; " + earlierTopicHarm, Holds: true,
		Evidence: []model.Evidence{remembers("partition %s is %s, without a leader", tp, e.view.PartitionState(tp)), e.stateEvidence(tp)}}
}

// offlineReplicas says why the replicas on these brokers are offline.
func (c *knownCluster) offlineReplicas(tp model.TopicPartition, list []int32) []model.Evidence {
	_, evidence := c.outages(tp, list)
	return evidence
}

// returning are the brokers of which one has to come back for a clean election: those
// in sync, or any with a replica if the partition never had a leader.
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
	x.Subject = fmt.Sprintf("its state is from controller epoch %d, and a controller of epoch %d cannot change it", p.Leadership.ControllerEpoch, c.view.Epoch)
	x.Evidence = append(x.Evidence, c.epochEvidence())
}

func (c *knownCluster) electable(x *model.Cause, tp model.TopicPartition) {
	x.Subject = "a leader could be elected, but the controller has not done it"
	x.Evidence = append(x.Evidence, c.controllerEvidence())
	if v := c.elected(tp, model.OfflineStrategy); v != nil {
		x.Subject = fmt.Sprintf("broker %d could lead it, but the controller has not elected it", v.Leader)
	}
	path := model.TopicPartitionStatePath(tp)
	if writers := c.znodes.Writers(path); writers != nil {
		x.Subject = fmt.Sprintf("the controller has no permission to write its state: only %s has", strings.Join(writers, ", "))
		x.Evidence = append(x.Evidence, c.at(path, "its access control list lets only "+strings.Join(writers, ", ")+" write", ""))
		return
	}
	if writers := model.Printable(strings.Join(c.doubtfulWriters(tp), ", ")); writers != "" {
		x.Subject = "only " + writers + " may write its state; unless the brokers authenticate as that identity, the controller cannot elect a leader"
		x.Evidence = append(x.Evidence, c.at(path, "its access control list lets only "+writers+" write", ""))
		return
	}
	if other, err := c.failing(); err != nil {
		config := model.TopicConfigPath(other.Topic)
		x.Subject = fmt.Sprintf("the controller elects all offline partitions together, and that fails because of a setting of %s", other.Topic)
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
		x.Subject += " by default (kstate cannot see the setting)"
	}
	x.Evidence = append(x.Evidence, from)
}

// loss is what an unclean election would cost.
func (e *explainer) loss(tp model.TopicPartition, p *model.Partition) string {
	v := e.elected(tp, model.OfflineUncleanStrategy)
	switch {
	case v == nil:
		return ""
	case len(p.Leadership.ISR) == 0:
		return fmt.Sprintf(": broker %d would lead, and records that it does not have are lost", v.Leader)
	}
	return fmt.Sprintf(": broker %d would lead, and records that are only on %s are lost", v.Leader, brokers(p.Leadership.ISR))
}

// implied tells that a word of why adds nothing to those before it in rootFirst.
func implied(word string, p *model.Partition, why []string) bool {
	isrDown := slices.Contains(why, state.NoLiveIsrMember)
	switch word {
	case state.LeaderNone:
		return true
	case state.LeaderNotLive:
		return isrDown && slices.Contains(p.ISR(), p.Leader())
	case state.NoLiveReplica:
		return isrDown && len(model.Without(p.Assignment.Replicas, p.ISR())) == 0
	}
	return false
}

// whyUnseen is why kstate could not read the state of a partition; empty if it could.
func (e *explainer) whyUnseen(tp model.TopicPartition, p *model.Partition) string {
	if p.State != model.NoPartitionState {
		return ""
	}
	if see := e.lookup(model.TopicPartitionStatePath(tp)); see.Version == nil {
		return see.Err
	}
	return ""
}
