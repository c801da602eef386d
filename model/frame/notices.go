package frame

import (
	"slices"

	"kstate/model"
)

// A Notice is a message for the operator, such as a command's result, an error or a warning.
type Notice struct {
	Seq   uint64 // increases by one with each notice
	At    int64  // in Unix milliseconds
	Level model.Level
	Text  string
}

// Notices holds the most recent notices, oldest first. Several frames may share the same slice.
type Notices []Notice

// noticesKept is the most notices that a Notices list holds.
const noticesKept = 8

// Seq returns the sequence number of the newest notice, or 0 if l is empty.
func (l Notices) Seq() uint64 {
	if len(l) == 0 {
		return 0
	}
	return l[len(l)-1].Seq
}

// Add appends a notice with the given time in Unix milliseconds. If the list is full, it drops the
// oldest notice.
func (l *Notices) Add(at int64, level model.Level, text string) {
	notice := Notice{Seq: l.Seq() + 1, At: at, Level: level, Text: text}

	excess := max(0, len(*l)+1-noticesKept)
	kept := (*l)[excess:]

	// Clip makes append allocate a new array, because frames may share the old one.
	*l = append(slices.Clip(kept), notice)
}

// Take appends any new notices from another list. A notice is new if its Seq is greater than *seen.
// Take then sets *seen to the Seq of the last notice appended.
func (l *Notices) Take(other []Notice, seen *uint64) {
	for _, n := range other {
		if n.Seq > *seen {
			*seen = n.Seq
			l.Add(n.At, n.Level, n.Text)
		}
	}
}
