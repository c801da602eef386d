package paste

import (
	"bytes"
	"fmt"
	"io"
	"mime/quotedprintable"
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
)

const (
	described = "Topic: jobs\tTopicId: CMydjVrd-2_uEnnB2QA5CQ\tPartitionCount: 2\tReplicationFactor: 2\tConfigs: cleanup.policy=compact,delete,min.insync.replicas=2\n" +
		"\tTopic: jobs\tPartition: 0\tLeader: 11\tReplicas: 11,12,13\tIsr: 11,12\tElr: N/A\tLastKnownElr: N/A\n" +
		"\tTopic: jobs\tPartition: 1\tLeader: none\tReplicas: 13,11\tIsr: 13\tElr: N/A\tLastKnownElr: N/A\n"
	listed = `Metadata for all topics (from broker 11: a:9092/11):
 2 brokers:
  broker 12 at b:9092
  broker 11 at a:9092 (controller)
 1 topics:
  topic "jobs" with 2 partitions:
    partition 0, leader 11, replicas: 11,12,13, isrs: 11,12
    partition 1, leader -1, replicas: 13,11, isrs: 13, Broker: Leader not available
`
	listedJSON = `{"originating_broker":{"id":11,"name":"a:9092/11"},"query":{"topic":"*"},"controllerid":11,"brokers":[{"id":12,"name":"b:9092"},{"id":11,"name":"a:9092"}],` +
		`"topics":[{"topic":"jobs","partitions":[{"partition":0,"leader":11,"replicas":[{"id":11},{"id":12},{"id":13}],"isrs":[{"id":11},{"id":12}]},` +
		`{"partition":1,"error":"Broker: Leader not available","leader":-1,"replicas":[{"id":13},{"id":11}],"isrs":[{"id":13}]}]}]}`

	partitions = "jobs-0 11 [11 12 13] [11 12]; jobs-1 -1 [13 11] [13]; "
	byTopics   = partitions + "11 live; 12 live; 13 unknown; controller unknown -1"
	byKcat     = partitions + "11 live; 12 live; 13 dead; controller active 11"
)

// summary has all that a paste says about partitions, brokers and the controller.
func summary(snap *state.Snapshot) string {
	var b strings.Builder
	s := state.ClusterOf(snap)
	for t := range s.View().Topics() {
		for n, p := range t.Partitions() {
			fmt.Fprintf(&b, "%s %d %v %v; ", model.TP(t.Name, n), p.Leader(), p.Assignment.Replicas, p.ISR())
		}
	}
	for _, broker := range s.Brokers() {
		fmt.Fprintf(&b, "%d %s; ", broker.ID, broker.State)
	}
	return fmt.Sprintf("%scontroller %s %d", b.String(), s.Controller().Status, s.Controller().ID)
}

func read(t *testing.T, text string) *Result {
	t.Helper()
	r, err := Read(strings.NewReader(text))
	if err != nil {
		t.Fatalf("%v, in\n%s", err, text)
	}
	return r
}

func withSpaces(text string) string { return strings.ReplaceAll(text, "\t", "  ") }

func prefixed(prefix, text string) string {
	return prefix + strings.ReplaceAll(text, "\n", "\n"+prefix)
}

func TestFormsOfADescription(t *testing.T) {
	replaced := func(pairs ...string) string { return strings.NewReplacer(pairs...).Replace(described) }
	const elr = "\tElr: N/A\tLastKnownElr: N/A"
	for name, text := range map[string]string{
		"3.9":       described,
		"0.11":      replaced("Topic: jobs\tTopicId: CMydjVrd-2_uEnnB2QA5CQ", "Topic:jobs", "Count: ", "Count:", "Factor: ", "Factor:", "Configs: ", "Configs:", "none", "-1", elr, ""),
		"Confluent": replaced(elr, "\tOffline: 13\tObservers: \tLiveObservers: "),
		"kstate":    replaced("none", "13", "13"+elr, "13\tState: OfflinePartition (its leader is down)", elr, "\tState: OnlinePartition"),
		"terminal":  "[ops@k1 ~]$ kafka-topics.sh --describe \\\n> --zookeeper zk:2181\nOpenJDK 64-Bit Server VM warning: none\n" + withSpaces(described) + "[ops@k1 ~]$ ",
		"mail":      "Hello,\n\n" + prefixed("> ", withSpaces(described)) + "\n\nThanks",
		"one line":  "```" + strings.Join(strings.Fields(described), " ") + "```",
		"browser":   replaced("\t", "\u00a0\u00a0"),
		"remark":    replaced(elr, "   <-- here"),
		"twice":     described + "$ !!\n" + described,
	} {
		r := read(t, text)
		s := state.ClusterOf(r.Snapshot)
		settings := s.Configs("jobs")
		if got := summary(r.Snapshot); got != byTopics || settings["cleanup.policy"] != "compact,delete" || settings["min.insync.replicas"] != "2" ||
			s.Config().Paste != (state.Paste{Tool: describeTool, Settings: true, Partitions: true}) || r.Notes != nil || r.Doubts != nil {
			t.Errorf("%s: %s, %v, %+v, %q %q", name, got, settings, s.Config().Paste, r.Notes, r.Doubts)
		}
	}
}

// wrapped breaks lines as a terminal does, or between words as a mail does.
func wrapped(text string, width int, words bool) string {
	var b strings.Builder
	for line := range strings.Lines(withSpaces(text)) {
		for len(line) > width+1 {
			head, rest := line[:width], line[width:]
			if i := strings.LastIndexByte(head, ' '); words && i > 0 && strings.TrimSpace(head[:i]) != "" {
				head, rest = strings.TrimRight(line[:i], " "), line[i+1:]
			}
			b.WriteString(head + "\n")
			line = rest
		}
		b.WriteString(line)
	}
	return b.String()
}

// exported has all that was read, and what was said about it.
func exported(t *testing.T, text string) string {
	t.Helper()
	r := read(t, text)
	var b strings.Builder
	s := state.ClusterOf(r.Snapshot)
	for topic := range s.View().Topics() {
		fmt.Fprintln(&b, s.Configs(topic.Name), s.View().IsQueued(topic.Name))
		for _, p := range topic.Partitions() {
			fmt.Fprintln(&b, p.Assignment)
		}
	}
	return fmt.Sprint(b.String(), summary(r.Snapshot), r.Snapshot.Config.Paste, r.Notes, r.Doubts)
}

// A terminal breaks lines anywhere. That must never give other values.
func TestLinesWrappedAtAnyWidth(t *testing.T) {
	const moved = "Topic: a\tPartitionCount: 1\tReplicationFactor: 2\tConfigs: retention.ms=604800000,min.insync.replicas=2\tMarkedForDeletion: true\n" +
		"\tTopic: a\tPartition: 0\tLeader: 11\tReplicas: 11,13,12\tIsr: 11,12\tAdding Replicas: 13\tRemoving Replicas: 12\tElr: N/A\tLastKnownElr: N/A\n"
	for _, text := range []string{described, moved, listed, strings.Replace(listed, "11,12,13, isrs: 11,12", "11,12, isrs: 11,12, Broker: Replica not available", 1)} {
		want := exported(t, text)
		for width := 40; width < 140; width++ {
			for _, words := range []bool{false, true} {
				if in := wrapped(text, width, words); exported(t, in) != want {
					t.Errorf("%s\nis read as\n%s", in, exported(t, in))
				}
			}
		}
	}
}

const plainDescription = "Topic:a\tPartitionCount:2\tReplicationFactor:2\tConfigs:min.insync.replicas=2\n" +
	"\tTopic: a\tPartition: 0\tLeader: 1\tReplicas: 1,2,23\tIsr: 1,2\n\tTopic: a\tPartition: 1\tLeader: 1\tReplicas: 1,2\tIsr: 1,2\n"

func TestWhatSticksToTheEnd(t *testing.T) {
	head, _, _ := strings.Cut(plainDescription, "\n")
	kcat := strings.TrimSuffix(listed, ", Broker: Leader not available\n")
	for _, text := range []string{kcat, strings.TrimSpace(plainDescription), head} {
		want := exported(t, text)
		for _, mark := range []string{"```", `"`, ".", "</pre>", "{code}", "”.", "  <-- here", "\n...", "\nThanks", "\n7 brokers are new"} {
			if got := exported(t, text+mark); got != want {
				t.Errorf("%q: %s, want %s", mark, got, want)
			}
		}
		for _, cut := range []string{",", ",\nThanks", "...", ",…", "ops@k1:~$"} {
			if r := read(t, text+cut); len(r.Doubts) != 1 || r.Snapshot.Config.Paste.Partitions {
				t.Errorf("%q: %q, %s", cut, r.Doubts, summary(r.Snapshot))
			}
		}
	}
}

func TestMarginsAreNoValues(t *testing.T) {
	for _, text := range []string{plainDescription, strings.ReplaceAll(plainDescription, "\n", "\n\n"), wrapped(plainDescription, 50, true), listed + "\n"} {
		for _, format := range []string{"%6d\t%s", "%d %s", "%d:%s", "2026-12-17T03:12:%02d.123Z %s"} {
			var b strings.Builder
			for i, line := range slices.Collect(strings.Lines(text)) {
				fmt.Fprintf(&b, format, i+1, line)
			}
			if got, want := exported(t, b.String()), exported(t, text); got != want {
				t.Errorf("%s\nis read as\n%s", &b, got)
			}
		}
	}
}

func TestTheSourceOfAMail(t *testing.T) {
	var b strings.Builder
	w := quotedprintable.NewWriter(&b)
	if _, err := io.WriteString(w, described); err != nil || w.Close() != nil {
		t.Fatal(err)
	}
	if got := exported(t, strings.ReplaceAll(b.String(), "\r", "")); got != exported(t, described) {
		t.Error(got)
	}
}

func TestWhatCannotBeReadIsNamed(t *testing.T) {
	const head = "topic \"a\" with 2 partitions:\n"
	kcat := func(numbers ...int) (text string) {
		for _, n := range numbers {
			text += fmt.Sprintf("partition %d, leader 1, replicas: 1, isrs: 1\n", n)
		}
		return text
	}
	for _, c := range []struct {
		text, doubt string
		partitions  int
	}{
		{head + kcat(1, 0), "", 2},
		{head + kcat(1), "", 1},
		{head + kcat(0, 1, 0, 1, 2), "lines 4 to 6, whose topic is not clear", 2},
		{head + kcat(0, 1, 2), "lines 2 to 4, whose", 0},
		{head + kcat(1, 1), "lines 2 to 3, whose", 0},
		{strings.Replace(head, "2", "3", 1) + kcat(1, 0), "lines 2 to 3, whose", 0},
		{kcat(0) + head + kcat(0, 1), "line 1, whose", 2},
		{strings.Replace(plainDescription, "=2", "=two", 1), "line 1 has min.insync.replicas=two, which is not valid", 2},
		{strings.TrimSpace(plainDescription) + "\tAdding Repli", "line 3 is cut off", 1},
		{strings.Replace(plainDescription, "\tTopic: a\tPartition: 1", "ic: a\tPartition: 1", 1), "line 3 is cut off", 1},
	} {
		r := read(t, c.text)
		doubts, n := strings.Join(r.Doubts, "\n"), state.ClusterOf(r.Snapshot).View().Topic("a").PartitionCount()
		if !strings.Contains(doubts, c.doubt) || c.doubt == "" && doubts != "" || n != c.partitions {
			t.Errorf("%s\nhas %d partitions, and %q", c.text, n, doubts)
		}
	}
}

func TestFormsOfKcat(t *testing.T) {
	for text, want := range map[string]string{
		listed:                                 byKcat,
		prefixed("k1 | ", listed):              byKcat,
		listedJSON:                             byKcat,
		"$ kcat -L -J\n" + listedJSON + "\n$ ": byKcat,
		strings.ReplaceAll(listedJSON, "{", "{\n  "):             byKcat,
		strings.Replace(listed, " (controller)", "", 1):          strings.Replace(byKcat, "active 11", "unknown -1", 1),
		strings.Replace(listed, "broker 12 at b:9092", "...", 1): byTopics,
	} {
		if r := read(t, text); summary(r.Snapshot) != want || r.Snapshot.Config.Paste.Settings {
			t.Errorf("%s, %+v, from\n%s", summary(r.Snapshot), r.Snapshot.Config.Paste, text)
		}
	}
}

func TestWhatAPasteLacksIsKnown(t *testing.T) {
	lines := strings.SplitAfter(described, "\n")
	if r := read(t, lines[1]); r.Snapshot.Config.Paste != (state.Paste{Tool: describeTool}) {
		t.Errorf("--under-replicated-partitions: %+v", r.Snapshot.Config.Paste)
	}
	if r := read(t, lines[0]+lines[1]+lines[2][:40]); r.Snapshot.Config.Paste.Partitions || len(r.Doubts) != 1 || !strings.Contains(r.Doubts[0], "line 3 is cut off") {
		t.Errorf("cut off: %+v, %q", r.Snapshot.Config.Paste, r.Doubts)
	}
	if r := read(t, described+strings.Replace(lines[2], "none", "13", 1)); len(r.Notes) != 1 || !strings.Contains(summary(r.Snapshot), "jobs-1 13 ") {
		t.Errorf("two moments: %s, %q", summary(r.Snapshot), r.Notes)
	}
	if r := read(t, strings.Replace(listed, "11,12,13, isrs: 11,12", "11,12, isrs: 11,12, Broker: Replica not available", 1)); len(r.Doubts) != 1 {
		t.Errorf("a replica that an old broker leaves out: %q", r.Doubts)
	}
}

func TestMovesObserversAndDeletions(t *testing.T) {
	v := state.ClusterOf(read(t, "Topic:old\tPartitionCount:1\tReplicationFactor:1\tConfigs:\tMarkedForDeletion:true\n"+
		"\tTopic: a\tPartition: 0\tLeader: 1\tReplicas: 1,3,2\tIsr: 1,2\tAdding Replicas: 3\tRemoving Replicas: 2\tMarkedForDeletion: false\n"+
		"\tTopic: a\tPartition: 1\tLeader: 1\tReplicas: 1,2,3,4\tIsr: 1,2\tOffline: \tObservers: 3,4\n").Snapshot).View()
	moved, observed := v.Partition(model.TP("a", 0)), v.Partition(model.TP("a", 1))
	if !v.IsQueued("old") || v.IsQueued("a") || model.JoinIDs(moved.Assignment.Target()) != "1,3" || moved.IsUnderReplicated() || !observed.IsObserver(4) || observed.IsUnderReplicated() {
		t.Errorf("%v, %+v, %+v", v.TopicsToBeDeleted.Slice(), moved, observed)
	}
}

func TestWhatIsNoPaste(t *testing.T) {
	for text, want := range map[string]string{
		"\n":                       "it is empty",
		strings.Repeat("x", 5<<20): "line 1: too large",
		"hello":                    "not a tree file from kstate export, nor",
		"WATCHER::\n{\"controller_epoch\":1,\"leader\":1}\ncZxid = 0x1":                   "one znode",
		`{"version":1,"partitions":[{"topic":"t","partition":0}]}`:                        "this is a plan",
		"Topic: a Partition: 0 Leader: 1 Isr: 1 Replicas: 1" + strings.Repeat(",1", 1000): "partition a-0: too large",
		strings.Replace(listedJSON, `[{"id":13}]`, "[13,null]", 1):                        "is damaged",
		listedJSON[:200]: "cut off",
		"Topic: a/b Partition: 0 Leader: 1 Replicas: 1 Isr: 1": "no readable partitions: line 1",
		`{"format": 1}`: "the field znodes is missing",
	} {
		if _, err := Read(strings.NewReader(text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%.80s: %v, want %q", text, err, want)
		}
	}
}

// Whatever is read makes valid znodes, and an export of them knows no more and no less.
func FuzzRead(f *testing.F) {
	for _, text := range []string{described, listed, listedJSON, strings.Join(strings.Fields(described), " "),
		"Topic: a Partition: 0 Leader: 1 Replicas: 1,3,2 Isr: 1,2 Adding Replicas: 3 Removing Replicas: 2 Offline: 3 Observers: 2 MarkedForDeletion: true"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		r, err := Read(strings.NewReader(strings.ToValidUTF8(text, "?")))
		if err != nil || !r.Snapshot.Config.Pasted() {
			return
		}
		if bad := state.ClusterOf(r.Snapshot).ZnodeErrors(); len(bad) > 0 {
			t.Fatal(bad[0].Err)
		}
		var file bytes.Buffer
		if err := state.Write(&file, r.Snapshot.File()); err != nil {
			t.Fatal(err)
		}
		again := read(t, file.String()).Snapshot
		if summary(again) != summary(r.Snapshot) || again.Config.Paste != r.Snapshot.Config.Paste || again.Config.Release() != (model.Release{}) {
			t.Errorf("%s\nis exported as\n%s, %+v", summary(r.Snapshot), summary(again), again.Config)
		}
		Staged(r.Snapshot)
	})
}

func TestATopicWithoutPartitionsIsBeingCreated(t *testing.T) {
	r := read(t, listed+`  topic "new" with 0 partitions: Broker: Leader not available (try again)`+"\n")
	if doubts := strings.Join(r.Doubts, "\n"); !strings.Contains(doubts, "topic new: ") || !strings.Contains(doubts, "requested its creation") {
		t.Error(doubts)
	}
}

func TestListedDeletionMarks(t *testing.T) {
	v := state.ClusterOf(read(t, "kept\nold-1 - marked for deletion\n> old.2 – marked for deletion\n").Snapshot).View()
	if !v.IsQueued("old-1") || !v.IsQueued("old.2") || v.IsQueued("kept") {
		t.Errorf("queued: %v", v.TopicsToBeDeleted)
	}
}

func TestToolErrorAboutADeletionIsReported(t *testing.T) {
	r := read(t, "Topic: a Partition: 0 Leader: 1 Replicas: 1 Isr: 1\nError while executing topic command : Topic 'b' is marked for deletion.\n")
	if len(r.Doubts) != 1 || !strings.Contains(r.Doubts[0], "line 2 is an error of the tool") {
		t.Errorf("doubts: %q", r.Doubts)
	}
}
