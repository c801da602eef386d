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
	anywhere       *regexp.Regexp
	whole          *regexp.Regexp
	afterFirstChar *regexp.Regexp // skips one character, so that ^ cannot match; its group 1 is the match
	loopedGroups   []int          // groups inside a repetition, where Java can keep the text of an abandoned round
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
	p := &Pattern{}
	if err := p.checkLoops(tree, false); err != nil {
		return nil, err
	}
	var errs [3]error
	p.anywhere, errs[0] = regexp.Compile(expr)
	p.whole, errs[1] = regexp.Compile(`\A(?:` + expr + `)\z`)
	p.afterFirstChar, errs[2] = regexp.Compile(`.(` + expr + `)`)
	if err := errors.Join(errs[:]...); err != nil {
		return nil, withoutExpression(err)
	}
	for i, name := range p.anywhere.SubexpNames() {
		if name != "" && p.anywhere.SubexpIndex(name) != i {
			return nil, errors.New("two groups of the pattern have the same name")
		}
	}
	return p, nil
}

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

// find returns the groups of the first match that begins at an offset or later, or nil. Java: Matcher.find.
func (p *Pattern) find(text string, offset int) []int {
	if offset == 0 {
		return p.anywhere.FindStringSubmatchIndex(text)
	}
	_, size := utf8.DecodeLastRuneInString(text[:offset])
	groups := p.afterFirstChar.FindStringSubmatchIndex(text[offset-size:])
	if groups == nil {
		return nil
	}
	for i := range groups {
		if groups[i] >= 0 {
			groups[i] += offset - size
		}
	}
	return groups[2:]
}

// checkText refuses the characters that the two engines treat differently: line ends and other control characters
// (., $ and \s), those that take two of Java's chars, and the two that only Go folds to ASCII letters.
func checkText(text string) error {
	const longS, kelvinSign = '\u017f', '\u212a'
	for _, r := range text {
		if unicode.In(r, unicode.Cc, unicode.Zl, unicode.Zp) || r >= utf8.RuneError || r == longS || r == kelvinSign {
			return fmt.Errorf("kstate cannot match the character %U as Java does", r)
		}
	}
	return nil
}

// The pieces of a pattern that mean the same in Java and in Go.
const (
	sharedEscape = `\\[dDsSwWtnr]|\\[pP]\{(?:L[lu]?|Nd?)\}|\\[ -/:-@\[-\x60{-~]`
	sharedClass  = `\[\^?(?:` + sharedEscape + `|[^\\\[\]])+\]`
	sharedGroup  = `\(\?(?:i?:|<[a-zA-Z][a-zA-Z0-9]*>)`
	sharedCount  = `\{(?:0|[1-9]\d*)(?:,(?:0|[1-9]\d*)?)?\}`
	sharedQuote  = `\\Q[^\\]+\\E`
)

var (
	leadingFlags = regexp.MustCompile(`^\^?\(\?[is]+\)`)
	sharedPiece  = regexp.MustCompile(`^(?:` +
		strings.Join([]string{sharedEscape, sharedClass, sharedGroup, sharedCount, sharedQuote, `\\[Az]`, `[^\\\[{]`}, "|") + `)`)
	ignoresCase = regexp.MustCompile(`\(\?s*i`)
	beyondASCII = regexp.MustCompile(`[[:^ascii:]]|\\[pP]`)
)

// checkSyntax accepts only pieces that are known to be shared, because Go reads many of Java's others without an
// error, such as [a-z&&[^x]].
func checkSyntax(expr string) error {
	if ignoresCase.MatchString(expr) && beyondASCII.MatchString(expr) {
		return errors.New(`kstate cannot evaluate (?i) as Java does in a pattern with \p or characters outside ASCII`)
	}
	for rest := expr[len(leadingFlags.FindString(expr)):]; rest != ""; {
		piece := sharedPiece.FindString(rest)
		switch {
		case piece == "(" && strings.HasPrefix(rest, "(?"):
			return fmt.Errorf("kstate cannot evaluate %.4s... as Java does", rest)
		case piece == "" && rest[0] == '[', strings.HasPrefix(piece, "[") && strings.Contains(piece, "&&"):
			return errors.New(`kstate cannot evaluate a character class as Java does if it is unclosed, or has [, && or an unusual escape in it`)
		case piece == "":
			return fmt.Errorf("kstate cannot evaluate %.2s as Java does", rest)
		}
		rest = rest[len(piece):]
	}
	return nil
}

// checkLoops refuses to repeat what can be empty, because the engines end such a loop differently. It notes the
// groups that are inside a repetition.
func (p *Pattern) checkLoops(re *syntax.Regexp, inLoop bool) error {
	if re.Op == syntax.OpCapture && inLoop {
		p.loopedGroups = append(p.loopedGroups, re.Cap)
	}
	subs := re.Sub
	if re.Op == syntax.OpStar || re.Op == syntax.OpPlus || re.Op == syntax.OpRepeat {
		body := re.Sub[0]
		if mayBeEmpty(body) {
			return errors.New("kstate cannot evaluate a repetition of what can be empty, such as (a*)+, as Java does")
		}
		if body.Op == syntax.OpCapture && !inLoop { // the repeated group itself has the last round in both
			subs = body.Sub
		}
		inLoop = true
	}
	for _, sub := range subs {
		if err := p.checkLoops(sub, inLoop); err != nil {
			return err
		}
	}
	return nil
}

func mayBeEmpty(re *syntax.Regexp) bool {
	switch re.Op {
	case syntax.OpLiteral, syntax.OpCharClass, syntax.OpAnyChar, syntax.OpAnyCharNotNL, syntax.OpNoMatch:
		return false
	case syntax.OpCapture, syntax.OpPlus, syntax.OpAlternate:
		return slices.ContainsFunc(re.Sub, mayBeEmpty)
	case syntax.OpRepeat:
		return re.Min == 0 || mayBeEmpty(re.Sub[0])
	case syntax.OpConcat:
		return !slices.ContainsFunc(re.Sub, func(sub *syntax.Regexp) bool { return !mayBeEmpty(sub) })
	}
	return true
}
