package graph

import (
	"sync"

	"kstate/model"
)

// To change a graph on the screen, change its drawing here: the boxes and edges are read from it. A box
// has a name, in its first row or in its border, and below that room for its members. An edge runs from a
// port in a border (├ ┤ ┬ ┴) to an arrowhead in another border. Edges must not touch or cross, so that each
// can be lit alone. The title goes into the upper left corner.

// The large and the medium drawings have every legal edge; the tests follow each one.
var (
	largePartitions = drawing(model.PartitionStateMachine, `
                                           ╭───────────────────────────────────────────╮
┌──────────────────────┐     ┌─────────────┴┐     ┌───────────────────┐     ┌──────────▼───────┐
│ NonExistentPartition ├─────► NewPartition ├─────► OnlinePartition   ├─────► OfflinePartition ├╮
│                      │     │              │     │                   ◄─────┤                  ◄╯
└──────▲───────────────┘     └──────────────┘     └─┬──────▲──────────┘     └──────────┬───────┘
       │                                            ╰──────╯                           │
       ╰───────────────────────────────────────────────────────────────────────────────╯
`)

	largeReplicas = drawing(model.ReplicaStateMachine, `
                                           ╭───────────────────────────────────────────╮
┌──────────────────────┐     ┌─────────────┴┐     ┌───────────────────┐     ┌──────────▼───────┐
│ NonExistentReplica   ├─────► NewReplica   ├─────► OnlineReplica     ├─────► OfflineReplica   ├╮
│                      │     │              │     │                   ◄─────┤                  ◄╯
└──────▲───────────────┘     └──────────────┘     └┬───▲─▲────────────┘     └─┬──▲────────────┬┘
       │                                           ╰───╯ │                    │  │            │
       │                                                 ╰──────────╮         │  │            │
┌──────┴────────────────────┐     ┌────────────────────────┐    ┌───┴─────────▼──┴──────────┐ │
│ ReplicaDeletionSuccessful ◄─────┤ ReplicaDeletionStarted ├────► ReplicaDeletionIneligible │ │
│                           │     │                        │    │                           │ │
└───────────────────────────┘     └─────────────────────▲──┘    └───────────────────────────┘ │
                                                        ╰─────────────────────────────────────╯
`)

	mediumPartitions = drawing(model.PartitionStateMachine, `
                           ╭───────────────────────────────────────────╮
┌─────────────┐     ┌──────┴┐     ┌───────────────────┐     ┌──────────▼──────┐
│ NonExistent ├─────► New   ├─────► Online            ├─────► Offline         ├╮
│             │     │       │     │                   ◄─────┤                 ◄╯
└──────▲──────┘     └───────┘     └─┬──────▲──────────┘     └──────────┬──────┘
       │                            ╰──────╯                           │
       ╰───────────────────────────────────────────────────────────────╯
`)

	mediumReplicas = drawing(model.ReplicaStateMachine, `
                           ╭───────────────────────────────────────────╮
┌─────────────┐     ┌──────┴┐     ┌───────────────────┐     ┌──────────▼──────┐
│ NonExistent ├─────► New   ├─────► Online            ├─────► Offline         ├╮
│             │     │       │     │                   ◄─────┤                 ◄╯
└──────▲──────┘     └───────┘     └─┬──────▲──▲───────┘     └─┬──▲───────────┬┘
       │                            ╰──────╯  │               │  │           │
       │                                      ╰──────────╮    │  │           │
┌──────┴─────────────┐      ┌─────────────────┐      ┌───┴────▼──┴────────┐  │
│ DeletionSuccessful ◄──────┤ DeletionStarted ├──────► DeletionIneligible │  │
│                    │      │                 │      │                    │  │
└────────────────────┘      └──────────────▲──┘      └────────────────────┘  │
                                           ╰─────────────────────────────────╯
`)
)

// The small drawings share a screen of 80x24 with other panes. They leave out the loops, and Ineligible to
// Online; what takes those is counted in the border of the box.
var (
	smallPartitions = drawing(model.PartitionStateMachine, `
                            ╭───────────────────────────────────────────╮
┌─NonExistent─┐     ┌─New───┴┐     ┌─Online────────────┐     ┌─Offline──▼──────┐
│             ├─────►        ├─────►                   ├─────►                 │
└──────▲──────┘     └────────┘     └───────────────────◄─────┴──────────┬──────┘
       ╰────────────────────────────────────────────────────────────────╯
`)

	smallReplicas = drawing(model.ReplicaStateMachine, `
                            ╭───────────────────────────────────────────╮
┌─NonExistent─┐     ┌─New───┴┐     ┌─Online────────────┐     ┌─Offline──▼──────┐
│             ├─────►        ├─────►                   ├─────►                 │
└──────▲──────┘     └────────┘     └───────────────────◄─────┴──┬──────────┬──▲┘
       ╰─────────────╮                         ╭────────────────╯          │  │
┌─DeletionSuccessful─┴┐      ┌─DeletionStarted─▼┐      ┌─DeletionIneligible▼──┴┐
│                     ◄──────┤                  ├──────►                       │
└─────────────────────┘      └──────────────────┘      └───────────────────────┘
`)
)

// partitionRow is the life of a partition in one row. Its brackets are not drawn.
var partitionRow = drawing(model.PartitionStateMachine, `
           [New   ]───►[Online       ]───►[Offline      ]───►[NonExistent      ]
`)

// Pair is both drawings in one size.
type Pair struct{ Partitions, Replicas *Picture }

var (
	Large  = pairOf(largePartitions, largeReplicas)
	Medium = pairOf(mediumPartitions, mediumReplicas)
	Small  = pairOf(smallPartitions, smallReplicas)
	Tiny   = pairOf(partitionRow, smallReplicas)
)

// drawing and pairOf put off the reading: most commands show no screen.
func drawing(m model.Machine, text string) func() *Picture {
	return sync.OnceValue(func() *Picture { return readPicture(m, text) })
}

func pairOf(partitions, replicas func() *Picture) func() *Pair {
	return sync.OnceValue(func() *Pair { return &Pair{partitions(), replicas()} })
}

func (p *Pair) Width() int  { return max(p.Partitions.w, p.Replicas.w) }
func (p *Pair) Height() int { return p.Partitions.H + p.Replicas.H }

// Fitting are the largest drawings that fit, or nil.
func Fitting(w, h int) *Pair {
	for _, p := range []*Pair{Large(), Medium(), Small(), Tiny()} {
		if w >= p.Width() && h >= p.Height() {
			return p
		}
	}
	return nil
}
