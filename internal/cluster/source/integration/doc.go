// Package integration has the tests of package source that read a running lab.
package integration
