// Package facts looks up a frame's information about brokers, topics and partitions, and sorts them
// with the least healthy first. The dashboard's lists and panes share it so that they stay
// consistent. The only text that it produces is for table cells, which filters match against, and the
// reasons why a frame doesn't allow a change. Other phrases belong in package words, and colours
// in package panes.
package facts
