//go:build real

package control_test

import (
	"errors"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/realtest"
	"kstate/internal/testkit/wait"
	"kstate/model/znode"
)

// The brokers have an ACL that protects the topic "payroll", and a topic policy. What their own controller
// refuses a client must stay refused while kstate runs.
func TestRealControlRefusesWhatKafkaRefuses(t *testing.T) {
	const authorizer = "kafka.security.authorizer.AclAuthorizer"
	jars := realkafka.Require(t, "3.9.2").WithTopicPolicy(t)
	cluster := realkafka.StartCluster(t, jars, realkafka.Options{
		Brokers: 2,
		BrokerConf: map[string]string{
			"authorizer.class.name":          authorizer,
			"allow.everyone.if.no.acl.found": "true",
			"create.topic.policy.class.name": realkafka.TopicPolicy,
		},
	})
	cluster.CreateTopic("payroll", [][]int32{{1, 2}}, nil)
	protectFromDeletion(t, cluster, "payroll")
	checkClientIsRefused(t, cluster, "Kafka's controller", "the name is too long")

	// A standby leaves the role to the brokers, even while they are too slow to claim it.
	standby := realtest.StandBy(t, cluster)
	standby.AwaitStderr(time.Minute, "waiting: the controller is")
	cluster.PauseBroker(1)
	cluster.PauseBroker(2)
	if err := cluster.Conn.Delete(cluster.Chroot+znode.ControllerPath, -1); err != nil {
		t.Fatal(err)
	}
	standby.AwaitStderr(time.Minute, "waiting: there is no controller")
	cluster.ResumeBroker(1)
	cluster.ResumeBroker(2)
	realtest.AwaitController(t, cluster, func(id int32) bool { return id == 1 || id == 2 })
	checkClientIsRefused(t, cluster, "after a failover on standby", "the name is too long")
	standby.Signal(syscall.SIGTERM)
	standby.Wait()
	checkLacks(t, "the standby's output", standby.Errs.String(), "is the controller, epoch")

	// Without authorization settings, kstate doesn't take over.
	refused := realtest.TakeControl(t, cluster)
	refused.AwaitStderr(time.Minute, "cannot take over: the brokers have an authorizer")
	if err := refused.Wait(); err == nil {
		t.Error("kstate exited successfully, want an error")
	}

	// With them, it enforces the ACL. It learns of the policy from the brokers.
	kstate := realtest.TakeControl(t, cluster,
		"--override", "authorizer.class.name="+authorizer, "--override", "allow.everyone.if.no.acl.found=true")
	kstate.AwaitStderr(time.Minute, "is the controller, epoch")
	checkClientIsRefused(t, cluster, "kstate as the controller", "cannot run the brokers' policy "+realkafka.TopicPolicy)
	if got := cluster.ControllerID(); got != kstateBrokerID {
		t.Errorf("the controller is %d, want kstate", got)
	}
}

// protectFromDeletion allows clients everything on a topic but to delete it, and waits until every
// broker has those ACLs.
func protectFromDeletion(t *testing.T, cluster *realkafka.Cluster, topic string) {
	onTopic := func() *kadm.ACLBuilder {
		return kadm.NewACLs().Topics(topic).ResourcePatternType(kadm.ACLPatternLiteral)
	}
	mustCreateACLs(t, cluster, onTopic().Allow("User:*").Operations(kadm.OpAll))
	mustCreateACLs(t, cluster, onTopic().Deny("User:*").Operations(kadm.OpDelete))

	query := kmsg.NewPtrDescribeACLsRequest()
	query.ResourceType = kmsg.ACLResourceTypeTopic
	query.ResourcePatternType = kmsg.ACLResourcePatternTypeAny
	query.Operation = kmsg.ACLOperationDelete
	query.PermissionType = kmsg.ACLPermissionTypeDeny
	for _, broker := range cluster.Client().SeedBrokers() {
		wait.For(t, "the ACL on each broker", func() bool {
			response, err := query.RequestWith(clitest.TimeoutContext(t), broker)
			return err == nil && len(response.Resources) > 0
		})
	}
}

// checkClientIsRefused tries to delete "payroll", and to create a topic that breaks the policy.
func checkClientIsRefused(t *testing.T, cluster *realkafka.Cluster, when, wantPolicyReason string) {
	t.Helper()
	client, err := kgo.NewClient(cluster.ClientOptions()...)
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	admin := kadm.NewClient(client)

	// The brokers need a moment to learn of a new controller.
	var created kadm.CreateTopicResponse
	wait.For(t, when+": a response from the controller", func() bool {
		created, err = admin.CreateTopic(clitest.TimeoutContext(t), 1, 1, nil, "far-too-long-a-name")
		return created.Topic != "" && !errors.Is(err, kerr.NotController)
	})
	if !errors.Is(err, kerr.PolicyViolation) {
		t.Errorf("%s: CreateTopic: got %v, want POLICY_VIOLATION", when, err)
	}
	checkContains(t, when+": the reason", created.ErrMessage, wantPolicyReason)

	if _, err := admin.CreateTopic(clitest.TimeoutContext(t), 1, 1, nil, "payroll"); !errors.Is(err, kerr.TopicAlreadyExists) {
		t.Errorf("%s: CreateTopic of an existing topic: got %v, want TOPIC_ALREADY_EXISTS", when, err)
	}
	if _, err := admin.DeleteTopic(clitest.TimeoutContext(t), "payroll"); !errors.Is(err, kerr.TopicAuthorizationFailed) {
		t.Errorf("%s: DeleteTopic: got %v, want TOPIC_AUTHORIZATION_FAILED", when, err)
	}
	checkTopicExists(t, cluster, "payroll")
}
