package realkafka

import (
	"cmp"
	"encoding/json"
	"reflect"
	"strings"
	"testing"
)

// A recording, which Golden loads from testdata, holds ZooKeeper's contents and the controller's state
// changes after each action of the script in tour.go, as run by a real Kafka release.

func TestRecordingMatchesTour(t *testing.T) {
	recording := Golden(t, Versions[0])
	tour := Tour()
	if len(recording) != len(tour) {
		t.Fatalf("the recording has %d steps, want the tour's %d", len(recording), len(tour))
	}

	for i, action := range tour {
		if got := recording[i].Name; got != action.Name {
			t.Errorf("step %d is named %q, want %q", i, got, action.Name)
		}
		if action.Until != nil && !action.Until(recording[i]) {
			t.Errorf("step %d (%s) doesn't meet the action's Until condition", i, action.Name)
		}
	}
}

// All recordings must agree in everything that Compare checks. Then a controller that matches one of
// these releases matches them all.
func TestRecordingsOfAllReleasesAgree(t *testing.T) {
	newest := Golden(t, Versions[0])
	for _, version := range Versions {
		for _, diff := range Compare(newest, Golden(t, version)) {
			t.Errorf("Kafka %s differs from %s in %v", version, Versions[0], diff)
		}
	}
}

// Decoding a recording and encoding it again must lose nothing.
func TestRecordingKeepsEveryField(t *testing.T) {
	for _, version := range Versions {
		original, err := recordings.ReadFile("testdata/kafka-" + version + "-tour.json")
		if err != nil {
			t.Fatal(err)
		}
		reencoded, err := json.Marshal(Golden(t, version))
		if err != nil {
			t.Fatal(err)
		}

		got := decodeUntyped(t, reencoded)
		want := decodeUntyped(t, original)
		for i := range want {
			if !reflect.DeepEqual(got[i], want[i]) {
				t.Errorf("Kafka %s, step %d after a round trip:\n got %v\nwant %v", version, i, got[i], want[i])
			}
		}
	}
}

type jsonObject = map[string]any

// decodeUntyped decodes a recording into plain maps. It drops optional fields that are empty, because
// a znode may or may not contain them.
func decodeUntyped(t *testing.T, data []byte) []jsonObject {
	t.Helper()
	var steps []jsonObject
	if err := json.Unmarshal(data, &steps); err != nil {
		t.Fatal(err)
	}

	for _, step := range steps {
		for _, topic := range step["topics"].(jsonObject) {
			deleteIfEqual(topic.(jsonObject), "adding_replicas", jsonObject{})
			deleteIfEqual(topic.(jsonObject), "removing_replicas", jsonObject{})
		}
		for _, partition := range step["partitions"].(jsonObject) {
			deleteIfEqual(partition.(jsonObject), "leader_recovery_state", 0.0)
		}
	}
	return steps
}

func deleteIfEqual(object jsonObject, key string, value any) {
	if reflect.DeepEqual(object[key], value) {
		delete(object, key)
	}
}

func TestTreeFileHasAllZnodesUnderChroot(t *testing.T) {
	const chroot = "/kafka"
	step := Golden(t, "3.9.2")[0]

	data, err := step.TreeFile(chroot)
	if err != nil {
		t.Fatal(err)
	}

	type fields struct {
		Data      string
		Ephemeral bool
		CZxid     int64
	}
	var file struct {
		Format int
		Chroot string
		Znodes []struct {
			Path string
			fields
		}
	}
	if err := json.Unmarshal(data, &file); err != nil {
		t.Fatal(err)
	}
	if file.Format != 1 {
		t.Errorf("format = %d, want 1", file.Format)
	}
	if file.Chroot != chroot {
		t.Errorf("chroot = %q, want %q", file.Chroot, chroot)
	}
	if len(file.Znodes) != len(step.Tree) {
		t.Errorf("got %d znodes, want %d", len(file.Znodes), len(step.Tree))
	}
	for _, got := range file.Znodes {
		recorded := step.Tree[cmp.Or(strings.TrimPrefix(got.Path, chroot), "/")]
		want := fields{Data: recorded.Data, Ephemeral: recorded.Ephemeral, CZxid: recorded.CZxid}
		if got.fields != want {
			t.Errorf("%s = %+v, want %+v", got.Path, got.fields, want)
		}
	}
}
