package kerberos

import (
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
)

// ShortNamer turns principals into the names of users, by rules as in auth_to_local.
// Kafka: KerberosShortNamer, KerberosRule.
type ShortNamer struct {
	defaultRealm string
	rules        []nameRule
}

// nameRule is DEFAULT, or RULE:[components:format](match)s/from/to/g/L.
type nameRule struct {
	isDefault   bool
	components  int
	format      string
	match, from *regexp.Regexp // may be nil
	to          string
	everywhere  bool
	letterCase  string // L, U or ""
}

var (
	ruleSyntax = regexp.MustCompile(`^RULE:\[(\d+):([^\]]*)\](?:\(([^)]*)\))?(?:s/([^/]*)/([^/]*)/(g)?)?/?([LU])?$`)
	numbered   = regexp.MustCompile(`\$(\d+)`)
)

// NewShortNamer reads rules. None means DEFAULT.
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
	r = nameRule{format: parts[2], to: numbered.ReplaceAllString(parts[5], "$${$1}"), everywhere: parts[6] != "", letterCase: parts[7]}
	if r.components, err = strconv.Atoi(parts[1]); err == nil && parts[3] != "" {
		r.match, err = regexp.Compile("^(?:" + parts[3] + ")$")
	}
	if err == nil && parts[4] != "" {
		r.from, err = regexp.Compile(parts[4])
	}
	return r, err
}

// ShortName is the result of the first rule that applies.
func (n *ShortNamer) ShortName(p Principal) (string, error) {
	components := strings.Split(p.Name, "/")
	for _, r := range n.rules {
		name, applies := components[0], p.Realm == n.defaultRealm
		if !r.isDefault {
			name, applies = r.apply(components, p.Realm)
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

func (r nameRule) apply(components []string, realm string) (name string, applies bool) {
	if len(components) != r.components {
		return "", false
	}
	values := append([]string{realm}, components...)
	name = numbered.ReplaceAllStringFunc(r.format, func(parameter string) string {
		if i, err := strconv.Atoi(parameter[1:]); err == nil && i < len(values) {
			return values[i]
		}
		return parameter
	})
	if r.match != nil && !r.match.MatchString(name) {
		return "", false
	}
	switch name = r.replace(name); r.letterCase {
	case "L":
		return strings.ToLower(name), true
	case "U":
		return strings.ToUpper(name), true
	}
	return name, true
}

func (r nameRule) replace(name string) string {
	if r.from == nil {
		return name
	}
	if r.everywhere {
		return r.from.ReplaceAllString(name, r.to)
	}
	first := r.from.FindStringSubmatchIndex(name)
	if first == nil {
		return name
	}
	return name[:first[0]] + string(r.from.ExpandString(nil, r.to, name, first)) + name[first[1]:]
}
