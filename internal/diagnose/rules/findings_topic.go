package rules

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/model"
)

func sorted[K cmp.Ordered, V any](m map[K]V) []K { return slices.Sorted(maps.Keys(m)) }

// topics looks at each topic, and then at what topics have in common.
func (a *audit) topics(sound map[string]bool) {
	byMetric, byID := map[string][]string{}, map[model.Uuid][]string{}
	var without []string
	for status := range a.s.Topics() {
		name := status.Name
		if status.Deleting {
			a.deletion(status)
		}
		if !status.Exists {
			continue
		}
		byMetric[model.TopicMetricName(name)] = append(byMetric[model.TopicMetricName(name)], name)
		if err := model.ValidateTopicName(name); err != nil {
			a.say("topic-name-invalid", model.Finding{Topic: name}, "Kafka would refuse this name for a new topic: %s", model.Printable(name))
		}
		if status.Why != "" {
			continue // said with the znode
		}
		t := a.v.Topic(name)
		if t.ID.IsZero() {
			without = append(without, name)
		} else {
			byID[t.ID] = append(byID[t.ID], name)
		}
		if before := len(a.list); !sound[name] {
			a.topic(t)
			sound[name] = len(a.list) == before
		}
	}
	if len(byID) > 0 && a.c.protocol().TopicIDs() {
		for _, name := range without {
			a.lostID(name)
		}
	}
	for _, id := range slices.SortedFunc(maps.Keys(byID), func(x, y model.Uuid) int { return slices.Compare(x[:], y[:]) }) {
		if names := byID[id]; len(names) > 1 {
			a.say("topic-id-duplicate", model.Finding{Topics: names}, "these topics have the same id: %s", strings.Join(names, ", "))
		}
	}
	for _, metric := range sorted(byMetric) {
		if names := byMetric[metric]; len(names) > 1 {
			a.say("topic-name-collision", model.Finding{Topics: names}, "the metrics of these topics have the same names: %s", strings.Join(names, ", "))
		}
	}
}

// HarmedByMove tells whether a new controller would harm a topic: it invents an id for one that has
// lost its own, and overwrites a znode that is no JSON.
func HarmedByMove(s *state.Cluster) bool {
	c := OfCluster(s)
	if !c.protocol().TopicIDs() {
		return false
	}
	with, without := false, false
	for t := range s.View().Topics() {
		trouble, broken := s.ZnodeError(model.TopicPath(t.Name))
		if broken && trouble.NotJSON {
			return true
		}
		with, without = with || !t.ID.IsZero(), without || t.ID.IsZero() && !broken
	}
	return with && without
}

func (a *audit) lostID(topic string) {
	a.fix["topic-id-missing"] = advise("write its topic_id into " + model.TopicPath(topic) + " again; brokers have it in the file partition.metadata of each replica")
	a.say("topic-id-missing", model.Finding{Topic: topic}, "%s has lost its topic id. The next controller invents one, and brokers then refuse to serve the topic", topic)
}

// deletion looks at a topic that is to be deleted.
func (a *audit) deletion(status state.TopicStatus) {
	name, path := status.Name, model.DeleteTopicPath(status.Name)
	f := model.Finding{Topic: name}
	if !status.Exists {
		a.say("stale-delete-marker", model.Finding{Path: path}, "%s is gone, but the request to delete it was left behind", name)
	} else if reasons := a.s.IneligibleReasons(name); slices.Contains(reasons, model.DeleteTopicDisabled) {
		a.say("deletion-blocked", f, "%s will not be deleted: delete.topic.enable is false", name)
		a.say("deletion-disabled", f, "the request to delete %s will be dropped: delete.topic.enable is false", name)
	} else if len(reasons) > 0 {
		blocked := a.s.BlockedBy(name)
		if strings.HasPrefix(blocked[0], "broker:") {
			f.Because = blocked[0]
		}
		a.say("deletion-blocked", f, "the deletion of %s waits for %s", name, waitsFor(blocked))
	} else {
		a.say("deletion-not-blocked", f, "%s is being deleted; if that takes more than some seconds, look at the controller", name)
	}
	if z, ok := a.s.Znode(path); ok && (z.Stat.NumChildren > 0 || a.children(path) > 0) {
		a.say("delete-marker-not-removable", model.Finding{Path: path}, "the controller cannot remove the request to delete %s, because there are znodes below it", name)
	}
}

func is(n int) string {
	if n == 1 {
		return "is"
	}
	return "are"
}

func haveReplicas(partitions, replicas int) string {
	if partitions == 1 {
		return "has " + model.Plural(replicas, "replica")
	}
	return "have " + model.Plural(replicas, "replica")
}

// children counts the znodes directly below a path, without looking at all others each time.
func (a *audit) children(path string) int {
	if a.below == nil {
		a.below = map[string]int{}
		for z := range a.s.Znodes() {
			a.below[model.ParentPath(z.Path)]++
		}
	}
	return a.below[path]
}

// waitsFor says in words what blocks a deletion.
func waitsFor(blocked []string) string {
	texts := make([]string, len(blocked))
	for i, by := range blocked {
		kind, name, _ := strings.Cut(by, ":")
		if texts[i] = "broker " + name; kind == "reassignment" {
			texts[i] = "the reassignment of " + name
		}
	}
	return model.FirstOf(texts, numbersShown, ", ")
}

// topic looks at a topic whose assignment can be read.
func (a *audit) topic(t *model.Topic) {
	f := model.Finding{Topic: t.Name}
	if t.PartitionCount() == 0 {
		a.say("topic-without-partitions", f, "%s has no partitions", t.Name)
	}
	for _, n := range a.s.Orphans(t.Name) {
		path := model.TopicPartitionPath(model.TP(t.Name, n))
		a.say("orphan-partition-znode", model.Finding{Path: path}, "there is a znode for %s, which the topic does not have", model.TP(t.Name, n))
	}
	a.partitionList(t)
	config := a.s.Configs(t.Name)
	if len(config) > 0 {
		a.fatalSettings(t.Name, config)
		z, _ := a.s.Znode(model.TopicConfigPath(t.Name))
		if _, err := engine.UncleanAllowed(nil, z); err != nil {
			a.fix["topic-setting-invalid"] = advise("correct the setting in " + z.Path)
			a.say("topic-setting-invalid", model.Finding{Topic: t.Name, Path: z.Path}, "a setting of %s is invalid: %v", t.Name, err)
		}
	}
	if t.Reassigning == 0 && (config["leader.replication.throttled.replicas"] != "" || config["follower.replication.throttled.replicas"] != "") {
		a.say("leftover-throttle", f, "the replication of %s is throttled, although it is not being reassigned", t.Name)
	}
	for n, p := range t.Partitions() {
		a.partition(model.TP(t.Name, n), p)
	}
}

// partitionList looks at the numbers of partitions and replicas.
func (a *audit) partitionList(t *model.Topic) {
	next := int32(0)
	var gaps []int32
	counts := map[int]int{}
	for n, p := range t.Partitions() {
		for ; next < n && len(gaps) < numbersShown; next++ {
			gaps = append(gaps, next)
		}
		next = n + 1
		counts[len(p.Assignment.Origin())]++
	}
	f := model.Finding{Topic: t.Name}
	if len(gaps) > 0 {
		a.fix["partition-number-missing"] = advise("do not add partitions to it")
		a.say("partition-number-missing", f, "%s has no %s %s, although it has later ones: Kafka adds no partitions, or writes over existing ones", t.Name, partitionsWord(gaps), model.JoinIDs(gaps))
	}
	if len(counts) < 2 {
		return
	}
	sizes := sorted(counts)
	fewest, most := sizes[0], sizes[len(sizes)-1]
	var least []model.TopicPartition
	for n, p := range t.Partitions() {
		if len(p.Assignment.Origin()) == fewest {
			least = append(least, model.TP(t.Name, n))
		}
	}
	a.fix["replica-counts-differ"] = advise("reassign these partitions to as many brokers as the others")
	a.say("replica-counts-differ", f, "%s %s, and others of %s have up to %d", model.FirstOf(least, numbersShown, ", "), haveReplicas(len(least), fewest), t.Name, most)
}

func (a *audit) partition(tp model.TopicPartition, p *model.Partition) {
	a.assignment(tp, p)
	if p.Leadership != nil {
		a.state(tp, p)
	}
	if p.Reassigning {
		a.move(tp, p)
	}
	if a.v.IsQueued(tp.Topic) {
		return // nobody needs it any more
	}
	f := model.Finding{Partition: tp.String()}
	switch p.State {
	case model.NewPartition:
		f.Because = a.downed(p.Assignment.Replicas)
		a.say("partition-not-initialized", f, "%s has no leader: %s", tp, a.c.whyNotOnline(tp, p))
	case model.OfflinePartition:
		a.offline(tp, p)
	case model.OnlinePartition:
		a.online(tp, p)
	}
}

// assignment looks at the list of replicas.
func (a *audit) assignment(tp model.TopicPartition, p *model.Partition) {
	list := p.Assignment.Replicas
	f := model.Finding{Partition: tp.String()}
	if len(list) == 0 {
		a.say("assignment-empty", f, "%s has no replicas", tp)
	}
	for i, id := range list {
		f := model.Finding{Partition: tp.String(), Broker: &list[i]}
		switch {
		case slices.Contains(list[:i], id):
			a.say("duplicate-replica", model.Finding{Partition: tp.String()}, "%s has two replicas on broker %d", tp, id)
		case id < 0:
			a.say("invalid-replica-id", f, "%s has a replica on broker %d, which cannot exist", tp, id)
		case !a.v.IsLiveOrShuttingDown(id):
			f.Because = because(id)
			a.say("replica-on-missing-broker", f, "%s has a replica on broker %d, which is down", tp, id)
		}
	}
}

// state looks at the state znode.
func (a *audit) state(tp model.TopicPartition, p *model.Partition) {
	l := p.Leadership
	f := model.Finding{Partition: tp.String()}
	if l.ControllerEpoch > a.v.Epoch && !a.c.noEpoch() {
		a.say("state-from-newer-controller-epoch", model.Finding{Path: model.TopicPartitionStatePath(tp)}, "the controller may not change %s: its state is from controller epoch %d, and /controller_epoch is %d", tp, l.ControllerEpoch, a.v.Epoch)
	}
	if l.Recovery == model.Recovering {
		a.say("leader-recovering", f, "%s has lost records in an unclean election", tp)
	}
	if len(l.ISR) == 0 {
		a.say("isr-empty", f, "no replica of %s is in sync", tp)
	} else if l.Leader >= 0 && !slices.Contains(l.ISR, l.Leader) {
		a.say("leader-not-in-isr", f, "the leader of %s, broker %d, is not in the ISR", tp, l.Leader)
	}
	for i, id := range l.ISR {
		f := model.Finding{Partition: tp.String(), Broker: &l.ISR[i]}
		if !slices.Contains(p.Assignment.Replicas, id) {
			a.say("isr-member-not-assigned", f, "broker %d is in the ISR of %s, but has no replica of it", id, tp)
		} else if id != l.Leader && p.State == model.OnlinePartition && !a.v.IsLiveOrShuttingDown(id) {
			f.Because = because(id)
			a.fix["isr-member-down"] = []advice{moveController()}
			a.say("isr-member-down", f, "broker %d is down, but still counts as in sync for %s: the controller has not removed it", id, tp)
		}
	}
}

// move looks at a partition that is being reassigned.
func (a *audit) move(tp model.TopicPartition, p *model.Partition) {
	f := model.Finding{Partition: tp.String()}
	adding := p.Assignment.Adding
	down := 0
	for i, id := range adding {
		if !a.v.IsLive(id) {
			down++
			a.say("reassignment-target-missing", model.Finding{Partition: tp.String(), Broker: &adding[i], Because: because(id)}, "%s cannot be moved to broker %d, which is down", tp, id)
		}
	}
	switch missing, lagging := a.c.notThere(tp, p); {
	case down > 0:
	case len(p.Assignment.Target()) == 0:
		a.say("reassignment-in-progress", f, "%s is being removed from all its brokers", tp)
	case p.State != model.OnlinePartition:
		a.say("reassignment-in-progress", f, "%s is being moved to %s, and that waits until it has a leader", tp, brokers(p.Assignment.Target()))
	case len(missing) > 0:
		f.Because = a.downed(missing)
		a.say("reassignment-in-progress", f, "%s is being moved to %s, and that waits for %s, which %s down", tp, brokers(p.Assignment.Target()), brokers(missing), is(len(missing)))
	case len(lagging) > 0 || p.Leadership == nil:
		if limits := a.c.throttle(tp, p); len(limits) > 0 {
			a.say("reassignment-throttled", f, "the copying of %s is throttled: %s", tp, limits[0].Says)
		}
		a.say("reassignment-in-progress", f, "%s is being moved to %s", tp, brokers(p.Assignment.Target()))
	default:
		a.say("reassignment-complete-in-isr", f, "%s has been moved to %s, and the controller has not noticed", tp, brokers(p.Assignment.Target()))
	}
}

// downed is the first of these brokers that is down, as a cause.
func (a *audit) downed(ids []int32) string {
	if a.v.KRaft {
		return "" // nobody knows
	}
	for _, id := range ids {
		if id >= 0 && !a.v.IsLiveOrShuttingDown(id) {
			return because(id)
		}
	}
	return ""
}

func (a *audit) offline(tp model.TopicPartition, p *model.Partition) {
	f := model.Finding{Partition: tp.String(), Because: a.downed(append([]int32{p.Leadership.Leader}, p.Leadership.ISR...))}
	a.say("offline-partition", f, "%s is offline: %s", tp, a.c.whyNotOnline(tp, p))
	if v := a.c.elected(tp, model.OfflineStrategy); v != nil && v.Unclean {
		a.say("unclean-election-imminent", f, "the next election makes broker %d the leader of %s, and loses records", v.New.Leader, tp)
	}
}

func (a *audit) online(tp model.TopicPartition, p *model.Partition) {
	l, replicas := p.Leadership, p.Assignment.Replicas
	f := model.Finding{Partition: tp.String()}
	wanted := p.Assignment.Origin()
	out := model.Without(wanted, l.ISR)
	if len(l.ISR) < len(wanted) {
		f.Because = cmp.Or(a.downed(out), a.common)
		text := ""
		if len(out) > 0 {
			text = ", without " + brokers(out)
		}
		a.say("under-replicated", f, "%s has only %d of %s in sync%s", tp, len(l.ISR), model.Plural(len(wanted), "replica"), text)
	}
	if wanted, _ := a.wantedISR(tp.Topic, l.Leader); wanted > len(replicas) && len(replicas) > 0 {
		a.fix["min-isr-above-replicas"] = advise("lower min.insync.replicas of the topic, or add replicas")
		a.say("min-isr-above-replicas", model.Finding{Partition: tp.String()}, "%s has only %s for min.insync.replicas=%d: before Kafka 3.7, producers with acks=all are refused", tp, model.Plural(len(replicas), "replica"), wanted)
		if a.s.Release().Has(model.IBP_3_7_IV0) {
			a.list[len(a.list)-1].Severity = model.SeverityInfo
		}
	}
	if least := a.minISR(tp.Topic, p); len(l.ISR) < least {
		f.Because = a.downed(out)
		a.say("under-min-isr", f, "%s refuses producers with acks=all: it has %s in sync and needs %d", tp, model.Plural(len(l.ISR), "replica"), least)
	}
	if len(replicas) > 0 && l.Leader != replicas[0] && !model.HasPreferredLeader(p.Assignment, l) {
		head := replicas[0]
		a.say("leader-not-preferred", model.Finding{Partition: tp.String(), Because: a.downed(replicas[:1])}, "%s is led by broker %d, not by its preferred broker %d", tp, l.Leader, head)
	}
}
