package logoracle

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"

	"kstate/internal/util/userfile"
)

// StampLayout is how a line of Kafka's begins.
const StampLayout = "[2006-01-02 15:04:05,000]"

// levels is a configuration of log4j.
type levels string

const (
	allTrace        levels = "TRACE"                   // Kafka's default before 2.6
	controllerTrace levels = "TRACE in controller.log" // its default since
	allInfo         levels = "INFO"
)

var lineHead = regexp.MustCompile(`^\[\d{4}-[^]]*\] (\w+) `)

// fileOf returns the file to which Kafka's log4j.properties sends a line, or "" if its level is off.
func (l levels) fileOf(line, level string) string {
	file := "server.log"
	switch {
	case strings.HasSuffix(line, "(state.change.logger)\n"):
		file = "state-change.log"
	case strings.Contains(line, " (kafka.controller."):
		file = "controller.log"
	}
	isVerbose := l == allTrace || (l == controllerTrace && file == "controller.log")
	if !isVerbose && (level == "TRACE" || level == "DEBUG") {
		return ""
	}
	return file
}

// until returns a broker's output up to a time.
func until(output, stamp string) string {
	length := 0
	for line := range strings.Lines(output) {
		if line > stamp && lineHead.MatchString(line) {
			break
		}
		length += len(line)
	}
	return output[:length]
}

// rolledFiles splits a broker's output into Kafka's files. Like log4j, it never rolls them within a millisecond.
func rolledFiles(random *rand.Rand, id int32, output string, l levels) (files []userfile.Source) {
	contents := map[string]*strings.Builder{}
	var names []string
	var file, stamp string
	hour := 0
	for line := range strings.Lines(output) {
		if head := lineHead.FindStringSubmatch(line); head != nil {
			if now := line[:len(StampLayout)]; now > stamp {
				stamp = now
				if random.IntN(200) == 0 {
					hour++
				}
			}
			file = l.fileOf(line, head[1])
		}
		if file == "" {
			continue
		}
		name := fmt.Sprintf("broker-%d/%s.%02d", id, file, hour)
		if contents[name] == nil {
			contents[name] = &strings.Builder{}
			names = append(names, name)
		}
		contents[name].WriteString(line)
	}
	for _, i := range random.Perm(len(names)) {
		files = append(files, userfile.Stream(names[i], strings.NewReader(contents[names[i]].String())))
	}
	return files
}
