// Command kstate is an interactive debugger for Kafka's ZooKeeper controller. Its commands are in internal/cli.
package main
