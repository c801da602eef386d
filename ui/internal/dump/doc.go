// Package dump lays out a record or a znode's data in full, with syntax colours. It masks the secrets of a znode.
package dump
