package drill

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"kstate/internal/testkit/remedytest"
	"kstate/model"
	"kstate/model/finding"
)

// A claim is kstate's statement that an action is safe or loses no data. This file asks kstate about
// an action, performs it if kstate approves, and then checks that no acknowledged record was lost
// (ClaimHolds) and that writes still succeed (SafeToStop).

// A claimSource says which part of kstate made a claim, and so what it could have known.
type claimSource uint8

const (
	fromZooKeeperOnly claimSource = iota // a command that read only ZooKeeper
	fromBrokerQueries                    // a command that also queried the brokers
	fromDashboard                        // the dashboard, which has watched the whole round
)

func (r *round) sourceOfInspections() claimSource {
	if r.seesOnlyZooKeeper() {
		return fromZooKeeperOnly
	}
	return fromBrokerQueries
}

// stopIfAllowed stops the first of the given brokers that check --if-down approves, with or without
// querying the brokers.
func (r *round) stopIfAllowed(ids []int32) {
	ids = slices.DeleteFunc(ids, func(id int32) bool { return !r.isRegistered(id) })
	var checks []commandLine
	for _, id := range ids {
		checks = append(checks, commandLine(fmt.Sprint("check --if-down ", id)))
	}
	before := r.inspect(checks...)

	for i, id := range ids {
		stop := func() { r.stop(id) }

		result := before.results[checks[i]]
		if result.code == exitOK {
			excused := r.endsOfHiddenCuts(before.state)
			r.testClaim(r.sourceOfInspections(), result.String(), stop)
			r.checkWritesContinue(before, excused, result)
			return
		}

		// ZooKeeper alone hides too many faults for this approval to promise that writes continue.
		result = r.runKstate(append(strings.Fields(string(checks[i])), "--zookeeper", r.zkConnect, "--zookeeper-only"))
		if result.code == exitOK {
			r.testClaim(fromZooKeeperOnly, result.String(), stop)
			return
		}
	}
}

// checkWritesContinue checks that the partitions that accepted writes before an approved stop don't
// reject them now. It exempts partitions that have a replica on an excused broker.
func (r *round) checkWritesContinue(before *inspection, excused set[int32], approval commandResult) {
	r.writeAll(r.readState())
	after := r.inspect()
	for _, tp := range after.writes.partitionsWith(rejected) {
		wasWritable := before.writes[tp] == accepted
		isExcused := slices.ContainsFunc(before.state.partitions[tp].replicas, excused.has)
		r.expect(SafeToStop, !wasWritable || isExcused,
			"%v rejects writes, but check approved the stop: %v", tp, approval)
	}
}

// stopControllerIfAllowed stops the controller if check --if-down approves.
//
// The lab's controller isn't a broker, so kstate can't be asked about it directly. There, the drill
// edits an export of the cluster to make one of the stand-ins the controller. If kstate approves
// stopping that broker, the drill stops it and forces a failover.
func (r *round) stopControllerIfAllowed(standIns []int32) {
	state := r.readState()
	if state.controller == noBroker {
		return
	}
	if r.isBroker(state.controller) {
		r.stopIfAllowed([]int32{state.controller})
		return
	}

	exports := r.runBothWays("export", "--out", "-")
	for _, id := range state.onlyLive(standIns) {
		for _, export := range exports {
			if export.code != exitOK {
				continue
			}
			file := r.saveExportWithController(export.stdout, id)
			result := r.runKstate([]string{"check", "--if-down", fmt.Sprint(id), "--tree", file})
			if result.code == exitOK {
				r.testClaim(export.source, "stopping the controller: "+result.String(), func() {
					r.stop(id)
					r.killController()
				})
				return
			}
		}
	}
}

// moveControllerIfLossless forces a controller failover if a dry run predicts no data loss.
func (r *round) moveControllerIfLossless() {
	for _, result := range r.runBothWays("controller", "move", "--dry-run", "--json") {
		var dryRun struct{ Plan struct{ Verdict string } }
		err := json.Unmarshal([]byte(result.stdout), &dryRun)
		if err == nil && result.code == exitOK && dryRun.Plan.Verdict == "no-data-loss" {
			r.testClaim(result.source, "a lossless controller move", r.moveController)
			return
		}
	}
}

// electIfLossless does what elect preview simulates, a controller failover followed by a preferred
// leader election, if the preview has no warnings.
func (r *round) electIfLossless() {
	for _, result := range r.runBothWays("elect", "preview", "--json") {
		var predicted preview
		err := json.Unmarshal([]byte(result.stdout), &predicted)
		if err == nil && predicted.isLossless() {
			r.testClaim(result.source, "a lossless preview: "+result.String(), func() {
				r.moveController()
				r.settle()
				r.electPreferred()
			})
			return
		}
	}
}

// followFirstFix follows the dashboard's first remedy, or the first alternative to it whose conditions
// hold. It does nothing if that remedy announces a loss, changes nothing or needs a person.
func (r *round) followFirstFix() {
	for offered := r.dashboard.firstFix(r.settle()); offered != nil; offered = offered.Else {
		fix := r.toRemedy(offered)
		if !r.conditionsHold(&fix) {
			continue
		}

		claimsNoLoss := offered.Worst() < finding.LosesRecords
		if claimsNoLoss && fix.changesSomething() && !slices.ContainsFunc(fix.Order, step.needsPerson) {
			r.testClaim(fromDashboard, "the dashboard's first fix: "+remedytest.Text(offered), func() { r.follow(fix) })
		}
		return
	}
}

// toRemedy converts one of the dashboard's remedies to the drill's own type, by way of its JSON.
func (r *round) toRemedy(offered *finding.Remedy) remedy {
	var fix remedy
	must(r.t, json.Unmarshal(r.toJSON(offered), &fix))
	return fix
}

// A sourcedResult is the result of a command, along with what the command could have known.
type sourcedResult struct {
	commandResult
	source claimSource
}

// runBothWays runs a command without and with --zookeeper-only. The default's result comes first,
// because its claims are tested more strictly.
func (r *round) runBothWays(args ...string) []sourcedResult {
	withQueries := slices.Concat(args, []string{"--zookeeper", r.zkConnect})
	withoutQueries := slices.Concat(args, []string{"--zookeeper", r.zkConnect, "--zookeeper-only"})
	return []sourcedResult{
		{r.runKstate(withQueries), fromBrokerQueries},
		{r.runKstate(withoutQueries), fromZooKeeperOnly},
	}
}

// testClaim performs an action that kstate called safe. It checks that no acknowledged record
// disappears from its partition's leader, or from the last disk that had it.
func (r *round) testClaim(source claimSource, claim string, perform func()) {
	r.logf("RELY ON %s", claim)
	r.claimsTested++

	state := r.settle()
	partitions := sortedPartitions(state.partitions)
	before := r.locateRecords(partitions, state)
	var visibleDeletions []string
	if source == fromBrokerQueries {
		visibleDeletions = r.deletionsRevealedByBrokers()
	}

	perform()

	after := r.locateRecords(partitions, r.settle())
	for _, topic := range visibleDeletions {
		r.hiddenOnAdvice[topic] = r.hasForgottenDeletion(topic)
	}

	lost := map[model.TopicPartition]int{}
	for rec := range before.onAnyDisk.minus(r.saved) {
		// A claim may assume that the leaders have their records, unless its source saw the
		// withdrawn deletion that erased them.
		sawDeletion := source == fromDashboard && r.deletionWasWithdrawn(rec.tp.Topic)
		if before.missingOnLeader[rec] && !sawDeletion {
			continue
		}

		leftLeader := after.missingOnLeader[rec] && !before.missingOnLeader[rec]
		if leftLeader || !after.onAnyDisk[rec] {
			lost[rec.tp]++
		}
	}
	r.expect(ClaimHolds, len(lost) == 0, "acknowledged records were lost (%v) after %s", lost, claim)
}

// recordLocations says where acknowledged records are stored.
type recordLocations struct {
	onAnyDisk       set[record]
	missingOnLeader set[record] // on some disk, but not on the partition's live leader
}

func (r *round) locateRecords(partitions []model.TopicPartition, state zkState) recordLocations {
	locations := recordLocations{onAnyDisk: set[record]{}, missingOnLeader: set[record]{}}
	for _, tp := range partitions {
		stored := r.ackedOnDisks(tp, r.brokers...)
		maps.Copy(locations.onAnyDisk, stored)

		if p, found := state.partitions[tp]; found && state.isLive(p.leader) {
			maps.Copy(locations.missingOnLeader, stored.minus(r.ackedOnDisks(tp, p.leader)))
		}
	}
	return locations
}

// deletionsRevealedByBrokers returns the topics whose withdrawn deletion kstate detects when it
// queries the brokers.
func (r *round) deletionsRevealedByBrokers() []string {
	var topics []string
	for _, topic := range slices.Sorted(maps.Keys(r.withdrawnDeletions)) {
		if r.hasForgottenDeletion(topic) {
			continue
		}
		why := r.runKstate([]string{"why", "topic", topic, "--zookeeper", r.zkConnect})
		if strings.Contains(why.stdout, "the request was removed by hand") {
			topics = append(topics, topic)
		}
	}
	return topics
}
