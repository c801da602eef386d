package replay

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"kstate/model"
)

// A failurePrinter prints the logged failures of one partition. A broker may log the same failure for
// every request, so repeats are counted rather than printed.
type failurePrinter struct {
	tp    model.TopicPartition
	name  *regexp.Regexp
	print func(*Line) error
	open  []*repetition
}

type repetition struct {
	key   string
	count int
	last  Line
}

// maxRepetitions is how many different failures are counted at a time.
const maxRepetitions = 100

func newFailurePrinter(tp model.TopicPartition, print func(*Line) error) *failurePrinter {
	name := fmt.Sprintf(`(?:^|[^\w.-])%s-%d\.?(?:$|[^\w.-])|\[%[1]s,%[2]d\]`, regexp.QuoteMeta(tp.Topic), tp.Partition)
	return &failurePrinter{tp: tp, name: regexp.MustCompile(name), print: print}
}

// concerns reports whether e is a failure that involves l's partition. An error counts if it mentions the
// partition anywhere. A warning counts only if it is specifically about that partition.
func (l *failurePrinter) concerns(e *Entry) bool {
	f := e.failure
	switch {
	case f == nil || !strings.Contains(f.Logged, l.tp.Topic):
		return false
	case f.Level == model.Error:
		return l.name.MatchString(f.Logged)
	}
	return f.Partition == l.tp
}

// counter is what differs from one repetition to the next.
var counter = regexp.MustCompile(`(?i)(?:correlation ?id|offset|position|size)[ =:]*\d+`)

func (l *failurePrinter) add(e *Entry) error {
	line := Line{At: e.At, Type: "failure", Subject: l.tp.String(), Who: e.Who, What: e.failure.What}
	key := e.Who + counter.ReplaceAllString(line.What, "")
	for _, r := range l.open {
		if r.key == key {
			r.count++
			r.last = line
			r.last.What = cmp.Or(e.failure.Meaning, line.What)
			return nil
		}
	}
	if len(l.open) == maxRepetitions {
		if err := l.flush(); err != nil {
			return err
		}
	}
	l.open = append(l.open, &repetition{key: key})
	return l.print(&line)
}

// flush prints the repeat count and last occurrence of each repeated failure, then resets the counts.
func (l *failurePrinter) flush() (err error) {
	slices.SortStableFunc(l.open, func(a, b *repetition) int { return cmp.Compare(a.last.At, b.last.At) })
	for _, r := range l.open {
		if r.count > 0 {
			r.last.What = fmt.Sprintf("repeated %s, last at this time: %s", model.Plural(r.count, "time"), r.last.What)
			err = cmp.Or(err, l.print(&r.last))
		}
	}
	l.open = nil
	return err
}
