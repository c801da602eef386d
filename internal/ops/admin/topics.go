package admin

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/internal/diagnose/rules"
	"kstate/model"
)

// CreateTopic plans the creation of a topic, writing its config and assignment in one transaction.
// Kafka: AdminZkClient.createTopicWithAssignment.
func (p *Planner) CreateTopic(c model.CreateTopic) (*Plan, error) {
	d := p.newDraft("create topic "+c.Topic, c.Topic)
	d.plan.Topics = []string{c.Topic}
	d.checkNewName(c.Topic)
	d.checkConfig(c.Config)
	d.checkCount(c.Partitions)
	brokers := d.brokers()
	assignment := c.Assignment
	if assignment == nil && !d.refused() {
		start, shift := p.randomPlacement(len(brokers))
		assignment = d.placeReplicas(brokers, c.Partitions, c.ReplicationFactor, 0, start, shift)
	} else if !d.refused() {
		d.checkAssignment(assignment, 0, nil)
		d.checkLive(assignment, brokers)
	}
	a := model.TopicAssignment{Partitions: numbered(assignment, 0)}
	encode := d.chooseFormat(&a)
	cfg := d.get(model.TopicConfigPath(c.Topic))
	if d.refused() {
		return d.finish()
	}
	for i := range a.Partitions {
		d.expectNew(c.Topic, &a.Partitions[i])
	}
	for _, figure := range model.Balance(assignment, brokers) {
		d.expect("%s", figure)
	}
	if len(assignment) > 0 && len(assignment[0]) == 1 && len(brokers) > 1 {
		d.warnOf(lossOfService, "the replication factor is 1, so a partition will be offline while its broker is down and lost if that "+
			"broker's disk fails")
	}
	d.warnOfOldLogs(c.Topic)
	d.createParents(cfg.Path)
	if cfg.Missing {
		d.create(cfg.Path, model.EncodeConfig(c.Config))
	} else {
		d.addNote("%s is left over from an earlier topic with this name and will be overwritten", cfg.Path)
		d.set(cfg, model.EncodeConfig(c.Config))
	}
	d.createParents(model.TopicPath(c.Topic))
	d.create(model.TopicPath(c.Topic), encode(a))
	d.checkSize(splitTheChange)
	if policy, _ := p.Settings.Broker.Lookup(config.CreateTopicPolicy); policy.Text != "" {
		d.warn("the brokers apply the policy %s to new topics, but kstate cannot run it. To enforce it, use kafka-topics --bootstrap-server", policy.Text)
	}
	d.plan.Outcome = "This will create " + withReplicas(a.Partitions) + "."
	d.plan.Follow = "each partition until it has a leader"
	d.plan.Watch = []string{model.TopicPath(c.Topic)}
	d.plan.follower = func() Follower { return &newPartitionsFollower{topic: c.Topic, to: int32(len(a.Partitions))} }
	return d.finish()
}

func (d *draft) expectNew(topic string, p *model.PartitionAssignment) {
	tp := model.TP(topic, p.Partition)
	d.checkPreferred(tp, p.Replicas, "Choose the brokers with --replica-assignment")
	d.plan.effects.partitions[tp] = effect{from: p.Replicas, to: p.Replicas}
	d.expect("%s: replicas %s", tp, model.JoinIDs(p.Replicas))
}

func (d *draft) checkCount(partitions int) {
	if partitions > model.MostPartitions {
		d.check("the topic znode can hold its partitions", false, "%d partitions do not fit into one znode (jute.maxbuffer): create fewer", partitions)
	}
}

// clusterMetadataTopic is the name that brokers refuse for a new topic. Kafka: KafkaApis.handleCreateTopicsRequest.
const clusterMetadataTopic = "__cluster_metadata"

// checkNewName checks that a topic with this name can be created.
func (d *draft) checkNewName(topic string) {
	if err := model.ValidateTopicName(topic); err != nil {
		d.check("the name is valid", false, "%v", err)
		return
	}
	if topic == clusterMetadataTopic {
		d.check("the name is valid", false, "Kafka reserves %s for the metadata log of KRaft: choose another name", topic)
		return
	}
	d.check("the name is valid", true, "%s", topic)
	if z := d.get(model.TopicPath(topic)); !z.Missing {
		if d.get(model.DeleteTopicPath(topic)).Missing {
			d.check("the name is available", false, "topic %s already exists", topic)
		} else {
			d.checkNotBeingDeleted(topic)
		}
		return
	}
	d.check("the name is available", true, "%s does not exist", model.TopicPath(topic))
	d.checkNotBeingDeleted(topic)
	for _, other := range d.children(model.TopicsPath) {
		if model.TopicNamesCollide(other, topic) {
			d.check("its metric names are unique", false, "topic %s already exists and would have the same metric names, which do not distinguish '.' from '_'. Choose another name", other)
			return
		}
	}
	if model.TopicNameMayCollide(topic) {
		d.warnOf(sideEffect, "metric names do not distinguish '.' from '_', so use only one of them in your topic names")
	}
}

// checkAssignment checks the replica lists of new partitions, of which the first has the
// number first. If the topic exists, like is the list of its partition 0.
// Kafka: AdminZkClient.validateTopicCreate, validateReplicaAssignment.
func (d *draft) checkAssignment(lists [][]int32, first int, like []int32) {
	const what = "the assignment is valid"
	if len(lists) == 0 {
		d.check(what, false, "the assignment has no partitions")
		return
	}
	if like == nil {
		like = lists[0]
	}
	for i, l := range lists {
		switch {
		case len(l) == 0:
			d.check(what, false, "partition %d has no replicas", first+i)
			return
		case model.Repeats(l):
			d.check(what, false, "partition %d has the same broker twice: %s", first+i, model.JoinIDs(l))
			return
		case len(l) != len(like):
			d.check(what, false, "partition %d has %s, but the others have %d; all need the same number", first+i, model.Plural(len(l), "replica"), len(like))
			return
		case slices.Min(l) < 0:
			d.check(what, false, "partition %d has a negative broker id: %s", first+i, model.JoinIDs(l))
			return
		}
	}
	d.check(what, true, "%s with %s each", model.Plural(len(lists), "partition"), model.Plural(len(like), "replica"))
}

// checkLive checks that each of these brokers is up.
func (d *draft) checkLive(lists [][]int32, brokers []model.Broker) {
	live := model.BrokerIDs(brokers)
	var unknown []int32
	for _, l := range lists {
		unknown = append(unknown, model.Without(l, live)...)
	}
	slices.Sort(unknown)
	unknown = slices.Compact(unknown)
	if len(unknown) > 0 {
		are := "broker %s is down or does not exist; choose from %s"
		if len(unknown) > 1 {
			are = "brokers %s are down or do not exist; choose from %s"
		}
		d.check("the brokers are up", false, are, model.JoinIDs(unknown), model.IDsOrNone(live))
		return
	}
	d.check("the brokers are up", true, "%s", model.IDsOrNone(live))
}

func numbered(lists [][]int32, first int) []model.PartitionAssignment {
	out := make([]model.PartitionAssignment, len(lists))
	for i, l := range lists {
		out[i] = model.PartitionAssignment{Partition: int32(first + i), ReplicaAssignment: model.ReplicaAssignment{Replicas: l}}
	}
	return out
}

// topicsSampled is how many topics are read to see in which format the cluster writes
// them.
const topicsSampled = 20

// chooseFormat decides in which version the topic znode is written, and whether it gets a topic
// id. If in doubt it gets none: a controller that uses ids adds one.
func (d *draft) chooseFormat(a *model.TopicAssignment) func(model.TopicAssignment) []byte {
	withID, version := false, int32(0)
	switch found, protocol := d.formatOfTopics(), d.planner.Settings.Broker.Protocol(); {
	case protocol != model.NoIBP:
		given, _ := d.planner.Settings.Broker.Lookup(config.Protocol)
		withID, version = protocol.TopicIDs(), topicVersion(model.Release{}.Since(protocol))
		d.addNote("topic id: %s, based on inter-broker protocol %s from %s", model.YesNo(withID), protocol, given.Source)
	case found.seen > 0:
		withID, version = found.withID > 0, found.version
		d.addNote("topic id: %s, like the other topics; their newest znode format is version %d", model.YesNo(withID), version)
	default:
		z := d.get(model.FeaturePath)
		f, err := model.DecodeFeatures(z.Path, z.Data)
		version = topicVersion(d.release())
		if withID = !z.Missing && err == nil && f.Version >= 2; withID {
			d.addNote("topic id: yes, because %s has version 2, which brokers write from inter-broker protocol 3.3 on", model.FeaturePath)
		} else {
			d.addNote("topic id: no, because there is no other topic to compare with, and %s does not show protocol 3.3 or newer; a "+
				"controller that uses topic ids will add one", model.FeaturePath)
		}
	}
	a.Version = version
	if withID {
		a.ID = d.planner.randomID()
		for a.ID.Reserved() {
			a.ID = d.planner.randomID()
		}
	}
	return encoderOf(version)
}

// topicVersion is the newest version of topic znodes that all these releases write. A newer one
// would do the brokers no harm, but would later be taken for a sign of a newer release.
func topicVersion(r model.Release) int32 {
	switch {
	case r.Has(model.IBP_2_8_IV0):
		return 3
	case r.Has(model.IBP_2_4_IV0):
		return 2
	}
	return 1
}

// encoderOf returns the encoder for a version of topic znodes.
func encoderOf(version int32) func(model.TopicAssignment) []byte {
	switch {
	case version <= 1:
		return model.EncodeTopicV1
	case version == 2:
		return model.EncodeTopicV2
	}
	return model.EncodeTopic
}

type topicFormats struct {
	seen, withID int
	version      int32
}

func (d *draft) formatOfTopics() (f topicFormats) {
	names := d.children(model.TopicsPath)
	var paths []string
	for _, name := range names[:min(len(names), topicsSampled)] {
		paths = append(paths, model.TopicPath(name))
	}
	for _, z := range d.getAll(paths...) {
		a, present, err := model.DecodeTopic(z.Path, z.Data)
		if z.Missing || !present || err != nil {
			continue
		}
		f.seen++
		f.version = max(f.version, a.Version, 1)
		if !a.ID.IsZero() {
			f.withID++
		}
	}
	return f
}

// hashedByPartitions says what Kafka's own topics keep in a partition that follows from their number.
var hashedByPartitions = map[string]string{
	model.GroupMetadataTopic:    "its consumer group offsets",
	model.TransactionStateTopic: "its transaction state",
}

// AddPartitions plans to add partitions to a topic. Kafka: AdminZkClient.addPartitions.
func (p *Planner) AddPartitions(c model.AddPartitions) (*Plan, error) {
	d := p.newDraft("add partitions to topic "+c.Topic, c.Topic)
	d.plan.Topics = []string{c.Topic}
	before, a, ok := d.readExistingTopic(c.Topic)
	if !ok {
		return d.finish()
	}
	d.checkNotBeingDeleted(c.Topic)
	d.checkNotReassigning(c.Topic, &a)
	have := len(a.Partitions)
	if hashed, internal := hashedByPartitions[c.Topic]; internal {
		d.check("its partition count can be changed", false, "%s cannot get more partitions: Kafka would no longer find %s", c.Topic, hashed)
	}
	first, hasFirst := a.Assignment(0)
	switch {
	case c.Total < have:
		d.check("the partition count will increase", false, "topic %s has %s, and Kafka cannot remove any", c.Topic, model.Plural(have, "partition"))
	case c.Total == have:
		d.check("the partition count will increase", false, "topic %s already has %s", c.Topic, model.Plural(have, "partition"))
	case !hasFirst || len(first.Replicas) == 0:
		d.check("the partition count will increase", false, "new partitions take their replica count from partition 0, which is missing from "+
			"%s", before.Path)
	default:
		d.check("the partition count will increase", true, "%d -> %d", have, c.Total)
	}
	for i := range a.Partitions {
		if n := a.Partitions[i].Partition; int(n) >= have { // a gap: new partitions would get the numbers of old ones
			d.check("its partitions are numbered consecutively", false, "topic %s has %s, and one of them is numbered %d: a new partition would get the same number", c.Topic, model.Plural(have, "partition"), n)
			break
		}
	}
	d.checkCount(c.Total)
	brokers := d.brokers()
	if d.refused() {
		return d.finish()
	}
	lists := c.Assignment
	if lists == nil {
		start := max(0, slices.IndexFunc(model.BrokerIDs(brokers), func(id int32) bool { return id >= first.Replicas[0] }))
		lists = d.placeReplicas(brokers, c.Total-have, len(first.Replicas), have, start, start)
	} else {
		if d.check("each new partition has its replicas", len(lists) == c.Total-have, "you specified replicas for %s, "+
			"but are adding %d", model.Plural(len(lists), "partition"), c.Total-have) {
			d.checkAssignment(lists, have, first.Replicas)
		}
		d.checkLive(lists, brokers)
	}
	if d.refused() {
		return d.finish()
	}
	grown := a
	grown.Partitions = append(slices.Clone(a.Partitions), numbered(lists, have)...)
	for i := have; i < len(grown.Partitions); i++ {
		d.expectNew(c.Topic, &grown.Partitions[i])
	}
	d.setKeepingForeignFields(before, encoderOf(a.Version)(grown))
	d.checkSize(splitTheChange)
	d.warnOf(lossOfService, "keyed records will map to different partitions than before, and partitions can't be removed later")
	d.plan.Outcome = fmt.Sprintf("This will add %s, for a total of %d partitions.", withReplicas(grown.Partitions[have:]), c.Total)
	d.plan.Follow = "each new partition until it has a leader"
	d.plan.Watch = []string{model.TopicPath(c.Topic)}
	d.plan.follower = func() Follower {
		return &newPartitionsFollower{topic: c.Topic, czxid: before.Stat.Czxid, from: int32(have), to: int32(c.Total)}
	}
	return d.finish()
}

func (d *draft) checkNotReassigning(topic string, a *model.TopicAssignment) bool {
	const what = "none of its partitions are being reassigned"
	for i := range a.Partitions {
		if q := &a.Partitions[i]; q.IsBeingReassigned() {
			return d.check(what, false, "partition %d is being reassigned (replicas %s, adding %s, removing %s). Wait until that is done, or cancel it", q.Partition, model.JoinIDs(q.Replicas), model.IDsOrNone(q.Adding), model.IDsOrNone(q.Removing))
		}
	}
	if request := d.get(model.ReassignPartitionsPath); state.RequestedTopics(request, model.Znode{})[topic] { // before Kafka 2.4, nothing else shows a move
		return d.check(what, false, "topic %s is being reassigned: %s names it. Wait until that is done", topic, request.Path)
	}
	return d.check(what, true, "checked %s", model.Plural(len(a.Partitions), "partition"))
}

// DeleteTopic plans the deletion of a topic. The write will fail if the topic changes after
// planning. Kafka: AdminZkClient.deleteTopic.
func (p *Planner) DeleteTopic(topic string) (*Plan, error) {
	d := p.newDraft("delete topic "+topic, topic)
	d.plan.Topics, d.plan.Risk = []string{topic}, model.MayLoseData
	d.plan.Erases = true
	z, a, ok := d.readExistingTopic(topic)
	if !ok {
		return d.finish()
	}
	if model.IsInternalTopic(topic) {
		d.check("the topic is not internal", false, "%s is one of Kafka's internal topics, which kstate won't delete. Without it, %s", topic, rules.IfDeleted(topic))
	}
	d.checkNotBeingDeleted(topic)
	d.checkDeletion()
	if d.refused() {
		return d.finish()
	}
	for i := range a.Partitions {
		d.plan.effects.partitions[model.TP(topic, a.Partitions[i].Partition)] = effect{deleted: true}
	}
	d.requireUnchanged(z)
	d.createParents(model.DeleteTopicPath(topic))
	d.create(model.DeleteTopicPath(topic), nil)
	undo := "This can't be undone once the deletion starts"
	if p.canAbandon {
		undo = "While stepping, Q can save them until log deletion starts. Committed offsets are erased sooner"
	}
	d.warnOf(lossOfRecords, "all records in the topic will be lost. %s", undo)
	d.warnOfRecreatedTopic(topic)
	d.plan.Outcome = "This will delete " + withReplicas(a.Partitions) + "."
	d.describeErasedData(topic, z.Stat.Czxid)
	d.describeTieredData(topic)
	d.plan.Follow = "the deletion until the topic is gone or the request is rejected"
	d.plan.Watch = []string{model.TopicPath(topic), model.ReassignPartitionsPath}
	d.plan.follower = func() Follower { return &deletionFollower{topic: topic, czxid: z.Stat.Czxid} }
	return d.finish()
}

// describeTieredData adds that a deletion also erases a topic's remote log segments, which the brokers don't count in
// its size. An unreadable config must not prevent the deletion, so the read bypasses draft.call.
// Kafka: RemoteLogManager.stopPartitions.
func (d *draft) describeTieredData(topic string) {
	if d.err != nil {
		return
	}

	path := model.TopicConfigPath(topic)
	read := d.do(&model.Call{Purpose: "plan", Ops: []model.Op{{Kind: model.OpGet, Path: path}}})
	if len(read.Ops) != 1 || read.Ops[0].Code != model.CodeOK {
		return
	}

	overrides, _ := model.DecodeConfig(path, read.Ops[0].Data) // the brokers would not follow an invalid one
	if model.IsOn(overrides["remote.storage.enable"]) {
		d.plan.Outcome += " Its data in tiered storage will be erased too."
	}
}

// checkDeletion looks at delete.topic.enable. Brokers read it only from server.properties,
// which ZooKeeper does not show, and ignore it in ZooKeeper. Only LinkedIn's have a znode for it.
// Kafka: DynamicConfig.Broker.nonDynamicProps.
func (d *draft) checkDeletion() {
	const what = "topic deletion is enabled"
	if on, set := state.DeletionFlag(d.get(model.TopicDeletionFlagPath).Data); set {
		saw := "%s is true"
		if !on {
			saw = "%s is false, so LinkedIn's Kafka would drop the request and keep the topic regardless of server.properties. Set it to " +
				"true first; if the brokers run another distribution, delete it"
		}
		d.check(what, on, saw, model.TopicDeletionFlagPath)
		return
	}
	if given, known := d.planner.Settings.Broker.Lookup(config.DeleteTopicEnable); known {
		on := model.IsOn(given.Text)
		d.check(what, on, "%s is %v in %s", config.DeleteTopicEnable, on, given.Source)
		return
	}
	if d.planner.Settings.Broker.Complete() && d.release().Has(model.IBP_1_0_IV0) {
		d.check(what, true, "%s is not set and has defaulted to true since Kafka 1.0", config.DeleteTopicEnable)
		return
	}
	d.warnOfUnknown(hindrance, config.DeleteTopicEnable, "ZooKeeper does not show %s. If it is false, the controller will ignore the "+
		"request and keep the topic. Pass it with --properties or --override so that kstate can check", config.DeleteTopicEnable)
}
