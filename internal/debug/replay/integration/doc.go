// Package integration tests package replay on whole recordings, of which a running lab makes some.
package integration
