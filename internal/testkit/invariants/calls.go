package invariants

import (
	"kstate/engine"
	"kstate/model"
	"kstate/model/znode"
)

// Each of the controller's ZooKeeper calls is labeled with its purpose. These get special treatment.
const (
	purposeTakeOver    = "controller_epoch"  // create /controller and raise the controller epoch
	purposeGiveUp      = "delete_controller" // delete /controller after resigning
	purposeDeleteZnode = "delete"            // delete one znode of a tree, such as a topic's
	purposeGetConfig   = "get_config"
)

// unfencedPurposes are the writes that Kafka does not fence. A fenced write takes effect only if
// /controller_epoch still has the version that this controller gave it.
var unfencedPurposes = map[string]bool{
	purposeTakeOver:           true,
	"create_controller_epoch": true,
	"register_broker":         true,
	"delete_broker":           true,
	"write_feature":           true,
	"set_producer_id_block":   true,
}

// checkCall checks a ZooKeeper call, and records what the controller has learned from its result.
func (c *Checker) checkCall(call *model.Call, result model.Result) {
	c.checkFence(call)

	// A controller that starts sets its states directly, so earlier transitions no longer count.
	if call.Purpose == purposeTakeOver {
		c.event.triedToTakeOver = true
		c.states = newMachineStates()
	}

	for i := range call.Ops {
		op := &call.Ops[i]
		if op.Kind == model.OpDelete {
			c.checkDelete(call, op)
		}
		if i >= len(result.Ops) {
			continue // the call failed as a whole
		}

		switch opResult := &result.Ops[i]; opResult.Code {
		case model.CodeOK:
			c.handleSuccess(call, op, opResult)
		case model.CodeNoNode:
			c.handleMissingZnode(call, op, opResult)
		}
	}
}

// checkFence checks that a call is fenced if it must be, and by this controller's epoch.
func (c *Checker) checkFence(call *model.Call) {
	if call.Writes() && !call.Fenced && !unfencedPurposes[call.Purpose] {
		c.report(invWritesAreFenced, "%s (%s) has no fence", call, call.Purpose)
	}

	// A controller that has resigned no longer has its epoch in memory.
	if call.Fenced && call.Purpose != purposeGiveUp {
		if version := c.engine.View().EpochZkVersion; call.Epoch != version {
			c.report(invWritesAreFenced, "%s under fence %d, the epoch's is %d", call, call.Epoch, version)
		}
	}
}

// checkDelete checks that op doesn't delete a topic's znodes or its entry in /admin/delete_topics
// too early. The check applies even if op failed.
func (c *Checker) checkDelete(call *model.Call, op *model.Op) {
	ref := znode.ParsePath(op.Path)
	switch {
	case ref.Kind == znode.DeleteTopicKind && c.engine.View().IsQueued(ref.Topic):
		c.checkTopicIsGone(call, ref.Topic)
	case call.Purpose == purposeDeleteZnode && ref.Topic != "":
		c.event.deletedTopics[ref.Topic] = true
		c.checkReplicasAreDeleted(call, ref.Topic)
	}
}

func (c *Checker) checkTopicIsGone(call *model.Call, topic string) {
	// A znode that the controller saw disappear is exempt, because somebody else has recreated it.
	path := znode.TopicPath(topic)
	if c.znodeExists(path) && !c.event.missingPaths[path] {
		c.report(invTopicBeforeMarker, "%s while the topic's znode is there", call)
	}
	if c.znodeExists(znode.TopicConfigPath(topic)) && !c.hadFault() {
		c.report(invTopicBeforeMarker, "%s while the topic's config is there", call)
	}
}

func (c *Checker) checkReplicasAreDeleted(call *model.Call, topic string) {
	for number, partition := range c.engine.View().Topic(topic).Partitions() {
		for _, broker := range partition.Assignment.Replicas {
			replica, _ := partition.Replica(broker)
			if replica.State != model.ReplicaDeletionSuccessful {
				c.report(invReplicasBeforeTopic, "%s while replica %d of %s is %s",
					call, broker, model.TP(topic, number), replica.State)
			}
		}
	}
}

// handleSuccess records the data returned by a successful read, or checks the effect of a write.
func (c *Checker) handleSuccess(call *model.Call, op *model.Op, result *model.OpResult) {
	if call.Purpose == purposeGetConfig {
		c.recordConfig(model.Znode{Path: op.Path, Data: result.Data})
	}
	if op.Kind == model.OpDelete {
		c.event.missingPaths[op.Path] = true
	}
	if op.Kind.Writes() && call.Fenced {
		c.checkFenceHeld(call)
	}

	ref := znode.ParsePath(op.Path)
	isState := ref.Kind == znode.PartitionStateKind
	switch {
	case isState && op.Kind == model.OpGet:
		c.recordStateRead(ref.TopicPartition(), op, result)
	case isState && (op.Kind == model.OpCreate || op.Kind == model.OpSet):
		c.checkStateWrite(call, ref.TopicPartition(), op, result)
	case op.Path == znode.DeleteTopicsPath && op.Kind == model.OpChildren:
		c.event.deleteMarkers = result.Children
	}
}

// handleMissingZnode records that ZooKeeper has reported op's znode as missing.
func (c *Checker) handleMissingZnode(call *model.Call, op *model.Op, result *model.OpResult) {
	if call.Purpose == purposeGetConfig {
		c.recordConfig(model.Znode{Path: op.Path, Data: result.Data, Missing: true})
	}
	c.event.missingPaths[op.Path] = true
}

// recordConfig records whether a topic config that the controller has read allows unclean elections.
func (c *Checker) recordConfig(config model.Znode) {
	topic := znode.ParsePath(config.Path).Name
	c.uncleanAllowed[topic], _ = engine.UncleanAllowed(c.engine.Config().BrokerConfig, config)
}

// checkFenceHeld checks that a fenced write didn't succeed after another controller was elected.
func (c *Checker) checkFenceHeld(call *model.Call) {
	_, stat, present := c.readZnode(znode.ControllerEpochPath)
	if present && stat.Version != call.Epoch {
		c.report(invWritesAreFenced, "%s took effect under fence %d, the epoch's version is %d",
			call, call.Epoch, stat.Version)
	}
}
