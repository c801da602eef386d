package panes

import (
	"bytes"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"kstate/ui/internal/canvas"
	"kstate/ui/internal/dump"
	"kstate/ui/internal/words"
)

// This file describes how a write changes the fields of a znode's JSON data.

// fieldChanges describes the first fields that differ between two JSON documents, as in
// "leader 1 → 2". If there is no old document, it lists the fields of the new one.
func fieldChanges(before, after []byte) []line {
	const maxChanges = 12

	oldFields := flattenJSON(before, "")
	newFields := flattenJSON(after, "")
	allFields := maps.Clone(oldFields)
	maps.Copy(allFields, newFields)

	var changes []line
	for _, name := range slices.Sorted(maps.Keys(allFields)) {
		oldValue, newValue := oldFields[name], newFields[name]
		if oldValue == newValue {
			continue
		}
		if len(changes) == maxChanges {
			return append(changes, line{{faint, canvas.Ellipsis}})
		}

		change := line{{jsonName, name + " "}}
		if len(before) > 0 {
			change = append(change, dump.Former(words.OrNone(oldValue)))
		}
		if newValue == "" {
			change = append(change, span{plain, "none"})
		}
		change = append(change, highlightJSON(newValue)...)
		changes = append(changes, change)
	}

	if changes == nil {
		return []line{{{faint, "content unchanged"}}}
	}
	return changes
}

// highlightJSON returns JSON text as a single line with syntax colouring.
func highlightJSON(text string) line { return slices.Concat(dump.Highlight(dump.JSONLexer, text)...) }

// flattenJSON returns the values in a JSON document by their dotted names, which begin with prefix.
// For example, {"a":{"b":[1]}} has the value "[1]" under the name "a.b".
func flattenJSON(data []byte, prefix string) map[string]string {
	fields := map[string]string{}
	if len(data) == 0 {
		return fields
	}

	// Anything other than an object is a single value.
	var object map[string]json.RawMessage
	if err := json.Unmarshal(data, &object); err != nil {
		fields[strings.TrimSuffix(prefix, ".")] = string(bytes.TrimSpace(data))
	}
	for name, value := range object {
		maps.Copy(fields, flattenJSON(value, prefix+name+"."))
	}
	return fields
}

// packIntoRows puts as many items into each indented row as fit in w columns.
func packIntoRows(items []line, w int) []line {
	const indent, separator = "   ", "  "

	var rows []line
	for _, item := range items {
		last := len(rows) - 1
		if last >= 0 && canvas.Width(rows[last].Text()+separator+item.Text()) <= w {
			rows[last] = slices.Concat(rows[last], line{{plain, separator}}, item)
		} else {
			rows = append(rows, append(line{{plain, indent}}, item...))
		}
	}
	return rows
}
