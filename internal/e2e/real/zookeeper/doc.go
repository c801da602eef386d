//go:build real

// Package zookeeper tests kstate on real ZooKeeper servers: their releases, logins, and the hosted lab.
package zookeeper
