package words

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"kstate/model"
	"kstate/ui/internal/canvas"
)

// ShortName shortens a topic name to w columns by replacing part of it with an ellipsis. It tries
// to keep the name distinct from similar topics in v. Where possible, the ellipsis goes a third of
// the way in, because the end of a name is usually the most informative part.
func ShortName(v *model.View, name string, w int) string {
	const leastTail = len(".v1")
	kept := w - 1
	if canvas.Width(name) <= w || canvas.Width(name) != len(name) || kept <= leastTail {
		return canvas.ShortMiddle(name, w)
	}
	similar := similarNames(v, name)
	cost := func(head int) int {
		n := max(head-kept/3, kept/3-head)
		for _, other := range similar {
			if strings.HasPrefix(other, name[:head]) && strings.HasSuffix(other, name[len(name)-kept+head:]) {
				n += kept
			}
		}
		return n
	}
	best := 1
	for head := 2; head <= kept-leastTail; head++ {
		if cost(head) < cost(best) {
			best = head
		}
	}
	return name[:best] + canvas.Ellipsis + name[len(name)-kept+best:]
}

// ShortPartition is like ShortName, but appends the partition number, which counts toward the width w.
func ShortPartition(v *model.View, tp model.TopicPartition, w int) string {
	number := "-" + itoa(tp.Partition)
	return ShortName(v, tp.Topic, max(1, w-len(number))) + number
}

// similarNames are a few topics that a cut name could be taken for: for each place at which other topics begin to
// differ, the nearest ones, and those that differ only in some words there. Topics are sorted, so none is searched.
func similarNames(v *model.View, name string) (similar []string) {
	for prefix := name; prefix != ""; {
		shared := 0
		for _, t := range []*model.Topic{v.TopicBefore(prefix), v.TopicAfter(prefix + "\xff")} {
			if t == nil {
				continue
			}
			n := 0
			for n < min(len(t.Name), len(prefix)-1) && t.Name[n] == prefix[n] {
				n++
			}
			shared = max(shared, n)
			similar = append(similar, t.Name)
			for _, theirs := range wordEnds(t.Name, n) {
				for _, ours := range wordEnds(name, n) {
					if twin := t.Name[:theirs] + name[ours:]; twin != name && v.KnowsTopic(twin) {
						similar = append(similar, twin)
					}
				}
			}
		}
		prefix = prefix[:shared]
	}
	slices.Sort(similar)
	return slices.Compact(similar)
}

// wordEnds are the places of the next separators in a name.
func wordEnds(name string, from int) (ends []int) {
	const maxWords = 3 // as in eu-west-1
	for i := from; i < len(name) && len(ends) < maxWords; i++ {
		if strings.IndexByte(".-_", name[i]) >= 0 {
			ends = append(ends, i)
		}
	}
	return ends
}

// LeastName is the width up to which a name counts as short.
const LeastName = 28

var longName = regexp.MustCompile(fmt.Sprintf(`[\w.@/-]{%d,}\w`, LeastName))

// nameList matches a list of topics or partitions as model.FirstOf writes it.
var nameList = regexp.MustCompile(`(\w+(?:[.-]+\w+)+(?:, \w+(?:[.-]+\w+)+)+)(?: and (\d+) more\b)?`)

// shortList leaves out the last names of a list, and counts them, until it is shorter by the given width or has one name.
func shortList(v *model.View, list string, by int) string {
	match := nameList.FindStringSubmatch(list)
	names := strings.Split(match[1], ", ")
	omitted, _ := strconv.Atoi(match[2])
	isUnknown := func(name string) bool {
		return !v.KnowsTopic(name) && !v.KnowsTopic(PartitionSuffix.ReplaceAllString(name, ""))
	}
	if !longName.MatchString(list) || slices.ContainsFunc(names, isUnknown) {
		return list
	}
	short := list
	for kept := len(names) - 1; kept > 0 && len(list)-len(short) < by; kept-- {
		short = fmt.Sprintf("%s and %d more", strings.Join(names[:kept], ", "), omitted+len(names)-kept)
	}
	return short
}

// FitLists tries to fit l in w columns by shortening its lists of long topic or partition names. It
// replaces the end of a list with "and N more", removing no more names than necessary.
func FitLists(v *model.View, l canvas.Line, w int) canvas.Line {
	over := canvas.Width(l.Text()) - w
	if over <= 0 {
		return l
	}
	l = slices.Clone(l)
	for i := range l {
		l[i].Text = nameList.ReplaceAllStringFunc(l[i].Text, func(list string) string {
			short := shortList(v, list, over)
			over -= len(list) - len(short)
			return short
		})
	}
	return l
}

// FitNames abbreviates long topic and partition names in l, but only as much as is needed to fit w
// columns. It applies FitLists first, because one full name and a count are more informative than
// several truncated names.
func FitNames(v *model.View, l canvas.Line, w int) canvas.Line {
	l = FitLists(v, l, w)
	over := canvas.Width(l.Text()) - w
	if over <= 0 {
		return l
	}
	l = slices.Clone(l)
	for i := range l {
		l[i].Text = longName.ReplaceAllStringFunc(l[i].Text, func(name string) string {
			if !strings.ContainsAny(name, ".-_") || strings.Contains(name, "/") { // one of Kafka's events, or a path
				return name
			}
			if !model.IsSecretBrokerSetting(name) { // it is the name of one of Kafka's settings
				return name
			}
			suffix := PartitionSuffix.FindString(name)
			short := ShortName(v, strings.TrimSuffix(name, suffix), max(1, max(LeastName*2/3, len(name)-over)-len(suffix))) + suffix
			over -= len(name) - canvas.Width(short)
			return short
		})
	}
	return l
}

// mention is a long name, alone or after its kind, as in SubjectName.
var mention = regexp.MustCompile("(" + model.TopicSubject.String() + " )?" + longName.String())

// WithoutTopic shortens l by replacing the topic's name with "the topic" and its partitions' names
// with "partition N". It does so only if the name is long and l is wider than w. Use it where a
// title already shows the name.
func WithoutTopic(l canvas.Line, topic string, w int) canvas.Line {
	if canvas.Width(l.Text()) <= w || canvas.Width(topic) <= LeastName {
		return l
	}
	l = slices.Clone(l)
	for i := range l {
		l[i].Text = mention.ReplaceAllStringFunc(l[i].Text, func(text string) string {
			name := longName.FindString(text)
			if name == topic {
				return "the topic"
			}
			if tp, err := model.ParseTopicPartition(name); err == nil && tp.Topic == topic {
				return strings.TrimSuffix(text, name) + "partition " + itoa(tp.Partition)
			}
			return text
		})
	}
	return l
}

var PartitionSuffix = regexp.MustCompile(`-\d+(@\d+)?$`)
