//go:build real

package security

import (
	"encoding/base64"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/rounds"
)

// Kafka gives the answers in the tables. On random rules, kstate gives Kafka's answer unless it refuses the rules.
func TestRealPrincipalMapper(t *testing.T) {
	jars := realkafka.Require(t, "3.9.2")
	table := slices.Concat(mappings, beyondKstate)
	drawn := drawMappings(rand.New(rand.NewPCG(1, 2)), rounds.Of(20_000, 200_000))
	kafka := mapWithKafka(t, jars, slices.Concat(table, drawn))
	for i, m := range table {
		if kafka[i] != m.user {
			t.Errorf("Kafka: %s maps %q to %q, not to %q", m.rules, m.name, kafka[i], m.user)
		}
	}
	mapped, wrong := 0, 0
	for i, m := range drawn {
		want := kafka[len(table)+i]
		if want != refused {
			mapped++
		}
		if m.user != want {
			t.Errorf("%s maps %q to %q, and in Kafka to %q", m.rules, m.name, m.user, want)
			wrong++
		}
		if wrong == 20 {
			t.FailNow()
		}
	}
	t.Logf("%d rows of the tables; %d random cases, of which %d have a user", len(table), len(drawn), mapped)
	if mapped < len(drawn)/10 {
		t.Error("too few rules match their name")
	}
}

// drawMappings makes rules that kstate accepts, with its answers.
func drawMappings(r *rand.Rand, n int) (drawn []mapping) {
	one := func(choices ...string) string { return choices[r.IntN(len(choices))] }
	some := func(limit int, piece func() string) (text string) {
		for range r.IntN(limit + 1) {
			text += piece()
		}
		return text
	}
	var pattern func(depth int) string
	pattern = func(depth int) string {
		return some(3, func() string {
			atom := one("a", "b", "A", "é", ",", "=", ".", ".", ".", `\.`, `\/`, `\w`, `\W`, `\s`, `\d`, `\S`, `\p{L}`, `\P{Lu}`, `\Qa.\E`,
				"[ab]", "[^,]", "[a-z=]", `[\w-.]`, `[^\W_]`, "[-a]", "[a-]", "[a^]", "[^^]", "[a&]", `[\]-a]`, "]", "}", "^", "$", `\A`, `\z`, "|")
			if depth > 0 && r.IntN(3) == 0 {
				atom = one("(", "(", "(", "(?:", "(?i:", "(?<n>") + pattern(depth-1) + ")"
			}
			return atom + one("", "", "", "*", "*", "+", "?", "*?", "+?", "??", "{2}", "{0,2}", "{1,}?")
		})
	}
	for len(drawn) < n {
		replacement := some(3, func() string {
			return one("$0", "$1", "$1", "$2", "$3", "${n}", "x", "1", "-", `\$`, `\\`, `\/`, "ß", ",")
		})
		rules := fmt.Sprintf("RULE:%s%s%s/%s/%s", one("", "", "^", "(?i)"), pattern(2), one("", ".*", "(.*)", ".*?$"), replacement, one("", "", "L", "U"))
		if _, err := newPrincipalMapper(rules); err != nil {
			continue
		}
		for range 4 {
			name := some(6, func() string { return one("a", "a", "b", "A", "B", "é", "É", ",", "=", ".", " ", "1", "-", "/") })
			user, _ := mapName(rules, name) // the user shows an error
			drawn = append(drawn, mapping{rules, name, user})
		}
	}
	return drawn
}

func mapWithKafka(t *testing.T, jars *realkafka.Jars, cases []mapping) (users []string) {
	var in strings.Builder
	for _, m := range cases {
		fmt.Fprintln(&in, base64.StdEncoding.EncodeToString([]byte(m.rules)), base64.StdEncoding.EncodeToString([]byte(m.name)))
	}
	out, err := jars.Tool(t, in.String(), "testdata/Mapper.java")
	if err != nil {
		t.Fatal(err)
	}
	for _, line := range strings.Fields(out) {
		user, err := base64.StdEncoding.DecodeString(line[1:])
		if err != nil {
			t.Fatal(err)
		}
		if line == "!" {
			user = []byte(refused)
		}
		users = append(users, string(user))
	}
	if len(users) != len(cases) {
		t.Fatalf("%d answers to %d cases", len(users), len(cases))
	}
	return users
}
