package znode

import "strings"

// aclTypeNames maps each ACL resource type to its name in znode paths.
// Kafka: SecurityUtils.resourceTypeName.
var aclTypeNames = map[string]string{
	"TOPIC":            "Topic",
	"GROUP":            "Group",
	"CLUSTER":          "Cluster",
	"TRANSACTIONAL_ID": "TransactionalId",
	"DELEGATION_TOKEN": "DelegationToken",
	"USER":             "User",
}

// Resource pattern types for Kafka ACLs.
const (
	LiteralPattern  = "LITERAL"
	PrefixedPattern = "PREFIXED"
)

// ACLTypePath returns the path of the parent znode of all ACLs with the given pattern type and
// resource type, such as /kafka-acl/Topic or /kafka-acl-extended/prefixed/Group. The known resource
// types are TOPIC, GROUP, CLUSTER, TRANSACTIONAL_ID, DELEGATION_TOKEN and USER. Any other type
// appears in the path unchanged.
// Kafka: ZkAclStore.path.
func ACLTypePath(pattern, resourceType string) string {
	root := ACLPath
	if pattern != LiteralPattern {
		root = ExtendedACLPath + "/" + strings.ToLower(pattern)
	}

	if name, ok := aclTypeNames[resourceType]; ok {
		resourceType = name
	}
	return root + "/" + resourceType
}
