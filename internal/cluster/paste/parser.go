package paste

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/util/limit"
)

// A parser parses pasted output line by line. A single paste may contain the output of several
// commands, so each line is offered to the parser of each format in turn (see addLine).
type parser struct {
	*cluster // what has been parsed so far

	lineNumber int    // of the current line, counted from 1
	margin     margin // the prefix of the line on which the last entry or partition began

	// Input that is held back, because the following lines may still belong to it.
	entry    entry       // from kafka-topics --describe
	kcatLine kcatLine    // one partition from kcat -L
	listing  kcatListing // one topic from kcat -L

	other           *otherOutput // unsupported output that was found in the paste, or nil
	otherLineNumber int          // where that output begins

	tree *state.Snapshot // a tree file that was found in the paste, or nil
}

// read parses lines until it reaches the end of the input or a JSON document that describes a cluster.
func (p *parser) read(in *bufio.Reader) error {
	isEncoded := isQuotedPrintable(in)
	for {
		p.lineNumber++
		skipJiraFence(in)

		if head, _ := in.Peek(headBytes); opensObject(head) {
			switch other := otherJSON(head); {
			case other != nil:
				p.recordOther(other)
			case metadataStart.Match(head):
				p.flush()
				return p.readJSON(in)
			case treeStart.Match(head) && len(p.topics) == 0 && p.entry.isEmpty():
				return p.readTreeFile(in)
			}
		}

		line, softBreaks, err := readLine(in, isEncoded)
		if err != nil && err != io.EOF {
			return fmt.Errorf("line %d: %w", p.lineNumber, err)
		}
		p.addLine(line)
		p.lineNumber += softBreaks

		// There is no point in reading past the limit, because cluster.result rejects the paste.
		isTooLarge := p.znodeCount+int64(len(p.listing.partitions)) > limit.Znodes.Max
		if err == io.EOF || isTooLarge {
			p.flush()
			return nil
		}
	}
}

// readTreeFile reads a tree file that is embedded in other text, possibly in a code block.
func (p *parser) readTreeFile(in *bufio.Reader) (err error) {
	p.tree, err = state.ReadSnapshot(&fencedJSONReader{in: in})
	return err
}

// addLine parses one line. Lines that it doesn't recognize, such as shell prompts, are ignored.
func (p *parser) addLine(line string) {
	recognized := p.addDeletionMarks(line) || p.addDescription(line) || p.addKcat(line)
	if err := checkDecoded(line, recognized); err != nil {
		p.skip("part of line %d: %v", p.lineNumber, err)
	}
	p.accountForForeignText(line, recognized)
	if recognized {
		return
	}

	if strings.Contains(line, "Error while executing topic command") || strings.HasPrefix(line, "% ERROR") {
		p.skip("line %d is an error of the tool", p.lineNumber)
	} else if p.looksForOther() {
		p.recordOther(otherLine(line))
	}
}

// flush parses any entry or listing that was waiting for continuation lines.
func (p *parser) flush() {
	p.endEntry()
	p.endListing()
}

// finish returns the cluster that p has read. If there is none, it returns the most specific error
// that it can.
func (p *parser) finish() (*Result, error) {
	switch {
	case p.tree != nil:
		return treeResult(p.tree), nil
	case len(p.topics) > 0 || p.brokers.isComplete():
		// Warn about output that was ignored, unless it is a plan, which says nothing about health.
		if p.other != nil && p.other != planOutput {
			p.skip("line %d begins %s", p.otherLineNumber, p.other.name)
		}
		return p.result()
	case len(p.skipped) > 0:
		return nil, errors.New("no readable partitions: " + p.skipped[0])
	case p.other != nil:
		return nil, p.other.refusal()
	}
	return nil, errors.New("this is not a tree file from kstate export, nor the output of kafka-topics --describe or kcat -L with a partition in it. " + defaultAdvice)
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
