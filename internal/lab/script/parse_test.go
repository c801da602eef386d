package script

import (
	"errors"
	"reflect"
	"slices"
	"strings"
	"testing"
)

func mustParse(t *testing.T, text string) *Scenario {
	t.Helper()
	scenario, err := Parse("", text)
	if err != nil {
		t.Fatalf("Parse(%q): %v", text, err)
	}
	return scenario
}

// sameScenario reports whether two scenarios are equal, apart from their names and line numbers.
func sameScenario(a, b *Scenario) bool {
	return reflect.DeepEqual(withoutPositions(*a), withoutPositions(*b))
}

func withoutPositions(s Scenario) Scenario {
	s.Name = ""
	s.settingLines = nil
	s.Start = withoutLineNumbers(s.Start)
	s.Reached = withoutLineNumbers(s.Reached)
	s.Solution = withoutLineNumbers(s.Solution)
	return s
}

func withoutLineNumbers(lines []Line) []Line {
	lines = slices.Clone(lines)
	for i := range lines {
		lines[i].Number = 0
	}
	return lines
}

// checkRoundTrip checks that printing a scenario and parsing the result gives the same scenario.
func checkRoundTrip(t *testing.T, scenario *Scenario) {
	t.Helper()
	printed := scenario.String()
	if parsed := mustParse(t, printed); !sameScenario(parsed, scenario) {
		t.Errorf("after printing and parsing: got\n%s\nwant\n%s", parsed, printed)
	}
}

// FuzzPrint checks that any scenario that parses keeps its meaning when it is printed.
func FuzzPrint(f *testing.F) {
	for _, row := range readDocRows(f) {
		f.Add(row.example + "\nstart:\n" + row.example)
		f.Add("start:\n" + row.example + "\nreached:\nexpect faults hit\nsolution:\n" + row.example)
	}
	for _, name := range Names() {
		text, _ := Text(name)
		f.Add(text)
	}

	f.Fuzz(func(t *testing.T, text string) {
		if scenario, err := Parse("f", text); err == nil {
			checkRoundTrip(t, scenario)
		}
	})
}

func TestShippedScenariosAreWellFormed(t *testing.T) {
	for _, name := range Names() {
		t.Run(name, func(t *testing.T) {
			scenario, err := Shipped(name)
			if err != nil {
				t.Fatal(err)
			}

			checkRoundTrip(t, scenario)
			lengths := map[string]int{
				"title":     len(scenario.Title),
				"goal":      len(scenario.Goal),
				"teaches":   len(scenario.Teaches),
				"hint":      len(scenario.Hints),
				"reached:":  len(scenario.Reached),
				"solution:": len(scenario.Solution),
			}
			for part, length := range lengths {
				if length == 0 {
					t.Errorf("the scenario has no %q", part)
				}
			}
		})
	}
}

func TestUnknownShippedScenarioSuggestsList(t *testing.T) {
	_, err := Shipped("no-such")
	if err == nil || !strings.Contains(err.Error(), "--list") {
		t.Errorf("got %v, want an error that mentions --list", err)
	}
}

func TestConfigTakesSeveralSettings(t *testing.T) {
	statements := []string{"topic a 1x1 ", "topic a assignment 1,2 ", "start:\ncreate topic a 1x1 "}
	for _, statement := range statements {
		want := mustParse(t, statement+"config a=1 config b=2 config c=3")

		for _, settings := range []string{"config a=1 b=2 c=3", `config a=1 "b=2" config c=3`} {
			if got := mustParse(t, statement+settings); !sameScenario(got, want) {
				t.Errorf("%q: got %v, want %v", statement+settings, got, want)
			}
		}

		if _, err := Parse("", statement+"a=1"); err == nil {
			t.Errorf("%q: got no error for a setting without the word config", statement)
		}
	}
}

func TestCommentsAndExtraSpaceAreIgnored(t *testing.T) {
	got := mustParse(t, "# a\n\n  title  One   two # three\r\nbrokers\t2 # of them\nstart:\n   kill broker 1 # now\n")

	want := mustParse(t, "title One two # three\nbrokers 2\nstart:\nkill broker 1")
	if !sameScenario(got, want) {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}

	// In free text such as a title, # doesn't start a comment.
	if wantTitle := "One two # three"; got.Title != wantTitle {
		t.Errorf("title: got %q, want %q", got.Title, wantTitle)
	}
}

func TestHashInsideWordStartsNoComment(t *testing.T) {
	if _, err := Parse("", "start:\n   kill broker 1#\n"); err == nil {
		t.Error(`"1#" was accepted as a broker ID, want an error`)
	}
}

func TestCommentsMayHaveAnyEncoding(t *testing.T) {
	// The first comment is in GBK, and the second has a control character.
	scenario := mustParse(t, "# \xd6\xd0\xce\xc4\nstart:\nwait idle # \u0081\\\n")
	if len(scenario.Start) != 1 {
		t.Errorf("got %d lines after start:, want 1", len(scenario.Start))
	}

	// In a title, # doesn't start a comment, so the rest of the line must be printable.
	if _, err := Parse("", "title a # \x1b[2J"); err == nil {
		t.Error("a title with an escape sequence was accepted, want an error")
	}
}

func TestReplacementCharacterHidesNoControlCharacter(t *testing.T) {
	mustParse(t, "title a\ufffd")

	for _, text := range []string{"title a\ufffd\x1b[2J", "title a\ufffd\xff"} {
		_, err := Parse("x", text)
		parseErr, ok := errors.AsType[*ParseError](err)
		if !ok || parseErr.Column != 9 || parseErr.Want != "printable UTF-8 text" {
			t.Errorf("%q: got %v, want an error about unprintable text in column 9", text, err)
		}
	}
}
