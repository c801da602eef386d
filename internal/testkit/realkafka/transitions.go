package realkafka

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"regexp"
)

// Some releases write the word "state" after the partition, others don't.
var (
	partitionLine = regexp.MustCompile(`Changed partition (\S+-\d+)(?: state)? from (\w+) to (\w+)`)
	replicaLine   = regexp.MustCompile(`Changed state of replica (\d+) for partition (\S+-\d+) from (\w+) to (\w+)`)
)

// ParseTransition reads one line of a state-change log. ok is false if the line is
// something else, or if it is about an internal topic.
func ParseTransition(line string) (t Transition, ok bool) {
	if m := partitionLine.FindStringSubmatch(line); m != nil {
		t = Transition{Kind: "partition", Subject: m[1], From: m[2], To: m[3]}
	} else if m := replicaLine.FindStringSubmatch(line); m != nil {
		t = Transition{Kind: "replica", Subject: m[2] + "@" + m[1], From: m[3], To: m[4]}
	}
	return t, t.Kind != "" && !isInternal(t.Subject)
}

// TransitionLog follows state-change logs while other processes write them: the logs of
// brokers, or the output of a controller or an observer.
type TransitionLog struct {
	files []*followedFile
}

type followedFile struct {
	name   string
	offset int64 // where the first unread line starts
}

// FollowLogs follows these files from the beginning. They need not exist yet.
func FollowLogs(files ...string) *TransitionLog {
	l := &TransitionLog{}
	for _, name := range files {
		l.files = append(l.files, &followedFile{name: name})
	}
	return l
}

// Next returns the transitions written since the last call, file by file and in order. An
// incomplete line is left for the next call.
func (l *TransitionLog) Next() ([]Transition, error) {
	var transitions []Transition
	for _, f := range l.files {
		data, err := f.readNewLines()
		if err != nil {
			return transitions, fmt.Errorf("follow the state changes in %s: %w", f.name, err)
		}
		for line := range bytes.Lines(data) {
			if t, ok := ParseTransition(string(line)); ok {
				transitions = append(transitions, t)
			}
		}
	}
	return transitions, nil
}

// readNewLines returns the complete lines after the offset, and advances the offset past them.
func (f *followedFile) readNewLines() ([]byte, error) {
	file, err := os.Open(f.name)
	if os.IsNotExist(err) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	defer file.Close()

	if _, err := file.Seek(f.offset, io.SeekStart); err != nil {
		return nil, err
	}
	data, err := io.ReadAll(file)
	if err != nil {
		return nil, err
	}

	data = data[:bytes.LastIndexByte(data, '\n')+1]
	f.offset += int64(len(data))
	return data, nil
}
