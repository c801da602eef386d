package panes

import (
	"slices"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/graph"
	"kstate/ui/internal/story"
)

// The dashboard has diagrams of Kafka's partition and replica state machines. Package graph
// supplies each diagram as a fixed picture of boxes and edges, and a Scene paints over it:
//
//   - Each state's box shows its members, which are the partitions or replicas in that state.
//   - An edge is lit, and labelled with a count, if members have just taken it or are about to.

// A Scene holds the data for drawing the state diagrams, namely the count in each state and the
// recent and upcoming transitions.
type Scene struct {
	story.Census
	Topic  string      // the topic that is shown; empty for the whole cluster
	Remark string      // a note for the title of the partitions' diagram; see PartitionRemark
	Legend string      // what the edges are lit for, if no title above the diagrams says so
	View   *model.View // the cluster, for abbreviating the topic's name

	Traffic []Traffic // the lit edges; later entries are drawn over earlier ones
	Failed  []Traffic // the transitions that have just failed or are about to

	// The animation in progress, if any.
	Marks    []story.EdgeCount // how many members are travelling along each edge
	Reversed bool              // they travel against the direction of the edges
	Progress float64           // how far they have come, from 0 to 1
}

// Traffic counts the partitions or replicas that have just made a given transition or are about to
// make it. N is 0 if the number is unknown.
type Traffic struct {
	graph.Edge
	N     int
	Style style // lastEdge or nextEdge
}

// PartitionRemark returns a note about the partitions that the state diagram can't assign to any
// state, such as "2 unreadable". It returns "" if there are none.
func PartitionRemark(v *model.View) string {
	if _, n := v.UnreadableCounts(); n > 0 {
		return text.Itoa(n) + " unreadable"
	}
	if n := v.PartitionCounts[model.NoPartitionState]; v.KRaft && n > 0 {
		return text.Itoa(n) + " unknown"
	}
	return ""
}

// Light highlights the diagram edges for the transitions in a phase of the controller's work, using
// style st. It does nothing if the diagrams are showing one topic and the phase concerns another.
func (s *Scene) Light(phase *story.Phase, st style) {
	if !phase.OfOtherTopic {
		s.LightMoves(&phase.Moves, st)
	}
}

// LightMoves highlights the diagram edges for the given transitions, using style st.
func (s *Scene) LightMoves(moves *story.Moves, st style) {
	for _, made := range moves.Edges {
		s.Traffic = append(s.Traffic, Traffic{Edge: made.Edge, N: made.N, Style: st})
	}

	// An edge shows only one count of failures, and the last step's takes precedence.
	for _, refused := range moves.Refusals {
		if s.failuresOn(refused.Edge) == 0 {
			s.Failed = append(s.Failed, Traffic{Edge: refused.Edge, N: refused.N, Style: st})
		}
	}
}

// trafficOn returns the successful transitions along an edge. If the edge is lit twice, that is the
// later entry, which is drawn on top.
func (s *Scene) trafficOn(e graph.Edge) Traffic {
	for _, t := range slices.Backward(s.Traffic) {
		if t.Edge == e {
			return t
		}
	}
	return Traffic{}
}

// failuresOn returns the number of failed transitions along an edge.
func (s *Scene) failuresOn(e graph.Edge) int {
	for _, t := range s.Failed {
		if t.Edge == e {
			return t.N
		}
	}
	return 0
}

// Draw draws a pair of diagrams. If pair is nil, it draws only the count for each state. It calls
// onItem with each state and edge, along with the screen areas that the item occupies.
func (s *Scene) Draw(a area, pair *graph.Pair, onItem func(GraphItem, []area)) {
	if pair == nil {
		s.drawCounts(a, model.PartitionStateMachine, onItem)
		s.drawCounts(a.Below(1), model.ReplicaStateMachine, onItem)
		return
	}

	s.drawDiagram(a, pair.Partitions, model.PartitionStateMachine, onItem)
	if pair.Replicas.H > 0 {
		s.drawDiagram(a.Below(pair.Partitions.H), pair.Replicas, model.ReplicaStateMachine, onItem)
	}
}

// titleOf returns the title of a state machine's diagram, and the note that follows it, if any.
func (s *Scene) titleOf(machine model.Machine) (title, remark string) {
	if machine == model.PartitionStateMachine {
		return "Partitions", s.Remark
	}
	return "Replicas", ""
}

func belongsTo(machine model.Machine, state graph.State) bool {
	return slices.Contains(graph.States(machine), state)
}

// CountsHeight is the number of rows that Scene.Draw needs without diagrams, one for each state machine.
const CountsHeight = 2

// drawCounts draws the row that replaces a state machine's diagram in a small terminal:
//
//	Replicas   6 DeletionSuccessful  3 DeletionIneligible
func (s *Scene) drawCounts(a area, machine model.Machine, onItem func(GraphItem, []area)) {
	const titleWidth = len("Partitions ")

	title, remark := s.titleOf(machine)
	x := a.Put(0, 0, heading, canvas.Pad(title, titleWidth))
	if !s.Known {
		a.Put(x, 0, faint, "unknown")
	}

	for _, state := range graph.States(machine) {
		n, _ := s.Count(state)
		if !s.Known || n <= 0 {
			continue
		}

		count := text.Itoa(n)
		if !s.Knows(state) {
			count = "?"
		}
		end := a.Put(x, 0, appearanceOf(&s.Census, state).style, count+" "+state.Short())
		onItem(GraphItem{From: state}, []area{a.Sub(x, 0, end-x, 1)})
		x = end + columnGap
	}

	for _, t := range s.Failed {
		if belongsTo(machine, t.To) {
			x = a.Put(x, 0, bad, failureLabel(t.N)+" → "+t.To.Short()) + columnGap
		}
	}
	a.Put(x, 0, warn, remark)
}
