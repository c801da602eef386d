// Package contexts reads and writes the file in which the operator keeps clusters under names: how to
// reach each, its id, and whether it may be changed. docs/contexts.md has the format.
//
// It doesn't know kstate's flags. The caller checks their names and values, and keeps passwords out.
package contexts
