package panes

import (
	"slices"
	"strings"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/graph"
	"kstate/ui/internal/words"
)

// This file draws the words around a state diagram: its title, and notes about what it has no node or edge for.

// drawCaption draws the title in the diagram's upper left corner, and the notes in their place.
func (s *Scene) drawCaption(a area, pic *graph.Picture, machine model.Machine) {
	corner := titleCorner(a, pic)
	notes := a.Sub(pic.Notes.X, pic.Notes.Y, pic.Notes.W, 1)

	title, remark := s.titleOf(machine)
	putNote(&corner, heading, title)

	// A failure matters more than the rest, so it comes first and may take all the room.
	putNote(&notes, bad, s.failuresWithoutEdge(pic, machine, notes.W))

	// The flat drawings leave too little of the corner for anything but the title.
	const minSubtitleWidth = len("in orders")
	if corner.W >= minSubtitleWidth {
		s.putTopic(&corner, "in ", "")
		putNote(&corner, warn, remark)
	} else if machine == model.PartitionStateMachine {
		s.putTopic(&notes, "(topic ", ")")
		putNote(&notes, warn, remark)
	}

	// Count the members of the states that the picture leaves out.
	for _, state := range graph.States(machine) {
		if n, _ := s.Count(state); n > 0 && pic.Node(state) == nil {
			putNote(&notes, appearanceOf(&s.Census, state).style, "+"+text.Itoa(n)+" "+state.Short())
		}
	}

	// Among the edges, half a legend would only be clutter.
	if machine == model.PartitionStateMachine && canvas.Width(s.Legend) <= notes.W {
		putNote(&notes, lastEdge, s.Legend)
	}
}

// putTopic names the scene's topic, if it has one, between the given texts.
func (s *Scene) putTopic(row *area, before, after string) {
	if s.Topic != "" {
		name := s.topicName(row.W - len(before+after))
		if name == thisTopic {
			before = strings.TrimSuffix(before, "topic ")
		}
		putNote(row, plain, before+name+after)
	}
}

// putNote writes a note, if there is any, at the start of a row, and removes the cells that it takes.
func putNote(row *area, st style, note string) {
	if note != "" {
		row.TakeLeft(row.Put(0, 0, st, note) + len(" "))
	}
}

// titleCorner returns the part of a that lies to the left of the picture's first row.
func titleCorner(a area, pic *graph.Picture) area {
	firstGlyph := slices.IndexFunc(pic.Rows[0], func(glyph string) bool { return glyph != " " })
	return a.Sub(0, 0, firstGlyph-1, 1)
}

const thisTopic = "this topic"

// topicName returns the name of the scene's topic, shortened to w columns.
func (s *Scene) topicName(w int) string {
	// During a deletion, the deletion queue above the diagrams already shows the name.
	if canvas.Width(s.Topic) > w && s.Deleting {
		return thisTopic
	}
	return words.Alone(s.View).Topic(s.Topic, w)
}

// failuresWithoutEdge describes the failed transitions for which the picture has no edge, such as
// illegal ones. It names as much of each as fits in w columns.
func (s *Scene) failuresWithoutEdge(pic *graph.Picture, machine model.Machine, w int) string {
	var withBothStates, withTarget []string
	total := 0
	for _, t := range s.Failed {
		if belongsTo(machine, t.To) && pic.Edges[t.Edge] == nil {
			withBothStates = append(withBothStates, failureLabel(t.N)+" "+graph.EdgeText(t.Edge))
			withTarget = append(withTarget, failureLabel(t.N)+" → "+t.To.Short())
			total += t.N
		}
	}

	for _, texts := range [][]string{withBothStates, withTarget} {
		if joined := strings.Join(texts, "  "); canvas.Width(joined) <= w {
			return joined
		}
	}
	return failureLabel(total) + " in " + text.Plural(len(withTarget), "transition")
}
