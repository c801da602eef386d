//go:build real

// Package zookeeper tests kstate against real ZooKeeper servers. It covers different ZooKeeper
// releases, authentication and running a lab on an external server.
package zookeeper
