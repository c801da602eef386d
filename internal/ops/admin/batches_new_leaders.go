package admin

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"kstate/internal/diagnose/leaders"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/finding"
)

// A batchRun checks each batch's new leaders before it elects them. If one still fails to take over, the run
// tells the operator how to move the partitions away from it again.

// checkNewLeaders checks that the batch's new leaders respond and keep fetching from the old ones. It
// does nothing if kstate can't query the brokers.
func (r *batchRun) checkNewLeaders(batch []command.LeaderChange) error {
	if !r.admin.canQueryBrokers() {
		return nil
	}
	if err := r.checkNewLeadersRespond(batch); err != nil {
		return err
	}

	problem := r.admin.activeLeaderChecker().NotFetching(r.workCtx, r.planner.brokerResponses(), batch)
	if problem != "" {
		return r.unfitLeaderError(problem)
	}
	return nil
}

// checkNewLeadersRespond checks that the batch's new leaders still respond. ZooKeeper shows a killed
// broker as up and in sync until its session ends.
func (r *batchRun) checkNewLeadersRespond(batch []command.LeaderChange) error {
	newLeaders := leaders.Targets(batch)
	problem := r.admin.activeLeaderChecker().Lost(r.workCtx, r.planner.brokerResponses(), newLeaders)
	if problem != "" {
		return r.unfitLeaderError(problem)
	}
	return nil
}

// unfitLeaderError returns the error that stops the run. The problem is a clause about one new leader.
func (r *batchRun) unfitLeaderError(problem string) error {
	if r.wrote {
		return errors.New(problem)
	}
	return fmt.Errorf("nothing was written because %s", problem)
}

// giveBackCommands returns a command for each new leader that has failed to take over, which moves those
// partitions away from it again. It leaves out unclean elections and partitions that had no leader before.
func (r *batchRun) giveBackCommands() (commands []string) {
	takeoverFailed := map[model.TopicPartition]bool{}
	for _, o := range r.results.elections {
		takeoverFailed[o.TopicPartition] = o.leaderFailedToTakeOver()
	}

	byNewLeader := map[int32][]command.LeaderChange{}
	for _, change := range slices.Concat(r.batches.list...) {
		canGiveBack := change.OldLeader != model.NoLeader && !change.Unclean
		if takeoverFailed[change.TopicPartition] && canGiveBack {
			byNewLeader[change.Leader] = append(byNewLeader[change.Leader], change)
		}
	}

	for _, id := range slices.Sorted(maps.Keys(byNewLeader)) {
		if len(byNewLeader[id]) > 1 {
			commands = append(commands, fmt.Sprintf("kstate elect drain --broker %d", id))
			continue
		}
		change := byNewLeader[id][0]
		commands = append(commands, fmt.Sprintf("kstate elect run --leader %d --topic %s --partition %d",
			change.OldLeader, finding.QuoteTopic(change.Topic), change.Partition))
	}
	return commands
}
