// Package ui is the screen: it draws frames and turns keys into commands. It decides
// nothing about a cluster.
//
// The dashboard (dashboard.go) is the only Bubble Tea model. It has six tabs, whose pages are views.
// Each view has a file of its own (view_*.go) and a place in the table in views.go.
// Over them lie dialogs (dialog_*.go), whose answer is a command. The footer, the palette and
// docs/keys.md are made from the table of keys (keys_common.go) and from the keys of each view. Whatever
// a key, a click or a menu does is an action (action.go).
//
// State with rules of its own belongs to a small type, and is used only through that type's methods: dialogStack,
// backStack, stepQueue, noticeBoard, pauseReminder, motion and terminalControl. To reset one, assign its zero value.
//
// Each list is a filteredList (filtered_list.go), which filters and sorts it. layout*.go put the views on the
// screen, and navigate.go moves between them.
//
// What is a function of frames alone is in ui/internal, which knows nothing of the dashboard:
//   - story reads the history and the forecast, and narration puts their steps into sentences.
//   - panes draws the panes of Step and Home, and graph has the state machines and their drawings.
//   - facts looks up brokers, topics and partitions, and words formats single values.
//   - dump lays out records and znodes in full.
//   - inspect is the Inspect tab, and the details below a list.
//   - compare holds a copy against its original.
//
// Everything is drawn into a canvas of cells (ui/internal/canvas, with short names in drawing.go). That is why only the
// text fields and key bindings are from Bubbles: the rest of it draws text.
//
// Package ui may import model, internal/query, internal/statetree, internal/util/term and modules for terminals, and
// never engine or internal/debug/debugger.
//
// The caller of Run must know:
//   - A frame must not change after it was sent. A newer frame replaces older ones, so
//     frames may be dropped. Send at most 30 a second. Closing the channel ends Run.
//   - Options.Do must return at once, because the screen waits for it.
//   - Call RunInChild first. Only another process can restore the terminal after a crash.
//   - Commands come in the order of the keys, from one goroutine.
package ui
