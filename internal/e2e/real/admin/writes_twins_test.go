//go:build real

package admin_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/wait"
	"kstate/model"
)

// twins makes each change twice on a real cluster: to one topic with Kafka's own tool, and to
// another with kstate.
//
// In command lines, $T is the topic and $WIRE is --bootstrap-server. A line for Kafka's tools
// starts with topics, elect, reassign or configs. In both, MOVE:0:1,2 is a file that moves
// partition 0 of the topic to brokers 1 and 2; + joins several moves.
type twins struct {
	t       *testing.T
	c       *realkafka.Cluster
	version string
	tools   *realkafka.Toolbox
	changer *clitest.Changer
	ran     []string // kstate's command lines
}

// old tells that the tools are those of 2.4, which write znodes themselves.
func (w *twins) old() bool { return w.version == "2.4.1" }

// server is broker 1, which runs until the last change is made.
func (w *twins) server() string { return strings.Split(w.c.Bootstrap(), ",")[0] }

// words makes arguments of a command line.
func (w *twins) words(line, topic string) []string {
	line = strings.NewReplacer("$T", topic, "$WIRE", "--bootstrap-server "+w.server()).Replace(line)
	var out []string
	for word := range strings.SplitSeq(line, " ") {
		if move, ok := strings.CutPrefix(word, "MOVE:"); ok {
			out = append(out, "--reassignment-json-file")
			word = w.moveFile(topic, move)
		}
		out = append(out, word)
	}
	return out
}

func (w *twins) moveFile(topic, moves string) string {
	var entries []string
	for move := range strings.SplitSeq(moves, "+") {
		partition, replicas, _ := strings.Cut(move, ":")
		entries = append(entries, fmt.Sprintf(`{"topic":%q,"partition":%s,"replicas":[%s]}`, topic, partition, replicas))
	}
	name := filepath.Join(w.t.TempDir(), "moves.json")
	if err := os.WriteFile(name, []byte(`{"version":1,"partitions":[`+strings.Join(entries, ",")+`]}`), 0o600); err != nil {
		w.t.Fatal(err)
	}
	return name
}

// kafka runs one of Kafka's tools, and tells whether it has worked.
func (w *twins) kafka(line, topic string) (ok bool, printed string) {
	w.t.Helper()
	words := w.words(line, topic)
	class := map[string]string{"topics": "TopicCommand", "elect": "LeaderElectionCommand", "reassign": "ReassignPartitionsCommand", "configs": "ConfigCommand"}[words[0]]
	main, address := "kafka.admin."+class, []string{"--bootstrap-server", w.server()}
	switch {
	case w.old() && (words[0] == "topics" || words[0] == "reassign"):
		address = []string{"--zookeeper", w.c.Connect()}
	case !w.old() && words[0] == "reassign":
		main = "org.apache.kafka.tools.reassign." + class
	case !w.old() && words[0] != "configs":
		main = "org.apache.kafka.tools." + class
	}
	code, printed := w.tools.Run(main, append(address, words[1:]...)...)
	// These two failures end with exit code 0.
	return code == 0 && !strings.Contains(printed, "reassignment failed") && !strings.Contains(printed, "Failed to reassign"), printed
}

// kstate runs a command that writes. The report is empty if the command line was refused.
func (w *twins) kstate(line, topic string) (o clitest.Output, r clitest.ChangeOutput) {
	w.t.Helper()
	w.ran = append(w.ran, line)
	o = clitest.Kstate(w.t, append(w.words(line, topic), "--zookeeper", w.changer.Addr, "--audit-log", w.changer.Log, "--json", "--yes")...)
	if err := json.Unmarshal([]byte(o.Out), &r); err != nil && o.Out != "" {
		w.t.Fatalf("%s: %v in\n%s", line, err, o.Out)
	}
	return o, r
}

// accepted is valid input.
type accepted struct {
	name          string             // of the topics, after kafka- and kstate-
	given         func(topic string) // prepares a topic right before its change; may be nil
	kstate, kafka string
	before        string   // a line for Kafka's tools before that one, if they need two steps
	warnings      []string // a part of each warning that kstate may give
	partly        bool     // other partitions cannot be changed, because a broker is down
	anyBrokers    bool     // both choose the brokers at random
}

// same makes a valid change, and compares what both leave in ZooKeeper.
func (w *twins) same(x accepted) {
	w.t.Helper()
	prepare := func(topic string) string {
		if x.given != nil {
			x.given(topic)
		}
		return topic
	}
	twin := prepare("kafka-" + x.name)
	if x.before != "" {
		if ok, printed := w.kafka(x.before, twin); !ok {
			w.t.Fatalf("Kafka refuses %s:\n%s", x.before, printed)
		}
		w.settle()
	}
	// The tool of 2.4 can time out on an election that was held. The comparison shows whether it was.
	if ok, printed := w.kafka(x.kafka, twin); !ok && !x.partly && !strings.Contains(printed, "Timeout waiting for election") {
		w.t.Errorf("Kafka refuses %s:\n%s", x.kafka, printed)
		return
	}
	w.settle()
	w.sameAsTwin(x, prepare("kstate-"+x.name))
}

// sameAsTwin makes kstate's half of a change.
func (w *twins) sameAsTwin(x accepted, topic string) {
	w.t.Helper()
	before := w.znodes(topic, false)
	o, r := w.kstate(x.kstate, topic)
	if !r.Written || o.Code != clitest.ExitOK && (!x.partly || o.Code != clitest.ExitFound) {
		w.t.Errorf("%s: exit code %d\n%s%s", x.kstate, o.Code, o.Out, o.Err)
		return
	}
	for _, warning := range r.Plan.Warnings {
		twinStillMoves := strings.Contains(warning, "will add to the load: kafka-"+x.name) // Kafka's tools don't wait
		if !twinStillMoves && !slices.ContainsFunc(x.warnings, func(part string) bool { return strings.Contains(warning, part) }) {
			w.t.Errorf("%s warns: %s", x.kstate, warning)
		}
	}
	if w.znodes(topic, false) == before {
		w.t.Errorf("%s has changed nothing:\n%s", x.kstate, before)
	}
	var have, want string
	for end := time.Now().Add(clitest.Timeout); time.Now().Before(end); time.Sleep(50 * time.Millisecond) { // Kafka's tools don't wait
		if have, want = w.znodes(topic, x.anyBrokers), w.znodes("kafka-"+x.name, x.anyBrokers); have == want {
			return
		}
	}
	w.t.Errorf("%s leaves\n%s\nbut %s leaves\n%s", x.kstate, have, x.kafka, want)
}

// settle waits until the controller has finished the requests in /admin that allow no second one.
func (w *twins) settle() {
	w.t.Helper()
	wait.For(w.t, "the requests are done", func() bool {
		s := w.snapshot()
		return s.Reassign == nil && s.Preferred == nil
	})
}

func (w *twins) snapshot() realkafka.Step {
	w.t.Helper()
	s, err := realkafka.Snapshot(w.c.Conn, w.c.Chroot)
	if err != nil {
		w.t.Fatal(err)
	}
	return s
}

// znodes describes all znodes of a topic with their ACLs, without what differs between any two
// topics. With anyBrokers, replicas are only counted.
func (w *twins) znodes(topic string, anyBrokers bool) string {
	w.t.Helper()
	var lines []string
	for _, root := range []string{model.TopicPath(topic), model.TopicConfigPath(topic), model.DeleteTopicPath(topic)} {
		below, err := realkafka.ReadTree(w.c.Conn, w.c.Chroot+root)
		if err != nil {
			w.t.Fatal(err)
		}
		for _, path := range slices.Sorted(maps.Keys(below)) {
			full := strings.TrimSuffix(root+path, "/")
			acl, _, _ := w.c.Conn.GetACL(w.c.Chroot + full) // none if it was just deleted
			lines = append(lines, fmt.Sprintf("%s %v %s", strings.Replace(full, topic, "$T", 1), acl, comparableJSON(below[path].Data, anyBrokers)))
		}
	}
	return strings.Join(lines, "\n")
}

// comparableJSON sorts the fields and the ISR, and keeps of ids and epochs only that they are there.
func comparableJSON(data string, anyBrokers bool) string {
	var fields map[string]any
	if json.Unmarshal([]byte(data), &fields) != nil {
		return data
	}
	for _, name := range []string{"topic_id", "controller_epoch", "leader_epoch"} {
		if _, there := fields[name]; there {
			fields[name] = "any"
		}
	}
	isr, _ := fields["isr"].([]any)
	slices.SortFunc(isr, func(a, b any) int { return int(a.(float64) - b.(float64)) })
	if anyBrokers {
		partitions, _ := fields["partitions"].(map[string]any)
		for n, replicas := range partitions {
			partitions[n] = len(replicas.([]any))
		}
		if isr != nil {
			fields["isr"], fields["leader"] = len(isr), fields["leader"] != -1.0
		}
	}
	out, _ := json.Marshal(fields) // it came from JSON
	return string(out)
}

// refused is invalid input.
type refused struct {
	topic         string
	kstate, kafka string // without kafka, the tool would do the harm
	says          string // a part of kstate's reason
	warns         bool   // kstate would go on, after a warning that says so
}

// neither checks that Kafka's tool refuses, that kstate refuses or warns, and that nothing is written.
func (w *twins) neither(x refused) {
	w.t.Helper()
	before := w.znodes(x.topic, false)
	if x.warns {
		o, r := w.kstate(x.kstate+" --dry-run", x.topic)
		if r.Plan == nil || !strings.Contains(strings.Join(r.Plan.Warnings, "\n"), x.says) {
			w.t.Errorf("%s on %s does not warn of %q:\n%s%s", x.kstate, x.topic, x.says, o.Out, o.Err)
		}
	} else if o, r := w.kstate(x.kstate, x.topic); r.Written || o.Code != clitest.ExitError && o.Code != clitest.ExitUsage || !strings.Contains(o.Err, x.says) {
		w.t.Errorf("%s on %s is not refused with %q: exit code %d, written %t\n%s", x.kstate, x.topic, x.says, o.Code, r.Written, o.Err)
	}
	if x.kafka != "" {
		if ok, printed := w.kafka(x.kafka, x.topic); ok {
			w.t.Errorf("Kafka accepts %s on %s:\n%s", x.kafka, x.topic, printed)
		}
	}
	if after := w.znodes(x.topic, false); after != before {
		w.t.Errorf("%s or %s has changed\n%s\nto\n%s", x.kstate, x.kafka, before, after)
	}
}
