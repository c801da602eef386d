// Package integration has the tests of package probe that ask the brokers of a running lab.
package integration
