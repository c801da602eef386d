package panes

import (
	"bytes"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/dump"
	"kstate/ui/internal/narration"
	"kstate/ui/internal/story"
	"kstate/ui/internal/words"
)

// DrawWrites draws the pane that lists a step's znode writes, showing which fields change. The
// operator can press enter to see the full data in the details dialog.
func DrawWrites(a area, s *narration.ShownStep) {
	title := s.Source.When.Of("Wrote", "Writes")
	if s.Writes == nil {
		a = a.Title(title, false, "")
		if s.Unknown != "" {
			a.Put(1, 0, faint, "unknown")
		} else if s.ReportsWrite {
			a.Put(1, 0, faint, "only for "+model.Plural(s.Reports, "ISR report"))
		} else if s.Total > 0 {
			a.Put(1, 0, faint, "nothing")
		}
		return
	}
	if !slices.ContainsFunc(s.Writes, func(w story.Write) bool { return w.Failure != model.CodeNoNode || w.IsRejected() }) {
		title = s.Source.When.Of("Tried to write", title)
	}
	info := s.WriteCount()
	if slices.ContainsFunc(s.Writes, func(w story.Write) bool { return w.Inferred }) {
		info = s.Source.When.Of(words.Marked(info, true), info+", expected")
	}
	a = a.Title(title, false, info)
	if size := [2]int{a.W, a.H}; s.WriteRows == nil || s.WriteSize != size {
		s.WriteSize = size
		s.WriteRows = fitWrites(&s.Effects, a.W, a.H)
	}
	a.PutLines(s.WriteRows)
}

func fitWrites(x *story.Effects, w, h int) []line {
	for _, foldTopics := range []bool{false, true} {
		if rows, complete := WriteLines(x, foldTopics, w, h); complete {
			return rows
		}
	}
	rows, _ := WriteLines(x, true, w, h-1)
	return append(rows, line{{faint, " " + canvas.Ellipsis + " enter shows more"}})
}

// WriteLines formats as many of x's writes as fit in h rows and reports whether the list is
// complete. If foldTopics is true, it omits the znodes under a deleted topic.
func WriteLines(x *story.Effects, foldTopics bool, w, h int) (rows []line, complete bool) {
	isTopicDeletion := func(c story.Write) bool {
		return c.Op.Kind == model.OpDelete && model.ParsePath(c.Op.Path).Kind == model.TopicZnode
	}
	folds := foldTopics && slices.ContainsFunc(x.Writes, isTopicDeletion)
	for _, write := range x.Writes {
		if folds && write.Op.Kind == model.OpDelete && story.IsBelowTopic(write.Op.Path) {
			continue
		}
		block := znodeLines(&write, w)
		if folds && isTopicDeletion(write) {
			block = append(block, line{{faint, "   with its partitions and states"}})
		}
		if len(rows)+len(block) > h {
			if rows == nil {
				rows = canvas.CutLines(block, h)
			}
			return rows, false
		}
		rows = append(rows, block...)
	}
	return rows, x.Unlisted == 0 || folds
}

var opStyles = map[model.OpKind]style{model.OpCreate: added, model.OpSet: warn, model.OpDelete: removed}

func znodeLines(c *story.Write, w int) []line {
	verb := " " + c.Op.Kind.String() + " "
	path := c.Op.Path
	if len(verb+path) > w && story.IsBelowTopic(path) {
		path = canvas.Ellipsis + strings.TrimPrefix(path, model.TopicsPath)
	}
	if len(verb)+canvas.Width(path) > w { // the topic's name says more
		path = strings.Replace(path, "/partitions/", "/"+canvas.Ellipsis+"/", 1)
	}
	rows := []line{{{opStyles[c.Op.Kind], verb}, {plain, canvas.ShortMiddle(path, w-len(verb))}}}
	switch {
	case c.Failure == model.CodeNoNode:
		return append(rows, line{{faint, "   no such znode"}})
	case c.Failure != model.CodeOK:
		return append(rows, line{{bad, "   refused: " + c.Failure.String()}})
	case c.Op.Kind == model.OpDelete || len(c.Op.Data) == 0:
		return rows
	case len(c.Op.Data)+len(c.Before.Data) > dump.HighlightLimit:
		return append(rows, line{{faint, "   " + itoa(len(c.Op.Data)) + " bytes"}})
	}
	before := model.MaskedData(dump.KafkaPath(c.Op.Path), c.Before.Data)
	after := model.MaskedData(dump.KafkaPath(c.Op.Path), c.Op.Data)
	if c.Before.Err != "" {
		rows = append(rows, line{{faint, "   from unknown content to"}})
	}
	return append(rows, packed(fieldChanges(before, after), w)...)
}

func highlighted(text string) line { return slices.Concat(dump.Colour(dump.JSONLexer, text)...) }

// fieldChanges lists the first fields that differ between two documents. Without the old one, it lists those of the new.
func fieldChanges(before, after []byte) (changes []line) {
	const most = 12
	was := jsonFields(before, "")
	is := jsonFields(after, "")
	all := maps.Clone(was)
	maps.Copy(all, is)
	for _, name := range slices.Sorted(maps.Keys(all)) {
		if was[name] == is[name] {
			continue
		}
		if len(changes) == most {
			return append(changes, line{{faint, canvas.Ellipsis}})
		}
		change := line{{jsonName, name + " "}}
		if len(before) > 0 {
			change = append(change, dump.Former(words.OrNone(was[name])))
		}
		if is[name] == "" {
			change = append(change, span{plain, "none"})
		}
		changes = append(changes, append(change, highlighted(is[name])...))
	}
	if changes == nil {
		return []line{{{faint, "content unchanged"}}}
	}
	return changes
}

// jsonFields returns the values of a document by their dotted names, which begin with prefix.
func jsonFields(data []byte, prefix string) map[string]string {
	fields := map[string]string{}
	var object map[string]json.RawMessage
	if len(data) > 0 && json.Unmarshal(data, &object) != nil {
		fields[strings.TrimSuffix(prefix, ".")] = string(bytes.TrimSpace(data))
	}
	for name, value := range object {
		maps.Copy(fields, jsonFields(value, prefix+name+"."))
	}
	return fields
}

// packed puts as many items into each indented row as fit.
func packed(items []line, w int) (rows []line) {
	for _, item := range items {
		last := len(rows) - 1
		if last >= 0 && canvas.Width(rows[last].Text()+"  "+item.Text()) <= w {
			rows[last] = slices.Concat(rows[last], line{{plain, "  "}}, item)
		} else {
			rows = append(rows, append(line{{plain, "   "}}, item...))
		}
	}
	return rows
}
