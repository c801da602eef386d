// Package integration tests package probe against the brokers of a running lab, kstate's simulated cluster.
package integration
