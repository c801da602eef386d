package migrate

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// This file parses the values of Kafka's settings, so that two config files can be compared although
// they spell the same value differently.

// A valueType determines which spellings of a setting's value are equivalent.
type valueType int

const (
	textValue         valueType = iota // compared exactly
	boolValue                          // in any letter case
	numberValue                        // with or without leading zeros or a sign
	listValue                          // separated by commas, in order
	mappingRulesValue                  // ssl.principal.mapping.rules: like a list, but a rule may contain commas
	principalsValue                    // super.users: separated by semicolons, in any order
	secretValue                        // compared exactly, and never shown
)

// normalize returns the canonical spelling of a value.
func (t valueType) normalize(text string) string {
	switch t {
	case boolValue:
		return strings.ToLower(text)
	case numberValue:
		if n, err := strconv.ParseInt(text, 10, 64); err == nil {
			return strconv.FormatInt(n, 10)
		}
	case listValue:
		return strings.Join(splitList(text), ",")
	case mappingRulesValue:
		return commaBetweenRules.ReplaceAllString(text, ",$1") // drop the spaces around the comma
	case principalsValue:
		return strings.Join(principals(text), ";")
	}
	return text
}

// commaBetweenRules matches the comma before a mapping rule, with the spaces that Kafka ignores, as in
// "RULE:^CN=(.*)$/$1/ , DEFAULT". Kafka: SslPrincipalMapper.splitRules.
var commaBetweenRules = regexp.MustCompile(`\s*,\s*(RULE:|DEFAULT)`)

// isValid reports whether Kafka accepts a normalized value.
func (t valueType) isValid(value string) bool { return t.expectationIfInvalid(value) == "" }

// expectationIfInvalid describes what Kafka expects in place of an invalid value. It returns ""
// if the normalized value is valid. Kafka: ConfigDef.parseType.
func (t valueType) expectationIfInvalid(value string) string {
	switch t {
	case boolValue:
		if value != "true" && value != "false" {
			return "true or false"
		}
	case numberValue:
		if _, err := strconv.ParseInt(value, 10, 64); err != nil {
			return "a number"
		}
	case principalsValue:
		if slices.ContainsFunc(principals(value), lacksType) {
			return "names such as User:kafka"
		}
	}
	return ""
}

// lacksType reports whether a principal lacks a type such as "User:", without which an authorizer
// can't parse it. Kafka: SecurityUtils.parseKafkaPrincipal.
func lacksType(principal string) bool { return !strings.Contains(principal, ":") }

// commaBetweenUsers matches the comma in "User:a, User:b", but not the one within a certificate's
// name, as in "User:CN=a,OU=b".
var commaBetweenUsers = regexp.MustCompile(`,\s*User:`)

// principals returns the sorted, distinct users in a semicolon-separated list. It leaves out users that
// are joined by commas, because Kafka reads them as one name that nobody has.
// Kafka: StandardAuthorizer.getConfiguredSuperUsers.
func principals(text string) []string {
	var names []string
	for name := range strings.SplitSeq(text, ";") {
		name = strings.TrimSpace(name)
		if name != "" && !commaBetweenUsers.MatchString(name) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}
