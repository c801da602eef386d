// Package story reads from the history what the Step view and the graphs tell: the phases, how far a
// request, a deletion or an election is, which topic is followed, and whether the held step may be taken. It has no
// words and draws nothing.
//
// Call Following.Update with each frame before asking about that frame. It reads only the records that
// are new, so a frame costs no more in a large cluster.
package story
