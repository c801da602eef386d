//go:build real

package server

import "math/rand/v2"

// This file generates the random steps (see diff_steps_test.go) of TestRealDifferential. Most are
// valid requests on a few paths, and some have invalid arguments or a truncated body.

// sequenceRoot stands for the root znode of the sequence in a step's paths.
const sequenceRoot = "@"

// randomSequence returns the first n steps for a seed.
func randomSequence(seed uint64, n int) []step {
	g := &stepGenerator{rand: rand.New(rand.NewPCG(seed, 0x6b73))}
	for client := range diffClients {
		g.persistentWatches[client] = map[string]bool{}
		g.childWatches[client] = map[string]bool{}
	}

	var steps []step
	for range n {
		steps = append(steps, g.nextStep())
	}
	return steps
}

// A stepGenerator tracks which watches each client may have, to avoid the known deviation
// oneShotOnPersistent. A connection gets no one-shot watch where it may have a persistent one, and
// no recursive watch where it may have a child watch.
type stepGenerator struct {
	rand              *rand.Rand
	persistentWatches [diffClients]map[string]bool // by path, including recursive watches
	childWatches      [diffClients]map[string]bool // by path
}

func pick[T any](g *stepGenerator, choices ...T) T { return choices[g.rand.IntN(len(choices))] }

func (g *stepGenerator) percentChance(percent int) bool { return g.rand.IntN(100) < percent }

// between returns a number from low to high, inclusive.
func (g *stepGenerator) between(low, high int) int32 { return int32(low + g.rand.IntN(high-low+1)) }

func (g *stepGenerator) readPath() string {
	if g.percentChance(12) {
		return pick(g, unusualPaths...)
	}
	return pick(g, ordinaryPaths...)
}

func (g *stepGenerator) nextStep() step {
	s := step{client: g.rand.IntN(diffClients)}
	s.kind = pickWeighted(g.rand.IntN, []weighted[stepKind]{
		{15, stepReconnect},
		{10, stepMove},
		{5, stepWrongPassword},
		{970, stepRequest},
	})
	if s.kind == stepRequest {
		g.fillRequest(&s)
		g.maybeTruncate(&s)
	}

	// Watches end with their connection.
	if s.kind != stepRequest || s.closesConnection() {
		clear(g.persistentWatches[s.client])
		clear(g.childWatches[s.client])
	}
	return s
}

// fillRequest chooses the opcode and arguments of a request.
func (g *stepGenerator) fillRequest(s *step) {
	fill := pickWeighted(g.rand.IntN, []weighted[func(*step)]{
		{380, g.fillSingleWrite},
		{240, g.fillRead},
		{40, g.fillUnwatchedRead},
		{140, g.fillMulti},
		{30, g.fillMultiRead},
		{110, g.fillWatchRequest},
		{30, g.fillAuth},
		{10, g.fillPathlessRequest},
		{10, g.fillCloseSession},
		{10, g.fillUnknownOpcode},
	})
	fill(s)
}

func (g *stepGenerator) fillUnwatchedRead(s *step) {
	s.op = pick(g, OpGetACL, OpGetACL, OpSync, OpGetEphemerals, OpCountChildren)
	s.path = g.readPath()
}

func (g *stepGenerator) fillAuth(s *step) {
	s.op = OpAuth
	s.scheme = pick(g, "digest", "digest", "digest", "ip", "sasl", "none", "")
	s.data = []byte(pick(g, "u:p", "v:p", "w", ""))
}

func (g *stepGenerator) fillPathlessRequest(s *step) {
	s.op = pick(g, OpPing, OpWhoAmI, OpReconfig, OpSASL)
	s.data = []byte("token")
}

func (g *stepGenerator) fillCloseSession(s *step) {
	s.op = OpCloseSession
	s.timeoutMillis = g.between(-2000, 27_999) // may be outside the servers' limits
}

func (g *stepGenerator) fillUnknownOpcode(s *step) {
	s.op = pick[OpCode](g, -12, -9, 23, 99, 108, 1000)
}

// maybeTruncate sometimes cuts bytes off the end of the request's body.
func (g *stepGenerator) maybeTruncate(s *step) {
	canTruncate := isKnownOp(s.op) && s.op != OpCloseSession
	if !canTruncate || !g.percentChance(3) {
		return
	}
	if length := len(s.fullBody(sequenceRoot, 0)); length > 0 {
		s.missingBytes = 1 + g.rand.IntN(length)
	}
}

func (g *stepGenerator) fillRead(s *step) {
	s.op = pick(g, OpExists, OpGetData, OpGetChildren, OpGetChildren2)
	s.path = g.readPath()
	s.watch = g.percentChance(60) && !g.persistentWatches[s.client][s.path]
	if s.watch && (s.op == OpGetChildren || s.op == OpGetChildren2) {
		g.childWatches[s.client][s.path] = true
	}
}

func (g *stepGenerator) fillMultiRead(s *step) {
	s.op = OpMultiRead
	for range g.rand.IntN(4) {
		part := step{
			op:    pick(g, OpGetData, OpGetChildren, OpGetData, OpGetChildren, OpExists), // exists is not allowed
			path:  g.readPath(),
			watch: g.percentChance(50),
		}
		if part.path != "" { // avoids the deviation emptyPath
			s.parts = append(s.parts, part)
		}
	}
}
