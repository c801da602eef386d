package kerberos

import (
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"kstate/internal/kafka/javaregex"
)

// A ShortNamer maps Kerberos principals to user names using auth_to_local rules.
// Kafka: KerberosShortNamer, KerberosRule.
type ShortNamer struct {
	defaultRealm string
	rules        []nameRule
}

// A nameRule is a parsed auth_to_local rule, either DEFAULT or
// RULE:[components:format](match)s/from/to/g/L.
type nameRule struct {
	isDefault  bool
	components int
	format     string
	match      *javaregex.Pattern  // may be nil
	replacer   *javaregex.Replacer // may be nil
	replaceAll bool
	letterCase string // L, U or ""
}

var (
	ruleSyntax      = regexp.MustCompile(`^RULE:\[(\d+):([^\]]*)\](?:\(([^)]*)\))?(?:s/([^/]*)/([^/]*)/(g)?)?/?([LU])?$`)
	formatParameter = regexp.MustCompile(`\$(\d+)`)
)

// NewShortNamer parses auth_to_local rules and returns a ShortNamer that applies them. An empty
// list is equivalent to the single rule DEFAULT.
func NewShortNamer(defaultRealm string, rules []string) (*ShortNamer, error) {
	if len(rules) == 0 {
		rules = []string{"DEFAULT"}
	}
	n := &ShortNamer{defaultRealm: defaultRealm}
	for i, text := range rules {
		r, err := parseNameRule(text)
		if err != nil {
			return nil, fmt.Errorf("rule %d: %w", i+1, err)
		}
		n.rules = append(n.rules, r)
	}
	return n, nil
}

func parseNameRule(text string) (r nameRule, err error) {
	if text == "DEFAULT" {
		return nameRule{isDefault: true}, nil
	}
	parts := ruleSyntax.FindStringSubmatch(text)
	if parts == nil {
		return r, errors.New("it is neither DEFAULT nor RULE:[N:FORMAT](MATCH)s/FROM/TO/")
	}
	r = nameRule{format: parts[2], replaceAll: parts[6] != "", letterCase: parts[7]}
	if r.components, err = strconv.Atoi(parts[1]); err == nil && parts[3] != "" {
		r.match, err = javaregex.Compile(parts[3])
	}
	if err != nil || parts[4] == "" {
		return r, err
	}
	from, err := javaregex.Compile(parts[4])
	if err != nil {
		return r, err
	}
	r.replacer, err = from.Replacer(parts[5])
	return r, err
}

// ShortName returns the user name for p according to the first matching rule, or an error if no rule matches.
func (n *ShortNamer) ShortName(p Principal) (string, error) {
	components := strings.Split(p.Name, "/")
	for _, r := range n.rules {
		name, applies := components[0], p.Realm == n.defaultRealm
		if !r.isDefault {
			var err error
			if name, applies, err = r.apply(components, p.Realm); err != nil {
				return "", fmt.Errorf("%q is refused: %w", p, err)
			}
		}
		if !applies {
			continue
		}
		if strings.ContainsAny(name, "/@") {
			return "", fmt.Errorf("a rule turns %s into %s, but a user's name has no / and no @", p, name)
		}
		return name, nil
	}
	return "", fmt.Errorf("no rule applies to %s", p)
}

func (r nameRule) apply(components []string, realm string) (name string, applies bool, err error) {
	if len(components) != r.components {
		return "", false, nil
	}
	values := append([]string{realm}, components...)
	name = formatParameter.ReplaceAllStringFunc(r.format, func(parameter string) string {
		if i, err := strconv.Atoi(parameter[1:]); err == nil && i < len(values) {
			return values[i]
		}
		return parameter
	})
	if r.match != nil {
		if matches, err := r.match.Matches(name); !matches {
			return "", false, err
		}
	}
	name, err = r.replace(name)
	switch r.letterCase {
	case "L":
		name = strings.ToLower(name)
	case "U":
		name = strings.ToUpper(name)
	}
	return name, true, err
}

func (r nameRule) replace(name string) (string, error) {
	switch {
	case r.replacer == nil:
		return name, nil
	case r.replaceAll:
		return r.replacer.ReplaceAll(name)
	}
	return r.replacer.ReplaceFirst(name)
}
