//go:build real

package incidents_test

import (
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/wait"
)

// These tests cause incidents on real brokers and check kstate's diagnosis. cluster_test.go explains
// the cluster and the conditions of waitForAudit. Most of the incidents are defined in
// incidents_network_test.go, incidents_replication_test.go and incidents_storage_test.go.

// The incidents share one cluster. Each repairs what it broke, so afterwards the brokers' logs must
// show nothing to act on, apart from the unclean election that is named here.
func TestRealIncidents(t *testing.T) {
	c := startIncidentCluster(t, "3.9.2", nil)
	c.runIncident(leaderChangesUnderLoad)
	c.runIncident(brokerCutOffFromController)
	c.runIncident(frozenBroker)
	c.runIncident(stuckHighWatermark)
	c.runIncident(throttledReassignment)
	c.runIncident(offlinePartitionWithLaggingReplicas)
	c.runIncident(failedLogDir)
	c.runIncident(lostLogDir, `elected a leader of pair-0 that was not in sync`)
	c.runIncident(wrongAdvertisedListener)

	// These come last because they move the controller away from broker 1.
	c.runIncident(strayReplica)
	c.runIncident(editedStateZnode)
}

// Older brokers support fewer requests, and reject unauthorized ones in different ways.
func TestRealIncidentsOnOlderReleases(t *testing.T) {
	for _, version := range realkafka.Versions {
		t.Run(version, func(t *testing.T) {
			c := startIncidentCluster(t, version, map[string]string{
				"min.insync.replicas":            "2",
				"authorizer.class.name":          "kafka.security.authorizer.AclAuthorizer",
				"allow.everyone.if.no.acl.found": "true",
			})
			majorMinor := version[:3]
			c.checkKstate("why broker 2", clitest.ExitOK, "running Kafka "+majorMinor+"\n")

			brokerCutOffFromController(c)

			// min.insync.replicas is a static broker config, so kstate has to query the brokers for it.
			c.TermBroker(3)
			c.checkKstate("check --if-down 2", clitest.ExitFound, "would reject acks=all")
			c.startAndWait(3)

			missingPermissions(c)
		})
	}
}

// missingPermissions adds ACLs that let the brokers keep working, but deny kstate most of its queries.
// kstate must name each permission that it lacks.
func missingPermissions(c *incidentCluster) {
	c.CreateTopic("open", [][]int32{{1, 2, 3}}, nil) // a broker that denies everything counts as not queried
	c.waitForNoAlarms()

	// Once a resource has an ACL, everything that the ACL doesn't allow is denied.
	acls := []*kadm.ACLBuilder{
		kadm.NewACLs().Topics("steady").Allow("User:other").Operations(kadm.OpRead),
		kadm.NewACLs().Clusters().Allow("User:ANONYMOUS").Operations(kadm.OpClusterAction),
	}
	admin := kadm.NewClient(c.Client())
	for _, acl := range acls {
		_, err := admin.CreateACLs(clitest.TimeoutContext(c.t), acl.ResourcePatternType(kadm.ACLPatternLiteral))
		c.must(err)
	}

	wait.For(c.t, "all brokers to enforce the ACLs", func() bool {
		return strings.Contains(c.kstate("audit").Out,
			"Unknown: the logs and directories on brokers 1, 2 and 3: kstate lacks Describe on the cluster")
	})
	c.checkKstate("audit", clitest.ExitOK,
		"the settings on brokers 1, 2 and 3: kstate lacks DescribeConfigs on the cluster")
	c.checkKstate("check", clitest.ExitOK, "brokers 1, 2 and 3: kstate lacks Describe on some topics")
}
