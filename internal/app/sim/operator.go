package sim

import (
	"fmt"
	"slices"
	"time"

	"kstate/internal/zk/server"
	"kstate/model"
)

// An operator simulates administrators, tools and clients. Until the faults stop, it takes random
// actions at random times. Many actions exist in two forms: as a request to the controller, and as
// a direct write to ZooKeeper, as older tools do it. An action that doesn't fit the state of the
// cluster does nothing.
type operator struct {
	s          *Sim
	topicNames []string // the few topic names that it uses, so that names are reused

	// acceptedDeletions has the topics whose deletion was accepted, and which therefore must disappear. The
	// value is the czxid of the topic's znode, because a later topic of the same name may stay.
	acceptedDeletions map[string]int64
}

// Versions of the data in a topic's znode.
const (
	topicZnodeWithoutID = 2
	topicZnodeWithID    = 3
)

// topicMutation is the timeout of the requests that create, grow or delete topics.
var topicMutation = model.Mutation{TimeoutMillis: 5000}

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

func (o *operator) create() {
	topic := pick(o.s.rng, o.topicNames)
	if o.nameInUse(topic) {
		return
	}
	partitions := 1 + o.s.rng.IntN(o.s.plan.maxPartitions)

	if o.s.chance(50) {
		o.recordAction("asks to create %s", topic)
		c := o.pickController()
		replicas := 1 + o.s.rng.IntN(o.s.plan.maxReplicas)
		newTopic := model.NewTopic{Topic: topic, Partitions: int32(partitions), ReplicationFactor: int16(replicas)}
		o.send(c, &model.CreateTopics{Mutation: topicMutation, Topics: []model.NewTopic{newTopic}})
		return
	}

	assignment := model.TopicAssignment{Version: topicZnodeWithoutID}
	if o.s.plan.ibp.TopicIDs() && o.s.chance(80) {
		assignment.Version = topicZnodeWithID
		assignment.ID = o.s.randomTopicID()
	}
	for i := range int32(partitions) {
		assignment.Partitions = append(assignment.Partitions, o.randomAssignment(i))
	}
	o.recordAction("creates %s %v", topic, assignment.Partitions)
	o.s.createZnode(model.TopicPath(topic), model.EncodeTopic(assignment))
}

// nameInUse reports whether a topic exists or is marked for deletion. Kafka refuses to create the
// former, and creating the latter only causes trouble.
func (o *operator) nameInUse(topic string) bool {
	return o.s.hasZnode(model.TopicPath(topic)) || o.s.hasZnode(model.DeleteTopicPath(topic))
}

func (o *operator) delete() {
	topic, _, ok := o.pickTopic()
	if !ok {
		return
	}
	if o.s.chance(40) {
		o.recordAction("asks to delete %s", topic)
		o.requestDeletion(topic)
		return
	}
	o.recordAction("marks %s for deletion", topic)
	o.markForDeletion(topic)
}

func (o *operator) requestDeletion(topic string) {
	czxid := o.topicCzxid(topic)
	request := &model.DeleteTopics{Mutation: topicMutation, Version: 5, Topics: []model.TopicOrID{{Topic: topic}}}

	o.s.sendRequest(o.pickController(), nil, request, func(r model.Response) {
		response, ok := r.(*model.DeleteTopicsResponse)
		if !ok || len(response.Topics) != 1 {
			return
		}
		// After a timeout, the deletion goes on.
		if err := response.Topics[0].Error; err == model.ErrNone || err == model.ErrRequestTimedOut {
			o.expectDeletion(topic, czxid)
		}
	})
}

func (o *operator) markForDeletion(topic string) {
	czxid := o.topicCzxid(topic)
	code := o.s.createZnode(model.DeleteTopicPath(topic), nil)
	if code == server.OK && o.s.plan.deletion {
		o.expectDeletion(topic, czxid)
	}
}

func (o *operator) expectDeletion(topic string, czxid int64) {
	o.acceptedDeletions[topic] = czxid
	o.s.stats.Deletions++
}

// topicCzxid returns the zxid that created a topic's znode, or 0 if there is no such znode.
func (o *operator) topicCzxid(topic string) int64 {
	stat, _ := o.s.store.Exists(model.TopicPath(topic))
	return stat.Czxid
}

// recreate deletes a topic and creates it again as soon as it is gone.
func (o *operator) recreate() {
	topic, _, ok := o.pickTopic()
	if !ok || !o.s.plan.deletion {
		return
	}
	o.recordAction("marks %s for deletion, to create it anew", topic)
	o.markForDeletion(topic)
	o.createWhenGone(topic)
}

// createWhenGone polls until a topic's name is free, and then creates it with one partition. It
// gives up when the faults stop.
func (o *operator) createWhenGone(topic string) {
	o.s.after(200*time.Millisecond, func() {
		if o.s.phase != injectingFaults {
			return
		}
		if o.nameInUse(topic) {
			o.createWhenGone(topic)
			return
		}

		o.recordAction("creates %s anew", topic)
		assignment := model.TopicAssignment{
			Version:    topicZnodeWithoutID,
			Partitions: []model.PartitionAssignment{o.randomAssignment(0)},
		}
		o.s.createZnode(model.TopicPath(topic), model.EncodeTopic(assignment))
	})
}

// grow adds one partition to a topic.
func (o *operator) grow() {
	topic, assignment, ok := o.pickTopic()
	count := len(assignment.Partitions)
	if !ok || count >= 2*o.s.plan.maxPartitions {
		return
	}

	if o.s.chance(50) {
		o.recordAction("asks to grow %s", topic)
		grown := model.GrownTopic{Topic: topic, Count: int32(count + 1)}
		o.send(o.pickController(), &model.CreatePartitions{Mutation: topicMutation, Topics: []model.GrownTopic{grown}})
		return
	}

	last := assignment.Partitions[count-1].Partition
	assignment.Partitions = append(assignment.Partitions, o.randomAssignment(last+1))
	o.recordAction("grows %s", topic)
	o.s.apply(server.Set(model.TopicPath(topic), model.EncodeTopic(assignment), server.AnyVersion))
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
	if !ok || o.s.hasZnode(model.ReassignPartitionsPath) {
		return
	}
	replicas := o.randomReplicas()
	o.recordAction("reassigns %s to %v by znode", tp, replicas)
	o.s.stats.Reassignments++
	data := model.EncodeReassignPartitions([]model.PartitionReassignment{{TopicPartition: tp, Replicas: replicas}})
	o.s.createZnode(model.ReassignPartitionsPath, data)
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
	if !ok || o.s.hasZnode(model.PreferredReplicaElectionPath) || o.s.hasZnode(model.DeleteTopicPath(tp.Topic)) {
		return
	}
	if _, _, hasState := o.s.partitionState(tp); !hasState {
		return // an election for a partition that never had a leader would stop every new controller
	}
	o.recordAction("asks for a preferred election of %s by znode", tp)
	o.s.createZnode(model.PreferredReplicaElectionPath, model.EncodePreferredReplicaElection([]model.TopicPartition{tp}))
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

	path := model.TopicConfigPath(topic)
	data := model.EncodeConfig(map[string]string{model.UncleanSetting: fmt.Sprint(allow)})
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

// halfDelete injects the fault HalfDeletion by deleting one of a topic's znodes, with its children.
// It reports whether it did.
func (o *operator) halfDelete() bool {
	tp, _, ok := o.pickPartition()
	if !ok {
		return false
	}
	path := pick(o.s.rng, []string{
		model.TopicPath(tp.Topic),
		model.TopicPartitionStatePath(tp),
		model.DeleteTopicPath(tp.Topic),
		model.TopicPartitionsPath(tp.Topic),
	})
	if !o.s.hasZnode(path) {
		return false
	}

	o.recordAction("deletes %s", path)
	o.s.monitor.damagedTopics[tp.Topic] = true
	for _, c := range o.s.controllers {
		if c.running() {
			c.checker.Fault("znodes are deleted from outside")
		}
	}
	o.s.deleteRecursive(path)
	return true
}

// overwrite injects the fault OutsideWrite by writing a state znode again with the same data, so
// that only its version changes. It reports whether it did.
func (o *operator) overwrite() bool {
	tp, _, ok := o.pickPartition()
	if !ok {
		return false
	}
	path := model.TopicPartitionStatePath(tp)
	data, _, code := o.s.store.Get(path)
	if code != server.OK {
		return false
	}

	o.recordAction("writes %s over", path)
	o.s.apply(server.Set(path, slices.Clone(data), server.AnyVersion))
	return true
}

// recordAction counts an action and writes it to the trace.
func (o *operator) recordAction(format string, args ...any) {
	o.s.markActivity()
	o.s.stats.Actions++
	o.s.tracef("operator: "+format, args...)
}

// send sends a request as a client, and ignores the response.
func (o *operator) send(to *controller, request model.Request) {
	o.s.sendRequest(to, nil, request, func(model.Response) {})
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
func (o *operator) pickTopic() (topic string, assignment model.TopicAssignment, ok bool) {
	topics := o.s.topics()
	if len(topics) == 0 {
		return "", model.TopicAssignment{}, false
	}
	topic = pick(o.s.rng, topics)
	assignment, ok = o.s.assignment(topic)
	return topic, assignment, ok && len(assignment.Partitions) > 0
}

// pickPartition returns a random partition of a random topic.
func (o *operator) pickPartition() (tp model.TopicPartition, p model.PartitionAssignment, ok bool) {
	topic, assignment, ok := o.pickTopic()
	if !ok {
		return tp, p, false
	}
	p = pick(o.s.rng, assignment.Partitions)
	return model.TP(topic, p.Partition), p, true
}

func (o *operator) randomAssignment(partition int32) model.PartitionAssignment {
	return model.PartitionAssignment{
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
