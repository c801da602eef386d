// Package facts looks up what a frame says about a broker, a topic or a partition, and orders them worst first. The
// lists and the panes share it, so that they agree. Its only texts are the cells of rows, which filters match: phrases
// are in words, and colours in panes.
package facts
