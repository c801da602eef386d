package paste

import (
	"regexp"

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

// checkLastLine reports the end of the paste as skipped if it may be output in another encoding.
func (p *parser) checkLastLine(text string) {
	if err := userfile.CheckLastLine(text); err != nil {
		p.skip("the last line: %v", err)
	}
}
