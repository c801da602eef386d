package panes

import (
	"kstate/internal/util/text"
	"kstate/model/frame"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/facts"
	"kstate/ui/internal/words"
)

// A topicEntryLayout positions a topic's name and note within one entry of drawProblemTopics's list.
type topicEntryLayout struct {
	rows         int
	nameWidth    int
	noteX, noteY int
}

// fitTopicEntry lays out an entry of w columns. The note follows the name, or goes below it in a narrow pane.
func fitTopicEntry(w int) topicEntryLayout {
	const (
		minNoteWidth      = len(" 100 under-replicated")
		minOneRowWidth    = minNoteWidth + words.MaxShortNameWidth
		stackedNoteIndent = 3
	)
	if w < minOneRowWidth {
		return topicEntryLayout{rows: 2, nameWidth: w - canvas.Margin, noteX: stackedNoteIndent, noteY: 1}
	}

	nameEnd := w - max(minNoteWidth, w/3)
	return topicEntryLayout{rows: 1, nameWidth: nameEnd - canvas.Margin, noteX: nameEnd + 1}
}

// drawProblemTopics lists the worst topics, each with a note on its most urgent problem.
func drawProblemTopics(a area, f *frame.Frame) {
	layout := fitTopicEntry(a.W)
	names := facts.WorstFirst(f).Troubled()
	shown := min(len(names), (a.H-titleRows)/layout.rows)

	info := text.Itoa(len(names))
	if shown < len(names) {
		info = text.Itoa(shown) + " of " + info
	}
	list := a.Title("Problem topics", false, info)

	names = names[:max(0, shown)]
	short := words.Among(f.View, func() []string { return names })
	for _, name := range names {
		if !f.View.KnowsTopic(name) {
			continue
		}

		topic := facts.TopicRowOf(f, name)
		entry := list.Take(layout.rows)
		entry.Put(layout.noteX, layout.noteY, TopicStyle(topic), topic.WorstNote())
		entry.Put(canvas.Margin, 0, plain, short.Topic(name, layout.nameWidth))
		entry.AddTarget(words.TopicSubject(name))
	}
}
