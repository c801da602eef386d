// Package history records what a controller has done. A type belongs here if it stores the past, or
// is derived from the records alone.
//
// A [History] holds a [Record] for each input and step, up to a limit on its memory. It has one
// writer, and readers use an immutable [View]. A [Moment] is the state just before a record, and an
// [Episode] condenses the records of one event into an entry for the dashboard's log.
//
// The history also marks where each phase begins, so that stepping forwards and backwards stops at
// the same records (see [StopsAt]). For a controller that kstate only observes, it follows the topic
// deletions that ZooKeeper doesn't show (see [History.WithDeletions]).
package history
