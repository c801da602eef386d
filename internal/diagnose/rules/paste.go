package rules

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// This file judges a cluster that is known only from a paste. The other rules take a missing znode for a
// fact, and their advice rests on a controller of which a paste says nothing.

// The kinds of findings that only a paste has.
const (
	BrokerSuspect    Kind = "broker-suspect" // stands in for BrokerDown
	TopicWithoutISRs Kind = "topic-without-isrs"
	DeletionMarked   Kind = "deletion-marked" // stands in for DeletionBlocked and DeletionNotBlocked
)

var pasteRules = []Rule{{
	Kind: BrokerSuspect, Severity: model.SeverityWarning, Needs: state.ZooKeeperMode | state.States,
	Means: "partitions in pasted output lack a broker that no partition with a leader has in sync. It may be down",
	Cluster: func(r *finder) {
		for _, id := range r.suspects() {
			details := ": in the paste, no partition with a leader has it in sync. Whether it is up is not known"
			if r.mayBeAdded(id) {
				details += ". Before Kafka 2.4, a running reassignment to it looks the same"
			}
			detailed(r.add(ofBroker(id), "look at broker %d", id), "%s", details)
		}
	},
	Root: brokerAsRoot, Behind: anyHolding,
}, {
	Kind: TopicWithoutISRs, Severity: model.SeverityError, Needs: state.ZooKeeperMode | state.States,
	Means: "no partition of a topic in pasted output has a leader or an in-sync replica, as when its states were never written",
	Cluster: func(r *finder) {
		for _, topic := range sorted(r.topicsWithoutISRs()) {
			f := r.add(model.Finding{Topic: topic}, "no partition of %s in the paste has a leader or an in-sync replica", topic)
			detailed(f, ", as when its states were never written. The paste does not point to any one broker")
		}
	},
	Root: func(f *model.Finding) string { return withoutISRsRoot(f.Topic) },
}, {
	Kind: DeletionMarked, Severity: model.SeverityWarning, Needs: state.ZooKeeperMode | state.Deletions,
	Means: "a topic in pasted output is marked for deletion, which may be blocked", Many: "topics are marked for deletion",
	Cluster: func(r *finder) {
		if !r.pasted() {
			return
		}
		for t := range r.view.Topics() {
			if r.view.IsQueued(t.Name) {
				detailed(r.add(model.Finding{Topic: t.Name}, "%s is marked for deletion", t.Name), ": the paste does not show what that waits for")
			}
		}
	},
}}

func (c *knownCluster) pasted() bool { return c.znodes.Pasted() }

// suspects are the brokers that are not known to be up, and that a partition misses.
func (r *finder) suspects() []int32 {
	if !r.view.Unlisted || !r.pasted() {
		return nil
	}
	missed := map[int32]bool{}
	for tp, p := range neededPartitions(r.view) {
		for _, id := range missing(p) {
			if id >= 0 && !r.topicsWithoutISRs()[tp.Topic] && !r.view.IsLive(id) {
				missed[id] = true
			}
		}
	}
	return sorted(missed)
}

func withoutISRsRoot(topic string) string { return string(TopicWithoutISRs) + ":" + topic }

// findTopicsWithoutISRs leaves out a topic that dead brokers explain as well: old brokers hide those from an ISR.
func (c *knownCluster) findTopicsWithoutISRs() map[string]bool {
	if !c.pasted() {
		return nil
	}
	topics := map[string]bool{}
	for t := range c.view.Topics() {
		bare := t.PartitionCount() > 0 && !c.view.IsQueued(t.Name)
		for _, p := range t.Partitions() {
			bare = bare && p.Leader() == model.NoLeader && len(p.ISR()) == 0
		}
		if !bare {
			continue
		}
		if absent := c.downOf(c.hosts(t.Name)); len(absent) == 0 || len(absent) > 1 && c.view.Unlisted {
			topics[t.Name] = true
		}
	}
	return topics
}

// offlineRoot is the field Because of an offline partition of which only the state is known.
func (r *finder) offlineRoot(tp model.TopicPartition, p *model.Partition) string {
	if r.topicsWithoutISRs()[tp.Topic] {
		return withoutISRsRoot(tp.Topic)
	}
	return r.firstDown(missing(p))
}

// mayBeAdded tells that a broker is missed only where an old release would list a new replica: before an old one,
// or beyond the usual number. Kafka 2.3: KafkaController.onPartitionReassignment.
func (r *finder) mayBeAdded(id int32) bool {
	for tp, p := range neededPartitions(r.view) {
		replicas := p.Assignment.Replicas
		at := slices.Index(replicas, id)
		if at < 0 {
			continue
		}
		if !p.IsOnline() || !r.view.Topic(tp.Topic).ID.IsZero() || len(replicas) <= usualFactor && !overlap(replicas[at:], p.ISR()) {
			return false
		}
	}
	return true
}

// mayBeMoving tells that a pasted partition has the usual number of replicas in sync, and others besides. Only the
// tools that print topic ids certainly show a reassignment.
func (c *knownCluster) mayBeMoving(tp model.TopicPartition, p *model.Partition) bool {
	t := c.view.Topic(tp.Topic)
	if !c.pasted() || !p.IsUnderReplicated() || p.Reassigning || !t.ID.IsZero() {
		return false
	}
	return len(p.ISR()) >= c.usualReplicas()[t.Name]
}

// countUsualReplicas has, for each topic, how many replicas its partitions probably have outside a reassignment.
func (c *knownCluster) countUsualReplicas() map[string]int {
	usual := map[string]int{}
	for t := range c.view.Topics() {
		usual[t.Name] = usualFactor
		for _, p := range t.Partitions() {
			usual[t.Name] = min(usual[t.Name], len(p.Assignment.Replicas))
		}
	}
	return usual
}

func lookForMoves() Plan {
	return planOf(action{verb: model.ActionLook, words: "see whether a reassignment is running; if so, wait for it", command: kstate("reassign --list")})
}

// missing are the replicas that a partition lacks in order to have a leader, or all replicas in sync.
func missing(p *model.Partition) []int32 {
	switch {
	case p.IsUnderReplicated():
		return outOfSync(p)
	case p.IsOnline():
		return nil
	case len(p.ISR()) > 0:
		return p.ISR()
	}
	return p.Assignment.Replicas
}

func inPaste(format string, args ...any) model.Evidence {
	return model.Evidence{Pasted: true, Says: fmt.Sprintf(format, args...)}
}

// adviseByState stands in for Rule.Remedies, which need the znodes and a controller in ZooKeeper.
func (adv *adviser) adviseByState(f *model.Finding) []Plan {
	if f.Is(TopicWithoutISRs, OfflinePartition) && adv.topicsWithoutISRs()[f.About().Topic] {
		return []Plan{look("give --zookeeper to see whether the brokers are registered and the states exist, and read controller.log")}
	}
	if !f.Is(OfflinePartition, UnderReplicated, UnderMinISR, UncleanElectionImminent, LeaderNotPreferred) {
		return nil
	}
	tp := partitionOf(f)
	p := adv.view.Partition(tp)
	switch {
	case f.Is(LeaderNotPreferred) && adv.pasted() && slices.Contains(p.ISR(), p.Assignment.Replicas[0]):
		return []Plan{adv.electAllPreferred().withoutTrial()}
	case f.Is(LeaderNotPreferred):
		return nil
	case f.Is(UncleanElectionImminent):
		return append(adv.regain(tp, p, missing(p)...), adv.keepUncleanOff(tp.Topic).withoutTrial())
	}
	return adv.regain(tp, p, missing(p)...)
}

// regain is lookAt for one partition, whose followers may only need time.
func (adv *adviser) regain(tp model.TopicPartition, p *model.Partition, ids ...int32) []Plan {
	list := append(adv.suspectLeader(tp, p), adv.lookAt(ids)...)
	if adv.mayBeMoving(tp, p) {
		list = slices.Insert(list, 0, lookForMoves())
	}
	if up := model.Without(ids, adv.downOf(ids)); len(up) > 0 && p.IsOnline() {
		list = append(list, waitFor(up...))
	}
	return list
}

// lookAt is the advice about brokers that a partition misses.
func (adv *adviser) lookAt(ids []int32) (list []Plan) {
	if group := adv.entangled(ids); len(group) > 0 {
		list = append(list, adv.startInOrder(group, adv.leaderlessPartitions()).withoutTrial())
	}
	for _, id := range ids {
		if adv.view.IsLive(id) {
			list = append(list, byHand("look at the log and the disks of broker %d, which seems to be up", id))
		}
	}
	return list
}

// ofPaste explains a subject by a paste.
func (e *explainer) ofPaste() opening {
	e.State, e.NotKnown = notKnown, e.znodes.NotKnown()
	s := e.Subject
	tp := model.TP(s.Topic, s.Partition)
	p := e.view.Partition(tp)
	switch {
	case s.Kind == model.PartitionSubject && p != nil:
		return e.partitionByState(tp, p)
	case s.Kind == model.ReplicaSubject && p != nil && slices.Contains(p.Assignment.Replicas, s.Broker):
		return e.replicaByState(tp, p)
	case s.Kind == model.TopicSubject && e.view.KnowsTopic(s.Topic):
		return e.topicOfPaste(e.view.Topic(s.Topic))
	case s.Kind == model.BrokerSubject && (e.view.Hosts(s.Broker) > 0 || e.view.IsLive(s.Broker)):
		return e.brokerOfPaste(s.Broker)
	case s.Kind == model.LeadershipSubject && e.znodes.Config().Paste.Partitions:
		o := e.leadership()
		o.words = "By the topics in the paste: " + o.words
		return o
	case s.Kind == model.LeadershipSubject:
		return undecided("It is not known how leaders are spread: the paste has only some partitions")
	case s.Kind == model.ControllerSubject && e.status().ID >= 0:
		e.State = string(e.status().Status)
		return well("The paste names broker %d as the controller", e.status().ID)
	case s.Kind == model.ControllerSubject:
		return undecided("It is not known who the controller is: the paste does not show it")
	}
	o := undecided("The paste does not show %s %s", s.Kind, model.Printable(s.Name()))
	if s.Kind == model.TopicSubject { // it may have the name, with an error
		o = undecided("The paste shows no partition of topic %s", model.Printable(s.Name()))
	}
	if near := e.nearInPaste(s); len(near) > 0 {
		o.words += "; it has " + model.Printable(model.FirstOf(near, nearShown, ", "))
	}
	return o
}

// nearInPaste is near, but also has the brokers that are not known to be up.
func (c *knownCluster) nearInPaste(s model.Subject) (names []string) {
	if s.Kind != model.BrokerSubject {
		return c.near(s)
	}
	for _, b := range c.znodes.Brokers() {
		names = append(names, fmt.Sprint(b.ID))
	}
	return names
}

func (e *explainer) topicOfPaste(t *model.Topic) opening {
	if e.view.IsQueued(t.Name) {
		e.State = deletionQueued
		o := undecided("%s is marked for deletion. The paste does not show what that waits for", t.Name)
		if absent := slices.DeleteFunc(slices.Clone(e.view.Assigned()), func(id int32) bool { return e.view.IsLive(id) || !hasReplicaOn(t, id) }); len(absent) > 0 {
			o.words += fmt.Sprintf("; it needs %s, which %s not known to be up", brokers(absent), is(len(absent)))
		}
		return o
	}
	return well("The paste shows %s of %s", model.Plural(t.PartitionCount(), "partition"), t.Name).then(and)
}

func hasReplicaOn(t *model.Topic, id int32) bool {
	for _, p := range t.Partitions() {
		if slices.Contains(p.Assignment.Replicas, id) {
			return true
		}
	}
	return false
}

func (e *explainer) brokerOfPaste(id int32) opening {
	w, st := e.work(id), e.view.BrokerStatus(id).State
	e.State = string(st)
	var o opening
	switch {
	case st == model.BrokerDead:
		o = unwell("Broker %d is down: the list of brokers lacks it", id)
	case st == model.BrokerUnknown:
		o = undecided("It is not known whether broker %d is up: no partition with a leader has it in sync", id)
	case e.view.Unlisted:
		o = well("Broker %d seems to be up", id)
	default:
		o = well("Broker %d is up", id)
	}
	o.words += fmt.Sprintf(". In the paste it has %s and leads %d", model.Plural(w.hosts, "replica"), w.leads)
	cause := func(kind Kind, list []model.TopicPartition, format string) {
		if len(list) > 0 {
			e.Causes = append(e.Causes, model.Cause{What: string(kind), Holds: true, Evidence: e.someStates(list), Resumes: e.hints(e.lookAt([]int32{id})...),
				Subject: fmt.Sprintf(format, model.Plural(len(list), "partition"), model.FirstOf(list, numbersShown, ", "))})
		}
	}
	cause(OfflinePartition, w.offline, "it was last in sync for %s without a leader: %s")
	cause(UnderReplicated, w.lagging, "it is not in sync for %s: %s")
	if len(w.offline) > 0 {
		o.well = state.No
	}
	return o
}
