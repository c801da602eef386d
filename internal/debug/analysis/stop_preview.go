package analysis

import (
	"errors"

	"kstate/model"
)

// previewsStop reports whether j requests a preview of stopping a broker. That preview needs the
// diagnostic rules and a simulation, so it runs on the Worker's diagnosis goroutine.
func (j *job) previewsStop() bool { return j.election != nil && j.election.Stops }

// updateStopPreview starts computing the preview of stopping a broker, if j requests one. It runs
// only one preview at a time, to avoid computing one for every broker that the operator scrolls past.
func (d *diagnosis) updateStopPreview(j *job, s *Snapshot) {
	d.stopTrial.collect()
	needsPreview := j.previewsStop() && j.answers.Preview == nil
	if !needsPreview || d.stopTrial.running() || errors.Is(s.Err, ErrLoading) {
		return
	}

	request := j.election
	publish := func(p *model.ElectionPreview) {
		d.worker.publish(j, func(newest *job) {
			if newest.election == request {
				newest.answers.Preview = p
			}
		})
	}
	if s.Err != nil {
		publish(&model.ElectionPreview{
			Strategy: request.Strategy,
			Scope:    request.Scope,
			Stop:     &model.StopVerdict{Unknown: []string{s.Err.Error()}},
		})
		return
	}

	// The simulation publishes its own result, so nothing is left to do when it is collected.
	fork := d.monitor.Fork()
	simulate := func() { publish(fork.PreviewStop(*request, j.frame)) }
	d.stopTrial.start(j.frame, simulate, func() {})
}
