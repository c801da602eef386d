// Package toolfile parses the JSON files used by kafka-reassign-partitions and
// kafka-leader-election.
//
// Callers must limit the size of the input, as package userfile does, and check that the partitions
// and brokers exist.
package toolfile
