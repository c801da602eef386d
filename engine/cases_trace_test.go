package engine_test

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"testing"

	"kstate/engine"
)

// This file replays the scenarios in testdata/scenarios that were recorded with a whole Kafka
// controller. A case starts some brokers in a lab (the simulated cluster of cases_lab_test.go), and
// then takes steps such as this one:
//
//	{"op": "create_topic", "topic": "t", "assignment": {"0": [0, 1]}, "assert": {...}, "trace": {...}}
//
// "op" is the action (see traceStep). "assert" has the effects that the scenario is about, and "trace"
// has everything that Kafka did in that step. engine.Object is a decoded JSON object.

// A traceCase is a scenario with "level": "controller".
type traceCase struct {
	Cluster struct {
		Brokers     []int32           `json:"brokers"`
		Controllers []int32           `json:"controllers"` // the brokers that can become the controller
		Config      map[string]string `json:"config"`
	} `json:"cluster"`
	Steps       []traceStep `json:"steps"`
	TraceVaries bool        `json:"trace_varies"` // Kafka's own runs differ, so only "assert" is checked
}

// runTrace performs the steps of a case, and checks each against its "assert" and its "trace".
func runTrace(t *testing.T, c *traceCase) {
	l := newLab(t)
	l.startCluster(c)

	var matcher engine.JSONMatcher
	before := l.snapshot()
	for i := range c.Steps {
		step := &c.Steps[i]
		response, err := l.performStep(step)
		if err != nil {
			t.Fatalf("step %d (%s): %v", i, step.Op, err)
		}
		after := l.snapshot()

		checker := assertChecker{matcher: &matcher, before: before, after: after, response: response}
		checker.requests = engine.ToJSONValue(l.requests()).(engine.Object)
		failures := checker.check(step.Assert)

		if step.Trace != nil && !c.TraceVaries {
			isFirst := i == 0
			overlapsPrevious := !isFirst && c.Steps[i-1].DoNotWait
			got := normalizeTrace(l.observedTrace(before, after, response, isFirst), overlapsPrevious)
			want := normalizeTrace(step.Trace, overlapsPrevious)
			failures = append(failures, matcher.Diff("trace", got, want)...)
		}

		for _, failure := range failures {
			t.Errorf("step %d (%s): %s", i, step.Op, failure)
		}
		before = after
	}
}

// startCluster starts the case's brokers one by one, the candidates for controller first.
func (l *lab) startCluster(c *traceCase) {
	maps.Copy(l.config, c.Cluster.Config)
	for _, id := range c.Cluster.Controllers {
		if err := l.startCandidate(id); err != nil {
			l.t.Fatalf("starting candidate %d: %v", id, err)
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

// performStep performs one step of a case. It returns the controller's response as decoded JSON, or
// nil if there is none.
func (l *lab) performStep(s *traceStep) (response any, err error) {
	clear(l.received)

	switch {
	case clusterOps[s.Op] != nil:
		err = l.changeCluster(s)
	case requestOps[s.Op] != nil:
		response, err = l.callController(s)
	case s.Op == "await_response":
		response, err = l.awaitResponse()
	case s.Op == "shutdown_with_pending":
		response, err = l.shutDownWithPendingRequests(s)
		l.runUntilIdle()
	case s.Op == "illegal_state":
		response, err = l.causeIllegalState(s)
	default:
		err = errors.New("unknown op")
	}

	l.refreshBrokerEpochs()
	return response, err
}

func (l *lab) changeCluster(s *traceStep) error {
	if err := clusterOps[s.Op](l, s); err != nil {
		return err
	}
	if !s.DoNotWait {
		l.runUntilIdle()
	}
	return nil
}

// callController sends the step's request and returns the response. If the step expects the response
// later, it saves the request for awaitResponse instead.
func (l *lab) callController(s *traceStep) (any, error) {
	request, err := l.sendRequest(s)
	if err != nil {
		return nil, err
	}
	if !s.DoNotWait {
		l.runUntilIdle()
	}

	response := request.response()
	if !s.AnswerLater {
		return response, nil
	}
	if response != nil {
		return nil, fmt.Errorf("got the response %s, want none yet", engine.ToJSON(response))
	}
	l.pending = append(l.pending, request)
	return nil, nil
}

// awaitResponse returns the response to the oldest request that callController has saved.
func (l *lab) awaitResponse() (any, error) {
	l.runUntilIdle()
	if len(l.pending) == 0 {
		return nil, errors.New("no request is waiting for its response")
	}

	request := l.pending[0]
	l.pending = l.pending[1:]
	return request.response(), nil
}

// normalizeTrace sorts the lists of a trace whose order Kafka leaves open. overlapsPrevious says that
// the previous step didn't wait for the controller, so the trace mixes the effects of both steps.
func normalizeTrace(trace engine.Object, overlapsPrevious bool) engine.Object {
	trace = maps.Clone(trace)
	if znodes, ok := trace["znodes"].([]any); ok {
		trace["znodes"] = sortedByField(znodes, "path")
	}
	if byBroker, ok := trace["requests"].(engine.Object); ok {
		normalized := engine.Object{}
		for broker, requests := range byBroker {
			normalized[broker] = normalizeRequests(requests.([]any), overlapsPrevious)
		}
		trace["requests"] = normalized
	}
	return trace
}

// normalizeRequests sorts the partitions within each request to one broker. The order of the requests
// themselves counts only if they come from one step and concern at most one partition, because an
// event may handle partitions in any order.
func normalizeRequests(requests []any, overlapsPrevious bool) []any {
	var normalized []any
	partitionNames := map[string]bool{}
	for _, element := range requests {
		request := maps.Clone(element.(engine.Object))
		partitions := request["partitions"].([]any)
		for _, partition := range partitions {
			partitionNames[stringField(partition, "tp")] = true
		}
		request["partitions"] = sortedByField(partitions, "tp")
		normalized = append(normalized, request)
	}

	if len(partitionNames) > 1 || overlapsPrevious {
		return sortedByJSON(normalized)
	}
	return normalized
}

// sortedByField returns a copy of a list of JSON objects, sorted by a string field.
func sortedByField(objects []any, field string) []any {
	return sortedBy(objects, func(object any) string { return stringField(object, field) })
}

// sortedByJSON returns a copy of a list of JSON values, sorted by their text.
func sortedByJSON(values []any) []any { return sortedBy(values, engine.ToJSON) }

func sortedBy(values []any, key func(any) string) []any {
	sorted := slices.Clone(values)
	slices.SortStableFunc(sorted, func(a, b any) int { return cmp.Compare(key(a), key(b)) })
	return sorted
}

func stringField(object any, field string) string { return object.(engine.Object)[field].(string) }
