package analysis

import (
	"errors"

	"kstate/model"
)

// previewsStop reports whether the election of a job needs the rules and a copy, and so the lane of the findings.
func (j *job) previewsStop() bool { return j.election != nil && j.election.Stops }

// updateStopPreview runs one preview at a time, so brokers that the cursor passes meanwhile cost nothing.
func (d *diagnosis) updateStopPreview(j *job, s *Snapshot) {
	d.ofStop.collect()
	if !j.previewsStop() || j.answers.Preview != nil || d.ofStop.running() || errors.Is(s.Err, ErrLoading) {
		return
	}
	c := j.election
	publish := func(p *model.ElectionPreview) {
		d.worker.publish(j, func(newest *job) {
			if newest.election == c {
				newest.answers.Preview = p
			}
		})
	}
	if s.Err != nil {
		publish(&model.ElectionPreview{Strategy: c.Strategy, Scope: c.Scope, Stop: &model.StopVerdict{Unknown: []string{s.Err.Error()}}})
		return
	}
	fork := d.monitor.Fork()
	d.ofStop.start(j.frame, func() { publish(fork.PreviewStop(*c, j.frame)) }, func() {})
}
