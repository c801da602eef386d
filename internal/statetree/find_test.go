package statetree

// These tests search the cluster of fixture_test.go, whose topics clicks and orders have two partitions
// each. Find returns the IDs of the matching rows, and their number. An ID that starts with "Controller"
// belongs to the controller's in-memory state, and one that starts with "/" is a znode's path.

import (
	"slices"
	"strings"
	"testing"
)

func TestFind(t *testing.T) {
	tree := newTree(
		queueDeletion, // adds orders to topicsToBeDeleted
		makeBusy,      // makes delete.topic.enable the first entry of config
	)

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
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			got, count := tree.Find(tt.query)
			if !slices.Equal(got, tt.want) || count != len(tt.want) {
				t.Errorf("Find(%q) = %q, %d; want %q, %d", tt.query, got, count, tt.want, len(tt.want))
			}
		})
	}
}

// kafkaVariables returns the names from Kafka's source that a user may search for, each with the row
// that it should find.
func kafkaVariables() []variable {
	// The states, and the variables that have no row of their own and refer to the most closely related one.
	variables := listVariables()

	// The controller's fields, such as allTopics, each of which has a row of that name.
	for _, field := range fields {
		variables = append(variables, variable{name: field.id.Name(), row: field.id})
	}
	return variables
}

func TestFindKnowsEveryVariable(t *testing.T) {
	tree := newTree()
	for _, v := range kafkaVariables() {
		checkFirstMatch(t, tree, v.name, v.row)

		// The row of a state, such as NewReplica, exists only while something is in that state.
		mayBeAbsent := v.row.IsGroup()
		if !mayBeAbsent && !tree.Has(v.row) {
			t.Errorf("%s refers to the row %s, which doesn't exist", v.name, v.row)
		}
	}
}

// If a search for a variable finds a row with another name, WhyFound says how the two are related.
func TestWhyFoundExplainsRowWithAnotherName(t *testing.T) {
	for _, v := range kafkaVariables() {
		why := WhyFound(v.row, v.name)

		rowHasSameName := v.name == v.row.Name()
		if rowHasSameName && why != "" {
			t.Errorf("WhyFound(%s, %q) = %q, want no explanation", v.row, v.name, why)
		}
		if !rowHasSameName && !strings.HasPrefix(why, v.name+" ") {
			t.Errorf("WhyFound(%s, %q) = %q, want a sentence that starts with the variable", v.row, v.name, why)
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
