package drill

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"kstate/model"
	"kstate/model/znode"
)

// This file does an operator's routine work, in the same way as Kafka's own tools.

// createTopics creates a plan's topics and waits until they accept writes.
func (h *harness) createTopics(topics []topicPlan) {
	for number, topic := range topics {
		var assignment [][]int32
		for _, replicas := range topic.partitions {
			assignment = append(assignment, replicas.ids())
		}
		config := map[string]string{"min.insync.replicas": fmt.Sprint(topic.minISR)}
		h.cluster.createTopic(topicName(number), assignment, config)
	}

	waitUntil(h.t, "the new topics accept writes", func() bool {
		state := h.readState()
		return h.isFullyInSync(state) && h.writeAll(state).allAccepted()
	})
}

// move asks the controller to reassign a topic's first partition. The controller may reject that.
func (h *harness) move(topic string, target []int32) {
	state := h.readState()
	for _, metadata := range h.queryBrokers(state) {
		controllerAddress := metadata.addresses[state.controller]
		if controllerAddress == "" {
			continue
		}
		if err := reassign(controllerAddress, model.TP(topic, 0), target); err != nil {
			h.logf("the reassignment was rejected: %v", err)
		}
		return
	}
}

// moveSlowly fills a topic's first partition, and has kstate move it with a throttle, so that the reassignment
// would take about five minutes. kstate may refuse that.
func (r *round) moveSlowly(topic string, target []int32) {
	const (
		records        = 40
		recordBytes    = 8000
		bytesPerSecond = "1024"
	)
	state := r.readState()
	if !every(target, state.isLive) {
		return
	}

	tp := model.TP(topic, 0)
	current := state.partitions[tp]
	for range records {
		written, acked := r.write(current.leader, tp, recordBytes)
		if !acked {
			break
		}
		r.acked.add(written)
	}

	for _, id := range slices.Concat(current.replicas, target) {
		r.disturbed.add(id)
	}
	result := r.runKstate([]string{
		"reassign", "--topic", topic, "--partition", "0", "--replicas", model.JoinIDs(target),
		"--throttle", bytesPerSecond, "--timeout", "0", "--yes", "--zookeeper", r.zkConnect,
	})
	r.logf("the throttled reassignment: %v", result)
}

// removeThrottles removes all throttle configs from a topic or broker.
func (h *harness) removeThrottles(entityType, name string) {
	err := h.zk.changeConfig(entityType, name, func(config map[string]string) {
		maps.DeleteFunc(config, func(key, _ string) bool { return strings.Contains(key, ".throttled.") })
	})
	must(h.t, err)
}

// removeThrottleRates lets throttled reassignments finish at once, instead of waiting minutes for them.
func (h *harness) removeThrottleRates() {
	for _, id := range h.brokers {
		h.removeThrottles(znode.ConfigTypeBrokers, fmt.Sprint(id))
	}
}

// addPartition adds a partition with as many replicas as the topic's first partition. It uses the
// preferred brokers if they are registered, and others if not. Like Kafka, it does nothing if there
// are too few registered brokers or the first partition is being reassigned.
func (h *harness) addPartition(topic string, preferred []int32) {
	path := znode.TopicPath(topic)
	data, _, err := h.zk.conn.Get(h.zk.chroot + path)
	must(h.t, err)
	assignment, _, err := znode.DecodeTopic(path, data)
	must(h.t, err)

	first := assignment.Partitions[0]
	isReassigning := len(first.Adding) > 0 || len(first.Removing) > 0
	others := model.Without(h.brokers, preferred)
	candidates := h.readState().onlyLive(slices.Concat(preferred, others))
	if isReassigning || len(candidates) < len(first.Replicas) {
		return
	}

	assignment.Partitions = append(assignment.Partitions, znode.PartitionAssignment{
		Partition:         int32(len(assignment.Partitions)),
		ReplicaAssignment: model.ReplicaAssignment{Replicas: candidates[:len(first.Replicas)]},
	})
	if assignment.ID.IsZero() { // the znode has the format from before topic IDs
		h.setZnode(path, znode.EncodeTopicV2(assignment))
	} else {
		h.setZnode(path, znode.EncodeTopic(assignment))
	}
}

// electPreferred requests a preferred leader election for all partitions.
func (h *harness) electPreferred() {
	state := h.readState()
	if h.isResponsive(state.controller) && len(state.partitions) > 0 {
		request := znode.EncodePreferredReplicaElection(sortedPartitions(state.partitions))
		h.setZnode(znode.PreferredReplicaElectionPath, request)
	}
}

// rollingRestart restarts the responsive brokers one at a time, and writes while each is down.
func (h *harness) rollingRestart() {
	for _, id := range slices.Backward(h.brokers) {
		if h.isResponsive(id) {
			h.stop(id)
			h.writeAll(h.settle())
			h.start(id)
			h.settle()
		}
	}
}
