package script

import (
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"kstate/internal/util/limit"
)

// A scenario is parsed line by line. It begins with a header that describes the cluster, which is
// followed by up to three sections of statements:
//
//	title A broker dies
//	brokers 3
//	topic orders 2x3
//	start:
//	  kill broker 1
//	reached:
//	  expect broker 1 live
//	solution:
//	  start broker 1
//
// This file tells the kinds of line apart and parses free text. The rest of the header is parsed in
// header.go, and the statements in statement.go.

// proseKeywords begin the lines whose rest is free text, in which quotes and # have no special meaning.
var proseKeywords = []string{"title", "goal", "teaches", "hint", "say"}

// Parse parses the text of a scenario. Any error is a *ParseError for the first invalid line.
func Parse(name, text string) (*Scenario, error) {
	p := &parser{scenario: &Scenario{Name: name, Brokers: defaultBrokers}}
	if err := p.parse(text); err != nil {
		err.Name = name
		return nil, err
	}
	return p.scenario, nil
}

type parser struct {
	scenario *Scenario
	section  *[]Line // the section that gets the next statement; nil in the header

	hasContent   bool      // there was a line that is neither blank nor a comment
	brokersGiven bool      // the header has set the number of brokers
	topicLines   []*tokens // the line of each entry in scenario.Topics
}

func (p *parser) inHeader() bool { return p.section == nil }

func (p *parser) parse(text string) *ParseError {
	if limit.Scenario.Check(int64(len(text))) != nil {
		size := fmt.Sprintf("%d bytes", len(text))
		return &ParseError{Line: 1, Column: 1, Word: size, Want: fmt.Sprintf("at most %d", limit.Scenario.Max)}
	}
	text = strings.TrimPrefix(text, "\ufeff") // some editors write a byte order mark

	number := 0
	for line := range strings.SplitSeq(text, "\n") {
		number++
		if err := p.parseLine(number, strings.TrimSuffix(line, "\r")); err != nil {
			return err
		}
	}
	if !p.hasContent {
		return &ParseError{Line: 1, Column: 1, Want: "a scenario, but the text is empty"}
	}

	// The topics are checked last, because the number of brokers may be given below them.
	for i, topic := range p.scenario.Topics {
		if err := checkTopicFits(p.topicLines[i], topic, p.scenario.Brokers); err != nil {
			return err
		}
	}
	return nil
}

func (p *parser) parseLine(number int, line string) *ParseError {
	t := tokenize(number, line)
	isProse := len(t.words) > 0 && !t.words[0].quoted && slices.Contains(proseKeywords, t.words[0].text)
	if !isProse { // a comment is never shown, so it may be in any encoding
		line = strings.TrimSuffix(line, t.comment)
	}
	if err := checkPrintable(number, line, isProse); err != nil {
		return err
	}
	if len(t.words) == 0 {
		return nil
	}
	p.hasContent = true

	if isProse {
		t.err = nil // free text may contain unbalanced quotation marks
		p.parseProse(t, line)
		return t.err
	}
	if t.err != nil {
		return t.err
	}

	switch {
	case t.accept("start:"):
		p.section = &p.scenario.Start
	case t.accept("reached:"):
		p.section = &p.scenario.Reached
	case t.accept("solution:"):
		p.section = &p.scenario.Solution
	case p.inHeader():
		p.parseHeaderLine(t)
	default:
		statement := parseStatement(t)
		t.expectEnd() // this error takes precedence over the one from addStatement
		p.addStatement(t, statement)
	}
	t.expectEnd()
	return t.err
}

// checkPrintable returns an error if the line contains a control character or invalid UTF-8. Only
// prose may have U+FFFD, because it is merely shown.
func checkPrintable(number int, line string, isProse bool) *ParseError {
	column := 1
	for rest := line; rest != ""; column++ {
		r, size := utf8.DecodeRuneInString(rest)
		isTolerated := isProse && size > 1 // a correctly encoded U+FFFD is longer than a bad byte
		invalid := r == utf8.RuneError && !isTolerated
		printable := unicode.IsPrint(r) || unicode.IsSpace(r)
		if invalid || !printable {
			return &ParseError{Line: number, Column: column, Word: rest[:size], Want: "printable UTF-8 text"}
		}
		rest = rest[size:]
	}
	return nil
}

// addStatement adds a statement to the current section.
func (p *parser) addStatement(t *tokens, statement Statement) {
	_, isExpect := statement.(*Expect)
	inGoal := p.section == &p.scenario.Reached
	if inGoal && !isExpect {
		t.fail(keywordIndex, "expect: the goal is made of expectations")
	}
	*p.section = append(*p.section, Line{Number: t.line, Do: statement})
}

// The positions of words in a line, for errors that are found after the word was read.
const (
	keywordIndex    = 0
	argumentIndex   = 1
	topicSizeIndex  = 2 // 3x2 in "topic orders 3x2"
	assignmentIndex = 3 // 1,2;2,3 in "topic orders assignment 1,2;2,3"
)

// parseProse parses a line that begins with one of the proseKeywords.
func (p *parser) parseProse(t *tokens, line string) {
	keyword := t.words[keywordIndex].text
	text := strings.Join(strings.Fields(line)[argumentIndex:], " ")
	if text == "" {
		t.fail(argumentIndex, "a text")
		return
	}

	if keyword == "say" {
		if p.inHeader() {
			t.fail(keywordIndex, "a header line (brokers, topic, ...); say belongs after start: or solution:")
			return
		}
		p.addStatement(t, &Say{Text: text})
		return
	}

	if !p.inHeader() {
		t.fail(keywordIndex, "an action, fault, stop or expectation; "+keyword+" belongs before start:")
		return
	}
	switch keyword {
	case "title":
		failIfRepeated(t, p.scenario.Title != "")
		p.scenario.Title = text
	case "goal":
		failIfRepeated(t, p.scenario.Goal != "")
		p.scenario.Goal = text
	case "teaches":
		p.scenario.Teaches = append(p.scenario.Teaches, text)
	case "hint":
		p.scenario.Hints = append(p.scenario.Hints, text)
	}
}
