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
	if text := bytes.TrimSpace(data); bytes.HasPrefix(text, []byte("[")) {
		return readJSON(text)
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
	// The element type has no name, because encoding/json would put the name in its errors.
	var entries []struct{ Principal, Host, Operation, Permission, ResourceType, PatternType, Name string }
	d := json.NewDecoder(bytes.NewReader(text))
	d.DisallowUnknownFields()
	if err := d.Decode(&entries); err != nil {
		return nil, err
	}
	if d.More() {
		return nil, errors.New("there is something after the array")
	}

	var rules []Rule
	for i, entry := range entries {
		r, err := ruleText(entry).parse()
		if err != nil {
			return nil, fmt.Errorf("rule %d: %w", i+1, err)
		}
		rules = append(rules, r)
	}
	return rules, nil
}

// readLine returns the rules of one line of kafka-acls.sh flags, which may be empty or a comment.
func readLine(line string) ([]Rule, error) {
	// A comment starts only at the beginning of a word, because a name may contain a #.
	words := strings.Fields(line)
	if i := slices.IndexFunc(words, func(word string) bool { return word[0] == '#' }); i >= 0 {
		words = words[:i]
	}
	if len(words) == 0 {
		return nil, nil
	}

	for _, word := range words {
		if quoted := strings.Trim(word, `"'`) != word; quoted {
			return nil, fmt.Errorf("%s: leave out the quotes; for names with blanks, use JSON", word)
		}
	}

	command, err := parseACLCommand(words)
	if err != nil {
		return nil, err
	}
	return command.rules()
}

// ruleFlags holds the flags of kafka-acls.sh that describe a rule and need a value. Most of its
// other flags say where to write the rule, or stand for several rules.
var ruleFlags = map[string]bool{
	"allow-principal": true, "deny-principal": true,
	"allow-host": true, "deny-host": true,
	"operation": true, "resource-pattern-type": true,
	"topic": true, "group": true, "transactional-id": true, "delegation-token": true, "user-principal": true,
}

// resourceFlags maps the ruleFlags that name a resource to the resource's type.
var resourceFlags = map[string]ResourceType{
	"topic":            Topic,
	"group":            Group,
	"transactional-id": TransactionalID,
	"delegation-token": DelegationToken,
	"user-principal":   User,
}

// An aclCommand holds the flags of one call of kafka-acls.sh. Kafka: AclCommand.
type aclCommand struct {
	resources []namedResource
	values    map[string][]string // the values of the other flags, by flag name without the dashes
}

type namedResource struct {
	kind ResourceType
	name string
}

// parseACLCommand parses flags of the form --flag VALUE or --flag=VALUE. Flags may be repeated.
func parseACLCommand(words []string) (*aclCommand, error) {
	c := &aclCommand{values: map[string][]string{}}
	for len(words) > 0 {
		word := words[0]
		words = words[1:]
		flag, value, hasValue := strings.Cut(word, "=")
		flag, isFlag := strings.CutPrefix(flag, "--")

		switch {
		case !isFlag:
			return nil, fmt.Errorf("%q is not a flag of kafka-acls", word)
		case flag == "add":
			continue
		case flag == "cluster":
			// The cluster's name is optional.
			if !hasValue && len(words) > 0 && !strings.HasPrefix(words[0], "--") {
				value = words[0]
				words = words[1:]
			}
			c.resources = append(c.resources, namedResource{Cluster, value})
			continue
		case !ruleFlags[flag]:
			return nil, fmt.Errorf("--%s is not supported: pass --allow-principal or --deny-principal, --operation, and a resource", flag)
		}

		if !hasValue {
			if len(words) == 0 {
				return nil, fmt.Errorf("--%s has no value", flag)
			}
			value = words[0]
			words = words[1:]
		}
		if kind, ok := resourceFlags[flag]; ok {
			c.resources = append(c.resources, namedResource{kind, value})
		} else {
			c.values[flag] = append(c.values[flag], value)
		}
	}
	return c, nil
}

// rules returns a rule for each combination of principal, host, operation and resource.
func (c *aclCommand) rules() ([]Rule, error) {
	var rules []Rule
	for _, permission := range []string{"allow", "deny"} {
		for _, principal := range c.values[permission+"-principal"] {
			for _, host := range c.valuesOr(permission+"-host", wildcard) {
				clientRules, err := c.rulesOfClient(permission, principal, host)
				if err != nil {
					return nil, err
				}
				rules = append(rules, clientRules...)
			}
		}
	}
	if len(rules) == 0 {
		return nil, errors.New("name a principal (--allow-principal, --deny-principal) and a resource (--topic, --group, --cluster, ...)")
	}
	return rules, nil
}

// rulesOfClient returns one principal's and host's rule for each operation and resource.
func (c *aclCommand) rulesOfClient(permission, principal, host string) ([]Rule, error) {
	patterns := c.valuesOr("resource-pattern-type", "LITERAL")
	lastPattern := patterns[len(patterns)-1]

	var rules []Rule
	for _, operation := range c.valuesOr("operation", string(All)) {
		for _, resource := range c.resources {
			r, err := ruleText{
				Principal:    principal,
				Host:         host,
				Operation:    operation,
				Permission:   permission,
				ResourceType: string(resource.kind),
				PatternType:  lastPattern,
				Name:         resource.name,
			}.parse()
			if err != nil {
				return nil, err
			}
			rules = append(rules, r)
		}
	}
	return rules, nil
}

// valuesOr returns a flag's values, or just defaultValue if the flag was not given.
func (c *aclCommand) valuesOr(flag, defaultValue string) []string {
	if values := c.values[flag]; len(values) > 0 {
		return values
	}
	return []string{defaultValue}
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

// ReadSuperUsers parses the value of super.users, a semicolon-separated list of principals such as User:NAME.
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
