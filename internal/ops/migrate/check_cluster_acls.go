package migrate

import (
	"encoding/json"
	"strings"

	"kstate/internal/kafka/security"
	"kstate/model/znode"
)

// This file evaluates the Kafka ACLs in ZooKeeper for the cluster resource. Nodes that aren't super users
// need the operation ClusterAction on that resource to send each other requests.

// aclsMayAllowClusterAction reports whether the ACLs allow user ClusterAction, or can't be read.
// allowIfNoACL is the server's allow.everyone.if.no.acl.found.
func (c *checker) aclsMayAllowClusterAction(user string, allowIfNoACL bool) bool {
	var acls []security.Rule
	for _, name := range []string{security.ClusterName, "*"} {
		z := c.snapshot.Znodes.Znode(znode.ACLTypePath(znode.LiteralPattern, "CLUSTER") + "/" + name)
		if z.Err != "" {
			return true // the no-permission finding covers this
		}
		acls = append(acls, decodeClusterACLs(name, z.Data)...)
	}

	var noSuperUsers []string
	return security.NewRules(acls, noSuperUsers, allowIfNoACL).Allows(security.Request{
		Principal: user,
		Operation: security.ClusterAction,
		Resource:  security.Cluster,
		Name:      security.ClusterName,
	})
}

// clusterOperations holds the operations that cover ClusterAction, by their lower-case names in ACLs.
var clusterOperations = map[string]security.Operation{"clusteraction": security.ClusterAction, "all": security.All}

// decodeClusterACLs returns the ACLs in the znode of the cluster resource with the given name. It assumes
// that an entry for a single host is meant for the client's host, and so extends it to all hosts.
func decodeClusterACLs(resourceName string, data []byte) []security.Rule {
	var list struct {
		ACLs []struct{ Principal, PermissionType, Operation string }
	}
	_ = json.Unmarshal(data, &list) // checkKafkaACL reports the error

	var acls []security.Rule
	for _, entry := range list.ACLs {
		acls = append(acls, security.Rule{
			Principal: entry.Principal,
			Host:      "*",
			Operation: clusterOperations[strings.ToLower(entry.Operation)],
			Deny:      strings.EqualFold(entry.PermissionType, "deny"),
			Resource:  security.Cluster,
			Name:      resourceName,
		})
	}
	return acls
}
