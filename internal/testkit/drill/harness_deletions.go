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

// removeDeletionRequest removes the request for a deletion by hand.
func (w *harness) removeDeletionRequest(topic string) {
	if slices.Contains(w.readState().deleting, topic) {
		w.withdrawnDeletions[topic] = w.controllerEpoch()
		must(w.t, w.zk.remove(model.DeleteTopicPath(topic)))
	}
}

// stopLastInSync stops the only member of the ISR of a topic's first partition, if there is only one.
func (w *harness) stopLastInSync(topic string) {
	if isr := w.readState().partitions[model.TP(topic, 0)].isr; len(isr) == 1 {
		w.stop(isr[0])
	}
}

// cancelDeletion runs kstate's own command. Its plan always warns of data loss.
func (r *round) cancelDeletion(topic string) {
	if !slices.Contains(r.readState().deleting, topic) {
		return
	}
	epoch := r.controllerEpoch()
	a := r.runKstate([]string{"topics", "delete", "--cancel", "--topic", topic, "--yes", "--zookeeper", r.zkConnect})
	r.logf("cancel: %v", a)
	if a.code == exitOK {
		r.withdrawnDeletions[topic] = epoch
	}
}

func (w *harness) deletionWasWithdrawn(topic string) bool { return w.withdrawnDeletions[topic] != 0 }

// hasForgottenDeletion reports whether a new controller has taken over since the request for a deletion went.
func (w *harness) hasForgottenDeletion(topic string) bool {
	return w.deletionWasWithdrawn(topic) && w.controllerEpoch() > w.withdrawnDeletions[topic]
}

func (w *harness) controllerEpoch() int32 {
	data, _, err := w.zk.conn.Get(w.zk.chroot + model.ControllerEpochPath)
	must(w.t, err)
	epoch, err := model.DecodeControllerEpoch(model.ControllerEpochPath, data)
	must(w.t, err)
	return epoch
}

// recreate gives a name to a new topic with one partition. If the old topic is still there, it removes its znodes by
// hand first. Its brokers don't notice that, and keep serving it.
func (w *harness) recreate(topic string, replicas []int32) {
	t := w.readState()
	isDeleting := slices.Contains(t.deleting, topic) || w.deletionWasWithdrawn(topic)
	if isDeleting || !w.isResponsive(t.controller) || len(model.Without(replicas, t.live)) > 0 {
		return
	}
	if slices.Contains(t.topics, topic) {
		w.topicRemovedByHand = true
		must(w.t, w.zk.remove(model.TopicPath(topic)))
		w.settle()
	} else {
		maps.DeleteFunc(w.acked, func(x record, _ bool) bool { return x.tp.Topic == topic })
	}
	first := model.PartitionAssignment{}
	first.Replicas = replicas
	w.setZnode(model.TopicConfigPath(topic), model.EncodeConfig(map[string]string{"min.insync.replicas": "1"}))
	w.setZnode(model.TopicPath(topic), model.EncodeTopicV2(model.TopicAssignment{Partitions: []model.PartitionAssignment{first}}))
}

// moveController does what kstate controller move does.
func (w *harness) moveController() {
	if w.znodeExists(model.ControllerPath) {
		must(w.t, w.zk.remove(model.ControllerPath))
	}
}

// saveExportWithController saves an export in which a broker is the controller, and returns the name of the file.
func (w *harness) saveExportWithController(export string, id int32) string {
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
