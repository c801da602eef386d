package paste

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"kstate/model"
)

var (
	// fieldName matches a field's name and colon, such as "Leader:" or "Adding Replicas:". It
	// captures the name.
	fieldName = regexp.MustCompile(`(?:^|\s)((?:Adding |Removing )?[A-Z][A-Za-z]*):`)

	// cutReassignmentField matches text that ends partway through "Adding Replicas:" or "Removing
	// Replicas:", such as "Isr: 1,2 Adding Repl".
	cutReassignmentField = regexp.MustCompile(`\s(?:Add|Remov)(?:in?|ing(?: R[a-z]*)?)?\s*$`)
)

// putEntry adds the topic or partition that one entry of kafka-topics --describe shows. The entry
// begins on the given line, and its text looks like this:
//
//	Topic: jobs  Partition: 0  Leader: 1  Replicas: 1,2  Isr: 1,2
func (c *cluster) putEntry(text string, lineNumber int) {
	f := parseFields(text)
	name := f["Topic"]
	describesPartition := f.has("Partition") || f.has("Leader") || f.has("Isr")
	describesTopic := f.has("PartitionCount") || f.has("Configs")

	switch {
	case describesPartition:
		p, ok := f.partition()
		added := ok && !endsInReassignmentField(text) && c.putPartition(name, p)
		if !added {
			c.skipPartition(lineNumber)
			return
		}
	case describesTopic && isUsableTopicName(name):
		c.putTopicFields(c.ensureTopic(name), f, lineNumber)
	case f.has("PartitionCount") || f.has("Unreadable"):
		c.skip("line %d has no topic that kstate can read", lineNumber)
		return
	default:
		// This is ordinary text that happens to contain "Topic:".
		return
	}

	c.tool = describeTool
	if strings.HasPrefix(f["MarkedForDeletion"], "true") {
		c.ensureTopic(name).deleting = true
	}
}

// putTopicFields updates t from a topic's entry.
func (c *cluster) putTopicFields(t *topic, f fields, lineNumber int) {
	// A missing or malformed value leaves zero, which means unknown.
	t.partitionCount, _ = strconv.Atoi(f["PartitionCount"])
	t.id, _ = model.ParseUuid(f["TopicId"])

	if f.has("Configs") {
		settings, _ := parseSettings(f["Configs"])
		c.putSettings(t, settings, fmt.Sprint("line ", lineNumber))
	}
}

// endsInReassignmentField reports whether an entry is cut off in the name of a reassignment field.
// Such an entry would otherwise pass for a partition that isn't being reassigned.
func endsInReassignmentField(text string) bool {
	const longestMatch = len(" Removing Replicas")
	text = strings.TrimSpace(text)
	tail := text[max(0, len(text)-longestMatch):]
	return cutReassignmentField.MatchString(tail)
}

// fields maps an entry's field names to their values.
type fields map[string]string

// parseFields splits an entry into its fields. If a name is repeated, the first value wins.
func parseFields(text string) fields {
	f := fields{}
	matches := fieldName.FindAllStringSubmatchIndex(text, -1)
	for i, match := range matches {
		name := text[match[2]:match[3]]
		if f.has(name) {
			continue
		}

		// The value runs up to the next name. Markdown may have added backticks or table borders.
		start, end := match[1], len(text)
		if i+1 < len(matches) {
			end = matches[i+1][0]
		}
		f[name] = strings.Trim(text[start:end], " \t`|")
	}
	return f
}

func (f fields) has(name string) bool {
	_, ok := f[name]
	return ok
}

// partition parses a partition's entry. It returns false if a required field is missing, a value is
// malformed, or the entry says that the partition's state is unknown.
func (f fields) partition() (partition, bool) {
	stateName := firstWord(f["State"])
	if !f.has("Replicas") || !f.has("Isr") || isUnknownState(stateName) {
		return partition{}, false
	}

	number, numberOK := parseOneID(f["Partition"])
	leader, leaderOK := parseLeader(f["Leader"])
	if !numberOK || !leaderOK {
		return partition{}, false
	}

	// Confluent's tool may name a leader that it also lists as offline.
	offline, _ := parseIDs(f["Offline"])
	if slices.Contains(offline, leader) || isOfflineState(stateName) {
		leader = model.NoLeader
	}

	listsOK := true
	list := func(name string) []int32 {
		ids, ok := parseIDs(f[name])
		listsOK = listsOK && ok
		return ids
	}
	p := partition{leader: leader, isr: list("Isr"), observers: list("Observers")}
	p.Partition = number
	p.Replicas = list("Replicas")
	p.Adding = list("Adding Replicas")
	p.Removing = list("Removing Replicas")
	return p, listsOK
}

// parseLeader parses the value of "Leader:". Old releases print -1 where newer ones print "none".
func parseLeader(value string) (id int32, ok bool) {
	if value == "none" || value == "-1" {
		return model.NoLeader, true
	}
	return parseOneID(value)
}

// parseOneID parses a value that must be a single number.
func parseOneID(value string) (id int32, ok bool) {
	ids, ok := parseIDs(value)
	if !ok || len(ids) != 1 {
		return 0, false
	}
	return ids[0], true
}
