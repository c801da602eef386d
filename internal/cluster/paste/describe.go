package paste

import (
	"regexp"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/util/limit"
	"kstate/model"
)

// This file splits the output of kafka-topics --describe, or of kstate topics describe, into
// entries. An entry describes one topic or one partition:
//
//	Topic: jobs  PartitionCount: 1  ReplicationFactor: 2  Configs: retention.ms=1000
//	    Topic: jobs  Partition: 0  Leader: 1  Replicas: 1,2  Isr: 1,2
//
// The fields and the spacing vary between releases and vendors, but each entry is a list of
// "Name: value" pairs that begins with "Topic:". Pasting may have wrapped an entry over several
// lines, or joined several entries on one. describe_fields.go parses the finished entries.
// Kafka: TopicCommand.

const describeTool = "kafka-topics --describe"

// fieldNames lists the fields that can follow "Topic:".
var fieldNames = []string{
	"TopicId:", "PartitionCount:", "ReplicationFactor:", "Configs:",
	"Partition:", "Leader:", "Replicas:", "Isr:",
	"Adding Replicas:", "Removing Replicas:", "Offline:", "Observers:",
	"Elr:", "LastKnownElr:", "MarkedForDeletion:", "State:",
}

// partitionFields lists the fields that every partition's entry has.
var partitionFields = []string{"Partition:", "Leader:", "Replicas:", "Isr:"}

// entryPhrases lists the fixed text that can still be recognized if a line break splits it.
var entryPhrases = append([]string{
	"Elr: N/A",
	"LastKnownElr: N/A",
	"MarkedForDeletion: true",
	"MarkedForDeletion:true",
	"State: " + model.OfflinePartition.String(),
	"State: " + state.UnknownState,
	"State: " + state.UnreadablePartition,
}, fieldNames...)

var (
	// entryStart matches "Topic:", but not the end of a longer word such as "SourceTopic:".
	entryStart = regexp.MustCompile(`\bTopic:`)

	// startsWithField matches text that begins with one of fieldNames, such as "Isr: 1,2".
	startsWithField = regexp.MustCompile(`^(?:` + strings.Join(fieldNames, "|") + `)`)
)

// An entry holds the --describe text for one topic or partition, which may span several lines.
type entry struct {
	text      strings.Builder
	firstLine int // the number of the line on which it begins
	lineCount int
	stage     entryStage
}

// An entryStage says whether an entry has reached its last required field. That decides what kind
// of text can continue the entry.
type entryStage int

const (
	incomplete     entryStage = iota // more fields must follow
	reachedConfigs                   // a topic's entry has reached "Configs:"
	reachedISR                       // a partition's entry has reached "Isr:"
)

func (e *entry) isEmpty() bool { return e.lineCount == 0 }

// add appends the part of one line that belongs to e.
func (e *entry) add(part string) {
	e.text.WriteString(part)
	e.lineCount++

	if e.stage == incomplete {
		switch text := e.text.String(); {
		case strings.Contains(text, "Configs:"):
			e.stage = reachedConfigs
		case strings.Contains(text, "Isr:"):
			e.stage = reachedISR
		}
	}
}

// tryAppend appends the next line to e if it is a wrapped continuation, and reports whether it is.
func (e *entry) tryAppend(next string) bool {
	if e.isEmpty() || next == "" || e.isTooLong() {
		return false
	}

	switch gap, isBroken := brokenPhrase(e.text.String(), next, entryPhrases...); {
	case isBroken:
		e.add(gap + next)
	case startsWithField.MatchString(next):
		e.add(" " + next)
	case e.lastValueContinues(next):
		e.add(next)
	default:
		return false
	}
	return true
}

// isTooLong reports whether e has grown beyond what wrapping can explain.
func (e *entry) isTooLong() bool {
	return e.text.Len() > int(limit.PastedLine.Max) || (e.stage == incomplete && e.lineCount > maxWrappedLines)
}

// lastValueContinues reports whether the next line carries on with the value at the end of e. An
// incomplete entry accepts any line.
func (e *entry) lastValueContinues(next string) bool {
	switch e.stage {
	case reachedConfigs:
		return continuesSettings(e.text.String(), next)
	case reachedISR:
		return continuesList(e.text.String(), next)
	}
	return true
}

// addDescription parses a line of --describe output and reports whether it recognized the line. The
// line may contain several entries, because browsers sometimes join lines.
func (p *parser) addDescription(line string) bool {
	if starts := findEntryStarts(line); starts != nil {
		p.beginEntries(line, starts)
		return true
	}
	if p.entry.tryAppend(p.margin.content(line)) {
		return true
	}

	p.endEntry()
	p.skipIfCutOff(line)
	return false
}

// findEntryStarts returns the location of each match of entryStart in line, or nil.
func findEntryStarts(line string) [][]int {
	if !strings.Contains(line, "Topic:") { // This is much faster than the regular expression.
		return nil
	}
	return entryStart.FindAllStringIndex(line, -1)
}

// beginEntries handles a line on which entries begin at the given locations. The last of them stays
// open, because the next line may continue it.
func (p *parser) beginEntries(line string, starts [][]int) {
	// Pending kcat output is older than this line, so it must not overwrite these entries later.
	p.endListing()

	// The text before the first entry is normally a margin. But if the lines were joined and then
	// wrapped, it is the end of the previous entry.
	prefix := line[:starts[0][0]]
	continued := p.entry.tryAppend(p.margin.content(prefix))
	if !continued {
		p.skipIfCutOff(prefix)
		p.margin = margin(prefix)
	}

	for i, start := range starts {
		end := len(line)
		if i+1 < len(starts) {
			end = starts[i+1][0]
		}
		p.endEntry()
		p.entry.firstLine = p.lineNumber
		p.entry.add(line[start[0]:end])
	}
}

// skipIfCutOff reports the current line as skipped if text looks like a partition entry whose
// beginning was cut off.
func (p *parser) skipIfCutOff(text string) {
	const fewestFields = 2 // prose may quote a single one

	fields := 0
	for _, name := range partitionFields {
		if strings.Contains(text, name) {
			fields++
		}
	}
	if fields >= fewestFields {
		p.skipPartition(p.lineNumber)
	}
}

// endEntry adds the open entry, if any, to the cluster.
func (p *parser) endEntry() {
	if !p.entry.isEmpty() {
		p.putEntry(p.entry.text.String(), p.entry.firstLine)
		p.entry = entry{}
	}
}
