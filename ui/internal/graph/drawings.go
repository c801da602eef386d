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
└──────▲──────┘     └────────┘     └───────────────────◄─────┴──┬───────────┬─▲┘
       ╰─────────────╮                         ╭────────────────╯           │ │
┌─DeletionSuccessful─┴┐      ┌─DeletionStarted─▼┐      ┌─DeletionIneligible─▼─┴┐
│                     ◄──────┤                  ├──────►                       │
└─────────────────────┘      └──────────────────┘      └───────────────────────┘
`)
)

// liveReplicas leaves out the states of a deletion.
var liveReplicas = drawing(model.ReplicaStateMachine, `
                           ╭───────────────────────────────────────────╮
┌─────────────┐     ┌──────┴┐     ┌───────────────────┐     ┌──────────▼──────┐
│ NonExistent ├─────► New   ├─────► Online            ├─────► Offline         ├╮
│             │     │       │     │                   ◄─────┤                 ◄╯
└─────────────┘     └───────┘     └─┬──────▲──────────┘     └─────────────────┘
                                    ╰──────╯
`)

// onlineAndOffline is the part that both machines have in common, in half the width of a screen.
const onlineAndOffline = `

┌─Online─────┐         ┌─Offline────┐
│            ├─────────►            ├╮
└─┬──────▲───◄─────────┴────────────◄╯
  ╰──────╯
`

var (
	halfPartitions = drawing(model.PartitionStateMachine, onlineAndOffline)
	halfReplicas   = drawing(model.ReplicaStateMachine, onlineAndOffline)
	nothing        = func() *Picture { return &Picture{} }
)

// partitionRow is the life of a partition in one row. Its brackets are not drawn.
var partitionRow = drawing(model.PartitionStateMachine, `
           [New   ]───►[Online       ]───►[Offline      ]───►[NonExistent      ]
`)

// Pair is both drawings in one size. That of the replicas is empty if it is left out.
type Pair struct {
	Partitions, Replicas *Picture
	ReplicasAt           Point
}

var (
	Large  = pairOf(largePartitions, largeReplicas)
	Medium = pairOf(mediumPartitions, mediumReplicas)
	Small  = pairOf(smallPartitions, smallReplicas)
	Tiny   = pairOf(partitionRow, smallReplicas)
	halves = sync.OnceValue(func() *Pair { return &Pair{halfPartitions(), halfReplicas(), Point{X: halfPartitions().W + 3}} })
)

// Need is the part of the graphs in which something happens.
type Need uint8

const (
	AllStates Need = iota
	NoDeletion
	PartitionsOnly
)

// pairsByNeed have the largest first.
var pairsByNeed = [...][]func() *Pair{
	AllStates:      {Large, Medium, Small, Tiny},
	NoDeletion:     {Large, Medium, pairOf(mediumPartitions, liveReplicas), halves},
	PartitionsOnly: {pairOf(largePartitions, nothing), pairOf(mediumPartitions, nothing), pairOf(halfPartitions, nothing)},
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

// Fitting are the largest drawings that fit, or nil.
func (n Need) Fitting(w, h int) *Pair {
	for _, pair := range pairsByNeed[n] {
		if p := pair(); w >= p.Width() && h >= p.Height() {
			return p
		}
	}
	return nil
}

// Smallest are the drawings that take the fewest rows.
func (n Need) Smallest() *Pair { return pairsByNeed[n][len(pairsByNeed[n])-1]() }
