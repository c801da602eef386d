package inspect

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"kstate/internal/statetree"
	"kstate/model"
	"kstate/model/frame"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/facts"
	"kstate/ui/internal/words"
)

// This file formats the details of a broker that the tree has no rows for.

// brokerValues describes a broker's process and the controller's request queue for it. It returns
// nil if the subject isn't a broker.
func brokerValues(f *frame.Frame, subject model.Subject) []statetree.Value {
	if subject.Kind != model.BrokerSubject {
		return nil
	}
	id := subject.Broker

	var values []statetree.Value
	add := func(label, text string) { values = append(values, statetree.Named(label, text)) }

	if f.IsRegistered(id) && !f.Cluster().IsLiveOrShuttingDown(id) {
		add("not live yet", "registered during the pause")
	}
	if status := facts.BrokerOf(f, id); status != nil {
		add("process", status.State.Text())
		if status.Behavior != "" {
			add("behavior", status.Behavior)
		}
	}
	if departure, seen := facts.DepartureOf(f, id); seen {
		add("went down", departure.At.Format(time.DateTime))
		add("last endpoints", words.EndpointText(departure.Broker.Endpoints))
	}

	for _, channel := range f.Channels {
		if channel.Broker != id {
			continue
		}
		add("requests queued", strconv.Itoa(channel.Depth))
		add("in flight", words.OrNone(channel.Head))
		if channel.Depth > 0 {
			add("time in queue", words.Duration(channel.Waited))
		}
	}
	return values
}

// logDirLines formats the log directories of a simulated broker. Under each directory, it lists the
// partitions stored there, followed by the logs that are being deleted.
func logDirLines(dirs []frame.LogDir, w int) []line {
	if dirs == nil {
		return nil
	}

	lines := []line{sectionHeading("Log directories", w)}
	for _, dir := range dirs {
		title := line{{plain, dir.Path}}
		if dir.Failed {
			title = append(title, span{bad, " failed"})
		}
		if len(dir.Logs) == 0 && len(dir.Deleting) == 0 {
			title = append(title, span{faint, " empty"})
		}

		stored := logLines(dir.Logs, plain, w)
		deleting := logLines(dir.Deleting, canvas.Removed, w)
		lines = slices.Concat(lines, []line{title}, stored, deleting)
	}
	return lines
}

// logLines lists the names of logs, one below the other. If there are too many, it counts the rest.
func logLines[Name string | model.TopicPartition](logs []Name, style canvas.Style, w int) []line {
	const (
		maxListed  = 100
		wrapIndent = 4
	)

	var lines []line
	for i, name := range logs {
		if i == maxListed {
			return append(lines, line{{faint, fmt.Sprintf("  and %d more", len(logs)-i)}})
		}
		lines = append(lines, canvas.WrapText(style, fmt.Sprint("  ", name), w, wrapIndent)...)
	}
	return lines
}
