package inspect

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode"

	"kstate/internal/cluster/state"
	"kstate/internal/debug/analysis"
	"kstate/internal/statetree"
	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/ui/internal/canvas"
)

// world is a controller's memory and the znodes, which a test changes as it likes.
type world struct {
	*model.Cluster
	tree     znodes.Tree
	mode     model.Mode
	before   *model.Moment
	noZnodes error
	in       *Inspector
	screen   canvas.Canvas

	width, height int
	zoomed        bool
}

var active = model.ControllerStatus{Status: model.ControllerActive, ID: 1, Epoch: 1, Self: true}

// newWorld has broker 1, and the topics a and orders with twelve partitions each.
func newWorld() *world {
	w := &world{Cluster: model.NewCluster(), tree: znodes.New(), mode: model.LabMode, in: New(time.UTC), width: 150, height: 40}
	w.screen.Theme = canvas.NewTheme("", false)
	w.PutBroker(model.Broker{ID: 1, Epoch: 7})
	w.put("/brokers/ids/1", `{"version":1,"host":"a","port":1,"jmx_port":-1}`)
	w.addTopic("a")
	w.addTopic("orders")
	return w
}

func (w *world) addTopic(name string) {
	w.AddTopic(name)
	stored := model.TopicAssignment{Version: 2}
	for n := range int32(12) {
		tp := model.TP(name, n)
		assignment := model.ReplicaAssignment{Replicas: []int32{1}}
		l := &model.LeaderIsrAndControllerEpoch{}
		l.Leader = 1
		l.ISR = []int32{1}
		w.UpdateAssignment(tp, assignment)
		w.PutLeadership(tp, l)
		w.PutPartitionState(tp, model.OnlinePartition)
		w.PutReplicaState(model.Replica{TopicPartition: tp, Broker: 1}, model.OnlineReplica)
		w.put(model.TopicPartitionStatePath(tp), string(model.EncodePartitionState(*l)))
		stored.Partitions = append(stored.Partitions, model.PartitionAssignment{Partition: n, ReplicaAssignment: assignment})
	}
	w.put(model.TopicPath(name), string(model.EncodeTopic(stored)))
}

func (w *world) put(path, data string) {
	w.tree.Apply(&model.Znode{Path: path, Data: []byte(data), Stat: model.Stat{Czxid: 0x5d, Mzxid: 0x100000002, Ctime: 1000}})
}

// beginStep makes all further changes those of the last step.
func (w *world) beginStep() {
	w.before = &model.Moment{View: w.Freeze(), Znodes: new(w.tree.Fork()), Controller: active}
}

// show gives the inspector a frame with its answer, and returns the screen.
func (w *world) show() string {
	h := model.NewHistory(1 << 30)
	h.Append(model.Record{Step: &model.Call{}, Stop: true, Before: w.before})
	f := &model.Frame{Mode: w.mode, Run: model.Paused, View: w.Freeze(), Controller: active, History: h.Snapshot()}
	w.in.SetFrame(f)
	f.Inspection = analysis.Inspect(f, &analysis.Snapshot{Snapshot: *state.SnapshotOf(w.tree.Fork(), nil), Err: w.noZnodes}, w.in.Request(0), nil)
	w.in.SetFrame(f)
	w.screen.Reset(w.width, w.height)
	w.in.Draw(w.screen.All(), w.width >= 120, w.zoomed)
	return w.screen.Text()
}

func (w *world) copied() (all string) {
	for _, c := range w.in.Copyables() {
		all += c.Text + "\n"
	}
	return all
}

func TestDetails(t *testing.T) {
	const partition = "Controller/allTopics/orders/0"
	const statePath = "/brokers/topics/orders/partitions/0/state"
	put := func(path, data string) func(*world) { return func(w *world) { w.put(path, data) } }
	observed := func(w *world) {
		w.mode = model.ObserveMode
		w.QueueTopicDeletion("orders")
	}
	unreadable := func(w *world) { w.tree.Apply(&model.Znode{Path: statePath, Err: "NOAUTH"}) }
	for _, c := range []struct {
		name       string
		change     func(*world)
		row        statetree.ID
		has, lacks string
	}{
		{"equal values", put("/x", ""), partition, `leader +1 +1 `, `≠`},
		{"another ISR", put(statePath, `{"controller_epoch":0,"leader":1,"version":1,"leader_epoch":0,"isr":[1,2]}`), partition, `ISR +1 +≠ 1,2 `, `leader [^│]*≠`},
		{"a broken state", put(statePath, `{"leader":"one"}`), partition, `state: `, `≠`},
		{"an unreadable state", unreadable, partition, `cannot be read: NOAUTH`, `≠`},
		{"no state", func(w *world) { w.tree.Remove(statePath) }, partition, `leader +1 +≠ none`, `cannot`},
		{"a dead broker's replica", func(w *world) { w.tree.Remove("/brokers/ids/1") }, partition + "/1", `state +OnlineReplica +│`, `leads .*≠`},
		{"a stat", put("/controller", "{}"), "/controller", `(?s)cZxid = 0x5d .*ctime = Thu Jan 01 00:00:01 UTC 1970.*mZxid = 0x100000002.*ControllerChange`, `mtime|pZxid|cversion`},
		{"a parent that was not read", put("/config/topics", ""), "/config", `unknown`, `dataVersion|null`},
		{"an observed deletion", observed, partition, `state +unknown`, `OnlinePartition|≠`},
		{"a set that only Kafka has", observed, "Controller/topicsWithDeletionStarted", `topicsWithDeletionStarted +~unknown`, `Started +~none`},
		{"unreadable markers", func(w *world) {
			w.mode = model.ObserveMode
			w.tree.Apply(&model.Znode{Path: model.DeleteTopicsPath, Err: "NOAUTH"})
		}, "Controller/topicsToBeDeleted", `Unknown: /admin/delete_topics cannot be read`, `ToBeDeleted +~none`},
		{"a mirror", observed, "/", `only the znodes`, `every znode`},
		{"no znodes", func(w *world) { w.noZnodes = analysis.ErrNoZnodes }, "/brokers", `Unknown: the znodes of this moment were not recorded`, `removed|exist`},
	} {
		w := newWorld()
		w.beginStep()
		c.change(w)
		w.in.Reveal(c.row)
		if text := w.show(); !regexp.MustCompile(c.has).MatchString(text) || regexp.MustCompile(c.lacks).MatchString(text) {
			t.Errorf("%s: want %s, and not %s:\n%s", c.name, c.has, c.lacks, text)
		}
	}
}

func TestAnyDataIsShownSafely(t *testing.T) {
	const megabyte = 1 << 20
	for _, c := range []struct{ data, end string }{
		{"\x00\x01binary\xff", "00 01 62 69"},
		{`{"a":[1,`, `{"a":[1,`},
		{"\x1b]52;c;eA==\x07\x1b[2J", "1b 5d 35 32"},
		{"\"\u009b2J\u202e\"", "2J"},
		{strings.Repeat("x", megabyte) + " the end", "the end"},
		{strings.Repeat("\xff", megabyte), "000ffff0"},
		{strings.Repeat("[", 9000) + strings.Repeat("]", 9000), "]]]]"},
	} {
		const path = "/consumers/odd\x1b[31m"
		w := newWorld()
		w.put(path, "\x1b[0m")
		w.beginStep()
		w.put(path, c.data)
		w.in.Reveal(path)
		text := w.show()
		w.in.Enter()
		w.in.Move(canvas.MoveEnd)
		text += w.show()
		isControl := func(r rune) bool { return r != '\n' && unicode.In(r, unicode.Cc, unicode.Cf) }
		if !strings.Contains(text, c.end) || strings.ContainsFunc(text+w.copied(), isControl) {
			t.Errorf("%.20q is shown as\n%s", c.data, text)
		}
	}
}

func TestNoSecretIsShownOrCopied(t *testing.T) {
	const path = "/config/topics/orders"
	for _, row := range []statetree.ID{path, "Controller/allTopics/orders"} {
		w := newWorld()
		w.put(path, `{"version":1,"config":{"a.password":"hunter1","retention.ms":"1"}}`)
		w.beginStep()
		w.put(path, `{"version":1,"config":{"a.password":"hunter2","retention.ms":"2"}}`)
		w.in.Reveal(row)
		if text := w.show() + w.copied(); strings.Contains(text, "hunter") || !strings.Contains(text, "***") {
			t.Errorf("%s:\n%s", row, text)
		}
	}
}

func TestCursorKeepsItsRowAndLine(t *testing.T) {
	w := newWorld()
	w.in.Reveal("Controller/allTopics/a/0")
	w.in.Reveal("Controller/allTopics/orders/0")
	lineOf := func(text, row string) int {
		return slices.IndexFunc(strings.Split(text, "\n"), regexp.MustCompile(row).MatchString)
	}
	want := lineOf(w.show(), "▾ orders") + 1
	for _, step := range []struct {
		change func()
		row    string
	}{
		{func() { w.addTopic("b") }, "▸ 0 +leader 1"},
		{func() { w.RemoveTopic("orders") }, "- +▸ 0 +removed"},
	} {
		w.beginStep()
		step.change()
		if text := w.show(); !regexp.MustCompile(step.row).MatchString(strings.Split(text, "\n")[want]) {
			t.Errorf("%s is not in line %d:\n%s", step.row, want, text)
		}
	}
	w.beginStep()
	if text := w.show(); lineOf(text, " 0 +absent") < 0 || w.in.CursorExists() {
		t.Errorf("a step later:\n%s", text)
	}
}

func TestCursorVisitsTheSameRowsInBothDirections(t *testing.T) {
	w := newWorld()
	w.SetReassigning(model.TP("a", 10), true)
	w.QueueTopicDeletion("a")
	w.beginStep()
	w.RemoveTopic("a")
	w.tree.Remove("/brokers/topics/a")
	w.addTopic("z")
	for _, n := range []int32{2, 11} {
		w.SetReassigning(model.TP("orders", n), true)
	}
	w.show()
	walk := func(m canvas.Movement) (rows []statetree.ID) {
		for !slices.Contains(rows, w.in.Cursor()) {
			rows = append(rows, w.in.Cursor())
			if w.in.CanOpen() {
				w.in.Enter()
			}
			w.in.Move(m)
		}
		return rows
	}
	down := walk(canvas.MoveDown)
	up := walk(canvas.MoveUp)
	slices.Reverse(up)
	inOrder := regexp.MustCompile(`Reassigned/a-10 \S+orders-2 \S+orders-11 .*allTopics/a/9/1 \S+a/10 .*/topics/a .*/z/partitions/9/state]`)
	if !slices.Equal(down, up) || !inOrder.MatchString(fmt.Sprint(down)) {
		t.Errorf("down %v\nup %v", down, up)
	}
}

func TestNextChangeGoesAround(t *testing.T) {
	w := newWorld()
	w.beginStep()
	w.PutPartitionState(model.TP("orders", 10), model.OfflinePartition)
	w.addTopic("b")
	w.show()
	for _, want := range []statetree.ID{"Controller/allTopics", "Controller/allTopics/b", "Controller/allTopics/orders/10", "/brokers/topics/b", "Controller/allTopics"} {
		w.in.NextChange()
		if w.in.Cursor() != want {
			t.Fatalf("at %s, want %s", w.in.Cursor(), want)
		}
	}
}

func TestSearchSelectsItsFirstMatch(t *testing.T) {
	for query, want := range map[string]string{
		"orders-11":            "Partition orders-11",
		"partitionAssignments": "partitionAssignments is in the details of each partition",
		"nothing":              "No name or path matches",
	} {
		w := newWorld()
		w.in.SetQuery(query)
		if text := w.show(); !strings.Contains(text, want) || w.in.IsSelected() == (query == "nothing") {
			t.Errorf("%s shows\n%s", query, text)
		}
	}
}

func TestMouseSelectsAndOpens(t *testing.T) {
	w := newWorld()
	click := func(name string) {
		for y, row := range strings.Split(w.show(), "\n") {
			if before, _, found := strings.Cut(row, name); found {
				for target := range w.screen.TargetsAt(canvas.Width(before), y) {
					w.in.Click(target.(Target))
					return
				}
			}
		}
		t.Fatalf("no %s in\n%s", name, w.show())
	}
	for _, name := range []string{"▸ brokers", "ids  ", "ids  ", "47 bytes"} {
		click(name)
	}
	if w.in.Cursor() != "/brokers/ids/1" {
		t.Errorf("at %s:\n%s", w.in.Cursor(), w.show())
	}
}

func TestInspectionWithoutATreeShowsItsSubject(t *testing.T) {
	w := newWorld()
	f := &model.Frame{Mode: model.ObserveMode, View: w.Freeze()}
	w.in.Reveal("Controller/allTopics/orders")
	w.in.SetFrame(f)
	config := model.Znode{Path: "/config/topics/orders", Data: []byte(`{"version":1,"config":{"a.password":"hunter1"}}`)}
	f.Inspection = &model.Inspection{Subject: w.in.Request(0).Subject, Znodes: []model.Znode{config}}
	if text := w.copied(); !strings.Contains(text, `"a.password": "***"`) {
		t.Errorf("the details are\n%s", text)
	}
}
