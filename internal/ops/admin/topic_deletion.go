package admin

import (
	"fmt"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/internal/diagnose/rules"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/znode"
)

// DeleteTopic plans to create /admin/delete_topics/<topic>, the marker that makes the controller delete
// a topic. The write will fail if the topic changes after planning.
// Kafka: AdminZkClient.deleteTopic.
func (p *Planner) DeleteTopic(topic string) (*Plan, error) {
	d := p.newDraft("delete topic "+topic, topic)
	d.plan.Topics = []string{topic}

	// Losing the topic's records is what the operator asks for, so that alone needs no --accept-data-loss.
	d.plan.Risk = command.MayLoseData
	d.plan.Erases = true
	d.plan.lossIsRequested = true

	topicZnode, assignment, ok := d.readExistingTopic(topic)
	if !ok {
		return d.finish()
	}
	d.checkNotInternalTopic(topic)
	d.checkNotBeingDeleted(topic)
	d.checkDeletionEnabled()
	if d.refused() {
		return d.finish()
	}

	marker := znode.DeleteTopicPath(topic)
	d.requireUnchanged(topicZnode)
	d.createParents(marker)
	d.create(marker, nil)

	czxid := topicZnode.Stat.Czxid // tells this topic from a later one with the same name
	d.describeTopicDeletion(topic, czxid, assignment.Partitions)

	d.plan.Follow = "the deletion until the topic is gone or the request is rejected"
	d.plan.WatchedSubtrees = []string{znode.TopicPath(topic), znode.ReassignPartitionsPath}
	d.plan.followerFactory = func() Follower { return &deletionFollower{topic: topic, czxid: czxid} }
	return d.finish()
}

func (d *draft) checkNotInternalTopic(topic string) {
	if model.IsInternalTopic(topic) {
		d.refuse("the topic is not internal",
			"%s is one of Kafka's internal topics, which kstate won't delete. Without it, %s",
			topic, rules.EffectOfDeletion(topic))
	}
}

// checkDeletionEnabled checks delete.topic.enable, or warns that its value is unknown. Brokers read
// the setting only from server.properties and ignore it in ZooKeeper. The exception is LinkedIn's
// Kafka, which has a znode for it.
// Kafka: DynamicConfig.Broker.nonDynamicProps.
func (d *draft) checkDeletionEnabled() {
	const what = "topic deletion is enabled"

	linkedInFlag := d.get(znode.TopicDeletionFlagPath)
	if enabled, isSet := state.DeletionFlag(linkedInFlag.Data); isSet {
		if enabled {
			d.pass(what, "%s is true", linkedInFlag.Path)
			return
		}
		d.refuse(what,
			"%s is false, so LinkedIn's Kafka would drop the request and keep the topic regardless of server.properties. "+
				"Set it to true first; if the brokers run another distribution, delete it",
			linkedInFlag.Path)
		return
	}

	const setting = config.DeleteTopicEnable
	properties := d.planner.Settings.Broker // as much of server.properties as the operator has supplied
	value, isKnown := properties.Lookup(setting)
	switch {
	case isKnown:
		enabled := model.IsOn(value.Text)
		d.check(what, enabled, "%s is %v in %s", setting, enabled, value.Source)
	case properties.Complete() && d.releases().Has(model.IBP_1_0_IV0):
		d.pass(what, "%s is not set and has defaulted to true since Kafka 1.0", setting)
	default:
		d.warnOfUnknownSetting(riskOfFailure, setting,
			"ZooKeeper does not show %s. If it is false, the controller will ignore the request and keep the topic. "+
				"Pass it with --properties or --override so that kstate can check",
			setting)
	}
}

// describeTopicDeletion adds the deletion's effects, warnings and outcome to the plan.
func (d *draft) describeTopicDeletion(topic string, czxid int64, partitions []znode.PartitionAssignment) {
	for _, p := range partitions {
		d.plan.effects.partitions[model.TP(topic, p.Partition)] = effect{deleted: true}
	}

	if d.planner.canAbandon {
		// kstate is the controller, so the operator can run the deletion step by step, and press Q to abandon it.
		d.warnOf(lossOfRecords, "all records in the topic will be lost. "+
			"While stepping, Q can save them until log deletion starts. Committed offsets are erased sooner")
	} else {
		d.warnOf(lossOfRecords, "all records in the topic will be lost. This can't be undone once the deletion starts")
	}
	d.warnOfRecreatedTopic(topic)

	d.plan.Outcome = fmt.Sprintf("This will delete %s.", describePartitions(partitions))
	d.describeErasedData(topic, czxid)
	if d.usesTieredStorage(topic) {
		d.plan.Outcome += " Its data in tiered storage will be erased too."
	}
}

// usesTieredStorage reports whether a topic's config is known to enable remote log segments. A deletion
// erases these too, but the brokers don't count them in the topic's size.
// Kafka: RemoteLogManager.stopPartitions.
func (d *draft) usesTieredStorage(topic string) bool {
	if d.err != nil {
		return false
	}

	// d.get would fail the whole plan, but an unreadable config must not prevent the deletion.
	path := znode.TopicConfigPath(topic)
	result := d.doWithProgress(&model.Call{Purpose: "plan", Ops: []model.Op{{Kind: model.OpGet, Path: path}}})
	if len(result.Ops) != 1 || result.Ops[0].Code != model.CodeOK {
		return false
	}

	overrides, _ := znode.DecodeConfig(path, result.Ops[0].Data) // the brokers wouldn't apply an invalid config
	return model.IsOn(overrides["remote.storage.enable"])
}
