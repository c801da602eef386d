package replay

import (
	"cmp"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"kstate/internal/debug/kafkalog"
	"kstate/internal/debug/logtext"
	"kstate/model"
)

// failure is a warning or an error of Kafka's.
type failure struct {
	level     model.Level
	logged    string               // the whole message, with its exception
	partition model.TopicPartition // that it is about; zero if it names none as such
	meaning   string               // empty if kstate does not know it
	what      string               // both, as they are shown
}

var (
	tooFewByCount = regexp.MustCompile(`is \[(\d+)\], below required minimum \[(\d+)`)
	tooFewByList  = regexp.MustCompile(`ISR \w*[(\[]([\d, ]*)[)\]] is insufficient to satisfy the min.isr requirement of (\d+)`)
)

// readFailure gets the text of the line without its author.
func (k *kafka) readFailure(text string) {
	l := k.line
	f := &failure{level: l.Level, logged: text, what: logtext.Shown(text)}
	essence := gist(l.Text)
	if l.Exception != "" {
		f.logged += ": " + l.Exception
		f.what = strings.TrimRight(f.what, ":") + ": " + logtext.Shown(l.Exception)
		essence += ": " + l.Exception
	}
	f.partition, _ = partitionIn(essence)
	fatal := k.noteExit(essence)
	kind := kindOf(essence)
	switch {
	case kind == nil && fatal:
		kind = unknownExit
	case k.truncations[fetcherKey{l.Writer(), f.partition}].dropsCommitted(text, l.At):
		kind = droppedRecords
	}
	if kind == nil || kind.course == routine {
		k.countOther(kind, l.Level, f.what)
	} else {
		k.explain(f, kind, essence, fatal)
	}
	k.noteUnreached(text)
	k.entry.failure = f
	k.step(&model.Log{Logger: "kafka", Level: l.Level, Text: f.what})
}

// failedAtInfo is for the failures that some releases log at INFO.
func (k *kafka) failedAtInfo(text string, _ []string) {
	if kindOf(gist(k.line.Text)+": "+k.line.Exception) != nil {
		k.readFailure(text)
	}
}

// deletionRefused passes over the line without a topic, which every new controller logs if deletion is off.
// Kafka: TopicDeletionManager.init.
func (k *kafka) deletionRefused(text string, _ []string) {
	if !strings.Contains(text, "Set() since") {
		k.readFailure(text)
	}
}

// truncated notes that a follower has cut its log. That is routine, unless its high watermark falls with it: from 2.7 on,
// nothing else shows that committed records were dropped. Kafka: UnifiedLog.truncateTo, AbstractFetcherThread.truncate.
func (k *kafka) truncated(_ string, m []string) {
	offset, err := strconv.ParseInt(m[1], 10, 64)
	if tp, ok := partitionIn(k.line.Text); ok && err == nil {
		k.truncations[fetcherKey{k.line.Writer(), tp}] = truncation{k.line.At, offset}
	}
}

// truncation is when a log was cut, in ms since 1970, and to which offset.
type truncation struct{ at, offset int64 }

var fallingWatermark = regexp.MustCompile(`Non-monotonic update of high watermark from \(offset=(\d+)`)

// dropsCommitted takes a later warning. After a clean election, a former leader also lowers its high watermark, to that
// of the new leader. But then it has kept all records below it.
func (t truncation) dropsCommitted(warning string, at int64) bool {
	if at-t.at >= sameEvent {
		return false
	}
	m := fallingWatermark.FindStringSubmatch(warning)
	if m == nil {
		return false
	}
	committed, err := strconv.ParseInt(m[1], 10, 64)
	return err == nil && committed > t.offset
}

// noteUnclean takes two states of a partition, each of which may be nil.
func (k *kafka) noteUnclean(tp model.TopicPartition, was, is *model.LeaderIsrAndControllerEpoch) {
	if isUnclean(was, is) && was.PartitionEpoch != unknown {
		k.countAbout(uncleanElection, subjects{partitions: []model.TopicPartition{tp}}, "")
	}
}

// explain gives a failure its meaning, and counts it.
func (k *kafka) explain(f *failure, kind *problemKind, essence string, fatal bool) {
	writer := k.line.Writer()
	s := kind.subjectsIn(essence, writer.Broker)
	t := k.countAbout(kind, s, k.line.Exception)
	t.fatal = t.fatal || fatal
	if kind.effectOf == failedConnection {
		t.noteConnection(essence)
	}
	if t.example.yieldsTo(k.line.Exception != "") {
		t.example = quote(k.line)
	}
	if kind == stoppedFollower && s.partitions != nil {
		k.stoppedFetchers[fetcherKey{writer, f.partition}] = true
	}
	if kind.explain != nil && s.partitions != nil {
		f.meaning = kind.explain(k, f.partition, essence)
	}
	if f.meaning == "" {
		f.meaning = s.fill(kind.title)
	}
	f.what = f.meaning + ". Kafka logged: " + f.what
}

// quotation is the part of a line that says most: its exception, if it has one.
type quotation struct {
	text        string
	isException bool
}

func quote(l *kafkalog.Line) quotation {
	return quotation{strings.Clone(logtext.Shown(cmp.Or(l.Exception, l.Text))), l.Exception != ""}
}

// yieldsTo tells whether a later quotation is the better example of a problem.
func (q quotation) yieldsTo(isException bool) bool {
	return q.text == "" || isException && !q.isException
}

func means(format string) func(*kafka, model.TopicPartition, string) string {
	return func(_ *kafka, tp model.TopicPartition, _ string) string { return fmt.Sprintf(format, tp) }
}

// staysOffline also notes the state: below TRACE, no other line says it.
func (k *kafka) staysOffline(tp model.TopicPartition, _ string) string {
	k.meet(tp)
	k.PutPartitionState(tp, model.OfflinePartition)
	return tp.String() + " is offline, and the controller could not elect a leader: no in-sync replica is on a live broker"
}

// refuses explains why a broker has not taken the role that the controller gave it.
func refuses(why string) func(*kafka, model.TopicPartition, string) string {
	return func(k *kafka, tp model.TopicPartition, logged string) string {
		broker, named := strings.CutPrefix(k.entry.Who, seenByBroker)
		switch known := k.leadership(tp); {
		case !named:
			return ""
		case strings.Contains(logged, "StopReplica"), strings.Contains(logged, "stop replica"):
			return fmt.Sprintf("broker %s cannot stop or delete its replica of %s: %s", broker, tp, why)
		case strings.Contains(logged, "become-leader"), known != nil && known.Leader == logtext.Number(broker) && !strings.Contains(logged, "become-follower"):
			return fmt.Sprintf("broker %s was elected and refused to lead, so nobody serves %s: %s", broker, tp, why)
		}
		return fmt.Sprintf("broker %s refused its replica of %s: %s", broker, tp, why)
	}
}

func (*kafka) tooFewInSync(tp model.TopicPartition, logged string) string {
	text := tp.String() + " refuses writes with acks=all: too few replicas are in sync"
	if m := tooFewByCount.FindStringSubmatch(logged); m != nil {
		return fmt.Sprintf("%s (%s, and it needs %s)", text, m[1], m[2])
	}
	if m := tooFewByList.FindStringSubmatch(logged); m != nil {
		return fmt.Sprintf("%s (%d, and it needs %s)", text, len(logtext.Numbers(m[1])), m[2])
	}
	return text
}
