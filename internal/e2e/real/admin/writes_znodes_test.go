//go:build real

package admin_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kadm"

	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/realtest"
	"kstate/internal/testkit/wait"
	"kstate/model"
	"kstate/model/znode"
)

// These methods of toolComparison (see writes_rig_test.go) prepare topics and read them back from
// ZooKeeper.

// createsTopic returns a validChange.prepare function that creates the topic with this assignment.
func (c *toolComparison) createsTopic(assignment [][]int32) func(topic string) {
	return func(topic string) { c.cluster.CreateTopic(topic, assignment, nil) }
}

// startReassignment asks the controller to move partition 0 of a topic. Nil replicas cancel a move.
func (c *toolComparison) startReassignment(topic string, replicas []int32) {
	c.t.Helper()
	var request kadm.AlterPartitionAssignmentsReq
	request.Assign(topic, 0, replicas)
	response, err := kadm.NewClient(c.cluster.Client()).AlterPartitionAssignments(realtest.MinutesContext(c.t, 1), request)
	if err != nil || response.Error() != nil {
		c.t.Fatalf("move %s to %v: %+v, %v", topic, replicas, response, err)
	}
}

func (c *toolComparison) snapshot() realkafka.Step {
	c.t.Helper()
	return mustSnapshot(c.t, c.cluster)
}

// waitForAdminZnodesToClear waits until the controller has finished the reassignment and the
// election in /admin. Until then, no second one can be requested.
func (c *toolComparison) waitForAdminZnodesToClear() {
	c.t.Helper()
	wait.For(c.t, "the requests are done", func() bool {
		snapshot := c.snapshot()
		return snapshot.Reassign == nil && snapshot.Preferred == nil
	})
}

// brokerDetail is how describeZnodes shows replicas and ISRs.
type brokerDetail int

const (
	exactBrokers brokerDetail = iota // by their ids
	brokerCounts                     // only by their number
)

// describeZnodes returns a line with the path, ACL and data of each znode of a topic. It masks what
// differs between any two topics, so that their descriptions can be compared.
func (c *toolComparison) describeZnodes(topic string, detail brokerDetail) string {
	c.t.Helper()
	var lines []string
	for _, root := range []string{znode.TopicPath(topic), znode.TopicConfigPath(topic), znode.DeleteTopicPath(topic)} {
		tree, err := realkafka.ReadTree(c.cluster.Conn, c.cluster.Chroot+root)
		if err != nil {
			c.t.Fatal(err)
		}
		for _, relative := range slices.Sorted(maps.Keys(tree)) {
			path := strings.TrimSuffix(root+relative, "/")
			acl, _, _ := c.cluster.Conn.GetACL(c.cluster.Chroot + path) // empty if the znode was just deleted
			maskedPath := strings.Replace(path, topic, "$TOPIC", 1)
			lines = append(lines, fmt.Sprintf("%s %v %s", maskedPath, acl, normalizeJSON(tree[relative].Data, detail)))
		}
	}
	return strings.Join(lines, "\n")
}

// normalizeJSON sorts the fields and the ISR in a znode's data, and masks topic ids and epochs. It
// returns other data than JSON objects unchanged.
func normalizeJSON(data string, detail brokerDetail) string {
	var fields map[string]any
	if json.Unmarshal([]byte(data), &fields) != nil {
		return data
	}

	for _, name := range []string{"topic_id", "controller_epoch", "leader_epoch"} {
		if _, ok := fields[name]; ok {
			fields[name] = "any"
		}
	}
	isr, _ := fields["isr"].([]any)
	slices.SortFunc(isr, func(a, b any) int { return cmp.Compare(a.(float64), b.(float64)) })

	if detail == brokerCounts {
		partitions, _ := fields["partitions"].(map[string]any)
		for number, replicas := range partitions {
			partitions[number] = len(replicas.([]any))
		}
		if isr != nil {
			hasLeader := fields["leader"] != float64(model.NoLeader)
			fields["leader"] = hasLeader
			fields["isr"] = len(isr)
		}
	}

	normalized, _ := json.Marshal(fields) // can't fail, because fields came from JSON
	return string(normalized)
}
