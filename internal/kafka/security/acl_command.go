package security

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"kstate/internal/util/userfile"
)

// This file reads ACLs that are written as the flags of kafka-acls.sh, one call on each line:
//
//	--allow-principal User:ann --operation Read --operation Write --topic orders
//
// A line stands for a rule for each combination of its principals, hosts, operations and resources.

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
		if err := userfile.CheckValue(word); err != nil {
			return nil, err
		}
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
