package frame

import (
	"kstate/model"
	"kstate/model/history"
)

// This file defines the raw data that the dashboard can show: znodes, log directories and the
// contents of the inspector. The inspector is a view that shows one subject, such as a partition,
// or a browsable tree of the controller's whole state.

// A LogDir describes the on-disk contents of one of a broker's log directories.
type LogDir struct {
	Path     string
	Failed   bool
	Logs     []model.TopicPartition // the partitions stored in the directory, sorted
	Deleting []string               // logs renamed to topic-partition.<id>-delete but not yet deleted
}

// An Inspection is the result of a command.Inspect.
type Inspection struct {
	Subject model.Subject
	Znodes  []model.Znode // the subject's znodes
	Dirs    []LogDir      // log directories, if the subject is a lab broker

	// The remaining fields are set only if the command has Inspect.Tree set. They identify a row of
	// the inspector's tree by its path.

	// Now is the inspected state, which may be slightly older than the frame. Before is the state
	// before the last step, or nil if unknown. Both have their secrets masked.
	Now, Before *history.Moment

	Record   int    // number of the first history record after the inspected state
	Since    int64  // time of the state in the Before field, in Unix milliseconds
	NoZnodes string // why the inspected state has no znodes

	// Changed maps the path of each row in the inspector's tree to the children that the last step
	// changed. A child also counts as changed if any of its descendants changed.
	Changed map[string][]string

	Find    string   // the search text from Inspect.Find
	Found   []string // the first rows that match the search text
	Matches int      // total number of matching rows

	// Index holds the inspector's rows grouped by state, along with change counts. Like
	// history.Moment.Checkpoint, it is opaque outside kstate.
	Index any
}
