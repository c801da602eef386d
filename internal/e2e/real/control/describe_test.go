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
)

// op is the operator rig of rig_test.go. op.press(key).waitFor(texts...) presses a key in
// kstate's dashboard, and waits until the screen shows the texts.

// kafka-topics.sh --describe asks the controller which partitions are being reassigned. kstate must
// answer that at each stop of a stepped deletion, enforce ACLs, and not shorten the pause for it.
func TestRealControlAnswersDescribeDuringAPause(t *testing.T) {
	const maxStops = 12
	jars := realkafka.Require(t, "3.9.2")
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

	// The test's own client may not describe the cluster. Kafka's tool logs in as a superuser.
	denyDescribe := kadm.NewACLs().Clusters().Deny("User:" + string(realkafka.Operator)).
		Operations(kadm.OpDescribe).ResourcePatternType(kadm.ACLPatternLiteral)
	mustCreateACLs(t, cluster, denyDescribe)
	wait.For(t, "the ACL", func() bool { return isListingDenied(t, cluster) })

	tools := jars.StartToolbox(t)
	mustDescribeTopics := func() {
		t.Helper()
		code, output := tools.Run(topicsTool, "--bootstrap-server", cluster.Bootstrap(),
			"--command-config", cluster.CommandConfig(realkafka.BrokerUser), "--describe")
		if want := "Adding Replicas: 9"; code != 0 || !strings.Contains(output, want) {
			t.Fatalf("kafka-topics: got exit code %d, want 0 and %q in:\n%s", code, want, output)
		}
	}

	op := newOperator(t, cluster)
	op.takeOverAndStepDeletion("doomed")
	for stop := 1; op.isMarkedForDeletion("doomed"); stop++ {
		if stop > maxStops {
			t.Fatalf("the deletion has more than %d stops:\n%s", maxStops, op.screen())
		}
		mustDescribeTopics()
		if !isListingDenied(t, cluster) {
			t.Errorf("stop %d: a client without the Describe permission got an answer, want a denial", stop)
		}
		mustBeUndisturbedPause(t, stop, op.screen())

		op.takeStep()
		op.waitUntilIdle()
	}
	op.waitFor("your request has ended", "RUNNING")
	mustDescribeTopics()

	// In contrast, someone else's deletion does have to wait, and kstate shows that.
	op.requestSteppedDeletion("kept").waitFor("no client impact yet", "abandoning your deletion in")
	op.markForDeletion("other")
	op.waitFor("client waiting to delete other")
	op.press(keyAbandon).waitFor("A pending request will delete other", "y abandon")
	op.press(keyYes).waitFor("kept is abandoned")
}

// pauseCountdown captures the seconds until a pause times out.
var pauseCountdown = regexp.MustCompile(`(?:deletion|resuming) in (\d+) s`)

// mustBeUndisturbedPause requires a pause with no waiting client, and with more time left than the
// 20 s that other people's requests allow.
func mustBeUndisturbedPause(t *testing.T, stop int, screen string) {
	t.Helper()
	if !strings.Contains(screen, "PAUSED") || strings.Contains(screen, "client waiting") {
		t.Fatalf("stop %d: want a pause with no client waiting, got:\n%s", stop, screen)
	}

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
	path := model.TopicPath(topic)
	data, _, err := cluster.Conn.Get(cluster.Chroot + path)
	if err != nil {
		t.Fatal(err)
	}
	assignment, _, err := model.DecodeTopic(path, data)
	if err != nil {
		t.Fatal(err)
	}

	assignment.Partitions[0].ReplicaAssignment = model.ReplicaAssignment{Replicas: []int32{1, 9}, Adding: []int32{9}}
	if _, err := cluster.Conn.Set(cluster.Chroot+path, model.EncodeTopic(assignment), -1); err != nil {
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
