package logoracle

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"

	"kstate/internal/util/userfile"
)

// The brokers in tests write all their logs to a single output, with the controller and state changes
// at TRACE. This file turns that output into the log files that a production broker would have written.

// StampLayout is the layout of the timestamp at the start of Kafka's log lines.
const StampLayout = "[2006-01-02 15:04:05,000]"

// A logConfig is a common choice of levels in Kafka's log4j.properties.
type logConfig string

const (
	allTrace        logConfig = "TRACE"                   // the default before Kafka 2.6
	controllerTrace logConfig = "TRACE in controller.log" // the default since Kafka 2.6
	allInfo         logConfig = "INFO"
)

// entryStart matches the timestamp and level at the start of a log entry, and captures the level.
// Other lines, such as those of a stack trace, continue the previous entry.
var entryStart = regexp.MustCompile(`^\[\d{4}-[^]]*\] (\w+) `)

// fileFor returns the file to which log4j writes a line, or "" if the line's level is disabled.
func (c logConfig) fileFor(line, level string) string {
	file := "server.log"
	switch {
	case strings.HasSuffix(line, "(state.change.logger)\n"):
		file = "state-change.log"
	case strings.Contains(line, " (kafka.controller."):
		file = "controller.log"
	}

	isVerbose := c == allTrace || (c == controllerTrace && file == "controller.log")
	if !isVerbose && (level == "TRACE" || level == "DEBUG") {
		return ""
	}
	return file
}

// outputUntil returns the part of a broker's output that precedes a timestamp.
func outputUntil(output, stamp string) string {
	length := 0
	for line := range strings.Lines(output) {
		if line > stamp && entryStart.MatchString(line) { // timestamps sort as text
			break
		}
		length += len(line)
	}
	return output[:length]
}

// splitIntoFiles distributes a broker's output over Kafka's log files, and returns them in random
// order. It rolls the files at random times but, like log4j, never within a millisecond.
func splitIntoFiles(random *rand.Rand, id int32, output string, config logConfig) []userfile.Source {
	var (
		names       []string // in order of creation
		contents    = map[string]*strings.Builder{}
		currentFile string // where the current entry goes; empty if it is dropped
		latestStamp string
		rolls       int
	)
	for line := range strings.Lines(output) {
		if match := entryStart.FindStringSubmatch(line); match != nil {
			level := match[1]
			currentFile = config.fileFor(line, level)
			if stamp := line[:len(StampLayout)]; stamp > latestStamp {
				latestStamp = stamp
				if random.IntN(200) == 0 {
					rolls++
				}
			}
		}
		if currentFile == "" {
			continue
		}

		name := fmt.Sprintf("broker-%d/%s.%02d", id, currentFile, rolls)
		if contents[name] == nil {
			contents[name] = &strings.Builder{}
			names = append(names, name)
		}
		contents[name].WriteString(line)
	}

	var files []userfile.Source
	for _, i := range random.Perm(len(names)) {
		name := names[i]
		files = append(files, userfile.Stream(name, strings.NewReader(contents[name].String())))
	}
	return files
}
