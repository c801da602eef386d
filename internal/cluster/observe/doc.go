// Package observe shows a live cluster: from its znodes it makes the frames for the
// screen and the events for kstate watch. It writes nothing by itself. In admin mode an
// Administrator plans changes, and writes them after the operator has agreed.
//
// What the controller has in its memory cannot be read from outside. The package
// internal/cluster/shadow infers it, and the screen marks what is inferred. Three things
// follow from the tree alone: how far a deletion is (Deletion), that the controller has
// stopped working, and that none stays because none can start (controllerWatch).
//
// Duties of the caller:
//   - Set the connection's gate to ReadOnly, or to Admin in admin mode, and leave the
//     connection to the Observer and its Administrator until Run has returned.
//   - Take the frames: an old one is dropped when a new one comes.
//   - Return quickly from Options.Recorded and Options.Reported: the loop waits for them.
package observe
