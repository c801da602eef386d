package drill

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"kstate/model"
)

func (w *harness) createTopics(topics []topicPlan) {
	for number, t := range topics {
		var replicas [][]int32
		for _, list := range t.partitions {
			replicas = append(replicas, list.ids())
		}
		w.cluster.createTopic(topicName(number), replicas, map[string]string{"min.insync.replicas": fmt.Sprint(t.minISR)})
	}
	waitUntil(w.t, "the new topics take writes", func() bool {
		t := w.readState()
		return w.isFullyInSync(t) && w.writeAll(t).allAccepted()
	})
}

// move reassigns the first partition. The controller may refuse.
func (w *harness) move(topic string, to []int32) {
	t := w.readState()
	for _, v := range w.queryBrokers(t) {
		if address := v.addresses[t.controller]; address != "" {
			if err := reassign(address, model.TP(topic, 0), to); err != nil {
				w.logf("the move is refused: %v", err)
			}
			return
		}
	}
}

// moveSlowly sets throttles as kafka-reassign-partitions does. With them, the move takes five minutes.
func (w *harness) moveSlowly(topic string, to []int32) {
	const records, bytes, rate = 40, 8000, "1024"
	t, tp := w.readState(), model.TP(topic, 0)
	if len(model.Without(to, t.live)) > 0 {
		return
	}
	p := t.partitions[tp]
	for range records {
		written, taken := w.write(p.leader, tp, bytes)
		if !taken {
			break
		}
		w.acked.add(written)
	}
	for side, ids := range map[string][]int32{"leader": p.replicas, "follower": model.Without(to, p.replicas)} {
		var replicas []string
		for _, id := range ids {
			replicas = append(replicas, fmt.Sprint("0:", id))
		}
		w.setConfig(model.ConfigTypeTopics, topic, side+".replication.throttled.replicas", strings.Join(replicas, ","))
		for _, id := range slices.Concat(p.replicas, to) {
			w.disturbed.add(id)
			w.setConfig(model.ConfigTypeBrokers, fmt.Sprint(id), side+".replication.throttled.rate", rate)
		}
	}
	w.settle()
	w.move(topic, to)
}

func (w *harness) setConfig(kind, name, key, value string) {
	must(w.t, w.zk.changeConfig(kind, name, func(settings map[string]string) { settings[key] = value }))
}

func (w *harness) removeThrottles(kind, name string) {
	must(w.t, w.zk.changeConfig(kind, name, func(settings map[string]string) {
		maps.DeleteFunc(settings, func(key, _ string) bool { return strings.Contains(key, ".throttled.") })
	}))
}

// removeThrottleRates stands for the minutes that a throttled move takes.
func (w *harness) removeThrottleRates() {
	for _, id := range w.brokers {
		w.removeThrottles(model.ConfigTypeBrokers, fmt.Sprint(id))
	}
}

// addPartition adds a partition with as many replicas as the first has. Kafka takes only registered brokers, so others
// stand in for those that are not, and it refuses during a move.
func (w *harness) addPartition(topic string, on []int32) {
	path := model.TopicPath(topic)
	data, _, err := w.zk.conn.Get(w.zk.chroot + path)
	must(w.t, err)
	a, _, err := model.DecodeTopic(path, data)
	must(w.t, err)
	first := a.Partitions[0]
	candidates := model.Without(slices.Concat(on, model.Without(w.brokers, on)), model.Without(w.brokers, w.readState().live))
	if len(candidates) < len(first.Replicas) || len(first.Adding)+len(first.Removing) > 0 {
		return
	}
	added := model.PartitionAssignment{Partition: int32(len(a.Partitions))}
	added.Replicas = candidates[:len(first.Replicas)]
	a.Partitions = append(a.Partitions, added)
	if a.ID.IsZero() {
		w.setZnode(path, model.EncodeTopicV2(a))
	} else {
		w.setZnode(path, model.EncodeTopic(a))
	}
}

func (w *harness) electPreferred() {
	if t := w.readState(); w.isResponsive(t.controller) && len(t.partitions) > 0 {
		w.setZnode(model.PreferredReplicaElectionPath, model.EncodePreferredReplicaElection(sortedPartitions(t.partitions)))
	}
}

// rollingRestart restarts the brokers that work, one after the other.
func (w *harness) rollingRestart() {
	for _, id := range slices.Backward(w.brokers) {
		if w.isResponsive(id) {
			w.stop(id)
			w.writeAll(w.settle())
			w.start(id)
			w.settle()
		}
	}
}
