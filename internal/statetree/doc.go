// Package statetree presents a controller's in-memory state and the znodes as a single tree of rows, and
// shows how the last step changed them. It supplies the rows for the dashboard's Inspect view.
//
// A [Tree] holds snapshots from before and after the step, and an [ID] identifies a row. Rows are
// not stored. Each is computed from the snapshots on demand, and navigation only looks up
// neighbouring rows, so drawing a screen costs only as much as its visible rows. [Index] and
// [Tree.Find] traverse the whole tree and should therefore run in the background.
package statetree
