package migrate

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
)

// Many tests start from the "healthy cluster" in testdata/trees/single-healthy.json. It has brokers
// 1 to 3, of which 1 is the controller, and a topic t whose partitions are on brokers [1,2] and
// [2,3]. /controller_epoch is 12, and the partition states have controller epoch 7.
//
// A test describes its situation as a list of changes to those znodes:
//
//	"/controller_epoch 1"      // a path, a space, and the new data
//	"/admin/delete_topics/t"   // a znode without data
//	deleted("/brokers/ids")    // the znode and its descendants are gone
//	unreadable("/migration")   // reading it fails with NoAuth

// treesDir holds snapshots of clusters on which Kafka 3.9.2 itself has tried the migration.
const treesDir = "testdata/trees/"

// Common changes to the healthy cluster.
const (
	// KRaft controller 3000 has taken over /controller.
	kraftController = `/controller {"version":2,"brokerid":3000,"timestamp":"1","kraftControllerEpoch":2}`
	// It has copied the metadata, and has recorded an offset in /migration.
	copyDone = `/migration {"version":0,"kraft_controller_id":3000,"kraft_controller_epoch":2,"kraft_metadata_offset":178,"kraft_metadata_epoch":2}`
	// Topic t has lost its ID.
	topicWithoutID = `/brokers/topics/t {"partitions":{"0":[1]}}`
)

// migrationAtOffset is like copyDone, but with another offset. That is -1 until the copy is done.
func migrationAtOffset(offset int) string {
	return fmt.Sprintf(`/migration {"version":0,"kraft_controller_id":3000,"kraft_controller_epoch":2,`+
		`"kraft_metadata_offset":%d,"kraft_metadata_epoch":2}`, offset)
}

// A change that starts with one of these makes a znode disappear or become unreadable.
const (
	deletedPrefix    = "-"
	unreadablePrefix = "?"
)

func deleted(path string) string { return deletedPrefix + path }

func unreadable(path string) string { return unreadablePrefix + path }

// configData returns the data of a znode below /config, ready to be appended to its path.
func configData(settings string) string { return ` {"version":1,"config":{` + settings + `}}` }

// topicData returns the data of a topic's znode, ready to be appended to its path.
func topicData(partitions, id string) string {
	return ` {"version":3,"partitions":{` + partitions + `},"adding_replicas":{},"removing_replicas":{},"topic_id":"` + id + `"}`
}

// healthyClusterJSON returns a snapshot file of the healthy cluster, with the changes applied in order.
func healthyClusterJSON(t *testing.T, changes ...string) []byte {
	t.Helper()
	// The file is edited as plain JSON, so that its other fields stay as they are.
	var file map[string]any
	mustReadJSON(t, treesDir+"single-healthy.json", &file)

	znodes := jsonZnodes{}
	for _, entry := range file["znodes"].([]any) {
		znode := entry.(map[string]any)
		znodes[znode["path"].(string)] = znode
	}
	for _, change := range changes {
		znodes.apply(change)
	}
	file["znodes"] = slices.Collect(maps.Values(znodes))

	data, err := json.Marshal(file)
	if err != nil {
		t.Fatal(err)
	}
	return data
}

// jsonZnodes holds the JSON objects of a snapshot file's znodes, by path.
type jsonZnodes map[string]map[string]any

// apply makes one change, in the notation described at the top of this file.
func (znodes jsonZnodes) apply(change string) {
	if path, ok := strings.CutPrefix(change, deletedPrefix); ok {
		znodes.deleteTree(path)
		return
	}

	change, isUnreadable := strings.CutPrefix(change, unreadablePrefix)
	path, data, hasData := strings.Cut(change, " ")
	znode := map[string]any{"path": path}
	if hasData {
		znode["data"] = data
	}
	if old := znodes[path]; old != nil {
		znode["ephemeral"] = old["ephemeral"]
	}
	if isUnreadable {
		znodes.deleteTree(path) // its children can't be listed either
		znode["error"] = "NoAuth"
	}
	znodes[path] = znode
}

func (znodes jsonZnodes) deleteTree(root string) {
	for path := range znodes {
		if path == root || strings.HasPrefix(path, root+"/") {
			delete(znodes, path)
		}
	}
}

// healthyClusterWith returns a snapshot of the healthy cluster with the changes applied.
func healthyClusterWith(t *testing.T, changes ...string) *state.Snapshot {
	t.Helper()
	return mustParseSnapshot(t, healthyClusterJSON(t, changes...))
}

// observationWith returns the healthy cluster with the changes applied, as seen in ZooKeeper alone:
// no broker or controller has been queried.
func observationWith(t *testing.T, changes ...string) Observation {
	t.Helper()
	return Observation{Cluster: state.ClusterOf(healthyClusterWith(t, changes...))}
}

func mustParseSnapshot(t *testing.T, data []byte) *state.Snapshot {
	t.Helper()
	snapshot, err := state.ReadSnapshot(bytes.NewReader(data))
	if err != nil {
		t.Fatal(err)
	}
	return snapshot
}

// mustReadJSON decodes a file into v, and returns the file's contents.
func mustReadJSON(t *testing.T, path string, v any) []byte {
	t.Helper()
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if err := json.Unmarshal(data, v); err != nil {
		t.Fatalf("%s: %v", path, err)
	}
	return data
}
