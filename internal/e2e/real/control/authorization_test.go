//go:build real

package control_test

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/realtest"
	"kstate/internal/testkit/requesttest"
)

// If an ACL takes the ClusterAction permission away from kstate, the brokers reject its requests.
// kstate must then resign, so that a broker can take over, and must refuse to take over again.
func TestRealControlResignsWhenEveryBrokerDeniesIt(t *testing.T) {
	const authorizer = "kafka.security.authorizer.AclAuthorizer"
	cluster := realkafka.StartCluster(t, realkafka.Require(t, "3.9.2"), realkafka.Options{
		Brokers:    1,
		BrokerConf: map[string]string{"authorizer.class.name": authorizer, "allow.everyone.if.no.acl.found": "true"},
	})
	kstate := realtest.TakeControl(t, cluster,
		"--override", "authorizer.class.name="+authorizer, "--override", "allow.everyone.if.no.acl.found=true")
	kstate.AwaitStderr(time.Minute, "is the controller, epoch 2")

	// Once the cluster resource has an ACL, all other operations on it are denied.
	allowOnlyDescribe := kadm.NewACLs().Clusters().Allow("User:ANONYMOUS").
		Operations(kadm.OpDescribe).ResourcePatternType(kadm.ACLPatternLiteral)
	mustCreateACLs(t, cluster, allowOnlyDescribe)

	// A new topic makes kstate send requests to the broker.
	const topicID = 9
	cluster.Put("/brokers/topics/t", string(requesttest.TopicZnode(topicID, []int32{1})))

	kstate.AwaitStderr(time.Minute, "resigned as the controller: no broker accepts kstate")
	if err := kstate.Wait(); err == nil {
		t.Error("kstate exited successfully, want an error")
	}
	realtest.AwaitController(t, cluster, func(id int32) bool { return id == 1 })

	retry := realtest.TakeControl(t, cluster)
	retry.AwaitStderr(time.Minute, "cannot take over: no broker accepts kstate (broker 1: kstate's principal lacks")
}
