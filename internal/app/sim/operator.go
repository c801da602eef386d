package sim

import (
	"fmt"
	"slices"

	"kstate/internal/zk/server"
	"kstate/model"
)

// An operator simulates the activity of administrators, tools and clients by writing znodes and
// sending requests to the controller.
type operator struct {
	s       *Sim
	names   []string
	deleted map[string]int64 // topics whose deletion was accepted, with the zxid that had created them
}

func newOperator(s *Sim) *operator {
	o := &operator{s: s, deleted: map[string]int64{}}
	for i := range s.plan.topicNames {
		o.names = append(o.names, fmt.Sprintf("topic-%d", i))
	}
	return o
}

// actions are the things that an operator may do. The more frequent ones are listed
// several times.
var actions = []func(*operator) bool{
	(*operator).create, (*operator).create, (*operator).create, (*operator).delete, (*operator).delete, (*operator).grow, (*operator).recreate,
	(*operator).reassign, (*operator).reassign, (*operator).cancel, (*operator).reassignByZnode, (*operator).prefer, (*operator).preferByZnode,
	(*operator).electUnclean, (*operator).configure, (*operator).ask,
}

// act does one thing, and schedules the next.
func (o *operator) act() {
	if o.s.phase != injectingFaults {
		return
	}
	o.s.after(o.s.around(o.s.plan.actionInterval), o.act)
	actions[o.s.rng.IntN(len(actions))](o)
}

func (o *operator) name() string { return o.names[o.s.rng.IntN(len(o.names))] }

// existing picks a topic that has a znode.
func (o *operator) existing() (string, model.TopicAssignment, bool) {
	all := o.s.topics()
	if len(all) == 0 {
		return "", model.TopicAssignment{}, false
	}
	t := all[o.s.rng.IntN(len(all))]
	a, ok := o.s.assignment(t)
	return t, a, ok && len(a.Partitions) > 0
}

// partition picks a partition of an existing topic.
func (o *operator) partition() (model.TopicPartition, model.PartitionAssignment, bool) {
	t, a, ok := o.existing()
	if !ok {
		return model.TopicPartition{}, model.PartitionAssignment{}, false
	}
	p := a.Partitions[o.s.rng.IntN(len(a.Partitions))]
	return model.TP(t, p.Partition), p, true
}

// replicas picks a list of brokers.
func (o *operator) replicas() []int32 {
	ids := make([]int32, len(o.s.nodes))
	for i := range ids {
		ids[i] = int32(i + 1)
	}
	o.s.rng.Shuffle(len(ids), func(i, j int) { ids[i], ids[j] = ids[j], ids[i] })
	return ids[:1+o.s.rng.IntN(o.s.plan.maxReplicas)]
}

// pickController returns a controller that considers itself active. If there is none, it returns
// any controller.
func (o *operator) pickController() *controller {
	for _, c := range o.s.controllers {
		if c.running() && c.eng.IsActive() {
			return c
		}
	}
	return o.s.controllers[o.s.rng.IntN(len(o.s.controllers))]
}

func (o *operator) did(what string, args ...any) {
	o.s.markActivity()
	o.s.stats.Actions++
	o.s.tracef("operator: "+what, args...)
}

func (o *operator) create() bool {
	t := o.name()
	if o.s.hasZnode(model.TopicPath(t)) || o.s.hasZnode(model.DeleteTopicPath(t)) {
		return false // Kafka refuses to create an existing topic; creating one that is marked for deletion only causes trouble
	}
	n := 1 + o.s.rng.IntN(o.s.plan.maxPartitions)
	if o.s.percent(50) {
		o.did("asks to create %s", t)
		o.s.sendRequest(o.pickController(), nil, &model.CreateTopics{Mutation: model.Mutation{TimeoutMillis: 5000}, Topics: []model.NewTopic{{Topic: t, Partitions: int32(n),
			ReplicationFactor: int16(1 + o.s.rng.IntN(o.s.plan.maxReplicas))}}}, func(model.Response) {})
		return true
	}
	a := model.TopicAssignment{Version: 2}
	if o.s.plan.ibp.TopicIDs() && o.s.percent(80) {
		a.Version, a.ID = 3, o.s.randomTopicID()
	}
	for i := range n {
		a.Partitions = append(a.Partitions, model.PartitionAssignment{Partition: int32(i), ReplicaAssignment: model.ReplicaAssignment{Replicas: o.replicas()}})
	}
	o.did("creates %s %v", t, a.Partitions)
	o.s.createZnode(model.TopicPath(t), model.EncodeTopic(a))
	return true
}

func (o *operator) delete() bool {
	t, _, ok := o.existing()
	if !ok {
		return false
	}
	if o.s.percent(40) {
		o.did("asks to delete %s", t)
		born := o.topicCzxid(t)
		o.s.sendRequest(o.pickController(), nil, &model.DeleteTopics{Mutation: model.Mutation{TimeoutMillis: 5000}, Version: 5, Topics: []model.TopicOrID{{Topic: t}}}, func(a model.Response) {
			if x, ok := a.(*model.DeleteTopicsResponse); ok && len(x.Topics) == 1 && (x.Topics[0].Error == model.ErrNone || x.Topics[0].Error == model.ErrRequestTimedOut) {
				o.acknowledged(t, born)
			}
		})
		return true
	}
	o.did("marks %s for deletion", t)
	born := o.topicCzxid(t)
	if o.s.createZnode(model.DeleteTopicPath(t), nil) == server.OK && o.s.plan.deletion {
		o.acknowledged(t, born)
	}
	return true
}

// topicCzxid returns the zxid that created a topic's znode.
func (o *operator) topicCzxid(t string) int64 {
	stat, _ := o.s.store.Exists(model.TopicPath(t))
	return stat.Czxid
}

// acknowledged records that this topic must go. A later topic of the same name may stay.
func (o *operator) acknowledged(t string, born int64) {
	o.deleted[t] = born
	o.s.stats.Deletions++
}

// recreate deletes a topic and creates it again as soon as its znode is gone.
func (o *operator) recreate() bool {
	t, _, ok := o.existing()
	if !ok || !o.s.plan.deletion {
		return false
	}
	o.did("marks %s for deletion, to create it anew", t)
	born := o.topicCzxid(t)
	if o.s.createZnode(model.DeleteTopicPath(t), nil) == server.OK {
		o.acknowledged(t, born)
	}
	var look func()
	look = func() {
		switch {
		case o.s.phase != injectingFaults:
		case o.s.hasZnode(model.TopicPath(t)) || o.s.hasZnode(model.DeleteTopicPath(t)):
			o.s.after(200_000, look)
		default:
			o.did("creates %s anew", t)
			a := model.TopicAssignment{Version: 2, Partitions: []model.PartitionAssignment{{ReplicaAssignment: model.ReplicaAssignment{Replicas: o.replicas()}}}}
			o.s.createZnode(model.TopicPath(t), model.EncodeTopic(a))
		}
	}
	o.s.after(200_000, look)
	return true
}

func (o *operator) grow() bool {
	t, a, ok := o.existing()
	if !ok || len(a.Partitions) >= 2*o.s.plan.maxPartitions {
		return false
	}
	if o.s.percent(50) {
		o.did("asks to grow %s", t)
		o.s.sendRequest(o.pickController(), nil, &model.CreatePartitions{Mutation: model.Mutation{TimeoutMillis: 5000}, Topics: []model.GrownTopic{{Topic: t, Count: int32(len(a.Partitions) + 1)}}}, func(model.Response) {})
		return true
	}
	next := a.Partitions[len(a.Partitions)-1].Partition + 1
	a.Partitions = append(a.Partitions, model.PartitionAssignment{Partition: next, ReplicaAssignment: model.ReplicaAssignment{Replicas: o.replicas()}})
	o.did("grows %s", t)
	o.s.apply(server.Set(model.TopicPath(t), model.EncodeTopic(a), -1))
	return true
}

func (o *operator) reassign() bool {
	tp, _, ok := o.partition()
	if !ok {
		return false
	}
	to := o.replicas()
	o.did("asks to reassign %s to %v", tp, to)
	o.s.stats.Reassignments++
	o.s.sendRequest(o.pickController(), nil, &model.AlterPartitionReassignments{Partitions: []model.ReassignmentTarget{{TopicPartition: tp, Target: to}}}, func(model.Response) {})
	return true
}

func (o *operator) cancel() bool {
	tp, p, ok := o.partition()
	if !ok || len(p.Adding)+len(p.Removing) == 0 {
		return false
	}
	o.did("asks to cancel the reassignment of %s", tp)
	o.s.sendRequest(o.pickController(), nil, &model.AlterPartitionReassignments{Partitions: []model.ReassignmentTarget{{TopicPartition: tp, Cancel: true}}}, func(model.Response) {})
	return true
}

func (o *operator) reassignByZnode() bool {
	tp, _, ok := o.partition()
	if !ok || o.s.hasZnode(model.ReassignPartitionsPath) {
		return false
	}
	to := o.replicas()
	o.did("reassigns %s to %v by znode", tp, to)
	o.s.stats.Reassignments++
	o.s.createZnode(model.ReassignPartitionsPath, model.EncodeReassignPartitions([]model.PartitionReassignment{{TopicPartition: tp, Replicas: to}}))
	return true
}

func (o *operator) elect(kind model.ElectionType) bool {
	a := &model.ElectLeaders{Type: kind}
	if tp, _, ok := o.partition(); ok && o.s.percent(80) {
		a.Partitions = []model.TopicPartition{tp}
	}
	o.did("asks for %s elections of %v", kind, a.Partitions)
	o.s.sendRequest(o.pickController(), nil, a, func(model.Response) {})
	return true
}

func (o *operator) prefer() bool       { return o.elect(model.PreferredElection) }
func (o *operator) electUnclean() bool { return o.s.plan.unclean && o.elect(model.UncleanElection) }

func (o *operator) preferByZnode() bool {
	tp, _, ok := o.partition()
	if _, _, led := o.s.partitionState(tp); !ok || !led || o.s.hasZnode(model.PreferredReplicaElectionPath) || o.s.hasZnode(model.DeleteTopicPath(tp.Topic)) {
		return false // a partition that never had a leader would stop every new controller
	}
	o.did("asks for a preferred election of %s by znode", tp)
	o.s.createZnode(model.PreferredReplicaElectionPath, model.EncodePreferredReplicaElection([]model.TopicPartition{tp}))
	return true
}

// configure allows or forbids unclean leader elections for a topic. If they are allowed,
// the brokers tell the controllers.
func (o *operator) configure() bool {
	t, _, ok := o.existing()
	if !ok {
		return false
	}
	allow := o.s.percent(30)
	o.did("sets unclean.leader.election.enable of %s to %t", t, allow)
	path := model.TopicConfigPath(t)
	data := model.EncodeConfig(map[string]string{model.UncleanSetting: fmt.Sprint(allow)})
	if o.s.createZnode(path, data) == server.NodeExists {
		o.s.apply(server.Set(path, data, -1))
	}
	if allow {
		for _, c := range o.s.controllers {
			o.s.after(o.s.latency(), func() { c.deliver(func() { c.input(&model.UncleanEnabled{Topic: t}) }) })
		}
	}
	return true
}

// ask sends a request that changes no partition.
func (o *operator) ask() bool {
	var a model.Request = &model.ListPartitionReassignments{All: true}
	if o.s.percent(30) {
		a = &model.UpdateFeatures{Updates: []model.FeatureUpdate{{Feature: "nothing", MaxLevel: 1, Type: model.Upgrade}}}
	}
	o.did("asks %s", a.RequestName())
	o.s.sendRequest(o.pickController(), nil, a, func(model.Response) {})
	return true
}

// halfDelete deletes one of a topic's znodes: the topic itself, its partitions, one
// state, or the delete marker.
func (o *operator) halfDelete() bool {
	tp, _, ok := o.partition()
	if !ok {
		return false
	}
	path := []string{model.TopicPath(tp.Topic), model.TopicPartitionStatePath(tp), model.DeleteTopicPath(tp.Topic), model.TopicPartitionsPath(tp.Topic)}[o.s.rng.IntN(4)]
	if !o.s.hasZnode(path) {
		return false
	}
	o.did("deletes %s", path)
	o.s.monitor.damagedTopics[tp.Topic] = true
	for _, c := range o.s.controllers {
		if c.running() {
			c.inv.Fault("znodes are deleted from outside")
		}
	}
	o.s.deleteRecursive(path)
	return true
}

// overwrite writes a state znode again with the same data, so that only its version
// changes.
func (o *operator) overwrite() bool {
	tp, _, ok := o.partition()
	if !ok {
		return false
	}
	path := model.TopicPartitionStatePath(tp)
	data, _, code := o.s.store.Get(path)
	if code != server.OK {
		return false
	}
	o.did("writes %s over", path)
	o.s.apply(server.Set(path, slices.Clone(data), -1))
	return true
}
