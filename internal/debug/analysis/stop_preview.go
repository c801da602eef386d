package analysis

import (
	"errors"

	"kstate/model"
)

// previewsStop reports whether j requests a preview of stopping a broker. That preview needs the
// diagnostic rules and a simulation, so it runs on the diagnosis lane.
func (j *job) previewsStop() bool { return j.election != nil && j.election.Stops }

// updateStopPreview starts the broker stop preview that j requests. Only one runs at a time, so no
// work is wasted on brokers that the cursor passes over in the meantime.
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
