package statetree

import (
	"slices"
	"strings"
	"testing"
)

func TestFind(t *testing.T) {
	tree := newWorld().after(queued, busy).tree()
	for query, want := range map[string]string{
		"ORDER":                "Controller/topicsToBeDeleted/orders Controller/allTopics/orders /brokers/topics/orders",
		"orders":               "Controller/allTopics/orders /brokers/topics/orders Controller/topicsToBeDeleted/orders",
		"ORDERS-1":             "Controller/allTopics/orders/1",
		"s-1":                  "Controller/allTopics/clicks/1 Controller/allTopics/orders/1",
		"orders-2":             "",
		"OnlinePartition":      "Controller/partitionStates/OnlinePartition",
		"NewReplica":           "Controller/replicaStates/NewReplica",
		"delete.topic":         "Controller/config/0",
		"/":                    "/",
		"/brokers/ids/":        "/brokers/ids",
		"ers/partitions/1/st":  "/brokers/topics/orders/partitions/1/state",
		"Controller/nothing/3": "",
	} {
		rows, n := tree.Find(query)
		if got := strings.Join(rows, " "); got != want || n != len(rows) {
			t.Errorf("%s finds %d: %q, want %q", query, n, got, want)
		}
	}
}

func TestFindKnowsEveryVariable(t *testing.T) {
	tree := newWorld().tree()
	all := variablesWith("")
	for _, f := range fields {
		all = append(all, variable{name: f.id.Name(), row: f.id})
	}
	for _, v := range all {
		rows, _ := tree.Find(v.name)
		if slices.Index(rows, string(v.row)) != 0 || (!tree.Has(v.row) && !v.row.IsGroup()) {
			t.Errorf("%s finds %v, want %s first", v.name, rows, v.row)
		}
		if why := WhyFound(v.row, v.name); strings.HasPrefix(why, v.name+" ") == (v.name == v.row.Name()) {
			t.Errorf("%s is explained as %q", v.name, why)
		}
	}
}

func TestFindTakesAQualifiedName(t *testing.T) {
	tree := newWorld().tree()
	for query, want := range map[string]ID{
		"controllerContext.":                Controller,
		"controllerContext.replicaStates":   replicaStates,
		"ControllerContext.partitionStates": partitionStates,
	} {
		if rows, _ := tree.Find(query); slices.Index(rows, string(want)) != 0 {
			t.Errorf("%s finds %v, want %s first", query, rows, want)
		}
	}
}
