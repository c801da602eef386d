//go:build real

package server

import "strings"

// This is the part of the stepGenerator (diff_generator_test.go) that makes writes. Each fill method
// sets the fields of a step (diff_steps_test.go), usually to valid values.

func (g *stepGenerator) fillSingleWrite(s *step) {
	s.op = g.writeOp()
	g.fillWrite(s)
}

// fillWrite chooses the arguments for the write s.op.
func (g *stepGenerator) fillWrite(s *step) {
	s.path = g.writePath()
	s.version = g.version()
	s.data = pick(g, diffData...)
	s.acl = OpenACL
	if g.percentChance(20) {
		s.acl = pick(g, diffACLs...)
		s.nullACL = g.percentChance(5)
	}

	switch s.op {
	case OpCreate, OpCreate2, OpCreateContainer, OpCreateTTL:
		g.fillCreateMode(s)
	}
}

// fillCreateMode chooses the flags and TTL of a create.
func (g *stepGenerator) fillCreateMode(s *step) {
	switch s.op {
	case OpCreate, OpCreate2:
		s.flags = pick(g, Persistent, Ephemeral, Sequential, EphemeralSequential)
	case OpCreateContainer:
		s.flags = Container
	case OpCreateTTL:
		s.flags = pick(g, PersistentTTL, SequentialTTL)
		s.ttl = 3_600_000
		if g.percentChance(10) {
			s.ttl = pick[int64](g, 0, -1, 1<<40, 1<<40-1, 1<<48) // around the valid range
		}
	}

	// Sometimes use flags that don't fit the opcode or don't exist.
	if g.percentChance(8) {
		s.flags = g.between(-1, 8)
		if s.op == OpCreateTTL && s.ttl < 0 {
			s.ttl = 1 // a negative TTL with such flags crashes ZooKeeper 3.8.4
		}
	}

	// A sequential znode outside the sequence's root would never be deleted, so make that create fail.
	const invalidFlags = -1
	sequential := s.flags == Sequential || s.flags == EphemeralSequential || s.flags == SequentialTTL
	if sequential && !strings.HasPrefix(s.path, sequenceRoot) {
		s.flags = invalidFlags
	}
}

func (g *stepGenerator) fillMulti(s *step) {
	s.op = OpMulti
	for range g.rand.IntN(5) {
		part := step{op: g.writeOp()}
		switch {
		case g.percentChance(3):
			part.op = OpGetData // not allowed in a multi
		case g.percentChance(25):
			part.op = OpCheck
		case part.op == OpSetACL:
			part.op = OpSetData
		}
		g.fillWrite(&part)
		part.nullACL = false // avoids the deviation nullACLInMulti
		s.parts = append(s.parts, part)
	}
}

func (g *stepGenerator) writePath() string {
	if g.percentChance(12) {
		return pick(g, unusualWritePaths()...)
	}
	return pick(g, ordinaryPaths...)
}

func (g *stepGenerator) version() int32 {
	if g.percentChance(60) {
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
