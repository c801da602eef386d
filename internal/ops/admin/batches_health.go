package admin

import (
	"errors"
	"time"

	"kstate/internal/diagnose/leaders"
	"kstate/model"
	"kstate/model/command"
)

// Between two batches, a batchRun compares the cluster with its state before the first batch, and
// stops if its health has degraded. A run with several regular batches monitors every partition, and
// any other run only its own.

const (
	// maxPartitionsAlwaysRead is the size up to which a cluster is read in full after every batch.
	maxPartitionsAlwaysRead = 5000
	// fullReadPauseFactor spaces out the full reads of a larger cluster. The next one is due after
	// this many times the duration of the last, so that they take at most a tenth of the run.
	fullReadPauseFactor = 9
)

// healthCheck holds the state of the check that runs between two batches.
type healthCheck struct {
	baseline     *model.View // the monitored partitions before the first batch
	nextFullRead time.Time   // when to read the whole cluster again; zero if reads aren't spaced out
}

// checkHealth returns an error that says what has degraded since the run began, if anything has.
func (r *batchRun) checkHealth(lastBatch []command.LeaderChange) error {
	current, err := r.readForHealthCheck(lastBatch)
	if err != nil {
		return err
	}

	drainedBrokers := leaders.Drained(r.health.baseline, r.plan.Leaders.Command)
	if why := leaders.Worse(r.health.baseline, current, drainedBrokers...); why != "" {
		return errors.New(why)
	}
	return nil
}

// readForHealthCheck reads the monitored partitions. If the next full read isn't due yet, it reads
// only the brokers, the controller and the last batch.
func (r *batchRun) readForHealthCheck(lastBatch []command.LeaderChange) (*model.View, error) {
	if time.Now().Before(r.health.nextFullRead) {
		d := r.newStepDraft()
		view := d.surveyPartitions(partitionsOfChanges(lastBatch)).View
		return view, d.failure()
	}
	return r.readMonitoredPartitions()
}

// readMonitoredPartitions reads all the partitions that the run monitors. After a full read of a
// large cluster, it schedules the next one.
func (r *batchRun) readMonitoredPartitions() (*model.View, error) {
	start := time.Now()
	d := r.newStepDraft()
	if !r.batches.hasSeveralRegularBatches() {
		view := d.surveyPartitions(partitionsOfChanges(r.plan.Leaders.Changes)).View
		return view, d.failure()
	}

	view := d.surveyAll().View
	if view.PartitionCount() > maxPartitionsAlwaysRead {
		readTime := time.Since(start)
		r.health.nextFullRead = time.Now().Add(fullReadPauseFactor * readTime)
	}
	return view, d.failure()
}
