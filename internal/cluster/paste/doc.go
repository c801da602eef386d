// Package paste reads a cluster from what people paste into a report: the output of
// kafka-topics --describe, of kstate topics describe, or of kcat -L [-J], with whatever a shell, a
// terminal or a mail has put around it. It tells these from each other and from a tree file by content.
//
// The snapshot has what the text shows and no more; state.Paste says how much that is. Only Staged
// makes up the rest, for a lab.
//
// Duties of the caller: pass UTF-8 with LF, as package userfile does; show the notes of a Result; and
// ask Config.Pasted before you take a missing znode for a fact.
package paste
