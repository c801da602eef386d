//go:build real

package server

import (
	"math/rand/v2"
	"slices"
	"strings"
)

// This file generates the random steps (see diff_steps_test.go) of TestRealDifferential. Most are
// valid requests on a few paths, and some have invalid arguments or a truncated body.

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

func (g *stepGenerator) chance(percent int) bool { return g.rand.IntN(100) < percent }

// between returns a number from low to high, inclusive.
func (g *stepGenerator) between(low, high int) int32 { return int32(low + g.rand.IntN(high-low+1)) }

func (g *stepGenerator) readPath() string {
	if g.chance(12) {
		return pick(g, unusualPaths...)
	}
	return pick(g, ordinaryPaths...)
}

func (g *stepGenerator) writePath() string {
	if g.chance(12) {
		return pick(g, unusualWritePaths()...)
	}
	return pick(g, ordinaryPaths...)
}

func (g *stepGenerator) version() int32 {
	if g.chance(60) {
		return AnyVersion
	}
	return g.between(-2, 2)
}

func (g *stepGenerator) writeOp() OpCode {
	return pick(g,
		OpCreate, OpCreate, OpCreate, OpCreate2, OpCreateContainer, OpCreateTTL,
		OpDelete, OpDelete, OpSetData, OpSetData, OpSetACL, OpCheck,
	)
}

func (g *stepGenerator) nextStep() step {
	s := step{client: g.rand.IntN(diffClients)}
	switch permille := g.rand.IntN(1000); {
	case permille < 15:
		s.kind = stepReconnect
	case permille < 25:
		s.kind = stepMove
	case permille < 30:
		s.kind = stepWrongPassword
	default:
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
	switch permille := g.rand.IntN(1000); {
	case permille < 380:
		s.op = g.writeOp()
		g.fillWrite(s)
	case permille < 620:
		g.fillRead(s)
	case permille < 660:
		s.op = pick(g, OpGetACL, OpGetACL, OpSync, OpGetEphemerals, OpCountChildren)
		s.path = g.readPath()
	case permille < 800:
		g.fillMulti(s)
	case permille < 830:
		g.fillMultiRead(s)
	case permille < 940:
		g.fillWatchRequest(s)
	case permille < 970:
		s.op = OpAuth
		s.scheme = pick(g, "digest", "digest", "digest", "ip", "sasl", "none", "")
		s.data = []byte(pick(g, "u:p", "v:p", "w", ""))
	case permille < 980:
		s.op = pick(g, OpPing, OpWhoAmI, OpReconfig, OpSASL)
		s.data = []byte("token")
	case permille < 990:
		s.op = OpCloseSession
		s.timeoutMillis = g.between(-2000, 27_999) // may be outside the servers' limits
	default:
		s.op = pick[OpCode](g, -12, -9, 23, 99, 108, 1000) // unknown opcodes
	}
}

func (g *stepGenerator) maybeTruncate(s *step) {
	if !isKnownOp(s.op) || s.op == OpCloseSession || !g.chance(3) {
		return
	}
	if length := len(s.fullBody("@", 0)); length > 0 {
		s.missingBytes = 1 + g.rand.IntN(length)
	}
}

// fillWrite chooses the arguments for the write s.op.
func (g *stepGenerator) fillWrite(s *step) {
	s.path = g.writePath()
	s.version = g.version()
	s.data = pick(g, diffData...)
	s.acl = OpenACL
	if g.chance(20) {
		s.acl = pick(g, diffACLs...)
		s.nullACL = g.chance(5)
	}

	switch s.op {
	case OpCreate, OpCreate2:
		s.flags = pick(g, Persistent, Ephemeral, Sequential, EphemeralSequential)
	case OpCreateContainer:
		s.flags = Container
	case OpCreateTTL:
		s.flags = pick(g, PersistentTTL, SequentialTTL)
		s.ttl = 3_600_000
		if g.chance(10) {
			s.ttl = pick[int64](g, 0, -1, 1<<40, 1<<40-1, 1<<48) // around the valid range
		}
	default:
		return // only creates have flags
	}

	// Sometimes use flags that don't fit the opcode or don't exist.
	if g.chance(8) {
		s.flags = g.between(-1, 8)
		if s.op == OpCreateTTL && s.ttl < 0 {
			s.ttl = 1 // a negative TTL with such flags crashes ZooKeeper 3.8.4
		}
	}

	// A sequential znode outside the sequence's root would never be deleted, so make that create fail.
	sequential := s.flags == Sequential || s.flags == EphemeralSequential || s.flags == SequentialTTL
	if sequential && !strings.HasPrefix(s.path, "@") {
		s.flags = -1
	}
}

func (g *stepGenerator) fillRead(s *step) {
	s.op = pick(g, OpExists, OpGetData, OpGetChildren, OpGetChildren2)
	s.path = g.readPath()
	s.watch = g.chance(60) && !g.persistentWatches[s.client][s.path]
	if s.watch && (s.op == OpGetChildren || s.op == OpGetChildren2) {
		g.childWatches[s.client][s.path] = true
	}
}

func (g *stepGenerator) fillMulti(s *step) {
	s.op = OpMulti
	for range g.rand.IntN(5) {
		part := step{op: g.writeOp()}
		switch {
		case g.chance(3):
			part.op = OpGetData // not allowed in a multi
		case g.chance(25):
			part.op = OpCheck
		case part.op == OpSetACL:
			part.op = OpSetData
		}
		g.fillWrite(&part)
		part.nullACL = false // avoids the deviation nullACLInMulti
		s.parts = append(s.parts, part)
	}
}

func (g *stepGenerator) fillMultiRead(s *step) {
	s.op = OpMultiRead
	for range g.rand.IntN(4) {
		part := step{
			op:    pick(g, OpGetData, OpGetChildren, OpGetData, OpGetChildren, OpExists), // exists is not allowed
			path:  g.readPath(),
			watch: g.chance(50),
		}
		if part.path != "" { // avoids the deviation emptyPath
			s.parts = append(s.parts, part)
		}
	}
}

func (g *stepGenerator) fillWatchRequest(s *step) {
	switch percent := g.rand.IntN(100); {
	case percent < 50:
		g.fillAddWatch(s)
	case percent < 75:
		s.op = pick(g, OpCheckWatches, OpRemoveWatches, OpRemoveWatches)
		s.path = g.readPath()
		s.mode = g.between(watcherTypeChildren, watcherTypeAny)
		if g.chance(5) {
			s.mode = g.between(-1, 4) // may be invalid
		}
	default:
		g.fillSetWatches(s)
	}
}

func (g *stepGenerator) fillAddWatch(s *step) {
	s.op = OpAddWatch
	s.path = g.readPath()
	s.mode = g.between(modePersistent, modeRecursive)
	if g.chance(8) {
		s.mode = g.between(-1, 3) // may be invalid
	}
	if g.childWatches[s.client][s.path] {
		s.mode = modePersistent
	}
	g.persistentWatches[s.client][s.path] = true
}

// The lists of paths in a setWatches request, in order. Only setWatches2 has the last two.
const (
	dataList = iota
	existsList
	childList
	persistentList
	recursiveList
)

func (g *stepGenerator) fillSetWatches(s *step) {
	persistent := g.persistentWatches[s.client]
	child := g.childWatches[s.client]
	s.op = OpSetWatches
	s.zxidLag = int64(g.rand.IntN(30))
	s.lists = make([][]string, childList+1)
	if g.chance(50) {
		s.op = OpSetWatches2
		s.lists = make([][]string, recursiveList+1)
	}

	for list := range s.lists {
		for range g.rand.IntN(3) {
			path := g.readPath()
			replacesPersistent := list <= childList && persistent[path]
			replacesChild := list == recursiveList && child[path]
			if path != "" && !replacesPersistent && !replacesChild {
				s.lists[list] = append(s.lists[list], path)
			}
		}
	}
	for _, path := range s.lists[childList] {
		child[path] = true
	}
	if s.op == OpSetWatches {
		return
	}

	// Drop the one-shot watches that conflict with this request's own persistent ones.
	for _, path := range slices.Concat(s.lists[persistentList], s.lists[recursiveList]) {
		persistent[path] = true
	}
	for list := dataList; list <= childList; list++ {
		s.lists[list] = slices.DeleteFunc(s.lists[list], func(path string) bool { return persistent[path] })
	}
}
