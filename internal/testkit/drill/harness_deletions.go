package drill

import (
	"maps"
	"regexp"
	"slices"

	"github.com/go-zookeeper/zk"

	"kstate/model"
	"kstate/model/znode"
)

// This file does what operators do about a topic deletion that doesn't finish. Withdrawing such a
// deletion is dangerous, because some replicas may already have deleted their logs.

func (h *harness) requestDeletion(topic string) {
	h.setZnode(znode.DeleteTopicPath(topic), nil)
	h.lastRequestedDeletion = topic
	delete(h.withdrawnDeletions, topic)
}

// removeDeletionRequest withdraws a pending deletion by deleting its znode.
func (h *harness) removeDeletionRequest(topic string) {
	if !slices.Contains(h.readState().deleting, topic) {
		return
	}
	h.withdrawnDeletions[topic] = h.controllerEpoch()
	must(h.t, h.zk.remove(znode.DeleteTopicPath(topic)))
}

// cancelDeletion withdraws a pending deletion with kstate's own command. If that refuses and says to kill
// brokers first, the operator does so. No leader may then lack a record that was still on a disk.
func (r *round) cancelDeletion(topic string) {
	state := r.readState()
	if !slices.Contains(state.deleting, topic) {
		return
	}
	partitions := r.partitionsWithRecords(topic)
	before := r.locateRecords(partitions, state)

	epoch := r.controllerEpoch()
	if toKill := brokersToKill(r.runCancel(topic)); toKill != nil {
		r.kill(toKill...)
		r.settle()
		r.runCancel(topic)
	}
	state = r.settle()
	if slices.Contains(state.deleting, topic) {
		return
	}
	r.withdrawnDeletions[topic] = epoch

	after := r.locateRecords(partitions, state)
	lost := len(before.onAnyDisk.minus(after.onAnyDisk)) + len(after.missingOnLeader.minus(before.missingOnLeader))
	r.expect(RecordsKept, lost == 0, "cancelling the deletion of %s has lost %d records that a disk had", topic, lost)
}

// partitionsWithRecords returns the partitions of a topic that have acknowledged a write. Unlike a zkState, it
// knows them while the topic is being deleted.
func (h *harness) partitionsWithRecords(topic string) []model.TopicPartition {
	partitions := set[model.TopicPartition]{}
	for rec := range h.acked {
		if rec.tp.Topic == topic {
			partitions.add(rec.tp)
		}
	}
	return sortedPartitions(partitions)
}

func (r *round) runCancel(topic string) commandResult {
	result := r.runKstate([]string{
		"topics", "delete", "--cancel", "--topic", topic, "--yes", "--accept-data-loss", "--timeout", "20s",
		"--zookeeper", r.zkConnect,
	})
	r.logf("cancel: %v", result)
	return result
}

var killStep = regexp.MustCompile(`kill -9 brokers? (\d(?:(?:,| and| ) ?\d)*)`)

// brokersToKill returns the brokers that a refused command says to kill first. If kstate could query no broker,
// that applies only if they serve nobody. It does here, because no fault of the drill affects kstate alone.
func brokersToKill(result commandResult) (ids []int32) {
	match := killStep.FindStringSubmatch(result.String())
	isRefused := result.code == exitError || result.code == exitUnknown
	if !isRefused || match == nil {
		return nil
	}
	for _, char := range match[1] {
		if id, isID := znode.ParseID(string(char)); isID {
			ids = append(ids, id)
		}
	}
	return ids
}

func (h *harness) deletionWasWithdrawn(topic string) bool { return h.withdrawnDeletions[topic] != 0 }

// hasForgottenDeletion reports whether a topic's deletion was withdrawn and the controller has changed
// since. The new controller knows nothing about the deletion.
func (h *harness) hasForgottenDeletion(topic string) bool {
	return h.deletionWasWithdrawn(topic) && h.controllerEpoch() > h.withdrawnDeletions[topic]
}

// isAllRewritten reports whether the list of brokers and every partition's state have changed since a deletion request
// was last removed. No znode then shows that a broker was away at the time.
func (h *harness) isAllRewritten(state zkState) bool {
	statOf := func(path string) *zk.Stat {
		_, stat, err := h.zk.conn.Exists(h.zk.chroot + path)
		must(h.t, err)
		return stat
	}

	removedAt := statOf(znode.DeleteTopicsPath).Pzxid
	for tp := range state.partitions {
		if statOf(znode.TopicPartitionStatePath(tp)).Mzxid < removedAt {
			return false
		}
	}
	return statOf(znode.BrokerIDsPath).Pzxid > removedAt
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
