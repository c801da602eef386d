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

// This test compares kstate's handling of ssl.principal.mapping.rules with Kafka's
// SslPrincipalMapper. Kafka must confirm the tables in mapping_test.go, and must produce the same
// user as kstate for random rules that kstate accepts.
func TestRealPrincipalMapper(t *testing.T) {
	jars := realkafka.Require(t, "3.9.2")
	tableCases := slices.Concat(supportedMappings, javaOnlyMappings)
	generator := mappingGenerator{rand.New(rand.NewPCG(1, 2))}
	randomCases := generator.cases(rounds.Of(20_000, 200_000))

	// Run all the cases in a single JVM.
	kafkaUsers := mapWithKafka(t, jars, slices.Concat(tableCases, randomCases))

	for i, tt := range tableCases {
		if kafkaUsers[i] != tt.user {
			t.Errorf("in Kafka, %s maps %q to %q, but the table has %q", tt.rules, tt.subject, kafkaUsers[i], tt.user)
		}
	}

	const maxMismatches = 20
	var mapped, mismatches int
	for i, tt := range randomCases {
		want := kafkaUsers[len(tableCases)+i]
		if want != rejected {
			mapped++
		}
		if tt.user != want {
			t.Errorf("%s maps %q to %q, want %q as in Kafka", tt.rules, tt.subject, tt.user, want)
			mismatches++
		}
		if mismatches == maxMismatches {
			t.FailNow()
		}
	}

	t.Logf("%d table cases; %d random cases, of which %d produce a user", len(tableCases), len(randomCases), mapped)
	if mapped < len(randomCases)/10 {
		t.Error("want at least a tenth of the random cases to produce a user, for a meaningful comparison")
	}
}

// mapWithKafka returns the user that Kafka produces for each case, or rejected.
func mapWithKafka(t *testing.T, jars *realkafka.Jars, cases []mappingCase) []string {
	t.Helper()
	var input strings.Builder
	for _, tt := range cases {
		rules := base64.StdEncoding.EncodeToString([]byte(tt.rules))
		subject := base64.StdEncoding.EncodeToString([]byte(tt.subject))
		fmt.Fprintln(&input, rules, subject)
	}

	output, err := jars.Tool(t, input.String(), "testdata/Mapper.java")
	if err != nil {
		t.Fatal(err)
	}

	// Each line is either "!" for a failure, or "=" and the user in Base64.
	var users []string
	for line := range strings.FieldsSeq(output) {
		if line == "!" {
			users = append(users, rejected)
			continue
		}
		user, err := base64.StdEncoding.DecodeString(line[1:])
		if err != nil {
			t.Fatal(err)
		}
		users = append(users, string(user))
	}
	if len(users) != len(cases) {
		t.Fatalf("got %d results from Kafka, want %d", len(users), len(cases))
	}
	return users
}

// The pieces of random rules and subjects. A piece that is listed repeatedly is more likely.
var (
	patternAtoms = []string{
		"a", "b", "A", "é", ",", "=", ".", ".", ".",
		`\.`, `\/`, `\w`, `\W`, `\s`, `\d`, `\S`, `\p{L}`, `\P{Lu}`, `\Qa.\E`,
		"[ab]", "[^,]", "[a-z=]", `[\w-.]`, `[^\W_]`, "[-a]", "[a-]", "[a^]", "[^^]", "[a&]", `[\]-a]`,
		"]", "}", "^", "$", `\A`, `\z`, "|",
	}
	groupOpeners      = []string{"(", "(", "(", "(?:", "(?i:", "(?<n>"}
	quantifiers       = []string{"", "", "", "*", "*", "+", "?", "*?", "+?", "??", "{2}", "{0,2}", "{1,}?"}
	replacementPieces = []string{"$0", "$1", "$1", "$2", "$3", "${n}", "x", "1", "-", `\$`, `\\`, `\/`, "ß", ","}
	subjectCharacters = []string{"a", "a", "b", "A", "B", "é", "É", ",", "=", ".", " ", "1", "-", "/"}
)

type mappingGenerator struct{ rand *rand.Rand }

// cases returns at least n random cases whose rules kstate accepts, with the users that it produces.
func (g mappingGenerator) cases(n int) []mappingCase {
	const subjectsPerRule = 4
	var cases []mappingCase
	for len(cases) < n {
		rule := g.rule()
		if _, err := newPrincipalMapper(rule); err != nil {
			continue
		}
		for range subjectsPerRule {
			subject := g.concatUpTo(6, subjectCharacters)
			user, _ := mapSubject(rule, subject) // after an error, user is rejected
			cases = append(cases, mappingCase{rules: rule, subject: subject, user: user})
		}
	}
	return cases
}

func (g mappingGenerator) rule() string {
	replacement := g.concatUpTo(3, replacementPieces)
	pattern := g.pick("", "", "^", "(?i)") + g.pattern(2) + g.pick("", ".*", "(.*)", ".*?$")
	letterCase := g.pick("", "", "L", "U")
	return fmt.Sprintf("RULE:%s/%s/%s", pattern, replacement, letterCase)
}

// pattern returns a regular expression whose groups are nested at most depth deep.
func (g mappingGenerator) pattern(depth int) string {
	var pattern string
	for range g.rand.IntN(4) {
		atom := g.pick(patternAtoms...)
		if depth > 0 && g.rand.IntN(3) == 0 {
			atom = g.pick(groupOpeners...) + g.pattern(depth-1) + ")"
		}
		pattern += atom + g.pick(quantifiers...)
	}
	return pattern
}

// concatUpTo joins between zero and limit random pieces.
func (g mappingGenerator) concatUpTo(limit int, pieces []string) string {
	var text string
	for range g.rand.IntN(limit + 1) {
		text += g.pick(pieces...)
	}
	return text
}

func (g mappingGenerator) pick(choices ...string) string { return choices[g.rand.IntN(len(choices))] }
