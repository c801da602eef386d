//go:build real

package incidents_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/wait"
)

// A check with a login that may see one topic of 200 must not fill the authorizer's log.
func TestRealLimitedLoginCausesFewDenials(t *testing.T) {
	const maxDenials = 10
	cluster := realkafka.StartCluster(t, realkafka.Require(t, "3.9.2"), realkafka.Options{
		Brokers: 1,
		BrokerConf: map[string]string{
			"authorizer.class.name":          "kafka.security.authorizer.AclAuthorizer",
			"allow.everyone.if.no.acl.found": "true",
		},
	})
	hideAllTopicsButOne(t, cluster, 200)

	countDenials := func() int {
		log, err := os.ReadFile(cluster.LogPath(1))
		if err != nil {
			t.Fatal(err)
		}
		return strings.Count(string(log), " is Denied ")
	}

	// The broker applies the ACLs a moment after it has stored them.
	var denials int
	wait.For(t, "a check that is denied both the cluster and some topics", func() bool {
		before := countDenials()
		out := clitest.Kstate(t, "check", "--zookeeper", cluster.Connect()).Out
		denials = countDenials() - before
		return strings.Contains(out, "lacks Describe on some topics") && strings.Contains(out, "on the cluster")
	})

	t.Logf("the broker logged %d denials", denials)
	if denials == 0 || denials > maxDenials {
		t.Errorf("got %d denials, want 1 to %d", denials, maxDenials)
	}
}

// hideAllTopicsButOne creates topics, and denies clients all but one of them. It denies them the cluster too.
func hideAllTopicsButOne(t *testing.T, cluster *realkafka.Cluster, count int) {
	topics := []string{"open"}
	for i := 1; i < count; i++ {
		topics = append(topics, fmt.Sprint("hidden-", i))
	}

	ctx := clitest.TimeoutContext(t)
	admin := kadm.NewClient(cluster.Client())
	if _, err := admin.CreateTopics(ctx, 1, 1, nil, topics...); err != nil {
		t.Fatal(err)
	}

	// Once a resource has an ACL, everything that the ACL doesn't allow is denied.
	onTopics := kadm.NewACLs().Topics("hidden-").Allow("User:other").Operations(kadm.OpRead)
	onCluster := kadm.NewACLs().Clusters().Allow("User:ANONYMOUS").Operations(kadm.OpClusterAction)
	for _, acl := range []*kadm.ACLBuilder{
		onTopics.ResourcePatternType(kadm.ACLPatternPrefixed),
		onCluster.ResourcePatternType(kadm.ACLPatternLiteral),
	} {
		if _, err := admin.CreateACLs(ctx, acl); err != nil {
			t.Fatal(err)
		}
	}
}
