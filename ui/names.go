package ui

import (
	"fmt"
	"iter"
	"regexp"
	"slices"
	"strings"

	"kstate/model"
)

// shortName fits the name of a topic into w columns. It leaves out what tells it from no other topic, from the
// left, so that prod.eu-west-1.checkout.cart-abandoned.v1 may become prod.eu…checkout.cart-abandoned.v1.
func shortName(v *model.View, name string, w int) string {
	if width(name) <= w || width(name) != len(name) {
		return shortMiddle(name, w)
	}
	c := nameCut{name: name, dropped: make([]bool, len(name))}
	letters := distinctLetters(v, name)
	c.dropWords(wordsAround(name, letters), w)
	for i := max(0, len(name)-len(".v1")); i < len(name); i++ {
		letters[i] = true
	}
	c.dropLetters(letters, w)
	return shortMiddle(c.String(), w)
}

// shortPartition is shortName with the number of a partition.
func shortPartition(v *model.View, tp model.TopicPartition, w int) string {
	number := "-" + itoa(tp.Partition)
	return shortName(v, tp.Topic, max(1, w-len(number))) + number
}

// distinctLetters marks each place at which another topic begins to differ from the name. Topics are sorted, so
// that takes two lookups for each such place.
func distinctLetters(v *model.View, name string) []bool {
	marks := make([]bool, len(name))
	for prefix := name; prefix != ""; {
		shared := 0
		for _, t := range []*model.Topic{v.TopicBefore(prefix), v.TopicAfter(prefix + "\xff")} {
			n := 0
			for t != nil && n < min(len(t.Name), len(prefix)-1) && t.Name[n] == prefix[n] {
				n++
			}
			shared = max(shared, n)
		}
		marks[shared], prefix = true, prefix[:shared]
	}
	return marks
}

// wordsAround extends the marks to whole words.
func wordsAround(name string, letters []bool) []bool {
	const separators = ".-_"
	words := slices.Clone(letters)
	for at, marked := range letters {
		if !marked {
			continue
		}
		for i := strings.LastIndexAny(name[:at], separators) + 1; i < len(name) && strings.IndexByte(separators, name[i]) < 0; i++ {
			words[i] = true
		}
	}
	return words
}

// nameCut is a name of which letters are left out. An ellipsis stands for each run of them.
type nameCut struct {
	name    string
	dropped []bool
}

func (c *nameCut) String() string {
	var b strings.Builder
	for i, dropped := range c.dropped {
		if !dropped {
			b.WriteByte(c.name[i])
		} else if i == 0 || !c.dropped[i-1] {
			b.WriteString(ellipsis)
		}
	}
	return b.String()
}

func (c *nameCut) width() (w int) {
	for i, dropped := range c.dropped {
		if !dropped || i == 0 || !c.dropped[i-1] {
			w++
		}
	}
	return w
}

// dropWords drops whole gaps between the words that must stay. The end of the name says most about a topic, and stays.
func (c *nameCut) dropWords(keep []bool, w int) {
	for from, to := range gapsIn(keep) {
		if to == len(keep) || c.width() <= w {
			return
		}
		for i := from; i < to; i++ {
			c.dropped[i] = true
		}
	}
}

// dropLetters shortens one gap after the other from its end, as far as needed.
func (c *nameCut) dropLetters(keep []bool, w int) {
	for from, to := range gapsIn(keep) {
		const word = 6 // half of a short word is harder to read than none
		whole := to-from <= word && c.width() > w
		for i := to - 1; i >= from && (whole || c.width() > w); i-- {
			c.dropped[i] = true
		}
	}
}

// gapsIn yields the runs without a mark that are longer than an ellipsis.
func gapsIn(marks []bool) iter.Seq2[int, int] {
	return func(yield func(from, to int) bool) {
		from := 0
		for i := range len(marks) + 1 {
			if i < len(marks) && !marks[i] {
				continue
			}
			if i-from > 1 && !yield(from, i) {
				return
			}
			from = i + 1
		}
	}
}

// leastName is the width up to which a name counts as short.
const leastName = 28

var longName = regexp.MustCompile(fmt.Sprintf(`[\w.@/-]{%d,}\w`, leastName))

// fitNames cuts the long names of a line, but only as far as it is wider than w.
func fitNames(v *model.View, l line, w int) line {
	over := width(l.text()) - w
	if over <= 0 {
		return l
	}
	l = slices.Clone(l)
	for i := range l {
		l[i].text = longName.ReplaceAllStringFunc(l[i].text, func(name string) string {
			if !strings.ContainsAny(name, ".-_") || strings.Contains(name, "/") { // one of Kafka's events, or a path
				return name
			}
			suffix := partitionSuffix.FindString(name)
			short := shortName(v, strings.TrimSuffix(name, suffix), max(1, max(leastName*2/3, len(name)-over)-len(suffix))) + suffix
			over -= len(name) - width(short)
			return short
		})
	}
	return l
}

// withoutTopic fits a line into w columns by not repeating the long name that the title has.
func withoutTopic(l line, topic string, w int) line {
	if width(l.text()) <= w || width(topic) <= leastName {
		return l
	}
	l = slices.Clone(l)
	for i := range l {
		l[i].text = longName.ReplaceAllStringFunc(l[i].text, func(name string) string {
			if tp, err := model.ParseTopicPartition(name); err == nil && tp.Topic == topic {
				return "partition " + itoa(tp.Partition)
			}
			if name == topic {
				return "the topic"
			}
			return name
		})
	}
	return l
}
