package admin

import (
	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/internal/diagnose/rules"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/znode"
)

// DeleteTopic plans the deletion of a topic. The write will fail if the topic changes after planning.
// Kafka: AdminZkClient.deleteTopic.
func (p *Planner) DeleteTopic(topic string) (*Plan, error) {
	d := p.newDraft("delete topic "+topic, topic)
	d.plan.Topics = []string{topic}
	d.plan.Risk = command.MayLoseData
	d.plan.Erases = true
	d.plan.namesLoss = true

	topicZnode, assignment, ok := d.readExistingTopic(topic)
	if !ok {
		return d.finish()
	}
	if model.IsInternalTopic(topic) {
		d.refuse("the topic is not internal", refuseInternalTopic, topic, rules.IfDeleted(topic))
	}
	d.checkNotBeingDeleted(topic)
	d.checkDeletionEnabled()
	if d.refused() {
		return d.finish()
	}

	for _, partition := range assignment.Partitions {
		d.plan.effects.partitions[model.TP(topic, partition.Partition)] = effect{deleted: true}
	}
	d.requireUnchanged(topicZnode)
	d.createParents(znode.DeleteTopicPath(topic))
	d.create(znode.DeleteTopicPath(topic), nil)

	undo := "This can't be undone once the deletion starts"
	if p.canAbandon {
		undo = "While stepping, Q can save them until log deletion starts. Committed offsets are erased sooner"
	}
	d.warnOf(lossOfRecords, "all records in the topic will be lost. %s", undo)
	d.warnOfRecreatedTopic(topic)

	d.plan.Outcome = "This will delete " + describePartitions(assignment.Partitions) + "."
	d.describeErasedData(topic, topicZnode.Stat.Czxid)
	d.describeTieredData(topic)

	d.plan.Follow = "the deletion until the topic is gone or the request is rejected"
	d.plan.Watch = []string{znode.TopicPath(topic), znode.ReassignPartitionsPath}
	d.plan.newFollower = func() Follower { return &deletionFollower{topic: topic, czxid: topicZnode.Stat.Czxid} }
	return d.finish()
}

// checkDeletionEnabled checks delete.topic.enable, or warns that its value is unknown. Brokers read
// the setting only from server.properties and ignore it in ZooKeeper. The exception is LinkedIn's
// Kafka, which has a znode for it.
// Kafka: DynamicConfig.Broker.nonDynamicProps.
func (d *draft) checkDeletionEnabled() {
	const what = "topic deletion is enabled"
	flag := d.get(znode.TopicDeletionFlagPath)
	if enabled, isSet := state.DeletionFlag(flag.Data); isSet {
		if enabled {
			d.pass(what, "%s is true", flag.Path)
		} else {
			d.refuse(what, refuseDeletionFlagOff, flag.Path)
		}
		return
	}

	settings := d.planner.Settings.Broker
	if given, known := settings.Lookup(config.DeleteTopicEnable); known {
		enabled := model.IsOn(given.Text)
		d.check(what, enabled, "%s is %v in %s", config.DeleteTopicEnable, enabled, given.Source)
		return
	}
	if settings.Complete() && d.releases().Has(model.IBP_1_0_IV0) {
		d.pass(what, "%s is not set and has defaulted to true since Kafka 1.0", config.DeleteTopicEnable)
		return
	}
	d.warnOfUnknown(hindrance, config.DeleteTopicEnable, warnDeletionMayBeOff, config.DeleteTopicEnable)
}

// describeTieredData adds that a deletion also erases a topic's remote log segments, which the
// brokers don't count in its size. An unreadable config must not prevent the deletion, so the read
// bypasses draft.readOps.
// Kafka: RemoteLogManager.stopPartitions.
func (d *draft) describeTieredData(topic string) {
	if d.err != nil {
		return
	}

	path := znode.TopicConfigPath(topic)
	read := d.doWithProgress(&model.Call{Purpose: "plan", Ops: []model.Op{{Kind: model.OpGet, Path: path}}})
	if len(read.Ops) != 1 || read.Ops[0].Code != model.CodeOK {
		return
	}

	overrides, _ := znode.DecodeConfig(path, read.Ops[0].Data) // the brokers would not follow an invalid one
	if model.IsOn(overrides["remote.storage.enable"]) {
		d.plan.Outcome += " Its data in tiered storage will be erased too."
	}
}

// The longer messages about deleting a topic.
const (
	refuseInternalTopic   = "%s is one of Kafka's internal topics, which kstate won't delete. Without it, %s"
	refuseDeletionFlagOff = "%s is false, so LinkedIn's Kafka would drop the request and keep the topic " +
		"regardless of server.properties. Set it to true first; if the brokers run another distribution, delete it"
	warnDeletionMayBeOff = "ZooKeeper does not show %s. If it is false, " +
		"the controller will ignore the request and keep the topic. " +
		"Pass it with --properties or --override so that kstate can check"
)
