package admin

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
)

// A broker stops, or takes a log directory offline, when a copy fills its disk. This file says how much each target
// of a reassignment receives, and refuses what is known not to fit. The replicas that a broker gives up make no room:
// all copies start at once, and an old replica is deleted only when its own reassignment has finished.

// An intake is what one broker has yet to receive.
type intake struct {
	broker  int32
	answer  *state.BrokerAnswer // nil if the broker hasn't responded
	planned int64               // the bytes of the plan's copies
	running int64               // the bytes that other reassignments still have to copy
	unknown int                 // how many of the plan's copies are of unknown size

	newLogs []int64         // the sizes of the logs that the broker has yet to put in a directory
	growth  map[int16]int64 // the bytes for logs that exist already, by the index of their directory
}

// checkSpace adds a line for each broker that receives data, and refuses the plan if one has too little room.
func (d *draft) checkSpace() {
	if len(d.plan.reassignment.copies) == 0 {
		return
	}

	cluster := d.planner.queried
	if cluster == nil {
		d.addNoteOnUncheckedSpace()
		return
	}

	var lines []command.Expectation
	var shortages []string
	for _, in := range d.intakes(cluster) {
		if in.planned == 0 && in.unknown == 0 {
			continue
		}
		lines = append(lines, command.Expectation{Text: in.String()})

		if shortage := in.shortage(); shortage != "" {
			shortages = append(shortages, shortage)
		} else if dir, needed := in.overfullDir(worstCase); dir != nil {
			d.warnOf(lossOfService, warnDirMayFill,
				in.broker, text.ByteSize(needed), dir.Path, text.ByteSize(dir.Usable))
		}
	}

	d.plan.Expect = slices.Insert(d.plan.Expect, 0, lines...)
	if shortages != nil {
		d.refuse("the new replicas fit", refuseNoSpace, text.FirstOf(shortages, maxListed, "; "))
	}
}

// addNoteOnUncheckedSpace says that kstate has no responses from which to tell whether the copies fit.
func (d *draft) addNoteOnUncheckedSpace() {
	reason := state.NotAsked
	if d.planner.queryFailure.Total {
		reason = "the brokers could not be queried"
	}
	d.addNote("disk space was not checked; %s", reason)
}

// intakes returns the intake of each of the plan's targets, sorted by broker.
func (d *draft) intakes(cluster *state.Cluster) (sorted []*intake) {
	byBroker := map[int32]*intake{}
	for _, move := range d.plan.reassignment.copies {
		for _, id := range move.Replicas {
			if byBroker[id] == nil {
				byBroker[id] = &intake{broker: id, answer: cluster.Answer(id), growth: map[int16]int64{}}
			}
			in := byBroker[id]

			if bytes := cluster.BytesToCopy(move.TopicPartition, id); bytes == state.Unknown {
				in.unknown++
			} else {
				in.planned += bytes
				in.addLog(move.TopicPartition, bytes)
			}
		}
	}

	for _, move := range Moves(cluster.View()) {
		tp := model.TP(move.Topic, move.Partition)
		if _, isReplaced := d.plan.effects.partitions[tp]; isReplaced {
			continue
		}
		for _, id := range move.Adding {
			in := byBroker[id]
			if bytes := cluster.BytesToCopy(tp, id); in != nil && bytes > 0 {
				in.running += bytes
				in.addLog(tp, bytes)
			}
		}
	}

	for _, id := range slices.Sorted(maps.Keys(byBroker)) {
		slices.Sort(byBroker[id].newLogs)
		sorted = append(sorted, byBroker[id])
	}
	return sorted
}

// addLog records where the bytes of one partition will go.
func (in *intake) addLog(tp model.TopicPartition, bytes int64) {
	if in.answer == nil {
		return
	}
	if log, exists := in.answer.FindLog(tp); exists {
		in.growth[log.Dir] += bytes
	} else {
		in.newLogs = append(in.newLogs, bytes)
	}
}

// free returns the free space in the broker's working log directories. Directories that share a disk count it twice,
// so the broker has at most that much.
func (in *intake) free() (bytes int64, known bool) {
	if in.answer == nil {
		return 0, false
	}
	for _, dir := range in.answer.Dirs {
		if dir.Failed {
			continue
		}
		if dir.Total <= 0 {
			return 0, false
		}
		bytes += dir.Usable
		known = true
	}
	return bytes, known
}

func (in *intake) String() string {
	var amounts []string
	if in.planned > 0 {
		amounts = append(amounts, text.ByteSize(in.planned))
	}
	if in.unknown > 0 {
		amounts = append(amounts, text.Plural(in.unknown, "replica")+" of unknown size")
	}
	warning := fmt.Sprintf("broker %d will receive %s", in.broker, strings.Join(amounts, " and "))
	if in.running > 0 {
		warning += ", besides " + text.ByteSize(in.running) + " from running reassignments"
	}

	free, known := in.free()
	if !known {
		return warning + "; its free space is unknown"
	}
	return warning + ", and has " + text.ByteSize(free) + " free"
}

// shortage says why the intake can't fit, or returns "" if it may.
func (in *intake) shortage() string {
	free, known := in.free()
	if !known {
		return ""
	}
	if needed := in.planned + in.running; needed > free {
		return fmt.Sprintf("broker %d would receive %s, but has only %s free",
			in.broker, text.ByteSize(needed), text.ByteSize(free))
	}
	if dir, needed := in.overfullDir(bestCase); dir != nil {
		return fmt.Sprintf("broker %d would put at least %s in %s, which has only %s free",
			in.broker, text.ByteSize(needed), dir.Path, text.ByteSize(dir.Usable))
	}
	if largest := in.largestNewLog(); largest > in.mostFreeInOneDir() {
		return fmt.Sprintf("broker %d would receive a replica of %s, but none of its log directories has that much free",
			in.broker, text.ByteSize(largest))
	}
	return ""
}

func (in *intake) largestNewLog() int64 {
	if len(in.newLogs) == 0 {
		return 0
	}
	return in.newLogs[len(in.newLogs)-1]
}

func (in *intake) mostFreeInOneDir() (bytes int64) {
	for _, dir := range in.answer.Dirs {
		if !dir.Failed {
			bytes = max(bytes, dir.Usable)
		}
	}
	return bytes
}

// An outlook settles what kstate can't know about a directory: which new logs it gets, and whether it wins a tie.
type outlook uint8

const (
	bestCase  outlook = iota // it gets the smallest logs, and loses every tie
	worstCase                // it gets the largest logs, and wins every tie
)

// overfullDir returns a log directory that receives more than it has free, and how much that is.
func (in *intake) overfullDir(o outlook) (dir *state.LogDir, needed int64) {
	if _, known := in.free(); !known {
		return nil, 0
	}

	logCounts := in.logCounts()
	for _, index := range slices.Sorted(maps.Keys(logCounts)) {
		count := newLogsIn(index, logCounts, len(in.newLogs), o)
		received := in.newLogs[:count]
		if o == worstCase {
			received = in.newLogs[len(in.newLogs)-count:]
		}

		needed := in.growth[index]
		for _, bytes := range received {
			needed += bytes
		}
		if dir := &in.answer.Dirs[index]; needed > dir.Usable {
			return dir, needed
		}
	}
	return nil, 0
}

// logCounts returns the number of logs in each working directory, by its index.
func (in *intake) logCounts() map[int16]int {
	counts := map[int16]int{}
	for i, dir := range in.answer.Dirs {
		if !dir.Failed {
			counts[int16(i)] = 0
		}
	}
	for _, logs := range in.answer.Logs {
		for _, log := range logs {
			if _, works := counts[log.Dir]; works {
				counts[log.Dir]++
			}
		}
	}
	return counts
}

// newLogsIn returns how many of n new logs go to one directory. A broker puts each in the directory with the fewest
// logs, however full its disk is. Kafka: LogManager.nextLogDirs.
func newLogsIn(dir int16, logCounts map[int16]int, n int, o outlook) int {
	counts := maps.Clone(logCounts)
	for range n {
		emptiest := dir
		for other, count := range counts {
			winsTie := o == bestCase && emptiest == dir && count == counts[dir]
			if count < counts[emptiest] || winsTie {
				emptiest = other
			}
		}
		counts[emptiest]++
	}
	return counts[dir] - logCounts[dir]
}

// The longer messages about disk space.
const (
	refuseNoSpace = "%s. A full disk would take its replicas offline. " +
		"Free some space first, move fewer partitions (--topic), or choose other brokers (--replicas)"
	warnDirMayFill = "broker %d may put up to %s in %s, which has only %s free: " +
		"Kafka chooses the directory with the fewest logs, however full it is"
)
