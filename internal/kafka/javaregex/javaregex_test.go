package javaregex

import (
	"strings"
	"testing"
)

// replaceAll compiles expr and replacement, and replaces every match in text.
func replaceAll(expr, replacement, text string) (string, error) {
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

// The wanted results come from Java's Matcher.replaceAll.
func TestReplaceAll(t *testing.T) {
	tests := []struct{ expr, replacement, text, want string }{
		{`^CN=(.*?),.*$`, `$1`, "CN=shop,O=example", "shop"},
		{`(?<user>\w+)@.*`, `${user}`, "ann@EXAMPLE.COM", "ann"},
		{`.*`, `x`, "ab", "xx"}, // the empty match at the end counts too
		{`b*`, `-`, "abé", "-a--é-"},
		{`^a`, `x`, "aaa", "xaa"},
		{`(a)`, `$11`, "a", "a1"}, // there is no group 11
		{`(a)`, `$1x`, "a", "ax"},
		{`a`, `\$1\\`, "a", `$1\`},
		{`(?i)cn=`, ``, "CN=x", "x"},
		{`(\w)+`, `$1`, "abc", "c"},
		{`\Qa.b\E`, `x`, "a.b axb", "x axb"},
	}
	for _, tt := range tests {
		got, err := replaceAll(tt.expr, tt.replacement, tt.text)
		if got != tt.want || err != nil {
			t.Errorf("replaceAll(%#q, %#q, %q) = %q, %v; want %q", tt.expr, tt.replacement, tt.text, got, err, tt.want)
		}
	}
}

func TestMatchesRequiresWholeText(t *testing.T) {
	pattern, err := Compile(`a|ab`)
	if err != nil {
		t.Fatal(err)
	}

	tests := map[string]bool{"a": true, "ab": true, "abc": false, "cab": false}
	for text, want := range tests {
		if got, err := pattern.Matches(text); got != want || err != nil {
			t.Errorf("Matches(%q) = %v, %v; want %v", text, got, err, want)
		}
	}
}

func TestReplaceFirst(t *testing.T) {
	pattern, err := Compile(`a|ab`)
	if err != nil {
		t.Fatal(err)
	}
	replacer, err := pattern.Replacer("x")
	if err != nil {
		t.Fatal(err)
	}

	const text, want = "abab", "xbab"
	if got, err := replacer.ReplaceFirst(text); got != want || err != nil {
		t.Errorf("ReplaceFirst(%q) = %q, %v; want %q", text, got, err, want)
	}
}

// Anything that Java would reject, or might evaluate differently from Go, must be an error.
func TestUnsupportedInputIsRejected(t *testing.T) {
	tests := []struct{ expr, replacement, text, wantErr string }{
		// Patterns.
		{`[a-z&&[^x]]`, ``, "a", "character class"},
		{`[a&&b]`, ``, "a", "character class"},
		{`\bx`, ``, "a", `\b`},
		{`(?=a)`, ``, "a", "(?=a"},
		{`a*+`, ``, "a", "needs Java's engine"},
		{`(a*)+`, ``, "a", "can be empty"},
		{`(?i)é`, ``, "a", "outside ASCII"},
		{`(?<n>a)(?<n>b)`, ``, "a", "same name"},

		// Replacements.
		{`(?:(a)|b)+`, `$1`, "ab", "inside a repetition"},
		{`(a)`, `$2`, "a", "names no group"},
		{`(a)`, `${b}`, "a", "the pattern lacks"},
		{`a`, `x\`, "a", "ends with a backslash"},

		// Texts: a line break, the Kelvin sign, and a character that takes two Java chars.
		{`.`, ``, "a\n", "U+000A"},
		{`(?i)k`, ``, "\u212a", "U+212A"},
		{`.`, ``, "\U0001F600", "U+1F600"},
	}
	for _, tt := range tests {
		got, err := replaceAll(tt.expr, tt.replacement, tt.text)
		if err == nil || !strings.Contains(err.Error(), tt.wantErr) {
			t.Errorf("replaceAll(%#q, %#q, %q) = %q, %v; want an error containing %q",
				tt.expr, tt.replacement, tt.text, got, err, tt.wantErr)
		}
	}
}

// A malformed config value may contain a password.
func TestCompileErrorOmitsPattern(t *testing.T) {
	for _, expr := range []string{`(s3cret`, `\bs3cret`, `(?=s3cret)`, `[s3cret`} {
		if _, err := Compile(expr); err == nil || strings.Contains(err.Error(), "s3cret") {
			t.Errorf("Compile(%#q): got error %v, want one that omits the secret", expr, err)
		}
	}
}
