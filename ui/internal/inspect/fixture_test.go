package inspect

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/debug/analysis"
	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/model/frame"
	"kstate/model/history"
	"kstate/model/znode"
	"kstate/ui/internal/canvas"
)

// A fixture is an Inspector together with the two things that it displays: a controller's in-memory
// state and the znodes. A test edits these directly, and then looks at the screen:
//
//	f := newFixture()
//	f.beginStep()                   // later edits count as the last step's changes
//	f.cluster.RemoveTopic("orders")
//	f.inspector.Reveal("Controller/allTopics/orders")
//	f.mustShow(t, `removed`)
type fixture struct {
	inspector *Inspector

	cluster    *model.Cluster
	znodes     znodes.Tree
	znodesErr  error // why the znodes are unavailable, if they are
	mode       frame.Mode
	beforeStep *history.Moment // set by beginStep

	screen        canvas.Canvas
	width, height int
	zoomed        bool
}

var activeController = model.ControllerStatus{Status: model.ControllerActive, ID: 1, Epoch: 1, Self: true}

// newFixture returns a fixture with broker 1 and the topics "a" and "orders".
func newFixture() *fixture {
	f := &fixture{
		inspector: New(time.UTC),
		cluster:   model.NewCluster(),
		znodes:    znodes.New(),
		mode:      frame.LabMode,
		width:     150,
		height:    40,
	}
	f.screen.Theme = canvas.NewTheme("", false)

	f.cluster.PutBroker(model.Broker{ID: 1, Epoch: 7})
	f.putZnode("/brokers/ids/1", `{"version":1,"host":"a","port":1,"jmx_port":-1}`)
	f.addTopic("a")
	f.addTopic("orders")
	return f
}

// addTopic adds a topic to both the in-memory state and the znodes. It has twelve online
// partitions, each with one replica on broker 1.
func (f *fixture) addTopic(name string) {
	f.cluster.AddTopic(name)
	topic := znode.TopicAssignment{Version: 2}
	for n := range int32(12) {
		tp := model.TP(name, n)
		assignment := model.ReplicaAssignment{Replicas: []int32{1}}
		leadership := model.LeaderIsrAndControllerEpoch{LeaderAndIsr: model.LeaderAndIsr{Leader: 1, ISR: []int32{1}}}

		f.cluster.UpdateAssignment(tp, assignment)
		f.cluster.PutLeadership(tp, &leadership)
		f.cluster.PutPartitionState(tp, model.OnlinePartition)
		f.cluster.PutReplicaState(model.Replica{TopicPartition: tp, Broker: 1}, model.OnlineReplica)

		f.putZnode(znode.TopicPartitionStatePath(tp), string(znode.EncodePartitionState(leadership)))
		topic.Partitions = append(topic.Partitions, znode.PartitionAssignment{Partition: n, ReplicaAssignment: assignment})
	}
	f.putZnode(znode.TopicPath(name), string(znode.EncodeTopic(topic)))
}

func (f *fixture) putZnode(path, data string) {
	stat := model.Stat{Czxid: 0x5d, Mzxid: 0x100000002, Ctime: 1000}
	f.znodes.Apply(&model.Znode{Path: path, Data: []byte(data), Stat: stat})
}

// beginStep saves the current state, so that later edits are shown as the last step's changes.
func (f *fixture) beginStep() {
	f.beforeStep = &history.Moment{View: f.cluster.Freeze(), Znodes: new(f.znodes.Fork()), Controller: activeController}
}

// anyStepSize is for requests in which the size of the controller's steps doesn't matter.
const anyStepSize model.Grain = 0

// load gives the inspector the current state, which it needs before its cursor can move.
func (f *fixture) load() { f.draw() }

// draw draws the inspector for the current state, and returns the text on the screen.
func (f *fixture) draw() string {
	h := history.New(1 << 30)
	h.Append(history.Record{Step: &model.Call{}, Stop: true, Before: f.beforeStep})
	shown := &frame.Frame{
		Mode:       f.mode,
		Run:        frame.Paused,
		View:       f.cluster.Freeze(),
		Controller: activeController,
		History:    h.Snapshot(),
	}
	f.inspector.SetFrame(shown)

	// The inspector requests its data, and gets it with the next frame.
	snapshot := &analysis.Snapshot{Snapshot: *state.SnapshotOf(f.znodes.Fork(), nil), Err: f.znodesErr}
	shown.Inspection = analysis.Inspect(shown, snapshot, f.inspector.Request(anyStepSize), nil)
	f.inspector.SetFrame(shown)

	framed := f.width >= 120
	f.screen.Reset(f.width, f.height)
	f.inspector.Draw(f.screen.All(), framed, f.zoomed)
	return f.screen.Text()
}

// mustShow draws the inspector, and stops the test unless the screen matches each regular expression.
func (f *fixture) mustShow(t *testing.T, patterns ...string) {
	t.Helper()
	screen := f.draw()
	for _, pattern := range patterns {
		if !regexp.MustCompile(pattern).MatchString(screen) {
			t.Fatalf("got screen\n%s\nwant a match for %#q", screen, pattern)
		}
	}
}

// cells returns a pattern for texts that follow each other on one line, with only spaces between them.
// For example, cells("leader", "1") matches "leader     1".
func cells(texts ...string) string {
	var quoted []string
	for _, text := range texts {
		quoted = append(quoted, regexp.QuoteMeta(text))
	}
	return strings.Join(quoted, " +")
}

// copyableText returns everything that the inspector offers to copy to the clipboard.
func (f *fixture) copyableText() string {
	text := ""
	for _, copyable := range f.inspector.Copyables() {
		text += copyable.Text + "\n"
	}
	return text
}
