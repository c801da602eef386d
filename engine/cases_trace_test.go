package engine_test

import (
	"fmt"
	"maps"
	"slices"
	"sort"
	"testing"

	"kstate/engine"
)

// This file runs the cases of level "controller" in testdata/scenarios on a lab (see cases_lab_test.go). A case
// starts some brokers and controllers, and then takes steps such as this one:
//
//   {"op": "create_topic", "topic": "t", "assignment": {"0": [0, 1]}, "assert": {...}, "trace": {...}}
//
// "assert" is what the case claims (see cases_asserts_test.go), and "trace" is all that Kafka did in that step.

// traceCase is a case with the level "controller".
type traceCase struct {
	Cluster struct {
		Brokers     []int32           `json:"brokers"`
		Controllers []int32           `json:"controllers"`
		Config      map[string]string `json:"config"`
	} `json:"cluster"`
	Steps       []traceStep `json:"steps"`
	TraceVaries bool        `json:"trace_varies"`
}

// runTrace runs the steps of a case. It checks each one against the assertions (assert)
// and against what a real controller did (trace).
func runTrace(t *testing.T, c *traceCase) {
	l := newLab(t)
	l.startCluster(c)
	var match engine.JSONMatcher
	before := l.snapshot()
	waited := true // false if the last step did not wait for its effects
	for i := range c.Steps {
		s := &c.Steps[i]
		clear(l.received)
		response, err := l.performStep(s)
		if err != nil {
			t.Fatalf("step %d (%s): %v", i, s.Op, err)
		}
		for id := range l.brokerEpochs {
			l.refreshBrokerEpoch(id)
		}
		after := l.snapshot()
		where := fmt.Sprintf("step %d (%s)", i, s.Op)
		failures := l.checkAssert(&match, s.Assert, before, after, response)
		if !c.TraceVaries && s.Trace != nil {
			failures = append(failures, compareTrace(&match, s.Trace, l.observedTrace(before, after, response, i == 0), waited)...)
		}
		for _, f := range failures {
			t.Errorf("%s: %s", where, f)
		}
		waited = !s.DoNotWait
		before = after
	}
}

func (l *lab) startCluster(c *traceCase) {
	maps.Copy(l.config, c.Cluster.Config)
	for _, id := range c.Cluster.Controllers {
		if err := l.startCandidate(id); err != nil {
			l.t.Fatalf("%v", err)
		}
		l.runUntilIdle()
	}

	for _, id := range c.Cluster.Brokers {
		if !slices.Contains(c.Cluster.Controllers, id) {
			l.startBroker(id)
			l.runUntilIdle()
		}
	}
}

// performStep runs one op and waits until the cluster is at rest. It returns the answer to a
// request.
func (l *lab) performStep(s *traceStep) (any, error) {
	var asked sentRequest
	switch {
	case clusterOps[s.Op] != nil:
		if err := clusterOps[s.Op](l, s); err != nil {
			return nil, err
		}
	case requestOps[s.Op] != nil:
		var err error
		if asked, err = l.sendRequest(s); err != nil {
			return nil, err
		}
	case s.Op == "shutdown_with_pending":
		response, err := l.shutDownWithPendingRequests(s)
		l.runUntilIdle()
		return response, err
	case s.Op == "illegal_state":
		return l.causeIllegalState(s)
	case s.Op == "await_response":
		l.runUntilIdle()
		if len(l.pending) == 0 {
			return nil, fmt.Errorf("nothing to await")
		}
		asked = l.pending[0]
		l.pending = l.pending[1:]
		return asked.response(), nil
	default:
		return nil, fmt.Errorf("no such op")
	}
	if !s.DoNotWait {
		l.runUntilIdle()
	}
	if s.AnswerLater {
		if r := asked.response(); r != nil {
			return nil, fmt.Errorf("the answer came at once: %s", engine.ToJSON(r))
		}
		l.pending = append(l.pending, asked)
		return nil, nil
	}
	return asked.response(), nil
}

// compareTrace compares what happened with a recorded trace. The order in which one event
// handles several things is not specified. So if the requests to a broker are about more
// than one partition, their order does not matter.
func compareTrace(m *engine.JSONMatcher, want, got engine.Object, waited bool) []string {
	want = maps.Clone(want)
	got = maps.Clone(got)
	for _, side := range []engine.Object{want, got} {
		if requests, ok := side["requests"].(engine.Object); ok {
			side["requests"] = normalizeRequests(requests, waited)
		}
		if znodes, ok := side["znodes"].([]any); ok {
			sort.SliceStable(znodes, func(i, j int) bool {
				return znodes[i].(engine.Object)["path"].(string) < znodes[j].(engine.Object)["path"].(string)
			})
		}
	}
	return m.Diff("trace", got, want)
}

func normalizeRequests(requests engine.Object, waited bool) engine.Object {
	out := engine.Object{}
	for broker, list := range requests {
		rs := slices.Clone(list.([]any))
		partitions := map[string]bool{}
		for _, r := range rs {
			ps := r.(engine.Object)["partitions"].([]any)
			sort.SliceStable(ps, func(i, j int) bool {
				return ps[i].(engine.Object)["tp"].(string) < ps[j].(engine.Object)["tp"].(string)
			})
			for _, p := range ps {
				partitions[p.(engine.Object)["tp"].(string)] = true
			}
		}
		if len(partitions) > 1 || !waited {
			sort.SliceStable(rs, func(i, j int) bool { return engine.ToJSON(rs[i]) < engine.ToJSON(rs[j]) })
		}
		out[broker] = rs
	}
	return out
}
