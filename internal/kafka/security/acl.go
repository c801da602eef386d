package security

import (
	"fmt"
	"slices"
	"strings"
)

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

// A Request describes an operation that a principal wants to perform on a resource.
type Request struct {
	Principal string // User:NAME
	Host      string // the client's address, without port
	Operation Operation
	Resource  ResourceType
	Name      string
}

// Rules is an immutable set of ACLs, together with the super users and the default for resources
// that have no ACLs.
type Rules struct {
	literal  map[ruleKey][]Rule // the rules that are not prefixed, including those for the name *
	prefixed map[ResourceType][]Rule

	superUsers     map[string]bool
	allowIfNoRules bool // allow.everyone.if.no.acl.found
}

type ruleKey struct {
	resource ResourceType
	name     string
}

// NewRules returns an ACL set made of the given rules. The principals in superUsers, written as
// User:NAME, are allowed to do anything. If everyoneIfNone is true, a resource with no rules is
// open to everyone. Kafka: super.users, allow.everyone.if.no.acl.found.
func NewRules(rules []Rule, superUsers []string, everyoneIfNone bool) *Rules {
	s := &Rules{
		literal:        map[ruleKey][]Rule{},
		prefixed:       map[ResourceType][]Rule{},
		superUsers:     map[string]bool{},
		allowIfNoRules: everyoneIfNone,
	}

	for _, r := range rules {
		if r.Prefixed {
			s.prefixed[r.Resource] = append(s.prefixed[r.Resource], r)
		} else {
			key := ruleKey{r.Resource, r.Name}
			s.literal[key] = append(s.literal[key], r)
		}
	}
	for _, user := range superUsers {
		s.superUsers[user] = true
	}
	return s
}

// rulesFor returns the rules that match a resource by its name, by the wildcard or by a prefix.
func (s *Rules) rulesFor(resource ResourceType, name string) []Rule {
	matching := slices.Concat(s.literal[ruleKey{resource, name}], s.literal[ruleKey{resource, wildcard}])
	if name == wildcard { // don't list the wildcard's rules twice
		matching = slices.Clone(s.literal[ruleKey{resource, name}])
	}

	for _, r := range s.prefixed[resource] {
		if strings.HasPrefix(name, r.Name) {
			matching = append(matching, r)
		}
	}
	return matching
}

// Allows reports whether the ACLs permit q. Deny rules take precedence over allow rules, but don't
// apply to super users. Kafka: AclAuthorizer.authorizeAction.
func (s *Rules) Allows(q Request) bool {
	if s.superUsers[q.Principal] {
		return true
	}
	rules := s.rulesFor(q.Resource, q.Name)
	if len(rules) == 0 {
		return s.allowIfNoRules
	}

	allowed := false
	for i := range rules {
		r := &rules[i]
		switch {
		case !r.appliesTo(q.Principal, q.Host):
			// The rule is for another client.
		case r.Deny && (r.Operation == q.Operation || r.Operation == All):
			return false
		case !r.Deny && implies(r.Operation, q.Operation):
			allowed = true // unless a later rule denies it
		}
	}
	return allowed
}

// appliesTo reports whether the rule applies to a principal that connects from host.
func (r *Rule) appliesTo(principal, host string) bool {
	return (r.Principal == principal || r.Principal == anyPrincipal) && (r.Host == host || r.Host == wildcard)
}

// implies reports whether permission for one operation includes another.
// Kafka: AclAuthorizer.matchingAclExists.
func implies(given, wanted Operation) bool {
	switch {
	case given == wanted || given == All:
		return true
	case wanted == Describe:
		return given == Read || given == Write || given == Delete || given == Alter
	case wanted == DescribeConfigs:
		return given == AlterConfigs
	}
	return false
}

// AllowsSome reports whether principal may perform op on at least one resource of the given type.
// That is so if some allow rule is not cancelled entirely by a deny rule.
// Kafka: Authorizer.authorizeByResourceType.
func (s *Rules) AllowsSome(principal, host string, op Operation, resource ResourceType) bool {
	if s.superUsers[principal] {
		return true
	}

	// Collect the rules for this resource type that apply to the client.
	var applicable []Rule
	collect := func(rules []Rule) {
		for _, r := range rules {
			if r.appliesTo(principal, host) {
				applicable = append(applicable, r)
			}
		}
	}
	for key, rules := range s.literal {
		if key.resource == resource {
			collect(rules)
		}
	}
	collect(s.prefixed[resource])

	// An allow rule is cancelled if one deny rule covers every name that it matches.
	isCancelled := func(allow *Rule) bool {
		return slices.ContainsFunc(applicable, func(r Rule) bool {
			switch {
			case !r.Deny || (r.Operation != op && r.Operation != All):
				return false
			case r.Prefixed:
				return allow.Name != wildcard && strings.HasPrefix(allow.Name, r.Name)
			}
			return r.Name == wildcard || (!allow.Prefixed && r.Name == allow.Name)
		})
	}
	isEffectiveAllow := func(r Rule) bool {
		return !r.Deny && (r.Operation == op || r.Operation == All) && !isCancelled(&r)
	}
	if slices.ContainsFunc(applicable, isEffectiveAllow) {
		return true
	}

	// The default for resources without rules counts as an allow rule for every name.
	return s.allowIfNoRules && !isCancelled(&Rule{Name: wildcard})
}

// Operations returns a bit mask of the operations that principal may perform on a resource. A nil
// *Rules allows every operation that the resource supports. Kafka: AuthHelper.authorizedOperations.
func (s *Rules) Operations(principal, host string, resource ResourceType, name string) int32 {
	var bits int32
	for _, op := range supportedOperations[resource] {
		request := Request{Principal: principal, Host: host, Operation: op, Resource: resource, Name: name}
		if s == nil || s.Allows(request) {
			bits |= 1 << operationCodes[op]
		}
	}
	return bits
}
