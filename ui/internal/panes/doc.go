// Package panes draws the panes of Step and Home that have no keys of their own. Each is a function of frames.
//
// A pane places a model.Subject on the cells that a click should open.
package panes
