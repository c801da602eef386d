package cli

// These flags have the same name and type in several commands, but not the same meaning. Each command
// lists a variant with its own usage. A flag that belongs to one subject is declared in that subject's file.
var (
	// What to act on.
	topicFlag     = stringFlag("topic", "TOPIC", "").withCompletion(completeTopics)
	partitionFlag = intFlag("partition", "N", 0, unbounded, "")
	allFlag       = boolFlag("all", "")

	// What to do.
	cancelFlag            = boolFlag("cancel", "")
	listFlag              = boolFlag("list", "")
	replicationFactorFlag = intFlag("replication-factor", "N", 1, unbounded, "")

	// Output.
	limitFlag = intFlag("limit", "N", 0, unbounded, "")
	outFlag   = fileFlag("out", "FILE", "")

	// How to run.
	pausedFlag  = boolFlag("paused", "")
	seedFlag    = intFlag("seed", "N", 0, unbounded, "")
	timeoutFlag = durationFlag("timeout", inMilliseconds, 0, maxTimeout, "")
)

// noLimit is the value of --limit that shows everything.
const noLimit = 0
