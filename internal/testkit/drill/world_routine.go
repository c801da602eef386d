package drill

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"kstate/model"
)

func (w *world) createTopics(topics []topicPlan) {
	for number, t := range topics {
		var replicas [][]int32
		for _, list := range t.partitions {
			replicas = append(replicas, list.ids())
		}
		w.cluster.createTopic(topicName(number), replicas, map[string]string{"min.insync.replicas": fmt.Sprint(t.minISR)})
	}
	await(w.t, "the new topics take writes", func() bool {
		t := w.tree()
		return w.whole(t) && w.writeAll(t).allTaken()
	})
}

// move reassigns the first partition. The controller may refuse.
func (w *world) move(topic string, to []int32) {
	t := w.tree()
	for _, v := range w.views(t) {
		if address := v.addresses[t.controller]; address != "" {
			if err := reassign(address, model.TP(topic, 0), to); err != nil {
				w.note("the move is refused: %v", err)
			}
			return
		}
	}
}

// moveSlowly sets throttles as kafka-reassign-partitions does. With them, the move takes five minutes.
func (w *world) moveSlowly(topic string, to []int32) {
	const records, bytes, rate = 40, 8000, "1024"
	t, tp := w.tree(), model.TP(topic, 0)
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
		w.configure(model.ConfigTypeTopics, topic, side+".replication.throttled.replicas", strings.Join(replicas, ","))
		for _, id := range slices.Concat(p.replicas, to) {
			w.hit.add(id)
			w.configure(model.ConfigTypeBrokers, fmt.Sprint(id), side+".replication.throttled.rate", rate)
		}
	}
	w.settle()
	w.move(topic, to)
}

func (w *world) configure(kind, name, key, value string) {
	must(w.t, w.znodes.changeSettings(kind, name, func(settings map[string]string) { settings[key] = value }))
}

func (w *world) unthrottle(kind, name string) {
	must(w.t, w.znodes.changeSettings(kind, name, func(settings map[string]string) {
		maps.DeleteFunc(settings, func(key, _ string) bool { return strings.Contains(key, ".throttled.") })
	}))
}

// liftRates stands for the minutes that a throttled move takes.
func (w *world) liftRates() {
	for _, id := range w.ids {
		w.unthrottle(model.ConfigTypeBrokers, fmt.Sprint(id))
	}
}

// grow adds a partition with as many replicas as the first has. Kafka takes only registered brokers, so others
// stand in for those that are not, and it refuses during a move.
func (w *world) grow(topic string, on []int32) {
	path := model.TopicPath(topic)
	data, _, err := w.znodes.conn.Get(w.znodes.chroot + path)
	must(w.t, err)
	a, _, err := model.DecodeTopic(path, data)
	must(w.t, err)
	first := a.Partitions[0]
	candidates := model.Without(slices.Concat(on, model.Without(w.ids, on)), model.Without(w.ids, w.tree().live))
	if len(candidates) < len(first.Replicas) || len(first.Adding)+len(first.Removing) > 0 {
		return
	}
	added := model.PartitionAssignment{Partition: int32(len(a.Partitions))}
	added.Replicas = candidates[:len(first.Replicas)]
	a.Partitions = append(a.Partitions, added)
	if a.ID.IsZero() {
		w.put(path, model.EncodeTopicV2(a))
	} else {
		w.put(path, model.EncodeTopic(a))
	}
}

func (w *world) electPreferred() {
	if t := w.tree(); w.answers(t.controller) && len(t.partitions) > 0 {
		w.put(model.PreferredReplicaElectionPath, model.EncodePreferredReplicaElection(inOrder(t.partitions)))
	}
}

// roll restarts the brokers that work, one after the other.
func (w *world) roll() {
	for _, id := range slices.Backward(w.ids) {
		if w.answers(id) {
			w.stop(id)
			w.writeAll(w.settle())
			w.start(id)
			w.settle()
		}
	}
}
