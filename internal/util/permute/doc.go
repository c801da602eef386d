// Package permute reorders a slice in place, which avoids allocating a second slice of large elements.
package permute
