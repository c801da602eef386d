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

// A failurePrinter prints the logged failures of one partition. A broker may log the same failure
// for every request, so only the first occurrence is printed. Repeats are counted until the next
// flush, which prints one line for them.
type failurePrinter struct {
	tp      model.TopicPartition
	mention *regexp.Regexp // matches tp's name in a log message
	print   func(*Line) error
	seen    []*seenFailure // the distinct failures since the last flush
}

// A seenFailure counts the repeats of a failure that has been printed.
type seenFailure struct {
	key        string // the failure's author and text, without the numbers that vary
	repeats    int
	lastRepeat Line
}

// maxSeenFailures is how many distinct failures are counted at a time.
const maxSeenFailures = 100

func newFailurePrinter(tp model.TopicPartition, print func(*Line) error) *failurePrinter {
	// Match "orders-0" unless it is part of a longer name, or "[orders,0]" as old releases write it.
	const format = `(?:^|[^\w.-])%s-%d\.?(?:$|[^\w.-])|\[%[1]s,%[2]d\]`
	mention := regexp.MustCompile(fmt.Sprintf(format, regexp.QuoteMeta(tp.Topic), tp.Partition))
	return &failurePrinter{tp: tp, mention: mention, print: print}
}

// concerns reports whether e is a failure that involves p's partition. An error counts if it mentions the
// partition anywhere. A warning counts only if it is specifically about that partition.
func (p *failurePrinter) concerns(e *Entry) bool {
	failure := e.failure
	if failure == nil || !strings.Contains(failure.Logged, p.tp.Topic) {
		return false
	}
	if failure.Level == model.Error {
		return p.mention.MatchString(failure.Logged)
	}
	return failure.Partition == p.tp
}

// varyingNumber matches the parts of a message that differ from one repeat to the next.
var varyingNumber = regexp.MustCompile(`(?i)(?:correlation ?id|offset|position|size)[ =:]*\d+`)

// add prints e's failure if it is new, and counts it otherwise.
func (p *failurePrinter) add(e *Entry) error {
	line := Line{At: e.At, Type: "failure", Subject: p.tp.String(), Who: e.Who, What: e.failure.What}
	key := e.Who + varyingNumber.ReplaceAllString(line.What, "")

	for _, seen := range p.seen {
		if seen.key == key {
			seen.repeats++
			seen.lastRepeat = line
			seen.lastRepeat.What = cmp.Or(e.failure.Meaning, line.What)
			return nil
		}
	}

	if len(p.seen) == maxSeenFailures {
		if err := p.flush(); err != nil {
			return err
		}
	}
	p.seen = append(p.seen, &seenFailure{key: key})
	return p.print(&line)
}

// flush prints the repeat count and last occurrence of each repeated failure, then resets the counts.
func (p *failurePrinter) flush() error {
	slices.SortStableFunc(p.seen, func(a, b *seenFailure) int {
		return cmp.Compare(a.lastRepeat.At, b.lastRepeat.At)
	})

	var firstErr error
	for _, seen := range p.seen {
		if seen.repeats == 0 {
			continue
		}
		line := &seen.lastRepeat
		line.What = fmt.Sprintf("repeated %s, last at this time: %s", text.Plural(seen.repeats, "time"), line.What)
		firstErr = cmp.Or(firstErr, p.print(line))
	}

	p.seen = nil
	return firstErr
}
