package sim

import (
	"fmt"
	"strings"
)

// A Failure describes why a seed's simulation failed.
type Failure struct {
	Seed       uint64
	What       []string // what was wrong, in the order in which it was found
	Step       int      // how many steps all controllers together had taken
	Time       int64    // virtual time since the beginning, in ms
	Phase      string   // whether faults were still happening
	Plan       string   // the kind of cluster, and the possible faults
	Controller int32    // the controller that caused it, otherwise the registered one, otherwise the first
	Own        int      // how many steps this controller had taken
	Again      string   // the command that plays this seed again
}

const failureFormat = `seed %d failed %s, at %.3f s of virtual time, step %d (%d of controller %d):
  %s
  %s
  again:     %s
  dashboard: %s --dashboard`

func (f *Failure) String() string {
	seconds := float64(f.Time) / 1000
	return fmt.Sprintf(failureFormat, f.Seed, f.Phase, seconds, f.Step, f.Own, f.Controller,
		strings.Join(f.What, "\n  "), f.Plan, f.Again, f.Again)
}

// fail records a failure, which ends the seed after the current action.
func (s *Sim) fail(format string, args ...any) {
	what := fmt.Sprintf(format, args...)
	s.tracef("FAILED: %s", what)
	if s.onFailure != nil {
		s.onFailure(what)
	}

	if s.failure == nil {
		when := "after healing"
		if s.phase == injectingFaults {
			when = "while faults happened"
		}
		c := s.culprit()
		s.failure = &Failure{
			Seed:       s.opt.Seed,
			Step:       s.steps,
			Time:       s.now.Milliseconds(),
			Phase:      when,
			Plan:       s.plan.String(),
			Controller: c.id,
			Own:        c.steps,
			Again:      s.opt.command(),
		}
	}
	s.failure.What = append(s.failure.What, what)
}

// culprit returns the controller that most likely caused the current failure.
func (s *Sim) culprit() *controller {
	registered := s.controller(s.cachedControllerID())
	for _, c := range []*controller{s.monitor.caller, s.checking, registered} {
		if c != nil {
			return c
		}
	}
	return s.controllers[0]
}

// command returns the command line that plays this seed again.
func (o *Options) command() string {
	c := fmt.Sprintf("go run ./internal/testkit/sim/play --seed %d", o.Seed)
	if o.Plant != NoPlant {
		c += " --plant " + string(o.Plant)
	}
	if o.Steps != DefaultSteps {
		c += fmt.Sprintf(" --max-steps %d", o.Steps)
	}
	return c
}
