package paste

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/util/limit"
	"kstate/model"
)

// This file reads kafka-topics --describe, and kstate's own description. From release to release, and in
// Confluent's, fields come and go and the spaces change, but each entry is a list of "Name: value"
// that begins with the topic. Kafka: TopicCommand.

const describeTool = "kafka-topics --describe"

var (
	entryStart = regexp.MustCompile(`\bTopic:`)
	fieldName  = regexp.MustCompile(`(?:^|\s)((?:Adding |Removing )?[A-Z][A-Za-z]*):`)

	// startsWithField is what is left of an entry on the next line, if a terminal or a mail has wrapped it.
	startsWithField = regexp.MustCompile(`^(?:` + strings.Join(fieldNames, "|") + `)`)
	// cutMove is the end of an entry that is cut off within the name of a field.
	cutMove = regexp.MustCompile(`\s(?:Add|Remov)(?:in?|ing(?: R[a-z]*)?)?\s*$`)
)

// fieldNames are those that follow the topic.
var fieldNames = []string{"TopicId:", "PartitionCount:", "ReplicationFactor:", "Configs:", "Partition:", "Leader:", "Replicas:", "Isr:",
	"Adding Replicas:", "Removing Replicas:", "Offline:", "Observers:", "Elr:", "LastKnownElr:", "MarkedForDeletion:", "State:"}

// phrases are what a line break may tear apart.
var phrases = append([]string{"Elr: N/A", "LastKnownElr: N/A", "MarkedForDeletion: true", "MarkedForDeletion:true",
	"State: " + model.OfflinePartition.String(), "State: " + state.UnknownState, "State: " + state.UnreadablePartition}, fieldNames...)

// An entry holds the --describe text for one topic or partition, which may span several lines.
type entry struct {
	text     strings.Builder
	line     int  // where it begins; 0 if there is none
	lines    int  // that it has
	complete bool // it has reached its last field that matters
	settings bool // that is Configs
}

func (e *entry) add(part string) {
	e.text.WriteString(part)
	if e.lines++; !e.complete {
		e.settings = strings.Contains(e.text.String(), "Configs:")
		e.complete = e.settings || strings.Contains(e.text.String(), "Isr:")
	}
}

// tryAppend reports whether the given line is a wrapped continuation of e. If so, it appends the line to e.
func (e *entry) tryAppend(rest string) bool {
	if e.line == 0 || rest == "" || e.text.Len() > int(limit.PastedLine.Max) || !e.complete && e.lines > maxWrappedLines {
		return false
	}
	switch gap, broken := brokenPhrase(e.text.String(), rest, phrases...); {
	case broken:
		e.add(gap + rest)
	case startsWithField.MatchString(rest):
		e.add(" " + rest)
	case !e.complete, e.settings && continuesSettings(e.text.String(), rest), !e.settings && continuesList(e.text.String(), rest):
		e.add(rest)
	default:
		return false
	}
	return true
}

// addDescription parses a line of --describe output and reports whether it recognized the line. The
// line may contain several entries, because browsers sometimes join lines.
func (t *parser) addDescription(line string) bool {
	var starts [][]int
	if strings.Contains(line, "Topic:") {
		starts = entryStart.FindAllStringIndex(line, -1)
	}
	if starts == nil {
		if t.entry.tryAppend(t.margin.content(line)) {
			return true
		}
		t.endEntry()
		t.skipIfCutOff(line)
		return false
	}
	t.endListing()                                                                   // it is earlier, and must not replace what follows
	if before := line[:starts[0][0]]; !t.entry.tryAppend(t.margin.content(before)) { // it does if all was joined first, and then wrapped
		t.skipIfCutOff(before)
		t.margin = margin(before)
	}
	for i, start := range starts {
		end := len(line)
		if i+1 < len(starts) {
			end = starts[i+1][0]
		}
		t.endEntry()
		t.entry.line = t.lineNumber
		t.entry.add(line[start[0]:end])
	}
	return true
}

// skipIfCutOff reports the current line as skipped if text looks like a partition entry whose
// beginning was cut off.
func (t *parser) skipIfCutOff(text string) {
	if strings.Contains(text, "Replicas:") && strings.Contains(text, "Isr:") {
		t.skipPartition(t.lineNumber)
	}
}

// fields maps an entry's field names to their values.
type fields map[string]string

func fieldsOf(text string) fields {
	f, names := fields{}, fieldName.FindAllStringSubmatchIndex(text, -1)
	for i, at := range names {
		end := len(text)
		if i+1 < len(names) {
			end = names[i+1][0]
		}
		if name := text[at[2]:at[3]]; !f.has(name) {
			f[name] = strings.Trim(text[at[1]:end], " \t`|")
		}
	}
	return f
}

func (f fields) has(name string) bool {
	_, ok := f[name]
	return ok
}

func (t *parser) endEntry() {
	if t.entry.line == 0 {
		return
	}
	text, line := t.entry.text.String(), t.entry.line
	f := fieldsOf(text)
	t.entry = entry{}
	switch {
	case f.has("Partition"), f.has("Leader"), f.has("Isr"):
		if p, ok := f.partition(); !ok || endsWithinMove(text) || !t.putPartition(f["Topic"], p) {
			t.skipPartition(line)
			return
		}
	case (f.has("PartitionCount") || f.has("Configs")) && t.ensureTopic(f["Topic"]) != nil:
		topic := t.ensureTopic(f["Topic"])
		topic.partitionCount, _ = strconv.Atoi(f["PartitionCount"]) // 0: not known
		topic.id, _ = model.ParseUuid(f["TopicId"])                 // zero: not shown
		if f.has("Configs") {
			settings, _ := parseSettings(f["Configs"])
			t.putSettings(topic, settings, fmt.Sprint("line ", line))
		}
	case f.has("PartitionCount"), f.has("Unreadable"):
		t.skip("line %d has no topic that kstate can read", line)
		return
	default:
		return
	}
	t.tool = describeTool
	if strings.HasPrefix(f["MarkedForDeletion"], "true") {
		t.ensureTopic(f["Topic"]).deleting = true
	}
}

func endsWithinMove(text string) bool {
	const longest = len(" Removing Replicas")
	text = strings.TrimSpace(text)
	return cutMove.MatchString(text[max(0, len(text)-longest):])
}

func (f fields) partition() (p partition, ok bool) {
	ok = f.has("Replicas") && f.has("Isr")
	list := func(name string) []int32 {
		ids, valid := parseIDs(f[name])
		ok = ok && valid
		return ids
	}
	p = partition{leader: model.NoLeader, isr: list("Isr"), observers: list("Observers")}
	p.Replicas, p.Adding, p.Removing = list("Replicas"), list("Adding Replicas"), list("Removing Replicas")
	number, leader := list("Partition"), []int32{model.NoLeader}
	if text := f["Leader"]; text != "none" && text != "-1" {
		leader = list("Leader")
	}
	if !ok || len(number) != 1 || len(leader) != 1 {
		return p, false
	}
	p.Partition, p.leader = number[0], leader[0]
	if offline, _ := parseIDs(f["Offline"]); slices.Contains(offline, p.leader) { // Confluent's column
		p.leader = model.NoLeader
	}
	stateName := firstWord(f["State"])
	if isOfflineState(stateName) {
		p.leader = model.NoLeader
	}
	return p, !isUnknownState(stateName)
}
