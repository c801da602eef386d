// Package toolfile reads the files of kafka-reassign-partitions and kafka-leader-election.
//
// Duties of the caller: bound the size of the text, as package userfile does, and check that the
// partitions and the brokers exist.
package toolfile
