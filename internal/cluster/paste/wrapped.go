package paste

import (
	"bufio"
	"io"
	"regexp"
	"slices"
	"strings"

	"kstate/model"
)

// This file tells what a tool has printed from what a terminal, a mail or a chat has done to it: line
// breaks within it, a margin before it, and marks behind it.

// maxWrappedLines is how often a line may be wrapped before its last field that matters.
const maxWrappedLines = 4

var (
	// closingMarks end a quotation or a sentence. Several dots are none: they stand for what is left out.
	closingMarks = regexp.MustCompile("(?:[`\"'”’)|*;!?]|</?[a-z]+ ?/?>|\\{[a-z]+\\}|\\[/[a-z]+\\])[^\\d]*$|\\.$")

	restOfList  = regexp.MustCompile(`^([\d,]+)(?:\s*$|\s+[A-Z][A-Za-z ]*:|\s+(?:Adding|Removing)\s*$|[^\w\s.,:-])`)
	replicaList = regexp.MustCompile(`[Rr]eplicas: ?(\d+(?:, ?\d+)*)`)
)

// firstWord returns the value at the start of text without any trailing material, such as a remark,
// the next shell prompt or the end of a code block.
func firstWord(text string) string {
	words := strings.Fields(strings.ReplaceAll(text, ", ", ","))
	if len(words) == 0 {
		return ""
	}
	return closingMarks.ReplaceAllString(words[0], "")
}

// parseIDs parses a comma-separated list of broker IDs, which may be empty.
func parseIDs(text string) (ids []int32, ok bool) {
	if word := firstWord(text); word != "" {
		ids, err := model.ParseIDs(word, ",")
		return ids, err == nil
	}
	return nil, true
}

// continuesList reports whether text ends in a broker list that wraps onto the next line (rest). If
// the line break isn't at a comma, the rejoined ID must be one of the partition's replicas. This
// guards against an unrelated line that happens to begin with a number.
func continuesList(text, rest string) bool {
	m := restOfList.FindStringSubmatch(rest)
	if m == nil || rest[0] == ',' || strings.HasSuffix(strings.TrimSpace(text), ",") {
		return m != nil
	}
	digits, _, _ := strings.Cut(m[1], ",")
	id := text[len(strings.TrimRight(text, "0123456789")):] + digits
	replicas := replicaList.FindStringSubmatch(text)
	return replicas != nil && slices.Contains(strings.Split(strings.ReplaceAll(replicas[1], " ", ""), ","), id)
}

// brokenPhrase reports whether one of the phrases is split between the end of one line (text) and the start
// of the next (rest). The returned gap is " " if the line break replaced a space, and "" otherwise.
func brokenPhrase(text, rest string, phrases ...string) (gap string, broken bool) {
	for _, phrase := range phrases {
		for i := 1; i < len(phrase); i++ {
			before, begins := strings.CutSuffix(text, phrase[:i])
			if !begins || strings.TrimRight(before, " \t") == before {
				continue
			}
			if remainder, spaced := strings.CutPrefix(phrase[i:], " "); spaced && strings.HasPrefix(rest, remainder) {
				return " ", true
			} else if strings.HasPrefix(rest, remainder) {
				return "", true
			}
		}
	}
	return "", false
}

// A margin is a prefix that is repeated on every pasted line, such as a line number, timestamp or
// container name.
type margin string

// quoting is the indentation of a line, also in a reply to a mail.
const quoting = "> \t"

// cut removes the margin from line, allowing any numbers in it to differ. It returns line unchanged
// if the margin doesn't match.
func (m margin) cut(line string) string {
	const digits = "0123456789"
	want, rest := strings.Trim(string(m), quoting), line
	for want != "" {
		rest = strings.TrimLeft(rest, quoting)
		switch {
		case rest == "":
			return line
		case strings.Contains(digits, want[:1]) && strings.Contains(digits, rest[:1]):
			want, rest = strings.TrimLeft(want, digits), strings.TrimLeft(rest, digits)
		case want[0] == rest[0], strings.Contains(":-", want[:1]) && strings.Contains(":-", rest[:1]): // grep has both
			want, rest = want[1:], rest[1:]
		default:
			return line
		}
		want = strings.TrimLeft(want, quoting)
	}
	return rest
}

// content returns line without its margin, indentation and email quote marks, ready to be joined to
// the previous line.
func (m margin) content(line string) string { return strings.TrimLeft(m.cut(line), quoting) }

// jiraFence matches a mark that opens or closes a block in Jira, such as {noformat} or {code:json}.
var jiraFence = regexp.MustCompile(`^\s*\{(?:code|noformat)(?::[^{}\n]*)?\}`)

// skipJiraFence discards a Jira fence at the start of in. Unlike a Markdown fence, it can share its
// line with the pasted text.
func skipJiraFence(in *bufio.Reader) {
	head, _ := in.Peek(headBytes)
	if opensObject(head) {
		in.Discard(len(jiraFence.Find(head))) // It can't fail, because these bytes are buffered.
	}
}

// fencedJSONReader is an io.Reader for JSON that stops at the closing fence of a Markdown or Jira code block.
// Valid JSON can contain such a fence only in a string.
type fencedJSONReader struct {
	in       *bufio.Reader
	inString bool
	escaped  bool // the previous byte was a backslash that begins an escape sequence
}

func (f *fencedJSONReader) Read(p []byte) (int, error) {
	for n := range p {
		if !f.inString && f.atFence() {
			return n, io.EOF
		}

		b, err := f.in.ReadByte()
		if err != nil {
			return n, err
		}
		p[n] = b

		switch {
		case f.escaped:
			f.escaped = false
		case b == '"':
			f.inString = !f.inString
		case f.inString:
			f.escaped = b == '\\'
		}
	}
	return len(p), nil
}

// atFence reports whether the unread input begins with a closing fence.
func (f *fencedJSONReader) atFence() bool {
	head, _ := f.in.Peek(len("{noformat}"))
	if len(head) == 0 {
		return false
	}

	isMarkdown := head[0] == '`' || head[0] == '~'
	return isMarkdown || (head[0] == '{' && jiraFence.Match(head))
}
