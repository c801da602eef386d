// Package paste reconstructs a cluster from command output that someone has pasted into a ticket,
// email or chat. It accepts the output of kafka-topics --describe, kstate topics describe and kcat
// -L [-J], and tolerates the prompts, line wrapping and quoting that shells, terminals and mail
// clients add. Read detects the format from the content and also accepts tree files.
//
// The resulting snapshot contains only what the text shows, and state.Paste records how much that
// is. Staged fills in the missing parts so that a lab can be started from it.
//
// Callers must supply UTF-8 with LF line endings, as package userfile does, and show the notes in
// the Result. They must also check Config.Pasted before treating a missing znode as evidence.
package paste
