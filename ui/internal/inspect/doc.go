// Package inspect draws the Inspect tab, which shows a tree built by package statetree and the
// details of the selected row. It tracks the cursor and the expanded rows, and gets all of its
// cluster data from frames.
package inspect
