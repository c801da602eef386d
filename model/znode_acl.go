package model

import "strings"

// The resource types of access control lists, by their names in paths.
// Kafka: SecurityUtils.resourceTypeName.
var aclTypeNames = map[string]string{"TOPIC": "Topic", "GROUP": "Group", "CLUSTER": "Cluster",
	"TRANSACTIONAL_ID": "TransactionalId", "DELEGATION_TOKEN": "DelegationToken", "USER": "User"}

// Patterns of access control lists.
const (
	LiteralPattern  = "LITERAL"
	PrefixedPattern = "PREFIXED"
)

// ACLTypePath is the parent of the lists for a resource type (TOPIC, GROUP, CLUSTER,
// TRANSACTIONAL_ID, DELEGATION_TOKEN, USER). An unknown type keeps its name. Kafka:
// ZkAclStore.path.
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
