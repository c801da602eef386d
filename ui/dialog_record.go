package ui

import (
	"time"

	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/dump"
)

const detailWidth = 110

// newRecordDetail shows the selected record of the log in full.
func newRecordDetail(d *dashboard) dialog {
	r, _ := d.records.current(d.frame)
	p := &pages{name: "Entry " + itoa(r.Position), indent: canvas.OwnIndent, width: detailWidth}
	at := time.UnixMilli(r.At).In(d.zone).Format("2006-01-02 15:04:05.000")
	if r.EventSeq > 0 {
		at += ", in event #" + itoa(r.EventSeq)
	}
	if r.Inferred {
		at += ", inferred"
	}
	p.lines = append(p.lines, line{{faint, at}}, nil)
	if r.Number >= d.frame.History.First { // a search may show an older frame
		p.lines = append(p.lines, oldAndNew(d.frame.History, r.Number, &d.payloads)...)
	}
	switch r.Step.(type) {
	case nil:
		if r.Input != nil {
			p.lines = append(p.lines, line{{good, "» "}, {good, r.Input.String()}}, nil)
			p.lines = append(p.lines, dump.FieldLines(r.Input)...)
		}
		return p
	case *model.Call:
		if r.Result == nil {
			p.lines = append(p.lines, line{{warn, "no response yet"}})
		}
	}
	p.lines = append(p.lines, dump.WithOrigin(dump.StepLines(r.Step, r.Result, &d.payloads), r.Origin)...)
	return p
}
