package words

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"kstate/model"
	"kstate/model/znode"
	"kstate/ui/internal/canvas"
)

// MaxShortNameWidth is the width up to which a name counts as short.
const MaxShortNameWidth = 28

// These patterns find names in text that has already been formatted.
var (
	// longName matches a word of more than MaxShortNameWidth characters. Besides the name of a topic,
	// partition or replica, that can be a znode path, an event or a config.
	longName = regexp.MustCompile(fmt.Sprintf(`[\w.@/-]{%d,}\w`, MaxShortNameWidth))

	// longMention matches a long name together with the word "topic", if that precedes it as in SubjectName.
	longMention = regexp.MustCompile("(" + model.TopicSubject.String() + " )?" + longName.String())

	// nameList matches a list of topics or partitions as text.FirstOf writes it, such as
	// "a-0, a-1 and 3 more". Its groups are the names and the number of omitted names.
	nameList = regexp.MustCompile(`(\w+(?:[.-]+\w+)+(?:, \w+(?:[.-]+\w+)+)+)(?: and (\d+) more\b)?`)

	// PartitionSuffix matches the end of a partition's name ("-3") or a replica's name ("-3@1").
	PartitionSuffix = regexp.MustCompile(`-\d+(@\d+)?$`)
)

// wordSeparators are the characters that separate the words of a topic name.
const wordSeparators = ".-_"

// ShortName shortens a topic name to w columns by replacing part of it with an ellipsis. It tries
// to keep the name distinct from similar topics in v. Where possible, the ellipsis goes a third of
// the way in, because the end of a name is usually the most informative part.
func ShortName(v *model.View, name string, w int) string {
	const minTailLen = len(".v1")
	keptLen := w - 1 // the ellipsis takes one column

	// The search below counts in bytes, so it only works if each byte is one column.
	width := canvas.Width(name)
	if width <= w || width != len(name) || keptLen <= minTailLen {
		return canvas.ShortMiddle(name, w)
	}

	// split returns the parts of the name to keep before and after the ellipsis.
	split := func(headLen int) (head, tail string) {
		tailLen := keptLen - headLen
		return name[:headLen], name[len(name)-tailLen:]
	}

	// The cost of a position is its distance from the preferred one, plus a penalty for each topic
	// that would be shortened to the same text. The penalty outweighs any distance.
	preferredHeadLen := keptLen / 3
	similar := similarNames(v, name)
	cost := func(headLen int) int {
		total := max(headLen-preferredHeadLen, preferredHeadLen-headLen)
		head, tail := split(headLen)
		for _, other := range similar {
			if strings.HasPrefix(other, head) && strings.HasSuffix(other, tail) {
				total += keptLen
			}
		}
		return total
	}

	best := 1
	for headLen := 2; headLen <= keptLen-minTailLen; headLen++ {
		if cost(headLen) < cost(best) {
			best = headLen
		}
	}
	head, tail := split(best)
	return head + canvas.Ellipsis + tail
}

// ShortPartition is like ShortName, but appends the partition number, which counts toward the width w.
func ShortPartition(v *model.View, tp model.TopicPartition, w int) string {
	suffix := "-" + Itoa(tp.Partition)
	return ShortName(v, tp.Topic, max(1, w-len(suffix))) + suffix
}

// similarNames returns a few topics that a shortened name could be mistaken for.
//
// It avoids scanning all topics by relying on their sort order. Starting with the whole name as the
// prefix, it takes one neighbour on each side of the topics that have that prefix. It then cuts the
// prefix back to the longest part that it shares with either neighbour, and repeats.
func similarNames(v *model.View, name string) []string {
	var similar []string
	prefix := name
	for prefix != "" {
		nextPrefixLen := 0
		for _, neighbour := range []*model.Topic{v.TopicBefore(prefix), v.TopicAfter(prefix + "\xff")} {
			if neighbour == nil {
				continue
			}

			// Leaving out the last byte guarantees that the prefix shrinks.
			shared := commonPrefixLen(neighbour.Name, prefix[:len(prefix)-1])
			nextPrefixLen = max(nextPrefixLen, shared)
			similar = append(similar, neighbour.Name)
			similar = appendVariants(similar, v, name, neighbour.Name, shared)
		}
		prefix = prefix[:nextPrefixLen]
	}

	slices.Sort(similar)
	return slices.Compact(similar)
}

func commonPrefixLen(a, b string) int {
	n := 0
	for n < min(len(a), len(b)) && a[n] == b[n] {
		n++
	}
	return n
}

// appendVariants appends the existing topics that begin like neighbour but end like name. The two
// names diverge at index shared, and only the next few words may be swapped. For example, the name
// "prod.eu.orders" and the neighbour "prod.us.audit" lead to "prod.us.orders".
func appendVariants(similar []string, v *model.View, name, neighbour string, shared int) []string {
	for _, headEnd := range wordEnds(neighbour, shared) {
		for _, tailStart := range wordEnds(name, shared) {
			variant := neighbour[:headEnd] + name[tailStart:]
			if variant != name && v.KnowsTopic(variant) {
				similar = append(similar, variant)
			}
		}
	}
	return similar
}

// wordEnds returns the indexes of the first few separators in name at or after index from.
func wordEnds(name string, from int) []int {
	const maxWords = 3 // enough for a region such as eu-west-1

	var ends []int
	for i := from; i < len(name) && len(ends) < maxWords; i++ {
		if strings.IndexByte(wordSeparators, name[i]) >= 0 {
			ends = append(ends, i)
		}
	}
	return ends
}

// shortenList replaces the last names of a list with "and N more" until it has saved excess columns
// or only one name is left. The list must match nameList. It is returned unchanged unless it has a
// long name and consists of known topics or their partitions.
func shortenList(v *model.View, list string, excess int) string {
	match := nameList.FindStringSubmatch(list)
	names := strings.Split(match[1], ", ")
	alreadyOmitted, _ := strconv.Atoi(match[2]) // 0 if the list is complete

	isUnknown := func(name string) bool {
		return !v.KnowsTopic(name) && !v.KnowsTopic(PartitionSuffix.ReplaceAllString(name, ""))
	}
	if !longName.MatchString(list) || slices.ContainsFunc(names, isUnknown) {
		return list
	}

	short := list
	for kept := len(names) - 1; kept > 0 && len(list)-len(short) < excess; kept-- {
		omitted := alreadyOmitted + len(names) - kept
		short = fmt.Sprintf("%s and %d more", strings.Join(names[:kept], ", "), omitted)
	}
	return short
}

// FitLists tries to fit l in w columns by shortening its lists of long topic or partition names. It
// replaces the end of a list with "and N more", removing no more names than necessary.
func FitLists(v *model.View, l canvas.Line, w int) canvas.Line {
	excess := canvas.Width(l.Text()) - w
	if excess <= 0 {
		return l
	}

	return replaceMatches(l, nameList, func(list string) string {
		short := shortenList(v, list, excess)
		excess -= len(list) - len(short)
		return short
	})
}

// FitNames abbreviates long topic and partition names in l, but only as much as is needed to fit w
// columns. It applies FitLists first, because one full name and a count are more informative than
// several truncated names.
func FitNames(v *model.View, l canvas.Line, w int) canvas.Line {
	const minNameWidth = MaxShortNameWidth * 2 / 3

	l = FitLists(v, l, w)
	excess := canvas.Width(l.Text()) - w
	if excess <= 0 {
		return l
	}

	return replaceMatches(l, longName, func(name string) string {
		if !looksLikeTopic(name) {
			return name
		}

		// Shorten only the topic, so that a partition's number stays intact.
		suffix := PartitionSuffix.FindString(name)
		topic := strings.TrimSuffix(name, suffix)
		width := max(minNameWidth, len(name)-excess)
		short := ShortName(v, topic, max(1, width-len(suffix))) + suffix

		excess -= len(name) - canvas.Width(short)
		return short
	})
}

// looksLikeTopic reports whether a match of longName seems to name a topic, or one of its
// partitions or replicas.
func looksLikeTopic(name string) bool {
	isEvent := !strings.ContainsAny(name, wordSeparators) // such as AutoPreferredReplicaLeaderElection
	isPath := strings.Contains(name, "/")
	if isEvent || isPath {
		return false
	}

	// Every unknown name counts as secret, so a name that isn't secret is one of Kafka's configs.
	isKafkaConfig := !znode.IsSecretBrokerSetting(name)
	return !isKafkaConfig
}

// WithoutTopic shortens l by replacing the topic's name with "the topic" and its partitions' names
// with "partition N". It does so only if the name is long and l is wider than w. Use it where a
// title already shows the name.
func WithoutTopic(l canvas.Line, topic string, w int) canvas.Line {
	if canvas.Width(l.Text()) <= w || canvas.Width(topic) <= MaxShortNameWidth {
		return l
	}

	return replaceMatches(l, longMention, func(mention string) string {
		name := longName.FindString(mention)
		if name == topic {
			return "the topic"
		}
		if tp, err := model.ParseTopicPartition(name); err == nil && tp.Topic == topic {
			return strings.TrimSuffix(mention, name) + "partition " + Itoa(tp.Partition)
		}
		return mention
	})
}

// replaceMatches returns a copy of l in which each span's matches of pattern are replaced, from left to right.
func replaceMatches(l canvas.Line, pattern *regexp.Regexp, replace func(match string) string) canvas.Line {
	l = slices.Clone(l)
	for i := range l {
		l[i].Text = pattern.ReplaceAllStringFunc(l[i].Text, replace)
	}
	return l
}
