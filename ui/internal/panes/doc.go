// Package panes draws the panes of the Step and Home tabs that have no key bindings of their own.
// Their content is derived from frames. A frame (frame.Frame) is an immutable value with everything
// needed to draw the dashboard once.
//
// Sizes and positions are in terminal cells. Throughout the package, w is a width in columns and h
// is a height in rows.
//
// To make part of a pane clickable, the pane places a model.Subject on those cells as a mouse target.
package panes
