package paste

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"kstate/model"
)

const kcatTool = "kcat -L"

var (
	kcatBrokers = regexp.MustCompile(`(?:^|\s)(\d+) brokers:\s*$`)
	kcatBroker  = regexp.MustCompile(`(?:^|\s)broker (\d{1,9}) at (\S+)(\s+\(controller\))?\s*$`)
	kcatTopic   = regexp.MustCompile(`\btopic ["“]([^"”]*)["”] with (\d+) partitions:(.*)`)

	// A line break may have replaced any space in the line of a partition.
	kcatPartitionStart = regexp.MustCompile(`\bpartition \d+, leader`)
	kcatPartition      = regexp.MustCompile(`^partition (\d{1,9}), leader ?(-1|\d{1,9}), ?replicas: ?([\d, ]*), ?isrs:(.*?)(?:, ?([A-Z].*))?$`)
)

// A kcatListing collects the partition lines that follow a topic header in kcat -L output. These lines
// don't name their topic. If the next header is missing, only the partition numbers can reveal
// where the next topic begins.
type kcatListing struct {
	topic      string // "" if the line is lost
	count      int    // of its partitions
	partitions []partition
	seen       map[int32]bool
	from, to   int // the lines of partitions

	strays             int  // partitions that can't be the topic's
	strayFrom, strayTo int  // their lines
	beyond             bool // the first of them has a number that the topic has not
}

// A kcatLine buffers one kcat partition line until all of its continuation lines have been read.
type kcatLine struct {
	text        string
	line, lines int // where it begins, 0 if there is none; and how many it has
}

// addKcat parses a line of kcat -L output and reports whether it recognized the line.
func (t *parser) addKcat(line string) bool {
	find := func(word string, e *regexp.Regexp) []string {
		if !strings.Contains(line, word) {
			return nil
		}
		return e.FindStringSubmatch(line)
	}
	if m := find(" brokers:", kcatBrokers); m != nil {
		t.endListing()
		n, _ := strconv.Atoi(m[1]) // too many: the list is not whole
		t.beginBrokers(n)
	} else if m := find(" at ", kcatBroker); m != nil && t.brokers.hasBegun() {
		if t.brokers.addresses[number(m[1])] = m[2]; m[3] != "" {
			t.brokers.controller = number(m[1])
		}
	} else if m := find(" partitions:", kcatTopic); m != nil {
		t.endListing()
		n, _ := strconv.Atoi(m[2]) // 0: not known
		if t.putKcatTopic(m[1], n, strings.TrimSpace(m[3])) != nil {
			t.listing = kcatListing{topic: m[1], count: n, seen: map[int32]bool{}}
		}
		if strings.Contains(m[3], ", leader") {
			t.skipPartition(t.lineNumber)
		}
	} else if m := find(", leader", kcatPartitionStart); m != nil {
		t.endKcatPartition()
		start := strings.Index(line, m[0])
		t.margin, t.kcatLine = margin(line[:start]), kcatLine{line[start:], t.lineNumber, 1}
	} else if strings.Contains(line, `topic "`) {
		t.endListing()
		return false
	} else if !t.kcatLine.tryAppend(t.margin.content(line)) {
		if t.endKcatPartition(); strings.Contains(line, ", isrs:") {
			t.skipPartition(t.lineNumber)
		}
		return false
	}
	return true
}

// tryAppend reports whether the given text is a wrapped continuation of w. If so, it appends the text to w.
func (w *kcatLine) tryAppend(rest string) bool {
	if w.line == 0 || w.lines > maxWrappedLines || rest == "" {
		return false
	}
	gap, broken := brokenPhrase(w.text, rest, "Broker: "+replicaFailure)
	switch {
	case broken, !strings.Contains(w.text, "isrs:"), rest[0] == ',', continuesList(w.text, rest):
	case strings.HasSuffix(strings.TrimSpace(w.text), ",") && strings.HasPrefix(rest, "Broker: "):
	default:
		return false
	}
	w.text += gap + rest
	w.lines++
	return true
}

func (t *parser) endKcatPartition() {
	w := t.kcatLine
	if t.kcatLine = (kcatLine{}); w.line == 0 {
		return
	}
	if p, ok := parseKcatPartition(w.text); ok {
		t.listing.add(p, w.line)
	} else {
		t.skipPartition(w.line)
	}
}

func parseKcatPartition(text string) (p partition, ok bool) {
	m := kcatPartition.FindStringSubmatch(text)
	if m == nil || strings.Count(text, ", leader") > 1 {
		return p, false
	}
	replicas, replicasOK := parseIDs(m[3])
	isr, isrOK := parseIDs(m[4])
	p = partition{leader: number(m[2]), isr: isr, lacksReplica: lacksReplica(m[5])}
	p.Partition, p.Replicas = number(m[1]), replicas
	return p, replicasOK && isrOK
}

func (l *kcatListing) add(p partition, line int) {
	beyond := int(p.Partition) >= l.count
	if l.strays == 0 && !beyond && !l.seen[p.Partition] {
		l.partitions, l.seen[p.Partition] = append(l.partitions, p), true
		l.from, l.to = cmp.Or(l.from, line), line
		return
	}
	if l.strays++; l.strays == 1 {
		l.strayFrom, l.beyond = line, beyond
	}
	l.strayTo = line
}

// trusted reports whether l.partitions really belong to l's topic. A complete list may be in any
// order, because old kcat releases don't sort it. An incomplete list must be sorted, or else it
// could be a mix of lines from several topics.
func (l *kcatListing) trusted() bool {
	if len(l.partitions) == l.count {
		return !l.beyond
	}
	return l.strays == 0 && slices.IsSortedFunc(l.partitions, func(a, b partition) int { return cmp.Compare(a.Partition, b.Partition) })
}

func (t *parser) endListing() {
	t.endKcatPartition()
	l := t.listing
	t.listing = kcatListing{}
	if l.trusted() {
		for _, p := range l.partitions {
			t.putPartition(l.topic, p)
		}
	} else {
		l.strayFrom, l.strayTo = cmp.Or(l.from, l.strayFrom), max(l.to, l.strayTo)
	}
	switch {
	case l.strayFrom == 0:
	case l.strayFrom == l.strayTo:
		t.skip("line %d, whose topic is not clear", l.strayFrom)
	default:
		t.skip("lines %d to %d, whose topic is not clear", l.strayFrom, l.strayTo)
	}
}

// putKcatTopic adds a topic with the given partition count and returns it. It skips the topic and
// returns nil if the name is invalid or the broker returned an error instead of partitions.
func (c *cluster) putKcatTopic(name string, partitions int, failure string) *topic {
	c.tool = kcatTool
	if partitions == 0 && failure != "" {
		if strings.Contains(failure, "Leader not available") { // Kafka: KafkaApis.createTopic
			failure += ". The broker has no metadata for it yet and has requested its creation; if this persists, pass --zookeeper"
		}
		c.skip("topic %s: %s", model.Printable(name), model.Printable(failure))
		return nil
	}
	t := c.ensureTopic(name)
	if t == nil {
		c.skip("%q is not a valid topic name", name)
		return nil
	}
	t.partitionCount = partitions
	return t
}

// replicaFailure is the error with which a broker says that a replica is down. To old clients it
// does not name that replica at all.
const replicaFailure = "Replica not available"

func lacksReplica(failure string) bool { return strings.Contains(failure, replicaFailure) }

// number parses a decimal number of up to nine digits that a regular expression has already validated.
func number(digits string) int32 {
	n, _ := strconv.ParseInt(digits, 10, 32)
	return int32(n)
}
