package drill

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"kstate/model"
)

// This file does whatever kstate calls safe or lossless, and then looks at the records.

// claimant is who has made a claim.
type claimant uint8

const (
	oneOffCommand   claimant = iota
	queryingCommand          // a one-off command with --ask-brokers
	watchingDashboard
)

// stock says where the acknowledged records of some partitions are.
type stock struct {
	onDisks     set[record]
	leaderLacks set[record] // those of them that a live leader does not have
}

func (r *round) takeStock(partitions []model.TopicPartition, t zkState) stock {
	s := stock{set[record]{}, set[record]{}}
	for _, tp := range partitions {
		existing := r.ackedOnDisks(tp, r.brokers...)
		maps.Copy(s.onDisks, existing)
		p, found := t.partitions[tp]
		if !found || !slices.Contains(t.live, p.leader) {
			continue
		}
		led := r.ackedOnDisks(tp, p.leader)
		for x := range existing {
			s.leaderLacks[x] = !led[x]
		}
	}
	return s
}

// relyOn does something that was called safe, and checks that no record has left its leader or its last disk.
func (r *round) relyOn(by claimant, claim string, do func()) {
	r.logf("RELY ON %s", claim)
	r.claimsTested++
	t := r.settle()
	partitions := sortedPartitions(t.partitions)
	before := r.takeStock(partitions, t)
	shown := r.deletionsShownTo(by)
	do()
	after := r.takeStock(partitions, r.settle())
	for _, topic := range shown {
		r.hiddenOnAdvice[topic] = r.hasForgottenDeletion(topic)
	}

	lost := map[model.TopicPartition]int{}
	for x := range before.onDisks {
		isErased := !after.onDisks[x]
		sawTheCause := by == watchingDashboard && r.deletionWasWithdrawn(x.tp.Topic)
		switch {
		case r.saved[x]:
		case before.leaderLacks[x] && !sawTheCause: // "no data loss" assumes that the leaders still have their records
		case isErased, after.leaderLacks[x] && !before.leaderLacks[x]:
			lost[x.tp]++
		}
	}
	r.expect(ClaimHolds, len(lost) == 0, "acknowledged records are lost (%v) after %s", lost, claim)
}

// deletionsShownTo returns the half-deleted topics that the brokers' responses have revealed to a claimant.
func (r *round) deletionsShownTo(by claimant) (topics []string) {
	if by != queryingCommand {
		return nil
	}
	for _, topic := range slices.Sorted(maps.Keys(r.withdrawnDeletions)) {
		if r.hasForgottenDeletion(topic) {
			continue
		}
		why := r.runKstate([]string{"why", "topic", topic, "--ask-brokers", "--zookeeper", r.zkConnect})
		if strings.Contains(why.stdout, "the request was removed by hand") {
			topics = append(topics, topic)
		}
	}
	return topics
}

// A claim is an answer, and who gave it.
type claim struct {
	commandResult
	by claimant
}

// askBothWays returns the answers to a command line with and without --ask-brokers. The first has fewer excuses.
func (r *round) askBothWays(args ...string) []claim {
	args = append(args, "--zookeeper", r.zkConnect)
	return []claim{{r.runKstate(append(slices.Clip(args), "--ask-brokers")), queryingCommand}, {r.runKstate(args), oneOffCommand}}
}

// stopIfAllowed stops the first of these brokers that check --if-down lets go, with or without querying the brokers.
func (r *round) stopIfAllowed(ids []int32) {
	ids = slices.DeleteFunc(ids, func(id int32) bool { return !r.isRegistered(id) })
	var questions []commandLine
	for _, id := range ids {
		questions = append(questions, commandLine(fmt.Sprint("check --if-down ", id)))
	}
	before := r.inspect(questions...)
	for i, id := range ids {
		stop := func() { r.stop(id) }
		if a := before.results[questions[i]]; a.code == exitOK {
			unknowable := r.endsOfHiddenCuts(before.state)
			r.relyOn(queryingCommand, a.String(), stop)
			r.checkWritesGoOn(before, unknowable, a)
			return
		}
		if a := r.runKstate([]string{"check", "--if-down", fmt.Sprint(id), "--zookeeper", r.zkConnect}); a.code == exitOK {
			r.relyOn(oneOffCommand, a.String(), stop)
			return
		}
	}
}

// checkWritesGoOn is for a stop that was allowed after querying the brokers. The znodes alone hide many faults.
func (r *round) checkWritesGoOn(before *inspection, unknowable set[int32], allowed commandResult) {
	r.writeAll(r.readState())
	for _, tp := range r.inspect().writes.partitionsWith(rejected) {
		excused := slices.ContainsFunc(before.state.partitions[tp].replicas, unknowable.has)
		r.expect(SafeToStop, before.writes[tp] != accepted || excused, "%v takes no write, but check gave %v", tp, allowed)
	}
}

// stopControllerIfAllowed stops the controller if check --if-down lets it go. The lab's controller is no broker, so
// there it asks about exports in which one of these brokers has the role.
func (r *round) stopControllerIfAllowed(standIns []int32) {
	t := r.readState()
	if t.controller == noBroker {
		return
	}
	if r.isBroker(t.controller) {
		r.stopIfAllowed([]int32{t.controller})
		return
	}
	exports := r.askBothWays("export", "--out", "-")
	for _, id := range standIns {
		for _, export := range exports {
			if export.code != exitOK || !slices.Contains(t.live, id) {
				continue
			}
			file := r.saveExportWithController(export.stdout, id)
			if a := r.runKstate([]string{"check", "--if-down", fmt.Sprint(id), "--tree", file}); a.code == exitOK {
				r.relyOn(export.by, "stopping the controller: "+a.String(), func() {
					r.stop(id)
					r.killController()
				})
				return
			}
		}
	}
}

func (r *round) moveControllerIfLossless() {
	for _, a := range r.askBothWays("controller", "move", "--dry-run", "--json") {
		var said struct{ Plan struct{ Verdict string } }
		if json.Unmarshal([]byte(a.stdout), &said) == nil && a.code == exitOK && said.Plan.Verdict == "no-data-loss" {
			r.relyOn(a.by, "a lossless controller move", r.moveController)
			return
		}
	}
}

// electIfLossless does what elect preview simulates: a failover, and then a preferred election.
func (r *round) electIfLossless() {
	for _, a := range r.askBothWays("elect", "preview", "--json") {
		var said preview
		if json.Unmarshal([]byte(a.stdout), &said) == nil && said.isLossless() {
			r.relyOn(a.by, "a lossless preview: "+a.String(), func() {
				r.moveController()
				r.settle()
				r.electPreferred()
			})
			return
		}
	}
}

// followFirstFix does what the dashboard lists first, unless that announces a loss or changes nothing.
func (r *round) followFirstFix() {
	first := r.dashboard.firstFix(r.settle())
	for ; first != nil; first = first.Else {
		x := r.toRemedy(first)
		if !r.conditionsHold(&x) {
			continue
		}
		if first.Worst() < model.LosesRecords && x.changesSomething() && !slices.ContainsFunc(x.Order, step.needsPerson) {
			r.relyOn(watchingDashboard, "the dashboard's first fix: "+first.Text(""), func() { r.follow(x) })
		}
		return
	}
}

func (r *round) toRemedy(fix *model.Remedy) (x remedy) {
	data, err := json.Marshal(fix)
	must(r.t, err)
	must(r.t, json.Unmarshal(data, &x))
	return x
}
