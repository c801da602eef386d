// Command kstate is an interactive debugger for Kafka's ZooKeeper-mode controller. Its subcommands
// are implemented in internal/cli.
package main
