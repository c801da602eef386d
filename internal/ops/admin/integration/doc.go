// Package integration has the tests of package admin that change a running lab.
package integration
