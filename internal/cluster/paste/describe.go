package paste

import (
	"slices"
	"strconv"
	"strings"

	"kstate/internal/lazy"
	"kstate/internal/limit"
	"kstate/model"
)

// This file reads kafka-topics --describe, and kstate's own description. From release to release, and in
// Confluent's, fields come and go and the spaces change, but each entry is a list of "Name: value"
// that begins with the topic. Kafka: TopicCommand.

const describeTool = "kafka-topics --describe"

var (
	entryStart = lazy.Regexp(`\bTopic:`)
	fieldName  = lazy.Regexp(`(?:^|\s)((?:Adding |Removing )?[A-Z][A-Za-z]*):`)

	// What is left of an entry on the next line, if a terminal or a mail has wrapped it.
	restOfFields   = lazy.Regexp(`^(?:TopicId|PartitionCount|ReplicationFactor|Configs|Partition|Leader|Replicas|Isr|(?:Adding|Removing) Replicas|Offline|Observers|Elr|LastKnownElr|MarkedForDeletion|State):`)
	restOfList     = lazy.Regexp(`^[\d,]+(?:$|\s+[A-Z][A-Za-z ]*:)`)
	restOfSettings = lazy.Regexp(`^[\w.,=:*"{}\[\]-]+$`)

	settingStart = lazy.Regexp(`^[a-z][\w.-]*=`)
)

// entry is the text about one topic or one partition.
type entry struct {
	text     strings.Builder
	line     int  // where it begins; 0 if there is none
	lines    int  // that it has
	complete bool // it has reached its last field that matters
	settings bool // that is Configs
}

// mostLines is how often an entry may be wrapped before its last field that matters.
const mostLines = 4

func (e *entry) add(part string) {
	e.text.WriteString(part)
	if e.lines++; !e.complete {
		e.settings = strings.Contains(e.text.String(), "Configs:")
		e.complete = e.settings || strings.Contains(e.text.String(), "Isr:")
	}
}

// continues adds a line to the entry, if it is a part of it.
func (e *entry) continues(line string) bool {
	rest := strings.TrimLeft(line, "> \t")
	switch {
	case e.line == 0, rest == "", e.text.Len() > int(limit.PastedLine.Max), !e.complete && e.lines > mostLines:
		return false
	case restOfFields().MatchString(rest):
		e.add(" " + rest)
	case !e.complete, e.settings && restOfSettings().MatchString(strings.TrimSpace(rest)), !e.settings && restOfList().MatchString(rest):
		e.add(rest)
	default:
		return false
	}
	return true
}

// addDescription takes a line with any number of entries: a browser may have joined them all.
func (t *text) addDescription(line string) bool {
	var starts [][]int
	if strings.Contains(line, "Topic:") {
		starts = entryStart().FindAllStringIndex(line, -1)
	}
	if starts == nil {
		if t.entry.continues(line) {
			return true
		}
		t.endEntry()
		return false
	}
	if before := line[:starts[0][0]]; strings.Contains(before, "Isr:") || !t.entry.complete || restOfList().MatchString(strings.TrimSpace(before)) {
		t.entry.continues(before) // joined first, and then wrapped
	}
	for i, start := range starts {
		end := len(line)
		if i+1 < len(starts) {
			end = starts[i+1][0]
		}
		t.endEntry()
		t.entry.line = t.line
		t.entry.add(line[start[0]:end])
	}
	return true
}

// fields are the values of an entry, by name.
type fields map[string]string

func fieldsOf(text string) fields {
	f, names := fields{}, fieldName().FindAllStringSubmatchIndex(text, -1)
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

func (t *text) endEntry() {
	if t.entry.line == 0 {
		return
	}
	f, line := fieldsOf(t.entry.text.String()), t.entry.line
	t.entry = entry{}
	switch {
	case f.has("Partition"), f.has("Leader"), f.has("Isr"):
		if p, ok := f.partition(); !ok || !t.putPartition(f["Topic"], p) {
			t.skip("line %d is cut off, or has no partition that kstate can read", line)
			return
		}
	case (f.has("PartitionCount") || f.has("Configs")) && t.topicNamed(f["Topic"]) != nil:
		topic := t.topicNamed(f["Topic"])
		topic.count, _ = strconv.Atoi(f["PartitionCount"]) // 0: not known
		topic.id, _ = model.ParseUuid(f["TopicId"])        // zero: not shown
		if f.has("Configs") {
			topic.settings = parseSettings(f["Configs"])
		}
	case f.has("PartitionCount"), f.has("Unreadable"):
		t.skip("line %d has no topic that kstate can read", line)
		return
	default:
		return
	}
	t.tool = describeTool
	if strings.HasPrefix(f["MarkedForDeletion"], "true") {
		t.topicNamed(f["Topic"]).deleting = true
	}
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
	word, _, _ := strings.Cut(f["State"], " ")
	return p, p.noteState(word)
}

// parseIDs reads 1,2,3 or nothing. What follows after a space is somebody's remark, or the next prompt.
func parseIDs(text string) (ids []int32, ok bool) {
	if words := strings.Fields(strings.ReplaceAll(text, ", ", ",")); len(words) > 0 {
		ids, err := model.ParseIDs(words[0], ",")
		return ids, err == nil
	}
	return nil, true
}

// parseSettings reads a=1,b=2,3. Kafka does not escape the commas in a value.
func parseSettings(text string) map[string]string {
	parts, name := map[string][]string{}, ""
	for part := range strings.SplitSeq(text, ",") {
		if next := strings.TrimSpace(part); settingStart().MatchString(next) {
			name, part, _ = strings.Cut(next, "=")
			parts[name] = nil
		}
		parts[name] = append(parts[name], part)
	}
	delete(parts, "")
	settings := map[string]string{}
	for name, list := range parts {
		settings[name] = strings.Join(list, ",")
	}
	return settings
}
