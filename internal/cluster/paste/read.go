package paste

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"mime/quotedprintable"
	"regexp"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/util/limit"
)

// A Result holds the snapshot that Read parsed, along with messages for the user about the input.
type Result struct {
	Snapshot *state.Snapshot
	Notes    []string // how the text was understood, where that is not obvious
	Doubts   []string // what is left out, because it can't be read
}

// headBytes is how much of a JSON document tells what it is.
const headBytes = 512

// mailHeadSize is how much of a text is searched for signs of quoted-printable.
const mailHeadSize = 64 << 10

var (
	jsonStart     = regexp.MustCompile(`^\s*\{`)
	metadataStart = regexp.MustCompile(`^\s*\{\s*"(originating_broker|query|controllerid|brokers|topics)"\s*:\s*[^\s"]`)
	treeStart     = regexp.MustCompile(`^\s*\{\s*"(format|znodes|chroot|config|broker_settings|broker_answers)"\s*:`)

	// quotedPrintable finds the encoding of a mail's source, in places where no tool prints it.
	quotedPrintable = regexp.MustCompile(`(?m)\.[a-z]+=3D|(?:Configs|Isr|isrs):=20$|=09Topic:`)

	errEmpty = errors.New("it is empty. If it is the output of kafka-topics, that command failed or found no such partition")
)

// Read parses a cluster from either a tree file (see kstate export) or pasted tool output,
// detecting the format automatically.
func Read(r io.Reader) (*Result, error) {
	in := bufio.NewReaderSize(r, mailHeadSize)
	head, err := in.Peek(headBytes)
	blank := len(bytes.TrimSpace(head)) == 0
	if blank && err == io.EOF {
		return nil, errEmpty
	}

	isJSON := jsonStart.Match(head) && !jiraFence.Match(head)
	if blank || (isJSON && !metadataStart.Match(head) && otherJSON(head) == nil) {
		snap, err := state.ReadSnapshot(in)
		return &Result{Snapshot: snap}, err
	}
	t := parser{cluster: newCluster()}
	if err := t.read(in); err != nil {
		return nil, err
	}
	switch {
	case t.tree != nil:
		return &Result{Snapshot: t.tree}, nil
	case len(t.topics) > 0 || t.brokers.isComplete():
		if !t.looksForOther() {
			t.skip("line %d begins %s", t.otherLineNumber, t.other.name)
		}
		return t.result()
	case len(t.skipped) > 0:
		return nil, errors.New("no readable partitions: " + t.skipped[0])
	case t.other != nil:
		return nil, t.other.refusal()
	}
	return nil, errors.New("this is not a tree file from kstate export, nor the output of kafka-topics --describe or kcat -L with a partition in it. " + defaultAdvice)
}

// A parser parses pasted output line by line. A single paste may contain the output of several commands.
type parser struct {
	*cluster
	lineNumber      int
	entry           entry    // of a description, until no more lines can belong to it
	kcatLine        kcatLine // the same of kcat
	listing         kcatListing
	margin          margin          // of the last entry or partition
	other           *otherOutput    // the first in the text
	otherLineNumber int             // its line
	tree            *state.Snapshot // if the text turns out to be around a tree file
}

func (t *parser) read(in *bufio.Reader) (err error) {
	head, _ := in.Peek(mailHeadSize)
	encoded := bytes.Contains(head, []byte("=")) && quotedPrintable.Match(head)
	for {
		t.lineNumber++
		skipJiraFence(in)
		if head, _ := in.Peek(headBytes); opensObject(head) {
			switch other := otherJSON(head); {
			case other != nil:
				t.recordOther(other)
			case metadataStart.Match(head):
				t.flush()
				return t.readJSON(in)
			case treeStart.Match(head) && len(t.topics) == 0 && t.entry.line == 0:
				t.tree, err = state.ReadSnapshot(&fencedJSONReader{in: in})
				return err
			}
		}
		line, err := readLine(in, encoded)
		if err != nil && err != io.EOF {
			return fmt.Errorf("line %d: %w", t.lineNumber, err)
		}
		breaks := 0
		if encoded {
			breaks, line = bytes.Count(line, softBreak), decoded(line)
		}
		t.add(strings.TrimRight(noBreakSpaces.Replace(string(line)), "\n"))
		t.lineNumber += breaks
		if err == io.EOF || t.znodeCount+int64(len(t.listing.partitions)) > limit.Znodes.Max { // result refuses that
			t.flush()
			return nil
		}
	}
}

// flush flushes any entry or listing that was waiting for continuation lines.
func (t *parser) flush() {
	t.endEntry()
	t.endListing()
}

// softBreak is where quoted-printable has wrapped a line.
var softBreak = []byte("=\n")

// decoded decodes a quoted-printable line. It returns line unchanged if decoding fails.
func decoded(line []byte) []byte {
	if plain, err := io.ReadAll(quotedprintable.NewReader(bytes.NewReader(line))); err == nil {
		return bytes.ToValidUTF8(plain, []byte(" ")) // the no-break space of ISO 8859-1
	}
	return line
}

func readLine(in *bufio.Reader, encoded bool) (line []byte, err error) {
	for err = bufio.ErrBufferFull; err == bufio.ErrBufferFull || err == nil && encoded && bytes.HasSuffix(line, softBreak); {
		var part []byte
		part, err = in.ReadSlice('\n')
		line = append(line, part...)
		if err := limit.PastedLine.Check(int64(len(line))); err != nil {
			return nil, err
		}
	}
	return line, err
}

// opensObject reports whether the first character of head after any indentation is '{'. It avoids a
// regular expression for speed, which matters if the user supplies a large log by mistake.
func opensObject(head []byte) bool {
	for _, b := range head {
		if b != ' ' && b != '\t' {
			return b == '{'
		}
	}
	return false
}

// noBreakSpaces are what browsers and chat programs make of indentation.
var noBreakSpaces = strings.NewReplacer("\u00a0", " ", "\u2003", " ", "\u200b", "")

func (t *parser) add(line string) {
	switch {
	case t.addDeletionMarks(line), t.addDescription(line), t.addKcat(line):
	case strings.Contains(line, "Error while executing topic command"), strings.HasPrefix(line, "% ERROR"):
		t.skip("line %d is an error of the tool", t.lineNumber)
	case t.looksForOther():
		t.recordOther(otherLine(line))
	}
}
