package security

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// ReadRules parses a file of ACLs in either of two formats. The first is a JSON array of objects
// with the keys principal, host, operation, permission, resourceType, patternType and name. In the
// second, each line holds the kafka-acls.sh flags that would add the rules:
//
//	--allow-principal User:ann --operation Read --operation Write --topic orders
//	--deny-principal User:bob --deny-host 10.0.0.7 --operation All --topic pay- --resource-pattern-type prefixed
//
// In that format, # starts a comment. Errors identify the offending line or rule.
func ReadRules(data []byte) ([]Rule, error) {
	if text := bytes.TrimSpace(data); len(text) > 0 && text[0] == '[' {
		return readJSON(text)
	}
	var out []Rule
	n := 0
	for line := range strings.Lines(string(data)) {
		n++
		words := strings.Fields(line)
		if i := slices.IndexFunc(words, func(w string) bool { return w[0] == '#' }); i >= 0 { // a name may contain one
			words = words[:i]
		}
		if len(words) == 0 {
			continue
		}
		if i := slices.IndexFunc(words, func(w string) bool { return strings.ContainsAny(w[:1]+w[len(w)-1:], `"'`) }); i >= 0 {
			return nil, fmt.Errorf("line %d: %s: leave out the quotes; for names with blanks, use JSON", n, words[i])
		}
		rules, err := readFlags(words)
		if err != nil {
			return nil, fmt.Errorf("line %d: %w", n, err)
		}
		out = append(out, rules...)
	}
	return out, nil
}

func readJSON(text []byte) ([]Rule, error) {
	var list []struct{ Principal, Host, Operation, Permission, ResourceType, PatternType, Name string }
	d := json.NewDecoder(bytes.NewReader(text))
	d.DisallowUnknownFields()
	if err := d.Decode(&list); err != nil {
		return nil, err
	}
	if d.More() {
		return nil, errors.New("there is something after the array")
	}
	var out []Rule
	for i, x := range list {
		r, err := newRule(x.Principal, x.Host, x.Operation, x.Permission, x.ResourceType, x.PatternType, x.Name)
		if err != nil {
			return nil, fmt.Errorf("rule %d: %w", i+1, err)
		}
		out = append(out, r)
	}
	return out, nil
}

func newRule(principal, host, operation, permission, resource, pattern, name string) (Rule, error) {
	r := Rule{Principal: principal, Host: host, Name: name}
	var err error
	if r.Operation, err = parseEnum("operation", operation, operations); err != nil {
		return r, err
	}
	if r.Resource, err = parseEnum("resource type", resource, ResourceTypes); err != nil {
		return r, err
	}
	switch canonicalName(permission) {
	case "ALLOW":
	case "DENY":
		r.Deny = true
	default:
		return r, fmt.Errorf("the permission must be ALLOW or DENY, not %q", permission)
	}
	switch canonicalName(pattern) {
	case "LITERAL", "":
	case "PREFIXED":
		r.Prefixed = true
	default:
		return r, fmt.Errorf("the pattern type must be LITERAL or PREFIXED, not %q", pattern)
	}
	return r, r.normalize()
}

// ruleFlags are those of kafka-acls.sh that describe a rule. Its other flags say where to write
// it, or stand for several rules.
var ruleFlags = map[string]bool{"allow-principal": true, "deny-principal": true, "allow-host": true, "deny-host": true, "operation": true,
	"resource-pattern-type": true, "topic": true, "group": true, "transactional-id": true, "delegation-token": true, "user-principal": true}

var resourceFlags = map[string]ResourceType{"topic": Topic, "group": Group, "transactional-id": TransactionalID, "delegation-token": DelegationToken, "user-principal": User}

// readFlags reads one line. It makes a rule for each combination of principal, host,
// operation and resource. Kafka: AclCommand.
func readFlags(words []string) ([]Rule, error) {
	given := map[string][]string{}
	type resource struct {
		kind ResourceType
		name string
	}
	var resources []resource
	for i := 0; i < len(words); i++ {
		flag, value, joined := strings.Cut(words[i], "=")
		flag, isFlag := strings.CutPrefix(flag, "--")
		switch {
		case !isFlag:
			return nil, fmt.Errorf("%q is not a flag of kafka-acls", words[i])
		case flag == "add":
			continue
		case flag == "cluster": // its name may be left out
			if !joined && i+1 < len(words) && !strings.HasPrefix(words[i+1], "--") {
				i++
				value = words[i]
			}
			resources = append(resources, resource{Cluster, value})
			continue
		case !ruleFlags[flag]:
			return nil, fmt.Errorf("--%s is not supported: pass --allow-principal or --deny-principal, --operation, and a resource", flag)
		}
		if !joined {
			if i++; i == len(words) {
				return nil, fmt.Errorf("--%s has no value", flag)
			}
			value = words[i]
		}
		if kind, ok := resourceFlags[flag]; ok {
			resources = append(resources, resource{kind, value})
			continue
		}
		given[flag] = append(given[flag], value)
	}
	pattern := "LITERAL"
	if p := given["resource-pattern-type"]; len(p) > 0 {
		pattern = p[len(p)-1]
	}
	operations := given["operation"]
	if len(operations) == 0 {
		operations = []string{string(All)}
	}
	var out []Rule
	for _, permission := range []string{"allow", "deny"} {
		hosts := given[permission+"-host"]
		if len(hosts) == 0 {
			hosts = []string{wildcard}
		}
		for _, principal := range given[permission+"-principal"] {
			for _, host := range hosts {
				for _, operation := range operations {
					for _, r := range resources {
						rule, err := newRule(principal, host, operation, permission, string(r.kind), pattern, r.name)
						if err != nil {
							return nil, err
						}
						out = append(out, rule)
					}
				}
			}
		}
	}
	if len(out) == 0 {
		return nil, errors.New("name a principal (--allow-principal, --deny-principal) and a resource (--topic, --group, --cluster, ...)")
	}
	return out, nil
}

// DecodeRules parses one resource's ACLs from its znode data. An entry with an unrecognized value
// causes an error instead of being skipped, because it might be a deny rule.
// Kafka: AclEntry.fromBytes.
func DecodeRules(data []byte, resource ResourceType, prefixed bool, name string) ([]Rule, error) {
	if len(data) == 0 {
		return nil, nil
	}
	var list struct {
		Version int
		ACLs    []struct{ Principal, PermissionType, Operation, Host string }
	}
	if err := json.Unmarshal(data, &list); err != nil {
		return nil, err
	}
	if list.Version != 1 {
		return nil, fmt.Errorf("the version must be 1, not %d", list.Version)
	}
	pattern := "LITERAL"
	if prefixed {
		pattern = "PREFIXED"
	}
	var out []Rule
	for i, x := range list.ACLs {
		r, err := newRule(x.Principal, x.Host, x.Operation, x.PermissionType, string(resource), pattern, name)
		if err != nil {
			return nil, fmt.Errorf("entry %d: %w", i+1, err)
		}
		out = append(out, r)
	}
	return out, nil
}

// ReadSuperUsers parses the value of super.users, a semicolon-separated list of principals such as User:NAME.
func ReadSuperUsers(text string) ([]string, error) {
	var out []string
	for part := range strings.SplitSeq(text, ";") {
		if part = strings.TrimSpace(part); part == "" {
			continue
		}
		if kind, name, ok := strings.Cut(part, ":"); !ok || kind == "" || name == "" {
			return nil, fmt.Errorf("super users must be TYPE:NAME, separated by semicolons, not %q", Excerpt(part))
		}
		out = append(out, part)
	}
	return out, nil
}
