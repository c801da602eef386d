package graph

import (
	"sync"

	"kstate/model"
)

// The state diagrams on the screen are the drawings in this file. parsePicture extracts the nodes
// and edges from them, so to change a diagram, edit its drawing and follow these rules:
//
//   - A node is a box or a pair of brackets. It holds a state's name, and leaves room to show the
//     partitions or replicas that are in the state.
//   - An edge runs from one node to another and has one arrowhead. It leaves a box through a port
//     in the border (├ ┤ ┬ ┴).
//   - Edges must not touch, cross or run along a border, so that each can be highlighted alone.
//   - The top left corner stays free for the title.

// The boxed drawings have every state and every legal edge.
var (
	boxedPartitions = lazyPicture(model.PartitionStateMachine, `
                           ╭───────────────────────────────────────────╮
┌─────────────┐     ┌──────┴┐     ┌───────────────────┐     ┌──────────▼──────┐
│ NonExistent ├─────► New   ├─────► Online            ├─────► Offline         ├╮
│             │     │       │     │                   ◄─────┤                 ◄╯
└──────▲──────┘     └───────┘     └─┬──────▲──────────┘     └──────────┬──────┘
       │                            ╰──────╯                           │
       ╰───────────────────────────────────────────────────────────────╯
`)

	boxedReplicas = lazyPicture(model.ReplicaStateMachine, `
                           ╭───────────────────────────────────────────╮
┌─────────────┐     ┌──────┴┐     ┌───────────────────┐     ┌──────────▼──────┐
│ NonExistent ├─────► New   ├─────► Online            ├─────► Offline         ├╮
│             │     │       │     │                   ◄─────┤                 ◄╯
└──────▲──────┘     └───────┘     └─┬──────▲───▲──────┘     └─┬─────▲────────┬┘
       │                            ╰──────╯   ╰────────╮     │     │        │
┌──────┴─────────────┐      ┌─────────────────┐      ┌──┴─────▼─────┴─────┐  │
│ DeletionSuccessful ◄──────┤ DeletionStarted ├──────► DeletionIneligible │  │
│                    │      │                 │      │                    │  │
└────────────────────┘      └──────────────▲──┘      └────────────────────┘  │
                                           ╰─────────────────────────────────╯
`)
)

// The flat drawings show the same states and edges in about half as many rows, for an 80x24 screen.
var (
	flatPartitions = lazyPicture(model.PartitionStateMachine, `
                           ╭────────────────────────────────────►╮    ╭────►╮
[NonExistent     ]────►[New     ]────►[Online           ]────►[Offline        ]
       ▲                                ╰────►╯      ╰◄────────╯         │
       ╰─────────────────────────────────────────────────────────────────╯
`)

	flatReplicas = lazyPicture(model.ReplicaStateMachine, `
                           ╭────────────────────────────────────►╮    ╭────►╮
[NonExistent     ]────►[New     ]────►[Online           ]────►[Offline        ]╮
       ▲                                ╰────►╯   ▲  ╰◄────────╯   │     ▲     │
       │                                          │                ▼     │     │
       │                               ╭───────►[DeletionIneligible          ] │
[DeletionSuccessful            ]◄────[DeletionStarted             ]◄───────────╯
`)
)

// onlineAndOffline has just the states that an election or a broker failure involves. It serves for
// both machines and takes up half the width of a screen.
const onlineAndOffline = `

┌─Online─────┐         ┌─Offline────┐
│            ├─────────►            │
└─┬────▲───▲─┘         └─┬───┬────▲─┘
  ╰────╯   ╰─────────────╯   ╰────╯
`

var (
	halfPartitions = lazyPicture(model.PartitionStateMachine, onlineAndOffline)
	halfReplicas   = lazyPicture(model.ReplicaStateMachine, onlineAndOffline)
	emptyPicture   = func() *Picture { return &Picture{} }
)

// A Pair holds the partition and replica diagrams for one layout size. Replicas is an empty Picture
// if that diagram is omitted.
type Pair struct {
	Partitions, Replicas *Picture
	ReplicasAt           Point // position of Replicas; Partitions is at the top left
}

// Boxed and Flat return the complete diagrams of both machines, in the two sizes.
var (
	Boxed = stacked(boxedPartitions, boxedReplicas)
	Flat  = stacked(flatPartitions, flatReplicas)
)

// halvesSideBySide returns the two half-width diagrams next to each other.
var halvesSideBySide = sync.OnceValue(func() *Pair {
	const gap = 4
	return &Pair{
		Partitions: halfPartitions(),
		Replicas:   halfReplicas(),
		ReplicasAt: Point{X: halfPartitions().W + gap},
	}
})

// A Need specifies which parts of the state diagrams must be visible to show the current activity.
type Need uint8

const (
	AllStates      Need = iota // every state of both machines
	NoDeletion                 // at least the Online and Offline states of both machines
	PartitionsOnly             // at least the Online and Offline states of partitions
)

// pairsByNeed lists the layouts that satisfy each Need, largest first.
var pairsByNeed = [...][]func() *Pair{
	AllStates:      {Boxed, Flat},
	NoDeletion:     {Boxed, stacked(boxedPartitions, halfReplicas), halvesSideBySide},
	PartitionsOnly: {stacked(boxedPartitions, emptyPicture), stacked(halfPartitions, emptyPicture)},
}

// lazyPicture returns a function that parses a drawing on first use. Parsing is put off because
// most commands never show the dashboard.
func lazyPicture(m model.Machine, drawing string) func() *Picture {
	return sync.OnceValue(func() *Picture { return parsePicture(m, drawing) })
}

// stacked returns a function that builds a Pair on first use, with the replicas below the partitions.
func stacked(partitions, replicas func() *Picture) func() *Pair {
	return sync.OnceValue(func() *Pair {
		return &Pair{
			Partitions: partitions(),
			Replicas:   replicas(),
			ReplicasAt: Point{Y: partitions().H},
		}
	})
}

// Width returns the number of columns that the two diagrams take up together.
func (p *Pair) Width() int { return max(p.Partitions.W, p.ReplicasAt.X+p.Replicas.W) }

// Height returns the number of rows that the two diagrams take up together.
func (p *Pair) Height() int { return max(p.Partitions.H, p.ReplicasAt.Y+p.Replicas.H) }

// Fitting returns the largest pair of diagrams that satisfies n and fits in w by h cells, or nil if
// none fits.
func (n Need) Fitting(w, h int) *Pair {
	for _, load := range pairsByNeed[n] {
		pair := load()
		if pair.Width() <= w && pair.Height() <= h {
			return pair
		}
	}
	return nil
}

// Smallest returns the pair of diagrams that satisfies n in the fewest rows.
func (n Need) Smallest() *Pair {
	pairs := pairsByNeed[n]
	return pairs[len(pairs)-1]()
}
