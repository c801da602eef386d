package shell

import (
	"encoding/json"
	"slices"
	"testing"
)

func TestArgsKeepValuesApartFromQuoting(t *testing.T) {
	args := slices.Concat(
		Literals("tool", "it's mine"),
		Option("--file", Quoted("plain")),
		Option("--set", Concat(Literal("key="), Quoted("a b"))),
		Args{Unquoted("server.log*")},
	)

	wantValues := []string{"tool", "it's mine", "--file", "plain", "--set", "key=a b", "server.log*"}
	if got := args.Values(); !slices.Equal(got, wantValues) {
		t.Errorf("got the values %q, want %q", got, wantValues)
	}

	wantLine := "tool " + Quote("it's mine") + " --file " + Quote("plain") +
		" --set key=" + Quote("a b") + " server.log*"
	if got := args.String(); got != wantLine {
		t.Errorf("got the line %s, want %s", got, wantLine)
	}
}

func TestStartsWithComparesWholeArguments(t *testing.T) {
	tests := []struct {
		args Args
		want bool
	}{
		{Literals("kstate", "why"), true},
		{Literals("kstate", "why", "controller"), true},
		{Literals("kstate", "whys"), false},
		{Literals("kstate why"), false},
		{nil, false},
	}
	for _, tt := range tests {
		if got := tt.args.StartsWith("kstate", "why"); got != tt.want {
			t.Errorf("%q: got %v, want %v", tt.args.Values(), got, tt.want)
		}
	}
}

func TestArgsAreOneStringInJSON(t *testing.T) {
	args := Literals("tool", "a b")
	want, _ := json.Marshal(args.String())

	data, err := json.Marshal(args)
	if err != nil || string(data) != string(want) {
		t.Fatalf("got %s and the error %v, want %s", data, err, want)
	}

	var decoded Args
	if err := json.Unmarshal(data, &decoded); err != nil || decoded.String() != args.String() {
		t.Errorf("decoded %s with the error %v, want %s", decoded, err, args)
	}
}
