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

// A broker stops, or takes a log directory offline, when a new replica fills its disk. This file says how much
// data each broker receives in a reassignment, and refuses a plan that is known not to fit. The replicas that a
// broker gives up make no room: all copies start at once, and an old replica is deleted only when its own
// reassignment has finished.

// incomingData is the data that one broker has yet to receive.
type incomingData struct {
	broker   int32
	response *state.BrokerAnswer // lists the broker's directories and logs; nil if it hasn't responded

	plannedBytes    int64 // for the replicas that the plan adds
	runningBytes    int64 // for the replicas that other reassignments are still adding
	unsizedReplicas int   // how many of the plan's replicas are of unknown size

	// Where plannedBytes and runningBytes go.
	newLogSizes []int64         // the logs that the broker has yet to create, smallest first
	growthByDir map[int16]int64 // the bytes for existing logs, by index in response.Dirs
}

// checkSpace tells the operator how much data each broker will receive. It refuses the plan if a broker has too
// little room, and warns if one of its log directories may fill up.
func (d *draft) checkSpace() {
	if len(d.plan.reassignment.copies) == 0 {
		return
	}

	cluster := d.planner.queriedCluster
	if cluster == nil {
		reason := state.NotAsked
		if d.planner.queryFailure.Total {
			reason = "the brokers could not be queried"
		}
		d.addNote("disk space was not checked; %s", reason)
		return
	}

	var lines []command.Expectation
	var shortages []string
	for _, in := range d.incomingDataPerBroker(cluster) {
		if in.plannedBytes == 0 && in.unsizedReplicas == 0 {
			continue
		}
		lines = append(lines, command.Expectation{Text: in.String()})

		if shortage := in.shortage(); shortage != "" {
			shortages = append(shortages, shortage)
		} else if dir, needed := in.overfullDir(worstCase); dir != nil {
			d.warnOf(lossOfService, "broker %d may put up to %s in %s, which has only %s free: "+
				"Kafka chooses the directory with the fewest logs, however full it is",
				in.broker, text.ByteSize(needed), dir.Path, text.ByteSize(dir.Usable))
		}
	}

	d.plan.Expect = slices.Insert(d.plan.Expect, 0, lines...)
	if shortages != nil {
		d.refuse("the new replicas fit", "%s. A full disk would take its replicas offline. "+
			"Free some space first, move fewer partitions (--topic), or choose other brokers (--replicas)",
			text.FirstOf(shortages, maxListed, "; "))
	}
}

// incomingDataPerBroker returns an item for each broker to which the plan adds a replica, sorted by broker.
func (d *draft) incomingDataPerBroker(cluster *state.Cluster) []*incomingData {
	byBroker := map[int32]*incomingData{}
	for _, added := range d.plan.reassignment.copies {
		tp := added.TopicPartition
		for _, id := range added.Replicas {
			if byBroker[id] == nil {
				byBroker[id] = &incomingData{broker: id, response: cluster.Answer(id), growthByDir: map[int16]int64{}}
			}
			byBroker[id].addPlanned(tp, cluster.BytesToCopy(tp, id))
		}
	}

	// Running reassignments need space on those brokers too, unless the plan replaces them.
	for _, move := range Moves(cluster.View()) {
		tp := model.TP(move.Topic, move.Partition)
		if _, isInPlan := d.plan.effects.partitions[tp]; isInPlan {
			continue
		}
		for _, id := range move.Adding {
			if in := byBroker[id]; in != nil {
				in.addRunning(tp, cluster.BytesToCopy(tp, id))
			}
		}
	}

	var sorted []*incomingData
	for _, id := range slices.Sorted(maps.Keys(byBroker)) {
		slices.Sort(byBroker[id].newLogSizes)
		sorted = append(sorted, byBroker[id])
	}
	return sorted
}

// addPlanned counts a replica that the plan adds. Its size may be state.Unknown.
func (in *incomingData) addPlanned(tp model.TopicPartition, bytes int64) {
	if bytes == state.Unknown {
		in.unsizedReplicas++
		return
	}
	in.plannedBytes += bytes
	in.addLog(tp, bytes)
}

// addRunning counts the bytes that a running reassignment has yet to copy, if any are known.
func (in *incomingData) addRunning(tp model.TopicPartition, bytes int64) {
	if bytes > 0 {
		in.runningBytes += bytes
		in.addLog(tp, bytes)
	}
}

// addLog records where the bytes of one partition will go.
func (in *incomingData) addLog(tp model.TopicPartition, bytes int64) {
	if in.response == nil {
		return
	}
	if log, exists := in.response.FindLog(tp); exists {
		in.growthByDir[log.Dir] += bytes
	} else {
		in.newLogSizes = append(in.newLogSizes, bytes)
	}
}

// freeBytes returns the free space in the broker's working log directories. It is an upper bound, because a
// disk is counted once for each directory on it.
func (in *incomingData) freeBytes() (bytes int64, known bool) {
	if in.response == nil {
		return 0, false
	}
	for _, dir := range in.response.Dirs {
		if dir.Failed {
			continue
		}
		if dir.Total <= 0 {
			return 0, false // brokers report the size of a disk only since Kafka 3.3
		}
		bytes += dir.Usable
		known = true
	}
	return bytes, known
}

// String returns a sentence such as "broker 4 will receive 3.0 GB, and has 20.0 GB free".
func (in *incomingData) String() string {
	free, known := in.freeBytes()
	if !known {
		return fmt.Sprintf("broker %d will receive %s; its free space is unknown", in.broker, in.describeAmount())
	}
	return fmt.Sprintf("broker %d will receive %s, and has %s free",
		in.broker, in.describeAmount(), text.ByteSize(free))
}

// describeAmount returns a phrase such as "3.0 GB and 2 replicas of unknown size".
func (in *incomingData) describeAmount() string {
	var amounts []string
	if in.plannedBytes > 0 {
		amounts = append(amounts, text.ByteSize(in.plannedBytes))
	}
	if in.unsizedReplicas > 0 {
		amounts = append(amounts, text.Plural(in.unsizedReplicas, "replica")+" of unknown size")
	}
	planned := strings.Join(amounts, " and ")

	if in.runningBytes > 0 {
		return fmt.Sprintf("%s, besides %s from running reassignments", planned, text.ByteSize(in.runningBytes))
	}
	return planned
}

// shortage returns the reason why the data can't fit, or "" if it may fit.
func (in *incomingData) shortage() string {
	free, known := in.freeBytes()
	if !known {
		return ""
	}
	if needed := in.plannedBytes + in.runningBytes; needed > free {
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

func (in *incomingData) largestNewLog() int64 {
	if len(in.newLogSizes) == 0 {
		return 0
	}
	return in.newLogSizes[len(in.newLogSizes)-1]
}

func (in *incomingData) mostFreeInOneDir() (bytes int64) {
	for _, dir := range in.response.Dirs {
		if !dir.Failed {
			bytes = max(bytes, dir.Usable)
		}
	}
	return bytes
}

// A placementCase decides the two things that kstate can't predict about a log directory: which of the new logs
// it gets, and whether the broker chooses it when another directory has equally few logs.
type placementCase uint8

const (
	bestCase  placementCase = iota // it gets the smallest logs, and loses every tie
	worstCase                      // it gets the largest logs, and wins every tie
)

// overfullDir returns the first log directory that would receive more bytes than it has free, and how many it
// would receive. It returns nil if there is none, or if the free space is unknown.
func (in *incomingData) overfullDir(assumed placementCase) (*state.LogDir, int64) {
	if _, known := in.freeBytes(); !known {
		return nil, 0
	}

	logCounts := in.logCounts()
	for _, index := range slices.Sorted(maps.Keys(logCounts)) {
		count := countNewLogsIn(index, logCounts, len(in.newLogSizes), assumed)
		received := in.newLogSizes[:count] // the smallest
		if assumed == worstCase {
			received = in.newLogSizes[len(in.newLogSizes)-count:] // the largest
		}

		needed := in.growthByDir[index]
		for _, bytes := range received {
			needed += bytes
		}
		if dir := &in.response.Dirs[index]; needed > dir.Usable {
			return dir, needed
		}
	}
	return nil, 0
}

// logCounts returns the number of logs in each working directory, by its index.
func (in *incomingData) logCounts() map[int16]int {
	counts := map[int16]int{}
	for i, dir := range in.response.Dirs {
		if !dir.Failed {
			counts[int16(i)] = 0
		}
	}

	for _, logs := range in.response.Logs {
		for _, log := range logs {
			if _, isWorking := counts[log.Dir]; isWorking {
				counts[log.Dir]++
			}
		}
	}
	return counts
}

// countNewLogsIn returns how many of n new logs go to dir. A broker puts each in the directory with the fewest
// logs, however full its disk is. Kafka: LogManager.nextLogDirs.
func countNewLogsIn(dir int16, logCounts map[int16]int, n int, assumed placementCase) int {
	counts := maps.Clone(logCounts)
	for range n {
		chosen := dir
		for other, count := range counts {
			tiesWithDir := chosen == dir && count == counts[dir]
			if count < counts[chosen] || (tiesWithDir && assumed == bestCase) {
				chosen = other
			}
		}
		counts[chosen]++
	}
	return counts[dir] - logCounts[dir]
}
