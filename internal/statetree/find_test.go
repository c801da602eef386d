package statetree

// These tests search the cluster of fixture_test.go, whose topics clicks and orders have two partitions each.

import (
	"slices"
	"strings"
	"testing"
)

func TestFind(t *testing.T) {
	tests := []struct {
		name  string
		query string
		want  []string
	}{
		{
			name:  "part of a topic name, in any case",
			query: "ORDER",
			want:  []string{"Controller/topicsToBeDeleted/orders", "Controller/allTopics/orders", "/brokers/topics/orders"},
		},
		{
			name:  "exact name lists the topic first",
			query: "orders",
			want:  []string{"Controller/allTopics/orders", "/brokers/topics/orders", "Controller/topicsToBeDeleted/orders"},
		},
		{
			name:  "end of a partition name",
			query: "s-1",
			want:  []string{"Controller/allTopics/clicks/1", "Controller/allTopics/orders/1"},
		},
		{name: "partition", query: "ORDERS-1", want: []string{"Controller/allTopics/orders/1"}},
		{name: "missing partition", query: "orders-2"},
		{name: "state", query: "OnlinePartition", want: []string{"Controller/partitionStates/OnlinePartition"}},
		{name: "state without members", query: "NewReplica", want: []string{"Controller/replicaStates/NewReplica"}},
		{name: "config", query: "delete.topic", want: []string{"Controller/config/0"}},
		{name: "root znode", query: "/", want: []string{"/"}},
		{name: "trailing slash", query: "/brokers/ids/", want: []string{"/brokers/ids"}},
		{name: "part of a path", query: "ers/partitions/1/st", want: []string{"/brokers/topics/orders/partitions/1/state"}},
		{name: "missing row", query: "Controller/nothing/3"},
	}
	tree := newTree(queueDeletion, makeBusy)
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			got, count := tree.Find(tt.query)
			if !slices.Equal(got, tt.want) || count != len(tt.want) {
				t.Errorf("Find(%q) = %q, %d; want %q, %d", tt.query, got, count, tt.want, len(tt.want))
			}
		})
	}
}

// Searching for one of Kafka's variables finds its row, or else the most closely related row.
func TestFindKnowsEveryVariable(t *testing.T) {
	tree := newTree()
	variables := variablesWith("")
	for _, field := range fields {
		variables = append(variables, variable{name: field.id.Name(), row: field.id})
	}

	for _, v := range variables {
		checkFirstMatch(t, tree, v.name, v.row)
		if !tree.Has(v.row) && !v.row.IsGroup() {
			t.Errorf("%s refers to the row %s, which doesn't exist", v.name, v.row)
		}

		// A match needs an explanation only if the row has another name.
		why := WhyFound(v.row, v.name)
		explained := strings.HasPrefix(why, v.name+" ")
		if want := v.name != v.row.Name(); explained != want {
			t.Errorf("WhyFound(%s, %q) = %q, want an explanation: %t", v.row, v.name, why, want)
		}
	}
}

func TestFindAcceptsQualifiedNames(t *testing.T) {
	tree := newTree()

	checkFirstMatch(t, tree, "controllerContext.", Controller)
	checkFirstMatch(t, tree, "controllerContext.replicaStates", replicaStates)
	checkFirstMatch(t, tree, "ControllerContext.partitionStates", partitionStates)
}

func checkFirstMatch(t *testing.T, tree *Tree, query string, want ID) {
	t.Helper()
	if rows, _ := tree.Find(query); len(rows) == 0 || rows[0] != string(want) {
		t.Errorf("Find(%q) = %v, want %s first", query, rows, want)
	}
}
