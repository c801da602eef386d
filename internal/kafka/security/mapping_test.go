package security

import (
	"strings"
	"testing"
)

// refused stands for an error in place of a user.
const refused = "<refused>"

type mapping struct{ rules, name, user string }

const documentedRules = `RULE:^CN=(.*?),OU=ServiceUsers.*$/$1/,
	RULE:^CN=(.*?),OU=(.*?),O=(.*?),L=(.*?),ST=(.*?),C=(.*?)$/$1@$2/L,
	RULE:^.*[Cc][Nn]=([a-zA-Z0-9.]*).*$/$1/U, DEFAULT`

// mappings are what both Kafka and kstate answer. TestRealPrincipalMapper holds them against Kafka.
var mappings = []mapping{
	{"DEFAULT", "CN=Ann,O=x", "CN=Ann,O=x"},
	{documentedRules, "CN=Shop,OU=ServiceUsers,O=x", "Shop"},
	{documentedRules, "CN=Ann,OU=Ops,O=x,L=y,ST=z,C=DE", "ann@ops"},
	{documentedRules, "OU=x,CN=host.example,O=y", "HOST.EXAMPLE"},
	{documentedRules, "O=nobody", "O=nobody"},

	// The list of rules.
	{"RULE:^CN=(shop)$/$1/", "CN=shopper", refused},
	{"RULE:CN=(shop)/$1/", "CN=shop,O=x", refused},
	{"DEFAULT,RULE:CN=(.*)/$1/", "CN=a", "CN=a"},
	{" ,RULE:x/y/ ,, DEFAULT , ", "CN=a", "CN=a"},
	{"RULE:CN=(.*),DEFAULT,(.*)/$2,$1/", "CN=a,DEFAULT,b", "b,a"},
	{`RULE:CN=(.*)\/(.*)/$2\/$1/`, "CN=kafka/host", "host/kafka"},
	{`RULE:CN=(.*)\\, (.*)/$2 $1/`, `CN=Lee\, Ann`, "Ann Lee"},
	{"RULE:CN=.*//", "CN=a", ""},
	{"", "CN=a", refused},
	{"default", "CN=a", refused},
	{"DEFAULTS", "CN=a", refused},
	{"RULE:CN=(.*)/$1", "CN=a", refused},
	{"RULE:CN=(.*)/$1/l", "CN=a", refused},
	{"RULE:CN=(.*)/$1/LU", "CN=a", refused},
	{"RULE:CN=(.*)/$1/ DEFAULT", "CN=a", refused},
	{"DEFAULT,RULE:(/x/", "CN=a", refused},

	// Kafka replaces every match, also an empty one, and not just the one that covers the name.
	{"RULE:.*/kafka/", "CN=a", "kafkakafka"},
	{"RULE:^.*$/kafka/", "CN=a", "kafka"},
	{"RULE:(.*)/<$1>/", "CN=a", "<CN=a><>"},
	{"RULE:CN=(.*?)/<$1>/", "CN=ann", "<>ann"},
	{"RULE:.*?/-/", "é=a", "-é-=-a-"},
	{"RULE:^CN=a|CN=a,CN=a/x/", "CN=a,CN=a", "x,CN=a"},

	// Replacements.
	{"RULE:CN=(.*)/$1_x$0/", "CN=a", "a_xCN=a"},
	{"RULE:CN=(.*)/$12/", "CN=a", "a2"},
	{"RULE:CN=(.*)/$01/", "CN=a", "a"},
	{"RULE:(.)(.)(.)(.)(.)(.)(.)(.)(.)(.)/$10$11/", "CN=abcdefg", "gC1"},
	{"RULE:CN=(.*)/$1@$4/", "CN=a", "a@$4"},
	{`RULE:CN=(.*)/\$1\\\n/`, "CN=a", `$1\n`},
	{"RULE:CN=(?<user>[^,]*)(,.*)?/${user}$2/", "CN=a", "a"},
	{"RULE:(OU=[^,]+,)*CN=(.*)/$1$2/", "OU=x,OU=y,CN=a", "OU=y,a"},
	{"RULE:CN=(.*)/$4@$5/", "CN=a", refused},
	{`RULE:CN=(.*)/\$4/`, "CN=a", refused},
	{"RULE:CN=.*/$1/", "CN=a", refused},
	{"RULE:CN=(.*)/${1}/", "CN=a", refused},
	{"RULE:CN=(.*)/$$1/", "CN=a", refused},
	{"RULE:CN=(.*)/$user/", "CN=a", refused},
	{"RULE:CN=(.*)/$1$/", "CN=a", refused},

	// Patterns, and letters outside ASCII.
	{"RULE:(?i)^cn=(.*)$/$1/", "CN=Ann", "Ann"},
	{`RULE:^CN=([\w-.]+)\Q.(x)\E\d{1,2}$/$1/`, "CN=a-b.c.(x)12", "a-b.c"},
	{`RULE:CN=(\w+)/$1/`, "CN=Jürgen", refused},
	{`RULE:CN=(\p{L}+)/$1/`, "CN=Jürgen", "Jürgen"},
	{"RULE:CN=(.*)/$1/U", "CN=Straße", "STRASSE"},
	{"RULE:CN=(.*)/$1/L", "CN=İΟΔΟΣ", "i̇οδος"},
	{"RULE:CN=(?P<user>.*)/$1/", "CN=a", refused},
	{"RULE:CN=a{,2}/x/", "CN=a{,2}", refused},
	{"RULE:CN=(.*)/$1/", "CN=a\rb", refused},
	{"RULE:(?i)CN=kafka/admin/", "CN=\u212aafka", refused},
}

// beyondKstate are what only Kafka answers. Go would read most of them without an error, and answer differently.
var beyondKstate = []mapping{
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

func mapName(rules, name string) (user string, err error) {
	m, err := newPrincipalMapper(rules)
	if err == nil {
		user, err = m.userOf(name)
	}
	if err != nil {
		return refused, err
	}
	return user, nil
}

func TestMappingRules(t *testing.T) {
	for _, m := range mappings {
		if user, err := mapName(m.rules, m.name); user != m.user {
			t.Errorf("%s maps %q to %q (%v), want %q", m.rules, m.name, user, err, m.user)
		}
	}
	for _, m := range beyondKstate {
		if user, err := mapName(m.rules, m.name); err == nil {
			t.Errorf("%s maps %q to %q, although Java may differ", m.rules, m.name, user)
		}
	}
}

func TestABadRuleIsNamedButNotRepeated(t *testing.T) {
	for _, rules := range []string{"DEFAULT,ssl.key.password=hunter2", "DEFAULT,RULE:(hunter2/x/", "DEFAULT,RULE:(?=hunter2)/x/", "DEFAULT,RULE:x/${hunter2}/"} {
		_, err := newPrincipalMapper(rules)
		if err == nil || !strings.HasPrefix(err.Error(), "rule 2") || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%s: %v", rules, err)
		}
	}
}

func TestWhenTheBrokersNameClientsDifferently(t *testing.T) {
	const auth, rules, short = "ssl.client.auth", certificateRulesSetting, "RULE:CN=(.*)/$1/,DEFAULT"
	for name, c := range map[string]struct {
		p            Protocol
		own, brokers listenerSettings
		want         string // in the only warning; empty for none
	}{
		"the default":           {SSL, listenerSettings{auth: "required"}, listenerSettings{auth: "required", rules: "DEFAULT"}, ""},
		"other spaces":          {SSL, listenerSettings{auth: "required", rules: "RULE:CN=(.*)/$1/, DEFAULT"}, listenerSettings{rules: short}, ""},
		"nothing reported":      {SSL, listenerSettings{auth: "required", rules: short}, nil, ""},
		"no certificates":       {SSL, nil, listenerSettings{auth: "none", rules: short}, ""},
		"SASL names the client": {SASLSSL, listenerSettings{auth: "required"}, listenerSettings{auth: "required", rules: short}, ""},
		"another listener":      {SSL, listenerSettings{auth: "required"}, listenerSettings{rules: "DEFAULT", "listener.name.y." + rules: short}, ""},
		"Kafka's builder":       {SSL, nil, listenerSettings{principalBuilderSetting: standardPrincipalBuilders[1]}, ""},

		"kstate lacks rules":    {SSL, listenerSettings{auth: "required"}, listenerSettings{rules: short}, rules + " than kstate (" + short},
		"the brokers lack them": {SSL, listenerSettings{auth: "requested", rules: short}, listenerSettings{rules: "DEFAULT"}, rules},
		"this listener":         {SSL, listenerSettings{auth: "required"}, listenerSettings{rules: "DEFAULT", "listener.name.x." + rules: short}, short},
		"kstate does not ask":   {SSL, nil, listenerSettings{auth: "required", rules: "DEFAULT"}, auth},
		"Kerberos":              {SASLPlaintext, nil, listenerSettings{kerberosRulesSetting: "RULE:[1:$1]/L,DEFAULT"}, kerberosRulesSetting},
		"another builder":       {SSL, nil, listenerSettings{principalBuilderSetting: "com.example.Names"}, "com.example.Names"},
	} {
		got := NamingWarnings("X", c.p, Settings{Values: c.own}, c.brokers)
		if len(got) != min(len(c.want), 1) || !strings.Contains(strings.Join(got, ""), c.want) {
			t.Errorf("%s: %q", name, got)
		}
	}
}
