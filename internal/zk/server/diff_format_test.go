//go:build real

package server

import (
	"fmt"
	"slices"
	"strings"

	"kstate/internal/zk/jute"
	"kstate/model"
)

// TestRealDifferential compares two servers by what their clients receive. This file turns that into
// text, leaving out what may differ: times, session IDs and the order of children. For example:
//
//	client 0: create at 17: "/s1/a"
//	client 2: event NodeCreated state 3 "/s1/a", zxid -1 code 0

func formatEvent(frame serverFrame) string {
	d := jute.NewDecoder(frame.body)
	kind := model.WatchKind(d.Int32())
	state := d.Int32()
	path := d.NonNullText()
	return fmt.Sprintf("event %v state %d %q, zxid %d code %d%s",
		kind, state, path, frame.zxid, frame.code, formatRest(d))
}

func (p *diffPeer) formatReply(op OpCode, frame serverFrame) string {
	d := jute.NewDecoder(frame.body)
	if frame.code != OK {
		return fmt.Sprintf("%v at %d: code %d%s", op, frame.zxid, frame.code, formatRest(d))
	}
	result := p.formatResult(op, d)
	return fmt.Sprintf("%v at %d: %s%s", op, frame.zxid, result, formatRest(d))
}

// formatRest returns "" if d has read exactly its whole input, and otherwise says what was wrong.
func formatRest(d *jute.Decoder) string {
	switch {
	case d.Err() != nil:
		return " SHORT"
	case len(d.Rest()) > 0:
		return fmt.Sprintf(" and %x", d.Rest())
	}
	return ""
}

// formatResult reads and formats the result of a successful operation.
func (p *diffPeer) formatResult(op OpCode, d *jute.Decoder) string {
	switch op {
	case OpCreate, OpSync:
		return fmt.Sprintf("%q", d.NonNullText())
	case OpCreate2, OpCreateContainer, OpCreateTTL:
		return fmt.Sprintf("%q %s", d.NonNullText(), p.formatStat(d))
	case OpSetData, OpSetACL, OpExists:
		return p.formatStat(d)
	case OpGetData:
		data := d.Buffer()
		return fmt.Sprintf("%q null %v %s", data, data == nil, p.formatStat(d))
	case OpGetACL:
		return fmt.Sprintf("%v %s", decodeACL(d), p.formatStat(d))
	case OpGetChildren, OpGetEphemerals:
		return fmt.Sprintf("%q", decodeSortedTexts(d))
	case OpGetChildren2:
		return fmt.Sprintf("%q %s", decodeSortedTexts(d), p.formatStat(d))
	case OpCountChildren, OpAddWatch:
		return fmt.Sprint(d.Int32())
	case OpSASL:
		return fmt.Sprintf("%q", d.Buffer())
	case OpWhoAmI:
		return formatIdentities(d)
	case OpMulti, OpMultiRead:
		return p.formatMulti(d)
	}
	return ""
}

func decodeSortedTexts(d *jute.Decoder) []string {
	texts := decodeTexts(d)
	slices.Sort(texts)
	return texts
}

func formatIdentities(d *jute.Decoder) string {
	var identities []string
	for range d.Count(2 * lengthBytes) {
		scheme := d.NonNullText()
		id := d.NonNullText()
		identities = append(identities, scheme+":"+id)
	}
	slices.Sort(identities)
	return fmt.Sprint(identities)
}

func (p *diffPeer) formatMulti(d *jute.Decoder) string {
	var entries []string
	for d.Err() == nil {
		op := OpCode(d.Int32())
		done := d.Bool()
		code := d.Int32()
		if done {
			entries = append(entries, fmt.Sprintf("end %d %d", op, code))
			break
		}

		if op == noOp { // an error, whose body repeats the code
			entries = append(entries, fmt.Sprintf("%d %d", code, d.Int32()))
		} else {
			entries = append(entries, fmt.Sprintf("%v %d %s", op, code, p.formatResult(op, d)))
		}
	}
	return "[" + strings.Join(entries, "; ") + "]"
}

// formatStat reads and formats a Stat. For its times, it shows only whether they are set.
func (p *diffPeer) formatStat(d *jute.Decoder) string {
	stat := decodeStat(d)
	owner := "0"
	if stat.EphemeralOwner != noSession {
		owner = p.sessions[stat.EphemeralOwner]
	}
	return fmt.Sprintf("{c%d m%d p%d v%d cv%d av%d owner %s length %d children %d times %v %v}",
		stat.Czxid, stat.Mzxid, stat.Pzxid,
		stat.Version, stat.CVersion, stat.AVersion,
		owner, stat.DataLength, stat.NumChildren,
		stat.Ctime > 0, stat.Mtime > 0)
}
