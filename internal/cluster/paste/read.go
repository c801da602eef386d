package paste

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"regexp"

	"kstate/internal/cluster/state"
)

// A Result holds the snapshot that Read parsed, along with messages for the user about the input.
type Result struct {
	Snapshot *state.Snapshot
	Notes    []string // how the text was interpreted, where that is not obvious
	Doubts   []string // warnings about data that is missing or couldn't be read
}

// headBytes is how much of a JSON document is examined to identify its format.
const headBytes = 512

var (
	// jsonStart matches the start of any JSON object, such as `{"a": 1}`.
	jsonStart = regexp.MustCompile(`^\s*\{`)

	// metadataStart matches the start of cluster metadata (see metadataJSON), such as `{"brokers": [`.
	metadataStart = regexp.MustCompile(`^\s*\{\s*"(originating_broker|query|controllerid|brokers|topics)"\s*:\s*[^\s"]`)

	// treeStart matches the start of a tree file, such as `{"format":`.
	treeStart = regexp.MustCompile(`^\s*\{\s*"(format|znodes|chroot|config|broker_settings|broker_answers)"\s*:`)
)

var errEmpty = errors.New("it is empty. If it is the output of kafka-topics, that command failed or found no such partition")

// Read parses a cluster from either a tree file (see kstate export) or pasted tool output,
// detecting the format automatically.
func Read(r io.Reader) (*Result, error) {
	in := bufio.NewReaderSize(r, mailHeadBytes)
	head, err := in.Peek(headBytes)
	isBlank := len(bytes.TrimSpace(head)) == 0
	if isBlank && err == io.EOF {
		return nil, errEmpty
	}

	if isBlank || mayBeTreeFile(head) {
		snap, err := state.ReadSnapshot(in)
		if err != nil {
			return nil, err
		}
		return treeResult(snap), nil
	}

	p := parser{cluster: newCluster()}
	if err := p.read(in); err != nil {
		return nil, err
	}
	return p.finish()
}

// mayBeTreeFile reports whether head begins a JSON object that isn't known to be something else.
func mayBeTreeFile(head []byte) bool {
	isJSON := jsonStart.Match(head) && !jiraFence.Match(head)
	return isJSON && !metadataStart.Match(head) && otherJSON(head) == nil
}
