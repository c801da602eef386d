package replay

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"kstate/internal/util/text"
	"kstate/model"
)

// A failurePrinter prints the warnings and errors that Kafka logged about one partition. A broker may
// log the same failure for every request, so only the first occurrence is printed. Repeats are counted
// until the next flush, which prints one line for them:
//
//	repeated 41 times, last at this time: <the failure>
type failurePrinter struct {
	tp          model.TopicPartition
	namePattern *regexp.Regexp // matches tp's name in a log message
	yield       func(*Line) error
	printed     []*printedFailure // the distinct failures since the last flush
}

// A printedFailure counts the repeats of a failure that has been printed.
type printedFailure struct {
	key        string // the failure's author and text, without the numbers that vary
	repeats    int
	lastRepeat Line
}

// maxDistinctFailures is how many distinct failures are counted at a time.
const maxDistinctFailures = 100

func newFailurePrinter(tp model.TopicPartition, yield func(*Line) error) *failurePrinter {
	return &failurePrinter{tp: tp, namePattern: partitionNamePattern(tp), yield: yield}
}

// partitionNamePattern returns a regexp that matches tp's name, unless it is part of a longer name.
func partitionNamePattern(tp model.TopicPartition) *regexp.Regexp {
	topic := regexp.QuoteMeta(tp.Topic)
	name := fmt.Sprintf(`%s-%d\.?`, topic, tp.Partition)     // orders-0, perhaps ending a sentence
	oldName := fmt.Sprintf(`\[%s,%d\]`, topic, tp.Partition) // [orders,0], in old releases

	const start, end = `(?:^|[^\w.-])`, `(?:$|[^\w.-])`
	return regexp.MustCompile(start + name + end + "|" + oldName)
}

// concerns reports whether e is a failure that involves p's partition. An error counts if its message
// mentions the partition anywhere. A warning counts only if it is specifically about that partition.
func (p *failurePrinter) concerns(e *Entry) bool {
	if e.failure == nil {
		return false
	}

	message := e.failure.Logged
	if !strings.Contains(message, p.tp.Topic) {
		return false
	}
	if e.failure.Level == model.Error {
		return p.namePattern.MatchString(message)
	}
	return e.failure.Partition == p.tp
}

// varyingNumber matches the parts of a message that differ from one repeat to the next.
var varyingNumber = regexp.MustCompile(`(?i)(?:correlation ?id|offset|position|size)[ =:]*\d+`)

// add prints e's failure if it is new, and counts it otherwise.
func (p *failurePrinter) add(e *Entry) error {
	fullText := e.failure.What // Kafka's message, with kstate's explanation if it has one
	key := e.Who + varyingNumber.ReplaceAllString(fullText, "")

	for _, failure := range p.printed {
		if failure.key == key {
			// The message has been printed, so the explanation is enough to identify a repeat.
			shortText := cmp.Or(e.failure.Meaning, fullText)
			failure.repeats++
			failure.lastRepeat = p.lineFor(e, shortText)
			return nil
		}
	}

	if len(p.printed) == maxDistinctFailures {
		if err := p.flush(); err != nil {
			return err
		}
	}
	p.printed = append(p.printed, &printedFailure{key: key})
	return p.yield(new(p.lineFor(e, fullText)))
}

func (p *failurePrinter) lineFor(e *Entry, description string) Line {
	return Line{At: e.At, Type: lineTypeFailure, Subject: p.tp.String(), Who: e.Who, What: description}
}

// flush prints the repeat count and last occurrence of each repeated failure, then resets the counts.
func (p *failurePrinter) flush() error {
	slices.SortStableFunc(p.printed, func(a, b *printedFailure) int {
		return cmp.Compare(a.lastRepeat.At, b.lastRepeat.At)
	})

	var firstErr error
	for _, failure := range p.printed {
		if failure.repeats == 0 {
			continue
		}
		line := &failure.lastRepeat
		line.What = fmt.Sprintf("repeated %s, last at this time: %s", text.Plural(failure.repeats, "time"), line.What)
		firstErr = cmp.Or(firstErr, p.yield(line))
	}

	p.printed = nil
	return firstErr
}
