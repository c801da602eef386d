package inspect

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"kstate/internal/statetree"
	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/facts"
	"kstate/ui/internal/words"
)

// This file has the details that are neither in the controller's memory nor in ZooKeeper.

// brokerValues is empty for any other subject.
func brokerValues(f *model.Frame, s model.Subject) (values []statetree.Value) {
	if s.Kind != model.BrokerSubject {
		return nil
	}
	add := func(name, text string) { values = append(values, statetree.Named(name, text)) }
	if f.IsRegistered(s.Broker) && !f.Cluster().IsLiveOrShuttingDown(s.Broker) {
		add("not live yet", "registered during the pause")
	}
	if b := facts.BrokerOf(f, s.Broker); b != nil {
		add("process", b.State.Text())
		if b.Behavior != "" {
			add("behavior", b.Behavior)
		}
	}
	if gone, seen := facts.DepartureOf(f, s.Broker); seen {
		add("went down", gone.At.Format(time.DateTime))
		add("last endpoints", words.EndpointText(gone.Broker.Endpoints))
	}
	for _, c := range f.Channels {
		if c.Broker != s.Broker {
			continue
		}
		add("requests queued", strconv.Itoa(c.Depth))
		add("in flight", words.OrNone(c.Head))
		if c.Depth > 0 {
			add("time in queue", words.Duration(c.Waited))
		}
	}
	return values
}

// diskLines shows the log directories of a broker of the lab: its partitions, and those that are being deleted.
func diskLines(dirs []model.LogDir, w int) []line {
	if dirs == nil {
		return nil
	}
	lines := []line{section("Log directories", w)}
	for _, d := range dirs {
		head := line{{plain, d.Path}}
		if d.Failed {
			head = append(head, span{bad, " failed"})
		}
		if len(d.Logs)+len(d.Deleting) == 0 {
			head = append(head, span{faint, " empty"})
		}
		lines = slices.Concat(lines, []line{head}, logLines(d.Logs, plain, w), logLines(d.Deleting, canvas.Removed, w))
	}
	return lines
}

func logLines[Name string | model.TopicPartition](logs []Name, st canvas.Style, w int) (lines []line) {
	const maxLogs = 100
	for i, name := range logs {
		if i == maxLogs {
			return append(lines, line{{faint, fmt.Sprintf("  and %d more", len(logs)-i)}})
		}
		lines = append(lines, canvas.WrapText(st, fmt.Sprint("  ", name), w, 4)...)
	}
	return lines
}
