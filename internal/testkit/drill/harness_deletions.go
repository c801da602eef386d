package drill

import (
	"maps"
	"slices"

	"kstate/model"
	"kstate/model/znode"
)

// This file does what operators do about a topic deletion that doesn't finish. Withdrawing such a
// deletion is dangerous, because some replicas may already have deleted their logs.

// removeDeletionRequest withdraws a pending deletion by deleting its znode.
func (h *harness) removeDeletionRequest(topic string) {
	if !slices.Contains(h.readState().deleting, topic) {
		return
	}
	h.withdrawnDeletions[topic] = h.controllerEpoch()
	must(h.t, h.zk.remove(znode.DeleteTopicPath(topic)))
}

// cancelDeletion withdraws a pending deletion with kstate's own command. That command warns of data
// loss, so it makes no claim of safety that could be tested.
func (r *round) cancelDeletion(topic string) {
	if !slices.Contains(r.readState().deleting, topic) {
		return
	}

	epoch := r.controllerEpoch()
	result := r.runKstate([]string{
		"topics", "delete", "--cancel", "--topic", topic, "--yes", "--accept-data-loss", "--zookeeper", r.zkConnect,
	})
	r.logf("cancel: %v", result)
	if result.code == exitOK {
		r.withdrawnDeletions[topic] = epoch
	}
}

func (h *harness) deletionWasWithdrawn(topic string) bool { return h.withdrawnDeletions[topic] != 0 }

// hasForgottenDeletion reports whether a topic's deletion was withdrawn and the controller has changed
// since. The new controller knows nothing about the deletion.
func (h *harness) hasForgottenDeletion(topic string) bool {
	return h.deletionWasWithdrawn(topic) && h.controllerEpoch() > h.withdrawnDeletions[topic]
}

func (h *harness) controllerEpoch() int32 {
	data, _, err := h.zk.conn.Get(h.zk.chroot + znode.ControllerEpochPath)
	must(h.t, err)
	epoch, err := znode.DecodeControllerEpoch(znode.ControllerEpochPath, data)
	must(h.t, err)
	return epoch
}

// stopLastInSync stops the last in-sync replica of a topic's first partition. It does nothing unless
// the ISR has exactly one member.
func (h *harness) stopLastInSync(topic string) {
	isr := h.readState().partitions[model.TP(topic, 0)].isr
	if len(isr) == 1 {
		h.stop(isr[0])
	}
}

// recreate creates a topic again under the same name, with one partition. If the old topic still
// exists, recreate first deletes its znodes. The brokers don't notice that, and keep serving it.
func (h *harness) recreate(topic string, replicas []int32) {
	state := h.readState()
	deletionUnfinished := slices.Contains(state.deleting, topic) || h.deletionWasWithdrawn(topic)
	if deletionUnfinished || !h.isResponsive(state.controller) || !every(replicas, state.isLive) {
		return
	}

	if slices.Contains(state.topics, topic) {
		h.topicRemovedByHand = true
		must(h.t, h.zk.remove(znode.TopicPath(topic)))
		h.settle()
	} else {
		// The old topic was deleted properly, so its records are meant to be gone.
		maps.DeleteFunc(h.acked, func(rec record, _ bool) bool { return rec.tp.Topic == topic })
	}

	assignment := znode.TopicAssignment{Partitions: []znode.PartitionAssignment{
		{Partition: 0, ReplicaAssignment: model.ReplicaAssignment{Replicas: replicas}},
	}}
	h.setZnode(znode.TopicConfigPath(topic), znode.EncodeConfig(map[string]string{"min.insync.replicas": "1"}))
	h.setZnode(znode.TopicPath(topic), znode.EncodeTopicV2(assignment))
}
