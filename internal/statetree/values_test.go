package statetree

import (
	"slices"
	"testing"

	"kstate/model"
)

func TestValuesThatALogDoesNotNameAreUnknown(t *testing.T) {
	c := model.NewCluster()
	c.AddTopic("orders")
	c.UpdateAssignment(model.TP("orders", 0), model.ReplicaAssignment{Replicas: []int32{1}})
	tree := New(&model.Frame{Mode: model.TraceMode, Past: &model.Past{NoZnodes: true}, View: c.Freeze()}, nil)
	for _, c := range []struct {
		row        ID
		name, want string
	}{
		{Controller, "activeControllerId", unknown},
		{Controller, "epoch", ""},
		{"Controller/liveBrokers/1", "registered", unknown},
		{"Controller/liveBrokers/1", State, unknown},
		{"Controller/allTopics/orders", "replicas", ""},
		{"Controller/allTopics/orders", toBeDeleted, unknown},
		{"Controller/allTopics/orders/0", State, unknown},
		{"Controller/allTopics/orders/0", "leader", unknown},
		{"Controller/allTopics/orders/0", "assignment", "1"},
	} {
		if got := values(tree.Details(c.row).Values).text(c.name); got != c.want {
			t.Errorf("%s of %s is %q, want %q", c.name, c.row, got, c.want)
		}
	}
	if got := tree.Summary("Controller/liveBrokers"); got != unknown {
		t.Errorf("liveBrokers is %q", got)
	}
}

func TestReassignedPartitionOfADeletedTopicIsListed(t *testing.T) {
	c := model.NewCluster()
	c.AddTopic("orders")
	c.UpdateAssignment(model.TP("orders", 0), model.ReplicaAssignment{Replicas: []int32{1}})
	c.SetReassigning(model.TP("orders", 0), true)
	c.RemoveTopic("orders")
	tree := New(&model.Frame{Mode: model.LabMode, Controller: model.ControllerStatus{Self: true}, View: c.Freeze()}, nil)
	const set = "Controller/partitionsBeingReassigned"
	if got := slices.Collect(tree.Children(set)); !slices.Equal(got, []ID{set + "/orders-0"}) {
		t.Errorf("it has %s, and lists %v", tree.Summary(set), got)
	}
}
