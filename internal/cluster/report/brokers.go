package report

import (
	"cmp"
	"fmt"

	"kstate/internal/cluster/state"
	"kstate/internal/util/term"
	"kstate/internal/util/text"
)

// A BrokerAnswer summarizes a broker's responses to kstate's queries.
type BrokerAnswer struct {
	Contact state.Contact `json:"contact"`
	Address string        `json:"address,omitempty"`
	Error   string        `json:"error,omitempty"`
	Release string        `json:"release,omitempty"`
	Dirs    []LogDir      `json:"log_dirs"` // null if unknown
}

// A LogDir describes one of a broker's log directories. Fields are null if unknown.
type LogDir struct {
	Path   string `json:"path"`
	Failed bool   `json:"failed"`
	Logs   int    `json:"logs"`
	Bytes  int64  `json:"bytes"` // the combined size of the logs
	Total  *int64 `json:"total_bytes"`
	Usable *int64 `json:"usable_bytes"`
}

// describeAnswer summarizes a broker's responses. It returns nil if answer is nil.
func describeAnswer(answer *state.BrokerAnswer) *BrokerAnswer {
	if answer == nil {
		return nil
	}
	summary := &BrokerAnswer{
		Contact: answer.Contact,
		Address: answer.Address,
		Error:   answer.Err,
		Release: answer.ReleaseText(),
	}

	for _, reported := range answer.Dirs {
		dir := LogDir{Path: reported.Path, Failed: reported.Failed}
		if reported.Total != state.Unknown {
			dir.Total = &reported.Total
			dir.Usable = &reported.Usable
		}
		summary.Dirs = append(summary.Dirs, dir)
	}

	// Add up the logs in each directory. A log's Dir is an index into the list of directories.
	for _, topicLogs := range answer.Logs {
		for _, log := range topicLogs {
			if log.Dir != state.Unknown {
				summary.Dirs[log.Dir].Logs++
				summary.Dirs[log.Dir].Bytes += log.Bytes
			}
		}
	}
	return summary
}

// printAnswers prints a table of broker responses, followed by what the brokers didn't report. It
// prints nothing if they weren't queried.
func (st *State) printAnswers(p *term.Printer) {
	answers := st.cluster.BrokerAnswers()
	if !answers.Asked() {
		return
	}

	p.Section("broker responses:")
	table := term.NewTable("id", "contact", "release", "log directory")
	for _, b := range st.Brokers {
		if b.Answer != nil {
			addAnswerRows(table, b.ID, b.Answer)
		}
	}
	p.Table(table)

	for _, line := range answers.NotKnown() {
		p.Item(term.Warn.Of("  unknown: "), term.Plain.Of(line))
	}
}

// addAnswerRows adds a row for each of a broker's log directories. A broker that reported no
// directories gets a single row.
func addAnswerRows(table *term.Table, broker int32, answer *BrokerAnswer) {
	brokerCells := term.Plain.Each(fmt.Sprint(broker), fmt.Sprint(answer.Contact), cmp.Or(answer.Release, "-"))
	if answer.Dirs == nil {
		table.Row(append(brokerCells, term.Warn.Of(cmp.Or(answer.Error, "unknown")))...)
		return
	}

	for _, dir := range answer.Dirs {
		style := term.Plain
		if dir.Failed {
			style = term.Bad
		}
		table.Row(append(brokerCells, style.Of(dir.text()))...)

		// Only the first row names the broker.
		brokerCells = make([]term.Span, len(brokerCells))
	}
}

// text describes the directory's contents and free space, or says that it has failed.
func (d *LogDir) text() string {
	if d.Failed {
		return d.Path + " has FAILED"
	}

	description := fmt.Sprintf("%s: %s, %s", d.Path, text.Plural(d.Logs, "log"), text.ByteSize(d.Bytes))
	if d.Total != nil {
		description += fmt.Sprintf("; %s of %s free", text.ByteSize(*d.Usable), text.ByteSize(*d.Total))
	}
	return description
}
