package ui

import (
	"kstate/model"
	"sync"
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
└──────▲───────────────┘     └──────────────┘     └┬───▲─▲────────────┘     └─┬──▲─────┬───────┘
       │                                           ╰───╯ │   ╭────────────────╯  │     │
       │                                                 │   │ ╭─────────────────╯     │
┌──────┴────────────────────┐       ┌────────────────────┴───▼─┴┐     ┌────────────────▼───────┐
│ ReplicaDeletionSuccessful │       │ ReplicaDeletionIneligible ◄─────┤ ReplicaDeletionStarted │
│                           │       │                           │     │                        │
└──────▲────────────────────┘       └───────────────────────────┘     └────────────────┬───────┘
       ╰───────────────────────────────────────────────────────────────────────────────╯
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
└──────▲──────┘     └───────┘     └─┬──────▲──▲───────┘     └─┬──▲─────┬──────┘
       │                            ╰──────╯  │    ╭──────────╯  │     │
       │                                      │    │ ╭───────────╯     │
┌──────┴─────────────┐         ┌──────────────┴────▼─┴┐     ┌──────────▼──────┐
│ DeletionSuccessful │         │ DeletionIneligible   ◄─────┤ DeletionStarted │
│                    │         │                      │     │                 │
└──────▲─────────────┘         └──────────────────────┘     └──────────┬──────┘
       ╰───────────────────────────────────────────────────────────────╯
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

// graphPair is both drawings in one size.
type graphPair struct{ partitions, replicas *picture }

var (
	largeGraphs  = pairOf(largePartitions, largeReplicas)
	mediumGraphs = pairOf(mediumPartitions, mediumReplicas)
	smallGraphs  = pairOf(smallPartitions, smallReplicas)
	tinyGraphs   = pairOf(partitionRow, smallReplicas)
)

// drawing and pairOf put off the reading: most commands show no screen.
func drawing(m model.Machine, text string) func() *picture {
	return sync.OnceValue(func() *picture { return readPicture(m, text) })
}

func pairOf(partitions, replicas func() *picture) func() *graphPair {
	return sync.OnceValue(func() *graphPair { return &graphPair{partitions(), replicas()} })
}

func (p *graphPair) width() int  { return max(p.partitions.w, p.replicas.w) }
func (p *graphPair) height() int { return p.partitions.h + p.replicas.h }

// graphsFor are the largest drawings that fit, or nil.
func graphsFor(w, h int) *graphPair {
	for _, p := range []*graphPair{largeGraphs(), mediumGraphs(), smallGraphs(), tinyGraphs()} {
		if w >= p.width() && h >= p.height() {
			return p
		}
	}
	return nil
}
