package analysis

import (
	"errors"
	"reflect"

	"kstate/engine"
	"kstate/internal/debug/debugger"
	"kstate/model"
)

// lookUp gives the answers that need no rules: they only read znodes.
func (w *Worker) lookUp(j *job) {
	f := j.frame
	call, isCall := f.At.(*model.Call)
	inspects := j.Inspect.Kind != model.NoSubject
	overwrites := isCall && call.Writes() && f.Past != nil && !f.Mode.Beside() && j.answers.StepZnodes == nil
	previews := j.election != nil && j.answers.Preview == nil
	if !inspects && !overwrites && !previews {
		return
	}
	s := w.snapshot(f)
	if errors.Is(s.Err, ErrLoading) {
		return
	}
	if inspects {
		w.updateInspection(j, &s)
	}
	if overwrites {
		z := &model.StepZnodes{Position: f.Position, Changes: debugger.Overwrites(call, s.reader(f))}
		w.publish(j, func(newest *job) { newest.answers.StepZnodes = z })
	}
	if previews {
		p := preview(f, &s, *j.election)
		w.publish(j, func(newest *job) {
			if newest.election == j.election {
				newest.answers.Preview = p
			}
		})
	}
}

// updateInspection keeps the last inspection if nothing has changed: the screen decodes each new one.
func (w *Worker) updateInspection(j *job, s *Snapshot) {
	in := &model.Inspection{Subject: j.Inspect, At: j.frame.Now}
	read := s.reader(j.frame)
	for _, path := range j.Inspect.Paths() {
		in.Znodes = append(in.Znodes, read(path))
	}
	if s.Disk != nil && j.Inspect.Kind == model.BrokerSubject {
		in.Dirs = s.Disk(j.Inspect.Broker)
	}
	if last := j.answers.Inspection; last != nil && reflect.DeepEqual(last.Znodes, in.Znodes) && reflect.DeepEqual(last.Dirs, in.Dirs) {
		return
	}
	w.publish(j, func(newest *job) {
		if newest.Inspect == in.Subject {
			newest.answers.Inspection = in
		}
	})
}

func preview(f *model.Frame, s *Snapshot, c model.PreviewElection) *model.ElectionPreview {
	read := s.reader(f)
	if !f.Mode.Beside() {
		return engine.PreviewScope(f.View, s.Controller.IBP, c, s.Controller.BrokerConfig, read)
	}
	broker := engine.WithDynamicSettings(nil, f.Controller.ID, func(path string) []byte { return read(path).Data })
	return engine.PreviewScope(f.View, model.NoIBP, c, broker, read)
}
