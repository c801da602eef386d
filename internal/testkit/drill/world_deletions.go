package drill

import (
	"encoding/json"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"kstate/model"
)

// This file has what operators do to a deletion that does not finish.

// unmark removes the request for a deletion by hand.
func (w *world) unmark(topic string) {
	if slices.Contains(w.tree().deleting, topic) {
		w.interrupted[topic] = w.controllerEpoch()
		must(w.t, w.znodes.remove(model.DeleteTopicPath(topic)))
	}
}

// stopLastInSync stops the only member of the ISR of a topic's first partition, if there is only one.
func (w *world) stopLastInSync(topic string) {
	if isr := w.tree().partitions[model.TP(topic, 0)].isr; len(isr) == 1 {
		w.stop(isr[0])
	}
}

// cancel runs kstate's own command. Its plan always warns of data loss.
func (r *round) cancel(topic string) {
	if !slices.Contains(r.tree().deleting, topic) {
		return
	}
	epoch := r.controllerEpoch()
	a := r.ask([]string{"topics", "delete", "--cancel", "--topic", topic, "--yes", "--zookeeper", r.zooKeeper})
	r.note("cancel: %v", a)
	if a.code == exitOK {
		r.interrupted[topic] = epoch
	}
}

func (w *world) wasInterrupted(topic string) bool { return w.interrupted[topic] != 0 }

// hasForgottenDeletion reports whether a new controller has taken over since the request for a deletion went.
func (w *world) hasForgottenDeletion(topic string) bool {
	return w.wasInterrupted(topic) && w.controllerEpoch() > w.interrupted[topic]
}

func (w *world) controllerEpoch() int32 {
	data, _, err := w.znodes.conn.Get(w.znodes.chroot + model.ControllerEpochPath)
	must(w.t, err)
	epoch, err := model.DecodeControllerEpoch(model.ControllerEpochPath, data)
	must(w.t, err)
	return epoch
}

// recreate gives a name to a new topic with one partition. If the old topic is still there, it removes its znodes by
// hand first. Its brokers don't notice that, and keep serving it.
func (w *world) recreate(topic string, replicas []int32) {
	t := w.tree()
	isDeleting := slices.Contains(t.deleting, topic) || w.wasInterrupted(topic)
	if isDeleting || !w.answers(t.controller) || len(model.Without(replicas, t.live)) > 0 {
		return
	}
	if slices.Contains(t.topics, topic) {
		w.removedByHand = true
		must(w.t, w.znodes.remove(model.TopicPath(topic)))
		w.settle()
	} else {
		maps.DeleteFunc(w.acked, func(x record, _ bool) bool { return x.tp.Topic == topic })
	}
	first := model.PartitionAssignment{}
	first.Replicas = replicas
	w.put(model.TopicConfigPath(topic), model.EncodeConfig(map[string]string{"min.insync.replicas": "1"}))
	w.put(model.TopicPath(topic), model.EncodeTopicV2(model.TopicAssignment{Partitions: []model.PartitionAssignment{first}}))
}

// moveController does what kstate controller move does.
func (w *world) moveController() {
	if w.exists(model.ControllerPath) {
		must(w.t, w.znodes.remove(model.ControllerPath))
	}
}

// withController saves an export in which a broker is the controller, and returns the name of the file.
func (w *world) withController(export string, id int32) string {
	var file map[string]json.RawMessage
	var list []map[string]json.RawMessage // a zxid does not fit into a float
	must(w.t, json.Unmarshal([]byte(export), &file))
	must(w.t, json.Unmarshal(file["znodes"], &list))
	encode := func(value any) []byte {
		data, err := json.Marshal(value)
		must(w.t, err)
		return data
	}
	for _, z := range list {
		if slices.Equal(z["path"], encode(model.ControllerPath)) {
			z["data"] = encode(string(encode(map[string]any{"version": 1, "brokerid": id, "timestamp": "1"})))
		}
	}
	file["znodes"] = encode(list)
	name := filepath.Join(w.t.TempDir(), "tree.json")
	must(w.t, os.WriteFile(name, encode(file), 0o600))
	return name
}
