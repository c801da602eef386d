// Package integration tests package admin by making changes to a running lab, kstate's simulated cluster.
package integration
