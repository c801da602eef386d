package statetree

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"unicode/utf8"

	"kstate/model"
)

// A Znode holds a znode's contents and describes how the last step changed it.
type Znode struct {
	model.Znode
	Masked bool
	Change Change
	Former model.Znode // if it is Modified or Removed
}

// Znode returns the znode for row id, which must be a znode row for which [Tree.IsKnown] is true.
func (t *Tree) Znode(id ID) Znode {
	path := string(id)
	z := Znode{Znode: t.now.znodes.Znode(path), Masked: t.now.znodes.IsMasked(path), Change: t.Change(id)}
	if z.Change != Unchanged {
		z.Former = t.before.znodes.Znode(path)
	}
	return z
}

// IsImplied reports whether z was never read and is known to exist only because it has descendants.
func IsImplied(z *model.Znode) bool { return z.Data == nil && z.Stat.Czxid == 0 && z.Stat.Ctime == 0 }

// isSameZnode allows for a missing zxid: of a znode that the controller has just created, a mirror learns it later.
func isSameZnode(a, b model.Znode) bool {
	wasReplaced := a.Stat.Czxid != b.Stat.Czxid && a.Stat.Czxid != 0 && b.Stat.Czxid != 0
	return !wasReplaced && a.Stat.Version == b.Stat.Version && a.Err == b.Err && bytes.Equal(a.Data, b.Data)
}

// The most bytes that a row compares field by field, and that it quotes. The details have all.
const (
	shortData  = 512
	quotedData = 20
)

// znodeValues has each field of a short JSON object.
func znodeValues(z model.Znode) (v values) {
	var object map[string]json.RawMessage
	if len(z.Data) <= shortData && json.Unmarshal(z.Data, &object) == nil {
		for _, name := range slices.Sorted(maps.Keys(object)) {
			v = append(v, Named(name, string(object[name])))
		}
	} else {
		v = append(v, Named("data", dataText(z.Data)))
	}
	v.addIf(z.Err != "", attrUnreadable, textOf(z.Err))
	v.addOf(attrStat, "dataVersion", numberOf(z.Stat.Version))
	if z.Stat.Czxid != 0 {
		v.addOf(attrStat, "cZxid", textOf(fmt.Sprintf("%#x", z.Stat.Czxid)))
	}
	return v
}

func dataText(data []byte) string {
	if len(data) > quotedData || !utf8.Valid(data) {
		return model.Plural(len(data), "byte")
	}
	return string(data)
}

func (m *moment) znodeSummary(id ID) string {
	switch z := m.znodes.Znode(string(id)); {
	case z.Err != "":
		return "cannot be read"
	case id != ZooKeeper && IsImplied(&z):
		return "partial"
	case len(z.Data) > 0 || z.Stat.NumChildren == 0:
		return dataText(z.Data)
	case z.Stat.NumChildren == 1:
		return "1 child"
	default:
		return itoa(z.Stat.NumChildren) + " children"
	}
}
