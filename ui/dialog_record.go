package ui

import (
	"time"

	"charm.land/bubbles/v2/key"
	tea "charm.land/bubbletea/v2"

	"kstate/model"
	"kstate/ui/internal/canvas"
)

const detailWidth = 110

// newRecordDetail shows the selected record of the log in full.
func newRecordDetail(d *dashboard) dialog {
	r, _ := d.records.current(d.frame)
	p := &pages{name: "Record " + itoa(r.Position), indent: canvas.OwnIndent, width: detailWidth}
	at := time.UnixMilli(r.At).In(d.zone).Format("2006-01-02 15:04:05.000")
	if r.EventSeq > 0 {
		at += ", in event #" + itoa(r.EventSeq)
	}
	if r.Inferred {
		at += ", inferred"
	}
	p.lines = append(p.lines, line{{faint, at}}, nil)
	if r.Number >= d.frame.History.First { // a search may show an older frame
		p.lines = append(p.lines, oldAndNew(d.frame.History, r.Number, &d.inspector.payloads)...)
	}
	switch r.Step.(type) {
	case nil:
		if r.Input != nil {
			p.lines = append(p.lines, line{{good, "» "}, {good, r.Input.String()}}, nil)
			p.lines = append(p.lines, fieldLines(r.Input)...)
		}
		return p
	case *model.Call:
		if r.Result == nil {
			p.lines = append(p.lines, line{{warn, "no response yet"}})
		}
	}
	p.lines = append(p.lines, withOrigin(stepLines(r.Step, r.Result, &d.inspector.payloads), r.Origin)...)
	return p
}

// stepDetail shows the next step in full. The keys that step the controller work here too.
type stepDetail struct {
	pages
	of      *model.Frame // the frame that is shown
	tallest int          // so that the height does not change with each step
}

func newStepDetail(*dashboard) dialog {
	return &stepDetail{pages: pages{name: "Next step", indent: canvas.OwnIndent, width: detailWidth}}
}

// follow shows a newer frame.
func (s *stepDetail) follow(d *dashboard) {
	f := d.frame
	if s.of == f {
		return
	}
	if s.of == nil || s.of.Position != f.Position {
		s.scroll.Y = 0
	}
	s.of, s.rows = f, nil
	if f.At == nil {
		s.lines = []line{{{faint, "None: the controller is between events."}}}
		return
	}
	about := "Not taken yet"
	if d.following.Cluster.Written(f) {
		about += ", but its change is already written to ZooKeeper"
	}
	switch {
	case f.Run == model.Running:
		about = "Running"
	case f.Run == model.Waiting:
		about = "Waiting for its result"
	case f.StopReason != "":
		about += ": " + f.StopReason
	}
	s.lines = append([]line{{{faint, about + "."}}, nil}, withOrigin(stepLines(f.At, nil, &d.inspector.payloads), f.Origin)...)
	if z := f.StepZnodes; z != nil && z.Position == f.Position {
		s.lines = append(s.lines, nil, line{{heading, "Before and after"}})
		s.lines = append(s.lines, changeLines(z.Changes, &d.inspector.payloads)...)
	}
}

func (s *stepDetail) size(d *dashboard) (w, h int) {
	w, h = s.pages.size(d)
	s.tallest = max(s.tallest, h)
	return w, s.tallest
}

func (s *stepDetail) press(d *dashboard, k tea.KeyPressMsg) outcome {
	b := d.bindingOf(k)
	if b == nil || b.group != runGroup && b.group != pastGroup {
		return s.pages.press(d, k)
	}
	b.try(d)
	return outcome{}
}

func (s *stepDetail) keys(d *dashboard) []key.Help {
	return append([]key.Help{{Key: "← →", Desc: "step"}}, s.pages.keys(d)...)
}
