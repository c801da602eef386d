package paste

import (
	"bufio"
	"io"
	"regexp"
)

// A fence is the mark that opens or closes a code block in a ticket or chat: ``` or ~~~ in
// Markdown, and {code} or {noformat} in Jira.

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

// A fencedJSONReader reads JSON up to the closing fence of a code block. Valid JSON can contain such
// a fence only in a string, so the reader tracks whether it is in one.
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
