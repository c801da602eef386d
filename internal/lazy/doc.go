// Package lazy puts off work that a package would do when the program starts. Every command would pay
// for it, and most have no use for it.
package lazy
