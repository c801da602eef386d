package javaregex

import (
	"strings"
	"testing"
)

// replaced compiles a pattern and a replacement, and applies them to every match.
func replaced(expr, replacement, text string) (string, error) {
	p, err := Compile(expr)
	if err != nil {
		return "", err
	}
	r, err := p.Replacer(replacement)
	if err != nil {
		return "", err
	}
	return r.ReplaceAll(text)
}

// The results are those of Java's Matcher.replaceAll.
func TestReplaceAll(t *testing.T) {
	for _, c := range []struct{ expr, replacement, text, want string }{
		{`^CN=(.*?),.*$`, `$1`, "CN=shop,O=example", "shop"},
		{`(?<user>\w+)@.*`, `${user}`, "ann@EXAMPLE.COM", "ann"},
		{`.*`, `x`, "ab", "xx"},
		{`b*`, `-`, "abé", "-a--é-"},
		{`^a`, `x`, "aaa", "xaa"},
		{`(a)`, `$11`, "a", "a1"},
		{`(a)`, `$1x`, "a", "ax"},
		{`a`, `\$1\\`, "a", `$1\`},
		{`(?i)cn=`, ``, "CN=x", "x"},
		{`(\w)+`, `$1`, "abc", "c"},
		{`\Qa.b\E`, `x`, "a.b axb", "x axb"},
	} {
		if got, err := replaced(c.expr, c.replacement, c.text); got != c.want || err != nil {
			t.Errorf("%q with %s replaced by %s is %q, %v; want %q", c.text, c.expr, c.replacement, got, err, c.want)
		}
	}
}

func TestMatchesAndReplaceFirst(t *testing.T) {
	p, err := Compile(`a|ab`)
	if err != nil {
		t.Fatal(err)
	}
	for text, want := range map[string]bool{"a": true, "ab": true, "abc": false, "cab": false} {
		if got, err := p.Matches(text); got != want || err != nil {
			t.Errorf("%q matches: %v, %v", text, got, err)
		}
	}
	r, err := p.Replacer("x")
	if err != nil {
		t.Fatal(err)
	}
	if got, err := r.ReplaceFirst("abab"); got != "xbab" || err != nil {
		t.Errorf("got %q, %v", got, err)
	}
}

func TestWhatJavaWouldReadDifferentlyIsRefused(t *testing.T) {
	for _, c := range []struct{ expr, replacement, text, want string }{
		{`[a-z&&[^x]]`, ``, "a", "character class"},
		{`[a&&b]`, ``, "a", "character class"},
		{`\bx`, ``, "a", `\b`},
		{`(?=a)`, ``, "a", "(?=a"},
		{`a*+`, ``, "a", "needs Java's engine"},
		{`(a*)+`, ``, "a", "can be empty"},
		{`(?i)é`, ``, "a", "outside ASCII"},
		{`(?<n>a)(?<n>b)`, ``, "a", "same name"},
		{`(?:(a)|b)+`, `$1`, "ab", "inside a repetition"},
		{`(a)`, `$2`, "a", "names no group"},
		{`(a)`, `${b}`, "a", "the pattern lacks"},
		{`a`, `x\`, "a", "ends with a backslash"},
		{`.`, ``, "a\n", "U+000A"},
		{`(?i)k`, ``, "\u212a", "U+212A"},
		{`.`, ``, "\U0001F600", "U+1F600"},
	} {
		if got, err := replaced(c.expr, c.replacement, c.text); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%q with %s replaced by %s is %q, %v; want an error with %q", c.text, c.expr, c.replacement, got, err, c.want)
		}
	}
}

func TestAnErrorDoesNotRepeatThePattern(t *testing.T) {
	for _, expr := range []string{`(s3cret`, `\bs3cret`, `(?=s3cret)`, `[s3cret`} {
		if _, err := Compile(expr); err == nil || strings.Contains(err.Error(), "s3cret") {
			t.Errorf("%s: %v", expr, err)
		}
	}
}
