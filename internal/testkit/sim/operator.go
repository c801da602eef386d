package sim

import (
	"fmt"

	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

// An operator simulates administrators, tools and clients. Until the faults stop, it takes random
// actions at random times. Many actions exist in two forms: as a request to the controller, and as
// a direct write to ZooKeeper, as older tools do it. An action that doesn't fit the state of the
// cluster does nothing. The actions that create, grow and delete topics are in operator_topics.go.
type operator struct {
	s          *Sim
	topicNames []string // the few topic names that it uses, so that names are reused

	// acceptedDeletions has the topics that must disappear. The value is the zxid that created the
	// topic's znode (its czxid), because a later topic of the same name may stay.
	acceptedDeletions map[string]int64
}

func newOperator(s *Sim) *operator {
	o := &operator{s: s, acceptedDeletions: map[string]int64{}}
	for i := range s.plan.topicNameCount {
		o.topicNames = append(o.topicNames, fmt.Sprintf("topic-%d", i))
	}
	return o
}

// actions are the things that an operator may do. The more frequent ones are listed several times.
var actions = []func(*operator){
	(*operator).create, (*operator).create, (*operator).create,
	(*operator).delete, (*operator).delete,
	(*operator).grow,
	(*operator).recreate,
	(*operator).reassign, (*operator).reassign,
	(*operator).cancelReassignment,
	(*operator).reassignByZnode,
	(*operator).electPreferred,
	(*operator).electPreferredByZnode,
	(*operator).electUnclean,
	(*operator).configureUnclean,
	(*operator).sendOtherRequest,
}

// act takes a random action, and schedules the next.
func (o *operator) act() {
	if o.s.phase != injectingFaults {
		return
	}
	o.s.after(o.s.around(o.s.plan.actionInterval), o.act)
	action := pick(o.s.rng, actions)
	action(o)
}

func (o *operator) reassign() {
	tp, _, ok := o.pickPartition()
	if !ok {
		return
	}
	target := model.ReassignmentTarget{TopicPartition: tp, Target: o.randomReplicas()}
	o.recordAction("asks to reassign %s to %v", tp, target.Target)
	o.s.stats.Reassignments++
	o.send(o.pickController(), &model.AlterPartitionReassignments{Partitions: []model.ReassignmentTarget{target}})
}

func (o *operator) cancelReassignment() {
	tp, assignment, ok := o.pickPartition()
	if !ok || !assignment.IsBeingReassigned() {
		return
	}
	target := model.ReassignmentTarget{TopicPartition: tp, Cancel: true}
	o.recordAction("asks to cancel the reassignment of %s", tp)
	o.send(o.pickController(), &model.AlterPartitionReassignments{Partitions: []model.ReassignmentTarget{target}})
}

func (o *operator) reassignByZnode() {
	tp, _, ok := o.pickPartition()
	if !ok || o.s.hasZnode(znode.ReassignPartitionsPath) {
		return
	}
	replicas := o.randomReplicas()
	o.recordAction("reassigns %s to %v by znode", tp, replicas)
	o.s.stats.Reassignments++
	data := znode.EncodeReassignPartitions([]znode.PartitionReassignment{{TopicPartition: tp, Replicas: replicas}})
	o.s.createZnode(znode.ReassignPartitionsPath, data)
}

func (o *operator) electPreferred() { o.elect(model.PreferredElection) }

func (o *operator) electUnclean() {
	if o.s.plan.unclean {
		o.elect(model.UncleanElection)
	}
}

// elect requests an election, usually for one partition and otherwise for all.
func (o *operator) elect(kind model.ElectionType) {
	request := &model.ElectLeaders{Type: kind}
	if tp, _, ok := o.pickPartition(); ok && o.s.chance(80) {
		request.Partitions = []model.TopicPartition{tp}
	}
	o.recordAction("asks for %s elections of %v", kind, request.Partitions)
	o.send(o.pickController(), request)
}

func (o *operator) electPreferredByZnode() {
	tp, _, ok := o.pickPartition()
	if !ok || o.s.hasZnode(znode.PreferredReplicaElectionPath) || o.s.hasZnode(znode.DeleteTopicPath(tp.Topic)) {
		return
	}
	if _, _, hasState := o.s.partitionState(tp); !hasState {
		return // an election for a partition that never had a leader would stop every new controller
	}
	o.recordAction("asks for a preferred election of %s by znode", tp)
	o.s.createZnode(znode.PreferredReplicaElectionPath, znode.EncodePreferredReplicaElection([]model.TopicPartition{tp}))
}

// configureUnclean allows or forbids unclean leader elections for a topic. If it allows them, it
// also tells the controllers, as a broker's config handler would.
func (o *operator) configureUnclean() {
	topic, _, ok := o.pickTopic()
	if !ok {
		return
	}
	allow := o.s.chance(30)
	o.recordAction("sets unclean.leader.election.enable of %s to %t", topic, allow)

	path := znode.TopicConfigPath(topic)
	data := znode.EncodeConfig(map[string]string{model.UncleanSetting: fmt.Sprint(allow)})
	if code := o.s.createZnode(path, data); code == server.NodeExists {
		o.s.apply(server.Set(path, data, server.AnyVersion))
	}

	if !allow {
		return
	}
	for _, c := range o.s.controllers {
		o.s.after(o.s.latency(), func() {
			c.deliver(func() { c.input(&model.UncleanEnabled{Topic: topic}) })
		})
	}
}

// sendOtherRequest sends a request that changes no partition.
func (o *operator) sendOtherRequest() {
	var request model.Request = &model.ListPartitionReassignments{All: true}
	if o.s.chance(30) {
		request = &model.UpdateFeatures{Updates: []model.FeatureUpdate{{Feature: "nothing", MaxLevel: 1, Type: model.Upgrade}}}
	}
	o.recordAction("asks %s", request.RequestName())
	o.send(o.pickController(), request)
}

// recordAction counts an action and writes it to the trace.
func (o *operator) recordAction(format string, args ...any) {
	o.s.markActivity()
	o.s.stats.Actions++
	o.s.tracef("operator: "+format, args...)
}

// send sends a request as a client, and ignores the response.
func (o *operator) send(to *controller, request model.Request) {
	o.s.sendRequest(to, fromClient, request, func(model.Response) {})
}

// pickController returns a controller that considers itself active, or else a random one.
func (o *operator) pickController() *controller {
	for _, c := range o.s.controllers {
		if c.running() && c.eng.IsActive() {
			return c
		}
	}
	return pick(o.s.rng, o.s.controllers)
}

// pickTopic returns a random topic. ok is false if there is none, or if it has no partitions.
func (o *operator) pickTopic() (topic string, assignment znode.TopicAssignment, ok bool) {
	topics := o.s.topics()
	if len(topics) == 0 {
		return "", znode.TopicAssignment{}, false
	}
	topic = pick(o.s.rng, topics)
	assignment, ok = o.s.assignment(topic)
	return topic, assignment, ok && len(assignment.Partitions) > 0
}

// pickPartition returns a random partition of a random topic.
func (o *operator) pickPartition() (tp model.TopicPartition, p znode.PartitionAssignment, ok bool) {
	topic, assignment, ok := o.pickTopic()
	if !ok {
		return tp, p, false
	}
	p = pick(o.s.rng, assignment.Partitions)
	return model.TP(topic, p.Partition), p, true
}

func (o *operator) randomAssignment(partition int32) znode.PartitionAssignment {
	return znode.PartitionAssignment{
		Partition:         partition,
		ReplicaAssignment: model.ReplicaAssignment{Replicas: o.randomReplicas()},
	}
}

// randomReplicas returns between one and plan.maxReplicas different broker ids.
func (o *operator) randomReplicas() []int32 {
	ids := make([]int32, len(o.s.nodes))
	for i, n := range o.s.nodes {
		ids[i] = n.id
	}
	o.s.rng.Shuffle(len(ids), func(i, j int) { ids[i], ids[j] = ids[j], ids[i] })
	count := 1 + o.s.rng.IntN(o.s.plan.maxReplicas)
	return ids[:count]
}
