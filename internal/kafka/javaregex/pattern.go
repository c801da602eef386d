package javaregex

import (
	"errors"
	"fmt"
	"regexp"
	"regexp/syntax"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// A Pattern is a compiled regular expression. Java: java.util.regex.Pattern.
type Pattern struct {
	// The expression is compiled in three forms, because Go's regexp has no calls to match a whole
	// text or to resume a search at an offset.
	anywhere       *regexp.Regexp // the expression as it is
	whole          *regexp.Regexp // anchored at both ends
	afterFirstChar *regexp.Regexp // any one character, and then the expression as group 1

	// loopedGroups lists the capturing groups inside a repetition. A replacement must not use them,
	// because Java can keep the text that they captured in an abandoned iteration.
	loopedGroups []int
}

// Compile parses a regular expression in Java's syntax. It returns an error if expr is invalid or
// might behave differently in Go.
func Compile(expr string) (*Pattern, error) {
	if err := checkSyntax(expr); err != nil {
		return nil, err
	}
	tree, err := syntax.Parse(expr, syntax.Perl)
	if err != nil {
		return nil, withoutExpression(err)
	}
	if repeatsEmpty(tree) {
		return nil, errors.New("kstate cannot evaluate a repetition of what can be empty, such as (a*)+, as Java does")
	}

	p := &Pattern{loopedGroups: findLoopedGroups(tree)}
	var anywhereErr, wholeErr, afterErr error
	p.anywhere, anywhereErr = regexp.Compile(expr)
	p.whole, wholeErr = regexp.Compile(`\A(?:` + expr + `)\z`)
	p.afterFirstChar, afterErr = regexp.Compile(`.(` + expr + `)`)
	if err := errors.Join(anywhereErr, wholeErr, afterErr); err != nil {
		return nil, withoutExpression(err)
	}

	// Go accepts duplicate group names, but Java doesn't.
	for i, name := range p.anywhere.SubexpNames() {
		if name != "" && p.anywhere.SubexpIndex(name) != i {
			return nil, errors.New("two groups of the pattern have the same name")
		}
	}
	return p, nil
}

// withoutExpression rewrites a syntax error so that it doesn't quote the expression, which may
// contain a password.
func withoutExpression(err error) error {
	if invalid, ok := errors.AsType[*syntax.Error](err); ok {
		return fmt.Errorf("the pattern is invalid, or needs Java's engine: %s", invalid.Code)
	}
	return err
}

// Groups returns the number of capturing groups in the pattern.
func (p *Pattern) Groups() int { return p.anywhere.NumSubexp() }

// Matches reports whether the entire text matches the pattern. It returns an error if text contains
// a character that Go and Java treat differently. Java: Matcher.matches.
func (p *Pattern) Matches(text string) (bool, error) {
	if err := checkText(text); err != nil {
		return false, err
	}
	return p.whole.MatchString(text), nil
}

// find returns the first match that starts at offset or later, or nil. The result holds a start and
// an end index for each group, as that of FindStringSubmatchIndex does. Java: Matcher.find.
func (p *Pattern) find(text string, offset int) []int {
	if offset == 0 {
		return p.anywhere.FindStringSubmatchIndex(text)
	}

	// In text[offset:], ^ would match at the offset. So start one character earlier, with the form
	// of the expression that skips a character.
	_, previousSize := utf8.DecodeLastRuneInString(text[:offset])
	searchStart := offset - previousSize
	indexes := p.afterFirstChar.FindStringSubmatchIndex(text[searchStart:])
	if indexes == nil {
		return nil
	}

	// Drop the pair of group 0, which includes the skipped character, and make the others relative
	// to text. A group that took no part in the match keeps its negative indexes.
	indexes = indexes[2:]
	for i := range indexes {
		if indexes[i] >= 0 {
			indexes[i] += searchStart
		}
	}
	return indexes
}

// checkText returns an error if text has a character that the two engines treat differently.
func checkText(text string) error {
	const longS, kelvinSign = '\u017f', '\u212a'
	for _, r := range text {
		// The engines disagree on these in ., $ and \s.
		controlOrLineEnd := unicode.In(r, unicode.Cc, unicode.Zl, unicode.Zp)
		// This covers invalid UTF-8 and the characters that take two of Java's chars.
		invalidOrWide := r >= utf8.RuneError
		// Only Go takes these for s and k when it ignores case.
		foldsToASCII := r == longS || r == kelvinSign

		if controlOrLineEnd || invalidOrWide || foldsToASCII {
			return fmt.Errorf("kstate cannot match the character %U as Java does", r)
		}
	}
	return nil
}

// These match the pieces of a pattern that mean the same in Java and in Go.
const (
	// An escape such as \d or \p{Lu}, or escaped ASCII punctuation such as \. or \$.
	sharedEscape = `\\[dDsSwWtnr]|\\[pP]\{(?:L[lu]?|Nd?)\}|\\[ -/:-@\[-\x60{-~]`
	// A character class with no other class inside, such as [a-z] or [^\d,].
	sharedClass = `\[\^?(?:` + sharedEscape + `|[^\\\[\]])+\]`

	sharedGroup  = `\(\?(?:i?:|<[a-zA-Z][a-zA-Z0-9]*>)`      // (?: or (?i: or (?<name>
	sharedCount  = `\{(?:0|[1-9]\d*)(?:,(?:0|[1-9]\d*)?)?\}` // {2} or {2,} or {2,5}
	sharedQuote  = `\\Q[^\\]+\\E`                            // \Qa.b\E
	sharedAnchor = `\\[Az]`                                  // \A or \z
	sharedChar   = `[^\\\[{]`                                // any single character but \, [ and {
)

var (
	// sharedPiece matches one shared piece at the start of a text.
	sharedPiece = regexp.MustCompile(`^(?:` + strings.Join([]string{
		sharedEscape, sharedClass, sharedGroup, sharedCount, sharedQuote, sharedAnchor, sharedChar,
	}, "|") + `)`)

	leadingFlags = regexp.MustCompile(`^\^?\(\?[is]+\)`)     // (?i) or ^(?is) at the start
	ignoresCase  = regexp.MustCompile(`\(\?s*i`)             // (?i or (?si anywhere
	beyondASCII  = regexp.MustCompile(`[[:^ascii:]]|\\[pP]`) // é or \p
)

// checkSyntax returns an error unless expr consists of shared pieces. Go's parser is not enough,
// because it accepts much of Java's other syntax with a different meaning, such as [a-z&&[^x]].
func checkSyntax(expr string) error {
	if ignoresCase.MatchString(expr) && beyondASCII.MatchString(expr) {
		return errors.New(`kstate cannot evaluate (?i) as Java does in a pattern with \p or characters outside ASCII`)
	}

	rest := strings.TrimPrefix(expr, leadingFlags.FindString(expr))
	for rest != "" {
		piece := sharedPiece.FindString(rest)
		unknownGroup := piece == "(" && strings.HasPrefix(rest, "(?")
		unknownClass := piece == "" && rest[0] == '['
		classIntersection := strings.HasPrefix(piece, "[") && strings.Contains(piece, "&&")

		switch {
		case unknownGroup:
			return fmt.Errorf("kstate cannot evaluate %.4s... as Java does", rest)
		case unknownClass, classIntersection:
			return errors.New(`kstate cannot evaluate a character class as Java does if it is unclosed, or has [, && or an unusual escape in it`)
		case piece == "":
			return fmt.Errorf("kstate cannot evaluate %.2s as Java does", rest)
		}
		rest = rest[len(piece):]
	}
	return nil
}

// repeatsEmpty reports whether re has a repetition whose body can match the empty string. The two
// engines end such a loop differently.
func repeatsEmpty(re *syntax.Regexp) bool {
	if isRepetition(re) && mayBeEmpty(re.Sub[0]) {
		return true
	}
	return slices.ContainsFunc(re.Sub, repeatsEmpty)
}

// findLoopedGroups returns the numbers of the capturing groups inside re's repetitions. It omits a
// group that is itself the body of an outermost repetition, because both engines give that group
// the text of the last iteration. So for ((a)b)+, it returns only group 2.
func findLoopedGroups(re *syntax.Regexp) []int {
	if isRepetition(re) {
		body := re.Sub[0]
		if body.Op == syntax.OpCapture {
			body = body.Sub[0]
		}
		return capturingGroups(body)
	}

	var groups []int
	for _, sub := range re.Sub {
		groups = append(groups, findLoopedGroups(sub)...)
	}
	return groups
}

// capturingGroups returns the numbers of all capturing groups in re, including re itself.
func capturingGroups(re *syntax.Regexp) []int {
	var groups []int
	if re.Op == syntax.OpCapture {
		groups = append(groups, re.Cap)
	}
	for _, sub := range re.Sub {
		groups = append(groups, capturingGroups(sub)...)
	}
	return groups
}

func isRepetition(re *syntax.Regexp) bool {
	return re.Op == syntax.OpStar || re.Op == syntax.OpPlus || re.Op == syntax.OpRepeat
}

// mayBeEmpty reports whether re can match without consuming a character.
func mayBeEmpty(re *syntax.Regexp) bool {
	switch re.Op {
	case syntax.OpLiteral, syntax.OpCharClass, syntax.OpAnyChar, syntax.OpAnyCharNotNL, syntax.OpNoMatch:
		return false
	case syntax.OpCapture, syntax.OpPlus, syntax.OpAlternate:
		return slices.ContainsFunc(re.Sub, mayBeEmpty)
	case syntax.OpRepeat:
		return re.Min == 0 || mayBeEmpty(re.Sub[0])
	case syntax.OpConcat:
		for _, sub := range re.Sub {
			if !mayBeEmpty(sub) {
				return false
			}
		}
	}
	return true
}
