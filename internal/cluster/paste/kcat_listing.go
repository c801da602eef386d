package paste

import (
	"cmp"
	"slices"
)

// A kcatListing collects the partition lines that follow a topic header in kcat -L output. These
// lines don't name their topic. If the next header is missing from the paste, only the partition
// numbers can reveal where the next topic begins:
//
//	topic "a" with 2 partitions:
//	  partition 0, ...
//	  partition 1, ...
//	  partition 0, ...   <- a stray
//
// A stray is a partition whose number is repeated or too large for the topic, or any partition
// after such a one. Strays are skipped. The zero value has no header, so it accepts no partition.
type kcatListing struct {
	// From the header.
	topic          string
	partitionCount int

	// The partitions before the first stray.
	partitions []partition
	seen       map[int32]bool

	allLines           lineRange // the lines of all partitions, including the strays
	strayLines         lineRange
	firstStrayTooLarge bool
}

// A lineRange is an inclusive range of line numbers. The zero value is empty.
type lineRange struct{ first, last int }

func (r *lineRange) isEmpty() bool { return r.first == 0 }

func (r *lineRange) extendTo(lineNumber int) {
	if r.isEmpty() {
		r.first = lineNumber
	}
	r.last = lineNumber
}

func newKcatListing(topic string, partitionCount int) kcatListing {
	return kcatListing{topic: topic, partitionCount: partitionCount, seen: map[int32]bool{}}
}

// add records the partition that begins on the given line.
func (l *kcatListing) add(p partition, lineNumber int) {
	l.allLines.extendTo(lineNumber)

	switch {
	case !l.strayLines.isEmpty():
		l.strayLines.extendTo(lineNumber)
	case int(p.Partition) >= l.partitionCount:
		l.strayLines.extendTo(lineNumber)
		l.firstStrayTooLarge = true
	case l.seen[p.Partition]:
		l.strayLines.extendTo(lineNumber)
	default:
		l.partitions = append(l.partitions, p)
		l.seen[p.Partition] = true
	}
}

// isTrusted reports whether l.partitions really belong to l's topic.
func (l *kcatListing) isTrusted() bool {
	// A complete list may be in any order, because old kcat releases don't sort it. But if it goes
	// on with a larger number, all of it may belong to a larger topic.
	if len(l.partitions) == l.partitionCount {
		return !l.firstStrayTooLarge
	}

	// An incomplete list must be sorted, or else it could be a mix of lines from several topics.
	byNumber := func(a, b partition) int { return cmp.Compare(a.Partition, b.Partition) }
	return l.strayLines.isEmpty() && slices.IsSortedFunc(l.partitions, byNumber)
}

// endListing adds the current listing's partitions to the cluster, if they can be trusted. It
// reports the remaining lines as skipped.
func (p *parser) endListing() {
	p.endKcatPartition()
	listing := p.listing
	p.listing = kcatListing{}

	if !listing.isTrusted() {
		p.skipLinesWithoutTopic(listing.allLines)
		return
	}
	for _, part := range listing.partitions {
		p.putPartition(listing.topic, part)
	}
	p.skipLinesWithoutTopic(listing.strayLines)
}

func (p *parser) skipLinesWithoutTopic(lines lineRange) {
	if lines.isEmpty() {
		return
	}
	if lines.first == lines.last {
		p.skip("line %d, whose topic is not clear", lines.first)
	} else {
		p.skip("lines %d to %d, whose topic is not clear", lines.first, lines.last)
	}
}
