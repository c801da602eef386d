package security

import "fmt"

// An Operation is an action that an ACL allows or denies on a resource. Kafka: AclOperation.
type Operation string

const (
	All             Operation = "ALL"
	Read            Operation = "READ"
	Write           Operation = "WRITE"
	Create          Operation = "CREATE"
	Delete          Operation = "DELETE"
	Alter           Operation = "ALTER"
	Describe        Operation = "DESCRIBE"
	ClusterAction   Operation = "CLUSTER_ACTION"
	DescribeConfigs Operation = "DESCRIBE_CONFIGS"
	AlterConfigs    Operation = "ALTER_CONFIGS"
	IdempotentWrite Operation = "IDEMPOTENT_WRITE"
	CreateTokens    Operation = "CREATE_TOKENS"
	DescribeTokens  Operation = "DESCRIBE_TOKENS"
)

var allOperations = []Operation{
	All, Read, Write, Create, Delete, Alter, Describe, ClusterAction,
	DescribeConfigs, AlterConfigs, IdempotentWrite, CreateTokens, DescribeTokens,
}

// operationCodes holds each operation's code in Kafka's protocol. The code is also the operation's
// bit position in a set of operations.
var operationCodes = map[Operation]int{
	Read:            3,
	Write:           4,
	Create:          5,
	Delete:          6,
	Alter:           7,
	Describe:        8,
	ClusterAction:   9,
	DescribeConfigs: 10,
	AlterConfigs:    11,
	IdempotentWrite: 12,
	CreateTokens:    13,
	DescribeTokens:  14,
}

// A ResourceType is a kind of resource that ACLs protect, such as a topic or group.
// Kafka: ResourceType.
type ResourceType string

const (
	Topic           ResourceType = "TOPIC"
	Group           ResourceType = "GROUP"
	Cluster         ResourceType = "CLUSTER"
	TransactionalID ResourceType = "TRANSACTIONAL_ID"
	DelegationToken ResourceType = "DELEGATION_TOKEN"
	User            ResourceType = "USER"
)

// ResourceTypes lists every resource type.
var ResourceTypes = []ResourceType{Topic, Group, Cluster, TransactionalID, DelegationToken, User}

// supportedOperations lists the operations other than All that exist for each resource type.
// Kafka: AclEntry.supportedOperations.
var supportedOperations = map[ResourceType][]Operation{
	Topic:           {Read, Write, Create, Describe, Delete, Alter, DescribeConfigs, AlterConfigs},
	Group:           {Read, Describe, Delete},
	Cluster:         {Create, ClusterAction, DescribeConfigs, AlterConfigs, IdempotentWrite, Alter, Describe},
	TransactionalID: {Describe, Write},
	DelegationToken: {Describe},
	User:            {CreateTokens, DescribeTokens},
}

// ClusterName is the only resource of type CLUSTER.
const ClusterName = "kafka-cluster"

const (
	anyPrincipal = "User:*"
	wildcard     = "*" // any host, or any resource name in a rule that is not prefixed
)

// A Rule is a single ACL entry. Kafka: AclBinding.
type Rule struct {
	Principal string // User:NAME, or User:* for everybody
	Host      string // an address, or * for all
	Operation Operation
	Deny      bool

	Resource ResourceType
	Prefixed bool   // Name is a prefix; otherwise it is a whole name, or * for all
	Name     string // kafka-cluster for CLUSTER
}

// String returns a human-readable description of the rule.
func (r Rule) String() string {
	verb := "allow"
	if r.Deny {
		verb = "deny"
	}
	pattern := "LITERAL"
	if r.Prefixed {
		pattern = "PREFIXED"
	}
	return fmt.Sprintf("%s %s from %s %s on %s %s:%s", verb, r.Principal, r.Host, r.Operation, r.Resource, pattern, r.Name)
}

// Principal returns the ACL principal for a user name, in the form User:NAME.
func Principal(user string) string { return "User:" + user }
