package kerberos

import (
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"kstate/internal/kafka/javaregex"
	"kstate/internal/util/limit"
)

// A ShortNamer maps Kerberos principals to user names using auth_to_local rules.
// Kafka: KerberosShortNamer, KerberosRule.
type ShortNamer struct {
	defaultRealm string
	rules        []nameRule
}

// A nameRule is a parsed auth_to_local rule. DEFAULT takes the first component of a principal in
// the default realm. Any other rule has the form RULE:[components:format](match)s/from/to/g/L,
// in which the parts after the brackets are optional.
//
// For example, RULE:[2:$1@$0](.*@EXAMPLE.COM)s/@.*// formats kafka/host1@EXAMPLE.COM as
// kafka@EXAMPLE.COM, finds that this matches, and shortens it to kafka.
type nameRule struct {
	isDefault bool

	components int                // how many components the principal's name must have
	format     string             // $0 stands for the realm, and $1, $2, ... for the components
	match      *javaregex.Pattern // what the formatted name must match; nil for anything

	replacer   *javaregex.Replacer // s/from/to/; nil if the rule has none
	replaceAll bool                // the flag g
	letterCase string              // "L" for lower case, "U" for upper case, or ""
}

// ruleSyntax matches a rule other than DEFAULT.
var ruleSyntax = regexp.MustCompile(`^RULE:` +
	`\[(?P<components>\d+):(?P<format>[^\]]*)\]` + // [2:$1@$0]
	`(?:\((?P<match>[^)]*)\))?` + // (.*@EXAMPLE.COM)
	`(?:s/(?P<from>[^/]*)/(?P<to>[^/]*)/(?P<global>g)?)?` + // s/@.*//g
	`/?(?P<case>[LU])?$`) // /L

// formatParameter matches a parameter such as $1 in a rule's format.
var formatParameter = regexp.MustCompile(`\$(\d+)`)

// NewShortNamer parses auth_to_local rules and returns a ShortNamer that applies them. An empty
// list is equivalent to the single rule DEFAULT.
func NewShortNamer(defaultRealm string, rules []string) (*ShortNamer, error) {
	if len(rules) == 0 {
		rules = []string{"DEFAULT"}
	}
	if err := limit.NameRules.Check(int64(len(strings.Join(rules, ",")))); err != nil {
		return nil, err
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

func parseNameRule(text string) (nameRule, error) {
	if text == "DEFAULT" {
		return nameRule{isDefault: true}, nil
	}
	groups := ruleSyntax.FindStringSubmatch(text)
	if groups == nil {
		return nameRule{}, errors.New("it is neither DEFAULT nor RULE:[N:FORMAT](MATCH)s/FROM/TO/")
	}
	part := func(name string) string { return groups[ruleSyntax.SubexpIndex(name)] }

	components, err := strconv.Atoi(part("components"))
	if err != nil {
		return nameRule{}, err
	}
	r := nameRule{
		components: components,
		format:     part("format"),
		replaceAll: part("global") != "",
		letterCase: part("case"),
	}

	if part("match") != "" {
		if r.match, err = javaregex.Compile(part("match")); err != nil {
			return nameRule{}, err
		}
	}
	if part("from") != "" {
		from, err := javaregex.Compile(part("from"))
		if err != nil {
			return nameRule{}, err
		}
		if r.replacer, err = from.Replacer(part("to")); err != nil {
			return nameRule{}, err
		}
	}
	return r, nil
}

// ShortName returns the user name for p according to the first matching rule, or an error if no rule matches.
func (n *ShortNamer) ShortName(p Principal) (string, error) {
	components := strings.Split(p.Name, "/")
	for _, r := range n.rules {
		// Start with the result of DEFAULT, which any other rule replaces.
		name := components[0]
		applies := p.Realm == n.defaultRealm
		if !r.isDefault {
			var err error
			name, applies, err = r.apply(components, p.Realm)
			if err != nil {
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

// apply returns the user name that a rule other than DEFAULT gives a principal, if the rule applies.
func (r nameRule) apply(components []string, realm string) (name string, applies bool, err error) {
	if len(components) != r.components {
		return "", false, nil
	}

	values := append([]string{realm}, components...)
	name = formatParameter.ReplaceAllStringFunc(r.format, func(parameter string) string {
		i, err := strconv.Atoi(strings.TrimPrefix(parameter, "$"))
		if err == nil && i < len(values) {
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
