package security

import (
	"net/netip"
	"regexp"
	"slices"
	"strings"
)

// This file decides whether a set of ACLs allows a request, as Kafka's AclAuthorizer does.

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
// User:NAME, are allowed to do anything. If allowIfNoRules is true, a resource with no rules is
// open to everyone. Kafka: super.users, allow.everyone.if.no.acl.found.
func NewRules(rules []Rule, superUsers []string, allowIfNoRules bool) *Rules {
	acls := &Rules{
		literal:        map[ruleKey][]Rule{},
		prefixed:       map[ResourceType][]Rule{},
		superUsers:     map[string]bool{},
		allowIfNoRules: allowIfNoRules,
	}

	for _, r := range rules {
		if r.Prefixed {
			acls.prefixed[r.Resource] = append(acls.prefixed[r.Resource], r)
		} else {
			key := ruleKey{r.Resource, r.Name}
			acls.literal[key] = append(acls.literal[key], r)
		}
	}
	for _, user := range superUsers {
		acls.superUsers[user] = true
	}
	return acls
}

// rulesFor returns the rules that match a resource by its name, by the wildcard or by a prefix.
func (acls *Rules) rulesFor(resource ResourceType, name string) []Rule {
	matching := slices.Concat(acls.literal[ruleKey{resource, name}], acls.literal[ruleKey{resource, wildcard}])
	if name == wildcard { // don't list the wildcard's rules twice
		matching = slices.Clone(acls.literal[ruleKey{resource, name}])
	}

	for _, r := range acls.prefixed[resource] {
		if strings.HasPrefix(name, r.Name) {
			matching = append(matching, r)
		}
	}
	return matching
}

// Allows reports whether the ACLs permit q. Deny rules take precedence over allow rules, but don't
// apply to super users. Kafka: AclAuthorizer.authorizeAction.
func (acls *Rules) Allows(q Request) bool {
	if acls.superUsers[q.Principal] {
		return true
	}
	rules := acls.rulesFor(q.Resource, q.Name)
	if len(rules) == 0 {
		return acls.allowIfNoRules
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
	if r.Principal != principal && r.Principal != anyPrincipal {
		return false
	}
	return r.Host == wildcard || isSameHost(r.Host, host)
}

// isSameHost reports whether two texts name the same host. An address has many spellings: Java writes
// 0:0:0:0:0:0:0:1 where Go writes ::1. Host names are never resolved. Kafka: HostPatterns.canonicalize.
func isSameHost(a, b string) bool {
	if a == b {
		return true
	}
	address := parseHost(a)
	return address.IsValid() && address == parseHost(b)
}

// parseHost returns host's address without a zone, and as IPv4 if it is IPv4-mapped. It returns the
// zero Addr if host is not an address.
func parseHost(host string) netip.Addr {
	address, err := netip.ParseAddr(host)
	if err != nil {
		// Java reads 010.0.0.1 as 10.0.0.1, whereas Go rejects it.
		address, _ = netip.ParseAddr(leadingZeros.ReplaceAllString(host, "$1"))
	}
	return address.WithZone("").Unmap()
}

// leadingZeros matches the zeros at the start of a number, and captures the digit after them.
var leadingZeros = regexp.MustCompile(`\b0+(\d)`)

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
func (acls *Rules) AllowsSome(principal, host string, op Operation, resource ResourceType) bool {
	if acls.superUsers[principal] {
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
	for key, rules := range acls.literal {
		if key.resource == resource {
			collect(rules)
		}
	}
	collect(acls.prefixed[resource])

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
	return acls.allowIfNoRules && !isCancelled(&Rule{Name: wildcard})
}

// Operations returns a bit mask of the operations that principal may perform on a resource. A nil
// *Rules allows every operation that the resource supports. Kafka: AuthHelper.authorizedOperations.
func (acls *Rules) Operations(principal, host string, resource ResourceType, name string) int32 {
	var bits int32
	for _, op := range supportedOperations[resource] {
		request := Request{Principal: principal, Host: host, Operation: op, Resource: resource, Name: name}
		if acls == nil || acls.Allows(request) {
			bits |= 1 << operationCodes[op]
		}
	}
	return bits
}
