package security

import (
	"errors"
	"fmt"
	"regexp"
	"strings"

	"golang.org/x/text/cases"
	"golang.org/x/text/language"

	"kstate/internal/kafka/javaregex"
	"kstate/internal/util/limit"
)

const certificateRulesSetting = "ssl.principal.mapping.rules"

// A principalMapper maps the distinguished name in a client certificate to a user name.
// Kafka: SslPrincipalMapper.
type principalMapper []mappingRule

// A mappingRule is one entry of ssl.principal.mapping.rules. It is either DEFAULT, which keeps the
// whole name, or RULE:pattern/replacement/ with an optional L or U suffix. For example,
// RULE:^CN=(.*?),O=.*$/$1/L maps CN=Ann,O=example to ann.
type mappingRule struct {
	pattern    *javaregex.Pattern // nil for DEFAULT
	replacer   *javaregex.Replacer
	letterCase string // "L" for lower case, "U" for upper case, or ""
}

// A mappingRuleText is a rule that has been split into its parts, but not compiled.
type mappingRuleText struct {
	whole                            string // such as DEFAULT or RULE:a/b/L
	pattern, replacement, letterCase string
}

// nextMappingRule matches one rule and its separator, such as "DEFAULT," or "RULE:a,b/c\/d/L,". A
// comma inside a rule doesn't end it, and a slash is escaped with a backslash.
var nextMappingRule = regexp.MustCompile(`^(DEFAULT|RULE:((?:[^/\\]|\\.)*)/((?:[^/\\]|\\.)*)/([LU]?))\s*(?:,|$)`)

// splitMappingRules splits the value of ssl.principal.mapping.rules into its rules.
func splitMappingRules(text string) (rules []mappingRuleText, err error) {
	if err := limit.NameRules.Check(int64(len(text))); err != nil {
		return nil, err
	}

	for {
		text = strings.TrimLeft(text, ", \t\r\n\f")
		if text == "" {
			return rules, nil
		}

		match := nextMappingRule.FindStringSubmatch(text)
		if match == nil {
			return nil, fmt.Errorf("rule %d is neither DEFAULT nor RULE:PATTERN/REPLACEMENT/, which may end with L or U", len(rules)+1)
		}
		rules = append(rules, mappingRuleText{whole: match[1], pattern: match[2], replacement: match[3], letterCase: match[4]})
		text = text[len(match[0]):]
	}
}

// newPrincipalMapper parses the value of ssl.principal.mapping.rules.
func newPrincipalMapper(text string) (principalMapper, error) {
	rules, err := splitMappingRules(text)
	if err != nil {
		return nil, err
	}
	if len(rules) == 0 {
		return nil, errors.New("there is no rule, so every client with a certificate would be refused. Kafka's default is DEFAULT")
	}

	mapper := make(principalMapper, len(rules))
	for i, rule := range rules {
		if rule.whole == "DEFAULT" {
			continue // the zero mappingRule is DEFAULT
		}
		if mapper[i], err = newMappingRule(rule); err != nil {
			return nil, fmt.Errorf("rule %d: %w", i+1, err)
		}
	}
	return mapper, nil
}

// newMappingRule compiles a rule other than DEFAULT.
func newMappingRule(text mappingRuleText) (r mappingRule, err error) {
	r.letterCase = text.letterCase
	if r.pattern, err = javaregex.Compile(text.pattern); err != nil {
		return r, err
	}
	replacement, err := quoteMissingGroup(text.replacement, r.pattern.Groups())
	if err != nil {
		return r, err
	}
	r.replacer, err = r.pattern.Replacer(replacement)
	return r, err
}

// groupReference matches a reference such as $1 in a replacement.
var groupReference = regexp.MustCompile(`\$([1-9]\d*)`)

// quoteMissingGroup escapes a reference to a group that the pattern lacks, so that it is taken as
// text. With one group, $1@$4 becomes $1@\$4.
//
// It returns an error where Kafka goes wrong. Kafka misplaces the backslash of every such reference
// after the first, and fails on a number that doesn't fit an int.
// Kafka: SslPrincipalMapper.Rule.escapeLiteralBackReferences.
func quoteMissingGroup(replacement string, groups int) (string, error) {
	const maxDigits = 9
	if groups == 0 {
		return replacement, nil
	}

	var missingOffsets []int
	for _, match := range groupReference.FindAllStringIndex(replacement, -1) {
		start, end := match[0], match[1]
		digits := replacement[start+len("$") : end]
		if len(digits) > maxDigits {
			return "", errors.New("the replacement has too long a number after a $")
		}
		// Only the first digit must name a group, because Java takes surplus digits as text.
		if firstDigit := int(digits[0] - '0'); firstDigit > groups {
			missingOffsets = append(missingOffsets, start)
		}
	}

	switch len(missingOffsets) {
	case 0:
		return replacement, nil
	case 1:
		offset := missingOffsets[0]
		return replacement[:offset] + `\` + replacement[offset:], nil
	}
	return "", errors.New("the replacement names several groups that the pattern lacks")
}

// userOf returns the user name given by the first rule that matches the whole distinguished name.
// Kafka: SslPrincipalMapper.getName.
func (m principalMapper) userOf(distinguishedName string) (string, error) {
	for _, r := range m {
		if r.pattern == nil { // DEFAULT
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

// apply returns the user name for a distinguished name that the rule matches. Like Kafka, it
// searches the name again, so the match that it replaces can be shorter than the name.
func (r mappingRule) apply(distinguishedName string) (string, error) {
	user, err := r.replacer.ReplaceAll(distinguishedName)

	// Unlike package strings, package cases has Java's special cases, such as ß to SS.
	switch r.letterCase {
	case "L":
		user = cases.Lower(language.English).String(user)
	case "U":
		user = cases.Upper(language.English).String(user)
	}
	return user, err
}
