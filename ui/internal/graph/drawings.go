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
//   - An edge runs from one node to another and ends in an arrowhead. It leaves a box through a port
//     in the border (├ ┤ ┬ ┴).
//   - Edges must not touch, cross or run along a border, so that each can be highlighted alone.
//   - Each edge has a block of # for its counts, either in its line or one blank away from it. The
//     block is one row of at least nine cells, or two rows of five.
//   - A row of ? is the place for notes, and the top left corner stays free for the title.

// The flat drawings fit an 80x24 screen.
var (
	flatPartitions = lazyPicture(model.PartitionStateMachine, `
             ╭───────────────────#########────────────────▼   ╭──#########──▼
╭►[New        ]─#########─►[Online          ]─#########─►[Offline            ]─╮
│ ?????????????????????????? ╰###########▲  ▲──#########──╯                    │
╰─#########─[NonExistent       ]◄──────────────────#########───────────────────╯
`)

	flatReplicas = lazyPicture(model.ReplicaStateMachine, `
             ╭───────────────────#########────────────────▼   ╭──#########──▼
╭►[New        ]─#########─►[Online          ]─#########─►[Offline            ]─╮
│ ?????????????????????????? ╰#########▲ ▲  ▲──#########──╯  ##### │ ▲ #####   │
╰─#########─[NonExistent       ]         ╰──#########─╮      ##### ▼ │ #####   │
              ▲ #########              ╭#########►[DeletionIneligible        ] │
[DeletionSuccessful      ]◄─#########─[DeletionStarted       ]◄───#########────╯
`)
)

// The boxed drawings are as wide, but need more rows.
var (
	boxedPartitions = lazyPicture(model.PartitionStateMachine, `
                            ╭───────────────#########─────────────╮ ╭#########╮
┌─────────────┐       ┌─────┴─┐       ┌─────────────┐            ┌▼─┴─────────▼┐
│ NonExistent ├─#####─► New   ├─#####─► Online      ├─##########─► Offline     │
│             │ ##### │       │ ##### │             ◄─##########─┤             │
└──▲──────────┘       └───────┘       └┬───────────▲┘            └────────────┬┘
   │ ????????????????????????????????? ╰###########╯                          │
   ╰────────────────────────────────────────────────────#########─────────────╯
`)

	boxedReplicas = lazyPicture(model.ReplicaStateMachine, `
                            ╭───────────────#########─────────────╮ ╭#########╮
┌─────────────┐       ┌─────┴─┐       ┌─────────────┐            ┌▼─┴─────────▼┐
│ NonExistent ├─#####─► New   ├─#####─► Online      ├─##########─► Offline     │
│             │ ##### │       │ ##### │             ◄─##########─┤             │
└──▲──────────┘       └───────┘       └┬─────────▲─▲┘            └┬─▲─────────┬┘
   │ #####  ?????????????????????????? ╰#########╯ │#####   ##### │ │ #####   │
   │ #####                                         ╰#####╮  ##### │ │ #####   │
┌──┴─────────────────┐       ┌─────────────────┐       ┌─┴────────▼─┴───────┐ │
│ DeletionSuccessful ◄─#####─┤ DeletionStarted ├─#####─► DeletionIneligible │ │
│                    │ ##### │                 │ ##### │                    │ │
└────────────────────┘       └──────────────▲──┘       └────────────────────┘ │
                                            ╰────────────#########────────────╯
`)
)

// The wide drawings are for a screen of about 160 columns.
var (
	widePartitions = lazyPicture(model.PartitionStateMachine, `
                               ╭────────────────────────#########──────────────────╮  ╭─##########─╮
┌─────────────┐           ┌────┴──┐           ┌────────────────────┐             ┌─▼──┴────────────▼─┐
│ NonExistent ├─#########─► New   ├─#########─► Online             ├─##########──► Offline           │
│             │           │       │           │                    ◄─##########──┤                   │
└──▲──────────┘           └───────┘           └─┬────────────────▲─┘             └─────────────────┬─┘
   │ ?????????????????????????????????????????? ╰─##############─╯                                 │
   ╰───────────────────────────────────────────────────────────────────##########──────────────────╯
`)

	wideReplicas = lazyPicture(model.ReplicaStateMachine, `
                               ╭────────────────────────#########──────────────────╮  ╭─##########─╮
┌─────────────┐           ┌────┴──┐           ┌────────────────────┐             ┌─▼──┴────────────▼─┐
│ NonExistent ├─#########─► New   ├─#########─► Online             ├─##########──► Offline           │
│             │           │       │           │                    ◄─##########──┤                   │
└──▲──────────┘           └───────┘           └─┬────────────▲──▲──┘             └─────────────┬─▲─┬─┘
   │ ##########  ?????????????????????????????? ╰─##########─╯  │ ##########                   │ │ │
┌──┴─────────────────┐           ┌─────────────────┐           ┌┴───────────────────┐          │ │ │
│ DeletionSuccessful ◄─#########─┤ DeletionStarted ├─#########─► DeletionIneligible ◄─#########╯ │ │
│                    │           │                 │           │                    ├─#########──╯ │
└────────────────────┘           └──────────────▲──┘           └────────────────────┘              │
                                                ╰────────────────────##########────────────────────╯
`)
)

// lazyPicture returns a function that parses a drawing on first use. Parsing is put off because
// most commands never show the dashboard.
func lazyPicture(m model.Machine, drawing string) func() *Picture {
	return sync.OnceValue(func() *Picture { return parsePicture(m, drawing) })
}
