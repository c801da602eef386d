//go:build real

package control_test

import (
	"errors"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/realtest"
	"kstate/internal/testkit/wait"
	"kstate/model"
)

var secondsLeft = regexp.MustCompile(`(?:deletion|resuming) in (\d+) s`)

// Kafka's own tool describes a topic that is being reassigned, at each stop of another topic's deletion.
func TestRealControlAnswersDescribeDuringAPause(t *testing.T) {
	jars := realkafka.Require(t, "3.9.2")
	onlyBrokers := map[string]string{"super.users": "User:" + string(realkafka.BrokerUser), "allow.everyone.if.no.acl.found": "true"}
	c := realkafka.StartCluster(t, jars, realkafka.Options{Login: true, BrokerConf: onlyBrokers})
	x := &pausing{t: t, c: c}
	for _, topic := range []string{"doomed", "kept", "other"} {
		c.CreateTopic(topic, [][]int32{{1, 2, 3}}, nil)
	}
	c.CreateTopic("moving", [][]int32{{1}}, nil)
	x.beginEndlessMove("moving")
	x.denyDescribe(realkafka.Operator)
	tools := jars.StartToolbox(t)
	describe := func() {
		code, out := tools.Run("org.apache.kafka.tools.TopicCommand", "--bootstrap-server", c.Bootstrap(),
			"--command-config", c.CommandConfig(realkafka.BrokerUser), "--describe")
		if code != 0 || !strings.Contains(out, "Adding Replicas: 9") {
			t.Fatalf("kafka-topics exits with %d:\n%s", code, out)
		}
	}

	x.beginSteppedDeletion("doomed")
	for stop := 1; x.isMarked("doomed"); stop++ {
		describe()
		if !x.isListingDenied() {
			t.Errorf("at stop %d, a client without the right to describe is answered", stop)
		}
		text, _ := x.Capture()
		if !strings.Contains(text, "PAUSED") || strings.Contains(text, "client waiting") || stop > 12 {
			t.Fatalf("at stop %d:\n%s", stop, text)
		}
		if m := secondsLeft.FindStringSubmatch(text); m != nil {
			t.Logf("stop %d: %s", stop, m[0])
			if seconds, _ := strconv.Atoi(m[1]); seconds <= 20 {
				t.Fatalf("at stop %d, the pause is cut short:\n%s", stop, text)
			}
		}
		x.StepDeliberately()
		x.Idle()
	}
	x.Await(clitest.Timeout, "the end", clitest.Holding(requestEnded, "RUNNING"))
	describe()

	nameForDeletion(x.Pane, "kept")
	x.Follow([][]string{{"Enter", "s step"}, {"s", "no client impact yet", "abandoning your deletion in"}})
	c.Put(model.DeleteTopicPath("other"), "")
	x.Await(clitest.Timeout, "the other request", clitest.Holding("client waiting to delete other"))
	x.Follow([][]string{{"Q", "A pending request will delete other", "y abandon"}, {"y", "kept is abandoned"}})
}

// beginEndlessMove adds a replica on a broker that does not exist. The next controller finds that in the topic's znode.
func (x *pausing) beginEndlessMove(topic string) {
	path := model.TopicPath(topic)
	data, _, err := x.c.Conn.Get(x.c.Chroot + path)
	if err != nil {
		x.t.Fatal(err)
	}
	a, _, err := model.DecodeTopic(path, data)
	if err != nil {
		x.t.Fatal(err)
	}
	a.Partitions[0].ReplicaAssignment = model.ReplicaAssignment{Replicas: []int32{1, 9}, Adding: []int32{9}}
	if _, err := x.c.Conn.Set(x.c.Chroot+path, model.EncodeTopic(a), -1); err != nil {
		x.t.Fatal(err)
	}
}

func (x *pausing) denyDescribe(u realkafka.User) {
	acl := kadm.NewACLs().Clusters().Deny("User:" + string(u)).Operations(kadm.OpDescribe).ResourcePatternType(kadm.ACLPatternLiteral)
	created, err := kadm.NewClient(x.c.Client()).CreateACLs(clitest.Soon(x.t), acl)
	if err != nil || created[0].Err != nil {
		x.t.Fatalf("%+v, %v", created, err)
	}
	wait.For(x.t, "the ACL", x.isListingDenied)
}

// isListingDenied asks the present controller, as realkafka.Operator.
func (x *pausing) isListingDenied() bool {
	controller := x.c.Client().Broker(int(x.c.ControllerID()))
	answer, err := kmsg.NewPtrListPartitionReassignmentsRequest().RequestWith(realtest.Minutes(x.t, 1), controller)
	if err != nil {
		x.t.Fatal(err)
	}
	return errors.Is(kerr.ErrorForCode(answer.ErrorCode), kerr.ClusterAuthorizationFailed)
}
