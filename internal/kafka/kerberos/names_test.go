package kerberos

import (
	"slices"
	"strings"
	"testing"

	"kstate/internal/util/limit"
)

// The rules have the syntax of Kafka's sasl.kerberos.principal.to.local.rules.
func TestShortNames(t *testing.T) {
	namer := must(NewShortNamer("A.TEST", []string{
		`RULE:[1:$1@$0](.*@B\.TEST)s/@.*///L`,
		`RULE:[2:$2-$1](h-.*)s/(.)-/$1_/`,
		`RULE:[3:$1]s/a/o/g/U`,
		`RULE:[1:$1@$0](.*@C)`,
		"DEFAULT",
	}))

	tests := []struct {
		name, principal string
		want            string
		wantErr         bool
	}{
		{name: "lower case", principal: "Ann@B.TEST", want: "ann"},
		{name: "replace first match", principal: "a-b/h@X", want: "h_a-b"},
		{name: "replace all matches and upper case", principal: "anna/b/c@X", want: "ONNO"},
		{name: "default rule", principal: "kafka/x@A.TEST", want: "kafka"},
		{name: "no rule applies", principal: "kafka/x@B.TEST", wantErr: true},
		{name: "result still has a realm", principal: "ann@C", wantErr: true},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			got, err := namer.ShortName(ParsePrincipal(tt.principal))
			if got != tt.want || (err != nil) != tt.wantErr {
				t.Errorf("ShortName(%s) = %q, %v; want %q, error: %v", tt.principal, got, err, tt.want, tt.wantErr)
			}
		})
	}
}

func TestNewShortNamerIdentifiesBadRule(t *testing.T) {
	_, err := NewShortNamer("", []string{"DEFAULT", "RULE:ann"})
	if want := "rule 2:"; err == nil || !strings.HasPrefix(err.Error(), want) {
		t.Errorf("got error %v, want one starting with %q", err, want)
	}
}

func TestNameRulesHaveSizeLimit(t *testing.T) {
	rules := slices.Repeat([]string{"DEFAULT"}, int(limit.NameRules.Max)/len("DEFAULT"))

	if _, err := NewShortNamer("EXAMPLE.COM", rules); !limit.Exceeded(err) {
		t.Errorf("got %v, want the limit's error", err)
	}
}
