package realkafka

import (
	"embed"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"testing"
)

//go:embed testdata/kafka-*-tour.json
var recordings embed.FS

// Recording contains one step for each action of a script, in order.
type Recording []Step

// A Step holds ZooKeeper's contents once they have settled after an action, and the transitions that
// the controller logged since the previous action. Its JSON format is used by the files in testdata.
type Step struct {
	Name    string  `json:"step"`
	Seconds float64 `json:"t"`       // since the start
	Reached bool    `json:"reached"` // the action's condition (Until) has come true

	Brokers         []string             `json:"brokers"` // children of /brokers/ids, sorted
	Controller      *int32               `json:"controller"`
	ControllerEpoch int32                `json:"controller_epoch"`
	Topics          map[string]Topic     `json:"topics"`     // by name
	Partitions      map[string]Partition `json:"partitions"` // by topic-partition

	// Each of these is nil if its znode is absent.
	DeleteTopics []string `json:"delete_topics"` // children of /admin/delete_topics, sorted
	Reassign     any      `json:"reassign"`      // /admin/reassign_partitions, decoded
	Preferred    any      `json:"preferred"`     // /admin/preferred_replica_election, decoded

	ConfigTopics map[string]map[string]string `json:"config_topics"` // settings by topic
	Transitions  []Transition                 `json:"transitions"`
	Tree         map[string]Znode             `json:"tree"` // by path without the chroot; the chroot itself is /
}

// Topic is the znode /brokers/topics/T, without the topic id.
type Topic struct {
	Version    int                `json:"version"`
	Partitions map[string][]int32 `json:"partitions"`
	Adding     map[string][]int32 `json:"adding_replicas,omitempty"`
	Removing   map[string][]int32 `json:"removing_replicas,omitempty"`
}

// Partition is a state znode and its version, or the reason why it can't be read.
type Partition struct {
	ControllerEpoch int32   `json:"controller_epoch"`
	Leader          int32   `json:"leader"`
	LeaderEpoch     int32   `json:"leader_epoch"`
	ISR             []int32 `json:"isr"`
	Recovery        int     `json:"leader_recovery_state,omitempty"`
	Version         int     `json:"version"`
	ZKVersion       int32   `json:"zk_version"`
	Error           string  `json:"error,omitempty"`
}

// Znode is a znode's data, and the parts of its stat that a recording keeps.
type Znode struct {
	Data      string `json:"data"`
	Ephemeral bool   `json:"ephemeral"`
	Version   int32  `json:"version"` // of the data
	CZxid     int64  `json:"czxid"`
}

// Transition is one line of the state-change log.
type Transition struct {
	Kind     string // partition or replica
	Subject  string // topic-partition, or topic-partition@broker
	From, To string
}

// String returns the transition as "kind subject: from -> to".
func (t Transition) String() string {
	return fmt.Sprintf("%s %s: %s -> %s", t.Kind, t.Subject, t.From, t.To)
}

// MarshalJSON writes [kind, subject, from, to].
func (t Transition) MarshalJSON() ([]byte, error) {
	return json.Marshal([4]string{t.Kind, t.Subject, t.From, t.To})
}

// UnmarshalJSON reads [kind, subject, from, to].
func (t *Transition) UnmarshalJSON(data []byte) error {
	var fields []string
	if err := json.Unmarshal(data, &fields); err != nil {
		return err
	}
	if len(fields) != 4 {
		return fmt.Errorf("transition %s has %d fields, want kind, subject, from and to", data, len(fields))
	}
	*t = Transition{Kind: fields[0], Subject: fields[1], From: fields[2], To: fields[3]}
	return nil
}

// Golden returns the recording of the tour with the controller of a Kafka release.
func Golden(t testing.TB, version string) Recording {
	t.Helper()
	name := "testdata/kafka-" + version + "-tour.json"
	data, err := recordings.ReadFile(name)
	if err != nil {
		t.Fatalf("read the recording of Kafka %s: %v", version, err)
	}

	var r Recording
	if err := json.Unmarshal(data, &r); err != nil {
		t.Fatalf("read the recording %s: %v", name, err)
	}
	return r
}

// TreeFile returns the step's tree as a tree file (format 1). All paths are under the
// given chroot.
func (s Step) TreeFile(chroot string) ([]byte, error) {
	type znode struct {
		Path string `json:"path"`
		Znode
	}
	file := struct {
		Format int     `json:"format"`
		Chroot string  `json:"chroot"`
		Znodes []znode `json:"znodes"`
	}{Format: 1, Chroot: chroot}

	for _, p := range slices.Sorted(maps.Keys(s.Tree)) {
		path := chroot + p
		if p == "/" {
			path = chroot
		}
		file.Znodes = append(file.Znodes, znode{Path: path, Znode: s.Tree[p]})
	}
	return json.MarshalIndent(file, "", " ")
}
