package admin

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// Elect plans an election of preferred leaders: for the given partitions of a topic, for
// all of them, or, without a topic, for all partitions of the cluster that another broker
// leads. Kafka: PreferredReplicaLeaderElectionCommand.
func (p *Planner) Elect(topic string, partitions []int32) (*Plan, error) {
	return p.elect(topic, partitions, byZnode(topic))
}

// ElectOnBroker plans an election of preferred leaders for all partitions that have a
// replica on this broker.
func (p *Planner) ElectOnBroker(id int32) (*Plan, error) {
	return p.electOf(fmt.Sprintf("elect preferred leaders of all partitions on broker %d", id), "", nil,
		func(replicas []int32) bool { return slices.Contains(replicas, id) }, byZnode(""))
}

// byZnode requests an election by its znode.
func byZnode(topic string) func(*draft, []model.TopicPartition) {
	return func(d *draft, list []model.TopicPartition) {
		if !d.noneRequested(model.PreferredReplicaElectionPath, "election") {
			return
		}
		d.parents(model.PreferredReplicaElectionPath)
		d.create(model.PreferredReplicaElectionPath, model.EncodePreferredReplicaElection(list))
		d.checkSize()
		d.plan.Follow = "the request until the controller has removed it, and then the leaders"
		d.plan.Watch = []string{model.PreferredReplicaElectionPath}
		if topic != "" {
			d.plan.Watch = append(d.plan.Watch, model.TopicPath(topic))
		} else {
			d.plan.Watch = append(d.plan.Watch, model.TopicsPath)
		}
		d.plan.follower = func() Follower { return &election{list: list} }
	}
}

// elect plans an election of preferred leaders. request adds how it is requested.
func (p *Planner) elect(topic string, partitions []int32, request func(*draft, []model.TopicPartition)) (*Plan, error) {
	what := "elect preferred leaders of all partitions"
	if topic != "" {
		what = "elect preferred leaders of topic " + topic
		if len(partitions) == 1 {
			what = "elect the preferred leader of " + model.TP(topic, partitions[0]).String()
		}
	}
	return p.electOf(what, topic, partitions, nil, request)
}

// electOf is elect for the partitions whose replicas are wanted; nil means all.
func (p *Planner) electOf(what, topic string, partitions []int32, wanted func([]int32) bool, request func(*draft, []model.TopicPartition)) (*Plan, error) {
	d := p.start(what, topic)
	list, total := d.toElect(model.PreferredStrategy, topic, partitions, wanted)
	if d.refused() {
		return d.done()
	}
	if len(list) == 0 {
		d.plan.Nothing = fmt.Sprintf("%s is led by its preferred replica already (%d)", d.every(), total)
		return d.done()
	}
	d.plan.Topics = topicsOf(list)
	request(d, list)
	return d.done()
}

// noneRequested checks that no such request is waiting: there can be only one.
func (d *draft) noneRequested(path, kind string) bool {
	z := d.get(path)
	if z.Missing {
		return d.check("no other "+kind+" is waiting", true, "%s does not exist", path)
	}
	return d.check("no other "+kind+" is waiting", false, "the controller has not finished the last %s yet (%s exists). Wait until it has, or see what it waits for: kstate why controller", kind, path)
}

// candidate is a partition that may be elected.
type candidate struct {
	tp       model.TopicPartition
	replicas []int32
}

// toElect lists the partitions that need the election, and notes for each what will
// happen. wanted chooses them by their replicas; nil: all.
func (d *draft) toElect(s model.Strategy, topic string, partitions []int32, wanted func(replicas []int32) bool) (list []model.TopicPartition, total int) {
	var all []candidate
	if topic == "" {
		all = d.ofAllTopics(partitions)
	} else {
		_, a, ok := d.existing(topic)
		if !ok || !d.notDeleted(topic) {
			return nil, 0
		}
		d.allThere(topic, &a, partitions)
		all = candidates(topic, &a, partitions)
	}
	total = len(all)
	all = slices.DeleteFunc(all, func(c candidate) bool { return wanted != nil && !wanted(c.replicas) })
	needed, stateless := d.preview(s, all)
	needed = d.withoutUnfitLeaders(needed)
	var failing []model.TopicPartition
	var tally model.ElectionTally
	for i := range needed {
		tally[needed[i].Effect()]++
		if needed[i].Error != model.ErrNone {
			failing = append(failing, needed[i].TopicPartition)
		}
		list = append(list, needed[i].TopicPartition)
		d.expect("%s: %s%s", needed[i].TopicPartition, outcome(&needed[i]), d.loss(&needed[i]))
	}
	d.plan.Outcome = tally.String()
	if len(failing) > 0 {
		d.warn("the leader of %s cannot be elected now: %s", model.Plural(len(failing), "partition"), model.FirstOf(failing, listed, ", "))
	}
	if len(stateless) > 0 {
		d.leaveOut(stateless, len(partitions) > 0 || len(stateless) == total)
	}
	return list, total - len(stateless)
}

// leaveOut says why partitions get no election. If the operator meant just these, the plan is refused.
func (d *draft) leaveOut(stateless []model.TopicPartition, meant bool) {
	why := fmt.Sprintf("Kafka cannot hold an election for a partition that never had a leader, or whose state or replicas are missing: %s. See: kstate why partition %s",
		model.FirstOf(stateless, listed, ", "), stateless[0])
	if meant {
		d.check("the partitions have a state", false, "%s", why)
		return
	}
	d.note("%s left out. %s", model.Plural(len(stateless), "partition"), why)
	d.leftOut = len(stateless)
}

// every names the partitions that were looked at, for a plan that has nothing to do.
func (d *draft) every() string {
	if d.leftOut > 0 {
		return "every partition that can have an election"
	}
	return "every partition"
}

// preview has the engine elect on what was read.
func (d *draft) preview(s model.Strategy, all []candidate) (needed []model.PreviewResult, stateless []model.TopicPartition) {
	known := model.NewCluster()
	epoch := d.get(model.ControllerEpochPath)
	known.Epoch, _ = model.DecodeControllerEpoch(epoch.Path, epoch.Data)
	for _, b := range d.brokers() {
		known.PutBroker(b)
	}
	var tps []model.TopicPartition
	var paths []string
	for _, c := range all {
		tps, paths = append(tps, c.tp), append(paths, model.TopicPartitionStatePath(c.tp))
	}
	for i, z := range d.getAll(paths...) {
		known.AddTopic(tps[i].Topic)
		known.UpdateAssignment(tps[i], model.ReplicaAssignment{Replicas: all[i].replicas})
		known.PutPartitionState(tps[i], model.OfflinePartition)
		if l, present, err := model.DecodePartitionState(z.Path, z.Data); err == nil && present && !z.Missing {
			known.PutLeadership(tps[i], &l)
		}
		for _, id := range all[i].replicas {
			if d.p.asked != nil && d.p.asked.View().OnOfflineDir(id, tps[i]) {
				known.SetOfflineDir(model.Replica{TopicPartition: tps[i], Broker: id}, true)
			}
		}
	}
	return state.ToElect(known.Freeze(), s, tps)
}

// outcome is what an election that is needed comes to.
func outcome(r *model.PreviewResult) string {
	from, to := "leader "+model.LeaderName(r.OldLeader), r.Verdict.Leader
	switch {
	case r.Error != model.ErrNone:
		return from + " stays: " + r.Why
	case r.Verdict.Unclean:
		return fmt.Sprintf("%s -> %d, UNCLEAN: records that it lacks are lost", from, to)
	case r.Verdict.Strategy == model.OfflineUncleanStrategy:
		return fmt.Sprintf("%s -> %d, which is in sync: no records are lost", from, to)
	}
	return fmt.Sprintf("%s -> %d", from, to)
}

// ofAllTopics are the candidates of all topics that are not being deleted.
func (d *draft) ofAllTopics(partitions []int32) (all []candidate) {
	marked := d.children(model.DeleteTopicsPath)
	var names, paths []string
	for _, name := range d.children(model.TopicsPath) {
		if slices.Contains(marked, name) {
			d.note("%s is left out, because it is being deleted", name)
			continue
		}
		names, paths = append(names, name), append(paths, model.TopicPath(name))
	}
	for i, z := range d.getAll(paths...) {
		if !z.Missing { // else it was deleted meanwhile
			a, _, _ := model.DecodeTopic(z.Path, z.Data)
			all = append(all, candidates(names[i], &a, partitions)...)
		}
	}
	return all
}

// candidates are the given partitions of a topic, or all.
func candidates(topic string, a *model.TopicAssignment, partitions []int32) (out []candidate) {
	for i := range a.Partitions {
		if p := &a.Partitions[i]; len(partitions) == 0 || slices.Contains(partitions, p.Partition) {
			out = append(out, candidate{model.TP(topic, p.Partition), p.Replicas})
		}
	}
	return out
}

func (d *draft) allThere(topic string, a *model.TopicAssignment, partitions []int32) {
	for _, n := range partitions {
		if _, ok := a.Assignment(n); !ok {
			d.check("the partitions exist", false, "there is no partition %s", model.TP(topic, n))
		}
	}
}

// expected is how many lines of what will happen are kept.
const expected = 1000

func (d *draft) expect(format string, args ...any) {
	if len(d.plan.Expect) < expected {
		d.plan.Expect = append(d.plan.Expect, fmt.Sprintf(format, args...))
	} else if len(d.plan.Expect) == expected {
		d.plan.Expect = append(d.plan.Expect, "and more")
	}
}
