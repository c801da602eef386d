// Package sample has the small cluster and the frames that tests of the screen start from. Only tests import it.
//
// Each call makes a new value, which the caller may change.
package sample
