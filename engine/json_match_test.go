package engine

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"
)

// This file compares what the engine did with the JSON that a case in testdata expects. The exported
// names are also used by package engine_test.

// An Object is a decoded JSON object.
type Object = map[string]any

// ToJSONValue encodes v as JSON and decodes it again, so that it can be compared with other decoded JSON.
func ToJSONValue(v any) any {
	text, err := json.Marshal(v)
	if err != nil {
		panic(err)
	}
	var decoded any
	if err := json.Unmarshal(text, &decoded); err != nil {
		panic(err)
	}
	return decoded
}

// ToJSON returns v as JSON text, with sorted keys.
func ToJSON(v any) string {
	text, err := json.Marshal(v)
	if err != nil {
		return err.Error()
	}
	return string(text)
}

// UnmarshalStrict is like json.Unmarshal, but rejects unknown fields.
func UnmarshalStrict(text []byte, v any) error {
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.DisallowUnknownFields()
	return decoder.Decode(v)
}

// A JSONMatcher compares decoded JSON values. An expected string in angle brackets is a placeholder:
//   - "<uuid-1>", "<uuid-2>" and so on each match one ID, the same in all of the matcher's comparisons.
//   - Any other placeholder, such as "<ms>", matches any string.
//
// The zero value is ready to use.
type JSONMatcher struct {
	ids map[string]string // the ID that each <uuid-N> placeholder has matched
}

// Diff returns a message for each difference between got and want. The messages start with path.
func (m *JSONMatcher) Diff(path string, got, want any) []string {
	return m.diff(path, got, want, false)
}

// DiffPartial is like Diff, but objects in got may have extra keys. An empty object in want still
// matches only an empty object.
func (m *JSONMatcher) DiffPartial(path string, got, want any) []string {
	return m.diff(path, got, want, true)
}

// ReportDiffs reports each difference as a test error.
func ReportDiffs(t *testing.T, diffs []string) {
	t.Helper()
	for _, diff := range diffs {
		t.Error(diff)
	}
}

func (m *JSONMatcher) diff(path string, got, want any, allowExtraKeys bool) []string {
	if text, ok := want.(string); ok && strings.HasPrefix(text, "<") {
		return m.diffPlaceholder(path, got, text)
	}

	switch want := want.(type) {
	case Object:
		if got, ok := got.(Object); ok {
			return m.diffObjects(path, got, want, allowExtraKeys && len(want) > 0)
		}
	case []any:
		if got, ok := got.([]any); ok && len(got) == len(want) {
			return m.diffLists(path, got, want, allowExtraKeys)
		}
	default:
		if reflect.DeepEqual(got, want) {
			return nil
		}
	}
	return []string{fmt.Sprintf("%s: got %s, want %s", path, ToJSON(got), ToJSON(want))}
}

func (m *JSONMatcher) diffLists(path string, got, want []any, allowExtraKeys bool) []string {
	var diffs []string
	for i := range want {
		diffs = append(diffs, m.diff(fmt.Sprintf("%s[%d]", path, i), got[i], want[i], allowExtraKeys)...)
	}
	return diffs
}

func (m *JSONMatcher) diffObjects(path string, got, want Object, allowExtraKeys bool) []string {
	var diffs []string
	for _, key := range slices.Sorted(maps.Keys(want)) {
		if value, ok := got[key]; ok {
			diffs = append(diffs, m.diff(path+"."+key, value, want[key], allowExtraKeys)...)
		} else {
			diffs = append(diffs, fmt.Sprintf("%s.%s: got nothing, want %s", path, key, ToJSON(want[key])))
		}
	}
	if allowExtraKeys {
		return diffs
	}

	for _, key := range slices.Sorted(maps.Keys(got)) {
		if _, ok := want[key]; !ok {
			diffs = append(diffs, fmt.Sprintf("%s.%s: got %s, want nothing", path, key, ToJSON(got[key])))
		}
	}
	return diffs
}

// diffPlaceholder matches got against a placeholder. The first match of a <uuid-N> binds it to that ID.
func (m *JSONMatcher) diffPlaceholder(path string, got any, placeholder string) []string {
	id, isString := got.(string)
	if !isString {
		return []string{fmt.Sprintf("%s: got %s, want %s", path, ToJSON(got), placeholder)}
	}
	if !strings.HasPrefix(placeholder, "<uuid") {
		return nil
	}

	if bound, ok := m.ids[placeholder]; ok && bound != id {
		return []string{fmt.Sprintf("%s: got %s, want %s (%s)", path, id, placeholder, bound)}
	}
	for other, bound := range m.ids {
		if bound == id && other != placeholder {
			return []string{fmt.Sprintf("%s: got the ID of %s, want %s", path, other, placeholder)}
		}
	}

	if m.ids == nil {
		m.ids = map[string]string{}
	}
	m.ids[placeholder] = id
	return nil
}
