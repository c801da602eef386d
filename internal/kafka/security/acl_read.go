package security

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"kstate/internal/util/userfile"
)

// This file reads ACLs from a file and from ZooKeeper. Each format is first read into a ruleText,
// whose parse method checks it and converts it to a Rule.

// ReadRules parses a file of ACLs in either of two formats. The first is a JSON array of objects
// with the keys principal, host, operation, permission, resourceType, patternType and name. In the
// second, each line holds the kafka-acls.sh flags that would add the rules:
//
//	--allow-principal User:ann --operation Read --operation Write --topic orders
//	--deny-principal User:bob --deny-host 10.0.0.7 --operation All --topic pay- --resource-pattern-type prefixed
//
// In that format, # starts a comment. Errors identify the offending line or rule.
func ReadRules(data []byte) ([]Rule, error) {
	if bytes.HasPrefix(bytes.TrimSpace(data), []byte("[")) {
		return readJSON(data)
	}

	var rules []Rule
	lineNumber := 0
	for line := range strings.Lines(string(data)) {
		lineNumber++
		lineRules, err := readLine(line)
		if err != nil {
			return nil, fmt.Errorf("line %d: %w", lineNumber, err)
		}
		rules = append(rules, lineRules...)
	}
	return rules, nil
}

func readJSON(text []byte) ([]Rule, error) {
	// This is an alias, because encoding/json would put the name of a type in its errors.
	type entry = struct{ Principal, Host, Operation, Permission, ResourceType, PatternType, Name string }
	var entries []entry
	d := json.NewDecoder(bytes.NewReader(text))
	d.DisallowUnknownFields()
	if err := d.Decode(&entries); err != nil {
		return nil, err
	}
	if d.More() {
		return nil, errors.New("there is something after the array")
	}
	if err := cmp.Or(userfile.CheckUniqueKeys[[]entry](text), userfile.CheckNulls(text, nil)); err != nil {
		return nil, err
	}

	var rules []Rule
	for i, entry := range entries {
		r, err := ruleText(entry).parse()
		if err = cmp.Or(userfile.CheckValue(entry.Principal+entry.Host+entry.Name), err); err != nil {
			return nil, fmt.Errorf("rule %d: %w", i+1, err)
		}
		rules = append(rules, r)
	}
	return rules, nil
}

// DecodeRules parses one resource's ACLs from its znode data. An entry with an unrecognized value
// causes an error instead of being skipped, because it might be a deny rule.
// Kafka: AclEntry.fromBytes.
func DecodeRules(data []byte, resource ResourceType, prefixed bool, name string) ([]Rule, error) {
	if len(data) == 0 {
		return nil, nil
	}
	var znode struct {
		Version int
		ACLs    []struct{ Principal, PermissionType, Operation, Host string }
	}
	if err := json.Unmarshal(data, &znode); err != nil {
		return nil, err
	}
	if znode.Version != 1 {
		return nil, fmt.Errorf("the version must be 1, not %d", znode.Version)
	}

	pattern := "LITERAL"
	if prefixed {
		pattern = "PREFIXED"
	}

	var rules []Rule
	for i, entry := range znode.ACLs {
		r, err := ruleText{
			Principal:    entry.Principal,
			Host:         entry.Host,
			Operation:    entry.Operation,
			Permission:   entry.PermissionType,
			ResourceType: string(resource),
			PatternType:  pattern,
			Name:         name,
		}.parse()
		if err != nil {
			return nil, fmt.Errorf("entry %d: %w", i+1, err)
		}
		rules = append(rules, r)
	}
	return rules, nil
}

// ReadSuperUsers parses the value of super.users, a semicolon-separated list of principals such as
// User:NAME.
func ReadSuperUsers(text string) ([]string, error) {
	var users []string
	for part := range strings.SplitSeq(text, ";") {
		principal := strings.TrimSpace(part)
		if principal == "" {
			continue
		}
		if !isPrincipal(principal) {
			return nil, fmt.Errorf("super users must be TYPE:NAME, separated by semicolons, not %q", Excerpt(principal))
		}
		users = append(users, principal)
	}
	return users, nil
}

// A ruleText is a rule as it is written in any of the formats, before it has been checked.
type ruleText struct{ Principal, Host, Operation, Permission, ResourceType, PatternType, Name string }

// parse checks the text and converts it to a Rule.
func (t ruleText) parse() (Rule, error) {
	r := Rule{Principal: t.Principal, Host: t.Host, Name: t.Name}
	var err error
	if r.Operation, err = parseEnum("operation", t.Operation, allOperations); err != nil {
		return Rule{}, err
	}
	if r.Resource, err = parseEnum("resource type", t.ResourceType, ResourceTypes); err != nil {
		return Rule{}, err
	}

	switch canonicalName(t.Permission) {
	case "ALLOW":
		r.Deny = false
	case "DENY":
		r.Deny = true
	default:
		return Rule{}, fmt.Errorf("the permission must be ALLOW or DENY, not %q", t.Permission)
	}

	switch canonicalName(t.PatternType) {
	case "LITERAL", "":
		r.Prefixed = false
	case "PREFIXED":
		r.Prefixed = true
	default:
		return Rule{}, fmt.Errorf("the pattern type must be LITERAL or PREFIXED, not %q", t.PatternType)
	}

	if r.Host == "" {
		r.Host = wildcard
	}
	if r.Resource == Cluster && r.Name == "" {
		r.Name = ClusterName
	}
	return r, r.validate()
}

func (r *Rule) validate() error {
	switch {
	case !isPrincipal(r.Principal):
		return fmt.Errorf("the principal must be TYPE:NAME, such as User:ann or User:*, not %q", r.Principal)
	case r.Name == "":
		return fmt.Errorf("the resource of type %s has no name", r.Resource)
	case r.Resource == Cluster && r.Name != ClusterName && r.Name != wildcard:
		return fmt.Errorf("the only resource of type CLUSTER is %s, not %q", ClusterName, r.Name)
	case r.Operation != All && !slices.Contains(supportedOperations[r.Resource], r.Operation):
		return fmt.Errorf("the operation %s does not exist for resources of type %s", r.Operation, r.Resource)
	}
	return nil
}

// isPrincipal reports whether text has the form TYPE:NAME.
func isPrincipal(text string) bool {
	kind, name, ok := strings.Cut(text, ":")
	return ok && kind != "" && name != ""
}

// parseEnum returns the value that word names, in any of Kafka's spellings. The kind is for the
// error message.
func parseEnum[T ~string](kind, word string, values []T) (T, error) {
	var names []string
	for _, value := range values {
		if canonicalName(string(value)) == canonicalName(word) {
			return value, nil
		}
		names = append(names, string(value))
	}
	return "", fmt.Errorf("unknown %s %q: use one of %s", kind, word, strings.Join(names, ", "))
}

// canonicalName returns word in upper case, without underscores and dashes. Kafka's tools write
// TransactionalId where its protocol has TRANSACTIONAL_ID.
func canonicalName(word string) string {
	separators := strings.NewReplacer("_", "", "-", "")
	return strings.ToUpper(separators.Replace(strings.TrimSpace(word)))
}
