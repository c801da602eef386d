// Package dump formats history records and znode data in full detail, with syntax highlighting. It
// masks secrets in znode data.
package dump
