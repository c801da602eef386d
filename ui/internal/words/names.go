package words

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	"kstate/internal/util/text"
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

	// longMention matches a long name together with the word "topic" or "replica", if that precedes it.
	longMention = regexp.MustCompile("(topic |replica )?" + longName.String())

	// nameList matches a list of topics or partitions as text.FirstOf writes it, such as
	// "a-0, a-1 and 3 more". Its groups are the names and the number of omitted names.
	nameList = regexp.MustCompile(`(\w+(?:[.-]+\w+)+(?:, \w+(?:[.-]+\w+)+)+)(?: and (\d+) more\b)?`)

	// PartitionSuffix matches the end of a partition's name ("-3") or a replica's name ("-3@1").
	PartitionSuffix = regexp.MustCompile(`-\d+(@\d+)?$`)
)

// Names shortens the topic names of one pane. Names that differ never look the same there.
type Names struct {
	cluster *model.View // may be nil
	shown   func() []string
}

// Among returns the Names of a pane that shows the given topics. The function is called at most once, and
// only if a name must be shortened.
func Among(cluster *model.View, shown func() []string) Names {
	return Names{cluster: cluster, shown: sync.OnceValue(shown)}
}

// AmongRows is like Among, for a pane with one topic in each row.
func AmongRows[R any](cluster *model.View, rows []R, topicOf func(R) string) Names {
	return Among(cluster, func() []string {
		topics := make([]string, len(rows))
		for i := range rows {
			topics[i] = topicOf(rows[i])
		}
		return slices.Compact(topics)
	})
}

// AmongPartitions is like Among, for a pane that lists partitions.
func AmongPartitions(cluster *model.View, partitions []model.TopicPartition) Names {
	return AmongRows(cluster, partitions, func(tp model.TopicPartition) string { return tp.Topic })
}

// Alone returns the Names for a title or a sentence that stands by itself.
func Alone(cluster *model.View) Names {
	return Names{cluster: cluster, shown: func() []string { return nil }}
}

// TopicsIn returns the topics of the long names in a text.
func TopicsIn(text string) []string {
	var topics []string
	for _, name := range longName.FindAllString(text, -1) {
		topics = append(topics, PartitionSuffix.ReplaceAllString(name, ""))
	}
	return slices.Compact(topics)
}

// Topic shortens a topic's name to w columns. Where there is room, the result also differs from the
// similar topics in the cluster that the pane doesn't show.
func (n Names) Topic(name string, w int) string {
	if canvas.Width(name) <= w {
		return name
	}

	var similar []string
	if n.cluster != nil {
		similar = similarNames(n.cluster, name)
	}
	return abbreviate(name, w, n.shown(), similar)
}

// Partition is like Topic, but appends the partition number, which counts toward the width w.
func (n Names) Partition(tp model.TopicPartition, w int) string {
	suffix := "-" + text.Itoa(tp.Partition)
	return n.Topic(tp.Topic, w-len(suffix)) + suffix
}

// Path shortens a znode's path to w columns. If the path has a topic's name, it first drops the parts that
// all such paths share, and then shortens only that name.
func (n Names) Path(path string, w int) string {
	topic := znode.ParsePath(path).Topic
	if canvas.Width(path) <= w || topic == "" {
		return canvas.ShortMiddle(path, w)
	}

	// Every topic's name is the third part of its paths, as in /config/topics/orders.
	parts := strings.SplitN(path, "/", 4)
	root := "/" + parts[1] + "/"
	before := root + parts[2] + "/"
	after := strings.TrimPrefix(parts[3], topic)

	if isBelowTopic := after != ""; isBelowTopic {
		before = canvas.Ellipsis + "/"
	}
	if canvas.Width(before+topic+after) > w {
		after = strings.Replace(after, "/partitions/", "/"+canvas.Ellipsis+"/", 1)
	}
	if canvas.Width(before+topic+after) > w && after == "" {
		before = root + canvas.Ellipsis + "/"
	}

	// A name that begins with an ellipsis needs none before it.
	short := n.Topic(topic, w-canvas.Width(before+after))
	if strings.HasPrefix(short, canvas.Ellipsis) {
		before = strings.TrimSuffix(before, canvas.Ellipsis+"/")
		short = n.Topic(topic, w-canvas.Width(before+after))
	}
	return before + short + after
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

// Fit abbreviates long topic and partition names in l, but only as much as is needed to fit w columns.
// It applies FitLists first, because one full name and a count are more informative than several
// truncated names.
func (n Names) Fit(l canvas.Line, w int) canvas.Line {
	const minNameWidth = MaxShortNameWidth * 2 / 3

	l = FitLists(n.cluster, l, w)
	excess := canvas.Width(l.Text()) - w
	if excess <= 0 {
		return l
	}

	return n.shortenIn(l, func(name string, shorten func(w int) string) string {
		short := shorten(max(minNameWidth, len(name)-excess))
		excess -= len(name) - canvas.Width(short)
		return short
	})
}

// FitEach abbreviates each name in l to w columns. It is for a text that will be wrapped to that width.
func (n Names) FitEach(l canvas.Line, w int) canvas.Line {
	return n.shortenIn(l, func(_ string, shorten func(w int) string) string { return shorten(w) })
}

// shortenIn replaces each long topic, partition or replica name in l by the result of choose, which gets the
// name and the function that shortens it.
func (n Names) shortenIn(l canvas.Line, choose func(name string, shorten func(w int) string) string) canvas.Line {
	inLine := Among(n.cluster, func() []string { return slices.Concat(n.shown(), TopicsIn(l.Text())) })

	return replaceMatches(l, longName, func(name string) string {
		if !looksLikeTopic(name) {
			return name
		}

		// Shorten only the topic, so that a partition's number stays intact.
		suffix := PartitionSuffix.FindString(name)
		topic := strings.TrimSuffix(name, suffix)
		return choose(name, func(w int) string { return inLine.Topic(topic, w-len(suffix)) + suffix })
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
			kind := strings.Replace(strings.TrimSuffix(mention, name), "replica ", "a replica of ", 1)
			return kind + "partition " + text.Itoa(tp.Partition)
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
