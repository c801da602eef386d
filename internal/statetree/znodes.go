package statetree

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"unicode/utf8"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/history"
)

// Znodes is a snapshot of the znode tree in a frame.Inspection, with secrets masked.
type Znodes interface {
	history.Znodes
	Children(path string) Children
	// IsMasked reports whether a znode's data was replaced, in whole or in part.
	IsMasked(path string) bool
	// Touched lists at least the paths at which an earlier tree differs, in any order.
	Touched(before Znodes) []string
}

// A Znode holds a znode's contents and describes how the last step changed it.
type Znode struct {
	model.Znode
	Masked bool // secrets in its data were replaced
	Change Change
	Former model.Znode // its contents before the last step, if it is Modified or Removed
}

// Znode returns the znode for row id, which must be a znode row for which [Tree.IsKnown] is true.
func (t *Tree) Znode(id ID) Znode {
	path := string(id)
	z := Znode{Znode: t.now.maskedZnodes.Znode(path), Masked: t.now.maskedZnodes.IsMasked(path), Change: t.Change(id)}
	if z.Change != Unchanged {
		z.Former = t.before.maskedZnodes.Znode(path)
	}
	return z
}

// IsImplied reports whether z was never read and is known to exist only because it has descendants.
func IsImplied(z *model.Znode) bool { return z.Data == nil && z.Stat.Czxid == 0 && z.Stat.Ctime == 0 }

// isSameZnode reports whether a znode is unchanged. It ignores a czxid of 0, which means unknown:
// when the controller creates a znode, kstate's copy of the tree learns the czxid only later.
func isSameZnode(a, b model.Znode) bool {
	wasReplaced := a.Stat.Czxid != b.Stat.Czxid && a.Stat.Czxid != 0 && b.Stat.Czxid != 0
	return !wasReplaced && a.Stat.Version == b.Stat.Version && a.Err == b.Err && bytes.Equal(a.Data, b.Data)
}

// These limits on the size of a znode's data apply to its row. Its details show all the data.
const (
	maxComparedBytes = 512 // larger JSON objects aren't compared field by field
	maxQuotedBytes   = 20  // larger data is described by its size
)

// znodeValues returns the values of a znode's row. A short JSON object yields one value for each
// of its fields, so that a change can be shown as "leader 1 → 2".
func znodeValues(z model.Znode) (v values) {
	var object map[string]json.RawMessage
	if len(z.Data) <= maxComparedBytes && json.Unmarshal(z.Data, &object) == nil {
		for _, name := range slices.Sorted(maps.Keys(object)) {
			v = append(v, Named(name, string(object[name])))
		}
	} else {
		v = append(v, Named("data", dataText(z.Data)))
	}

	v.addIf(z.Err != "", attrUnreadable, textOf(z.Err))
	v.addQualified(attrStat, "dataVersion", numberOf(z.Stat.Version))
	if z.Stat.Czxid != 0 {
		v.addQualified(attrStat, "cZxid", textOf(fmt.Sprintf("%#x", z.Stat.Czxid)))
	}
	return v
}

// dataText returns short, valid UTF-8 data as it is, and the size of any other data.
func dataText(data []byte) string {
	if len(data) > maxQuotedBytes || !utf8.Valid(data) {
		return text.Plural(len(data), "byte")
	}
	return string(data)
}

// znodeSummary describes a znode by its data or, if it has only children, by their number.
func (m *moment) znodeSummary(id ID) string {
	z := m.maskedZnodes.Znode(string(id))
	switch {
	case z.Err != "":
		return "cannot be read"
	case id != ZooKeeper && IsImplied(&z):
		return "partial"
	case len(z.Data) > 0 || z.Stat.NumChildren == 0:
		return dataText(z.Data)
	case z.Stat.NumChildren == 1:
		return "1 child"
	default:
		return text.Itoa(z.Stat.NumChildren) + " children"
	}
}
