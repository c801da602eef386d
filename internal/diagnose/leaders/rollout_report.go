package leaders

import (
	"fmt"
	"slices"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
)

// Misses returns the partitions from finished batches that aren't as planned, followed by those
// recorded by RecordLeftOver.
func (r *Rollout) Misses() []Miss { return slices.Concat(r.missed, r.leftOver) }

// Done returns the number of partitions that have been changed as planned.
func (r *Rollout) Done() int { return r.done }

// Progress returns the rollout's current batch and partition counts for display.
func (r *Rollout) Progress() *command.BatchProgress {
	return &command.BatchProgress{
		What:       r.what,
		OnlyElects: r.OnlyElects,
		Done:       r.processed,
		Moved:      r.moved,
		Total:      r.total,
		Batch:      r.batchIndex,
		Of:         len(r.batches),
	}
}

// Pending returns the partitions in the current and remaining batches.
func (r *Rollout) Pending() (list []model.TopicPartition) {
	for _, change := range slices.Concat(r.batches[r.batchIndex:]...) {
		list = append(list, change.TopicPartition)
	}
	return list
}

// Text returns a summary of how many partitions were changed and why the others weren't. It gives no
// reason for the partitions in explained.
func (r *Rollout) Text(explained ...model.TopicPartition) string {
	verb := "changed as planned"
	switch {
	case !slices.ContainsFunc(r.batches, Reorders):
		verb = "elected"
	case !slices.ContainsFunc(r.batches, Elects):
		verb = "reordered"
	}

	progress := fmt.Sprintf("%d of %s %s", r.done, text.Plural(r.total, "partition"), verb)
	isExplained := func(m Miss) bool { return slices.Contains(explained, m.TopicPartition) }
	if missed := slices.DeleteFunc(slices.Clone(r.missed), isExplained); len(missed) > 0 {
		progress += "; " + missesText("not %s: %s", missed)
	}
	if len(r.leftOver) > 0 {
		progress += "; the cluster has changed in the meantime, so run it again for " +
			missesText("%s (%s)", r.leftOver)
	}
	return progress
}

// Interrupted returns the summary to show when the operator interrupts the rollout.
func (r *Rollout) Interrupted() string {
	return r.earlyEndText("interrupted", "Run it again to continue")
}

// Abandoned returns the summary to show when the operator withdraws a batch's request.
func (r *Rollout) Abandoned() string {
	return r.earlyEndText("you withdrew the request", "The rest is unchanged")
}

// Stopped returns the summary to show when the rollout can't continue for the given reason.
func (r *Rollout) Stopped(why string) string {
	return r.earlyEndText(why, "Check the cluster before you run it again")
}

func (r *Rollout) earlyEndText(why, advice string) string {
	return fmt.Sprintf("%s; after %d of %d batches, %s. %s", why, r.batchIndex, len(r.batches), r.Text(), advice)
}
