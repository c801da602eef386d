// Package kafkalog parses Kafka broker logs and merges their lines in chronological order. [Read] loads the
// files into a [Log], and [Log.Play] passes each [Line] to the caller, which interprets it.
//
// The package accepts any log4j pattern, JSON and CSV, as well as the prefixes that containers,
// syslog and grep add to a line. Lines may be out of order or duplicated. Memory use doesn't grow
// with the input, because large logs are sorted on disk.
//
// Within one millisecond, lines from controller.log come first because they describe causes. They are
// followed by the controller's state changes and then by the requests that brokers received. Lines are
// classified by their text, so the order doesn't depend on the layout or on which file a line is in.
//
// If Options.About is set, most lines about other topics are skipped without being parsed (see skim.go).
//
// Callers must show the user each [Doubt] and Log.Notes. Temporary disk space is released by
// [Log.Close] or when the program exits.
package kafkalog
