// Package panes draws the panes of the Step and Home tabs that have no key bindings of their own.
// Their content is derived from frames.
//
// To make part of a pane clickable, the pane places a model.Subject on those cells as a mouse target.
package panes
