// Package integration tests package replay against complete recordings, some of which are produced
// by running a lab cluster.
package integration
