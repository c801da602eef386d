//go:build real

package control_test

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/realtest"
	"kstate/internal/testkit/requesttest"
)

// An ACL takes ClusterAction away during a term.
func TestRealControlResignsWhenEveryBrokerDeniesIt(t *testing.T) {
	const authorizer = "kafka.security.authorizer.AclAuthorizer"
	c := realkafka.StartCluster(t, realkafka.Require(t, "3.9.2"), realkafka.Options{Brokers: 1,
		BrokerConf: map[string]string{"authorizer.class.name": authorizer, "allow.everyone.if.no.acl.found": "true"}})
	r := realtest.TakeControl(t, c, "--take-over", "--override", "authorizer.class.name="+authorizer, "--override", "allow.everyone.if.no.acl.found=true")
	r.Says(time.Minute, "is the controller, epoch 2")
	onlyDescribe := kadm.NewACLs().Clusters().Allow("User:ANONYMOUS").Operations(kadm.OpDescribe).ResourcePatternType(kadm.ACLPatternLiteral)
	created, err := kadm.NewClient(c.Client()).CreateACLs(clitest.Soon(t), onlyDescribe)
	if err != nil || created[0].Err != nil {
		t.Fatalf("%+v, %v", created, err)
	}
	c.Put("/brokers/topics/t", string(requesttest.TopicZnode(9, []int32{1})))
	r.Says(time.Minute, "resigned as the controller: no broker accepts kstate")
	if r.Ends() == nil {
		t.Error("it has ended without an error")
	}
	realtest.AwaitController(t, c, func(id int32) bool { return id == 1 })
	realtest.TakeControl(t, c, "--take-over").Says(time.Minute, "cannot take over: no broker accepts kstate (broker 1: kstate's principal lacks")
}
