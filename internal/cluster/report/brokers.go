package report

import (
	"cmp"
	"fmt"

	"kstate/internal/cluster/state"
	"kstate/internal/util/term"
	"kstate/model"
)

// A BrokerAnswer summarizes a broker's responses to kstate's queries.
type BrokerAnswer struct {
	Contact state.Contact `json:"contact"`
	Address string        `json:"address,omitempty"`
	Error   string        `json:"error,omitempty"`
	Release string        `json:"release,omitempty"`
	Dirs    []LogDir      `json:"log_dirs"` // null if they are not known
}

// A LogDir describes one of a broker's log directories. Fields are null if unknown.
type LogDir struct {
	Path   string `json:"path"`
	Failed bool   `json:"failed"`
	Logs   int    `json:"logs"`
	Bytes  int64  `json:"bytes"` // of these logs
	Total  *int64 `json:"total_bytes"`
	Usable *int64 `json:"usable_bytes"`
}

func describeAnswer(b *state.BrokerAnswer) *BrokerAnswer {
	if b == nil {
		return nil
	}
	out := &BrokerAnswer{Contact: b.Contact, Address: b.Address, Error: b.Err, Release: b.ReleaseText()}
	for _, d := range b.Dirs {
		dir := LogDir{Path: d.Path, Failed: d.Failed}
		if d.Total != state.Unknown {
			dir.Total, dir.Usable = &d.Total, &d.Usable
		}
		out.Dirs = append(out.Dirs, dir)
	}
	for _, logs := range b.Logs {
		for _, log := range logs {
			if log.Dir != state.Unknown {
				out.Dirs[log.Dir].Logs++
				out.Dirs[log.Dir].Bytes += log.Bytes
			}
		}
	}
	return out
}

// printAnswers prints a table of broker responses with one row per log directory. A broker that
// reported no directories gets a single row.
func (st *State) printAnswers(p *term.Printer) {
	answers := st.cluster.BrokerAnswers()
	if !answers.Asked() {
		return
	}
	p.Section("broker responses:")
	table := term.NewTable("id", "contact", "release", "log directory")
	for _, b := range st.Brokers {
		a := b.Answer
		if a == nil {
			continue
		}
		head := term.Plain.Each(fmt.Sprint(b.ID), fmt.Sprint(a.Contact), cmp.Or(a.Release, "-"))
		if a.Dirs == nil {
			table.Row(append(head, term.Warn.Of(cmp.Or(a.Error, "unknown")))...)
		}
		for _, d := range a.Dirs {
			style := term.Plain
			if d.Failed {
				style = term.Bad
			}
			table.Row(append(head, style.Of(d.text()))...)
			head = make([]term.Span, len(head))
		}
	}
	p.Table(table)
	for _, line := range answers.NotKnown() {
		p.Item(term.Warn.Of("  unknown: "), term.Plain.Of(line))
	}
}

func (d *LogDir) text() string {
	if d.Failed {
		return d.Path + " has FAILED"
	}
	text := fmt.Sprintf("%s: %s, %s", d.Path, model.Plural(d.Logs, "log"), model.ByteSize(d.Bytes))
	if d.Total != nil {
		text += fmt.Sprintf("; %s of %s free", model.ByteSize(*d.Usable), model.ByteSize(*d.Total))
	}
	return text
}
