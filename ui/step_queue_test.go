package ui

import (
	"strings"
	"testing"

	"kstate/model"
)

func TestWhenAKeyStepsTheController(t *testing.T) {
	idle := func(f *model.Frame) { f.Run = model.Paused }
	beforeEffect := func(f *model.Frame) {
		f.Run = model.Paused
		f.At = deletionFrame().At
	}
	lab := func(changes ...func(*model.Frame)) *model.Frame { return frameInMode(model.LabMode, changes...) }
	for _, c := range []struct {
		name  string
		first *model.Frame
		keys  string
		next  *model.Frame
		steps bool
	}{
		{"a key waits in the lab", lab(idle), "right", lab(beforeEffect), true},
		{"not on a real cluster", frameInMode(model.ControlMode, idle), "right", frameInMode(model.ControlMode, beforeEffect), false},
		{"another key cancels it", lab(idle), "right z", lab(beforeEffect), false},
		{"in the past", lab(beforeEffect, inHistory), "right", lab(beforeEffect, inHistory), false},
		{"on the way to the past", lab(beforeEffect), "left right", lab(beforeEffect), false},
	} {
		s := newScreen(c.first, 80, 24)
		for key := range strings.FieldsSeq(c.keys) {
			s.press(keyPress(key))
		}
		s.setFrame(c.next)
		if _, steps := s.lastCommand().(model.StepBy); steps != c.steps {
			t.Errorf("%s: commands %#v", c.name, s.commands)
		}
	}
}

func TestOnlyReadsInThePresentAreSkipped(t *testing.T) {
	beforeRead := func(f *model.Frame) {
		f.Run = model.Paused
		f.At = &model.Call{Ops: []model.Op{{Kind: model.OpGet, Path: "/controller"}}}
	}
	for name, c := range map[string]struct {
		frame *model.Frame
		want  stepDecision
	}{
		"a read":             {frameInMode(model.ControlMode, beforeRead), fastForward},
		"a read in the past": {frameInMode(model.ControlMode, beforeRead, inHistory, func(f *model.Frame) { f.History = frameAfterSteps(f.At, f.At).History }), keepWaiting},
		"a write":            {inspectedFrame(), keepWaiting},
	} {
		q := newFastForwardQueue()
		if got, _ := q.next(c.frame); got != c.want {
			t.Errorf("%s: decision %d, want %d", name, got, c.want)
		}
	}
}
