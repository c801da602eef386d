package security

import (
	"strings"
	"testing"

	"kstate/internal/util/limit"
)

// These tests cover ssl.principal.mapping.rules, which turn a certificate's subject into a user
// name. A rule is DEFAULT or RULE:pattern/replacement/, optionally followed by L or U for lower or
// upper case. TestRealPrincipalMapper confirms both tables against Kafka itself.

// A mappingCase gives the user that rules produce for a subject.
type mappingCase struct{ rules, subject, user string }

// rejected is the user of a mappingCase if the rules are invalid or none applies.
const rejected = "<rejected>"

// documentedRules are modelled on the example in Kafka's documentation.
const documentedRules = `RULE:^CN=(.*?),OU=ServiceUsers.*$/$1/,
	RULE:^CN=(.*?),OU=(.*?),O=(.*?),L=(.*?),ST=(.*?),C=(.*?)$/$1@$2/L,
	RULE:^.*[Cc][Nn]=([a-zA-Z0-9.]*).*$/$1/U, DEFAULT`

// supportedMappings are the cases in which kstate must agree with Kafka.
var supportedMappings = []mappingCase{
	{"DEFAULT", "CN=Ann,O=x", "CN=Ann,O=x"},
	{documentedRules, "CN=Shop,OU=ServiceUsers,O=x", "Shop"},
	{documentedRules, "CN=Ann,OU=Ops,O=x,L=y,ST=z,C=DE", "ann@ops"},
	{documentedRules, "OU=x,CN=host.example,O=y", "HOST.EXAMPLE"},
	{documentedRules, "O=nobody", "O=nobody"},

	// A pattern must match the whole subject.
	{"RULE:^CN=(shop)$/$1/", "CN=shopper", rejected},
	{"RULE:CN=(shop)/$1/", "CN=shop,O=x", rejected},

	// The syntax of the list: order, separators and escapes.
	{"DEFAULT,RULE:CN=(.*)/$1/", "CN=a", "CN=a"},
	{" ,RULE:x/y/ ,, DEFAULT , ", "CN=a", "CN=a"},
	{"RULE:CN=(.*),DEFAULT,(.*)/$2,$1/", "CN=a,DEFAULT,b", "b,a"},
	{`RULE:CN=(.*)\/(.*)/$2\/$1/`, "CN=kafka/host", "host/kafka"},
	{`RULE:CN=(.*)\\, (.*)/$2 $1/`, `CN=Lee\, Ann`, "Ann Lee"},
	{"RULE:CN=.*//", "CN=a", ""},

	// Empty and malformed lists.
	{"", "CN=a", rejected},
	{"default", "CN=a", rejected},
	{"DEFAULTS", "CN=a", rejected},
	{"RULE:CN=(.*)/$1", "CN=a", rejected},
	{"RULE:CN=(.*)/$1/l", "CN=a", rejected},
	{"RULE:CN=(.*)/$1/LU", "CN=a", rejected},
	{"RULE:CN=(.*)/$1/ DEFAULT", "CN=a", rejected},
	{"DEFAULT,RULE:(/x/", "CN=a", rejected},

	// Kafka replaces every match, including empty ones, and not just the one that covers the subject.
	{"RULE:.*/kafka/", "CN=a", "kafkakafka"},
	{"RULE:^.*$/kafka/", "CN=a", "kafka"},
	{"RULE:(.*)/<$1>/", "CN=a", "<CN=a><>"},
	{"RULE:CN=(.*?)/<$1>/", "CN=ann", "<>ann"},
	{"RULE:.*?/-/", "é=a", "-é-=-a-"},
	{"RULE:^CN=a|CN=a,CN=a/x/", "CN=a,CN=a", "x,CN=a"},

	// Group references and escapes in the replacement.
	{"RULE:CN=(.*)/$1_x$0/", "CN=a", "a_xCN=a"},
	{"RULE:CN=(.*)/$12/", "CN=a", "a2"},
	{"RULE:CN=(.*)/$01/", "CN=a", "a"},
	{"RULE:(.)(.)(.)(.)(.)(.)(.)(.)(.)(.)/$10$11/", "CN=abcdefg", "gC1"},
	{"RULE:CN=(.*)/$1@$4/", "CN=a", "a@$4"},
	{`RULE:CN=(.*)/\$1\\\n/`, "CN=a", `$1\n`},
	{"RULE:CN=(?<user>[^,]*)(,.*)?/${user}$2/", "CN=a", "a"},
	{"RULE:(OU=[^,]+,)*CN=(.*)/$1$2/", "OU=x,OU=y,CN=a", "OU=y,a"},

	// Invalid replacements.
	{"RULE:CN=(.*)/$4@$5/", "CN=a", rejected},
	{`RULE:CN=(.*)/\$4/`, "CN=a", rejected},
	{"RULE:CN=.*/$1/", "CN=a", rejected},
	{"RULE:CN=(.*)/${1}/", "CN=a", rejected},
	{"RULE:CN=(.*)/$$1/", "CN=a", rejected},
	{"RULE:CN=(.*)/$user/", "CN=a", rejected},
	{"RULE:CN=(.*)/$1$/", "CN=a", rejected},

	// Pattern syntax, and letters outside ASCII.
	{"RULE:(?i)^cn=(.*)$/$1/", "CN=Ann", "Ann"},
	{`RULE:^CN=([\w-.]+)\Q.(x)\E\d{1,2}$/$1/`, "CN=a-b.c.(x)12", "a-b.c"},
	{`RULE:CN=(\w+)/$1/`, "CN=Jürgen", rejected},
	{`RULE:CN=(\p{L}+)/$1/`, "CN=Jürgen", "Jürgen"},
	{"RULE:CN=(.*)/$1/U", "CN=Straße", "STRASSE"},
	{"RULE:CN=(.*)/$1/L", "CN=İΟΔΟΣ", "i̇οδος"},
	{"RULE:CN=(?P<user>.*)/$1/", "CN=a", rejected},
	{"RULE:CN=a{,2}/x/", "CN=a{,2}", rejected},
	{"RULE:CN=(.*)/$1/", "CN=a\rb", rejected},
	{"RULE:(?i)CN=kafka/admin/", "CN=\u212aafka", rejected},
}

// javaOnlyMappings work in Kafka, but kstate must reject them. Go's regexp would accept most of
// these patterns and give them another meaning.
var javaOnlyMappings = []mappingCase{
	{"RULE:CN=(?!admin)(.*)/$1/", "CN=a", "a"},
	{`RULE:CN=(.)\1/$1/`, "CN=aa", "a"},
	{"RULE:CN=(.*+)/$1/", "CN=a", "a"},
	{"RULE:CN=([a-z&&[^b]])/$1/", "CN=a", "a"},
	{"RULE:CN=([a-c&&c-e])/$1/", "CN=c", "c"},
	{"RULE:CN=([[:alpha:]])/$1/", "CN=:", ":"},
	{`RULE:(?U)CN=(\w+)/$1/`, "CN=é", "é"},
	{`RULE:CN=(\p{Alpha}+)/$1/`, "CN=a", "a"},
	{`RULE:CN=(a)\v?/$1/`, "CN=a", "a"},
	{"RULE:(?i)CN=(é)/$1/", "CN=é", "é"},
	{"RULE:CN=(a*)+/<$1>/", "CN=aa", "<>"},
	{"RULE:CN=(?:(.),)*.,x/$1/", "CN=a,b,x", "b"},
	{"RULE:CN=(.*)$\\s*/$1/", "CN=a\n", "a"},
}

// mapSubject returns the user that rules produce for subject, or rejected and the reason.
func mapSubject(rules, subject string) (string, error) {
	mapper, err := newPrincipalMapper(rules)
	if err != nil {
		return rejected, err
	}
	user, err := mapper.userOf(subject)
	if err != nil {
		return rejected, err
	}
	return user, nil
}

func TestMappingRules(t *testing.T) {
	for _, tt := range supportedMappings {
		if got, err := mapSubject(tt.rules, tt.subject); got != tt.user {
			t.Errorf("%s maps %q to %q (error %v), want %q", tt.rules, tt.subject, got, err, tt.user)
		}
	}
}

func TestJavaOnlyMappingRulesAreRejected(t *testing.T) {
	for _, tt := range javaOnlyMappings {
		if got, err := mapSubject(tt.rules, tt.subject); err == nil {
			t.Errorf("%s maps %q to %q, want an error", tt.rules, tt.subject, got)
		}
	}
}

// A malformed value can contain a password, so the error gives the rule's number but not its text.
func TestMappingErrorOmitsRuleText(t *testing.T) {
	tests := []string{
		"DEFAULT,ssl.key.password=hunter2",
		"DEFAULT,RULE:(hunter2/x/",
		"DEFAULT,RULE:(?=hunter2)/x/",
		"DEFAULT,RULE:x/${hunter2}/",
	}
	for _, rules := range tests {
		_, err := newPrincipalMapper(rules)
		if err == nil || !strings.HasPrefix(err.Error(), "rule 2") {
			t.Errorf("%s: got error %v, want one about rule 2", rules, err)
		} else if strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%s: error reveals the password: %v", rules, err)
		}
	}
}

func TestMappingRulesHaveSizeLimit(t *testing.T) {
	const rule = "DEFAULT,"
	largest := strings.Repeat(rule, int(limit.NameRules.Max)/len(rule))

	if _, err := newPrincipalMapper(largest); err != nil {
		t.Errorf("at the limit: %v", err)
	}
	if _, err := newPrincipalMapper(largest + rule); !limit.Exceeded(err) {
		t.Errorf("over the limit: got %v, want the limit's error", err)
	}
}
