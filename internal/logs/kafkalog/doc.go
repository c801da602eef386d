// Package kafkalog reads the logs that Kafka's brokers write, and puts their lines in the order of
// time. What a line means is up to the caller.
//
// It takes any pattern of log4j, what containers, syslog and grep put before a line, JSON and CSV.
// Lines may come in any order and more than once. Memory does not grow with the logs: large ones
// are sorted on disk.
//
// Within a millisecond, a cause in controller.log comes first, then the controller's state changes,
// and last what brokers have received. That is told from the text, so it does not depend on the
// layout, or on how the lines are spread over files.
//
// With Options.About, most lines of other topics are not even parsed; see skim.go.
//
// Duties of the caller: show the doubts and the notes. The space on disk is given back at the end of
// the program, or by Close.
package kafkalog
