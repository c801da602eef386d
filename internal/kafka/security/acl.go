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

var operations = []Operation{All, Read, Write, Create, Delete, Alter, Describe, ClusterAction, DescribeConfigs, AlterConfigs, IdempotentWrite, CreateTokens, DescribeTokens}

// operationCodes are those of Kafka's protocol, for sets of operations as bits.
var operationCodes = map[Operation]int{Read: 3, Write: 4, Create: 5, Delete: 6, Alter: 7, Describe: 8, ClusterAction: 9, DescribeConfigs: 10, AlterConfigs: 11,
	IdempotentWrite: 12, CreateTokens: 13, DescribeTokens: 14}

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

// ResourceTypes are all of them.
var ResourceTypes = []ResourceType{Topic, Group, Cluster, TransactionalID, DelegationToken, User}

// supportedOperations are the operations on a resource besides All. Kafka:
// AclEntry.supportedOperations.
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
	wildcard     = "*" // any host; also any name, with the pattern LITERAL
)

// A Rule is a single ACL entry. Kafka: AclBinding.
type Rule struct {
	Principal string // User:NAME, or User:* for everybody
	Host      string // an address, or * for all
	Operation Operation
	Deny      bool
	Resource  ResourceType
	Prefixed  bool   // Name is the beginning of names; else it is one name, or * for all
	Name      string // kafka-cluster for CLUSTER
}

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
	literal        map[ruleKey][]Rule
	prefixed       map[ResourceType][]Rule
	superUsers     map[string]bool
	allowIfNoRules bool
}

type ruleKey struct {
	resource ResourceType
	name     string
}

// NewRules returns an ACL set made of the given rules. The principals in superUsers, written as
// User:NAME, are allowed to do anything. If everyoneIfNone is true, a resource with no rules is
// open to everyone. Kafka: super.users, allow.everyone.if.no.acl.found.
func NewRules(rules []Rule, superUsers []string, everyoneIfNone bool) *Rules {
	s := &Rules{literal: map[ruleKey][]Rule{}, prefixed: map[ResourceType][]Rule{}, superUsers: map[string]bool{}, allowIfNoRules: everyoneIfNone}
	for _, r := range rules {
		if r.Prefixed {
			s.prefixed[r.Resource] = append(s.prefixed[r.Resource], r)
		} else {
			s.literal[ruleKey{r.Resource, r.Name}] = append(s.literal[ruleKey{r.Resource, r.Name}], r)
		}
	}
	for _, u := range superUsers {
		s.superUsers[u] = true
	}
	return s
}

// rulesFor are the rules for a resource.
func (s *Rules) rulesFor(resource ResourceType, name string) []Rule {
	out := slices.Concat(s.literal[ruleKey{resource, name}], s.literal[ruleKey{resource, wildcard}])
	if name == wildcard {
		out = slices.Clone(s.literal[ruleKey{resource, name}])
	}
	for _, r := range s.prefixed[resource] {
		if strings.HasPrefix(name, r.Name) {
			out = append(out, r)
		}
	}
	return out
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
		case r.Deny && (r.Operation == q.Operation || r.Operation == All):
			return false
		case !r.Deny && implies(r.Operation, q.Operation):
			allowed = true
		}
	}
	return allowed
}

func (r *Rule) appliesTo(principal, host string) bool {
	return (r.Principal == principal || r.Principal == anyPrincipal) && (r.Host == host || r.Host == wildcard)
}

// implies tells whether permission for one operation includes another.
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
// Kafka: Authorizer.authorizeByResourceType.
func (s *Rules) AllowsSome(principal, host string, op Operation, resource ResourceType) bool {
	if s.superUsers[principal] {
		return true
	}
	var mine []Rule
	collect := func(rules []Rule) {
		for _, r := range rules {
			if r.appliesTo(principal, host) {
				mine = append(mine, r)
			}
		}
	}
	for k, rules := range s.literal {
		if k.resource == resource {
			collect(rules)
		}
	}
	collect(s.prefixed[resource])
	denied := func(r *Rule) bool {
		return slices.ContainsFunc(mine, func(d Rule) bool {
			switch {
			case !d.Deny || d.Operation != op && d.Operation != All:
				return false
			case d.Prefixed:
				return r.Name != wildcard && strings.HasPrefix(r.Name, d.Name)
			}
			return d.Name == wildcard || !r.Prefixed && d.Name == r.Name
		})
	}
	if slices.ContainsFunc(mine, func(r Rule) bool { return !r.Deny && (r.Operation == op || r.Operation == All) && !denied(&r) }) {
		return true
	}
	return s.allowIfNoRules && !denied(&Rule{Name: wildcard})
}

// Operations returns a bit mask of the operations that principal may perform on a resource. A nil
// *Rules allows every operation that the resource supports. Kafka: AuthHelper.authorizedOperations.
func (s *Rules) Operations(principal, host string, resource ResourceType, name string) int32 {
	var bits int32
	for _, op := range supportedOperations[resource] {
		if s == nil || s.Allows(Request{principal, host, op, resource, name}) {
			bits |= 1 << operationCodes[op]
		}
	}
	return bits
}

// Principal returns the ACL principal for a user name, in the form User:NAME.
func Principal(user string) string { return "User:" + user }

// String returns a human-readable description of the rule.
func (r Rule) String() string {
	verb, pattern := "allow", "LITERAL"
	if r.Deny {
		verb = "deny"
	}
	if r.Prefixed {
		pattern = "PREFIXED"
	}
	return fmt.Sprintf("%s %s from %s %s on %s %s:%s", verb, r.Principal, r.Host, r.Operation, r.Resource, pattern, r.Name)
}

// canonicalName is a word in capitals without underscores and dashes: Kafka's tools write
// TransactionalId, its protocol TRANSACTIONAL_ID.
func canonicalName(word string) string {
	return strings.ToUpper(strings.NewReplacer("_", "", "-", "").Replace(strings.TrimSpace(word)))
}

// parseEnum finds a word in a list.
func parseEnum[T ~string](kind, word string, all []T) (T, error) {
	var names []string
	for _, x := range all {
		if canonicalName(string(x)) == canonicalName(word) {
			return x, nil
		}
		names = append(names, string(x))
	}
	return "", fmt.Errorf("unknown %s %q: use one of %s", kind, word, strings.Join(names, ", "))
}

// normalize completes a rule, and says what is wrong with it.
func (r *Rule) normalize() error {
	if kind, name, ok := strings.Cut(r.Principal, ":"); !ok || kind == "" || name == "" {
		return fmt.Errorf("the principal must be TYPE:NAME, such as User:ann or User:*, not %q", r.Principal)
	}
	if r.Host == "" {
		r.Host = wildcard
	}
	if r.Resource == Cluster && r.Name == "" {
		r.Name = ClusterName
	}
	switch {
	case r.Name == "":
		return fmt.Errorf("the resource of type %s has no name", r.Resource)
	case r.Resource == Cluster && r.Name != ClusterName && r.Name != wildcard:
		return fmt.Errorf("the only resource of type CLUSTER is %s, not %q", ClusterName, r.Name)
	case r.Operation != All && !slices.Contains(supportedOperations[r.Resource], r.Operation):
		return fmt.Errorf("the operation %s does not exist for resources of type %s", r.Operation, r.Resource)
	}
	return nil
}
