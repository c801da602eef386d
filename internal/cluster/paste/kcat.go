package paste

import (
	"regexp"
	"strconv"
	"strings"

	"kstate/model"
)

// This file parses the output of kcat -L, which looks like this:
//
//	2 brokers:
//	 broker 1 at kafka1:9092 (controller)
//	 broker 2 at kafka2:9092
//	1 topics:
//	 topic "jobs" with 2 partitions:
//	   partition 0, leader 1, replicas: 1,2, isrs: 1,2
//	   partition 1, leader -1, replicas: 3, isrs: 3, Broker: Leader not available

const kcatTool = "kcat -L"

// replicaNotAvailable is the error with which a broker says that a replica is down. In a response to
// an old client, the broker also leaves that replica out of the list.
const replicaNotAvailable = "Replica not available"

var (
	// kcatBrokers matches "2 brokers:".
	kcatBrokers = regexp.MustCompile(`(?:^|\s)(\d+) brokers:\s*$`)

	// kcatBroker matches "broker 1 at kafka1:9092", optionally followed by "(controller)".
	kcatBroker = regexp.MustCompile(`(?:^|\s)broker (\d{1,9}) at (\S+)(\s+\(controller\))?\s*$`)

	// kcatTopic matches `topic "jobs" with 2 partitions:`, and any error after it.
	kcatTopic = regexp.MustCompile(`\btopic ["“]([^"”]*)["”] with (\d+) partitions:(.*)`)

	// kcatPartitionStart matches "partition 0, leader".
	kcatPartitionStart = regexp.MustCompile(`\bpartition \d+, leader`)

	// kcatPartition matches "partition 0, leader 1, replicas: 1,2, isrs: 1,2", and any error after
	// it. The spaces after "leader" are optional, because a line break may have replaced one.
	kcatPartition = regexp.MustCompile(
		`^partition (\d{1,9}), leader ?(-1|\d{1,9}), ?replicas: ?([\d, ]*), ?isrs:(.*?)(?:, ?([A-Z].*))?$`)
)

// addKcat parses a line of kcat -L output and reports whether it recognized the line.
func (p *parser) addKcat(line string) bool {
	// Searching for a keyword first is much faster than running each expression on each line.
	match := func(keyword string, re *regexp.Regexp) []string {
		if !strings.Contains(line, keyword) {
			return nil
		}
		return re.FindStringSubmatch(line)
	}

	if m := match(" brokers:", kcatBrokers); m != nil {
		p.endListing()
		count, _ := strconv.Atoi(m[1]) // If the count overflows, the list is never complete.
		p.beginBrokers(count)
		return true
	}
	if m := match(" at ", kcatBroker); m != nil && p.brokers.hasBegun() {
		id, address, isController := parseMatchedInt(m[1]), m[2], m[3] != ""
		p.brokers.addresses[id] = address
		if isController {
			p.brokers.controller = id
		}
		return true
	}
	if m := match(" partitions:", kcatTopic); m != nil {
		count, _ := strconv.Atoi(m[2])
		p.beginKcatTopic(m[1], count, m[3])
		return true
	}
	if m := match(", leader", kcatPartitionStart); m != nil {
		p.beginKcatPartition(line, strings.Index(line, m[0]))
		return true
	}

	// A damaged topic header still ends the previous topic.
	if strings.Contains(line, `topic "`) {
		p.endListing()
		return false
	}
	if p.kcatLine.tryAppend(p.margin.content(line)) {
		return true
	}

	p.endKcatPartition()
	if strings.Contains(line, ", isrs:") { // This is a partition whose beginning was cut off.
		p.skipPartition(p.lineNumber)
	}
	return false
}

// beginKcatTopic handles a topic's header. trailing is the text after the header's colon.
func (p *parser) beginKcatTopic(name string, partitionCount int, trailing string) {
	p.endListing()
	t := p.putKcatTopic(name, partitionCount, strings.TrimSpace(trailing))
	if t != nil {
		p.listing = newKcatListing(name, partitionCount)
	}

	// A partition that was joined to the header's line is not read.
	if strings.Contains(trailing, ", leader") {
		p.skipPartition(p.lineNumber)
	}
}

// putKcatTopic adds a topic with the given partition count and returns it. It skips the topic and
// returns nil if the name is invalid or the broker returned an error instead of partitions.
func (c *cluster) putKcatTopic(name string, partitionCount int, errorText string) *topic {
	c.tool = kcatTool
	if partitionCount == 0 && errorText != "" {
		if strings.Contains(errorText, "Leader not available") { // Kafka: KafkaApis.createTopic
			errorText += ". The broker has no metadata for it yet and has requested its creation; if this persists, pass --zookeeper"
		}
		c.skip("topic %s: %s", model.Printable(name), model.Printable(errorText))
		return nil
	}

	t := c.ensureTopic(name)
	if t == nil {
		c.skip("%q is not a valid topic name", name)
		return nil
	}
	t.partitionCount = partitionCount
	return t
}

// A kcatLine buffers one kcat partition line until all of its continuation lines have been read.
type kcatLine struct {
	text      string
	firstLine int // the number of the line on which it begins
	lineCount int
}

func (l *kcatLine) isEmpty() bool { return l.lineCount == 0 }

// tryAppend appends the next line to l if it is a wrapped continuation, and reports whether it is.
func (l *kcatLine) tryAppend(next string) bool {
	if l.isEmpty() || l.lineCount > maxWrappedLines || next == "" {
		return false
	}

	gap, errorIsBroken := brokenPhrase(l.text, next, "Broker: "+replicaNotAvailable)
	errorFollows := strings.HasSuffix(strings.TrimSpace(l.text), ",") && strings.HasPrefix(next, "Broker: ")
	isIncomplete := !strings.Contains(l.text, "isrs:")
	continues := errorIsBroken || errorFollows || isIncomplete || next[0] == ',' || continuesList(l.text, next)
	if !continues {
		return false
	}

	l.text += gap + next
	l.lineCount++
	return true
}

// beginKcatPartition starts to buffer the partition that begins at line[start].
func (p *parser) beginKcatPartition(line string, start int) {
	p.endKcatPartition()
	p.margin = margin(line[:start])
	p.kcatLine = kcatLine{text: line[start:], firstLine: p.lineNumber, lineCount: 1}
}

// endKcatPartition adds the buffered partition, if any, to the current topic's listing.
func (p *parser) endKcatPartition() {
	if p.kcatLine.isEmpty() {
		return
	}

	if part, ok := parseKcatPartition(p.kcatLine.text); ok {
		p.listing.add(part, p.kcatLine.firstLine)
	} else {
		p.skipPartition(p.kcatLine.firstLine)
	}
	p.kcatLine = kcatLine{}
}

// parseKcatPartition returns false if text is malformed or holds more than one partition.
func parseKcatPartition(text string) (partition, bool) {
	m := kcatPartition.FindStringSubmatch(text)
	if m == nil || strings.Count(text, ", leader") > 1 {
		return partition{}, false
	}
	number, leader, replicasText, isrText, errorText := m[1], m[2], m[3], m[4], m[5]

	replicas, replicasOK := parseIDs(replicasText)
	isr, isrOK := parseIDs(isrText)
	p := partition{
		leader:       parseMatchedInt(leader),
		isr:          isr,
		lacksReplica: strings.Contains(errorText, replicaNotAvailable),
	}
	p.Partition = parseMatchedInt(number)
	p.Replicas = replicas
	return p, replicasOK && isrOK
}

// parseMatchedInt parses a number of up to nine digits that a regular expression has already validated.
func parseMatchedInt(digits string) int32 {
	n, _ := strconv.ParseInt(digits, 10, 32)
	return int32(n)
}
