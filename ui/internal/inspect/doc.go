// Package inspect draws the Inspect tab: the tree of package statetree, and the details of its selected row. It keeps
// the cursor and the open rows, and knows the cluster only from frames.
package inspect
