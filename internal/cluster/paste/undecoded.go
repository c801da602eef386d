package paste

import (
	"fmt"
	"regexp"
	"strconv"

	"kstate/internal/cluster/state"
	"kstate/internal/util/text"
	"kstate/internal/util/userfile"
)

// This file reports the lines of a paste whose encoding may have changed or hidden what a tool printed.

var (
	// toolWords matches what only a tool's output has, even if the spaces around it are damaged.
	toolWords = regexp.MustCompile(`Topic:|Partition:|Leader:|Isr:|isrs:|Configs:|marked.for.deletion|` +
		`topic.".*partitions:|broker.\d+.at|\d.(?:brokers|topics):`)

	// remark matches what somebody has added after a line of output, such as "<-- this one".
	remark = regexp.MustCompile(`\s(?:<[-=<]|#|//).*`)
)

// checkDecoded returns an error if a line of a tool's output has bytes that couldn't be decoded. They
// don't matter in a prompt, in prose or in a remark.
func checkDecoded(line string, recognized bool) error {
	if userfile.CheckValue(line) == nil { // This is much faster than the regular expressions.
		return nil
	}

	output := remark.ReplaceAllString(line, "")
	if !recognized && !toolWords.MatchString(output) {
		return nil
	}
	return userfile.CheckValue(output)
}

// accountForForeignText names a line that begins with text that no tool prints. Alone, that is usually
// prose. In front of a tool's line, it is more likely the remains of the line before.
func (p *parser) accountForForeignText(line string, recognized bool) {
	switch {
	case !userfile.BeginsWithForeignWord(line):
	case recognized:
		p.skip("the beginning of line %d, which is no output of a tool", p.lineNumber)
	default:
		p.foreignLines = append(p.foreignLines, strconv.Itoa(p.lineNumber))
	}
}

const undecodedTreeFormat = "the data of %s in the tree file has a character that could not be decoded. " +
	"If you have edited the file, save it as UTF-8"

// treeResult returns the result for a tree file. Undecoded data only gets a note, because a file that
// kstate has written must always open.
func treeResult(snap *state.Snapshot) *Result {
	result := &Result{Snapshot: snap}
	if snap.Undecoded != "" {
		result.Notes = []string{fmt.Sprintf(undecodedTreeFormat, text.Printable(snap.Undecoded))}
	}
	return result
}
