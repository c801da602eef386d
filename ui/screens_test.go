package ui

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"kstate/internal/statetree"
	"kstate/internal/testkit/rounds"
	"kstate/model"
	"kstate/ui/internal/canvas"
)

// A terminal that is too small says so.
func TestTooSmall(t *testing.T) {
	var b strings.Builder
	for _, size := range []struct{ w, h int }{{59, 24}, {80, 15}, {20, 3}, {5, 2}, {1, 1}, {0, 0}} {
		fmt.Fprintf(&b, "%dx%d\n%s\n", size.w, size.h, newScreen(labFrame(), size.w, size.h).text())
	}
	checkGolden(t, "too_small", b.String())
}

// Nothing is drawn outside of the terminal, with any size, view, dialog and names.
func TestNothingOutsideTheTerminal(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	all := sampleFrames()
	names := []string{"empty", "lab", "deletion", "offline", "many", "odd", "loading", "disconnected", "inspected"}
	keys := []string{"", "V", "C", "A", "D", "R", "K", "S", "d", "X", "?", "/", "enter", "end", "right", "left", "pgdown"}
	for range rounds.Of(150, 1500) {
		w, h := 1+r.IntN(200), 1+r.IntN(60)
		if r.IntN(2) == 0 {
			w, h = minWidth+r.IntN(110), minHeight+r.IntN(40)
		}
		name := names[r.IntN(len(names))]
		s := newScreen(all[name], w, h)
		s.inspector.Reveal(statetree.IDOf(ordersPartition1))
		s.show(s.allPages()[r.IntN(len(s.allPages()))].view)
		var pressed []string
		for range r.IntN(3) {
			if k := keys[r.IntN(len(keys))]; k != "" {
				pressed = append(pressed, k)
				s.pressKeys(k)
			}
		}
		checkFitsTerminal(t, fmt.Sprintf("%s %dx%d view %s keys %v", name, w, h, s.viewName(s.view), pressed), s.draw(), w, h)
	}
}

// Escape sequences in names do not reach the terminal.
func TestForeignSequencesStayOut(t *testing.T) {
	known := map[string]bool{canvas.ResetSequence: true}
	for _, s := range canvas.NewTheme("", false) {
		known[s] = true
	}
	for _, v := range viewNames() {
		s := newScreen(hostileNamesFrame(), 160, 50)
		s.showView(v)
		for rest := s.draw(); ; {
			i := strings.IndexByte(rest, 0x1b)
			if i < 0 {
				break
			}
			j := strings.IndexByte(rest[i:], 'm')
			if j < 0 || !known[rest[i:i+j+1]] {
				t.Fatalf("view %s: the screen holds %q", v, rest[i:min(i+12, len(rest))])
			}
			rest = rest[i+j+1:]
		}
	}
}

// A long notice says where to read the rest.
func TestLongNotice(t *testing.T) {
	f := labFrame()
	text := "topic orders cannot be read: " + strings.Repeat("its znode is no JSON, ", 6) + "and so on to the end"
	f.Notices = []model.Notice{{Seq: 1, At: testNow, Level: model.Warn, Text: text}}
	s := newScreen(f, 80, 24)
	if row := strings.Split(s.text(), "\n")[22]; !strings.HasSuffix(row, "… N full message") {
		t.Errorf("the last row is %q", row)
	}
	if s.pressKeys("N"); !strings.Contains(s.text(), "so on to the end") {
		t.Errorf("the notice is not shown whole:\n%s", s.text())
	}
}

// A notice stays until the next key, or until its time is over.
func TestNotices(t *testing.T) {
	s := newScreen(disconnectedFrame(), 80, 24)
	if !strings.Contains(s.text(), "lost the connection to ZooKeeper") {
		t.Fatalf("the notice is not shown:\n%s", s.text())
	}
	later := disconnectedFrame()
	later.Now += errorNoticeMillis
	s.setFrame(later)
	if !strings.Contains(s.text(), "lost the connection") {
		t.Error("the notice went too early")
	}
	later = disconnectedFrame()
	later.Now += errorNoticeMillis + 1
	s.setFrame(later)
	if strings.Contains(s.text(), "lost the connection") {
		t.Error("the notice stays, and was shown twice")
	}
	s = newScreen(disconnectedFrame(), 80, 24).pressKeys("2")
	if strings.Contains(s.text(), "lost the connection") {
		t.Error("a key does not take the notice away")
	}
	if !strings.Contains(s.text(), "STALE 18:36:39") || !strings.Contains(s.text(), "READ-ONLY") {
		t.Errorf("stale or read-only is not said:\n%s", s.text())
	}
}

func statusRow(f *model.Frame, w int) string {
	return strings.Split(newScreen(f, w, 24).text(), "\n")[1]
}

// The status row says whether the journal records everything.
func TestTheJournalIsInTheStatusLine(t *testing.T) {
	for _, c := range []struct {
		width int
		j     *model.JournalStatus
		want  string
	}{
		{80, nil, ""}, {80, &model.JournalStatus{}, " rec "}, {160, &model.JournalStatus{}, " recording "},
		{80, &model.JournalStatus{Lost: 12}, " JOURNAL LOST 12 "},
		{80, &model.JournalStatus{Failing: "no space left on device"}, " JOURNAL ERROR "},
		{80, &model.JournalStatus{Failing: "no space left on device", Lost: 7}, " JOURNAL ERROR, 7 LOST "},
	} {
		f := labFrame()
		f.Mode, f.Journal = model.ControlMode, c.j
		row := statusRow(f, c.width)
		if !strings.Contains(row, c.want) || !strings.Contains(row, "connected") || c.j == nil && strings.Contains(row, "rec") {
			t.Errorf("width %d, %+v: %q, want %q", c.width, c.j, row, c.want)
		}
	}
}

// A long source is cut in its middle. The time of a fork is never cut.
func TestALongSourceIsShortenedInTheMiddle(t *testing.T) {
	const long, at = "zookeeper-1.example.org:2181,zookeeper-2.example.org:2181/kafka", "at 2026-11-30 03:45:50Z"
	const fork = "COPY of " + long + " " + at + ", here 127.0.0.1:42811"
	forkOf := func(source string) func(*model.Frame) {
		return func(f *model.Frame) {
			f.ForkOf = &model.ForkOrigin{Source: source, At: time.Date(2026, 11, 30, 3, 45, 50, 0, time.UTC).UnixMilli()}
			f.Source = f.ForkOf.String() + ", here 127.0.0.1:42811"
		}
	}
	named := func(f *model.Frame) { f.Source = long }
	for _, c := range []struct {
		width  int
		source func(*model.Frame)
		change func(*model.Frame)
		want   []string
	}{
		{80, named, func(*model.Frame) {}, []string{" zookeeper-1.", "…", ":2181/kafka "}},
		{200, named, func(*model.Frame) {}, []string{" " + long + " "}},
		{80, forkOf(long), func(*model.Frame) {}, []string{" COPY of zookee…kafka " + at + " "}},
		{120, forkOf(long), func(*model.Frame) {}, []string{" COPY of zookeeper-1.", "…", ":2181/kafka " + at + " "}},
		{200, forkOf(long), func(*model.Frame) {}, []string{" " + fork + " "}},
		{80, forkOf("127.0.0.1:2181"), func(*model.Frame) {}, []string{" COPY of 127.0.…:2181 " + at + " "}},
		{100, forkOf("127.0.0.1:2181"), func(*model.Frame) {}, []string{" COPY of 127.0.0.1:2181 " + at + " "}},
		{80, forkOf(long), func(f *model.Frame) { f.Connection = model.Connection{Since: testNow} }, []string{" COPY " + at + " ", " STALE 18:"}},
		{75, forkOf("字字字字字字"), func(f *model.Frame) { f.Journal = &model.JournalStatus{} }, []string{" COPY " + at + " ", " rec "}},
	} {
		f := labFrame()
		c.source(f)
		c.change(f)
		row := statusRow(f, c.width)
		checkContains(t, fmt.Sprintf("%d columns, %s", c.width, f.Source), row, append(c.want, "kstate epoch 1 ")...)
	}
}

// The status row says how old the data is.
func TestTheAgeOfTheDataIsInTheStatusLine(t *testing.T) {
	for w, want := range map[int]string{80: "connected", 160: "connected, 13 s old"} {
		f := labFrame()
		f.Mode, f.ReadOnly, f.Source = model.ObserveMode, true, "zookeeper-1.example.org:2181/kafka"
		f.Controller = model.ControllerStatus{Status: "active", ID: 1, Epoch: 3}
		f.Connection.Heard = f.Now - map[int]int64{80: 3_900, 160: 13_900}[w]
		row := statusRow(f, w)
		if !strings.HasSuffix(strings.TrimRight(row, " "), want) {
			t.Errorf("width %d: %q, want %q at its end", w, row, want)
		}
	}
}

// The status row says that topics cannot be deleted.
func TestDeletionOffIsInTheStatusLine(t *testing.T) {
	for _, value := range []string{"true", "false"} {
		for _, w := range []int{80, 160} {
			f := labFrame()
			f.Mode, f.Journal, f.Settings = model.ControlMode, &model.JournalStatus{}, []model.SettingValue{{Name: "delete.topic.enable", Value: value}}
			row := statusRow(f, w)
			if strings.Contains(row, " delete off ") != (value == "false") || !strings.Contains(row, "connected") || !strings.Contains(row, "kstate epoch") {
				t.Errorf("delete.topic.enable=%s, width %d: %q", value, w, row)
			}
		}
	}
}
