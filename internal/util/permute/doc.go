// Package permute reorders a list of large elements without a second list.
package permute
