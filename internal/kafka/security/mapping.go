package security

import (
	"errors"
	"fmt"
	"regexp"
	"strings"

	"golang.org/x/text/cases"
	"golang.org/x/text/language"

	"kstate/internal/kafka/javaregex"
)

const mappingRulesSetting = "ssl.principal.mapping.rules"

// A principalMapper maps the distinguished name in a client certificate to a user name.
// Kafka: SslPrincipalMapper.
type principalMapper []mappingRule

// A mappingRule is one entry of ssl.principal.mapping.rules. It is either DEFAULT, which has no
// pattern, or RULE:pattern/replacement/ with an optional L or U suffix.
type mappingRule struct {
	pattern    *javaregex.Pattern
	replacer   *javaregex.Replacer
	letterCase string // L, U or ""
}

// nextMappingRule matches one rule and its separator. A comma inside a rule does not end it, and a slash is
// quoted with a backslash.
var nextMappingRule = regexp.MustCompile(`^(DEFAULT|RULE:((?:[^/\\]|\\.)*)/((?:[^/\\]|\\.)*)/([LU]?))\s*(?:,|$)`)

// splitMappingRules returns the groups of nextMappingRule for each rule.
func splitMappingRules(text string) (rules [][]string, err error) {
	for {
		text = strings.TrimLeft(text, ", \t\r\n\f")
		if text == "" {
			return rules, nil
		}
		groups := nextMappingRule.FindStringSubmatch(text)
		if groups == nil {
			return nil, fmt.Errorf("rule %d is neither DEFAULT nor RULE:PATTERN/REPLACEMENT/, which may end with L or U", len(rules)+1)
		}
		rules = append(rules, groups)
		text = text[len(groups[0]):]
	}
}

func newPrincipalMapper(text string) (principalMapper, error) {
	rules, err := splitMappingRules(text)
	if err != nil {
		return nil, err
	}
	if len(rules) == 0 {
		return nil, errors.New("there is no rule, so every client with a certificate would be refused. Kafka's default is DEFAULT")
	}
	mapper := make(principalMapper, len(rules))
	for i, groups := range rules {
		if groups[1] == "DEFAULT" {
			continue
		}
		if mapper[i], err = newMappingRule(groups[2], groups[3], groups[4]); err != nil {
			return nil, fmt.Errorf("rule %d: %w", i+1, err)
		}
	}
	return mapper, nil
}

func newMappingRule(pattern, replacement, letterCase string) (r mappingRule, err error) {
	r.letterCase = letterCase
	if r.pattern, err = javaregex.Compile(pattern); err != nil {
		return r, err
	}
	if replacement, err = quoteMissingGroup(replacement, r.pattern.Groups()); err != nil {
		return r, err
	}
	r.replacer, err = r.pattern.Replacer(replacement)
	return r, err
}

var groupReference = regexp.MustCompile(`\$([1-9]\d*)`)

// quoteMissingGroup makes text of a reference to a group that the pattern lacks, as in $1@$4. Kafka misplaces the
// backslash of every further one, and fails on a number that does not fit an int.
// Kafka: SslPrincipalMapper.Rule.escapeLiteralBackReferences.
func quoteMissingGroup(replacement string, groups int) (string, error) {
	const maxDigits = 9
	if groups == 0 {
		return replacement, nil
	}
	var missing []int
	for _, at := range groupReference.FindAllStringSubmatchIndex(replacement, -1) {
		number := replacement[at[2]:at[3]]
		if len(number) > maxDigits {
			return "", errors.New("the replacement has too long a number after a $")
		}
		if int(number[0]-'0') > groups {
			missing = append(missing, at[0])
		}
	}
	switch len(missing) {
	case 0:
		return replacement, nil
	case 1:
		return replacement[:missing[0]] + `\` + replacement[missing[0]:], nil
	}
	return "", errors.New("the replacement names several groups that the pattern lacks")
}

// userOf applies the first rule that matches all of the name. Kafka: SslPrincipalMapper.getName.
func (m principalMapper) userOf(distinguishedName string) (string, error) {
	for _, r := range m {
		if r.pattern == nil {
			return distinguishedName, nil
		}
		matches, err := r.pattern.Matches(distinguishedName)
		if err != nil {
			return "", err
		}
		if matches {
			return r.apply(distinguishedName)
		}
	}
	return "", errors.New("no rule applies")
}

// apply searches the name anew, as Kafka does, so the match that it replaces can be shorter than the name.
func (r mappingRule) apply(distinguishedName string) (string, error) {
	user, err := r.replacer.ReplaceAll(distinguishedName)
	switch r.letterCase { // unlike package strings, these have Java's special cases, such as ß to SS
	case "L":
		user = cases.Lower(language.English).String(user)
	case "U":
		user = cases.Upper(language.English).String(user)
	}
	return user, err
}
