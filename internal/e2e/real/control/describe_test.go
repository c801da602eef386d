//go:build real

package control_test

import (
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/realtest"
	"kstate/internal/testkit/wait"
	"kstate/model"
	"kstate/model/znode"
)

// An operator (see rig_test.go) runs "kstate control" in a terminal, as the controller of a real
// cluster. op.press(key).waitFor(texts...) presses a key, and waits until the screen shows the texts.
// A paused controller works one step at a time, and a "stop" is the point between two steps.

// kafka-topics.sh --describe asks the controller which partitions are being reassigned. kstate must
// answer that at each stop of a stepped deletion, enforce ACLs, and not shorten the pause for it.
func TestRealControlAnswersDescribeDuringAPause(t *testing.T) {
	jars := realkafka.Require(t, "3.9.2")
	cluster := startClusterWithDescribeACL(t, jars)
	tools := jars.StartToolbox(t)
	op := newOperator(t, cluster)
	op.takeOverAndStepDeletion("doomed")

	testDescribeAtEachStop(op, tools, "doomed")
	testOtherDeletionHasToWait(op)
}

// startClusterWithDescribeACL starts a cluster on which the test's own client may not list the
// reassignments, but the brokers' user may. The topic "moving" is being reassigned.
func startClusterWithDescribeACL(t *testing.T, jars *realkafka.Jars) *realkafka.Cluster {
	cluster := realkafka.StartCluster(t, jars, realkafka.Options{
		Login: true,
		BrokerConf: map[string]string{
			"super.users":                    "User:" + string(realkafka.BrokerUser),
			"allow.everyone.if.no.acl.found": "true",
		},
	})
	for _, topic := range []string{"doomed", "kept", "other"} {
		cluster.CreateTopic(topic, [][]int32{{1, 2, 3}}, nil)
	}
	cluster.CreateTopic("moving", [][]int32{{1}}, nil)
	startEndlessReassignment(t, cluster, "moving")

	denyDescribe := kadm.NewACLs().Clusters().Deny("User:" + string(realkafka.Operator)).
		Operations(kadm.OpDescribe).ResourcePatternType(kadm.ACLPatternLiteral)
	mustCreateACLs(t, cluster, denyDescribe)
	wait.For(t, "the ACL", func() bool { return isListingDenied(t, cluster) })
	return cluster
}

// testDescribeAtEachStop steps the deletion of a topic to its end.
func testDescribeAtEachStop(op *operator, tools *realkafka.Toolbox, topic string) {
	const maxStops = 12
	t := op.t
	for stop := 1; op.topicExists(topic); stop++ {
		if stop > maxStops {
			t.Fatalf("the deletion has more than %d stops:\n%s", maxStops, op.screen())
		}
		mustDescribeReassignment(op, tools)
		if !isListingDenied(t, op.cluster) {
			t.Errorf("stop %d: a client without the Describe permission got an answer, want a denial", stop)
		}
		screen := op.screen()
		if !strings.Contains(screen, "PAUSED") || strings.Contains(screen, "client waiting") {
			t.Fatalf("stop %d: want a pause with no client waiting, got:\n%s", stop, screen)
		}
		mustNotShowShortCountdown(t, stop, screen)

		op.takeStep()
		op.waitUntilIdle()
	}

	op.waitFor("your request has ended", "RUNNING")
	mustDescribeReassignment(op, tools)
}

// testOtherDeletionHasToWait is the contrast: someone else's deletion does have to wait for the
// operator, and kstate shows that.
func testOtherDeletionHasToWait(op *operator) {
	op.requestSteppedDeletion("kept").waitFor("no client impact yet", "abandoning your deletion in")

	op.markForDeletion("other")
	op.waitFor("client waiting to delete other")

	op.press(keyAbandon).waitFor("A pending request will delete other", "y abandon")
	op.press(keyYes).waitFor("kept is abandoned")
}

// mustDescribeReassignment runs kafka-topics.sh as a superuser. It must show the replica that
// startEndlessReassignment has added.
func mustDescribeReassignment(op *operator, tools *realkafka.Toolbox) {
	op.t.Helper()
	code, output := tools.Run(topicsTool, "--bootstrap-server", op.cluster.Bootstrap(),
		"--command-config", op.cluster.CommandConfig(realkafka.BrokerUser), "--describe")
	if want := "Adding Replicas: 9"; code != 0 || !strings.Contains(output, want) {
		op.t.Fatalf("kafka-topics: got exit code %d, want 0 and %q in:\n%s", code, want, output)
	}
}

// pauseCountdown captures the seconds in "abandoning your deletion in 115 s" or "resuming in 115 s".
var pauseCountdown = regexp.MustCompile(`(?:deletion|resuming) in (\d+) s`)

// mustNotShowShortCountdown fails if the pause has been cut to the 20 s that apply while a client is
// waiting. A screen without a countdown passes.
func mustNotShowShortCountdown(t *testing.T, stop int, screen string) {
	t.Helper()
	match := pauseCountdown.FindStringSubmatch(screen)
	if match == nil {
		return
	}
	t.Logf("stop %d: %s", stop, match[0])
	if seconds, _ := strconv.Atoi(match[1]); seconds <= 20 {
		t.Fatalf("stop %d: the pause has %d s left, want more than 20:\n%s", stop, seconds, screen)
	}
}

// startEndlessReassignment adds a replica on broker 9, which does not exist. The next controller
// finds that reassignment in the topic's znode.
func startEndlessReassignment(t *testing.T, cluster *realkafka.Cluster, topic string) {
	path := znode.TopicPath(topic)
	data, _, err := cluster.Conn.Get(cluster.Chroot + path)
	if err != nil {
		t.Fatal(err)
	}
	assignment, _, err := znode.DecodeTopic(path, data)
	if err != nil {
		t.Fatal(err)
	}

	assignment.Partitions[0].ReplicaAssignment = model.ReplicaAssignment{Replicas: []int32{1, 9}, Adding: []int32{9}}
	const anyVersion = -1
	if _, err := cluster.Conn.Set(cluster.Chroot+path, znode.EncodeTopic(assignment), anyVersion); err != nil {
		t.Fatal(err)
	}
}

// isListingDenied reports whether the current controller refuses to list the reassignments for the
// test's own client.
func isListingDenied(t *testing.T, cluster *realkafka.Cluster) bool {
	controller := cluster.Client().Broker(int(cluster.ControllerID()))
	response, err := kmsg.NewPtrListPartitionReassignmentsRequest().RequestWith(realtest.MinutesContext(t, 1), controller)
	if err != nil {
		t.Fatal(err)
	}
	return response.ErrorCode == kerr.ClusterAuthorizationFailed.Code
}
