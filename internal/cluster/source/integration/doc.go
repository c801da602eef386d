// Package integration tests package source against a running lab, kstate's simulated cluster.
package integration
