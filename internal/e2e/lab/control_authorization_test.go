package lab_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/wait"
	"kstate/internal/zk/server"
	"kstate/model/znode"
)

// These tests cover authorization on the listeners of "kstate control". Their clients don't log in, and so
// are User:ANONYMOUS.

func TestControlAuthorizesWithRuleFile(t *testing.T) {
	t.Parallel()
	rules := writeTempFile(t, "rules", `--allow-principal User:ANONYMOUS --operation Create --cluster
--allow-principal User:ANONYMOUS --operation Describe --topic *
`)
	zooKeeper := clitest.StartEmptyZooKeeper(t)
	controllerAddr := startAuthorizingControl(t, zooKeeper.Addr(), "--authorization", rules)
	startOneBroker(t, zooKeeper.Addr())
	admin := kadm.NewClient(newKafkaClient(t, controllerAddr))

	createTopicWithRetries(t, admin, "kept", 1)
	tryForbiddenChanges(t, admin, zooKeeper.Store(), "kept")
}

func TestControlAuthorizesWithACLsInZooKeeper(t *testing.T) {
	t.Parallel()
	zooKeeper := clitest.StartEmptyZooKeeper(t)
	controllerAddr := startAuthorizingControl(t, zooKeeper.Addr(),
		"--override", "authorizer.class.name=kafka.security.authorizer.AclAuthorizer",
		"--override", "super.users=User:root;User:admin")
	createZnode := func(path, data string) {
		t.Helper()
		mustCreateZnodeWithParents(t, zooKeeper.Store(), path, []byte(data))
	}
	createZnode("/kafka-acl/Cluster/kafka-cluster", allow(
		grant{principal: "User:ANONYMOUS", operation: "Create", host: "*"},
		grant{principal: "User:ANONYMOUS", operation: "ClusterAction", host: "*"}))
	createZnode("/kafka-acl/Topic/*", allow(grant{principal: "User:*", operation: "Describe", host: "127.0.0.1"}))
	createZnode("/kafka-acl-changes/acl_changes_0000000000", "Topic:*")
	startOneBroker(t, zooKeeper.Addr())
	admin := kadm.NewClient(newKafkaClient(t, controllerAddr))

	createTopicWithRetries(t, admin, "kept", 1)
	tryForbiddenChanges(t, admin, zooKeeper.Store(), "kept")

	// A new ACL takes effect without a restart.
	createZnode("/kafka-acl/Topic/kept", allow(grant{principal: "User:ANONYMOUS", operation: "Delete", host: "*"}))
	createZnode("/kafka-acl-changes/acl_changes_0000000001", "Topic:kept")
	wait.For(t, "permission to delete the topic", func() bool {
		deleted, err := admin.DeleteTopic(clitest.TimeoutContext(t), "kept")
		return err == nil && deleted.Err == nil
	})
}

type grant struct{ principal, operation, host string }

// allow returns the JSON of an ACL znode with the given grants.
func allow(grants ...grant) string {
	const entry = `{"principal":%q,"permissionType":"Allow","operation":%q,"host":%q}`
	var entries []string
	for _, g := range grants {
		entries = append(entries, fmt.Sprintf(entry, g.principal, g.operation, g.host))
	}
	return fmt.Sprintf(`{"version":1,"acls":[%s]}`, strings.Join(entries, ","))
}

// startAuthorizingControl starts a controller, checks that it doesn't warn about an open listener, and
// returns the listener's address.
func startAuthorizingControl(t *testing.T, zooKeeperAddr string, flags ...string) string {
	t.Helper()
	control := startControl(t, zooKeeperAddr, flags...)
	addr := control.AwaitStderr(`listening on PLAINTEXT://(\S+)`)[1]
	control.AwaitStderr(`is the controller`)
	checkOmits(t, "stderr", control.Errs.String(), "anyone who can connect")
	return addr
}

// tryForbiddenChanges tries to delete a topic, to grow it and to elect leaders. Each must fail with Kafka's
// authorization error.
func tryForbiddenChanges(t *testing.T, admin *kadm.Client, store *server.Store, topic string) {
	deleted, _ := admin.DeleteTopic(clitest.TimeoutContext(t), topic)
	checkErrorIs(t, "DeleteTopic", deleted.Err, kerr.TopicAuthorizationFailed)

	added, err := admin.CreatePartitions(clitest.TimeoutContext(t), 1, topic)
	if err != nil {
		t.Errorf("CreatePartitions: %v", err)
	}
	checkErrorIs(t, "CreatePartitions", added[topic].Err, kerr.TopicAuthorizationFailed)

	_, err = admin.ElectLeaders(clitest.TimeoutContext(t), kadm.ElectPreferredReplica, nil)
	checkErrorIs(t, "ElectLeaders", err, kerr.ClusterAuthorizationFailed)

	checkNoZnode(t, store, znode.DeleteTopicPath(topic))
}
