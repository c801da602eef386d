package statetree

import (
	"slices"
	"strings"
	"testing"

	"kstate/model"
)

// valueText returns a value as "former → memory = stored", with ≠ or ? in place of = if they differ, or may.
func valueText(d Details, label string) string {
	i := slices.IndexFunc(d.Values, func(v Value) bool { return strings.TrimSpace(v.Label()) == label })
	if i < 0 {
		return ""
	}
	v := d.Values[i]
	text := textOfPhrases(Phrase{Former: v.Former.String(), Text: v.Now.String()})
	switch {
	case v.Differs():
		return text + " ≠ " + v.Stored.String()
	case v.Stored.IsKnown():
		return text + " = " + v.Stored.String()
	case v.Stored.Applies():
		return text + " ?"
	}
	return text
}

func TestDetailsCompareMemoryAndZooKeeper(t *testing.T) {
	const partition = orders + "/0"
	otherISR := put(statePath, `{"controller_epoch":0,"leader":1,"version":1,"leader_epoch":0,"isr":[1]}`)
	otherAssignment := put("/brokers/topics/orders", `{"version":1,"partitions":{"0":[1,2],"1":[3]}}`)
	reassigned := func(w *world) {
		w.UpdateAssignment(orders0, model.ReplicaAssignment{Replicas: []int32{1, 2}, Adding: []int32{2}})
	}
	for _, c := range []struct {
		changes     []change
		row         ID
		label, want string
	}{
		{nil, Controller, "activeControllerId", "1 = 1"},
		{nil, Controller, "epoch", "1 = 1"},
		{nil, partition, "state", "OnlinePartition"},
		{nil, partition, "reassigning", "no"},
		{nil, partition, "ineligible", "no"},
		{nil, partition + "/1", "leads", "yes = yes"},
		{nil, partition + "/1", "broker", "live"},
		{nil, orders, "replicas", "4 = 4"},
		{nil, liveBrokers + "/1", "leads", "2"},
		{nil, liveBrokers + "/1", "broker epoch", "7 = 7"},
		{[]change{busy}, Controller, "unclean elections", "0"},
		{[]change{stuck}, orders, "ineligible", "yes: a replica is offline"},
		{[]change{stuck}, orders, "DeletionSuccessful", "2"},
		{[]change{outage}, liveBrokers + "/1", "state", "down"},
		{[]change{step, outage}, partition, "leader", "1 → none = none"},
		{[]change{step, stuck}, orders, "DeletionSuccessful", "0 → 2"},
		{[]change{step, outage}, Controller, "offlinePartitionCount", "0 → 1"},

		{[]change{otherISR}, partition, "ISR", "1,2 ≠ 1"},
		{[]change{otherISR}, partition + "/2", "in the ISR", "yes ≠ no"},
		{[]change{otherAssignment}, orders, "partition 1", "2,1 ≠ 3"},
		{[]change{otherAssignment}, orders, "partition 0", ""},
		{[]change{reassigned}, orders, "partition 0", "1,2, adding 2, removing none ≠ 1,2"},
		{[]change{put("/admin/delete_topics/orders", "")}, orders, "to be deleted", "no ≠ yes"},
		{[]change{remove("/brokers/ids/1")}, partition, "state", "OnlinePartition"},
		{[]change{remove("/brokers/ids/1")}, partition + "/1", "state", "OnlineReplica"},

		// What is absent differs.
		{[]change{remove("/controller")}, Controller, "activeControllerId", "1 ≠ none"},
		{[]change{remove("/controller_epoch")}, Controller, "epoch", "1 ≠ none"},
		{[]change{remove("/brokers/ids/1")}, liveBrokers + "/1", "broker epoch", "7 ≠ none"},
		{[]change{remove(statePath)}, partition, "ISR", "1,2 ≠ none"},
		{[]change{reassigned}, partition, "adding", "2 ≠ none"},

		// What is unknown does not.
		{[]change{forbid("/controller")}, Controller, "activeControllerId", "1 ?"},
		{[]change{forbid(statePath)}, partition, "leader", "1 ?"},
		{[]change{put(statePath, `{"leader":"one"}`)}, partition, "leader", "1 ?"},
		{[]change{forbid("/brokers/ids/1")}, liveBrokers + "/1", "registered", "yes ?"},
		{[]change{forbid("/brokers/topics/orders")}, partition, "assignment", "1,2 ?"},
		{[]change{forbid("/brokers/topics/orders")}, orders, "partitions", "2 ?"},
		{[]change{forbid(model.DeleteTopicsPath)}, orders, "to be deleted", "no ?"},

		{[]change{observed}, partition, "leader", "1"},
		{[]change{observed}, Controller, "epochZkVersion", ""},
		{[]change{observed}, Controller, "offlinePartitionCount", ""},
		{[]change{observed, queued}, partition, "state", "unknown"},
		{[]change{observed, queued}, orders, "Online", ""},
		{[]change{observed, queued}, orders, "deletion started", "unknown"},
		{[]change{onStandby}, Controller, "epoch", ""},
		{[]change{onStandby}, orders, "to be deleted", ""},
		{[]change{ofLogs}, Controller, "activeControllerId", "unknown"},
		{[]change{ofLogs}, Controller, "epoch", ""},
		{[]change{ofLogs}, liveBrokers + "/1", "registered", "unknown"},
		{[]change{ofLogs}, liveBrokers + "/1", "state", "unknown"},
		{[]change{ofLogs}, orders, "replicas", "unknown"},
		{[]change{ofLogs}, orders, "to be deleted", "unknown"},
		{[]change{ofLogs}, partition, "state", "unknown"},
		{[]change{ofLogs}, partition, "leader", "unknown"},
		{[]change{ofLogs}, partition, "assignment", "1"},
	} {
		if got := valueText(newWorld().after(c.changes...).tree().Details(c.row), c.label); got != c.want {
			t.Errorf("%s of %s is %q, want %q", c.label, c.row, got, c.want)
		}
	}
}

func TestDetailsSayWhatIsMissing(t *testing.T) {
	for _, c := range []struct {
		changes []change
		row     ID
		want    string // the end of the last note or error
	}{
		{nil, orders, ""},
		{nil, watches, "it was not recorded for this moment."},
		{nil, eventQueue, "eventManager.queue."},
		{[]change{busy}, eventQueue, "Showing the first 2 of 5."},
		{[]change{func(w *world) { w.frame.Event = &model.QueuedEvent{Event: &model.Startup{}} }}, eventQueue, "Running: Startup"},
		{[]change{busy}, config + "/0", "delete.topic.enable  true"},
		{[]change{observed}, eventQueue, "only the real controller knows this."},
		{[]change{observed, queued}, orders, "kstate didn't see this deletion's steps."},
		{[]change{observed, put("/brokers/ids/1", `{"version":1,"host":"a","port":1}`)}, liveBrokers + "/1", "jmx_port is missing (missing_field)"},
		{[]change{ofLogs}, liveBrokers, "the records mention no members."},
		{[]change{ofLogs}, orders, "mentioned so far."},
		{[]change{func(w *world) { w.RemoveTopic("orders") }}, orders, "controller's memory, as they do in Kafka."},
	} {
		d := newWorld().after(c.changes...).tree().Details(c.row)
		got := strings.Join(slices.Concat(d.Notes, d.Errors), " ")
		if !strings.HasSuffix(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%s says %q, want %q", c.row, got, c.want)
		}
	}
}

func TestDetailsOfAListAgreeWithInspect(t *testing.T) {
	for want, markers := range map[string]change{"no": put(model.DeleteTopicsPath, ""), "unknown": forbid(model.DeleteTopicsPath)} {
		w := newWorld().after(observed, markers)
		present := w.frozen()
		present.Znodes = struct{ model.Znodes }{w.znodes} // not masked
		history := model.NewHistory(1 << 20)
		history.Append(model.Record{Step: &model.Call{}, Before: MomentOf(present)})
		past := &model.Frame{Mode: model.ObserveMode, View: present.View, Past: &model.Past{}, History: history.Snapshot()}
		for name, tree := range map[string]*Tree{"Inspect": w.tree(), "a list": New(present, nil), "a list of the past": New(past, nil)} {
			if got := valueText(tree.Details(orders+"/0"), "to be deleted"); got != want {
				t.Errorf("%s says %q, want %q", name, got, want)
			}
		}
		if New(present, nil).IsKnown(ZooKeeper) {
			t.Error("znodes that are not masked are shown")
		}
	}
}
