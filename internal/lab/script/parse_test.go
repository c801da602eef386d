package script

import (
	"errors"
	"reflect"
	"slices"
	"strings"
	"testing"
)

// Parse must understand every example in docs/scenarios.md, and String must return it
// unchanged.
func TestTheExamplesOfWords(t *testing.T) {
	for _, w := range documented(t) {
		s, err := Parse("", w.example)
		if err != nil {
			s, err = Parse("", "start:\n"+w.example)
		}
		if err != nil {
			t.Errorf("%s: %v", w.form, err)
			continue
		}
		if printed := s.String(); !strings.Contains(printed, w.example) && w.form != "session TIME" && w.form != "file-delete TIME" {
			t.Errorf("%s is printed as\n%s", w.example, printed)
		}
	}
}

func TestConfigTakesSeveralSettings(t *testing.T) {
	for _, statement := range []string{"topic a 1x1 ", "topic a assignment 1,2 ", "start:\ncreate topic a 1x1 "} {
		want, err := Parse("", statement+"config a=1 config b=2 config c=3")
		if err != nil {
			t.Fatal(err)
		}

		for _, settings := range []string{"config a=1 b=2 c=3", `config a=1 "b=2" config c=3`} {
			got, err := Parse("", statement+settings)
			if err != nil || !got.Equal(want) {
				t.Errorf("%q: got %v, %v; want %v", statement+settings, got, err, want)
			}
		}

		if _, err := Parse("", statement+"a=1"); err == nil {
			t.Errorf("%q: got no error for a setting without the word config", statement)
		}
	}
}

func TestShippedScenariosAreWellFormed(t *testing.T) {
	for _, name := range Names() {
		s, err := Shipped(name)
		if err != nil {
			t.Error(err)
			continue
		}
		again, err := Parse(name, s.String())
		if err != nil || !again.Equal(s) {
			t.Errorf("%s is not the same after it was printed: %v\n%s", name, err, s)
		}
		if s.Title == "" || s.Goal == "" || len(s.Teaches) == 0 || len(s.Hints) == 0 || len(s.Reached) == 0 || len(s.Solution) == 0 {
			t.Errorf("%s lacks a title, goal, lesson, hint, goal or solution", name)
		}
	}
	if _, err := Shipped("no-such"); err == nil || !strings.Contains(err.Error(), "--list") {
		t.Errorf("a scenario that is not there: %v", err)
	}
}

// An error must say where it is, which word is wrong, and what is allowed there.
func TestParseErrors(t *testing.T) {
	for text, want := range map[string]string{
		"brokers none":              `x:1:9: "none" is not understood: expected how many brokers (a number from 1 to 50)`,
		"brokers 3\nbrokers 2":      `x:2:1: "brokers" is not understood: expected brokers once`,
		"brokrs 3":                  `expected title, goal, teaches, hint, brokers, broker, topic`,
		"brokers":                   `x:1:8: the line ends here: expected how many brokers`,
		"topic orders":              `x:1:13: the line ends here: expected partitions x replicas, like 3x2, or assignment`,
		"topic orders 3by2":         `"3by2" is not understood: expected partitions x replicas`,
		"topic a/b 1x1":             `x:1:7: "a/b" is not understood: expected a topic (`,
		"topic a 1x1\ntopic a 1x1":  `expected each topic once`,
		"topic a 1x1 config x":      `expected a setting like key=value`,
		"session 5":                 `expected a time like 500ms or 2s`,
		"protocol 4.0":              `expected a version like 2.4`,
		"broker 1":                  `expected rack, dirs or protocol`,
		"kill broker 1":             `"kill" is not understood: expected title`,
		"start:\nkill brokr 1":      `x:2:6: "brokr" is not understood: expected "broker"`,
		"start:\nkill broker one":   `"one" is not understood: expected a broker id`,
		"start:\nkill broker 1 now": `x:2:15: "now" is not understood: expected the end of the line`,
		"start:\nkil broker 1":      `expected cancel, clear, continue, create`,
		"start:\ntitle x":           `belongs before start:`,
		"say x":                     `say belongs after start: or solution:`,
		"title":                     `x:1:6: the line ends here: expected a text`,
		"start:\nexpect partition orders 0 Online":                  `expected a partition (`,
		"start:\nexpect partition orders-0 Onlin":                   `"Onlin" is not understood: expected New, Online, Offline or NonExistent`,
		"start:\nexpect leader orders-00 1":                         `it is written orders-0`,
		"start:\nexpect deletion a waiting because it":              `expected offline-replica, reassignment-in-progress or replica-deletion-failed`,
		"start:\nfault write /x answers OK":                         `expected NONODE, NODEEXISTS, BADVERSION, NOTEMPTY or NOAUTH`,
		"start:\nfault 2th write /x fence fails":                    `"2th" is not understood`,
		"start:\nfault every write /x lost before":                  `a request that is lost every time is retried forever; say which time`,
		"start:\nfault read /x fence fails":                         `only writes are fenced`,
		"start:\nfault step x do shut down broker 1":                `"shut" is not understood: expected kill, fail, cut`,
		"start:\nfault StopReplica to broker 1 dropped":             `"dropped" is not understood: expected do`,
		"start:\nfault StopReplica answered by broker 1 error NONE": `which NONE is not`,
		"start:\nuntil":               `expected a part of the step's text`,
		"start:\nwrite znode admin x": `expected the path of a znode (it begins with /`,
		"start:\nwrite znode /a \"x":  `expected text between two "`,
		"reached:\nkill broker 1":     `expected expect: the goal is made of expectations`,
		"title a\x1b[2J":              `expected printable UTF-8 text`,
		"title a\xff":                 `expected printable UTF-8 text`,
		"start: now":                  `expected the end of the line`,
		"":                            `x:1:1: the line ends here: expected a scenario, but the text is empty`,
		"\ufeff# only this\n":         `the text is empty`,
		"topic a 1x3\nbrokers 2":      `x:1:9: "1x3" is not understood: expected no more replicas than brokers, which are 2`,
		"topic a 1x4":                 `no more replicas than brokers, which are 3`,
		"topic a assignment 1,2;3,4":  `x:1:20: "1,2;3,4" is not understood: expected replicas on brokers 1 to 3`,
	} {
		_, err := Parse("x", text)
		var e *ParseError
		if !errors.As(err, &e) || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v\nwant %s", text, err, want)
		}
	}
}

func TestCommentsAndSpaceMeanNothing(t *testing.T) {
	if _, err := Parse("", "start:\n   kill broker 1#\n"); err == nil {
		t.Fatal("1# is not a broker id")
	}
	a, err := Parse("", "# a\n\n  title  One   two # three\r\nbrokers\t2 # of them\nstart:\n   kill broker 1 # now\n")
	if err != nil {
		t.Fatal(err)
	}
	b, err := Parse("", "title One two # three\nbrokers 2\nstart:\nkill broker 1")
	if err != nil || !a.Equal(b) || a.Title != "One two # three" {
		t.Errorf("%v, %v\n%s\n%s", err, a.Title, a, b)
	}
}

// If Parse understands a script, String must return a script that means the same.
func FuzzPrint(f *testing.F) {
	for _, w := range documented(f) {
		f.Add(w.example + "\nstart:\n" + w.example)
		f.Add("start:\n" + w.example + "\nreached:\nexpect faults hit\nsolution:\n" + w.example)
	}
	for _, name := range Names() {
		text, _ := Text(name)
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		s, err := Parse("f", text)
		if err != nil {
			return
		}
		printed := s.String()
		again, err := Parse("f", printed)
		if err != nil {
			t.Fatalf("%v\n%s", err, printed)
		}
		if !again.Equal(s) {
			t.Fatalf("it is not the same:\n%s\n%s", printed, again)
		}
	})
}

// Equal reports whether two scenarios are the same, apart from line numbers.
func (s *Scenario) Equal(o *Scenario) bool {
	a, b := *s, *o
	for _, x := range []*Scenario{&a, &b} {
		for _, part := range []*[]Line{&x.Start, &x.Reached, &x.Solution} {
			*part = slices.Clone(*part)
			for i := range *part {
				(*part)[i].Number = 0
			}
		}
	}
	a.Name, b.Name = "", ""
	a.settingLines, b.settingLines = nil, nil
	return reflect.DeepEqual(a, b)
}

func TestCommentsMayHaveAnyEncoding(t *testing.T) {
	s, err := Parse("gbk", "# \xd6\xd0\xce\xc4\nstart:\nwait idle # \u0081\\\n")
	if err != nil || len(s.Start) != 1 {
		t.Errorf("%+v, %v", s, err)
	}
	if _, err := Parse("prose", "title a # \x1b[2J"); err == nil {
		t.Error("a title, in which # begins no comment, may have an escape sequence")
	}
}

func TestReplacementCharacterHidesNoControlCharacter(t *testing.T) {
	if _, err := Parse("x", "title a\ufffd"); err != nil {
		t.Errorf("a title with U+FFFD: got %v, want no error", err)
	}

	for _, text := range []string{"title a\ufffd\x1b[2J", "title a\ufffd\xff"} {
		_, err := Parse("x", text)
		var e *ParseError
		if !errors.As(err, &e) || e.Column != 9 || e.Want != "printable UTF-8 text" {
			t.Errorf("%q: got %v, want an error about unprintable text in column 9", text, err)
		}
	}
}
