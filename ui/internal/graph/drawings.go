package graph

import (
	"sync"

	"kstate/model"
)

// To change a graph on the screen, change its drawing here: the nodes and edges are read from it. A node is a
// box or a pair of brackets, with the name of a state and room for its members. An edge runs from one node to
// another, and has one arrowhead. It leaves a box at a port in the border (├ ┤ ┬ ┴). Edges must not touch, cross or
// run along a border, so that each can be lit alone. The title goes into the upper left corner.

// The boxed drawings have every state and every legal edge.
var (
	boxedPartitions = drawing(model.PartitionStateMachine, `
                           ╭───────────────────────────────────────────╮
┌─────────────┐     ┌──────┴┐     ┌───────────────────┐     ┌──────────▼──────┐
│ NonExistent ├─────► New   ├─────► Online            ├─────► Offline         ├╮
│             │     │       │     │                   ◄─────┤                 ◄╯
└──────▲──────┘     └───────┘     └─┬──────▲──────────┘     └──────────┬──────┘
       │                            ╰──────╯                           │
       ╰───────────────────────────────────────────────────────────────╯
`)

	boxedReplicas = drawing(model.ReplicaStateMachine, `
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

// The flat drawings have the same in half the rows, for a screen of 80x24.
var (
	flatPartitions = drawing(model.PartitionStateMachine, `
                           ╭────────────────────────────────────►╮    ╭────►╮
[NonExistent     ]────►[New     ]────►[Online           ]────►[Offline        ]
       ▲                                ╰────►╯      ╰◄────────╯         │
       ╰─────────────────────────────────────────────────────────────────╯
`)

	flatReplicas = drawing(model.ReplicaStateMachine, `
                           ╭────────────────────────────────────►╮    ╭────►╮
[NonExistent     ]────►[New     ]────►[Online           ]────►[Offline        ]╮
       ▲                                ╰────►╯   ▲  ╰◄────────╯   │     ▲     │
       │                                          │                ▼     │     │
       │                               ╭───────►[DeletionIneligible          ] │
[DeletionSuccessful            ]◄────[DeletionStarted             ]◄───────────╯
`)
)

// onlineAndOffline is all that an election or a broker's failure needs of either machine, in half the width of a
// screen.
const onlineAndOffline = `

┌─Online─────┐         ┌─Offline────┐
│            ├─────────►            │
└─┬────▲───▲─┘         └─┬───┬────▲─┘
  ╰────╯   ╰─────────────╯   ╰────╯
`

var (
	halfPartitions = drawing(model.PartitionStateMachine, onlineAndOffline)
	halfReplicas   = drawing(model.ReplicaStateMachine, onlineAndOffline)
	nothing        = func() *Picture { return &Picture{} }
)

// A Pair holds the partition and replica diagrams for one layout size. Replicas is an empty Picture
// if that diagram is omitted.
type Pair struct {
	Partitions, Replicas *Picture
	ReplicasAt           Point
}

var (
	Boxed  = pairOf(boxedPartitions, boxedReplicas)
	Flat   = pairOf(flatPartitions, flatReplicas)
	halves = sync.OnceValue(func() *Pair { return &Pair{halfPartitions(), halfReplicas(), Point{X: halfPartitions().W + 4}} })
)

// A Need specifies which parts of the state diagrams must be visible to show the current activity.
type Need uint8

const (
	AllStates Need = iota
	NoDeletion
	PartitionsOnly
)

// pairsByNeed have the largest first.
var pairsByNeed = [...][]func() *Pair{
	AllStates:      {Boxed, Flat},
	NoDeletion:     {Boxed, pairOf(boxedPartitions, halfReplicas), halves},
	PartitionsOnly: {pairOf(boxedPartitions, nothing), pairOf(halfPartitions, nothing)},
}

// drawing and pairOf put off the reading: most commands show no screen.
func drawing(m model.Machine, text string) func() *Picture {
	return sync.OnceValue(func() *Picture { return readPicture(m, text) })
}

func pairOf(partitions, replicas func() *Picture) func() *Pair {
	return sync.OnceValue(func() *Pair { return &Pair{partitions(), replicas(), Point{Y: partitions().H}} })
}

func (p *Pair) Width() int  { return max(p.Partitions.W, p.ReplicasAt.X+p.Replicas.W) }
func (p *Pair) Height() int { return max(p.Partitions.H, p.ReplicasAt.Y+p.Replicas.H) }

// Fitting returns the largest pair of diagrams that satisfies n and fits in w by h cells, or nil if
// none fits.
func (n Need) Fitting(w, h int) *Pair {
	for _, pair := range pairsByNeed[n] {
		if p := pair(); w >= p.Width() && h >= p.Height() {
			return p
		}
	}
	return nil
}

// Smallest returns the pair of diagrams that satisfies n in the fewest rows.
func (n Need) Smallest() *Pair { return pairsByNeed[n][len(pairsByNeed[n])-1]() }
