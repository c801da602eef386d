package ui

import (
	"fmt"
	"slices"
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"

	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/sample"
)

// Most tests of this package make a frame, draw it and compare the text with a file (golden),
// or press keys and look at the commands. Only run_test.go runs the whole program.

// Nearly every test names one of the samples, so they have short names here.

const testNow = sample.Now

var (
	sampleCluster = sample.Cluster
	addTopic      = sample.AddTopic
	leadership    = sample.Leadership
	labFrame      = sample.LabFrame
	sampleBrokers = sample.Brokers
	deletionFrame = sample.DeletionFrame
	sampleHistory = sample.History
	offlineFrame  = sample.OfflineFrame
)

// buildHugeFrame has 2,000 topics of 100 partitions with one replica each.
func buildHugeFrame() *model.Frame {
	c := model.NewCluster()
	c.PutBroker(model.Broker{ID: 1, Epoch: 21})
	for i := range 2000 {
		name := fmt.Sprintf("topic-%05d", i)
		c.AddTopic(name)
		l := leadership(1, int32(i), 1)
		for n := range int32(100) {
			tp := model.TP(name, n)
			c.UpdateAssignment(tp, model.ReplicaAssignment{Replicas: []int32{1}})
			c.PutLeadership(tp, l)
			c.PutPartitionState(tp, model.OnlinePartition)
			c.PutReplicaState(model.Replica{TopicPartition: tp, Broker: 1}, model.OnlineReplica)
		}
	}
	f := labFrame()
	f.View = c.Freeze()
	f.Mode, f.ReadOnly, f.Source = model.ObserveMode, true, "zk1:2181,zk2:2181,zk3:2181/kafka/production"
	f.Controller = model.ControllerStatus{Status: "active", ID: 1, Epoch: 2147483647}
	return f
}

// hostileNames are what anybody could have written into ZooKeeper.
var hostileNames = []string{
	"an.extremely.long.topic.name." + strings.Repeat("x", 200),
	"esc\x1b[31mred\x1b]0;title\x07bell", "line\nfeed\tand\rreturn", "wide字字字字字字字字字字字字字字字字字字字字字字字字字",
	"emoji👩‍👩‍👧‍👦family🇩🇪", "bidi\u202eevil\u2066", "comb\u0301ining", "broken\xff\xfe", "c1\u009b31m", "zero\u200bwidth",
}

func hostileNamesFrame() *model.Frame {
	c := sampleCluster()
	for _, name := range hostileNames {
		addTopic(c, name, []int32{1, 2, 3})
		c.QueueTopicDeletion(name)
	}
	f := labFrame()
	f.View = c.Freeze()
	f.Source = "host\x1b[2Jname:2181/" + hostileNames[3]
	f.Run, f.StopReason = model.Paused, "break\x1b[7mpoint"
	f.At = &model.MovePartition{TopicPartition: model.TP(hostileNames[1], 0), From: model.OnlinePartition, To: model.OfflinePartition, Reason: hostileNames[2]}
	h := model.NewHistory(0)
	for i, name := range hostileNames {
		h.Append(model.Record{Position: uint64(i + 1), At: testNow, Step: &model.Mark{Topic: name, Set: model.ToBeDeleted, On: true, Reason: name}})
	}
	f.History = h.Snapshot()
	f.Notices = []model.Notice{{Seq: 1, At: testNow, Level: model.Error, Text: "topic " + hostileNames[1] + " cannot be read"}}
	return f
}

func loadingFrame() *model.Frame {
	f := labFrame()
	f.Mode, f.ReadOnly, f.Source = model.ObserveMode, true, "zk1.example.org:2181/kafka"
	f.View, f.Brokers, f.Channels = nil, nil, nil
	f.Controller = model.ControllerStatus{Status: "absent", ID: -1, Epoch: -1}
	f.Progress = &model.Progress{Done: 12_000, Total: 200_000, What: "partition states"}
	return f
}

func disconnectedFrame() *model.Frame {
	f := labFrame()
	f.Mode, f.ReadOnly, f.Source = model.ObserveMode, true, "zk1.example.org:2181/kafka"
	f.Controller = model.ControllerStatus{Status: "active", ID: 2, Epoch: 14}
	f.Connection = model.Connection{Since: testNow - 95_000, Text: "dial tcp 10.0.0.1:2181: connection refused"}
	f.Notices = []model.Notice{{Seq: 1, At: testNow, Level: model.Error, Text: "lost the connection to ZooKeeper; what is shown is old"}}
	return f
}

func emptyFrame() *model.Frame {
	f := labFrame()
	f.View, f.Brokers, f.Channels, f.Position = model.NewCluster().Freeze(), nil, nil, 0
	return f
}

// screen is a dashboard that remembers its commands.
type screen struct {
	*dashboard
	commands []model.Command
}

func newScreen(f *model.Frame, w, h int) *screen {
	s := &screen{}
	s.dashboard = newDashboard(func(c model.Command) { s.commands = append(s.commands, c) }, time.UTC, nil)
	s.resize(w, h)
	if f != nil {
		s.setFrame(f)
	}
	return s
}

// press returns what the key asks of Bubble Tea.
func (s *screen) press(k tea.KeyPressMsg) tea.Cmd {
	s.dashboard.press(k)
	return s.terminal.takeRequests()
}

// viewNames are the names of all views.
func viewNames() []string {
	var names []string
	for _, t := range newDashboard(nil, nil, nil).allPages() {
		names = append(names, t.name)
	}
	return names
}

// showView shows a view by its name.
func (s *screen) showView(name string) *screen {
	s.show(s.allPages()[slices.Index(viewNames(), name)].view)
	s.dirty = true
	return s
}

func (s *screen) viewName(v view) string {
	return viewNames()[slices.IndexFunc(s.allPages(), func(t page) bool { return t.view == v })]
}

// turnToPage presses the key of a page's tab until that page is open.
func (s *screen) turnToPage(name string) {
	for _, t := range s.tabs {
		for i := slices.IndexFunc(t.pages, func(p page) bool { return p.name == name }); i >= 0; {
			if s.press(keyPress(t.key)); s.view == t.pages[i].view {
				return
			}
		}
	}
	panic("no page is called " + name)
}

// pressKeys presses keys, types a text that begins with a single quote, and turns to a page whose name
// follows ">". A text after a colon is a command of the palette. It draws the screen after each key, as the program does.
func (s *screen) pressKeys(keys ...string) *screen {
	for _, k := range keys {
		s.draw()
		if name, ok := strings.CutPrefix(k, ">"); ok && name != "" {
			s.turnToPage(name)
			continue
		}
		if command, ok := strings.CutPrefix(k, ":"); ok && command != "" {
			s.pressKeys(":", "'"+command, "enter")
			continue
		}
		if text, ok := strings.CutPrefix(k, "'"); ok {
			for _, r := range text {
				s.press(tea.KeyPressMsg{Code: r, Text: string(r)})
			}
			continue
		}
		s.press(keyPress(k))
	}
	return s
}

// commandsWithoutPreviews returns the commands that were sent, without the requests for previews.
func (s *screen) commandsWithoutPreviews() []model.Command {
	return slices.DeleteFunc(slices.Clone(s.commands), func(c model.Command) bool {
		_, previews := c.(model.PreviewElection)
		return previews
	})
}

// keyPress is the message for a key, named as in the table of keys.
func keyPress(name string) tea.KeyPressMsg {
	special := map[string]rune{"space": ' ', "enter": tea.KeyEnter, "esc": tea.KeyEsc, "tab": tea.KeyTab, "up": tea.KeyUp, "down": tea.KeyDown,
		"left": tea.KeyLeft, "right": tea.KeyRight, "pgup": tea.KeyPgUp, "pgdown": tea.KeyPgDown, "home": tea.KeyHome, "end": tea.KeyEnd, "backspace": tea.KeyBackspace, "delete": tea.KeyDelete}
	var k tea.KeyPressMsg
	if rest, ok := strings.CutPrefix(name, "ctrl+"); ok {
		k.Mod, name = tea.ModCtrl, rest
	}
	if rest, ok := strings.CutPrefix(name, "alt+"); ok {
		k.Mod, name = tea.ModAlt, rest
	}
	if rest, ok := strings.CutPrefix(name, "shift+"); ok {
		k.Mod, name = tea.ModShift, rest
	}
	if code, ok := special[name]; ok {
		k.Code = code
		if code == ' ' {
			k.Text = " "
		}
		return k
	}
	k.Code = []rune(name)[0]
	if k.Mod == 0 {
		k.Text = name
	}
	return k
}

// text is the screen without styles.
func (s *screen) text() string {
	s.draw()
	return s.canvas.Text()
}

// cellsOf copies the cells of a canvas, row by row.
func cellsOf(c *canvas.Canvas) (cells []canvas.Cell) {
	a := c.All()
	for y := range a.H {
		for x := range a.W {
			cells = append(cells, a.At(x, y))
		}
	}
	return cells
}
