package paste

import (
	"regexp"
	"strconv"
	"strings"

	"kstate/internal/util/text"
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

var (
	// kcatBrokers matches "2 brokers:".
	kcatBrokers = regexp.MustCompile(`(?:^|\s)(\d+) brokers:\s*$`)

	// kcatBroker matches "broker 1 at kafka1:9092", optionally followed by "(controller)".
	kcatBroker = regexp.MustCompile(`(?:^|\s)broker (\d{1,9}) at (\S+)(\s+\(controller\))?\s*$`)

	// kcatTopic matches `topic "jobs" with 2 partitions:`, and any error after it.
	kcatTopic = regexp.MustCompile(`\btopic ["“]([^"”]*)["”] with (\d+) partitions:(.*)`)

	// kcatPartitionStart matches "partition 0, leader".
	kcatPartitionStart = regexp.MustCompile(`\bpartition \d+, leader`)
)

// addKcat parses a line of kcat -L output and reports whether it recognized the line.
func (p *parser) addKcat(line string) bool {
	if m := matchWithKeyword(line, " brokers:", kcatBrokers); m != nil {
		p.endListing()
		count, _ := strconv.Atoi(m[1]) // If the count overflows, the list is never complete.
		p.beginBrokers(count)
		return true
	}
	if m := matchWithKeyword(line, " at ", kcatBroker); m != nil && p.brokers.hasBegun() {
		id, address, isController := parseMatchedInt(m[1]), m[2], m[3] != ""
		p.brokers.addresses[id] = address
		if isController {
			p.brokers.controller = id
		}
		return true
	}
	if m := matchWithKeyword(line, " partitions:", kcatTopic); m != nil {
		count, _ := strconv.Atoi(m[2])
		p.beginKcatTopic(m[1], count, m[3])
		return true
	}
	if m := matchWithKeyword(line, ", leader", kcatPartitionStart); m != nil {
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

// matchWithKeyword returns the submatches of re in line, or nil if the line lacks keyword. Searching
// for a keyword first is much faster than running each expression on each line.
func matchWithKeyword(line, keyword string, re *regexp.Regexp) []string {
	if !strings.Contains(line, keyword) {
		return nil
	}
	return re.FindStringSubmatch(line)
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
		c.skip("topic %s: %s", text.Printable(name), text.Printable(errorText))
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

// parseMatchedInt parses a number of up to nine digits that a regular expression has already validated.
func parseMatchedInt(digits string) int32 {
	n, _ := strconv.ParseInt(digits, 10, 32)
	return int32(n)
}
